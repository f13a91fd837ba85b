"""Recording files: round trips, and clear errors for unreadable files."""

import errno
import random
import sqlite3
import threading
from contextlib import closing, suppress
from pathlib import Path

import pytest

from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.recording import playback_nodes
from nasclustergui.recording.file import FORMAT, InvalidRecording, RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.recording.find import open_recording
from nasclustergui.recording.playback import Playback, PlaybackClock
from nasclustergui.recording.playback_nodes import PlaybackNodes, PlaybackSampler
from tests.support.platforms import IS_WINDOWS, is_private

ABOUT = {"profile": format_profile(Profile("lab", (NodeProfile("nas1", "10.0.0.1"),)))}


def noise(size: int) -> bytes:
    return random.Random(size).randbytes(size)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    """A valid recording file."""
    made = tmp_path / "lab.nasrec"
    with closing(RecordingFile.create(made, ABOUT)) as file:
        file.add([RecordedAnswer("nas1", f"q{n}", 10.0, 20.0, noise(5000 + n)) for n in range(20)], {})
        file.add([], {"metrics nas1": [StreamEntry(10.0 + n, noise(300 + n)) for n in range(100)]})
    return made


def read(path: Path) -> None:
    """Open the file and read all of its contents."""
    with closing(Playback([path])) as playback:
        for file in playback.files:
            for source, question in file.requests():
                file.answer_at(source, question, 30.0)
            list(file.read_stream("metrics nas1", 0.0, 200.0))


def open_error(path: Path) -> str:
    with pytest.raises(InvalidRecording) as told:
        read(path)
    return str(told.value)


def test_answers_and_streams_round_trip(path: Path) -> None:
    changing = [
        RecordedAnswer("nas1", "df", float(at), at + 0.5, b"used " * 9000 + b"%d" % at) for at in range(100, 105)
    ]
    with closing(RecordingFile(path, write=True)) as file:
        before = path.stat().st_size
        for said in changing:
            file.add([said], {})
        assert path.stat().st_size - before < 20_000, "alike ones are kept as differences"
        assert [file.answer_at("nas1", "df", said.since + 0.7) for said in changing] == changing
        assert file.answer_at("nas1", "df", 99.0) is None
        assert [piece.at for piece in file.read_stream("metrics nas1", 11.0, 14.0)] == [12.0, 13.0, 14.0]
        assert file.time_span() == (10.0, 109.0)
    assert is_private(path)


@pytest.mark.parametrize("content", [b"", b"# a text\n", b"SQLite format 3\0" + bytes(84)])
def test_other_content_is_rejected(tmp_path: Path, content: bytes) -> None:
    other = tmp_path / "other.nasrec"
    other.write_bytes(content)
    assert open_error(other).startswith(str(other))


def test_missing_file_directory_and_foreign_database(tmp_path: Path) -> None:
    with closing(sqlite3.connect(tmp_path / "mail.db")) as db, db:
        db.execute("CREATE TABLE mail (text TEXT)")
    assert open_error(tmp_path / "mail.db") == f"{tmp_path / 'mail.db'} is not a recording."
    assert "cannot be read: No such file" in open_error(tmp_path / "gone.nasrec")
    assert f"cannot be read: {'Permission denied' if IS_WINDOWS else 'Is a directory'}" in open_error(tmp_path)


def test_newer_format_is_rejected_with_hint(path: Path) -> None:
    with closing(sqlite3.connect(path)) as db:
        db.execute(f"PRAGMA user_version = {FORMAT + 1}")
    with pytest.raises(InvalidRecording, match="created by a newer version") as told:
        RecordingFile(path)
    assert "newer one" in told.value.hint


def test_unreadable_file(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refused(_path: Path, *_mode: str) -> None:
        raise PermissionError(errno.EACCES, "Permission denied")

    monkeypatch.setattr("os.open", refused)
    assert open_error(path) == f"{path} cannot be read: Permission denied."


def test_empty_recording(tmp_path: Path) -> None:
    RecordingFile.create(tmp_path / "new.nasrec", ABOUT).close()
    assert open_error(tmp_path / "new.nasrec") == f"{tmp_path / 'new.nasrec'} is empty."


def test_damaged_file_becomes_gap(path: Path, tmp_path: Path) -> None:
    later = tmp_path / "a.nasrec"
    damaged = tmp_path / "b.nasrec"
    with closing(RecordingFile.create(later, ABOUT)) as file:
        file.add([RecordedAnswer("nas1", "q0", 500.0, 600.0, b"later")], {})
    damaged.write_bytes(path.read_bytes()[:9000])
    with closing(Playback([later, damaged, path, tmp_path / "gone.nasrec"])) as playback:
        assert [file.path for file in playback.files] == [path, later]
        assert playback.clock.gaps == ((109.0, 500.0),)
        assert playback.latest_answer("nas1", "q0", 550.0).body == b"later"


def test_playback_loads_newly_written_data(path: Path) -> None:
    with closing(Playback([path])) as playback, closing(RecordingFile(path, write=True)) as file:
        assert not playback.load_new_data()
        file.add(
            [RecordedAnswer("nas1", "q0", 500.0, 600.0, b"new"), RecordedAnswer("nas1", "q1", 650.0, 700.0, b"new")], {}
        )
        assert playback.load_new_data()
        assert (playback.clock.end_time, playback.clock.gaps) == (700.0, ((109.0, 500.0),))


def test_playback_continues_in_new_file(path: Path) -> None:
    with closing(open_recording(str(path.parent))) as playback:
        with closing(RecordingFile.create(path.parent / "next.nasrec", ABOUT)) as file:
            assert not playback.load_new_data(), "there is nothing in it yet"
            file.add([RecordedAnswer("nas1", "q0", 110.0, 120.0, b"new")], {})
        assert playback.load_new_data()
        assert (playback.clock.start_time, playback.clock.end_time, playback.clock.gaps) == (10.0, 120.0, ())
        assert playback.latest_answer("nas1", "q0", 115.0).body == b"new"
        assert playback.file_start_time(115.0) == 110.0
        assert not playback.load_new_data()


@pytest.mark.parametrize("left", [0.2, 0.6, 0.95, 0.9999])
def test_truncated_file_is_rejected(path: Path, left: float) -> None:
    content = path.read_bytes()
    path.write_bytes(content[: int(len(content) * left)])
    assert "cannot be read" in open_error(path)


def test_corrupted_bytes_do_not_crash(path: Path) -> None:
    content = path.read_bytes()
    chance = random.Random(7)
    for _try in range(200):
        damaged = bytearray(content)
        for _byte in range(20):
            damaged[chance.randrange(100, len(damaged))] = chance.randrange(256)
        path.write_bytes(damaged)
        with suppress(InvalidRecording):
            read(path)


def test_concurrent_read_and_write(path: Path) -> None:
    """The reader and the writer wait for each other's locks."""
    errors: list[Exception] = []

    def write() -> None:
        try:
            with closing(RecordingFile(path, write=True)) as file:
                for n in range(100):
                    file.add([RecordedAnswer("nas1", "uptime", 30.0 + n, 30.5 + n, b"%d" % n)], {})
        except Exception as error:
            errors.append(error)

    writer = threading.Thread(target=write)
    writer.start()
    with closing(RecordingFile(path)) as file:
        while writer.is_alive():
            file.answer_at("nas1", "uptime", 200.0)
        last = file.answer_at("nas1", "uptime", 200.0)
    assert not errors
    assert last is not None
    assert last.body == b"99"


def test_clock_stays_within_recording_and_skips_gaps() -> None:
    clock = PlaybackClock(100.0, 200.0)
    assert clock.now() == 100.0
    clock.seek(500.0)
    assert clock.now() == 200.0
    clock.seek(50.0)
    assert clock.now() == 100.0
    clock.gaps = ((120.0, 140.0),)
    clock.seek(130.0)
    assert clock.now() == 145.0, "nobody knows what was in between"
    clock.seek(139.0)
    assert clock.now() == 120.0


def test_sampler_continues_after_read_error(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(playback_nodes, "TICK_INTERVAL", 0.001)
    again = threading.Event()
    failures = [InvalidRecording("somebody writes into it for long")]

    def look() -> None:
        if failures:
            raise failures.pop()
        again.set()

    with closing(Playback([path])) as playback:
        sampler = PlaybackSampler(PlaybackNodes(playback), playback)
        monkeypatch.setattr(sampler, "advance", look)
        sampler.start()
        assert again.wait(60)
        sampler.stop()
