"""What the metadata servers know beyond the file system map. Sizes are in bytes, and times are Unix times."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import PurePosixPath

from nasclustergui.core.access.model import Rights

ROOT = "/"
SUBVOLUME_ROOT = "/volumes"  # Belongs to `ceph fs subvolume`
PROBE_DIRECTORY = "/.nascluster-round-trips"  # As in cephfs_client.py
# A write that would exceed a quota is refused, so the usage stops short of it.
FULL_FRACTION = 0.99
NEARLY_FULL_FRACTION = 0.9
_LISTED_LEVELS = 2  # As in cephfs_client.py
_SUBVOLUME_LEVELS = 4
FILE_SYSTEMS_TAB = "cephfs"
DIRECTORIES_TAB = "cephfs-directories"
CLIENTS_TAB = "cephfs-clients"


def probe_entity(file_system: str) -> str:
    """Return the name of the key with which round trips mount `PROBE_DIRECTORY`."""
    return f"client.nascluster-probe-{file_system}"


def is_within(path: str, directory: str) -> bool:
    return PurePosixPath(path).is_relative_to(directory)


@dataclass(frozen=True)
class DirectorySnapshot:
    name: str
    created_at: float = 0.0


@dataclass(frozen=True)
class CephFsDirectory:
    """A directory with its recursive usage. `used_files` includes directories. A limit of 0 means none.

    `layout_pool` is the data pool for new files, or "" if the directory inherits it and `layout_namespace`.
    """

    file_system: str
    path: str
    used_bytes: int = 0
    used_files: int = 0
    max_bytes: int = 0
    max_files: int = 0
    is_empty: bool = False
    snapshots: tuple[DirectorySnapshot, ...] = ()
    layout_pool: str = ""
    layout_namespace: str = ""

    @property
    def location(self) -> str:
        return f"{self.file_system}:{self.path}"

    @property
    def quota_fraction(self) -> float | None:
        """The used part of the limit that is closest, or None without a quota."""
        quotas = ((self.used_bytes, self.max_bytes), (self.used_files, self.max_files))
        return max((used / limit for used, limit in quotas if limit), default=None)

    @property
    def is_full(self) -> bool:
        return (self.quota_fraction or 0) >= FULL_FRACTION

    @property
    def is_nearly_full(self) -> bool:
        return (self.quota_fraction or 0) >= NEARLY_FULL_FRACTION


@dataclass(frozen=True)
class CephFsSession:
    """A client that has mounted a file system.

    Attributes:
        entity: The name of its key, such as "client.backup".
        address: As in the blocklist, such as "192.0.2.7:0/3449507209".
        status: Such as "open", or "stale" if it has stopped responding.
        root: The directory that it has mounted.
        rank: The first rank with which it has a session.
    """

    file_system: str
    id: int
    entity: str = ""
    address: str = ""
    hostname: str = ""
    status: str = "open"
    root: str = ""
    mount_point: str = ""
    version: str = ""
    rank: int = 0

    @property
    def label(self) -> str:
        return f"{self.id} ({self.hostname or self.address})"


@dataclass(frozen=True)
class BlocklistEntry:
    """One client ("192.0.2.7:0/3449507209"), all clients of a host ("192.0.2.7"), or a range ("192.0.2.0/24")."""

    address: str
    expires_at: float = 0.0
    is_range: bool = False


@dataclass(frozen=True)
class PathAccess:
    """One grant of an MDS capability. Without `file_system`, it applies to all."""

    file_system: str = ""
    path: str = ROOT
    is_writable: bool = True


@dataclass(frozen=True)
class CephFsKey:
    """A client key with MDS capabilities, without its secret.

    Attributes:
        has_other_uses: Whether it grants more than CephFS.
        data_tags: The values of "tag cephfs data=" in its OSD capability. Empty if that also selects pools otherwise.
        data_pools: The values of "pool=" in its OSD capability. Empty if that also selects pools otherwise.
        data_rights: What its OSD capability allows in the pools that it selects.
        capabilities: Their texts by daemon type. Recordings of earlier releases lack them.
    """

    entity: str
    access: tuple[PathAccess, ...] = ()
    has_other_uses: bool = False
    data_tags: tuple[str, ...] = ()
    data_pools: tuple[str, ...] = ()
    data_rights: Rights = Rights.READ_WRITE
    capabilities: Mapping[str, str] = field(default_factory=dict, hash=False)

    @property
    def client_id(self) -> str:
        return self.entity.removeprefix("client.")


@dataclass(frozen=True)
class PoolTag:
    """The value of "data" in a pool's application "cephfs", by which keys select it. "" if it has none."""

    pool: str
    value: str = ""


@dataclass(frozen=True)
class FileSystemContents:
    """The directories and sessions of a file system. With an error, they are from the last listing that succeeded.

    Attributes:
        is_complete: False if there were more directories in the listed levels than a listing takes.
        is_unsupported: Whether the profile's `ceph` command cannot mount it, so that the directories stay unknown.
    """

    name: str
    directories: tuple[CephFsDirectory, ...] = ()
    is_complete: bool = True
    directories_error: str = ""
    is_unsupported: bool = False
    sessions: tuple[CephFsSession, ...] = ()
    sessions_error: str = ""

    @cached_property
    def _directories_by_path(self) -> dict[str, CephFsDirectory]:
        return {directory.path: directory for directory in self.directories}

    def directory(self, path: str) -> CephFsDirectory | None:
        return self._directories_by_path.get(path)

    def layout_of(self, path: str) -> tuple[str, str] | None:
        """Return the pool and namespace for a directory's new files, or None if the listing does not show them."""
        for ancestor in (path, *map(str, PurePosixPath(path).parents)):
            directory = self.directory(ancestor)
            if directory is None:
                break
            if directory.layout_pool:
                return directory.layout_pool, directory.layout_namespace
        return None

    def lacks_directory(self, path: str) -> bool:
        """Return whether the listing shows that it does not exist. Below the listed levels, that is unknown."""
        if not self.directories or self.directories_error or not self.is_complete:
            return False
        levels = _SUBVOLUME_LEVELS if is_within(path, SUBVOLUME_ROOT) else _LISTED_LEVELS
        return self.directory(str(PurePosixPath(*PurePosixPath(path).parts[: levels + 1]))) is None


@dataclass(frozen=True)
class CephFsInventory:
    """The latest listing. It is made in the background, so it may not be loaded yet."""

    is_loaded: bool = False
    contents: tuple[FileSystemContents, ...] = ()
    keys: tuple[CephFsKey, ...] = ()
    keys_error: str = ""
    pool_tags: tuple[PoolTag, ...] = ()

    def contents_of(self, file_system: str) -> FileSystemContents | None:
        return next((contents for contents in self.contents if contents.name == file_system), None)

    def key(self, entity: str) -> CephFsKey | None:
        return next((key for key in self.keys if key.entity == entity), None)

    @property
    def directories(self) -> list[CephFsDirectory]:
        return [directory for contents in self.contents for directory in contents.directories]

    @property
    def sessions(self) -> list[CephFsSession]:
        return [session for contents in self.contents for session in contents.sessions]


@dataclass(frozen=True)
class FileSystemSpec:
    """A new file system. Its pools are autoscaled unless it has a `pg_count`."""

    name: str
    replicas: int = 3
    pg_count: int | None = None


@dataclass(frozen=True)
class FileSystemChanges:
    """New settings for a file system. None keeps a setting."""

    max_mds: int | None = None
    allows_standby_replay: bool | None = None
    allows_snapshots: bool | None = None


@dataclass(frozen=True)
class DirectoryQuota:
    """New limits for a directory. None keeps a limit, and 0 removes it."""

    max_bytes: int | None = None
    max_files: int | None = None
