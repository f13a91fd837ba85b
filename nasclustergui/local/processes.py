"""Runs processes on this workstation, either attached to the terminal or with captured output."""

import os
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from tempfile import TemporaryFile

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text

_POLL_INTERVAL = 0.2  # In seconds.


def run_attached(argv: Sequence[str], environment: Mapping[str, str], is_disconnected: Callable[[], bool]) -> int:
    """Run a command on our terminal and return its exit status, or 128 + n if signal n ended it.

    `environment` is added to ours. The command gets SIGTERM when we do, or once `is_disconnected()` reports that a
    resource it depends on is gone. Ctrl-C reaches it through the terminal, so we ignore it meanwhile. Main thread only.
    Raises InvalidInput if it cannot be started.
    """
    try:
        process = subprocess.Popen(list(argv), env={**os.environ, **environment})
    except OSError as error:
        text = _("“{command}” cannot be started: {reason}").format(command=argv[0], reason=os_error_text(error))
        raise InvalidInput(text, field="command") from error
    previous_handler = signal.signal(signal.SIGTERM, lambda _number, _frame: _terminate(process))
    try:
        return _wait(process, is_disconnected)
    finally:
        signal.signal(signal.SIGTERM, previous_handler)


def _wait(process: subprocess.Popen[bytes], is_disconnected: Callable[[], bool]) -> int:
    terminated = False
    while True:
        try:
            status = process.wait(_POLL_INTERVAL)
        except subprocess.TimeoutExpired:
            if not terminated and is_disconnected():
                terminated = True
                _terminate(process)
        except KeyboardInterrupt:
            continue
        else:
            return status if status >= 0 else 128 - status


def _terminate(process: subprocess.Popen[bytes]) -> None:
    with suppress(ProcessLookupError):
        process.send_signal(signal.SIGTERM)


@dataclass(frozen=True)
class ProcessResult:
    """The result of a local process. `status` is None if it timed out."""

    status: int | None
    stdout: str
    stderr: str


def run_captured(argv: Sequence[str], seconds: float) -> ProcessResult:
    """Run a command and capture its output, killing it and its children after `seconds`.

    Raises OSError if it cannot start.
    """
    # Use files rather than pipes: a child that outlives the command would keep a pipe open and block us.
    with TemporaryFile() as output, TemporaryFile() as errors:
        process = subprocess.Popen(
            list(argv),
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
        )
        status: int | None
        try:
            status = process.wait(seconds)
        except subprocess.TimeoutExpired:
            status = None
            signal_group(process, "SIGKILL")
            process.wait()
        output.seek(0)
        errors.seek(0)
        stdout, stderr = (file.read().decode("utf-8", "surrogateescape") for file in (output, errors))
        return ProcessResult(status, stdout=stdout, stderr=stderr)


def signal_group(process: subprocess.Popen[bytes], name: str) -> None:
    """Send a signal to a session leader's process group. On Windows, kill the process whatever the signal."""
    if sys.platform == "win32":
        process.kill()
    else:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.Signals[name])
