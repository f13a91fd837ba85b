"""The file system. Its paths are KIND/VOLUME/DIRECTORY/.snaps/SNAPSHOT/FILE, and every name above `.snaps` exists."""

from __future__ import annotations

import errno
import hashlib
import itertools
import os
import stat
import threading
import time
from collections import Counter
from collections.abc import Callable
from pathlib import PurePosixPath

from nascluster_node.names import SNAPSHOTS
from nascluster_node.posix_rights import ACCESS_ACL, READ, SEARCH, Reader, read_reader

from nascluster_versions import fuse
from nascluster_versions.btrfs import FailoverHistory
from nascluster_versions.fuse import Operation, Request
from nascluster_versions.gluster import GlusterHistory, MountPool
from nascluster_versions.trees import History
from nascluster_versions.versions import ShareSnapshot, Version

_PERMISSION_ATTRIBUTES = (ACCESS_ACL, "system.posix_acl_default", "security.NTACL")
_CACHE_SECONDS = 1
_PLAIN_FOLDER = os.stat_result(
    (stat.S_IFDIR | 0o755, *[0] * 9), dict.fromkeys(("st_atime_ns", "st_mtime_ns", "st_ctime_ns", "st_blocks"), 0)
)


def _open_history(location: PurePosixPath, mounts: MountPool) -> History:
    """`location` is KIND/VOLUME/DIRECTORY."""
    if len(location.parts) < 2 or location.parts[0] not in ("failover", "gluster"):
        raise FileNotFoundError(errno.ENOENT, str(location))
    kind, volume, *names = location.parts
    directory = PurePosixPath(*names)
    return FailoverHistory(volume, directory) if kind == "failover" else GlusterHistory(volume, directory, mounts)


class VersionFinder:
    """Find the version at a path. Each is examined once."""

    def __init__(self, mounts: MountPool) -> None:
        self.created_at = time.monotonic()
        self._mounts = mounts
        self._versions: dict[PurePosixPath, Version] = {}

    def find(self, path: PurePosixPath) -> Version | None:
        """Return None for the folders above the snapshots. Raises FileNotFoundError."""
        if SNAPSHOTS not in path.parts[:-1]:
            return None
        if path not in self._versions:
            if parent := self.find(path.parent):
                self._versions[path] = parent.child(path.name)
            else:
                self._versions[path] = ShareSnapshot(_open_history(path.parent.parent, self._mounts), path.name).top
        return self._versions[path]


class VersionFileSystem:
    """Opening a file or folder checks the permissions afresh. The many lookups before that share a short cache."""

    def __init__(self) -> None:
        self._mounts = MountPool()
        self._finder = VersionFinder(self._mounts)
        self._paths = {fuse.ROOT_NODE: PurePosixPath()}
        self._lookups: Counter[int] = Counter()
        self._nodes_lock = threading.Lock()
        self._listings: dict[int, list[str]] = {}
        self._listing_handles = itertools.count(1)

    def handlers(self) -> dict[int, Callable[[Request], bytes | None]]:
        return {
            Operation.LOOKUP: self._look_up,
            Operation.FORGET: self._forget,
            Operation.BATCH_FORGET: self._forget,
            Operation.GETATTR: self._get_attributes,
            Operation.GETXATTR: self._get_extended_attribute,
            Operation.LISTXATTR: self._list_extended_attributes,
            Operation.READLINK: self._read_link,
            Operation.OPEN: self._open,
            Operation.READ: self._read,
            Operation.RELEASE: self._close,
            Operation.OPENDIR: self._open_folder,
            Operation.READDIR: self._list_folder,
            Operation.RELEASEDIR: self._close_folder,
        }

    def drop_unused(self) -> None:
        self._recent_finder()
        self._mounts.drop_unused()

    def _recent_finder(self) -> VersionFinder:
        if time.monotonic() - self._finder.created_at > _CACHE_SECONDS:
            self._finder = VersionFinder(self._mounts)
        return self._finder

    def _version(self, request: Request) -> Version | None:
        return self._recent_finder().find(self._paths[request.node])

    def _look_up(self, request: Request) -> bytes:
        reader = _reader(request)
        finder = self._recent_finder()
        path = self._paths[request.node] / request.name()
        if folder := finder.find(path.parent):
            _require(folder, reader, SEARCH)
        version = finder.find(path)
        if version and not version.is_visible_to(reader):
            raise FileNotFoundError(errno.ENOENT, path.name)
        node = _node_of(path)
        with self._nodes_lock:
            self._paths[node] = path
            self._lookups[node] += 1
        return fuse.lookup_reply(node, *_statuses(version))

    def _forget(self, request: Request) -> None:
        with self._nodes_lock:
            for node, count in request.forgotten:
                self._lookups[node] -= count
                if self._lookups[node] <= 0 and node != fuse.ROOT_NODE:
                    del self._lookups[node]
                    self._paths.pop(node, None)

    def _get_attributes(self, request: Request) -> bytes:
        return fuse.attributes_reply(request.node, *_statuses(self._version(request)))

    def _get_extended_attribute(self, request: Request) -> bytes:
        name = request.name(offset=8)
        version = self._version(request)
        if version is None:
            raise OSError(errno.ENODATA, name)
        if name in _PERMISSION_ATTRIBUTES:
            source = version.permissions
        else:  # Such as a stream
            source = _require(version, _reader(request), READ).entry
        return fuse.xattr_reply(request, os.getxattr(source.location, name, follow_symlinks=False))

    def _list_extended_attributes(self, request: Request) -> bytes:
        names = []
        if version := self._version(request):
            own = os.listxattr(version.entry.location, follow_symlinks=False)
            names += [name for name in own if name.startswith("user.")]
            inherited = os.listxattr(version.permissions.location, follow_symlinks=False)
            names += [name for name in inherited if name in _PERMISSION_ATTRIBUTES]
        return fuse.xattr_reply(request, b"".join(os.fsencode(name) + b"\0" for name in names))

    def _read_link(self, request: Request) -> bytes:
        version = _require(self._version(request), _reader(request), READ)
        return os.fsencode(os.readlink(version.entry.location))

    def _open(self, request: Request) -> bytes:
        version = _require(VersionFinder(self._mounts).find(self._paths[request.node]), _reader(request), READ)
        return fuse.open_reply(os.open(version.entry.location, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK))

    def _read(self, request: Request) -> bytes:
        offset, size = request.offset_and_size
        return os.pread(request.handle, size, offset)

    def _close(self, request: Request) -> bytes:
        os.close(request.handle)
        return b""

    def _open_folder(self, request: Request) -> bytes:
        path = self._paths[request.node]
        names = []
        if folder := VersionFinder(self._mounts).find(path):
            reader = _reader(request)
            names = os.listdir(_require(folder, reader, READ).entry.location)
            if not folder.shows_everything_to(reader):
                names = [name for name in names if folder.child(name).is_visible_to(reader)]
        elif path.name == SNAPSHOTS:
            names = _open_history(path.parent, self._mounts).snapshot_names()
        handle = next(self._listing_handles)
        self._listings[handle] = [".", "..", *names]
        return fuse.open_reply(handle)

    def _list_folder(self, request: Request) -> bytes:
        folder = self._paths[request.node]
        offset, size = request.offset_and_size
        names = itertools.islice(self._listings[request.handle], offset, None)
        return fuse.listing_reply(((_node_of(folder / name), name) for name in names), offset, size)

    def _close_folder(self, request: Request) -> bytes:
        del self._listings[request.handle]
        return b""


def _node_of(path: PurePosixPath) -> int:
    """It is also the inode number, by which Samba tells files apart on all nodes."""
    return int.from_bytes(hashlib.blake2b(bytes(path), digest_size=8).digest(), "big") >> 1


def _reader(request: Request) -> Reader:
    return read_reader(request.uid, request.gid, request.thread)


def _require(version: Version | None, reader: Reader, wanted: int) -> Version:
    if version is None or not version.admits(reader, wanted):
        raise PermissionError(errno.EACCES, "not admitted")
    return version


def _statuses(version: Version | None) -> tuple[os.stat_result, os.stat_result]:
    return (version.entry.status, version.permissions.status) if version else (_PLAIN_FOLDER, _PLAIN_FOLDER)
