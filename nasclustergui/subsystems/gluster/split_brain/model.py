"""Entries in split-brain, whose copies each mark the others as outdated ("blame" them, in GlusterFS terms)."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.stored import stored_as
from nasclustergui.core.text import printable

GFID_PREFIX = "gfid:"


class SplitBrainKind(StrEnum):
    # The values appear in JSON output and must not change.
    DATA = "data"
    METADATA = "metadata"  # owner, permissions or extended attributes
    DATA_AND_METADATA = "both"  # data and metadata
    ENTRY = "names"  # entry split-brain: the copies of a directory contain different names
    ENTRY_AND_METADATA = "names and metadata"
    GFID = "gfid"  # the same name refers to a different file on each brick
    TYPE = "type"  # the same name is a file on one brick and a directory on another
    UNCLEAR = "unclear"  # listed by GlusterFS, but the readable copies show no conflict


class FileType(StrEnum):
    FILE = "file"
    DIRECTORY = "directory"
    SYMLINK = "symlink"
    OTHER = "other"  # device, socket or pipe


@dataclass(frozen=True)
class AfrChangelog:
    """An AFR changelog: the numbers of data, metadata and entry operations that another copy has missed."""

    data: int = 0
    metadata: int = 0
    entry: int = 0

    def __bool__(self) -> bool:
        return bool(self.data or self.metadata or self.entry)


@dataclass(frozen=True)
class BrickCopy:
    """One brick's copy of an entry.

    Attributes:
        brick: The brick's name, e.g. "node1:/bricks/d1/data".
        node: The brick's node; "" if it is not in the profile.
        arbiter: Whether the brick is an arbiter, which stores no file contents.
        path: The path in the volume, e.g. "/d/file"; "" if the brick doesn't know it.
        gfid, type: "" and None if the brick has no copy.
        size: In bytes.
        mode: Permission bits.
        nlink: Number of hard links, excluding the one below .glusterfs.
        mtime_ns, ctime_ns, atime_ns: Since the epoch, as clients see them (`trusted.glusterfs.mdata`) or else
            as on the brick.
        symlink_target: The target of a symlink.
        blames: The operations that each other brick has missed, according to this copy.
        dirty: Operations that were started on this copy but not finished.
        brick_offline: Whether the brick is offline, so that its copy can't be replaced now.
        read_error: Why the copy couldn't be read, as a sentence; "" if it was read or doesn't exist.
    """

    brick: str
    node: str
    arbiter: bool = False
    path: str = ""
    gfid: str = ""
    type: FileType | None = None
    size: int = 0
    mode: int = 0
    uid: int = 0
    gid: int = 0
    owner: str = ""
    group: str = ""
    nlink: int = 0
    mtime_ns: int = 0
    ctime_ns: int = 0
    atime_ns: int = 0
    symlink_target: str = ""
    blames: Mapping[str, AfrChangelog] = field(default_factory=dict)
    dirty: AfrChangelog = AfrChangelog()
    brick_offline: bool = False
    read_error: str = ""

    @property
    def exists(self) -> bool:
        """Whether the brick has a copy and it could be read."""
        return self.type is not None


@stored_as(bricks_lacking_name="names", heal_id="item")
@dataclass(frozen=True)
class SplitBrainEntry:
    """An entry in split-brain.

    Attributes:
        heal_id: Its identifier in commands: "gfid:…", or its path if the GFID differs between bricks.
        path: The path in the volume; "" if no brick knows it. May contain any byte (surrogateescape).
        set_number: The number of its set, starting at 1.
        copies: One per brick of its set, in volume order.
        bricks_lacking_name: For a directory, the names that some copies lack, each with the bricks that lack it.
        names_truncated: Whether the directory has too many names to compare them all.
        name_conflict_count: For a directory, how many of its names refer to different files. Each is a separate entry.
    """

    heal_id: str
    path: str
    set_number: int
    kind: SplitBrainKind
    copies: tuple[BrickCopy, ...]
    bricks_lacking_name: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    names_truncated: bool = False
    name_conflict_count: int = 0

    @property
    def display_path(self) -> str:
        """The path in printable form, or else the GFID."""
        return printable(self.path) if self.path else self.heal_id

    @property
    def type(self) -> FileType | None:
        """The file type of the copies, or None if they differ."""
        types = {copy.type for copy in self.copies if copy.exists}
        return types.pop() if len(types) == 1 else None

    def copy_on(self, brick: str) -> BrickCopy | None:
        """Return the copy on this brick, or None if the brick is in another set."""
        return next((copy for copy in self.copies if copy.brick == brick), None)


@stored_as(unreadable_bricks="unread", from_indexes_only="estimated")
@dataclass(frozen=True)
class SplitBrainList:
    """All entries of a volume that were in split-brain at one time.

    Attributes:
        entries: At most `read.MAX_ENTRIES`, plus the names in directories that refer to different files.
        total: The number of entries, excluding those names.
        unreadable_bricks: The bricks that couldn't be inspected, with the reason. Entries known only to them may be
            missing.
        from_indexes_only: Whether only the bricks' indexes were used, because a non-UTF-8 name made GlusterFS's list
            unreadable.
        read_at: Unix time.
    """

    volume: str
    entries: tuple[SplitBrainEntry, ...] = ()
    total: int = 0
    unreadable_bricks: Mapping[str, str] = field(default_factory=dict)
    from_indexes_only: bool = False
    read_at: float = 0.0

    @property
    def is_truncated(self) -> bool:
        """Whether there are more entries than were read."""
        return self.total > sum(entry.heal_id.startswith(GFID_PREFIX) for entry in self.entries)

    def may_omit(self, path: str) -> bool:
        """Return whether this absolute path could be in split-brain without being listed."""
        directory = path.rpartition("/")[0] or "/"
        partly_compared = any(
            entry.names_truncated and directory in (entry.path, entry.display_path) for entry in self.entries
        )
        return self.is_truncated or partly_compared or bool(self.unreadable_bricks)

    def entry(self, heal_id: str) -> SplitBrainEntry | None:
        return next((entry for entry in self.entries if entry.heal_id == heal_id), None)
