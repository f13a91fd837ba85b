"""Find the mounts and processes of this node's bricks, without asking glusterd or touching a brick's disk."""

from __future__ import annotations

import os
import signal
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.glusterd import StoredBrick, own_bricks, read_volumes
from nascluster_node.mounts import mount_containing, read_mounts


class BrickMount(NamedTuple):
    path: str
    device: str  # The kernel's name, such as "dm-4"
    file_system: str
    is_synchronous: bool


def read_brick_mounts() -> dict[StoredBrick, BrickMount]:
    """Return this node's bricks, each with the mount that it is on."""
    return mounts_of(own_bricks(*read_volumes()))


def mounts_of(bricks: Iterable[StoredBrick]) -> dict[StoredBrick, BrickMount]:
    table = read_mounts()
    found = {}
    for brick in bricks:
        mount = mount_containing(brick.real_path, table)
        if mount is None:
            raise LookupError(f"No mount holds {brick.real_path}")
        device = Path("/sys/dev/block", mount.device_number).resolve().name
        found[brick] = BrickMount(mount.path, device, mount.file_system, is_synchronous="sync" in mount.options)
    return found


def process_of(brick: StoredBrick) -> int | None:
    with suppress(OSError, ValueError):
        pid = int(brick.pid_file.read_bytes())
        if Path(f"/proc/{pid}/comm").read_bytes() == b"glusterfsd\n":
            return pid
    return None


def kill_brick(brick: StoredBrick) -> None:
    """End its process at once. What it has acknowledged is in the kernel's cache."""
    pid = process_of(brick)
    if pid is not None:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
