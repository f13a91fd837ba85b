"""The layout of a failover volume, for the programs that work on its files.

When the volume moves, its agent sends SIGTERM to every program that uses it, and SIGKILL five seconds later.
"""

from __future__ import annotations

import stat
from contextlib import suppress
from pathlib import Path

from nascluster_node.files import read_json
from nascluster_node.mounts import mount_at
from nascluster_node.names import SNAPSHOTS

DEFINITIONS = Path("/etc/nascluster-volumes")
RUNTIME = Path("/run/nascluster-volumes")
MOUNT_ROOT = Path("/srv/failover")
PRIVATE_MOUNTS = "/run/nascluster-"  # A program that mounts the volume below such a path counts as its user.
SUBVOLUME_INODE = 256
_LEAVING_PHASES = ("releasing", "stuck")


def volume_names() -> list[str]:
    return sorted(path.stem for path in DEFINITIONS.glob("*.json"))


def is_failover_volume(volume: str) -> bool:
    return (DEFINITIONS / f"{volume}.json").exists()


def mount_point(volume: str) -> Path:
    return MOUNT_ROOT / volume


def is_held(volume: str) -> bool:
    """Return whether this node has the volume mounted and is not giving it up. It never waits for the device."""
    mount = mount_at(mount_point(volume))
    status = read_json(RUNTIME / f"{volume}.json") or {}
    return mount is not None and "ro" not in mount.options and status.get("phase") not in _LEAVING_PHASES


def is_subvolume(path: Path) -> bool:
    with suppress(FileNotFoundError, NotADirectoryError):
        status = path.lstat()
        return stat.S_ISDIR(status.st_mode) and status.st_ino == SUBVOLUME_INODE
    return False


def subvolume_of(volume: str, path: str) -> str:
    """Return the top-level subvolume that holds a path within the volume, or "" for the volume's own."""
    top = path.strip("/").partition("/")[0]
    return top if top and is_subvolume(mount_point(volume) / top) else ""


def snapshot_directory(volume: str, subvolume: str) -> Path:
    """Return the directory whose entries are the read-only snapshots of a subvolume."""
    snapshots = mount_point(volume) / SNAPSHOTS
    return snapshots / "shares" / subvolume if subvolume else snapshots / "volume"
