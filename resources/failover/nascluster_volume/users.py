"""What keeps a volume from being unmounted. Nothing here touches its file system, which may hang."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nascluster_node.failover import PRIVATE_MOUNTS
from nascluster_node.mounts import mount_at

from nascluster_volume.volume import Volume

_PROCESSES = Path("/proc")


class _OtherMount(NamedTuple):
    """A further path at which a process sees the file system. A private one ends with one of the node programs."""

    pid: int
    path: str
    is_private: bool


def signal_users(volume: Volume, signal: int) -> None:
    """Signal the processes that have a file or their working directory on the volume, or a private mount of it."""
    with_private_mounts = {mount.pid for mount in _other_mounts(volume) if mount.is_private}
    for process in _PROCESSES.glob("[0-9]*"):
        pid = int(process.name)
        with suppress(OSError):  # It has ended.
            is_user = any(f"{path}/".startswith(f"{volume.mount_point}/") for path in _open_paths(process))
            if (is_user or pid in with_private_mounts) and pid not in (1, os.getpid()):
                os.kill(pid, signal)


def _open_paths(process: Path) -> Iterator[str]:
    for link in (process / "cwd", process / "exe", *(process / "fd").iterdir()):
        with suppress(OSError):
            yield os.readlink(link)


def other_mounts(volume: Volume) -> list[str]:
    """Return where else the file system is mounted, also in containers. Such a mount would outlast the unmount."""
    return sorted({mount.path for mount in _other_mounts(volume) if not mount.is_private})


def _other_mounts(volume: Volume) -> Iterator[_OtherMount]:
    own = mount_at(volume.mount_point)
    if own is None:
        return
    own_namespace = os.readlink(_PROCESSES / "self" / "ns" / "mnt")
    paths_by_namespace: dict[str, set[str]] = {}
    for process in _PROCESSES.glob("[0-9]*"):
        with suppress(OSError):
            namespace = os.readlink(process / "ns" / "mnt")
            if namespace not in paths_by_namespace:
                rows = (line.split(" ") for line in (process / "mountinfo").read_text(errors="replace").splitlines())
                paths_by_namespace[namespace] = {row[4] for row in rows if row[2] == own.device_number} - {own.path}
            for path in paths_by_namespace[namespace]:
                is_private = namespace != own_namespace and path.startswith(PRIVATE_MOUNTS)
                yield _OtherMount(int(process.name), path, is_private)
