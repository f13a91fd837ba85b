"""What every change of a volume needs."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from nascluster_node import failover
from nascluster_node.names import SNAPSHOTS

RUNTIME = Path("/run/nascluster-subvolumes")


@contextmanager
def changing(volume: str) -> Iterator[None]:
    """Let one process at a time change a volume that this node holds. Raises OSError."""
    RUNTIME.mkdir(exist_ok=True)
    with (RUNTIME / f"{volume}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        require_held(volume)
        yield


def require_held(volume: str) -> None:
    if not failover.is_held(volume):
        raise OSError(f"This node does not hold the failover volume {volume}. Try again once it is mounted.")


def require_subvolume(volume: str, subvolume: str) -> Path:
    path = failover.mount_point(volume) / subvolume
    if "/" in subvolume or subvolume == ".." or not failover.is_subvolume(path):
        raise OSError(f"{path} is not a btrfs subvolume, so it cannot have snapshots or a size limit of its own.")
    return path


def close_snapshots(volume: str) -> None:
    """Snapshots have their earlier permissions, so users get them only through nascluster-versions."""
    make_directory(failover.mount_point(volume) / SNAPSHOTS)


def make_directory(path: Path) -> None:
    """Create a directory for root, without the group and the ACL that it would inherit from a share."""
    path.mkdir(mode=0o700, exist_ok=True)
    status = path.lstat()
    if path.is_symlink() or status.st_uid != 0:
        raise OSError(f"{path} was not created by root. Rename it.")
    if status.st_mode & 0o7777 != 0o700:
        for name in {"system.posix_acl_access", "system.posix_acl_default"}.intersection(os.listxattr(path)):
            os.removexattr(path, name)
        path.chmod(0o700)
