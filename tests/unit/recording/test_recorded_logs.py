"""Logs in a recording are read the same way as logs on nodes."""

import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.recording import LOGS_STREAM
from nasclustergui.recording.file import RecordedAnswer, RecordingFile
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.playback_nodes import PlaybackNodes
from nasclustergui.subsystems.logs.manager import LogQuerySession
from nasclustergui.subsystems.logs.model import LogEntry, LogQuery, LogSeverity
from nasclustergui.subsystems.logs.read import recorded
from nasclustergui.subsystems.logs.read.reader import read_log_inventory, read_page
from nasclustergui.subsystems.logs.read.recorded import serialize_entry

BRICK = "glusterfs/bricks/data.log"


def entry(
    at: int, text: str, source: str = "journal", severity: LogSeverity = LogSeverity.INFO, unit: str = ""
) -> LogEntry:
    return LogEntry(node="nas1", source=source, at=at * 1_000_000, severity=severity, unit=unit, text=text)


ENTRIES = [
    *(entry(100 + n, f"line {n}", unit="glusterd.service") for n in range(10)),
    entry(110, "disconnected", BRICK, LogSeverity.ERROR),
    entry(120, "login password=hunter2 refused", severity=LogSeverity.WARNING, unit="sshd.service"),
    entry(130, "up again"),
]


@pytest.fixture
def playback(tmp_path: Path) -> Iterator[Playback]:
    profile = Profile("lab", (NodeProfile("nas1", "10.0.0.1"), NodeProfile("nas2", "10.0.0.2")))
    with closing(RecordingFile.create(tmp_path / "a.nasrec", {"profile": format_profile(profile)})) as file:
        sources = b'[["journal", "journal"], ["glusterfs/bricks/data.log", "gluster"]]'
        file.add(
            [RecordedAnswer("nas1", LOGS_STREAM, 90.0, 140.0, sources)],
            {"logs nas1": [serialize_entry(one, 2.0) for one in ENTRIES]},
        )
    with closing(Playback([tmp_path / "a.nasrec"])) as made:
        yield made


def texts(playback: Playback, query: LogQuery, source: str = "journal", count: int = 100) -> list[str]:
    node = PlaybackNodes(playback)["nas1"]
    logs = read_log_inventory(node)
    return [
        one.text
        for one in read_page(node, logs, source=logs.source(source), query=query, before=None, count=count).entries
    ]


def test_entries_match_playback_position_and_filters(playback: Playback) -> None:
    every = LogQuery(("nas1",))
    playback.clock.seek(119.0)
    assert texts(playback, every)[-1] == "login password=***", "times are those of who fetched it, secrets gone"
    playback.clock.seek(112.0)
    assert texts(playback, every) == [f"line {n}" for n in range(10)]
    assert texts(playback, every, BRICK) == ["disconnected"]
    playback.clock.seek(140.0)
    assert texts(playback, LogQuery(("nas1",), min_severity=LogSeverity.WARNING)) == ["login password=***"]
    assert texts(playback, LogQuery(("nas1",), unit="sshd")) == ["login password=***"]
    assert texts(playback, LogQuery(("nas1",), since_us=106_000_000, until_us=110_000_000)) == ["line 8", "line 9"]


def test_older_pages_are_contiguous(playback: Playback) -> None:
    playback.clock.seek(112.0)
    node = PlaybackNodes(playback)["nas1"]
    query = LogQuery(("nas1",))
    logs = read_log_inventory(node)
    pages = []
    place = None
    while True:
        page = read_page(node, logs, source=logs.sources[0], query=query, before=place, count=4)
        pages.append([one.text[5:] for one in page.entries])
        if (place := page.older_position) is None:
            break
    assert pages == [["6", "7", "8", "9"], ["2", "3", "4", "5"], ["0", "1"]]


def test_new_entries_arrive_as_playback_advances(playback: Playback, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recorded, "TICK_INTERVAL", 0.001)
    playback.clock.seek(112.0)
    session = LogQuerySession(PlaybackNodes(playback), LogQuery(("nas1", "nas2")))
    with closing(session):
        session.start()
        end = time.monotonic() + 30
        while not session.first_pages_loaded or not session.last_contact("nas1"):
            assert time.monotonic() < end
        assert [len(page.entries) for page in session.take_update().pages] == [10, 1]
        playback.clock.seek(135.0)
        news: list[str] = []
        while len(news) < 2:
            assert time.monotonic() < end
            news += [one.text for one in session.take_update().new_entries]
        assert news == ["login password=***", "up again"]
        (said,) = [status.error for status in session.node_statuses() if status.node == "nas2"]
        assert str(said) == "This recording contains no logs of nas2 for that time."


def test_node_without_recorded_logs(playback: Playback) -> None:
    with pytest.raises(NasError, match="no logs of nas2"):
        read_log_inventory(PlaybackNodes(playback)["nas2"], Job("read", unlisted=True))
