"""Read the entries of a local brick."""

from __future__ import annotations

import errno
import hashlib
import os
import stat
from collections.abc import Generator, Iterator
from contextlib import suppress

from nascluster_node.glusterd import StoredBrick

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
_KINDS = {stat.S_IFREG: FILE, stat.S_IFDIR: DIRECTORY, stat.S_IFLNK: SYMLINK}
# Each brick's own bookkeeping, and XFS's second name for ACLs
_IGNORED_ATTRIBUTES = (
    "trusted.afr.",
    "trusted.bit-rot.",
    "trusted.ec.",
    "trusted.gfid",
    "trusted.pgfid.",
    "trusted.glusterfs.",
    "trusted.gfs.squota.",
    "trusted.SGI_",
    "security.selinux",
)
_COMPARED_ANYWAY = ("trusted.glusterfs.shard.", "trusted.glusterfs.quota.limit-", "trusted.ec.size")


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

    def manifest(
        self, after: str, content_since: float | None, moved_since: float
    ) -> Generator[ManifestRow, None, None]:
        """Yield the entries that follow a path, in walk order, if they may have been moved since that time."""
        cursor = walk_order(after)

        def is_left(path: str) -> bool:
            return walk_order(path) > cursor or f"{after}/".startswith(f"{path}/")

        def walk(directory: int, prefix: str, changed_since: float) -> Iterator[ManifestRow]:
            names = sorted_names(directory)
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
                    if copy.exists and not is_done and copy.changed >= changed_since:
                        yield _manifest_row(path, copy)
                    if copy.kind == DIRECTORY:
                        is_moved = changed_since and self._moved_at(copy) >= changed_since
                        with open_entry(directory, name, os.O_DIRECTORY) as child:
                            yield from walk(child, path, 0 if is_moved else changed_since)
                except OSError as error:
                    if error.errno not in VANISHED:
                        raise VerifyError(f"Cannot read {path!r}: {error.strerror}") from error

        if not after:
            yield _manifest_row("/", self._read_copy(self._root, ".", None))
        yield from walk(self._root, "", moved_since)

    def describe(self, path: str, with_content: bool) -> Copy:
        try:
            with open_parents(self._root, path) as (parents, name):
                copy = self._read_copy(parents[-1], name, 0 if with_content else None)
                location = entry_path(parents[-1], name)
                return copy._replace(
                    is_damaged=copy.checksum == UNREADABLE or self._contradicts_signature(location, copy),
                    is_healing=self._is_healing(location),
                    is_parent_healing=any(self._is_healing(entry_path(parent, ".")) for parent in parents),
                )
        except OSError as error:
            if error.errno not in VANISHED:
                raise
        parent = Copy() if path == "/" else self.describe(os.path.dirname(path), False)
        return Copy(changed=parent.changed, is_parent_healing=parent.is_healing or parent.is_parent_healing)

    def read_ranges(self, path: str, ranges: list[list[int]]) -> list[str]:
        """Return the checksum from each start to each end, or empty strings if the file is gone."""
        try:
            with open_parents(self._root, path) as (parents, name), open_entry(parents[-1], name) as file:
                if stat.S_ISREG(os.fstat(file).st_mode):
                    return [self._read_content(file, start, end)[0] for start, end in ranges]
        except OSError as error:
            if error.errno not in VANISHED:
                raise
        return [""] * len(ranges)

    def _read_copy(self, parent: int, name: str, content_since: float | None) -> Copy:
        status = os.lstat(name, dir_fd=parent)
        kind = _KINDS.get(stat.S_IFMT(status.st_mode), SPECIAL)
        if kind != FILE:
            gfid, attributes, _names = _read_attributes(entry_path(parent, name))
            target = f"{stat.S_IFMT(status.st_mode):o}:{status.st_rdev}" if kind == SPECIAL else ""
            if kind == SYMLINK:
                target = os.readlink(name, dir_fd=parent)
            return Copy(
                kind, gfid, target, _owner(status), stat.S_IMODE(status.st_mode), attributes, changed=status.st_ctime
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
        gfid, attributes, names = _read_attributes(file)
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
            attributes,
            status.st_size,
            checksum,
            status.st_mtime,
            status.st_ctime,
            is_blank,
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
        with suppress(FileNotFoundError):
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


def _read_attributes(entry: int | str) -> tuple[str, str, list[str]]:
    """Return the GFID, a checksum of the attributes that are compared, and the names of all."""
    follow = isinstance(entry, int)  # Python insists on this for a descriptor.
    names = os.listxattr(entry, follow_symlinks=follow)
    gfid = os.getxattr(entry, "trusted.gfid", follow_symlinks=follow).hex() if "trusted.gfid" in names else ""
    values = [
        (os.fsencode(name), os.getxattr(entry, name, follow_symlinks=follow))
        for name in names
        if not name.startswith(_IGNORED_ATTRIBUTES) or name.startswith(_COMPARED_ANYWAY)
    ]
    return gfid, hashlib.sha256(repr(sorted(values)).encode()).hexdigest()[:32] if values else "", names


def _owner(status: os.stat_result) -> str:
    return f"{status.st_uid}:{status.st_gid}"


def _manifest_row(path: str, copy: Copy) -> ManifestRow:
    return (
        path,
        f"{copy.kind} {copy.gfid} {copy.owner} {copy.mode} {copy.attributes} {copy.target}",
        copy.size,
        copy.checksum,
    )
