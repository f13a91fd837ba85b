"""One pass that makes a directory an exact copy of another. It needs no record, so any node can make the next one."""

from __future__ import annotations

import errno
import os
import stat
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import NamedTuple

from nascluster_node.names import is_internal_name

from nascluster_import import mirror_entry
from nascluster_import.destination import open_below, opened
from nascluster_import.mirror_entry import Folders, look_up, read_copied_attributes, remove, write_metadata
from nascluster_import.model import NANOSECONDS, Finding, Skipped, digest
from nascluster_import.progress import Progress
from nascluster_import.run import stopping_on_volume_errors
from nascluster_import.source_reader import READ_FLAGS
from nascluster_import.tools import run_in_parallel

_WORKERS = 16
_BATCH_NAMES = 50
_SETTLED_NANOSECONDS = 10 * NANOSECONDS  # A file that has changed since could change again without a new time.
_CHANGED_MEANWHILE = (errno.ENOENT, errno.ESTALE, errno.ELOOP, errno.ENOTDIR, errno.EISDIR)
_MAX_FAILURES = 20


class Tree(NamedTuple):
    """`top` is a descriptor. The top of a whole volume has names that are not the users'."""

    top: int
    is_whole_volume: bool
    is_failover: bool


class MirrorPass:
    """Walks both trees, level by level.

    Attributes:
        stamps: The pairs of files that this pass knows to be equal. Without its stamp, a pair is compared.
        failures: A line for each of the first paths that could not be copied.
    """

    def __init__(
        self,
        source: Tree,
        target: Tree,
        progress: Progress,
        *,
        known_stamps: set[str],
        check: Callable[[], None],
        is_last: bool,
    ) -> None:
        """`check` raises if the pass must stop. In the last pass, nothing may change the source."""
        self.stamps: set[str] = set()
        self.failures: list[str] = []
        self._source = source
        self._target = target
        self._progress = progress
        self._known_stamps = known_stamps
        self._check = check
        self._is_last = is_last
        self._batches: list[tuple[str, list[str]]] = []
        self._subfolders: list[str] = []
        self._hard_links: dict[tuple[int, int], list[str]] = {}
        self._linked_inodes: set[int] = set()

    def run(self) -> None:
        """The top of the copy stays closed until the last pass."""
        folders = [""] if self._is_last else []
        level = [""]
        while level:
            self._batches = []
            self._subfolders = []
            run_in_parallel(self._list_folder, level, _WORKERS)
            run_in_parallel(self._mirror_batch, self._batches, _WORKERS)
            level = self._subfolders
            folders += level
        for paths in self._hard_links.values():
            self._mirror_hard_links(sorted(paths))
        run_in_parallel(self._finish_folder, folders, _WORKERS)

    @contextmanager
    def _reporting(self, path: str) -> Iterator[None]:
        """What users change during an earlier pass is left to the next one."""
        self._check()
        try:
            with stopping_on_volume_errors():
                yield
        except (Skipped, OSError) as error:
            if isinstance(error, Skipped):
                has_changed = error.finding is not Finding.FAILED
                reason = error.detail or "It changed during the pass."
            else:
                has_changed = error.errno in _CHANGED_MEANWHILE
                reason = error.strerror or str(error)
            if (self._is_last or not has_changed) and len(self.failures) < _MAX_FAILURES:
                self.failures.append(f"{path or '.'}: {reason}")

    @contextmanager
    def _open(self, path: str) -> Iterator[Folders]:
        with open_below(self._source.top, path) as source, open_below(self._target.top, path) as target:
            yield Folders(source, target)

    def _list_folder(self, path: str) -> None:
        with self._reporting(path), self._open(path) as folders:
            names = set(os.listdir(folders.source))
            present = set(os.listdir(folders.target))
            if not path and self._source.is_whole_volume:
                names = {name for name in names if not is_internal_name(name)}
            if not path and self._target.is_whole_volume:
                present = {name for name in present if not is_internal_name(name)}
                self.failures += (f"{name}: The volume reserves this name." for name in filter(is_internal_name, names))
                names = {name for name in names if not is_internal_name(name)}
            for name in present - names:
                remove(folders.target, name)
            ordered = sorted(names)
            starts = range(0, len(ordered), _BATCH_NAMES)
            self._batches.extend([(path, ordered[start : start + _BATCH_NAMES]) for start in starts])

    def _mirror_batch(self, batch: tuple[str, list[str]]) -> None:
        folder, names = batch
        with self._reporting(folder), self._open(folder) as folders:
            for name in names:
                path = os.path.join(folder, name)
                with self._reporting(path):
                    self._mirror_entry(folders, path)
        self._progress.add(done_entries=len(names))

    def _mirror_entry(self, folders: Folders, path: str) -> None:
        name = os.path.basename(path)
        original = os.lstat(name, dir_fd=folders.source)
        if stat.S_ISDIR(original.st_mode):
            existing = look_up(folders.target, name)
            if not (existing and stat.S_ISDIR(existing.st_mode)):
                remove(folders.target, name)
                os.mkdir(name, 0o700, dir_fd=folders.target)
            self._subfolders.append(path)
        elif not stat.S_ISREG(original.st_mode):
            mirror_entry.mirror_special_file(folders, name, original)
        elif original.st_nlink > 1:
            self._hard_links.setdefault((original.st_dev, original.st_ino), []).append(path)
        else:
            existing = look_up(folders.target, name)
            self._mirror_file(folders, name, original, existing if existing and existing.st_nlink == 1 else None)

    def _mirror_file(
        self, folders: Folders, name: str, original: os.stat_result, existing: os.stat_result | None
    ) -> None:
        """On GlusterFS, a new stream or Windows ACL leaves the change time as it is, so the stamp includes them."""
        is_settled = original.st_ctime_ns < time.time_ns() - _SETTLED_NANOSECONDS
        attributes = read_copied_attributes(f"/proc/self/fd/{folders.source}/{name}")
        stamp = partial(digest, _version(original), attributes)
        if existing and (known := stamp(_version(existing))) in self._known_stamps:
            self.stamps.add(known)
            return
        may_be_equal = existing is not None and _outline(existing) == _outline(original)
        is_equal = may_be_equal and mirror_entry.has_equal_content(folders, name, self._count_bytes)
        if not is_equal:
            mirror_entry.copy_content(folders, name, original, self._count_bytes)
            self._progress.add(files=1)
        with opened(name, READ_FLAGS, folders.target) as fd:
            write_metadata(fd, original, attributes)
            if not self._target.is_failover:  # That is flushed as a whole, which GlusterFS cannot do.
                os.fsync(fd)  # Also if it is equal, since an interrupted pass may have written it.
        copy = os.lstat(name, dir_fd=folders.target)
        if _version(os.lstat(name, dir_fd=folders.source)) != _version(original) or copy.st_size != original.st_size:
            raise Skipped(Finding.OUTDATED)
        if is_settled:
            self.stamps.add(stamp(_version(copy)))

    def _mirror_hard_links(self, paths: list[str]) -> None:
        folder, name = os.path.split(paths[0])
        with self._reporting(paths[0]), self._open(folder) as first:
            existing = look_up(first.target, name)
            if existing and existing.st_ino in self._linked_inodes:  # It is the copy of another file by now.
                existing = None
            self._mirror_file(first, name, os.lstat(name, dir_fd=first.source), existing)
            inode = os.lstat(name, dir_fd=first.target).st_ino
            self._linked_inodes.add(inode)
            for other_folder, other_name in map(os.path.split, paths[1:]):
                with open_below(self._target.top, other_folder) as target:
                    other = look_up(target, other_name)
                    if other is None or other.st_ino != inode:
                        remove(target, other_name)
                        os.link(name, other_name, src_dir_fd=first.target, dst_dir_fd=target, follow_symlinks=False)

    def _finish_folder(self, path: str) -> None:
        with self._reporting(path), self._open(path) as folders:
            write_metadata(folders.target, os.fstat(folders.source), read_copied_attributes(folders.source))

    def _count_bytes(self, count: int) -> None:
        self._check()
        self._progress.add(bytes=count)


def _outline(info: os.stat_result) -> tuple[int, ...]:
    return stat.S_IFMT(info.st_mode), info.st_size, info.st_mtime_ns


def _version(info: os.stat_result) -> tuple[int, ...]:
    return info.st_ino, info.st_size, info.st_mtime_ns, info.st_ctime_ns, info.st_mode, info.st_uid, info.st_gid
