"""The trees of a failover volume: a subvolume and its snapshots."""

from __future__ import annotations

import array
import fcntl
import os
import stat
import struct
from pathlib import PurePosixPath

from nascluster_node import failover
from nascluster_node.failover_snapshots import list_snapshots

from nascluster_versions.trees import Entry, History, Tree

_FS_IOC_GETVERSION = 0x80087601
_BTRFS_IOC_INO_PATHS = 0xC0389423
_PATHS_BYTES = 4096  # The kernel fills no more.
_PATHS_HEADER = struct.Struct("=8xI4x")


class BtrfsTree(Tree):
    def identity(self, entry: Entry) -> str:
        """btrfs can reuse an inode number after a mount, but not its generation."""
        is_ordinary = entry.is_folder or stat.S_ISREG(entry.status.st_mode)
        if not is_ordinary or entry.status.st_ino < failover.SUBVOLUME_INODE:  # Such as a subvolume's placeholder
            return f"{entry.status.st_ino}:"
        (generation,) = struct.unpack_from("=I", _control(entry.location, _FS_IOC_GETVERSION, bytes(8)))
        return f"{entry.status.st_ino}:{generation}"

    def _look_up_paths(self, identity: str) -> list[PurePosixPath]:
        result = array.array("B", bytes(_PATHS_BYTES))
        inode = int(identity.partition(":")[0])
        _control(self._root, _BTRFS_IOC_INO_PATHS, struct.pack("=QQ32xQ", inode, _PATHS_BYTES, result.buffer_info()[0]))
        (count,) = _PATHS_HEADER.unpack_from(result)
        values = result.tobytes()[_PATHS_HEADER.size :]
        offsets = struct.unpack_from(f"={count}Q", values)
        return [PurePosixPath(os.fsdecode(values[offset:].partition(b"\0")[0])) for offset in offsets]


def _control(path: str, request: int, argument: bytes) -> bytes:
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        return fcntl.ioctl(descriptor, request, argument)
    finally:
        os.close(descriptor)


class FailoverHistory(History):
    def __init__(self, volume: str, directory: PurePosixPath) -> None:
        self._volume = volume
        self._subvolume = failover.subvolume_of(volume, "/".join(directory.parts))
        self.folder = directory.relative_to(self._subvolume)

    def snapshot_names(self) -> list[str]:
        return [snapshot.name for snapshot in list_snapshots(self._volume, self._subvolume)]

    def open_snapshot(self, name: str) -> Tree:
        return BtrfsTree(str(failover.snapshot_directory(self._volume, self._subvolume) / name))

    def open_today(self) -> Tree:
        return BtrfsTree(str(failover.mount_point(self._volume) / self._subvolume))
