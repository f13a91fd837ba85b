"""Find the mounts of this node's bricks, without asking glusterd or touching a brick's disk."""

from __future__ import annotations

import os
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from nascluster_node.glusterd import StoredBrick, own_bricks, read_volumes
from nascluster_node.mounts import Mount, mount_containing, read_mounts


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
        device = _device_of(mount)
        found[brick] = BrickMount(mount.path, device, mount.file_system, is_synchronous="sync" in mount.options)
    return found


def _device_of(mount: Mount) -> str:
    number = mount.device_number
    if mount.file_system == "btrfs":  # It reports the number of an anonymous device.
        try:
            source = os.stat(mount.source).st_rdev
        except OSError:  # The disk is gone.
            return Path(mount.source).name
        number = f"{os.major(source)}:{os.minor(source)}"
    return Path("/sys/dev/block", number).resolve().name
