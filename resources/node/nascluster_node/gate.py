"""Run an expensive reading once at a time on a node, and share its result among all who ask.

The state is in /run, so a script that is sent and an installed program use the same gate.
"""

from __future__ import annotations

import fcntl
import os
import select
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.files import read_json, write_json
from nascluster_node.locks import try_to_lock

DIRECTORY = Path("/run/nascluster-readings")
CHEAP_SECONDS = 5.0  # No pause follows a reading that is quicker.
PAUSE_FACTOR = 4
_STEP_SECONDS = 0.1


class Reading(NamedTuple):
    """`output` is None if the command failed or was ended. `age` is in seconds since it ended."""

    output: str | None
    age: float


def read_through_gate(
    name: str, argv: Sequence[str], *, timeout: int, should_stop: Callable[[], bool] = lambda: False
) -> Reading:
    """Run the command, unless a run ends while this call waits for it, or the pause after a slow one still lasts.

    Args:
        name: Readings with the same name must have the same command.
        should_stop: Called ten times a second. It ends the waiting, and the command with its children.
    """
    asked_at = time.monotonic()
    DIRECTORY.mkdir(mode=0o700, exist_ok=True)
    record = DIRECTORY / f"{name}.json"
    with (DIRECTORY / f"{name}.lock").open("w") as lock:
        while not try_to_lock(lock, fcntl.LOCK_EX):
            if should_stop():
                return Reading(None, 0.0)
            time.sleep(_STEP_SECONDS)
        last = read_json(record)
        started_at = time.monotonic()
        if last and (started_at < last["pause_until"] or (last["ended_at"] >= asked_at and last["output"])):
            return Reading(last["output"], started_at - last["ended_at"])
        output = None
        try:
            output = _run(argv, timeout, should_stop)
        finally:
            ended_at = time.monotonic()
            seconds = ended_at - started_at
            pause = PAUSE_FACTOR * seconds if seconds > CHEAP_SECONDS else 0.0
            write_json(record, {"output": output, "ended_at": ended_at, "pause_until": ended_at + pause}, sync=False)
        return Reading(output, 0.0)


def _run(argv: Sequence[str], timeout: int, should_stop: Callable[[], bool]) -> str | None:
    limited = ("timeout", "--kill-after=5", str(timeout), *argv)  # Also if this process is killed
    with tempfile.TemporaryFile(dir=DIRECTORY) as output, _process_group(limited, output.fileno()) as process:
        while not should_stop():
            with suppress(subprocess.TimeoutExpired):
                status = process.wait(_STEP_SECONDS)
                output.seek(0)
                return None if status else output.read().decode("utf-8", "surrogateescape")
    return None


@contextmanager
def _process_group(argv: Sequence[str], stdout: int) -> Iterator[subprocess.Popen[bytes]]:
    null = subprocess.DEVNULL
    process = subprocess.Popen(argv, stdin=null, stdout=stdout, stderr=null, start_new_session=True)
    try:
        yield process
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def exit_on_termination() -> None:
    """Let SIGTERM raise SystemExit, so that the reading is ended too."""
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))


def has_asker_left() -> bool:
    """Return whether nobody reads the standard output any more, as after the end of the SSH connection."""
    poller = select.poll()
    poller.register(sys.stdout, 0)  # Errors and hang-ups are always reported.
    return bool(poller.poll(0))
