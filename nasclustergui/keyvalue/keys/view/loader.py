"""Loads the tree's pages, key counts and values as they scroll into view, and watches the keys for changes."""

import contextlib
from collections import deque
from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import QObject, Qt, QTimer, Signal

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keys import read, schema
from nasclustergui.keyvalue.keys.read import ChildrenPage
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.preview_cache import PreviewCache
from nasclustergui.keyvalue.keys.view.table import KeyTable
from nasclustergui.keyvalue.keys.view.tree import KeyTree
from nasclustergui.keyvalue.keyspace import KeyRange, KeySpace, ReadableRanges
from nasclustergui.keyvalue.section import AnyKeyReader
from nasclustergui.remote.keyvalue.store import Watch
from nasclustergui.remote.keyvalue.types import WatchEvent, WatchState, WatchStateKind
from nasclustergui.ui.timers import single_shot_timer

_DEBOUNCE_MS = 60  # debounce after scrolling
_ROWS_PER_SLICE = 2500  # rows inserted into the tree at a time
_COUNTS_PER_REQUEST = 24  # folders per request; each count scans an index


class KeyTreeLoader(QObject):
    """Loads the key tree on demand, after first reading which key ranges the user may read."""

    ranges_read = Signal()
    failed = Signal(object)
    loaded = Signal()
    page_failed = Signal()

    def __init__(self, reader: AnyKeyReader, tree: KeyTree, table: KeyTable, previews: PreviewCache) -> None:
        super().__init__(table)
        self._reader = reader
        self._tree = tree
        self._table = table
        self._previews = previews
        self.readable_ranges: ReadableRanges | None = None
        self._reading_ranges = self._counting = False
        self._generation = 0  # counts the restarts, so that late replies for an earlier tree are ignored
        self._timer = single_shot_timer(self, _DEBOUNCE_MS, self._load_visible)
        table.visible_rows_changed.connect(self.load_visible_soon)
        previews.changed.connect(table.viewport().update)
        previews.changed.connect(self.load_visible_soon)

    def load_visible_soon(self) -> None:
        """Schedule loading whatever is visible and still unknown."""
        if not self._timer.isActive():
            self._timer.start()

    def restart(self) -> None:
        """Clear the tree and load the first rows."""
        if self._reading_ranges:
            return
        self._reading_ranges = True
        self._reader.read(self, lambda store, job: store.readable_ranges(job), self._on_ranges, self._on_ranges_failed)

    def _on_ranges(self, readable: ReadableRanges) -> None:
        self._reading_ranges = False
        self._generation += 1
        self.readable_ranges = readable
        self._tree.clear()
        self._previews.clear()
        self.ranges_read.emit()
        self.load(self._tree.root)

    def _on_ranges_failed(self, error: NasError) -> None:
        self._reading_ranges = False
        self.failed.emit(error)

    def load(self, folder: TreeItem) -> None:
        """Load the folder's next page, unless one is loading or there is none."""
        if self.readable_ranges is None or folder.loading or folder.next_page_start is None:
            return
        self._read(folder, folder.next_page_start, 1 if folder.children is None else read.MAX_PAGE_SIZE)

    def reload(self, folder: TreeItem) -> None:
        """Reload the part of the folder that has been loaded."""
        if self.readable_ranges is not None and folder.children is not None and not folder.loading:
            self._read(folder, folder.path, max(read.FIRST_PAGE_SIZE, len(folder.children)))

    def _read(self, folder: TreeItem, start: bytes, min_entries: int) -> None:
        assert self.readable_ranges is not None
        prefix = folder.path
        spans = self.readable_ranges.ranges
        self._tree.set_loading(folder, loading=True)
        done, failed = (
            partial(callback, folder, self._generation) for callback in (self._on_page, self._on_page_failed)
        )
        self._reader.read(
            self,
            lambda store, job: read.read_children(store, prefix, spans, job, start=start, min_entries=min_entries),
            done,
            failed,
        )

    def _on_page(self, folder: TreeItem, generation: int, page: ChildrenPage) -> None:
        """Insert the page in slices, since 25,000 rows at once would freeze the UI noticeably."""
        if generation != self._generation:
            return
        first, rest = page.split(_ROWS_PER_SLICE)
        if not self._tree.apply_page(folder, first):  # the page predates a gap in the watch, so read it again
            self._read(folder, page.start, max(read.FIRST_PAGE_SIZE, len(page.children)))
            return
        if folder is self._tree.root:
            # Preload the time zones. This reads many files, so do it in a worker thread and after the first rows.
            self._reader.read(self, lambda _store, _job: schema.time_zones(), lambda _found: None, lambda _error: None)
        if rest is not None:
            folder.loading = True
            QTimer.singleShot(0, self, partial(self._on_page, folder, generation, rest))
        self.loaded.emit()
        self.load_visible_soon()

    def _on_page_failed(self, folder: TreeItem, generation: int, error: NasError) -> None:
        if generation == self._generation:
            self._tree.set_error(folder, error)
            if folder is self._tree.root and folder.children is None:
                self.failed.emit(error)
            self.page_failed.emit()

    # ---- Visible rows

    def _load_visible(self) -> None:
        self._table.columns.measure()
        visible = self._table.visible_items()
        for entry in visible:
            if entry.kind is ItemKind.PLACEHOLDER and entry.parent is not None and entry.parent.error is None:
                self.load(entry.parent)
        self._count([entry.path for entry in visible if entry.is_folder and entry.key_count is None])
        if not any(entry.parent is not None and entry.parent.loading for entry in visible):  # names come first
            self._previews.request(
                entry.kv for entry in visible if entry.kv and entry.highlight is not ItemHighlight.DELETED
            )

    def _count(self, prefixes: list[bytes]) -> None:
        if self._counting or self.readable_ranges is None or not prefixes:
            return
        self._counting = True
        batch = prefixes[:_COUNTS_PER_REQUEST]
        spans = self.readable_ranges.ranges
        done = partial(self._on_counts, self._generation)
        self._reader.read(
            self, lambda store, job: read.count_prefixes(store, batch, spans, job), done, self._on_counts_failed
        )

    def _on_counts(self, generation: int, counts: dict[bytes, tuple[int, int]]) -> None:
        self._counting = False
        if generation == self._generation:
            self._tree.set_counts(counts)
            self.load_visible_soon()

    def _on_counts_failed(self, _error: NasError) -> None:
        self._counting = False  # retried when the visible rows change


_EVENTS_PER_BATCH = 200  # events delivered before returning to the event loop
_RETRY_MS = 3000  # after a watch failed to start

_Origin = tuple[int, int]  # (generation, index of the key range)
_Message = tuple[_Origin, "tuple[WatchEvent, ...] | WatchState"]


class KeyWatcher(QObject):
    """Watches key ranges between `start` and `stop`. A restart resumes where it stopped, so no change is missed."""

    events_received = Signal(object)  # a tuple of WatchEvents, in order and each only once
    events_missed = Signal(object)  # the revision up to which changes were compacted (too large for Qt's int)
    state_changed = Signal()  # disconnected or live again
    _arrived = Signal()

    def __init__(self, reader: AnyKeyReader, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self._reader = reader
        self._ranges: tuple[KeyRange, ...] = ()
        self._next_revisions: list[int] = []
        self._watches: list[Watch] = []
        self._generation = 0  # messages from an earlier `start` are ignored
        self._messages: deque[_Message] = deque()
        self._partly_delivered = False  # part of the first message has been delivered
        self._connected: set[int] = set()
        self._disconnected: dict[int, str] = {}
        self.last_contact = 0.0  # Unix time of the last message from the store
        # the time of last contact while disconnected, else 0.0
        self.disconnected_since = 0.0
        self.error = ""
        self._arrived.connect(self._on_arrived, Qt.ConnectionType.QueuedConnection)

    def set_ranges(self, spans: Sequence[KeyRange], revision: int) -> None:
        """Set the ranges to watch after the given revision. Takes effect at the next `start`."""
        self.stop()
        self._ranges = tuple(spans)
        self._next_revisions = [revision + 1] * len(spans)
        self._messages.clear()
        self.last_contact = wall_time()

    @property
    def is_connected(self) -> bool:
        """Whether all watches are connected."""
        return len(self._connected) == len(self._ranges) > 0 and not self._disconnected

    def restart_if_ended(self) -> None:
        """Restart watches that ended because the client was closed for a new login."""
        if any(watch.ended for watch in self._watches):
            self._mark_disconnected(_("the connection was closed"))
            self.start()

    def start(self) -> None:
        """Start watching from the last delivered revision."""
        self.stop()
        if self._ranges:
            self._generation += 1
            generation = self._generation
            parts = tuple(enumerate(zip(self._ranges, self._next_revisions, strict=True)))

            def begin(store: KeySpace, _job: Job) -> list[Watch]:
                posts = [partial(self.post, (generation, range_index)) for range_index, _part in parts]
                return [
                    store.watch_range(span, posts[range_index], posts[range_index], start)
                    for range_index, (span, start) in parts
                ]

            self._reader.read(self, begin, partial(self._on_started, generation), partial(self._on_failed, generation))

    def stop(self) -> None:
        """Stop the watches without blocking. Undelivered events are received again after the next `start`."""
        if self._partly_delivered:  # a message must be delivered completely
            self._deliver(len(self._messages[0][1]))  # type: ignore[arg-type]  # never a WatchState
        self._generation += 1
        self._disconnected.clear()
        self._connected.clear()
        self._messages.clear()
        for watch in self._watches:
            watch.stop()
        self._watches = []

    def _on_started(self, generation: int, watches: list[Watch]) -> None:
        if generation != self._generation:
            for watch in watches:
                watch.stop()
            return
        self._watches = watches

    def _on_failed(self, generation: int, error: NasError) -> None:
        if generation == self._generation:
            self._mark_disconnected(str(error))
            QTimer.singleShot(_RETRY_MS, self, lambda: self.start() if generation == self._generation else None)

    def post(self, origin: _Origin, message: tuple[WatchEvent, ...] | WatchState) -> None:
        """Queue a message. Called from a watch's thread."""
        self._messages.append((origin, message))
        with contextlib.suppress(RuntimeError):  # the Qt object has been deleted
            self._arrived.emit()

    def _on_arrived(self) -> None:
        budget = _EVENTS_PER_BATCH
        while self._messages and budget > 0:
            (generation, range_index), message = self._messages[0]
            if generation != self._generation:
                self._messages.popleft()
                continue
            if not isinstance(message, WatchState) or message.kind is not WatchStateKind.LOST:
                self.last_contact = wall_time()
            if isinstance(message, WatchState):
                self._messages.popleft()
                self._handle_state(range_index, message)
            else:
                budget -= self._deliver(budget)
        if self._messages:
            self._arrived.emit()

    def _deliver(self, limit: int) -> int:
        """Deliver up to `limit` events of the first message, which may hold 100,000 after a prefix was deleted."""
        (generation, range_index), message = self._messages.popleft()
        assert not isinstance(message, WatchState)
        batch = message[:limit]
        rest = message[limit:]
        self._partly_delivered = bool(rest)
        if rest:
            self._messages.appendleft(((generation, range_index), rest))
        else:
            self._next_revisions[range_index] = batch[-1].kv.mod_revision + 1
        self.events_received.emit(batch)
        return len(batch)

    def _handle_state(self, range_index: int, state: WatchState) -> None:
        if state.kind is WatchStateKind.LOST:
            self._disconnected[range_index] = state.error
            self._mark_disconnected(state.error)
            return
        if state.kind is WatchStateKind.COMPACTED:
            self._next_revisions[range_index] = state.revision + 1
            self.events_missed.emit(state.revision)
            return
        self._connected.add(range_index)
        self._disconnected.pop(range_index, None)
        if self.is_connected:
            self.disconnected_since = 0.0
            self.error = ""
            self.state_changed.emit()

    def _mark_disconnected(self, reason: str) -> None:
        self.error = reason
        if not self.disconnected_since:
            self.disconnected_since = self.last_contact or wall_time()
        self.state_changed.emit()
