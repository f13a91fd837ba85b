"""Toasts with their undo links, links from events to logs, and the timeline's history, in the whole window."""

import json
import time
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import cast

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.alerts.history import EventHistory
from nasclustergui.cluster.alerts.log_links import nodes_for_subject
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.local.audit import AuditEntry, AuditLog
from nasclustergui.local.paths import audit_file
from nasclustergui.machines.journal import BOOT_FINISHED
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.widgets.parts import Button
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace
from tests.gui.test_problem_buttons import IdleJobs, StaticSession, show_state
from tests.support import cluster_scenes, storage_scenes

SET_OPTION_STEP = Step(
    "cache: 32MB → 64MB",
    "node1",
    Command(("gluster", "volume", "set", "data", "cache", "64MB")),
    "gluster",
    undo_command=Command(("gluster", "volume", "set", "data", "cache", "32MB")),
)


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


def finish_plan(space: Workspace, *steps: Step) -> None:
    plan = Plan("Set cache of data", cluster_scenes.PROFILE.name, steps)
    space._on_plan_ended(Job(plan.title), plan, None)


@pytest.mark.parametrize("size", [(1280, 800), (1024, 640)])
def test_toasts_have_one_place_and_cover_no_page(space: Workspace, size: tuple[int, int], output: Path) -> None:
    frame = space.main_window
    frame.resize(*size)
    show_state(space, cluster_scenes.cluster())
    for name in frame.pages:
        frame.show_page(name)
        QApplication.processEvents()
        finish_plan(space, SET_OPTION_STEP)
        frame.toasts.show("critical", "Heal data failed: commit failed on node3", ("Details", lambda: None))
        toasts = frame.toasts.visible_toasts
        QApplication.processEvents()
        page_area = frame.stack.parentWidget().parentWidget()
        if name == "gluster":
            frame.grab().save(str(output / f"message-{size[0]}.png"))
        assert page_area.geometry().bottom() < frame.toasts.area.y(), name
        assert frame.toasts.area.geometry().bottom() + 1 == frame.status_bar.y(), name
        for toast in list(toasts):
            toast.close_toast()


def test_toast_offers_undo_after_a_change(space: Workspace) -> None:
    finish_plan(space, SET_OPTION_STEP)
    (toast,) = space.main_window.toasts.visible_toasts
    next(each for each in toast.findChildren(Button) if each.text() == "Undo…").click()
    assert space.plan_dialog is not None
    assert [str(step.command) for step in space.plan_dialog.plan.steps] == ["gluster volume set data cache 32MB"]
    space.plan_dialog.reject()


def test_toast_has_no_undo_for_an_irreversible_plan(space: Workspace) -> None:
    finish_plan(
        space, SET_OPTION_STEP, Step("Heal data", "node1", Command(("gluster", "volume", "heal", "data")), "gluster")
    )
    (toast,) = space.main_window.toasts.visible_toasts
    assert [each.text() for each in toast.findChildren(Button) if each.text()] == ["Show"]


def logs_query(space: Workspace) -> tuple[tuple[str, ...], int]:
    """Return the nodes and the middle of the time range that the Logs page is set to."""
    query = space.services["logs"].filters.query()
    assert query.since_us is not None
    return query.nodes, query.since_us // 10**6 + 60


@pytest.mark.parametrize("page", ["overview", "timeline"])
def test_event_links_to_the_logs_at_its_time(space: Workspace, page: str) -> None:
    show_state(space, cluster_scenes.cluster())
    space.controller.event_log.add((Event(1_700_000_000.4, Severity.WARN, "node2 was restarted", "", "node2"),))
    space.refresh()
    space.timeline.range_filter.setCurrentText("All time")
    space.main_window.show_page(page)
    QApplication.processEvents()
    events = space.overview.events if page == "overview" else space.timeline.tree
    place = events.visualRect(events.model().index(events.model().rowCount() - 1, 0)).center()
    QTest.mouseClick(events.viewport(), Qt.MouseButton.LeftButton, pos=place)
    if page == "timeline":
        space.timeline.logs_button.click()
    assert space.main_window.current_page() is space.services["logs"]
    assert logs_query(space) == (("node2",), 1_700_000_000)


def test_alert_links_to_the_logs_of_its_volumes_nodes(space: Workspace) -> None:
    state = cluster_scenes.cluster()
    show_state(space, state)
    space.main_window.show_page("alerts")
    problem = next(each for each in space.controller.problems if each.subject == "data")
    space.alerts.tree.select_key(problem.key)
    space.alerts.logs_button.click()
    assert space.main_window.current_page() is space.services["logs"]
    assert set(logs_query(space)[0]) == set(nodes_for_subject("data", state)) == {f"node{n}" for n in range(1, 7)}
    assert nodes_for_subject("edge1", state) == ("edge1",)
    assert nodes_for_subject("", state) == ()
    assert nodes_for_subject("etcd", state)


def test_timeline_includes_events_from_before_the_window_opened(qtbot: QtBot, space: Workspace) -> None:
    log = AuditLog(audit_file())
    for kind in ("start", "end"):
        log.write(AuditEntry(kind, cluster_scenes.PROFILE.name, "a", "Stop volume data", outcome="done"))
    jobs = JobRunner()
    session = cast(
        Session, SimpleNamespace(profile=cluster_scenes.PROFILE, managers=dict, nodes=FakeJournals(), playback=None)
    )
    past = EventHistory(session, audit_file(), jobs, space)
    past.opened_at = time.time() + 1
    past.read()
    qtbot.waitUntil(lambda: "loading" not in past.coverage_text, timeout=20000)
    jobs.close()
    assert [event.title for event in past.events] == ["Done: Stop volume data", "node1 booted"]
    assert past.coverage_text.startswith("Events are kept for 30 days · unavailable: ")
    assert "node2" in past.coverage_text
    assert "node1" not in past.coverage_text
    space.main_window.show_page("timeline")
    space.event_history.unwatched_periods = ()
    space.event_history.events = past.events
    space.event_history.coverage_text = past.coverage_text
    space.event_history.changed.emit()
    assert space.timeline.tree.model().rowCount() == 2
    assert space.timeline.subtitle == past.coverage_text


class FakeJournals:
    """Fake nodes of which only node1 responds, with a boot an hour ago."""

    def __getitem__(self, name: str) -> FakeJournals:
        if name != "node1":
            raise Unreachable(name, "no route")
        return self

    def run(self, _command: Command, _job: Job) -> Result:
        at = round((time.time() - 3600) * 1e6)
        return Result(0, json.dumps({"__REALTIME_TIMESTAMP": str(at), "MESSAGE_ID": BOOT_FINISHED}))
