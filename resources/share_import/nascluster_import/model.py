"""The settings, entries and outcomes of an import. The application translates the codes."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Iterator
from enum import Enum
from typing import Any, NamedTuple

FILE = "file"
FOLDER = "folder"
SYMLINK = "symlink"
NANOSECONDS = 10**9
SMB_DIRECTORY_FLAG = 0x10
_MAX_TIME = 2**63 - 1


class Cause(Enum):
    """Why a run stops."""

    SOURCE_UNREACHABLE = "source-unreachable"
    SOURCE_UNTRUSTED = "source-untrusted"
    SOURCE_DENIED = "source-denied"
    SOURCE_DIALECT = "source-dialect"
    SOURCE_NOT_FOUND = "source-not-found"
    SOURCE_FORBIDDEN = "source-forbidden"
    SOURCE_LACKS_PROGRAM = "source-lacks-program"
    SOURCE_HIDES_ACLS = "source-hides-acls"
    UNSUPPORTED_SAMBA = "unsupported-samba"
    SOURCE_EMPTY = "source-empty"
    SOURCE_UNMOUNTED = "source-unmounted"
    SOURCE_INCOMPLETE = "source-incomplete"
    SOURCE_OVERLAPS = "source-overlaps"
    UNKNOWN_ACCOUNT = "unknown-account"
    SHARE_UNAVAILABLE = "share-unavailable"
    VOLUME_MOVED = "volume-moved"
    SHARE_FULL = "share-full"
    NODE_FULL = "node-full"
    MOVE_CHANGED = "move-changed"
    CLIENTS_CONNECTED = "clients-connected"
    FILES_FAILED = "files-failed"
    STALLED = "stalled"
    ERROR = "error"


class Finding(Enum):
    """What the report says about one path."""

    RENAMED = "renamed"
    MANGLED_NAME = "mangled-name"
    EXCLUDED = "excluded"
    SPECIAL_FILE = "special-file"
    OUTSIDE_LINK = "outside-link"
    LINK_TO_RENAMED = "link-to-renamed"
    RESTRICTED = "restricted"
    CLOSED = "closed"
    EXISTING_FOLDER = "existing-folder"
    EXISTING_FILE = "existing-file"
    MORE_OPEN_FOLDER = "more-open-folder"
    DELETED = "deleted"
    DELETED_AT_SOURCE = "deleted-at-source"
    DELETION_WITHHELD = "deletion-withheld"
    DELETION_NOT_SHOWN = "deletion-not-shown"
    UNREADABLE = "unreadable"
    STREAM_LEFT_OUT = "stream-left-out"
    UNMAPPED_DENIAL = "unmapped-denial"
    CONFLICT = "conflict"
    IN_USE = "in-use"
    NO_FOLDER = "no-folder"
    FAILED = "failed"
    OUTDATED = "outdated"
    MISSING = "missing"
    DIFFERENT = "different"


class RunFailed(Exception):
    def __init__(self, cause: Cause, detail: str = "") -> None:
        super().__init__(cause.value, detail)
        self.cause = cause
        self.detail = detail.strip()[-1500:]


class Skipped(Exception):
    """One path is left as it is, and the run continues."""

    def __init__(self, finding: Finding, detail: str = "") -> None:
        super().__init__(finding.value, detail)
        self.finding = finding
        self.detail = detail


class Settings(NamedTuple):
    """The part of settings.json that this program needs. The application's `ImportSpec` describes the fields."""

    source: dict[str, Any]
    destination: dict[str, Any]
    folder: str
    permissions: str
    account_map: dict[str, str]
    excludes: list[str]
    encoding: str
    limit_kib: int
    allows_wider_access: bool = False

    @property
    def maps_permissions(self) -> bool:
        return self.permissions == "source"

    @property
    def reads_permissions(self) -> bool:
        return self.maps_permissions or not self.allows_wider_access


class Entry(NamedTuple):
    """A file, folder or symbolic link of the source.

    Attributes:
        path: Relative to the source, whose top is b"".
        target: Its path in the destination.
        used: Its size without holes.
        version: Changes whenever it changes at the source.
        link: The text of a symbolic link, what the hard links of a file have in common, or a folder's ID at the source.
        attributes: Its extended attributes without the ACLs, as JSON.
        permissions: The number of its permissions in the index.
    """

    path: bytes
    kind: str
    target: str
    size: int
    used: int
    mtime: int
    version: str
    link: bytes
    attributes: str
    permissions: int
    is_mount: bool


class FileState(NamedTuple):
    size: int
    mtime: int


class Record(NamedTuple):
    """What the import has put into the destination.

    Attributes:
        rights: The digest of the permissions that it was given.
        identity: With `stamp`, it shows whether somebody has changed it since.
        stamp: For a folder, "" while its modification time has yet to be set.
    """

    path: bytes
    kind: str
    target: str
    version: str
    rights: str
    identity: str
    stamp: str = ""
    is_mount: bool = False


def storable_time(nanoseconds: int) -> int:
    """Return the nearest time that SQLite can hold."""
    return max(-_MAX_TIME, min(nanoseconds, _MAX_TIME))


def digest(*values: object) -> str:
    return hashlib.sha256(json.dumps(values, sort_keys=True).encode()).hexdigest()[:24]


def path_and_parents(path: bytes) -> Iterator[bytes]:
    yield path
    while path:
        path = os.path.dirname(path)
        yield path
