"""Read the entries of a local brick."""

from __future__ import annotations

import errno
import hashlib
import os
import stat
from collections.abc import Generator, Iterator
from contextlib import suppress
from itertools import chain, islice

from nascluster_node.glusterd import StoredBrick

from nascluster_verify.attributes import active_quota_limits, checksum_of, encode_value, is_compared
from nascluster_verify.directories import (
    OPEN_FLAGS,
    VANISHED,
    entry_path,
    handle_path,
    is_internal,
    open_entry,
    open_parents,
    sorted_names,
)
from nascluster_verify.model import (
    DIRECTORY,
    FILE,
    LINK_FILE,
    SPECIAL,
    SYMLINK,
    UNREADABLE,
    Copy,
    VerifyError,
    kind_of,
    walk_order,
)
from nascluster_verify.read_ahead import drop_from_cache, open_ahead
from nascluster_verify.throttle import Throttle
from nascluster_verify.volumes import BrickSet

# The path, its identity and metadata, its size, and its checksum or "" if the content was not asked for
ManifestRow = tuple[str, str, int, str]

_FRAGMENT = "fragment"  # In place of a checksum, on a dispersed volume
_READ_BYTES = 1 << 20
_ZEROS = bytes(_READ_BYTES)
_ENTRY_COST = 16_384  # What an entry counts towards the rate, in bytes
_UNREADABLE_COPY = Copy(UNREADABLE, checksum=UNREADABLE, is_damaged=True)
_OUT_OF_RESOURCES = (errno.EMFILE, errno.ENFILE, errno.ENOMEM)


def is_unreadable_entry(row: ManifestRow) -> bool:
    return row[3] == UNREADABLE and row[1].startswith(UNREADABLE)


def read_attribute(path: str, name: str) -> bytes:
    try:
        return os.getxattr(path, name, follow_symlinks=False)
    except OSError as error:
        if error.errno != errno.ENODATA:
            raise
        return b""


class BrickReader:
    """`root` is the open directory of the brick."""

    def __init__(self, brick_set: BrickSet, brick: StoredBrick, root: int, throttle: Throttle) -> None:
        volume_id = read_attribute(entry_path(root, "."), "trusted.glusterfs.volume-id").hex()
        if volume_id != brick_set.settings["volume-id"].replace("-", ""):
            raise VerifyError("The directory is not a brick of this volume. Is its disk mounted?")
        self._set = brick_set
        self._brick = brick
        self._root = root
        self._throttle = throttle
        self._is_dispersed = brick_set.is_dispersed
        self._quota_limits = active_quota_limits(brick_set.settings)

    def manifest(
        self, after: str, content_since: float | None, moved_since: float
    ) -> Generator[ManifestRow, None, None]:
        """Yield the entries that follow a path, in walk order, if they may have been moved since that time."""
        cursor = walk_order(after)

        def is_left(path: str) -> bool:
            return walk_order(path) > cursor or f"{after}/".startswith(f"{path}/")

        def walk(directory: int, names: Iterator[str], prefix: str, changed_since: float) -> Iterator[ManifestRow]:
            if not prefix:
                names = (name for name in names if not is_internal(name))
            if cursor:
                names = (name for name in names if is_left(f"{prefix}/{name}"))
            since = None if content_since is None else max(content_since, changed_since)
            has_content = not (self._brick.is_arbiter or self._is_dispersed)
            for name, file in open_ahead(directory, names, since if has_content else None):
                path = f"{prefix}/{name}"
                is_done = bool(cursor) and walk_order(path) <= cursor
                self._throttle.spend(_ENTRY_COST)
                try:
                    if file is None:
                        copy = self._read_copy(directory, name, None if is_done else since)
                    else:
                        copy = self._read_file(file, since, is_fresh=True)
                    is_listed = copy.exists and not is_done and copy.changed >= changed_since
                    if copy.kind == DIRECTORY:
                        is_moved = changed_since and self._moved_at(copy) >= changed_since
                        with open_entry(directory, name, os.O_DIRECTORY) as child:
                            child_names = _list_now(child)
                            if is_listed:
                                yield _manifest_row(path, copy)
                            yield from walk(child, child_names, path, 0 if is_moved else changed_since)
                    elif is_listed:
                        yield _manifest_row(path, copy)
                except OSError as error:
                    if self._is_damage(error, path):
                        yield _manifest_row(path, _UNREADABLE_COPY)

        if not after:
            yield _manifest_row("/", self._read_copy(self._root, ".", None))
        yield from walk(self._root, sorted_names(self._root), "", moved_since)

    def describe(self, path: str, with_content: bool, *, with_listing: bool = True) -> Copy:
        try:
            with open_parents(self._root, path) as (parents, name):
                copy = self._read_copy(parents[-1], name, 0 if with_content else None)
                if copy.kind == DIRECTORY and with_listing:
                    self._require_listable(parents[-1], name)
                location = entry_path(parents[-1], name)
                _gfid, values, _names = self._read_attributes(location)
                return copy._replace(
                    is_damaged=copy.checksum == UNREADABLE or self._contradicts_signature(location, copy),
                    is_healing=self._is_healing(location),
                    is_parent_healing=any(self._is_healing(entry_path(parent, ".")) for parent in parents),
                    attribute_values={name: encode_value(value) for name, value in values.items()},
                )
        except OSError as error:
            if self._is_damage(error, path):
                return _UNREADABLE_COPY
        parent = Copy() if path == "/" else self.describe(os.path.dirname(path), False, with_listing=False)
        return Copy(changed=parent.changed, is_parent_healing=parent.is_healing or parent.is_parent_healing)

    def read_move_time(self, gfid: str) -> float:
        """Return the ctime of the file with this GFID, which a new name changes, or 0 if it has no name here."""
        with suppress(OSError):
            status = os.lstat(handle_path(self._root, gfid))
            if stat.S_ISREG(status.st_mode) and status.st_nlink > 1 and stat.S_IMODE(status.st_mode) != stat.S_ISVTX:
                return status.st_ctime
        return 0.0

    def read_ranges(self, path: str, ranges: list[list[int]]) -> list[str]:
        """Return the checksum from each start to each end, or empty strings if the file is gone."""
        try:
            with open_parents(self._root, path) as (parents, name), open_entry(parents[-1], name) as file:
                if stat.S_ISREG(os.fstat(file).st_mode):
                    return [self._read_content(file, start, end)[0] for start, end in ranges]
        except OSError as error:
            if self._is_damage(error, path):
                return [UNREADABLE] * len(ranges)
        return [""] * len(ranges)

    def _is_damage(self, error: OSError, path: str) -> bool:
        """Return whether the entry is damaged rather than gone. Raise if the whole brick or this process fails."""
        if error.errno in VANISHED:
            return False
        if error.errno not in _OUT_OF_RESOURCES and path != "/":
            with suppress(OSError):
                if read_attribute(entry_path(self._root, "."), "trusted.glusterfs.volume-id"):
                    return True
        raise VerifyError(f"Cannot read {path!r}: {error.strerror}") from error

    def _require_listable(self, parent: int, name: str) -> None:
        with open_entry(parent, name, os.O_DIRECTORY) as directory, os.scandir(directory) as entries:
            for _entry in entries:
                self._throttle.spend(0)

    def _read_attributes(self, entry: int | str) -> tuple[str, dict[str, bytes], list[str]]:
        """Return the GFID, the attributes that are compared, and the names of all."""
        follow = isinstance(entry, int)  # Python insists on this for a descriptor.
        names = os.listxattr(entry, follow_symlinks=follow)
        gfid = os.getxattr(entry, "trusted.gfid", follow_symlinks=follow).hex() if "trusted.gfid" in names else ""
        compared = (name for name in names if is_compared(name, self._quota_limits))
        return gfid, {name: os.getxattr(entry, name, follow_symlinks=follow) for name in compared}, names

    def _read_copy(self, parent: int, name: str, content_since: float | None) -> Copy:
        status = os.lstat(name, dir_fd=parent)
        kind = kind_of(status)
        if kind != FILE:
            gfid, values, _names = self._read_attributes(entry_path(parent, name))
            target = f"{stat.S_IFMT(status.st_mode):o}:{status.st_rdev}" if kind == SPECIAL else ""
            if kind == SYMLINK:
                target = os.readlink(name, dir_fd=parent)
            return Copy(
                kind,
                gfid,
                target,
                _owner(status),
                stat.S_IMODE(status.st_mode),
                checksum_of(values),
                changed=status.st_ctime,
                oldest_time=min(status.st_mtime, status.st_ctime),
            )
        file = os.open(name, OPEN_FLAGS, dir_fd=parent)
        try:
            return self._read_file(file, content_since)
        finally:
            os.close(file)

    def _read_file(self, file: int, content_since: float | None, *, is_fresh: bool = False) -> Copy:
        status = os.fstat(file)
        if not stat.S_ISREG(status.st_mode):
            return Copy()
        mode = stat.S_IMODE(status.st_mode)
        gfid, values, names = self._read_attributes(file)
        if mode == stat.S_ISVTX and "trusted.glusterfs.dht.linkto" in names:
            return Copy(LINK_FILE, gfid)
        checksum = ""
        is_blank = False
        if content_since is not None and status.st_ctime >= content_since and not self._brick.is_arbiter:
            checksum, is_blank = (
                (_FRAGMENT, False)
                if self._is_dispersed
                else self._read_content(file, 0, status.st_size, is_fresh=is_fresh)
            )
        return Copy(
            FILE,
            gfid,
            "",
            _owner(status),
            mode,
            checksum_of(values),
            status.st_size,
            checksum,
            status.st_mtime,
            status.st_ctime,
            is_blank,
            oldest_time=min(status.st_mtime, status.st_ctime),
        )

    def _read_content(self, file: int, start: int, end: int, *, is_fresh: bool = False) -> tuple[str, bool]:
        """Return the checksum of a range, and whether it has only zeros. A fresh file has just left the cache."""
        if not is_fresh:
            drop_from_cache(file, start)
        digest = hashlib.sha256()
        is_blank = True
        try:
            while start < end and (data := os.pread(file, min(_READ_BYTES, end - start), start)):
                digest.update(data)
                is_blank = is_blank and _ZEROS.startswith(data)
                start += len(data)
                self._throttle.spend(len(data))
        except OSError:
            return UNREADABLE, False
        return digest.hexdigest(), is_blank

    def _moved_at(self, directory: Copy) -> float:
        """Return when a directory got its name. GlusterFS then creates its handle anew."""
        with suppress(OSError):
            return os.lstat(handle_path(self._root, directory.gfid)).st_ctime
        return directory.changed

    def _is_healing(self, location: str) -> bool:
        if self._is_dispersed:
            return any(read_attribute(location, "trusted.ec.dirty"))
        return any(any(read_attribute(location, f"trusted.afr.{brick.client}")) for brick in self._set.bricks)

    def _contradicts_signature(self, location: str, copy: Copy) -> bool:
        if copy.checksum in ("", _FRAGMENT) or not self._set.is_enabled("features.bitrot"):
            return False
        # One byte for the algorithm, eight for the version of the file that was signed, and the SHA-256
        signature = read_attribute(location, "trusted.bit-rot.signature")
        version = read_attribute(location, "trusted.bit-rot.version")[:8]
        is_current = len(signature) >= 41 and signature[:9] == b"\x01" + version
        return is_current and signature[9:41].hex() != copy.checksum


def _list_now(directory: int) -> Iterator[str]:
    """Return the sorted names. An error in reading them is raised here, not by the iterator."""
    names = sorted_names(directory)
    return chain(list(islice(names, 1)), names)


def _owner(status: os.stat_result) -> str:
    return f"{status.st_uid}:{status.st_gid}"


def _manifest_row(path: str, copy: Copy) -> ManifestRow:
    return (
        path,
        f"{copy.kind} {copy.gfid} {copy.owner} {copy.mode} {copy.attributes} {copy.target}",
        copy.size,
        copy.checksum,
    )
