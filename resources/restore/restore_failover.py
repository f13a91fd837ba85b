"""Open a failover volume or its snapshots on the node that holds it."""

from __future__ import annotations

import ctypes
import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from nascluster_node import failover
from nascluster_node.bind_mounts import bind_mount
from nascluster_node.isolation import enter_private_namespace
from restore_files import DIRECTORY_FLAGS, Entry, Failure, read_directory

PLACEHOLDER_INODE = 2  # Of the empty folder that a snapshot has instead of a subvolume
_LIBC = ctypes.CDLL(None, use_errno=True)


class HeldVolume:
    """`top` is the descriptor of the top directory, and `snapshots` are those that appear below it."""

    def __init__(self, volume: str, top: int, snapshots: list[Path], *, writable: bool) -> None:
        self.top = top
        self.lacks_subvolumes = False
        self._volume = volume
        self._snapshots = snapshots
        self._writable = writable

    @property
    def is_lost(self) -> bool:
        return not failover.is_held(self._volume)

    def require_complete(self) -> None:
        """Also wait until Ceph has what was written. Only a descriptor from before a failed write reports it."""
        if self._writable and _LIBC.syncfs(self.top):
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        _require_held(self._volume)

    def read_whole_directory(self, path: str) -> list[Entry]:
        entries = read_directory(self.top, path, may_change=False)
        if not entries:  # A snapshot that is being deleted looks empty.
            for snapshot in self._snapshots:
                if not snapshot.exists():
                    raise Failure("snapshot-gone", snapshot.name)
        return [entry for entry in entries if not self.is_placeholder(entry)]

    def is_placeholder(self, entry: Entry) -> bool:
        """Restoring one would open the subvolume to everybody."""
        is_root = entry.kind == "folder" and entry.path and entry.uid == 0
        found = bool(is_root) and os.lstat(entry.path, dir_fd=self.top).st_ino == PLACEHOLDER_INODE
        self.lacks_subvolumes |= found
        return found


def _require_held(volume: str) -> None:
    if not failover.is_held(volume):
        raise Failure("volume-moved", volume)


@contextmanager
def held_volume(volume: str, snapshot: str, mounts_directory: Path, *, writable: bool) -> Iterator[HeldVolume]:
    """With `snapshot`, show each subvolume that has a snapshot of this name."""
    _require_held(volume)
    try:
        with ExitStack() as stack:
            # While this is open, the agent cannot unmount, and so it keeps ending this process.
            top = os.open(failover.mount_point(volume), DIRECTORY_FLAGS)
            stack.callback(os.close, top)
            _require_held(volume)
            snapshots = _find_snapshots(volume, snapshot) if snapshot else {}
            if snapshots:
                top = os.open(_mount_snapshots(stack, snapshots, mounts_directory), DIRECTORY_FLAGS)
                stack.callback(os.close, top)
            yield HeldVolume(volume, top, list(snapshots.values()), writable=writable)
    except (Failure, OSError, SystemExit):  # The agent ends a volume's users with SIGTERM.
        _require_held(volume)
        raise


def _find_snapshots(volume: str, name: str) -> dict[str, Path]:
    """Return them by subvolume, that of the top level first."""
    subvolumes = [folder.name for folder in failover.snapshot_directory(volume, "any").parent.glob("*")]
    paths = {subvolume: failover.snapshot_directory(volume, subvolume) / name for subvolume in ("", *subvolumes)}
    found = {subvolume: path for subvolume, path in paths.items() if "/" not in name and failover.is_subvolume(path)}
    if not found:
        raise Failure("snapshot-gone", name)
    return found


def _mount_snapshots(stack: ExitStack, snapshots: dict[str, Path], mounts_directory: Path) -> Path:
    enter_private_namespace(mounts_directory)
    directory = Path(tempfile.mkdtemp(dir=mounts_directory))
    if "" not in snapshots:
        for subvolume in snapshots:
            (directory / subvolume).mkdir()
    for subvolume, snapshot in snapshots.items():
        if (directory / subvolume).is_dir() and not (directory / subvolume).is_symlink():
            stack.enter_context(bind_mount(snapshot, directory / subvolume))
    return directory
