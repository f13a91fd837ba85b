"""The loaded part of the key tree as a flat list of rows, updated from pages and watch events. Independent of Qt."""

import time
from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from typing import Protocol

from nasclustergui.keyvalue.keys.read import ChildrenPage, TreeEntry, child_of
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem, rank
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent

HIGHLIGHT_SECONDS = 6.0
MAX_REMEMBERED_EVENTS = 20_000  # kept to replay them on a page that was read before they happened


class RowListener(Protocol):
    """Is notified before and after rows are inserted or removed, as a Qt model requires."""

    def inserting(self, first: int, count: int) -> None: ...

    def inserted(self) -> None: ...

    def removing(self, first: int, count: int) -> None: ...

    def removed(self) -> None: ...

    def changed(self, row: int) -> None: ...


class KeyTree:
    """The rows of all expanded folders. Not thread-safe. `root` contains everything and has no row itself.

    `skips_folder_highlight` selects keys, such as heartbeats, whose changes do not highlight their folders.
    """

    def __init__(
        self, listener: RowListener, skips_folder_highlight: Callable[[bytes], bool] = lambda _key: False
    ) -> None:
        self.rows: list[TreeItem] = []
        self.root = self._new_root()
        self.skips_folder_highlight = skips_folder_highlight
        self._listener = listener
        # (key, metadata, is put)
        self._events: deque[tuple[bytes, KeyValue, bool]] = deque(maxlen=MAX_REMEMBERED_EVENTS)
        self._forgotten_revision = 0  # events up to this revision may be missing from `_events`
        self._marked: list[TreeItem] = []

    def _new_root(self) -> TreeItem:
        root = TreeItem(ItemKind.FOLDER, b"", parent=None)
        root.expanded = True
        return root

    # ---- Lookup

    def row_of(self, entry: TreeItem | None) -> int:
        """Return the item's row, or -1 if it is not visible."""
        index = bisect_left(self.rows, entry.rank, key=rank) if entry is not None else len(self.rows)
        return index if index < len(self.rows) and self.rows[index] is entry else -1

    def find_nearest(self, key: bytes) -> TreeItem | None:
        """Return the key's item if it is loaded, else the innermost loaded folder that would contain it, else None."""
        folder = self.root
        while True:
            path, is_folder = child_of(folder.path, key)
            child = self._child(folder, path, ItemKind.FOLDER if is_folder else ItemKind.KEY)
            if child is None:
                return folder if folder is not self.root else None
            if not is_folder:
                return child
            folder = child

    def _child(self, folder: TreeItem, path: bytes, kind: ItemKind) -> TreeItem | None:
        children = folder.children or []
        index = bisect_left(children, (path, kind.value), key=rank)
        child = children[index] if index < len(children) else None
        return child if child is not None and child.path == path and child.kind is kind else None

    # ---- Expanding and collapsing

    def clear(self) -> None:
        if self.rows:
            self._listener.removing(0, len(self.rows))
            self.rows.clear()
            self._listener.removed()
        self.root = self._new_root()
        self._marked = []
        self._events.clear()
        self._forgotten_revision = 0

    def expand(self, folder: TreeItem) -> None:
        if not folder.expanded:
            folder.expanded = True
            if (row := self.row_of(folder)) >= 0:
                self._insert(row + 1, list(folder.visible_descendants()))
                self._listener.changed(row)

    def collapse(self, folder: TreeItem) -> None:
        """Collapse a folder. Its children stay loaded."""
        if folder.expanded:
            row = self.row_of(folder)
            if row >= 0:
                self._remove(row + 1, sum(1 for _each in folder.visible_descendants()))
            folder.expanded = False
            if row >= 0:
                self._listener.changed(row)

    def _insert(self, row: int, entries: list[TreeItem]) -> None:
        if entries:
            self._listener.inserting(row, len(entries))
            self.rows[row:row] = entries
            self._listener.inserted()

    def _remove(self, row: int, count: int) -> None:
        if count:
            self._listener.removing(row, count)
            del self.rows[row : row + count]
            self._listener.removed()

    # ---- Pages and counts

    def set_loading(self, folder: TreeItem, loading: bool) -> None:
        """Set whether a page of the folder is being loaded."""
        folder.loading = loading
        if loading:
            folder.error = None
        self._notify_changed(folder.placeholder)

    def set_error(self, folder: TreeItem, error: Exception | None) -> None:
        """Record that a page failed to load."""
        folder.loading = False
        folder.error = error  # type: ignore[assignment]  # reads raise only NasError
        self._notify_changed(folder.placeholder)

    def apply_page(self, folder: TreeItem, page: ChildrenPage) -> bool:
        """Merge a page into the folder, removing items that it lacks.

        Return False if it is too old and must be re-read.
        """
        folder.loading = False
        if page.revision < self._forgotten_revision:
            return False
        folder.error = None
        old = folder.children or []
        first = bisect_left(old, (page.start, -1), key=rank)
        last = len(old) if page.next_start is None else bisect_left(old, (page.next_start, -1), key=rank)
        known = {entry.rank: entry for entry in old[first:last]}
        new = [self._item_for(folder, child, known) for child in page.children]
        removed = set(known.values()).difference(new)
        is_append = first == last == len(old)
        self._drop_rows(folder.placeholder)
        if is_append:
            folder.children = old + new
            folder.next_page_start = page.next_start
            self._append(folder, new)
        else:
            if page.next_start is None or (
                folder.next_page_start is not None and folder.next_page_start < page.next_start
            ):
                folder.next_page_start = page.next_start
            self._replace_children(folder, old[:first] + new + old[last:], removed)
        for key, kv, is_put in [event for event in self._events if event[1].mod_revision > page.revision]:
            if key.startswith(folder.path):
                self._apply(key, kv, is_put, silent=True)
        return True

    def _item_for(self, folder: TreeItem, child: TreeEntry, known: dict[tuple[bytes, int], TreeItem]) -> TreeItem:
        kind = ItemKind.FOLDER if child.is_folder else ItemKind.KEY
        if (entry := known.get((child.path, kind.value))) is None:
            return TreeItem(kind, child.path, folder, child.kv)
        if child.kv is not None and (entry.kv is None or entry.kv.mod_revision < child.kv.mod_revision):
            entry.kv = child.kv
            self._notify_changed(entry)
        return entry

    def _append(self, folder: TreeItem, new: Sequence[TreeItem]) -> None:
        """Append the rows of a further page in a single insertion."""
        if not (folder.expanded and folder.is_visible()):
            return
        rows = list(new)
        if folder.next_page_start is not None and folder.placeholder is not None:
            folder.placeholder.path = folder.next_page_start
            rows.append(folder.placeholder)
        if rows:
            self._insert(bisect_left(self.rows, rows[0].rank, key=rank), rows)

    def _replace_children(self, folder: TreeItem, children: list[TreeItem], removed: Iterable[TreeItem]) -> None:
        """Replace a reloaded page, inserting and removing only the rows that differ."""
        before = set(folder.children or ())
        for entry in removed:
            self._drop_rows(entry)
        folder.children = children
        if not (folder.expanded and folder.is_visible()):
            return
        for entry in children:
            if entry not in before:
                self._insert(bisect_left(self.rows, entry.rank, key=rank), [entry])
        if folder.next_page_start is not None and folder.placeholder is not None:
            folder.placeholder.path = folder.next_page_start
            self._insert(bisect_left(self.rows, folder.placeholder.rank, key=rank), [folder.placeholder])

    def _drop_rows(self, entry: TreeItem | None) -> None:
        if entry is not None and (row := self.row_of(entry)) >= 0:
            self._remove(row, 1 + (sum(1 for _each in entry.visible_descendants()) if entry.expanded else 0))

    def set_counts(self, counts: dict[bytes, tuple[int, int]]) -> None:
        """Update the key counts from {prefix: (count, store revision)}."""
        for prefix, (count, revision) in counts.items():
            if (folder := self.folder(prefix)) is None or revision < self._forgotten_revision:
                continue
            newer = [kv for key, kv, _put in self._events if kv.mod_revision > revision and key.startswith(prefix)]
            folder.key_count = count + sum(_count_delta(kv) for kv in newer)
            folder.count_revision = revision
            self._notify_changed(folder)
            if folder.key_count <= 0:
                self._drop(folder)

    def folder(self, prefix: bytes) -> TreeItem | None:
        """Return the folder with this prefix, or None if it is not loaded."""
        folder = self.root
        while folder.path != prefix:
            path, is_folder = child_of(folder.path, prefix)
            child = self._child(folder, path, ItemKind.FOLDER) if is_folder else None
            if child is None:
                return None
            folder = child
        return folder

    # ---- Watch events

    def apply_events(self, events: Iterable[WatchEvent]) -> None:
        """Apply events in order. They must continue from the first read without gaps or duplicates."""
        for event in events:
            kv = event.kv
            is_put = event.kind is EventKind.PUT
            metadata = KeyValue(
                key=kv.key,
                value=b"",
                create_revision=kv.create_revision,
                mod_revision=kv.mod_revision,
                version=kv.version,
                lease=kv.lease,
            )
            if len(self._events) == MAX_REMEMBERED_EVENTS:
                self._forgotten_revision = self._events[0][1].mod_revision
            self._events.append((kv.key, metadata, is_put))
            self._apply(kv.key, metadata, is_put)

    def record_gap(self, revision: int) -> list[TreeItem]:
        """Record that events up to this revision were lost, and return the folders that must be reloaded."""
        self._events.clear()
        self._forgotten_revision = revision
        return [self.root, *self._invalidate_folders(self.root)]

    def _invalidate_folders(self, folder: TreeItem) -> list[TreeItem]:
        folders = []
        for child in folder.children or ():
            if child.is_folder:
                child.key_count = None
                if child.children is not None:
                    folders += [child, *self._invalidate_folders(child)]
        return folders

    def _apply(self, key: bytes, kv: KeyValue, is_put: bool, silent: bool = False) -> None:
        """Apply one event. `silent` replays it on a freshly loaded page, without highlighting or recounting."""
        folder = self.root
        highlight = not silent and not self.skips_folder_highlight(key)
        while True:
            path, is_folder = child_of(folder.path, key)
            if not folder.has_loaded(path):
                return
            child = self._child(folder, path, ItemKind.FOLDER if is_folder else ItemKind.KEY)
            if not is_folder:
                self._apply_key(folder, entry=child, kv=kv, is_put=is_put, silent=silent)
                return
            if child is None:
                if is_put:
                    self._add(folder, TreeItem(ItemKind.FOLDER, path, folder), silent)
                return
            self._recount(child, kv, is_put, silent)
            if highlight and not child.expanded and child.highlight is ItemHighlight.NONE:
                self._mark(child, ItemHighlight.CHANGED)
            folder = child

    def _recount(self, folder: TreeItem, kv: KeyValue, is_put: bool, silent: bool) -> None:
        if silent or (is_put and kv.version > 1):
            return
        if folder.key_count is not None and kv.mod_revision > folder.count_revision:
            folder.key_count += _count_delta(kv)
            if folder.key_count <= 0:
                self._mark(folder, ItemHighlight.DELETED)
            elif folder.highlight is ItemHighlight.DELETED:
                folder.highlight = ItemHighlight.CHANGED
            self._notify_changed(folder)
        elif not is_put:
            folder.key_count = None  # count again, since it may be empty now

    def _apply_key(self, folder: TreeItem, entry: TreeItem | None, kv: KeyValue, is_put: bool, silent: bool) -> None:
        if entry is None:
            if is_put:
                self._add(folder, TreeItem(ItemKind.KEY, kv.key, folder, kv), silent)
            return
        if entry.kv is not None and entry.kv.mod_revision >= kv.mod_revision:
            return
        recreated = entry.highlight is ItemHighlight.DELETED
        entry.kv = kv
        if is_put:
            self._mark(entry, ItemHighlight.ADDED if recreated or kv.version == 1 else ItemHighlight.CHANGED, silent)
        elif silent:
            self._drop(entry)
        else:
            self._mark(entry, ItemHighlight.DELETED)

    def _add(self, folder: TreeItem, entry: TreeItem, silent: bool) -> None:
        children = folder.children
        assert children is not None
        children.insert(bisect_left(children, entry.rank, key=rank), entry)
        if folder.expanded and folder.is_visible():
            self._insert(bisect_left(self.rows, entry.rank, key=rank), [entry])
        self._mark(entry, ItemHighlight.ADDED, silent)

    def _drop(self, entry: TreeItem) -> None:
        if (folder := entry.parent) is None or folder.children is None:
            return
        index = bisect_left(folder.children, entry.rank, key=rank)
        if index < len(folder.children) and folder.children[index] is entry:
            self._drop_rows(entry)
            del folder.children[index]

    # ---- Highlights

    def _mark(self, entry: TreeItem, mark: ItemHighlight, silent: bool = False) -> None:
        if not silent:
            if entry.highlight is ItemHighlight.NONE:
                self._marked.append(entry)
            if not (mark is ItemHighlight.CHANGED and entry.highlight is ItemHighlight.ADDED):
                entry.highlight = mark
            entry.highlighted_until = time.monotonic() + HIGHLIGHT_SECONDS
        self._notify_changed(entry)

    def _notify_changed(self, entry: TreeItem | None) -> None:
        if (row := self.row_of(entry)) >= 0:
            self._listener.changed(row)

    def expire_highlights(self, now: float | None = None) -> bool:
        """Clear expired highlights and remove the rows of deleted keys. Return whether any highlights remain."""
        now = time.monotonic() if now is None else now
        expired = [entry for entry in self._marked if entry.highlighted_until <= now]
        if expired:
            self._marked = [entry for entry in self._marked if entry.highlighted_until > now]
        removed = [entry for entry in expired if entry.highlight is ItemHighlight.DELETED]
        for entry in expired:
            entry.highlight = ItemHighlight.NONE
            self._notify_changed(entry)
        self._drop_all(removed)
        return bool(self._marked)

    def _drop_all(self, removed: list[TreeItem]) -> None:
        """Remove many items, merging adjacent rows into one removal because each removal is O(rows)."""
        runs: list[list[int]] = []
        visible_items = [(row, entry) for entry in removed if (row := self.row_of(entry)) >= 0]
        for row, entry in sorted(visible_items, key=lambda pair: pair[0]):
            end = row + 1 + (sum(1 for _each in entry.visible_descendants()) if entry.expanded else 0)
            if runs and row <= runs[-1][1]:
                runs[-1][1] = max(end, runs[-1][1])
            else:
                runs.append([row, end])
        for first, end in reversed(runs):
            self._remove(first, end - first)
        removed_set = set(removed)
        for folder in {entry.parent for entry in removed}:
            if folder is not None and folder.children is not None:
                folder.children = [child for child in folder.children if child not in removed_set]


def _count_delta(kv: KeyValue) -> int:
    """Return an event's effect on the key count: +1, -1 or 0."""
    if kv.version == 0:  # deleted
        return -1
    return 1 if kv.version == 1 else 0
