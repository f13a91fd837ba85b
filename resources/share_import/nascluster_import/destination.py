"""Reach the folders of the share without following a symbolic link."""

from __future__ import annotations

import errno
import os
import re
import shutil
import stat
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any, NamedTuple

from nascluster_node import failover
from nascluster_node.commands import CommandError, run_command
from nascluster_node.failover_limits import read_size_limit
from nascluster_node.isolation import enter_private_namespace
from nascluster_node.names import IMPORT_STAGING
from nascluster_node.volume_mount import IncompleteMount, MountFailed, VolumeMount, mount_volume

from nascluster_import.failover_mount import FailoverMount, require_held
from nascluster_import.flush import flush_brick_journals
from nascluster_import.model import Cause, Finding, RunFailed, Settings, Skipped
from nascluster_import.permissions import Permissions, write_permissions
from nascluster_import.source_reader import READ_FLAGS
from nascluster_import.tools import tool_environment

_MOUNTS = Path("/run/nascluster-import")
_FOLDER_FLAGS = os.O_DIRECTORY | os.O_NOFOLLOW
_RESERVE_FRACTION = 0.02
_OPEN_FILES_SECONDS = 1.0


class Folder(NamedTuple):
    """A folder's descriptors in the shares' mount, which caches nothing, and in this program's faster one."""

    live: int
    private: int

    def look_up(self, name: str) -> os.stat_result | None:
        try:
            return os.lstat(name, dir_fd=self.live)
        except FileNotFoundError:
            return None


@contextmanager
def opened(name: str, flags: int, folder: int | None = None) -> Iterator[int]:
    fd = os.open(name, flags, dir_fd=folder)
    try:
        yield fd
    finally:
        os.close(fd)


@contextmanager
def open_below(top: int, path: str) -> Iterator[int]:
    """Open a folder, one name at a time. Raises Skipped if it is missing or a name is no folder."""
    *parents, last = path.strip("/").split("/")
    with ExitStack() as stack:
        fd = top
        try:
            for name in parents:
                fd = stack.enter_context(opened(name, _FOLDER_FLAGS | os.O_PATH, fd))
            fd = stack.enter_context(opened(last or ".", _FOLDER_FLAGS, fd))
        except OSError as error:
            if error.errno in (errno.ENOENT, errno.ENOTDIR, errno.ELOOP):
                raise Skipped(Finding.NO_FOLDER) from error
            raise
        yield fd


def is_private_to_root(info: os.stat_result) -> bool:
    return info.st_uid == 0 and not info.st_mode & (stat.S_IRWXG | stat.S_IRWXO)


def clear_staging(staging: str, kept: Iterable[str] = ()) -> None:
    for name in set(os.listdir(staging)).difference(kept):
        shutil.rmtree(f"{staging}/{name}")


def staging_parent(destination: dict[str, Any], folder: str) -> str:
    """Return where in the volume the staging folder is. btrfs cannot rename a file into another subvolume."""
    volume = destination["volume"]
    is_subvolume_possible = failover.is_failover_volume(volume) and failover.is_held(volume)
    return (
        failover.subvolume_of(volume, os.path.join(destination["directory"], folder)) if is_subvolume_possible else ""
    )


class Destination:
    """`directory` is the path in the volume that the source's top folder becomes."""

    def __init__(self, settings: Settings, volume: Folder, mount: VolumeMount | FailoverMount) -> None:
        self.share_directory: str = settings.destination["directory"]
        self.directory = os.path.join(self.share_directory, settings.folder).rstrip("/")
        self._staging_parent = staging_parent(settings.destination, settings.folder)
        self.stages_in_top_folder = bool(self.directory) and self._staging_parent == self.directory
        self._mount_point: str = settings.destination["mount"]
        self._volume = volume
        self._mount = mount
        self._lock = threading.Lock()
        self._reserved_bytes = 0
        self._open_files = ""
        self._open_files_expiry = 0.0

    def require_complete(self) -> None:
        """GlusterFS hides the files of a lost brick set, which would make their names look free."""
        with self._lock:
            self._mount.require_complete()

    def sync(self) -> None:
        """Make all changes survive a failover. The index must not record one that could be lost."""
        if isinstance(self._mount, FailoverMount):
            self._mount.sync()

    def sync_file(self, parent: Folder, name: str) -> None:
        """Save its contents and its name on GlusterFS, where `sync` cannot."""
        if not isinstance(self._mount, FailoverMount):
            with opened(name, READ_FLAGS, parent.private) as fd:
                os.fsync(fd)

    def flush(self) -> None:
        """Make the changes of folders survive a power cut too, on either kind of volume."""
        self.sync()
        flush_brick_journals(self._mount_point)

    def sync_folder(self, fd: int) -> None:
        """Like `sync`, for one folder and its entries."""
        if isinstance(self._mount, FailoverMount):
            os.fsync(fd)

    @contextmanager
    def open_in_volume(self, path: str) -> Iterator[Folder]:
        with open_below(self._volume.live, path) as live, open_below(self._volume.private, path) as private:
            if os.fstat(live).st_ino != os.fstat(private).st_ino:
                raise Skipped(Finding.NO_FOLDER)
            yield Folder(live, private)

    @contextmanager
    def open_staging(self, import_id: str) -> Iterator[str]:
        """Yield a path of the folder that receives the copies. It is closed to users.

        Unlike its name, the path cannot be redirected by a user who may write to the folder above.
        """
        name = IMPORT_STAGING + import_id
        with ExitStack() as stack:
            parent = stack.enter_context(open_below(self._volume.private, self._staging_parent))
            with suppress(FileExistsError):
                os.mkdir(name, 0o700, dir_fd=parent)
            fd = stack.enter_context(opened(name, _FOLDER_FLAGS, parent))
            if not is_private_to_root(os.fstat(fd)):
                raise RunFailed(Cause.SHARE_UNAVAILABLE, f"{name} is open to others than root.")
            write_permissions(fd, Permissions(uid=0, gid=0, mode=0o700), {}, is_new=False)
            try:
                yield f"/proc/{os.getpid()}/fd/{fd}"
            finally:
                with suppress(OSError):  # It may hold part of a large file.
                    os.rmdir(name, dir_fd=parent)

    def free_bytes(self) -> int:
        """Return the space that the import may use, within the limits of the share and of the volume."""
        spaces = []
        for path in {"", self.share_directory, self.directory}:
            with suppress(Skipped), open_below(self._volume.live, path) as fd:
                space = os.statvfs(fd)
                spaces.append(int(space.f_bavail - space.f_blocks * _RESERVE_FRACTION) * space.f_frsize)
                # statvfs shows the quotas of GlusterFS, but not those of btrfs.
                quota = read_size_limit(Path(f"/proc/self/fd/{fd}")) if isinstance(self._mount, FailoverMount) else None
                if quota and quota.limit:
                    spaces.append(int(quota.limit * (1 - _RESERVE_FRACTION)) - quota.used)
        return max(0, min(spaces))

    @contextmanager
    def reserve(self, size: int) -> Iterator[None]:
        with self._lock:
            if self._reserved_bytes + size > self.free_bytes():
                raise RunFailed(Cause.SHARE_FULL)
            self._reserved_bytes += size
        try:
            yield
        finally:
            with self._lock:
                self._reserved_bytes -= size

    def require_closed(self, target: str) -> None:
        """Raise Skipped if an SMB client of any node has the file open, since its next write would be lost."""
        with self._lock:
            if time.monotonic() > self._open_files_expiry:
                try:
                    # Three spaces separate the share's path, the name and the time. The JSON output can crash.
                    table = run_command(
                        "smbstatus", "--locks", "--numeric", timeout=120, environment=tool_environment()
                    )
                except CommandError as error:
                    raise RunFailed(Cause.SHARE_UNAVAILABLE, str(error)) from error
                self._open_files = _without_separators(os.fsdecode(table.stdout))
                self._open_files_expiry = time.monotonic() + _OPEN_FILES_SECONDS
            if _without_separators(f"/{self.directory}/{target}/") in self._open_files:
                raise Skipped(Finding.IN_USE)


def _without_separators(text: str) -> str:
    return re.sub(r"[ /:]+", "/", text)


def open_destination(settings: Settings) -> AbstractContextManager[Destination]:
    is_failover = failover.is_failover_volume(settings.destination["volume"])
    return _open_failover_volume(settings) if is_failover else _open_gluster_volume(settings)


@contextmanager
def _open_failover_volume(settings: Settings) -> Iterator[Destination]:
    volume = settings.destination["volume"]
    require_held(volume)
    with opened(settings.destination["mount"], _FOLDER_FLAGS) as fd:
        mount = FailoverMount(volume, fd)
        yield Destination(settings, Folder(fd, fd), mount)
        mount.sync()


@contextmanager
def _open_gluster_volume(settings: Settings) -> Iterator[Destination]:
    mount_point = settings.destination["mount"]
    if not os.path.ismount(mount_point):
        raise RunFailed(Cause.SHARE_UNAVAILABLE, f"{mount_point} is not mounted.")
    enter_private_namespace(_MOUNTS)
    mounting = mount_volume(
        settings.destination["volume"],
        snapshot=None,
        directory=_MOUNTS / "volume",
        log=_MOUNTS / "volume.log",
        snapshot_start_seconds=0,
        writable=True,
    )
    try:
        with ExitStack() as stack:
            mount = stack.enter_context(mounting)
            live = stack.enter_context(opened(mount_point, _FOLDER_FLAGS))
            private = stack.enter_context(opened(str(mount.directory), _FOLDER_FLAGS))
            yield Destination(settings, Folder(live, private), mount)
            mount.require_complete()
    except (MountFailed, IncompleteMount) as error:
        raise RunFailed(Cause.SHARE_UNAVAILABLE, str(error)) from error
