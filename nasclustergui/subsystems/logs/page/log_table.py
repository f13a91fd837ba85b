"""The log table. It paints only the visible rows, and follows the end until the user scrolls up."""

from bisect import bisect_left
from collections.abc import Iterator
from typing import cast

from PySide6.QtCore import QModelIndex, QPersistentModelIndex, QRect, Signal
from PySide6.QtGui import (
    QContextMenuEvent,
    QGuiApplication,
    QKeyEvent,
    QKeySequence,
    QPainter,
    QPaintEvent,
    QResizeEvent,
)
from PySide6.QtWidgets import QAbstractItemView, QStyleOptionViewItem

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.logs.model import LogEntry
from nasclustergui.subsystems.logs.page.log_model import LogModel
from nasclustergui.subsystems.logs.page.rows import SOURCE, UNIT, column_headers, entry_cells, exported_row
from nasclustergui.subsystems.logs.read.formatting import format_entry
from nasclustergui.subsystems.logs.read.timeline import EntryKey
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.column_manager import ColumnManager, SampledRow
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.delegate import CellDelegate
from nasclustergui.ui.tables.flat_table import FlatTable
from nasclustergui.ui.tables.model import TreeModel
from nasclustergui.ui.tables.table_menu import TableMenu
from nasclustergui.ui.tables.tree import draw_placeholder
from nasclustergui.ui.theme import manager as theme

Index = QModelIndex | QPersistentModelIndex
_WIDTHS = (128, 84, 104, 150, 160, STRETCH)  # In pixels; the message column takes the rest
_OPTIONAL_COLUMNS = {SOURCE: 1000, UNIT: 820}  # Hidden while the table is narrower than this many pixels
_MESSAGE_SHARE = 0.55  # Of the width; optional columns give way to long messages


class LogDelegate(CellDelegate):
    """Paints the standard cells on top of the row's background."""

    def __init__(self, model: LogModel, view: LogTable) -> None:
        # the delegate only needs the model's cells
        super().__init__(cast(TreeModel, model), flat=True, parent=view)
        self._view = view

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        rect: QRect = option.rect
        selected = self._view.selectionModel().isRowSelected(index.row())
        self._view.paint_cell_background(painter, rect, index, selected=selected)
        super().paint(painter, option, index)


class LogTable(FlatTable):
    """The view of a `LogModel`.

    Signals:
        current_entry_changed: The current `LogEntry`, or None.
    """

    current_entry_changed = Signal(object)

    def __init__(self, model: LogModel) -> None:
        super().__init__()
        self.log_model = model
        self.placeholder = ""  # Shown while the text filter hides all entries
        self._at_end = True
        self._saved_keys: list[EntryKey | None] = [None, None]  # Of the top row and the current row
        self.setModel(model)
        self.setItemDelegate(LogDelegate(model, self))
        self.setAccessibleName(_("Log entries"))
        self.setSelectionMode(QAbstractItemView.SelectionMode.ExtendedSelection)
        self.setVerticalScrollMode(QAbstractItemView.ScrollMode.ScrollPerItem)
        model.rowsAboutToBeInserted.connect(self._before_insert)
        model.rowsInserted.connect(lambda _parent, _first, _last: self._after_insert())
        model.modelAboutToBeReset.connect(self._save_position)
        model.modelReset.connect(self._restore_position)
        headers = list(zip(column_headers(), _WIDTHS, strict=True))
        header = self.horizontalHeader()
        self.columns = ColumnManager(
            self, header, headers, sample_rows=self._sample_rows, hide_below_width=_OPTIONAL_COLUMNS
        )
        self.columns.stretch_width_fraction = _MESSAGE_SHARE
        self.table_menu = TableMenu(self, header, self.columns, export_rows=self._export_rows)
        self.restyle()

    # ---- Columns

    def _sample_rows(self) -> Iterator[SampledRow]:
        first = max(0, self.rowAt(0))
        for entry in self.log_model.visible_entries[first : first + self.height() // theme.size("row") + 1]:
            yield SampledRow(entry_cells(entry))

    def _export_rows(self) -> Iterator[Row]:
        return (exported_row(entry) for entry in tuple(self.log_model.visible_entries))

    def paintEvent(self, event: QPaintEvent) -> None:
        super().paintEvent(event)
        if self.placeholder and not self.log_model.visible_entries:
            draw_placeholder(self.viewport(), self.placeholder)

    def contextMenuEvent(self, event: QContextMenuEvent) -> None:
        self.table_menu.popup(event.globalPos())

    # ---- Keeping the scroll position

    @property
    def at_end(self) -> bool:
        bar = self.verticalScrollBar()
        return bar.value() >= bar.maximum()

    def _before_insert(self, _parent: object, first: int, last: int) -> None:
        self._at_end = self.at_end
        top = self.rowAt(0)
        self._shift = last - first + 1 if 0 <= first <= top and not self._at_end else 0

    def _after_insert(self) -> None:
        if self._at_end:
            self.scrollToBottom()
        elif self._shift:
            self.verticalScrollBar().setValue(self.verticalScrollBar().value() + self._shift)

    def _save_position(self) -> None:
        """Save the keys of the top row and the current row."""
        self._at_end = self.at_end
        keys = self.log_model.sort_keys
        rows = (self.rowAt(0), self.currentIndex().row())
        self._saved_keys = [keys[row] if 0 <= row < len(keys) else None for row in rows]

    def _restore_position(self) -> None:
        top, current = self._saved_keys
        keys = self.log_model.sort_keys
        if current is not None and (n := bisect_left(keys, current)) < len(keys) and keys[n] == current:
            self.setCurrentIndex(self.log_model.index(n, 0))
        else:
            self.current_entry_changed.emit(None)
        if self._at_end or top is None:
            self.scrollToBottom()
        else:
            self.verticalScrollBar().setValue(bisect_left(keys, top))

    def scroll_to_time(self, micros: int) -> None:
        """Scroll the first entry at or after this time to the top."""
        self.verticalScrollBar().setValue(bisect_left(self.log_model.sort_keys, EntryKey.lower_bound(micros)))

    # ---- Keyboard and mouse

    def selected_entries(self) -> list[LogEntry]:
        """Return the selected entries from top to bottom."""
        rows = sorted(index.row() for index in self.selectionModel().selectedRows())
        return [self.log_model.visible_entries[n] for n in rows]

    def copy_text(self) -> str:
        return "\n".join(format_entry(entry) for entry in self.selected_entries())

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.matches(QKeySequence.StandardKey.Copy):
            QGuiApplication.clipboard().setText(self.copy_text())
        else:
            super().keyPressEvent(event)

    def keyboardSearch(self, search: str) -> None:
        """Disable keyboard search, which would request the text of up to 50,000 rows."""

    def currentChanged(self, current: Index, previous: Index) -> None:
        super().currentChanged(current, previous)
        self.viewport().update()
        self.current_entry_changed.emit(self.log_model.entry(current))

    def resizeEvent(self, event: QResizeEvent) -> None:
        """Keep the end in view."""
        was_at_end = self.at_end
        super().resizeEvent(event)
        if was_at_end:
            self.scrollToBottom()
