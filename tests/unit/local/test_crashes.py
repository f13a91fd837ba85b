"""A process killed by a fatal signal leaves a report, which the next one finds."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from nasclustergui.local.bug_log import BugLog
from nasclustergui.local.crashes import Crash, collect_crash_reports
from tests.support.platforms import needs_full_device

ROOT = Path(__file__).resolve().parents[3]
BEGIN = """
import faulthandler, os, sys
from pathlib import Path
from nasclustergui.local.crashes import CrashFile
file = CrashFile(Path(sys.argv[1]))
file.start_capture()
def paint(): faulthandler._sigsegv()
"""


def run(folder: Path, then: str) -> int:
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    words = [sys.executable, "-c", BEGIN + then, str(folder)]
    return subprocess.run(words, env=environment, capture_output=True, timeout=60, check=False).returncode


def collect(tmp_path: Path) -> Crash | None:
    return collect_crash_reports(tmp_path / "running", BugLog(tmp_path / "bugs.log"))


def test_crash_is_reported_once_and_logged(tmp_path: Path) -> None:
    assert run(tmp_path / "running", "paint()") != 0
    crash = collect(tmp_path)
    assert crash is not None
    assert str(crash).startswith("The application quit unexpectedly (")
    assert "in paint" in crash.details
    kept = (tmp_path / "bugs.log").read_text("utf-8")
    assert kept.startswith("==== 20")
    assert "in paint" in kept
    assert collect(tmp_path) is None
    assert list((tmp_path / "running").iterdir()) == []


@pytest.mark.parametrize("then", ["file.stop_capture()", "os._exit(1)", "file.stop_capture(); paint()"])
def test_other_exits_are_not_crashes(tmp_path: Path, then: str) -> None:
    run(tmp_path / "running", then)
    assert collect(tmp_path) is None
    assert not (tmp_path / "bugs.log").exists()


def test_file_of_running_process_is_ignored(tmp_path: Path) -> None:
    mine = tmp_path / "running" / f"{os.getpid()}.txt"
    mine.parent.mkdir()
    mine.write_text("Fatal Python error: Aborted\n")
    assert collect(tmp_path) is None
    assert mine.exists()


def test_unwritable_directory_does_not_prevent_start(tmp_path: Path) -> None:
    (tmp_path / "running").write_text("a file where the folder should be")
    assert run(tmp_path / "running", "file.stop_capture()") == 0
    assert collect(tmp_path) is None


@needs_full_device
def test_full_disk_does_not_prevent_exit(tmp_path: Path) -> None:
    (tmp_path / "running").mkdir()
    full = "Path(sys.argv[1], f'{os.getpid()}.txt').symlink_to('/dev/full'); file.start_capture(); file.stop_capture()"
    assert run(tmp_path / "running", f"file.stop_capture(); {full}") == 0
