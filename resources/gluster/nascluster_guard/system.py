"""Commands, state files and repeated tasks."""

from __future__ import annotations

import json
import logging
import os
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

STATE_DIRECTORY = Path("/var/lib/nascluster")
BOOT_STATE_DIRECTORY = Path("/run/nascluster-brick-guard-state")  # Outlasts the service, but not a reboot.

log = logging.getLogger("guard")


class CommandError(OSError):
    pass


def run(*argv: str) -> str:
    """Return the command's output. Raises OSError."""
    result = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", check=False)
    if result.returncode:
        raise CommandError(f"{' '.join(argv)}: {(result.stderr or result.stdout).strip()}")
    return result.stdout


def gluster(*words: str) -> str:
    return run("gluster", "--mode=script", *words)


@contextmanager
def logging_errors() -> Iterator[None]:
    """Log a failure and go on, so that it does not prevent the other measures."""
    try:
        yield
    except (OSError, ValueError, LookupError) as error:
        log.error("%s: %s", type(error).__name__, error)


def read_json(path: Path) -> dict[str, Any] | None:
    """Return None for a missing file, and {} for a damaged one."""
    try:
        return dict(json.loads(path.read_bytes()))
    except FileNotFoundError:
        return None
    except (ValueError, TypeError):
        return {}


def write_json(path: Path, data: dict[str, Any]) -> None:
    """Replace the file atomically and durably."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_suffix(".new")
    with temporary.open("w", encoding="ascii") as file:
        file.write(json.dumps(data) + "\n")
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)
    with opened(path.parent) as directory:
        os.fsync(directory)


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
