"""Open every page, section, tab and dialog, so that the data they read is in the recording."""

from __future__ import annotations

from collections.abc import Iterator

from PySide6.QtWidgets import QApplication, QDialog

from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.cluster.nodes.machine.tabs import MACHINE_TABS
from nasclustergui.subsystems.gluster.actions import VolumeAction, disabled_reasons
from nasclustergui.subsystems.gluster.sections import pool_sections, volume_sections
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.demo.office.containers import THUMBNAILS
from tests.lab.app import App, pause

SECTION_MS = 1200  # time for a section to load its data
DIALOG_MS = 2000
TERMINAL = "terminal."  # terminal actions are skipped, as they cannot be played back


def visit_pages(app: App) -> None:
    for page in app.frame.pages:
        app.page(page)
        pause(SECTION_MS)
    for action in sections(app):
        app.workspace.run_action(action)
        pause(SECTION_MS)
    for node in app.session.profile.nodes:
        for tab in MACHINE_TABS:
            app.workspace.run_action(f"nodes.{tab}:{node.name}")
            app.wait(lambda name=node.name: not app.workspace.machine_monitor.is_reading(name), f"{tab} of {node.name}")
    app.page("overview")


def sections(app: App) -> list[str]:
    """Return the action IDs that open each section."""
    state = app.controller.state.state_of(GLUSTER)
    volumes = state.volumes if state is not None else ()
    actions = [f"gluster.{spec.id}:{volume.name}" for volume in volumes for spec in volume_sections()]
    actions += [f"gluster.open:{volume.name}" for volume in volumes]
    actions += [f"gluster.{spec.id}" for spec in pool_sections()]
    return actions + [f"config.{name}" for name in ("keys", "changes", "coordination", "members", "access")]


def visit_dialogs(app: App) -> None:
    """Open each available dialog, wait for its data and close it, without changing anything."""
    for action in dialogs(app):
        app.workspace.run_action(action)
        pause(DIALOG_MS)
        for dialog in QApplication.topLevelWidgets():
            if isinstance(dialog, QDialog) and dialog.isVisible():
                dialog.reject()
        pause(100)
    app.page("overview")


def dialogs(app: App) -> Iterator[str]:
    """Yield the action IDs that open the dialogs."""
    state = app.controller.state
    gluster = state.state_of(GLUSTER)
    yield from ("gluster.create", "balancer.versions", f"docker.edit:{THUMBNAILS}")
    for volume in gluster.volumes[:1] if gluster is not None else ():
        yield f"gluster.mount:{volume.name}"
        reasons = disabled_reasons(volume, gluster)
        yield from (f"gluster.{action}:{volume.name}" for action in VolumeAction if not reasons[action])
    for node in state.nodes.nodes:
        actions = [action.id for action in node_actions() if not action.unavailable_reason(state, node)]
        yield from (f"{action}:{node.name}" for action in actions if not action.startswith(TERMINAL))
