"""The Alerts and Timeline pages, and the timeline's way across a restart."""

import time
from collections.abc import Iterator
from dataclasses import replace
from types import SimpleNamespace
from typing import cast

import pytest
from PySide6.QtCore import QDateTime, QObject
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.alerts import timeline_writer
from nasclustergui.cluster.alerts.history import EventHistory
from nasclustergui.cluster.alerts.page import AlertsPage
from nasclustergui.cluster.alerts.timeline import UnwatchedPeriod
from nasclustergui.cluster.alerts.timeline_page import TimelinePage
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.events import Event, Severity
from nasclustergui.local.paths import audit_file, timeline_dir
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.tree import Tree
from tests.support import cluster_scenes
from tests.support.outages import with_failures

NOW = time.time()
EVENTS = (
    Event(NOW - 60, Severity.OK, "Volume media was started", subject="media"),
    Event(NOW - 7000, Severity.WARN, "HAProxy on node1 stopped", subject="node1"),
    Event(NOW - 200_000, Severity.WARN, "data: brick went offline", "node3:/bricks/d1", "data"),
    Event(NOW - 200_010, Severity.CRITICAL, "node3 became unreachable", subject="node3"),
)


def top_titles(tree: Tree) -> list[str]:
    rows = (tree.tree_model.row(tree.tree_model.index(position, 0)) for position in range(tree.tree_model.rowCount()))
    return [row.cells[0].text for row in rows if row is not None]


def test_outage_is_one_folded_row_with_one_count(qtbot: QtBot) -> None:
    state = with_failures((3,))
    page = AlertsPage(cluster_scenes.PROFILE)
    qtbot.addWidget(page)
    badges: list[tuple[int, str]] = []
    commands: list[str] = []
    page.badge_changed.connect(lambda *badge: badges.append(badge))
    page.command_requested.connect(commands.append)
    page.set_verdict(compute_verdict(state, find_problems(state)))
    assert top_titles(page.tree) == ["node3 is not responding"]
    assert not page.tree.isExpanded(page.tree.currentIndex())
    assert (badges, page.subtitle) == ([(1, "critical")], "1 alert")
    page.silence_button.click()
    page.setup_button.click()
    assert commands == ["monitoring.node:node3", "notifications.setup"]
    assert page.run_action("alerts.show:etcd/members")
    assert page.action_button.text() == "Open etcd members"


def test_page_does_not_claim_that_all_is_well_before_the_first_reading(qtbot: QtBot) -> None:
    page = AlertsPage(cluster_scenes.PROFILE)
    qtbot.addWidget(page)
    page.set_verdict(compute_verdict(cluster_scenes.empty(), ()))
    assert page.subtitle == "No alerts so far"


def test_timeline_filters_by_severity_node_time_and_text(qtbot: QtBot) -> None:
    page = TimelinePage()
    qtbot.addWidget(page)
    page.set_events(EVENTS, (), cluster_scenes.PROFILE)
    assert top_titles(page.tree) == []  # hidden pages do no work
    page.show()
    started, stopped, brick, unreachable = (event.title for event in EVENTS)
    assert top_titles(page.tree) == [started, stopped, unreachable]
    page.severity_filter.setCurrentText("Warning or worse")
    assert top_titles(page.tree) == [stopped, unreachable]
    page.node_filter.setCurrentText("node3")
    assert top_titles(page.tree) == [unreachable]
    page.node_filter.setCurrentIndex(0)
    page.range_filter.setCurrentText("Last 12 hours")
    assert top_titles(page.tree) == [stopped]
    page.range_filter.setCurrentText("Custom range")
    page.since_edit.setDateTime(QDateTime.fromSecsSinceEpoch(int(NOW - 200_005)))
    assert top_titles(page.tree) == [stopped, brick]
    page.range_filter.setCurrentIndex(0)
    page.page_layout.tabs.filter_field.setText("bricks/d1")
    qtbot.waitUntil(lambda: top_titles(page.tree) == [unreachable])


def test_unwatched_period_is_listed_whatever_the_severity(qtbot: QtBot) -> None:
    page = TimelinePage()
    qtbot.addWidget(page)
    page.show()
    page.set_events(EVENTS, [UnwatchedPeriod(NOW - 10_800, NOW - 7200)], cluster_scenes.PROFILE)
    page.severity_filter.setCurrentText("Critical")
    assert top_titles(page.tree)[0].startswith("Not monitored for 1\N{NO-BREAK SPACE}h")


@pytest.fixture
def jobs() -> Iterator[JobRunner]:
    runner = JobRunner()
    yield runner
    runner.close()


def open_history(jobs: JobRunner, parent: QObject) -> EventHistory:
    session = cast(Session, SimpleNamespace(profile=cluster_scenes.PROFILE, managers=dict, playback=None))
    history = EventHistory(session, audit_file(), jobs, parent)
    history.start()
    return history


def test_events_of_two_windows_survive_without_a_clean_exit(qtbot: QtBot, jobs: JobRunner) -> None:
    owner = QObject()
    first, second = open_history(jobs, owner), open_history(jobs, owner)
    first.writer.add(reversed(EVENTS[1:]))
    second.writer.add(replace(event, at=event.at + 2) for event in reversed(EVENTS[:3]))
    qtbot.waitUntil(lambda: sum("HAProxy" in path.read_text() for path in timeline_dir().glob("*/*.json")) == 2)
    restarted = open_history(jobs, owner)
    qtbot.waitUntil(lambda: bool(restarted.events))
    assert [event.title for event in restarted.with_live_events(())] == [event.title for event in EVENTS]
    assert restarted.recent_incidents[-1].text == "1 related event"


def test_sleep_of_the_workstation_is_unwatched(qtbot: QtBot, jobs: JobRunner, monkeypatch: pytest.MonkeyPatch) -> None:
    owner = QObject()
    history = open_history(jobs, owner)
    woke_at = time.time() + 3600
    monkeypatch.setattr(timeline_writer, "wall_time", lambda: woke_at)
    history.writer.add()
    assert history.unwatched_periods[-1].until == woke_at
    assert history.unwatched_periods[-1].since == pytest.approx(woke_at - 3600, abs=30)


def test_failure_to_save_is_reported_and_made_up_for(qtbot: QtBot, jobs: JobRunner) -> None:
    timeline_dir().parent.mkdir(parents=True, exist_ok=True)
    timeline_dir().write_text("a file in place of the folder")
    owner = QObject()
    history = open_history(jobs, owner)
    history.writer.add(EVENTS[:1])
    qtbot.waitUntil(lambda: "new events cannot be saved" in history.coverage_text)
    timeline_dir().unlink()
    history.writer.add()
    qtbot.waitUntil(lambda: "cannot be saved" not in history.coverage_text)
    assert any(EVENTS[0].title in path.read_text() for path in timeline_dir().glob("*/*.json"))


def test_long_timeline_is_shown_in_portions_and_searched_whole(qtbot: QtBot) -> None:
    events = [Event(NOW - 10 * n, Severity.INFO, f"Plan {n} finished") for n in range(5000)]
    page = TimelinePage()
    qtbot.addWidget(page)
    page.show()
    page.set_events(events, (), cluster_scenes.PROFILE)
    assert page.tree.tree_model.rowCount() == 500
    page.older_button.click()
    assert top_titles(page.tree) == [event.title for event in events[:1000]]
    page.page_layout.tabs.filter_field.setText("plan 4999")
    qtbot.waitUntil(lambda: top_titles(page.tree) == ["Plan 4999 finished"])
    assert not page.older_button.isVisible()
