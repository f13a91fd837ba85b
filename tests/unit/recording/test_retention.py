"""Daily recordings are kept and rotated despite disk problems, clock jumps and crashes."""

import os
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from datetime import datetime
from pathlib import Path

import pytest

from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.recording import retention
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.retention import DailyFiles, cluster_recordings
from tests.support.platforms import is_private, needs_posix

PROFILE = Profile("Büro 1/2", (NodeProfile("nas1", "10.0.0.1"),))
DAY = 86400.0
NOON = datetime(2026, 12, 20, 12).timestamp()
MAX_BYTES = 1 << 30


class ClosingDailyFiles(DailyFiles):
    """Closes the files that it has handed out, as a recorder does. Windows cannot delete open ones."""

    current = None

    def __call__(self, now: float):
        file = super().__call__(now)
        if self.current not in (None, file):
            self.current.close()
        self.current = file
        return file

    def close(self) -> None:
        if self.current is not None:
            self.current.close()
        super().close()


@pytest.fixture(autouse=True)
def data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(retention, "data_dir", lambda: tmp_path)
    return tmp_path


@pytest.fixture
def keeper() -> Iterator[DailyFiles]:
    with closing(ClosingDailyFiles(PROFILE, 3, MAX_BYTES)) as made:
        yield made


def write(keeper: DailyFiles, at: float, size: int = 10) -> Path:
    file = keeper(at)
    assert file is not None
    file.add(
        [RecordedAnswer("nas1", "uptime", at, at, os.urandom(size))], {"metrics nas1": [StreamEntry(at, b"load 1")]}
    )
    return file.path


def names(profile: Profile = PROFILE) -> list[str]:
    return [path.name for path in cluster_recordings(profile.name)]


def test_one_private_file_per_day(keeper: DailyFiles) -> None:
    first = write(keeper, NOON)
    assert write(keeper, NOON + 60) == first
    assert write(keeper, NOON + DAY / 2 + 1) != first
    assert names() == ["2026-12-20.nasrec", "2026-12-21.nasrec"]
    if os.name == "posix":
        assert is_private(first)
        assert is_private(first.parent)


def test_oldest_days_are_deleted(keeper: DailyFiles) -> None:
    for day in range(6):
        write(keeper, NOON + day * DAY)
    assert names() == ["2026-12-23.nasrec", "2026-12-24.nasrec", "2026-12-25.nasrec"]


def test_size_limit_applies_to_all_clusters() -> None:
    other = Profile("Archive", PROFILE.nodes)
    room = 800_000
    with closing(ClosingDailyFiles(other, 30, room)) as first, closing(ClosingDailyFiles(PROFILE, 30, room)) as second:
        for day in range(5):
            write(first, NOON + day * DAY, 90_000)
            write(second, NOON + day * DAY, 90_000)
    assert "2026-12-20.nasrec" not in (*names(), *names(other))
    assert names()[-1] == names(other)[-1] == "2026-12-24.nasrec"


def test_large_day_continues_in_another_file() -> None:
    with closing(ClosingDailyFiles(PROFILE, 3, 800_000)) as keeper:
        for minute in range(12):
            write(keeper, NOON + 60 * minute, 110_000)
    assert names()[-1] == "2026-12-20-12.nasrec", "sorted by number"
    assert len(names()) < 9


def test_clock_jump_deletes_at_most_oldest_day(keeper: DailyFiles) -> None:
    for day in range(3):
        write(keeper, NOON + day * DAY)
    write(keeper, NOON + 400 * DAY)
    write(keeper, NOON + 2 * DAY + 60)
    write(keeper, NOON - 400 * DAY)
    assert names()[-3:] == ["2026-12-21.nasrec", "2026-12-22.nasrec", "2028-01-24.nasrec"]


def test_one_instance_records_and_next_takes_over(keeper: DailyFiles) -> None:
    second = ClosingDailyFiles(PROFILE, 3, MAX_BYTES)
    path = write(keeper, NOON)
    assert second(NOON) is None
    keeper.close()
    assert write(second, NOON + 60) == path
    assert keeper(NOON + 90) is None
    second.close()


@needs_posix("deletion of open files")
def test_deleted_file_is_recreated(keeper: DailyFiles) -> None:
    path = write(keeper, NOON)
    path.unlink()
    assert write(keeper, NOON + 60).exists()


def test_damaged_file_is_replaced_by_new_one(keeper: DailyFiles) -> None:
    path = write(keeper, NOON, 50_000)
    path.write_bytes(path.read_bytes()[:4096] + b"\xff" * 40_000)
    with pytest.raises(sqlite3.DatabaseError):
        write(keeper, NOON + 30)
    assert write(keeper, NOON + 60).name == "2026-12-20-2.nasrec"


def test_changed_profile_starts_new_file(keeper: DailyFiles) -> None:
    write(keeper, NOON)
    keeper.close()
    with closing(
        ClosingDailyFiles(Profile(PROFILE.name, (*PROFILE.nodes, NodeProfile("nas2", "b"))), 3, MAX_BYTES)
    ) as grown:
        assert write(grown, NOON + 60).name == "2026-12-20-2.nasrec"


def test_a_full_disk_leaves_nothing_behind(keeper: DailyFiles, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("nasclustergui.recording.file._TABLES", "no SQL")
    with pytest.raises(sqlite3.Error):
        keeper(NOON)
    assert names() == []


KILLED = """
import os, signal, sys
from pathlib import Path
from nasclustergui.recording.file import RecordingFile, RecordedAnswer as Said
file = RecordingFile(Path(sys.argv[1]), write=True)
file._db.execute("PRAGMA cache_spill = 1")
file._db.execute("PRAGMA cache_size = 1")
def answers():
    for n in range(500):
        yield Said("nas1", f"question {n}", 2e9, 2e9, os.urandom(3000))
    os.kill(os.getpid(), signal.SIGKILL)
file.add(answers(), {})
"""


@pytest.mark.skipif(os.name != "posix", reason="nothing is killed like that elsewhere")
def test_file_of_killed_process_is_readable(keeper: DailyFiles) -> None:
    path = write(keeper, NOON)
    ended = subprocess.run([sys.executable, "-c", KILLED, path], check=False)
    assert ended.returncode == -signal.SIGKILL
    with closing(RecordingFile(path)) as file:
        assert file.time_span() == (NOON, NOON)
        assert file.requests() == [("nas1", "uptime")]
