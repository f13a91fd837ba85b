"""What keeps a volume from being unmounted. Nothing here touches its file system, which may hang."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from nascluster_node.mounts import mount_at

from nascluster_volume.volume import Volume

_PROCESSES = Path("/proc")


def signal_users(volume: Volume, signal: int) -> None:
    """Signal the processes that have a file or their working directory on the volume."""
    for process in _PROCESSES.glob("[0-9]*"):
        pid = int(process.name)
        with suppress(OSError):  # It has ended.
            is_user = any(f"{path}/".startswith(f"{volume.mount_point}/") for path in _open_paths(process))
            if is_user and pid not in (1, os.getpid()):
                os.kill(pid, signal)


def _open_paths(process: Path) -> Iterator[str]:
    for link in (process / "cwd", process / "exe", *(process / "fd").iterdir()):
        with suppress(OSError):
            yield os.readlink(link)


def other_mounts(volume: Volume) -> list[str]:
    """Return where else the file system is mounted, also in containers. Such a mount would outlast the unmount."""
    own = mount_at(volume.mount_point)
    if own is None:
        return []
    paths = set()
    for table in _PROCESSES.glob("[0-9]*/mountinfo"):
        with suppress(OSError):
            rows = (line.split(" ") for line in table.read_text(errors="replace").splitlines())
            paths |= {row[4] for row in rows if row[2] == own.device_number}
    return sorted(paths - {own.path})
