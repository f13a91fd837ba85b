"""Find the process that serves a brick, without asking glusterd or touching the brick's disk."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.glusterd import StoredBrick

PROCESS_DIRECTORY = Path("/proc")


class BrickProcess(NamedTuple):
    pid: int
    command: tuple[str, ...]

    def option(self, name: str) -> str:
        return self.command[self.command.index(name) + 1] if name in self.command[:-1] else ""

    def is_dedicated_to(self, brick: StoredBrick) -> bool:
        """A process that multiplexes names only its first brick, which may have left it since."""
        return self.option("--brick-name") == brick.path and "--brick-mux" not in self.command

    def holds_open(self, brick: StoredBrick) -> bool:
        """This is how glusterd tells which bricks a process serves."""
        with os.scandir(PROCESS_DIRECTORY / str(self.pid) / "fd") as descriptors:
            for descriptor in descriptors:
                with suppress(FileNotFoundError):
                    if os.readlink(descriptor) == brick.real_path:
                        return True
        return False


def pid_of(brick: StoredBrick) -> int | None:
    """Return the ID in the brick's PID file, if a brick process has it."""
    with suppress(OSError, ValueError):
        pid = int(brick.pid_file.read_bytes())
        if (PROCESS_DIRECTORY / str(pid) / "comm").read_bytes() == b"glusterfsd\n":
            return pid
    return None


def process_of(brick: StoredBrick) -> BrickProcess | None:
    """The PID file outlasts a killed process, and the process of another brick can get the same ID."""
    pid = pid_of(brick)
    if pid is None:
        return None
    with suppress(OSError):
        command = os.fsdecode((PROCESS_DIRECTORY / str(pid) / "cmdline").read_bytes()).rstrip("\0").split("\0")
        process = BrickProcess(pid, tuple(command))
        if process.is_dedicated_to(brick) or process.holds_open(brick):
            return process
    return None
