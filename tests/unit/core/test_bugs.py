"""Bug reports: a private, size-limited log without secrets."""

import threading
from pathlib import Path

import pytest

from nasclustergui.core import bugs
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.local.bug_log import MAX_FILE_BYTES, BugLog
from tests.support.platforms import is_private


def caught(text: str, depth: int = 0) -> Exception:
    """Return a raised exception with its traceback."""
    try:
        if depth:
            raise caught(text, depth - 1)
        raise RuntimeError(text)
    except RuntimeError as error:
        return error


def test_traceback_contains_no_secrets() -> None:
    held = (Secret("pa'ss\nword"), Secret("ab"), Secret(""), Secret(" "))
    message = f"login with {held[0].reveal()!r} or {held[0].reveal()} or ab, about it"
    report = bugs.format_traceback(caught(message))
    assert 'login with "***" or *** or ***, about it' in report
    assert "ss\\nword" not in report


def test_only_unexpected_errors_are_wrapped_as_bugs() -> None:
    known = NasError("node1 is off")
    assert bugs.as_nas_error(known) is known
    report = bugs.as_nas_error(caught("oops"))
    assert "RuntimeError: oops" in report.details
    assert report.details.startswith("nasclustergui ")


def test_log_is_private_and_size_limited(tmp_path: Path) -> None:
    log = BugLog(tmp_path / "data" / "bugs.log")
    for n in range(20):
        error = caught("x" * 40_000)
        error.__traceback__ = None if n else error.__traceback__
        BugLog(log.path).write(error)
    log.write(caught("file \udcff\N{SNOWMAN}"))
    text = log.path.read_text("utf-8")
    assert log.path.stat().st_size <= MAX_FILE_BYTES
    assert is_private(log.path)
    assert text.startswith("==== ")
    assert text.endswith("RuntimeError: file \\udcff\N{SNOWMAN}\n\n")


def test_repeated_bug_is_logged_at_powers_of_ten(tmp_path: Path) -> None:
    log = BugLog(tmp_path / "bugs.log")
    for _ in range(120):
        log.write(caught("painting"))
    heads = [line for line in log.path.read_text("utf-8").splitlines() if line.startswith("==== ")]
    assert [head.rpartition(" · ")[2] for head in heads[1:]] == ["10 times by now", "100 times by now"]


def test_concurrent_writers(tmp_path: Path) -> None:
    writers = [BugLog(tmp_path / "bugs.log") for _ in range(8)]
    threads = [threading.Thread(target=w.write, args=(caught(f"number {n}"),)) for n, w in enumerate(writers)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    text = (tmp_path / "bugs.log").read_text("utf-8")
    assert all(f"number {n}\n" in text for n in range(8))


def test_unwritable_directory_is_ignored(tmp_path: Path) -> None:
    (tmp_path / "file").touch()
    BugLog(tmp_path / "file" / "bugs.log").write(caught("lost"))
    assert (tmp_path / "file").read_text() == ""


def test_uncaught_exceptions_are_logged_and_shown(monkeypatch: pytest.MonkeyPatch) -> None:
    kept: list[BaseException] = []
    shown: list[BaseException] = []
    for module, hook in ((bugs.sys, "excepthook"), (bugs.threading, "excepthook"), (bugs.sys, "unraisablehook")):
        monkeypatch.setattr(module, hook, getattr(module, hook))
    monkeypatch.setattr(bugs, "_loggers", [])
    bugs.install_hooks(kept.append, shown.append)
    in_thread = caught("in a thread")

    def fail(error: BaseException) -> None:
        raise error

    for error in (in_thread, Cancelled(), SystemExit(1)):
        thread = threading.Thread(target=fail, args=(error,))
        thread.start()
        thread.join()
    assert kept == shown == [in_thread]
    bugs.log_bug(caught("caught"))
    bugs.log_bug(NasError("node1 is off"))
    assert [str(error) for error in kept] == ["in a thread", "caught"]
    assert shown == [in_thread]
