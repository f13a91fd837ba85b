"""Put copies that a repair has saved back into the volume, as a client and without overwriting anything."""

from __future__ import annotations

import errno
import os
import shutil
import stat
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from nascluster_node.isolation import enter_private_namespace
from nascluster_node.names import RESTORE_STAGING
from nascluster_node.volume_mount import IncompleteMount, MountFailed, mount_volume

from nascluster_verify.attributes import is_compared
from nascluster_verify.heal import RUN_DIRECTORY
from nascluster_verify.model import DIRECTORY, FILE, SYMLINK, VerifyError, walk_order
from nascluster_verify.replaced import BATCH_TIME_FORMAT, ReplacedCopy, ReplacedList

_DIRECTORY_FLAGS = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
_POSIX_ACLS = ("system.posix_acl_access", "system.posix_acl_default")
_MAX_NAME_BYTES = 255
_COPY_BYTES = 1 << 20


@contextmanager
def mount_for_restore(volume: str) -> Iterator[Path]:
    enter_private_namespace(RUN_DIRECTORY)
    try:
        with mount_volume(
            volume,
            None,
            directory=RUN_DIRECTORY / "mount",
            log=RUN_DIRECTORY / "log",
            snapshot_start_seconds=0,
            writable=True,
        ) as mount:
            yield mount.directory
    except (MountFailed, IncompleteMount) as error:
        raise VerifyError(f"Cannot mount {volume}: {error}") from error


class Restore:
    """Users own the directories below `mount_point`, so no symbolic link is ever followed."""

    def __init__(self, replaced: ReplacedList, mount_point: Path) -> None:
        self._list = replaced
        self._mount_point = mount_point
        self._directories = {copy.path: copy for copy in replaced.read() if copy.kind == DIRECTORY}
        self._restored: list[ReplacedCopy] = []

    def run(self, copies: list[ReplacedCopy]) -> dict[str, str]:
        """Return the reason for each path that was not put back. The others count as acknowledged."""
        failures = {}
        try:
            for copy in sorted(copies, key=lambda copy: walk_order(copy.path)):
                try:
                    self._restore(copy)
                except (OSError, VerifyError) as error:
                    failures[copy.path] = getattr(error, "strerror", None) or str(error)
        finally:
            self._list.acknowledge(self._restored)
        return failures

    def _restore(self, copy: ReplacedCopy) -> None:
        if copy.restored_as:
            return
        if not copy.is_complete or copy.kind not in (FILE, DIRECTORY, SYMLINK):
            raise VerifyError("The kept copy is not a whole file, directory or symbolic link.")
        kept = self._list.directory / copy.file
        if not os.path.lexists(kept):
            raise VerifyError("The kept copy is no longer on the brick.")
        directory = copy.path if copy.kind == DIRECTORY else os.path.dirname(copy.path)
        with self._open_directory(directory) as parent:
            if copy.kind == DIRECTORY:
                self._record(copy, copy.path)
            else:
                create = _create_file if copy.kind == FILE else _create_symlink
                self._record(copy, os.path.join(directory, create(copy, kept, parent)))

    def _record(self, copy: ReplacedCopy, path: str) -> None:
        copy.restored_as = path
        self._restored.append(copy)

    @contextmanager
    def _open_directory(self, path: str) -> Iterator[int]:
        """Open a directory. Those on the way that a repair has removed are put back."""
        with ExitStack() as stack:
            directory = os.open(self._mount_point, _DIRECTORY_FLAGS)
            stack.callback(os.close, directory)
            current = ""
            for name in filter(None, path.split("/")):
                current += f"/{name}"
                try:
                    directory = os.open(name, _DIRECTORY_FLAGS, dir_fd=directory)
                except FileNotFoundError:
                    directory = self._create_directory(directory, current)
                stack.callback(os.close, directory)
            yield directory

    def _create_directory(self, parent: int, path: str) -> int:
        copy = self._directories.get(path)
        if copy is None or not copy.is_complete or not (self._list.directory / copy.file).is_dir():
            raise VerifyError(f"The directory {path!r} no longer exists. Create it, and try again.")
        name = os.path.basename(path)
        os.mkdir(name, 0o700, dir_fd=parent)
        directory = os.open(name, _DIRECTORY_FLAGS, dir_fd=parent)
        try:
            _copy_metadata(self._list.directory / copy.file, directory)
        except OSError:
            os.close(directory)
            os.rmdir(name, dir_fd=parent)
            raise
        self._record(copy, path)
        return directory


def _create_file(copy: ReplacedCopy, kept: Path, parent: int) -> str:
    """Return the name that the file got. It appears there only when it is complete."""
    temporary = f"{RESTORE_STAGING}-{copy.id}"
    with suppress(FileNotFoundError):
        os.unlink(temporary, dir_fd=parent)
    file = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600, dir_fd=parent)
    try:
        with open(file, "wb") as target, kept.open("rb") as source:
            status = os.fstat(source.fileno())
            shutil.copyfileobj(source, target, _COPY_BYTES)
            target.flush()
            os.fsync(file)
            _copy_metadata(kept, file)
            os.utime(file, ns=(status.st_atime_ns, status.st_mtime_ns))
        return _use_free_name(
            copy, lambda name: os.link(temporary, name, src_dir_fd=parent, dst_dir_fd=parent, follow_symlinks=False)
        )
    finally:
        os.unlink(temporary, dir_fd=parent)


def _create_symlink(copy: ReplacedCopy, kept: Path, parent: int) -> str:
    status = kept.lstat()
    name = _use_free_name(copy, lambda name: os.symlink(os.readlink(kept), name, dir_fd=parent))
    os.chown(name, status.st_uid, status.st_gid, dir_fd=parent, follow_symlinks=False)
    return name


def _use_free_name(copy: ReplacedCopy, create: Callable[[str], None]) -> str:
    """Create the entry under its own name or, if that is taken, as STEM.restored-TIME-ID.EXTENSION."""
    name = os.path.basename(copy.path)
    try:
        create(name)
    except FileExistsError:
        stem, extension = os.path.splitext(name)
        tag = f".restored-{time.strftime(BATCH_TIME_FORMAT, time.localtime(copy.time))}-{copy.id[:4]}"
        while len(os.fsencode(stem + tag + extension)) > _MAX_NAME_BYTES:
            stem, extension = (stem[:-1], extension) if stem else ("", extension[:-1])
        name = stem + tag + extension
        create(name)
    return name


def _copy_metadata(kept: Path, target: int) -> None:
    """Copy the owner, mode, ACLs and other attributes of users, and drop the ACLs that were inherited."""
    status = kept.lstat()
    names = [name for name in os.listxattr(kept) if is_compared(name, ()) and not name.startswith("trusted.")]
    for name in _POSIX_ACLS if stat.S_ISDIR(status.st_mode) else _POSIX_ACLS[:1]:
        try:
            os.removexattr(target, name)
        except OSError as error:
            if error.errno not in (errno.ENODATA, errno.EOPNOTSUPP):
                raise
    os.chown(target, status.st_uid, status.st_gid)
    for name in names:
        os.setxattr(target, name, os.getxattr(kept, name))
    os.chmod(target, stat.S_IMODE(status.st_mode))
