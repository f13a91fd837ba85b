"""A volume's files at one time: in a snapshot, or today."""

from __future__ import annotations

import errno
import os
import stat
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import suppress
from pathlib import PurePosixPath
from typing import NamedTuple

from nascluster_node.posix_rights import SEARCH, Reader, Rights, read_rights

TOP = PurePosixPath()
MISSING = (errno.ENOENT, errno.ENOTDIR, errno.ESTALE)


class Entry(NamedTuple):
    """A file or folder. `path` is relative to its tree, and `location` is for system calls."""

    path: PurePosixPath
    location: str
    status: os.stat_result
    rights: Rights
    parent: Entry | None

    @property
    def is_folder(self) -> bool:
        return stat.S_ISDIR(self.status.st_mode)

    def admits(self, reader: Reader, wanted: int) -> bool:
        """Also check the folders above it."""
        return self.rights.allow(reader, wanted) and (self.parent is None or self.parent.admits(reader, SEARCH))


class Tree(ABC):
    """It remembers what it has read, so it must be short-lived."""

    def __init__(self, root: str) -> None:
        self._root = root
        self._entries: dict[PurePosixPath, Entry | None] = {}

    def entry(self, path: PurePosixPath) -> Entry | None:
        """Return None if it is missing or behind a symbolic link."""
        if path not in self._entries:
            self._entries[path] = self._read_entry(path)
        return self._entries[path]

    def _read_entry(self, path: PurePosixPath) -> Entry | None:
        parent = None if path == TOP else self.entry(path.parent)
        if path != TOP and not (parent and parent.is_folder):
            return None
        location = f"{self._root}/{path}"
        try:
            status = os.lstat(location)
            return Entry(path, location, status, read_rights(location, status), parent)
        except OSError as error:
            if error.errno in MISSING:
                return None
            raise

    def find(self, identity: str, likely_path: PurePosixPath) -> Entry | None:
        """Return the file or folder with this identity, wherever it has been moved."""
        for path in self._candidates(identity, likely_path):
            with suppress(FileNotFoundError):
                if (entry := self.entry(path)) and self.identity(entry) == identity:
                    return entry
        return None

    def _candidates(self, identity: str, likely_path: PurePosixPath) -> Iterator[PurePosixPath]:
        yield likely_path
        try:
            yield from self._look_up_paths(identity)
        except OSError as error:
            if error.errno not in MISSING:
                raise

    @abstractmethod
    def identity(self, entry: Entry) -> str:
        """Return what a file has in common with its versions in other trees, and with no other file."""

    @abstractmethod
    def _look_up_paths(self, identity: str) -> list[PurePosixPath]: ...


class History(ABC):
    """The trees that contain a share's folder. `folder` is its path in them."""

    folder: PurePosixPath

    @abstractmethod
    def snapshot_names(self) -> list[str]:
        """Return them oldest first."""

    @abstractmethod
    def open_snapshot(self, name: str) -> Tree: ...

    @abstractmethod
    def open_today(self) -> Tree: ...
