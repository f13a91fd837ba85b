"""The read-only snapshots of a failover volume's subvolumes. The subvolume "" is the volume's top level."""

from __future__ import annotations

import calendar
import re
import time
from pathlib import Path
from typing import NamedTuple

from nascluster_node.failover import is_subvolume, mount_point, snapshot_directory

TIME_FORMAT = "%Y%m%d-%H%M%S"  # In UTC
_NAME = re.compile(r"([A-Za-z0-9-]+)_([0-9]{8}-[0-9]{6})")


class Snapshot(NamedTuple):
    """`name` is LABEL_TIME, such as "auto-daily_20270131-020000", and `time` a Unix time."""

    name: str
    time: int
    path: Path

    @property
    def label(self) -> str:
        return self.name.partition("_")[0]


def list_subvolumes(volume: str) -> list[str]:
    """Return the subvolumes at the top of a mounted volume, without ""."""
    return sorted(path.name for path in mount_point(volume).iterdir() if is_subvolume(path))


def list_snapshots(volume: str, subvolume: str) -> list[Snapshot]:
    """Return a subvolume's snapshots, oldest first. The volume must be mounted on this node."""
    try:
        paths = list(snapshot_directory(volume, subvolume).iterdir())
    except FileNotFoundError:
        return []
    return sorted(filter(None, map(_parse_snapshot, paths)), key=lambda snapshot: (snapshot.time, snapshot.name))


def _parse_snapshot(path: Path) -> Snapshot | None:
    match = _NAME.fullmatch(path.name)
    if match is None or not is_subvolume(path):
        return None
    try:
        return Snapshot(path.name, calendar.timegm(time.strptime(match[2], TIME_FORMAT)), path)
    except ValueError:
        return None
