"""The Qt model of the timeline entries that pass the filter."""

from bisect import bisect_left
from collections.abc import Callable, Iterable

from PySide6.QtCore import QAbstractTableModel, QModelIndex, QObject, QPersistentModelIndex, Qt

from nasclustergui.subsystems.logs.model import LogEntry, LogPage
from nasclustergui.subsystems.logs.page.rows import column_headers, describe_entry, entry_cell
from nasclustergui.subsystems.logs.read.timeline import EntryKey, LogTimeline, text_filter
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, cell_text

Index = QModelIndex | QPersistentModelIndex
_DISPLAY_ROLE = 0
_ALIGNMENT_ROLE = 7
_ACCESSIBLE_TEXT_ROLE = 11
_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
_ROOT = QModelIndex()
MAX_INSERTION_POINTS = 64  # with more insertion points than this, the model is reset instead


class LogModel(QAbstractTableModel):
    """Log entries in time order.

    Attributes:
        timeline: All entries.
        visible_entries: The visible entries.
        sort_keys: Their sort keys.
    """

    def __init__(self, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self.timeline = LogTimeline()
        self.sort_keys: list[EntryKey] = []
        self.visible_entries: list[LogEntry] = []
        self._headers = column_headers()
        self._match: Callable[[LogEntry], bool] = text_filter("", is_regex=False)

    # ---- Updates

    def restart(self, timeline: LogTimeline) -> None:
        self.timeline = timeline
        self.rebuild()

    def set_filter(self, match: Callable[[LogEntry], bool]) -> None:
        self._match = match
        self.rebuild()

    def rebuild(self) -> None:
        self.beginResetModel()
        first = self.timeline.first_visible_index
        match = self._match
        pairs = zip(self.timeline.sort_keys[first:], self.timeline.entries[first:], strict=True)
        visible = [(key, entry) for key, entry in pairs if match(entry)]
        self.sort_keys = [key for key, _entry in visible]
        self.visible_entries = [entry for _key, entry in visible]
        self.endResetModel()

    def add_pages(self, pages: Iterable[LogPage]) -> None:
        for page in pages:
            self.timeline.add_page(page)
        self.rebuild()

    def add_new_entries(self, entries: Iterable[LogEntry]) -> None:
        # `grown` are multi-line entries that have received further lines.
        fresh, grown = self.timeline.add_new_entries(entries)
        self._insert([(key, entry) for key, entry in fresh if self._is_visible(key, entry)])
        for key, entry in grown:
            row = bisect_left(self.sort_keys, key)
            if row < len(self.sort_keys) and self.sort_keys[row] == key:
                self.visible_entries[row] = entry
                self.dataChanged.emit(self.index(row, 0), self.index(row, len(self._headers) - 1))
            elif self._is_visible(key, entry):  # only its new lines match the filter
                self._insert([(key, entry)])
        if self.timeline.evict_oldest():
            self._remove_before(self.timeline.sort_keys[0])

    def _is_visible(self, key: EntryKey, entry: LogEntry) -> bool:
        since = self.timeline.complete_since_us
        return (since is None or key.timestamp_us >= since) and self._match(entry)

    def _insert(self, pairs: list[tuple[EntryKey, LogEntry]]) -> None:
        groups: dict[int, list[tuple[EntryKey, LogEntry]]] = {}  # by the row at which they are inserted
        for key, entry in pairs:
            groups.setdefault(bisect_left(self.sort_keys, key), []).append((key, entry))
        if len(groups) > MAX_INSERTION_POINTS:
            self.rebuild()
            return
        for row, group in reversed(groups.items()):
            self.beginInsertRows(QModelIndex(), row, row + len(group) - 1)
            self.sort_keys[row:row] = [key for key, _entry in group]
            self.visible_entries[row:row] = [entry for _key, entry in group]
            self.endInsertRows()

    def _remove_before(self, key: EntryKey) -> None:
        row = bisect_left(self.sort_keys, key)
        if row:
            self.beginRemoveRows(QModelIndex(), 0, row - 1)
            del self.sort_keys[:row], self.visible_entries[:row]
            self.endRemoveRows()

    # ---- Model interface

    def entry(self, index: Index) -> LogEntry | None:
        return self.visible_entries[index.row()] if 0 <= index.row() < len(self.visible_entries) else None

    def cell(self, index: Index) -> Cell:
        row = index.row()
        return (
            entry_cell(self.visible_entries[row], index.column(), self.sort_keys[row].timestamp_us)
            if 0 <= row < len(self.visible_entries)
            else EMPTY_CELL
        )

    def rowCount(self, parent: Index = _ROOT) -> int:
        return 0 if parent.isValid() else len(self.visible_entries)

    def columnCount(self, parent: Index = _ROOT) -> int:
        return 0 if parent.isValid() else len(self._headers)

    def data(self, index: Index, role: int = _DISPLAY_ROLE) -> object:
        entry = self.entry(index)
        if entry is None:
            return None
        if role == _DISPLAY_ROLE:
            return cell_text(self.cell(index))
        return describe_entry(entry) if role == _ACCESSIBLE_TEXT_ROLE and index.column() == 0 else None

    def headerData(self, section: int, orientation: Qt.Orientation, role: int = _DISPLAY_ROLE) -> object:
        if orientation is not Qt.Orientation.Horizontal:
            return None
        if role == _ALIGNMENT_ROLE:
            return _LEFT
        return self._headers[section] if role == _DISPLAY_ROLE and 0 <= section < len(self._headers) else None
