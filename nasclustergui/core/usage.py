"""The result of a usage scan, and what it says about one folder."""

import posixpath
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.job import Job

MIN_GROWTH_SECONDS = 86400  # Two scans that are closer say nothing about growth.


class EntryKind(StrEnum):
    FOLDER = "folder"
    FILE = "file"
    OWNER = "owner"
    REST = "rest"  # What a folder holds besides its listed entries


@dataclass(frozen=True)
class UsageEntry:
    """`name` is a path from the volume's root, or a user. `size` is in bytes and counts one copy."""

    kind: EntryKind
    name: str
    size: int
    file_count: int


@dataclass(frozen=True)
class EarlierScan:
    """The Unix time of an earlier scan, and the bytes that it found."""

    scanned_at: float
    size: int


@dataclass(frozen=True)
class UsageReport:
    """What is below one directory of a volume. The lists have the largest entries, in descending order.

    Attributes:
        scanned_at: The Unix time at which the scan began.
        tolerance: The bytes that a subfolder's size may lack, because each set reports only its largest folders.
        unreadable_count: The files and folders that could not be read.
        was_moving_data: Whether a heal or a rebalance may have hidden files, or shown them twice.
        crowded_folders: By path, the number of files directly in the folders that have the most.
        earlier: An earlier, exact scan of the same directory, to tell its growth.
    """

    volume: str
    total: UsageEntry
    scanned_at: float
    folders: tuple[UsageEntry, ...] = ()
    files: tuple[UsageEntry, ...] = ()
    owners: tuple[UsageEntry, ...] = ()
    recycle_bins: tuple[UsageEntry, ...] = ()
    tolerance: int = 0
    unreadable_count: int = 0
    was_moving_data: bool = False
    crowded_folders: Mapping[str, int] = field(default_factory=dict, hash=False)
    earlier: EarlierScan | None = None

    @property
    def is_exact(self) -> bool:
        """Whether the total has every file, once."""
        return not self.unreadable_count and not self.was_moving_data

    def folder(self, path: str) -> UsageEntry:
        """Return the folder, or the scanned directory if it is not listed."""
        return next((entry for entry in self.folders if entry.name == path), self.total)

    def contents(self, folder: UsageEntry, limit: int) -> tuple[UsageEntry, ...]:
        """Return the folder's largest entries, and one for the rest."""
        children = (entry for entry in (*self.folders, *self.files) if posixpath.dirname(entry.name) == folder.name)
        listed = largest_first(children)[:limit]
        size = folder.size - sum(entry.size for entry in listed)
        file_count = folder.file_count - sum(entry.file_count for entry in listed)
        return (*listed, UsageEntry(EntryKind.REST, "", max(0, size), file_count)) if file_count > 0 else listed


@dataclass(frozen=True)
class UsageTarget[H]:
    """A volume that can be scanned through a subsystem's handle. Both functions block, and take a directory.

    Attributes:
        volume_id: Tells it from the volumes of other clusters.
        scan: Also keeps the result for `find_last`.
        snapshot_note: A sentence about the space that snapshots take, or "".
    """

    volume: str
    volume_id: str
    scan: Callable[[H, str, Job], UsageReport]
    find_last: Callable[[H, str], UsageReport | None]
    snapshot_note: str = ""


def largest_first(entries: Iterable[UsageEntry]) -> tuple[UsageEntry, ...]:
    return tuple(sorted(entries, key=lambda entry: (-entry.size, entry.name)))


def normalize_directory(path: str) -> str:
    """Return the path from the volume's root, which it cannot leave."""
    return posixpath.normpath("/" + path.lstrip("/"))
