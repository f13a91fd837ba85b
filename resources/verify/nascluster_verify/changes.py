"""Find and describe the entries of a local brick that have changed recently."""

from __future__ import annotations

import hashlib
import os
import stat
import time
from collections.abc import Generator, Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple

from nascluster_verify.directories import (
    VANISHED,
    entry_path,
    handle_path,
    is_internal,
    open_entry,
    open_parents,
    sorted_names,
)
from nascluster_verify.model import DIRECTORY, FILE, Copy
from nascluster_verify.reader import BrickReader, read_attribute
from nascluster_verify.throttle import Throttle
from nascluster_verify.volumes import BrickSet

MAX_CONTENT_BYTES = 16 << 20  # Of a larger file, such as a disk image, only the size is compared.
PROGRESS_SECONDS = 10
_MARGIN_SECONDS = 60  # A client may wait this long for a lost brick before it records what that has missed.
_QUOTA_PREFIX = "trusted.glusterfs.quota"


class ChangedEntry(NamedTuple):
    """What one brick has under a path. The other fields are those of a directory.

    Attributes:
        names: A checksum of the names in it.
        usage: Its quota counters.
        is_new: It has got its name within the time that is compared.
        twin: Another path of the brick with the same GFID, or "".
    """

    copy: Copy
    names: str = ""
    usage: str = ""
    is_new: bool = False
    twin: str = ""


class ChangeReader:
    """An `age` is the number of seconds for which changes count, or None if that is unknown."""

    def __init__(self, brick_set: BrickSet, root: int, reader: BrickReader, throttle: Throttle) -> None:
        self._root = root
        self._reader = reader
        self._throttle = throttle
        version = brick_set.settings.get("quota-version", "0")
        self._usage_attribute = f"{_QUOTA_PREFIX}.size" + ("" if version == "0" else f".{version}")
        self._has_quota = brick_set.is_enabled("features.quota")

    def changed_paths(self, age: float | None, all_directories: bool) -> Generator[str, None, None]:
        """Yield the paths in walk order. Only inodes are read. Now and then, an unchanged directory shows progress."""
        since = float("inf") if age is None else _start_time(age)
        progress_at = time.monotonic() + PROGRESS_SECONDS

        def walk(directory: int, prefix: str) -> Iterator[str]:
            nonlocal progress_at
            for name, is_directory, is_changed in sorted(self._scan(directory, since, is_top=not prefix)):
                path = f"{prefix}/{name}"
                shows_progress = time.monotonic() >= progress_at
                if is_changed or all_directories or shows_progress:
                    progress_at = time.monotonic() + PROGRESS_SECONDS
                    yield path
                if is_directory:
                    try:
                        with open_entry(directory, name, os.O_DIRECTORY) as child:
                            yield from walk(child, path)
                    except OSError as error:
                        if error.errno not in VANISHED and not is_changed:
                            yield path  # Describing it shows the damage.

        yield "/"
        yield from walk(self._root, "")

    def _scan(self, directory: int, since: float, *, is_top: bool) -> Iterator[tuple[str, bool, bool]]:
        """Yield each directory and changed entry: its name, and whether it is either."""
        with os.scandir(directory) as entries:
            for entry in entries:
                self._throttle.spend(0)
                if is_top and is_internal(entry.name):
                    continue
                try:
                    status = entry.stat(follow_symlinks=False)
                except OSError:
                    yield entry.name, False, True
                    continue
                is_directory = stat.S_ISDIR(status.st_mode)
                if is_directory or status.st_ctime >= since:
                    yield entry.name, is_directory, status.st_ctime >= since

    def describe(self, paths: list[str], age: float | None) -> list[ChangedEntry]:
        since = 0.0 if age is None else _start_time(age)
        return [self._describe(path, since) for path in paths]

    def _describe(self, path: str, since: float) -> ChangedEntry:
        self._throttle.spend(0)
        copy = self._reader.describe(path, False, with_listing=False)
        if copy.kind == FILE and 0 < copy.size <= MAX_CONTENT_BYTES and copy.modified >= since:
            copy = self._reader.describe(path, True)
        copy = copy._replace(attribute_values={})
        if copy.kind != DIRECTORY:
            return ChangedEntry(copy)
        try:
            with self._open_directory(path) as directory:
                digest = hashlib.sha256()
                for name in _compared_names(directory, path):
                    digest.update(os.fsencode(f"{name}/"))
                usage = read_attribute(entry_path(directory, "."), self._usage_attribute) if self._has_quota else b""
                twin = self._find_twin(directory, copy.gfid)
        except OSError:
            return ChangedEntry(self._reader.describe(path, False))
        is_new = False
        with suppress(OSError):  # GlusterFS creates the handle anew with each name.
            is_new = os.lstat(handle_path(self._root, copy.gfid)).st_ctime >= since
        return ChangedEntry(copy, digest.hexdigest(), usage.hex(), is_new, twin)

    def _find_twin(self, directory: int, gfid: str) -> str:
        """Return the path to which the handle leads, if that is not this directory."""
        handle = handle_path(self._root, gfid)
        with suppress(OSError):
            if not os.path.samestat(os.stat(handle), os.fstat(directory)):
                path = os.path.relpath(os.path.realpath(handle), os.path.realpath(entry_path(self._root, ".")))
                return "" if path.startswith("..") or is_internal(path.partition("/")[0]) else f"/{path}"
        return ""

    def list_entries(self, path: str) -> dict[str, str] | None:
        """Return the GFID for each name in a directory, without link files, or None if it cannot be read."""
        entries = {}
        try:
            with self._open_directory(path) as directory:
                for name in _compared_names(directory, path):
                    self._throttle.spend(0)
                    location = entry_path(directory, name)
                    with suppress(FileNotFoundError):
                        if not read_attribute(location, "trusted.glusterfs.dht.linkto") or os.lstat(location).st_size:
                            entries[name] = read_attribute(location, "trusted.gfid").hex()
        except OSError:
            return None
        return entries

    def request_recount(self, paths: list[str]) -> None:
        """Make GlusterFS add up the quota usage of these directories again at their next lookup."""
        for path in paths:
            with suppress(OSError), self._open_directory(path) as directory:
                os.setxattr(directory, f"{_QUOTA_PREFIX}.dirty", b"1\0")

    @contextmanager
    def _open_directory(self, path: str) -> Iterator[int]:
        with open_parents(self._root, path) as (parents, name), open_entry(parents[-1], name, os.O_DIRECTORY) as opened:
            yield opened


def _start_time(age: float) -> float:
    return time.time() - age - _MARGIN_SECONDS


def _compared_names(directory: int, path: str) -> Iterator[str]:
    return (name for name in sorted_names(directory) if path != "/" or not is_internal(name))
