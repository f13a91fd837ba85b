"""Captures fatal signals, which raise no exception, with faulthandler and reports them at the next start."""

import contextlib
import faulthandler
import os
from datetime import datetime
from pathlib import Path
from typing import TextIO

from nasclustergui import __version__
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.units import exact_time
from nasclustergui.local.bug_log import BugLog
from nasclustergui.local.files import DEFAULT_MAX_FILE_BYTES, make_private_dir, read_limited
from nasclustergui.local.toml_files import display_path

_FATAL_PREFIXES = ("Fatal ", "Windows fatal ")  # How faulthandler's report begins.


class Crash(NasError):
    """An earlier run of the application crashed."""


class CrashFile:
    """The faulthandler file of this process, which is left behind only after a crash.

    It contains function names and line numbers, but no values. Its methods never raise, so that a full disk cannot
    prevent startup.
    """

    def __init__(self, folder: Path) -> None:
        self._path = folder / f"{os.getpid()}.txt"
        self._file: TextIO | None = None

    def start_capture(self) -> None:
        with contextlib.suppress(OSError):
            make_private_dir(self._path.parent)
            self._file = self._path.open("w", encoding="utf-8")
            self._file.write(f"nasclustergui {__version__}\n")
            self._file.flush()
            faulthandler.enable(self._file)

    def stop_capture(self) -> None:
        """Stop capturing and delete the file. A crash after this point loses no data."""
        if self._file is not None:
            faulthandler.disable()
            with contextlib.suppress(OSError):  # close() retries a write that failed on a full disk.
                self._file.close()
            with contextlib.suppress(OSError):
                self._path.unlink()


def collect_crash_reports(folder: Path, log: BugLog) -> Crash | None:
    """Move the reports of crashed processes to the bug log, and return the newest as an error.

    Do not call on the GUI thread.
    """
    newest: Crash | None = None
    for file in sorted(folder.glob("*.txt"), key=_modified_time):
        if _is_running(file.stem):
            continue
        try:
            crashed_at = _modified_time(file)
            text = read_limited(file, DEFAULT_MAX_FILE_BYTES).decode("utf-8", "replace")
            file.unlink()  # Delete first, or another instance that is starting would report it too.
        except OSError:
            continue
        if any(line.startswith(_FATAL_PREFIXES) for line in text.splitlines()):
            log.add(datetime.fromtimestamp(crashed_at).astimezone(), text)
            hint = _("The crash report is in {file}. Copy the details into a bug report so that it can be fixed.")
            message = _("The application quit unexpectedly ({time})").format(time=exact_time(crashed_at))
            newest = Crash(message, hint=hint.format(file=display_path(log.path)), details=text)
    return newest


def _modified_time(file: Path) -> float:
    try:
        return file.stat().st_mtime
    except OSError:
        return 0.0


def _is_running(pid: str) -> bool:
    import psutil  # Slow to import.

    return not pid.isdecimal() or psutil.pid_exists(int(pid))
