"""Find the file systems that would be lost together with a brick."""

from collections import defaultdict
from collections.abc import Iterable
from pathlib import PurePosixPath
from typing import NamedTuple


class _DeviceRow(NamedTuple):
    """A line of `lsblk --raw`, which repeats a device for each of its parents."""

    name: str
    parent: str = ""
    uuid: str = ""
    mount_point: str = ""


def file_systems_on_brick_disks(bricks: Iterable[str], lsblk_lines: Iterable[str]) -> tuple[str, ...]:
    """Return the UUIDs on the disks that hold the bricks, also behind partitions, RAID, LVM or encryption."""
    rows = [_DeviceRow(*line.split(" ", maxsplit=3)) for line in lsblk_lines]
    parents: defaultdict[str, set[str]] = defaultdict(set)
    for row in rows:
        if row.parent:
            parents[row.name].add(row.parent)

    def disks_of(device: str) -> set[str]:
        return {disk for parent in parents[device] for disk in disks_of(parent)} or {device}

    mounted = {PurePosixPath(row.mount_point): row.name for row in rows if row.mount_point}
    brick_disks: set[str] = set()
    for brick in map(PurePosixPath, bricks):
        if device := next((mounted[folder] for folder in (brick, *brick.parents) if folder in mounted), None):
            brick_disks |= disks_of(device)
    return tuple(sorted({row.uuid for row in rows if row.uuid and disks_of(row.name) & brick_disks}))
