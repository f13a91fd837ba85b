"""Recording errors never affect the caller, and recording resumes as soon as possible."""

import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.recording import recorder as recording
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.recorder import LINK_STATE_REQUEST, Recorder
from nasclustergui.remote.ssh.link import LinkInfo, LinkState

UPTIME = Command(("uptime",))


class FileSource:
    """Provides the recorder with a file, no file or an error."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.number = 0
        self.current: RecordingFile | Exception | None = None
        self.start_new_file()

    def start_new_file(self) -> RecordingFile:
        self.number += 1
        self.current = file = RecordingFile.create(self.folder / f"{self.number}.nasrec", {})
        return file

    def __call__(self, _now: float) -> RecordingFile | None:
        if isinstance(self.current, Exception):
            raise self.current
        return self.current


@pytest.fixture
def shelf(tmp_path: Path) -> FileSource:
    return FileSource(tmp_path)


@pytest.fixture
def recorder(shelf: FileSource) -> Iterator[Recorder]:
    with closing(Recorder(shelf)) as made:
        yield made


def answers(shelf: FileSource, question: str = "uptime") -> list[str]:
    with closing(RecordingFile(shelf.folder / f"{shelf.number}.nasrec")) as file:
        found = [file.answer_at("nas1", question, at) for at in file.change_times("nas1", question)]
        return [said.body.decode() for said in found if said is not None]


def test_full_disk_only_leaves_gap(recorder: Recorder, shelf: FileSource) -> None:
    file = shelf.current
    told = []
    recorder.on_new_file = lambda: told.append("anew")
    recorder.record_link("nas1", LinkInfo(LinkState.ONLINE))
    shelf.current = OSError("no space left on device")
    with pytest.raises(OSError, match="no space"):
        recorder.flush()
    recorder.record_result("nas1", UPTIME, Result(0, "1"))
    shelf.current = file
    recorder.flush()
    assert len(answers(shelf)) == 1
    assert len(answers(shelf, LINK_STATE_REQUEST)) == 1, "what was lost is told again"
    assert told == ["anew"]


def test_writer_thread_continues_after_error(shelf: FileSource, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(recording, "WRITE_INTERVAL", 0.01)
    file = shelf.current
    shelf.current = OSError("no space left on device")
    with closing(Recorder(shelf)) as recorder:
        recorder.record_result("nas1", UPTIME, Result(0, "1"))
        wait_for(lambda: recorder.error is not None)
        shelf.current = file
        wait_for(lambda: recorder.error is None and answers(shelf))


def wait_for(until: object, seconds: float = 30.0) -> None:
    end = time.monotonic() + seconds
    while not until():
        assert time.monotonic() < end
        time.sleep(0.01)


def test_nothing_is_buffered_while_another_instance_records(recorder: Recorder, shelf: FileSource) -> None:
    file = shelf.current
    shelf.current = None
    recorder.record_result("nas1", UPTIME, Result(0, "1"))
    recorder.flush()
    recorder.record_result("nas1", UPTIME, Result(0, "2"))
    recorder.record_entry("etcd", b"{}")
    shelf.current = file
    recorder.flush()
    recorder.record_result("nas1", UPTIME, Result(0, "3"))
    recorder.flush()
    assert ['"stdout": "2"' in each for each in answers(shelf)] == [False, False]


def test_new_file_starts_with_current_answers(
    recorder: Recorder, shelf: FileSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    recorder.record_link("nas1", LinkInfo(LinkState.ONLINE))
    recorder.record_result("nas1", UPTIME, Result(0, "1"))
    recorder.flush()
    monkeypatch.setattr(recording, "FORGET_AFTER", -1.0)
    shelf.start_new_file()
    recorder.flush()
    assert answers(shelf) == [], "nobody asked for long"
    assert len(answers(shelf, LINK_STATE_REQUEST)) == 1, "that is told once and holds"


def test_clock_set_back(recorder: Recorder, shelf: FileSource, monkeypatch: pytest.MonkeyPatch) -> None:
    now = time.time()
    for at, said in ((now, "1"), (now - 7200, "1"), (now - 7190, "2"), (now + 10, "3")):
        monkeypatch.setattr(recording.time, "time", lambda at=at: at)
        recorder.record_result("nas1", UPTIME, Result(0, said))
        recorder.flush()
    with closing(RecordingFile(shelf.folder / "1.nasrec")) as file:
        assert file.time_span() == (pytest.approx(now - 7190), pytest.approx(now + 10))
        assert b'"2"' in file.answer_at("nas1", "uptime", now - 1).body
        assert b'"1"' in file.answer_at("nas1", "uptime", now + 1).body


def test_write_after_close_does_not_reacquire_file(shelf: FileSource) -> None:
    recorder = Recorder(shelf)
    recorder.close(60.0)
    shelf.current = AssertionError("asked for a file")
    recorder.record_result("nas1", UPTIME, Result(0, "1"))
    recorder.flush()
    assert recorder.error is None


def test_commands_with_secrets_are_not_recorded(recorder: Recorder, shelf: FileSource) -> None:
    recorder.record_result("nas1", Command(("login", Secret("hunter2"))), Result(0, "welcome"))
    recorder.record_result("nas1", Command(("login",), stdin_secret=Secret("hunter2")), Result(0, "welcome"))
    recorder.flush()
    with closing(RecordingFile(shelf.folder / "1.nasrec")) as file:
        assert file.requests() == []


def test_serialization_bug_only_loses_that_answer(
    recorder: Recorder, shelf: FileSource, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted: list[BaseException] = []
    monkeypatch.setattr(recording, "log_bug", noted.append)
    recorder.record_answer("nas1", "odd", 1, lambda: dump_masked(object()))
    recorder.record_result("nas1", UPTIME, Result(0, "1"))
    recorder.flush()
    assert [type(error) for error in noted] == [TypeError]
    assert len(answers(shelf)) == 1
