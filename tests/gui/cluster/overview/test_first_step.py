"""The Overview of a cluster without volumes suggests the first step, and its button starts it."""

from collections.abc import Iterator
from dataclasses import replace

import pytest
from PySide6.QtCore import Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.membership.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.overview.first_step import suggest_first_step
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.errors import ServiceDown
from nasclustergui.session.state import ClusterState
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession
from tests.recorded.states import having
from tests.support import cluster_scenes, storage_scenes

NO_VOLUMES = replace(storage_scenes.pool(), volumes=())
SINGLE_PEER = replace(NO_VOLUMES, peers=NO_VOLUMES.peers[:1])


@pytest.fixture
def space(qapp: QApplication) -> Iterator[Workspace]:
    jobs = IdleJobs()
    frame = MainWindow()
    made = Workspace(frame, StaticSession(cluster_scenes.PROFILE), jobs)
    made.services["gluster"].set_disks(storage_scenes.disks())
    frame.show()
    yield made
    made.close()
    jobs.close()
    frame.close()


def show_state(space: Workspace, state: ClusterState) -> None:
    controller = space.controller
    controller.state = state
    controller.problems = find_problems(state)
    controller.verdict = compute_verdict(state, controller.problems)
    space.refresh()


def test_first_volume_is_created_from_the_overview(space: Workspace, qtbot: QtBot) -> None:
    first = space.overview.first_step_banner
    show_state(space, cluster_scenes.healthy())
    assert not first.isVisible()
    show_state(space, having(cluster_scenes.healthy(), gluster=NO_VOLUMES))
    assert space.main_window.current_page() is space.overview
    assert (first.title(), first.action_button.text()) == ("First step: create a volume", "Create volume…")
    qtbot.mouseClick(first.action_button, Qt.MouseButton.LeftButton)
    dialog = space.services["gluster"].proposals.create_dialog
    assert dialog is not None
    assert dialog.isVisible()
    dialog.reject()


def test_nodes_are_joined_before_the_first_volume(space: Workspace, qtbot: QtBot) -> None:
    show_state(space, having(cluster_scenes.healthy(), gluster=SINGLE_PEER))
    first = space.overview.first_step_banner
    outside = [n for n in cluster_scenes.NAMES if n not in (SINGLE_PEER.peers[0].node, "edge1")]
    assert first.title() == f"{', '.join(outside)} are not in the pool yet"
    qtbot.mouseClick(first.action_button, Qt.MouseButton.LeftButton)
    (dialog,) = (each for each in QApplication.topLevelWidgets() if isinstance(each, JoinDialog) and each.isVisible())
    dialog.reject()


def test_nothing_is_offered_before_the_volumes_were_read() -> None:
    assert suggest_first_step(cluster_scenes.empty()) is None
    unread = replace(having(cluster_scenes.healthy(), gluster=NO_VOLUMES), read_errors={"gluster": ServiceDown("down")})
    assert suggest_first_step(unread) is None


def test_first_step_button_is_secondary_while_there_is_a_problem(space: Workspace) -> None:
    show_state(space, having(cluster_scenes.cluster(), gluster=NO_VOLUMES))
    assert space.overview.verdict._action_button.isVisible()
    assert space.overview.first_step_banner.action_button.property("kind") == "normal"
