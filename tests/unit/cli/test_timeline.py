"""`timeline` on a live cluster: stored events and the nodes' journals, merged and filtered."""

import json
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.cli.timeline import show_timeline
from nasclustergui.cluster.alerts import sources
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.timeline_store import TimelineSegment, write_segment
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.session import Session

PROFILE = Profile("lab", (NodeProfile("node1", "192.0.2.1"), NodeProfile("node2", "192.0.2.2")))
NOW = time.time()
OLD = Event(NOW - 5 * 86400, Severity.CRITICAL, "node2 is offline", subject="node2")
REBOOT = Event(NOW - 7200, Severity.INFO, "node1 was rebooted", subject="node1")
BRICK = Event(NOW - 600, Severity.WARN, "data: brick went offline", subject="data")
RunTimeline = Callable[[str], tuple[Exit, list[str], str]]


@pytest.fixture
def timeline(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Iterator[RunTimeline]:
    """Return a function that runs the command and returns its exit status, the events' titles and its notes."""

    def read_journal(_session: Session, node: str, _job: Job) -> tuple[Event, ...]:
        if node == "node2":
            raise NasError("No route to host.")
        return (REBOOT,)

    def run(arguments: str) -> tuple[Exit, list[str], str]:
        status = show_timeline(session, build_parser(argv=()).parse_args(["timeline", "--json", *arguments.split()]))
        output = capsys.readouterr()
        events: list[dict[str, Any]] = json.loads(output.out)
        return status, [event["title"] for event in events], output.err

    monkeypatch.setattr(SshNodes, "connect_all", Mock())
    monkeypatch.setattr(Session, "managers", lambda _session: {})
    monkeypatch.setattr(sources, "_read_journal", read_journal)
    write_segment(sources.timeline_folder("lab"), TimelineSegment("window", 0, OLD.at, NOW, (OLD, REBOOT, BRICK)))
    with closing(Session(PROFILE)) as session:
        yield run


def test_sources_are_merged_and_a_missing_one_is_reported(timeline: RunTimeline) -> None:
    status, titles, notes = timeline("")
    assert titles == [REBOOT.title, BRICK.title]
    assert status is Exit.FAILED
    assert "The events of node2 are missing: No route to host." in notes


@pytest.mark.parametrize(
    ("arguments", "events"),
    [("--since 7d --until 1h", [OLD, REBOOT]), ("--node node1", [REBOOT]), ("--severity warning", [BRICK])],
)
def test_filters(timeline: RunTimeline, arguments: str, events: list[Event]) -> None:
    assert timeline(arguments)[1] == [event.title for event in events]


@pytest.mark.parametrize("arguments", ["--since soon", "--node node9"])
def test_invalid_filter_is_rejected(timeline: RunTimeline, arguments: str) -> None:
    with pytest.raises(InvalidInput):
        timeline(arguments)
