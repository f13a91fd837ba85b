"""The items of the key tree: folders, keys, and placeholders for rows that are not loaded yet."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from operator import attrgetter

from nasclustergui.core.errors import NasError
from nasclustergui.remote.keyvalue.types import KeyValue, printable


class ItemKind(Enum):
    """The type of an item. The values sort items with the same path: folder, placeholder, key."""

    FOLDER = 0
    PLACEHOLDER = 1
    KEY = 2


class ItemHighlight(Enum):
    NONE = ""
    ADDED = "added"
    CHANGED = "changed"
    DELETED = "deleted"


@dataclass(eq=False, repr=False, slots=True)
class TreeItem:
    """An item of the tree. Sorted by `rank`, the visible rows are in byte order and can be found by
    bisection.
    """

    kind: ItemKind
    path: bytes  # a folder's prefix, a key's name, or where a placeholder's page starts
    parent: TreeItem | None
    kv: KeyValue | None = None  # a key's last known revisions and lease, without its value
    depth: int = -1
    children: list[TreeItem] | None = None  # a folder's loaded children, in order; None before the first page
    next_page_start: bytes | None = None  # start of the next page, None once all are loaded
    loading: bool = False  # a page is being read
    expanded: bool = False
    error: NasError | None = None  # why the last page failed to load
    key_count: int | None = None  # number of keys under it, None if unknown
    count_revision: int = 0  # the store revision of that count
    highlight: ItemHighlight = ItemHighlight.NONE  # a temporary highlight
    highlighted_until: float = 0.0  # monotonic time
    placeholder: TreeItem | None = None

    def __post_init__(self) -> None:
        if self.parent is not None:
            self.depth = self.parent.depth + 1
        if self.kind is ItemKind.FOLDER:
            self.placeholder = TreeItem(ItemKind.PLACEHOLDER, self.path, self)
            self.next_page_start = self.path

    @property
    def rank(self) -> tuple[bytes, int]:
        """The sort key among all rows."""
        return self.path, self.kind.value

    @property
    def is_folder(self) -> bool:
        return self.kind is ItemKind.FOLDER

    @property
    def name(self) -> str:
        """The name relative to its parent; "" for a key that equals its folder's prefix."""
        return printable(self.path[len(self.parent.path) if self.parent is not None else 0 :])

    def has_loaded(self, path: bytes) -> bool:
        """Return whether the path is in the loaded part of the folder."""
        return self.children is not None and (self.next_page_start is None or path < self.next_page_start)

    def forget_revisions(self) -> None:
        """Let the next page replace what is known about the folder's keys, even with older revisions."""
        for child in self.children or ():
            child.kv = None

    def visible_descendants(self) -> Iterator[TreeItem]:
        """Yield the rows that are visible under the folder while it is expanded."""
        for child in self.children or ():
            yield child
            if child.expanded:
                yield from child.visible_descendants()
        if self.next_page_start is not None and self.placeholder is not None:
            self.placeholder.path = self.next_page_start
            yield self.placeholder

    def is_visible(self) -> bool:
        ancestor = self.parent
        while ancestor is not None:
            if not ancestor.expanded:
                return False
            ancestor = ancestor.parent
        return True


rank = attrgetter("rank")


def ancestors(entry: TreeItem) -> list[TreeItem]:
    """Return the folders that contain the item, innermost first, without the root."""
    folders = []
    folder = entry.parent
    while folder is not None and folder.parent is not None:
        folders.append(folder)
        folder = folder.parent
    return folders
