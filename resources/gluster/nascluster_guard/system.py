"""Commands, state files and repeated tasks."""

from __future__ import annotations

import logging
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from nascluster_node.commands import run_command
from nascluster_node.files import write_json

STATE_DIRECTORY = Path("/var/lib/nascluster")
BOOT_STATE_DIRECTORY = Path("/run/nascluster-brick-guard-state")  # Outlasts the service, but not a reboot.

log = logging.getLogger("guard")


def gluster(*words: str) -> str:
    return run_command("gluster", "--mode=script", *words).text


@contextmanager
def logging_errors() -> Iterator[None]:
    """Log a failure and go on, so that it does not prevent the other measures."""
    try:
        yield
    except (OSError, ValueError, LookupError) as error:
        log.error("%s: %s", type(error).__name__, error)


def write_state(path: Path, data: dict[str, Any]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    write_json(path, data)


@contextmanager
def opened(path: Path | str) -> Iterator[int]:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


class RepeatingThread(threading.Thread):
    """Runs a task at an interval, and whenever it is woken."""

    def __init__(self, task: Callable[[], None], interval: float) -> None:
        super().__init__(daemon=True)
        self._task = task
        self._interval = interval
        self._woken = threading.Event()

    def wake(self) -> None:
        self._woken.set()

    def run(self) -> None:
        while True:
            self._woken.clear()
            with logging_errors():
                self._task()
            self._woken.wait(self._interval)
