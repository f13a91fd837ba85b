"""Find the damaged files by reading them. The kernel's log names only ten blocks in five seconds."""

from __future__ import annotations

import errno
import json
import os
import stat
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from nascluster_node.names import is_internal_name

from nascluster_scrub.state import DamagedFile

_READ_BYTES = 1 << 20
_LIST_BYTES = 8000  # An extended attribute holds about 16 KB.
_DAMAGE_ERRORS = (errno.EIO, errno.EUCLEAN)


class DamageSearch:
    """`check_in` is called often, and may raise to end the search."""

    def __init__(self, root: Path, check_in: Callable[[], None]) -> None:
        self._root = root
        self._check_in = check_in

    def find_all(self) -> Iterator[DamagedFile]:
        """Snapshots are left out."""
        for directory, subdirectories, names, descriptor in os.fwalk(self._root):
            self._check_in()
            parent = Path(directory).relative_to(self._root)
            if not parent.parts:
                subdirectories[:] = (name for name in subdirectories if not is_internal_name(name))
            for name in names:
                if status := self._status_if_damaged(name, descriptor):
                    yield DamagedFile(str(parent / name), status.st_ino, status.st_ctime_ns)

    def still_damaged(self, files: Iterable[DamagedFile]) -> Iterator[DamagedFile]:
        """Leave out those that were restored, deleted or renamed."""
        for file in files:
            path = self._root / file.path
            try:
                current = path.lstat()
            except OSError as error:
                if error.errno not in (errno.ENOENT, errno.ENOTDIR):
                    yield file
                continue
            if (current.st_ino, current.st_ctime_ns) == (file.inode, file.changed_ns):
                yield file
            elif status := self._status_if_damaged(str(path), None):
                yield DamagedFile(file.path, status.st_ino, status.st_ctime_ns)

    def _status_if_damaged(self, name: str, directory: int | None) -> os.stat_result | None:
        try:
            status = os.stat(name, dir_fd=directory, follow_symlinks=False)
            if not stat.S_ISREG(status.st_mode):
                return None
            descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
        except OSError:
            return None
        try:
            os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)  # The cache may still have the good data.
            while os.read(descriptor, _READ_BYTES):
                self._check_in()
        except OSError as error:
            return status if error.errno in _DAMAGE_ERRORS else None
        finally:
            os.close(descriptor)
        return None


def fitting_files(files: Iterable[DamagedFile]) -> list[DamagedFile]:
    """Return as many as the state has room for."""
    kept = []
    room = _LIST_BYTES
    for file in files:
        size = len(json.dumps(file)) + 2
        if size <= room:
            kept.append(file)
            room -= size
    return kept
