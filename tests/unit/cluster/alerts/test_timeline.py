"""Storing events, merging their sources, and grouping them into incidents."""

import json
import os
import time
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.alerts.incidents import group_events
from nasclustergui.cluster.alerts.sources import _change_event
from nasclustergui.cluster.alerts.timeline import UnwatchedPeriod, merge_events, unwatched_periods
from nasclustergui.core.events import Event, Severity, TimelineEventKind
from nasclustergui.local import timeline_store
from nasclustergui.local.audit_reader import AuditedChange
from nasclustergui.local.timeline_store import TimelineSegment, delete_old_segments, read_segments, write_segment
from nasclustergui.recording.event_stream import EventBatch, read_batch, serialize_batch
from tests.support import cluster_scenes
from tests.support.platforms import is_private

NODES = EventNodeMatcher(cluster_scenes.PROFILE)
ALL_RESOLVED = Event(20, Severity.OK, "Tous les problèmes sont résolus", kind=TimelineEventKind.ALL_RESOLVED)
POWER_CUT = (
    Event(100, Severity.WARN, "Peer node3 disconnected", subject="node3"),
    Event(101, Severity.CRITICAL, "node3 became unreachable", subject="node3"),
    Event(140, Severity.WARN, "data: brick went offline", "10.20.0.13:/bricks/d1", "data"),
    Event(141, Severity.INFO, "node1 is now the etcd leader", "The previous leader was node3.", "node1"),
    Event(9000, Severity.OK, "node3 is back online", subject="node3"),
    Event(9020, Severity.OK, "data: 12 files healed", subject="data"),
)


def headlines(*events: Event) -> list[tuple[str, str]]:
    newest_first = sorted(events, key=lambda event: -event.at)
    return [(incident.headline.title, incident.summary) for incident in group_events(newest_first, NODES)]


def test_power_cut_and_its_recovery_hours_later_are_one_incident() -> None:
    assert headlines(*POWER_CUT) == [("node3 became unreachable", "5 related events")]


def test_other_faults_and_plan_results_stay_in_sight() -> None:
    other_brick = Event(150, Severity.WARN, "data: 2 bricks went offline", "node2:/bricks/d1", "data")
    other_node = Event(151, Severity.WARN, "HAProxy on node1 stopped", subject="node1")
    plan = Event(152, Severity.CRITICAL, "Failed: Reboot node3")
    titles = [title for title, _summary in headlines(*POWER_CUT, other_brick, other_node, plan)]
    assert titles == [plan.title, other_node.title, other_brick.title, "node3 became unreachable"]


@pytest.mark.parametrize(
    "recovery",
    [ALL_RESOLVED, Event(20, Severity.OK, "HAProxy is back", subject="node3")],
)
def test_new_fault_is_not_folded_below_one_that_is_over(recovery: Event) -> None:
    earlier = Event(10, Severity.CRITICAL, "HAProxy on node3 stopped", subject="node3")
    later = Event(60, Severity.CRITICAL, "data: brick went offline", "node3:/bricks/d1", "data")
    assert headlines(earlier, recovery, later)[0] == (later.title, "")


@pytest.mark.parametrize(
    ("earlier_severity", "failed_node"), [(Severity.BUSY, "node2"), (Severity.BUSY, "node3"), (Severity.WARN, "node2")]
)
def test_disk_failure_is_not_a_repetition_of_a_finished_reboot(earlier_severity: Severity, failed_node: str) -> None:
    reboot = (
        Event(19, earlier_severity, "Peer node3 disconnected", subject="node3"),
        Event(20, earlier_severity, "data: brick went offline", "node3:/bricks/d1/data", "data"),
        Event(27, Severity.OK, "data: brick is back online", "node3:/bricks/d1/data", "data"),
        Event(29, Severity.OK, "Peer node3 connected", subject="node3"),
    )
    brick = f"{failed_node}:/bricks/d1/data"
    disk_failure = (
        Event(114, Severity.WARN, "data: brick went offline", brick, "data"),
        Event(115, Severity.CRITICAL, "Volume data: 2 of 3 replicas online", f"Offline: {brick}.", "data"),
    )
    assert headlines(*reboot, *disk_failure) == [
        ("Volume data: 2 of 3 replicas online", "1 related event"),
        ("Peer node3 disconnected", "3 related events"),
    ]


def test_power_cut_is_not_folded_below_an_earlier_critical_fault() -> None:
    earlier = Event(60, Severity.CRITICAL, "HAProxy on node3 has no server left", subject="node3")
    assert [title for title, _summary in headlines(earlier, *POWER_CUT)] == ["node3 became unreachable", earlier.title]


def test_flapping_is_folded_until_it_pauses() -> None:
    def flap(at: float) -> tuple[Event, Event]:
        down = Event(at, Severity.WARN, "web: node2 went down", subject="node2")
        return down, Event(at + 10, Severity.OK, "web: node2 is up", subject="node2")

    assert headlines(*flap(0), *flap(600), *flap(1200), *flap(9000)) == [
        ("web: node2 went down", "1 related event"),
        ("web: node2 went down", "3 times · 3 related events"),
    ]


def test_event_that_two_windows_saw_is_listed_once_but_repetitions_are_kept() -> None:
    first = [Event(at, Severity.WARN, "down") for at in (20, 10)]
    second = [Event(at, Severity.WARN, "down") for at in (500, 22, 12)]
    assert [event.at for event in merge_events((first, second))] == [500, 20, 10]


def test_only_gaps_between_all_windows_are_unwatched() -> None:
    gaps = unwatched_periods([(1000, 5000), (2000, 3000), (5010, 6000), (9000, 9500)])
    assert gaps == (UnwatchedPeriod(None, 1000), UnwatchedPeriod(6000, 9000))


def test_segment_is_private_and_read_back_whole(tmp_path: Path) -> None:
    segment = TimelineSegment(
        "window", 0, 50.0, 9100.0, (ALL_RESOLVED, *POWER_CUT, Event(9050, Severity.INFO, "not UTF-8: \udcff"))
    )
    write_segment(tmp_path / "cluster", segment)
    assert read_segments(tmp_path / "cluster") == (segment,)
    assert [is_private(path) for path in (tmp_path / "cluster").iterdir()] == [True]


@pytest.mark.parametrize(
    "content", ["", "[]", '{"events": 7}', '{"window": "a", "number": 1, "since": NaN, "until": 1, "events": []}']
)
def test_damaged_file_is_skipped(tmp_path: Path, content: str) -> None:
    write_segment(tmp_path, TimelineSegment("good", 0, 1.0, 2.0))
    (tmp_path / "bad-0.json").write_text(content)
    assert [segment.window for segment in read_segments(tmp_path)] == ["good"]


def test_oldest_files_are_deleted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    now = time.time()
    for number, days in enumerate((40, 3, 2, 1)):
        write_segment(tmp_path, TimelineSegment("window", number, number, number))
        os.utime(tmp_path / f"window-{number}.json", (now, now - days * 86400))
    delete_old_segments(tmp_path, now)
    assert [segment.number for segment in read_segments(tmp_path)] == [1, 2, 3]
    monkeypatch.setattr(timeline_store, "MAX_FILES", 2)
    delete_old_segments(tmp_path, now)
    assert [segment.number for segment in read_segments(tmp_path)] == [2, 3]
    monkeypatch.setattr(timeline_store, "MAX_TOTAL_BYTES", (tmp_path / "window-3.json").stat().st_size)
    delete_old_segments(tmp_path, now)
    assert [segment.number for segment in read_segments(tmp_path)] == [3]


@pytest.mark.parametrize("outcome", ["failed", "unknown", "not in effect"])
def test_audited_change_that_did_not_succeed_is_critical(outcome: str) -> None:
    assert _change_event(AuditedChange("1", 100.0, "Stop data", outcome=outcome)).severity is Severity.CRITICAL


@pytest.mark.parametrize(
    ("fields", "kind"),
    [
        ({"title": "All problems resolved"}, TimelineEventKind.ALL_RESOLVED),
        ({"title": "Alle Probleme behoben"}, TimelineEventKind.ALL_RESOLVED),
        ({"title": "Done: Stop data"}, TimelineEventKind.OTHER),
        ({"title": "Done: Stop data", "kind": "added-later"}, TimelineEventKind.OTHER),
    ],
)
def test_events_of_other_releases_get_a_kind(tmp_path: Path, fields: dict[str, str], kind: TimelineEventKind) -> None:
    event = {"at": 1, "severity": "OK", "text": "", "subject": "", **fields}
    stored = {"version": 1, "window": "a", "number": 0, "since": 1, "until": 2, "events": [event]}
    (tmp_path / "a-0.json").write_text(json.dumps(stored))
    assert read_segments(tmp_path)[0].events[0].kind is kind


def test_recording_keeps_the_kind_of_an_event() -> None:
    events = (Event(20, Severity.OK, "HAProxy is back"), ALL_RESOLVED)
    entry = Mock(at=20, data=serialize_batch(EventBatch(20, events)))
    assert read_batch(entry).events == events
