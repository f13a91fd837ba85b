"""The table that displays the key tree. Only visible rows are processed."""

from collections.abc import Iterator
from typing import cast

from PySide6.QtCore import QItemSelectionModel, QModelIndex, QPersistentModelIndex, QPoint, QRect, Qt, Signal
from PySide6.QtGui import QContextMenuEvent, QGuiApplication, QKeyEvent, QKeySequence, QMouseEvent, QPainter
from PySide6.QtWidgets import QAbstractItemView, QStyleOptionViewItem, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.table_model import REVISION_COLUMN, KeyTableModel
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid
from nasclustergui.ui.tables.column_manager import ColumnManager, SampledRow
from nasclustergui.ui.tables.delegate import CellDelegate
from nasclustergui.ui.tables.flat_table import FlatTable
from nasclustergui.ui.tables.model import TreeModel
from nasclustergui.ui.tables.table_menu import TableMenu
from nasclustergui.ui.tables.tree import is_delete_key
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_expander

Index = QModelIndex | QPersistentModelIndex
_WIDTHS = (280, -1, 96)  # of the key, value and revision columns; -1 takes the remaining space
_OPTIONAL_COLUMNS = {REVISION_COLUMN: 760}  # column → table width below which it is hidden
_TINTS = {ItemHighlight.ADDED: "ok_bg", ItemHighlight.CHANGED: "warn_bg", ItemHighlight.DELETED: "critical_bg"}


class KeyDelegate(CellDelegate):
    """Paints the standard cells, plus the row's background, indentation and chevron."""

    def __init__(self, model: KeyTableModel, view: KeyTable) -> None:
        # the base class only calls `cell` on the model
        super().__init__(cast(TreeModel, model), flat=False, parent=view)
        self._key_model = model
        self._view = view

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        if (entry := self._key_model.entry(index)) is None:
            return
        rect = QRect(option.rect)
        selected = self._view.currentIndex().row() == index.row()
        self._view.paint_cell_background(painter, rect, index, selected=selected, tint=_TINTS.get(entry.highlight, ""))
        if index.column() == 0:
            rect.setLeft(rect.left() + self._view.indent(entry))
            if entry.is_folder:
                draw_expander(painter, rect, right=rect.left() - 2, is_expanded=entry.expanded)
            option.rect = rect
        super().paint(painter, option, index)


class KeyTable(FlatTable):
    """Displays a KeyTree. Folders expand on a chevron click, Enter, double click or Right. Signals carry a
    TreeItem.
    """

    current_changed = Signal(object)  # the current item, or None
    folder_toggled = Signal(object)  # a folder to expand or collapse
    key_activated = Signal(object)  # Enter or double click on a key
    retry_requested = Signal(object)  # a folder whose failed page should be loaded again
    delete_requested = Signal(object)
    menu_requested = Signal(object, QPoint)  # with the screen position
    visible_rows_changed = Signal()  # scrolled or resized

    def __init__(self, model: KeyTableModel, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.key_model = model
        self.setModel(model)
        self.setItemDelegate(KeyDelegate(model, self))
        self.setAccessibleName(_("{store} keys").format(store=model.store.kind.label))
        self.setSelectionMode(QAbstractItemView.SelectionMode.SingleSelection)
        self.setVerticalScrollMode(QAbstractItemView.ScrollMode.ScrollPerPixel)
        self.verticalScrollBar().valueChanged.connect(lambda _value: self.visible_rows_changed.emit())
        header = self.horizontalHeader()
        headers = list(zip(model.titles(), _WIDTHS, strict=True))
        self.columns = ColumnManager(
            self,
            header,
            headers,
            sample_rows=self._sample_rows,
            right_aligned=(REVISION_COLUMN,),
            hide_below_width=_OPTIONAL_COLUMNS,
        )
        self.table_menu = TableMenu(self, header, self.columns, export_rows=model.exported_rows)
        self.restyle()

    def title_indent(self) -> int:
        return theme.size("indent") - 6

    def _sample_rows(self) -> Iterator[SampledRow]:
        for entry in self.visible_items():
            yield SampledRow(self.key_model.cells(entry), self.indent(entry))

    def indent(self, entry: TreeItem) -> int:
        """Return the width in pixels to the left of the item's icon."""
        return theme.size("indent") * (entry.depth + 1)

    # ---- Selection and visible rows

    def current(self) -> TreeItem | None:
        return self.key_model.entry(self.currentIndex())

    def select(self, entry: TreeItem) -> bool:
        """Make the item current and scroll to it. Return False if it has no row."""
        row = self.key_model.tree.row_of(entry)
        if row < 0:
            return False
        index = self.key_model.index(row, 0)
        flags = QItemSelectionModel.SelectionFlag.ClearAndSelect | QItemSelectionModel.SelectionFlag.Rows
        self.selectionModel().setCurrentIndex(index, flags)
        self.scrollTo(index)
        return True

    def visible_items(self) -> list[TreeItem]:
        first = max(0, self.rowAt(0))
        last = self.rowAt(self.viewport().height() - 1)
        return self.key_model.tree.rows[first : (last if last >= 0 else len(self.key_model.tree.rows)) + 1]

    # ---- Keyboard and mouse

    def keyPressEvent(self, event: QKeyEvent) -> None:
        """Handle Right and Left (expand, collapse or move), Enter (open), Del (delete) and Ctrl+C (copy the key)."""
        if (entry := self.current()) is None or event.modifiers() & Qt.KeyboardModifier.AltModifier:
            super().keyPressEvent(event)
        elif event.matches(QKeySequence.StandardKey.Copy):
            QGuiApplication.clipboard().setText(decode_escaping_invalid(entry.path))
        elif event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter):
            self._activate(entry)
        elif is_delete_key(event) and entry.kind is not ItemKind.PLACEHOLDER:
            self.delete_requested.emit(entry)
        elif event.key() == Qt.Key.Key_Right and entry.is_folder:
            self._expand_or_enter(entry)
        elif event.key() == Qt.Key.Key_Left:
            self._collapse_or_leave(entry)
        else:
            super().keyPressEvent(event)

    def _expand_or_enter(self, entry: TreeItem) -> None:
        if not entry.expanded:
            self.folder_toggled.emit(entry)
        elif self.currentIndex().row() + 1 < len(self.key_model.tree.rows):
            self.select(self.key_model.tree.rows[self.currentIndex().row() + 1])

    def _collapse_or_leave(self, entry: TreeItem) -> None:
        if entry.is_folder and entry.expanded:
            self.folder_toggled.emit(entry)
        elif entry.parent is not None:
            self.select(entry.parent)

    def _activate(self, entry: TreeItem) -> None:
        if entry.is_folder:
            self.folder_toggled.emit(entry)
        elif entry.kind is ItemKind.KEY:
            self.key_activated.emit(entry)
        elif entry.parent is not None and entry.parent.error is not None:
            self.retry_requested.emit(entry.parent)

    def keyboardSearch(self, search: str) -> None:
        """Jump to the next nearby row that starts with the typed text. Qt's default would query all rows."""
        rows = self.key_model.tree.rows
        start = self.currentIndex().row() + 1
        needle = search.casefold()
        for row in (*range(start, min(len(rows), start + 5000)), *range(min(start, 5000))):
            if rows[row].name.casefold().lstrip("/").startswith(needle):
                self.select(rows[row])
                return

    def mousePressEvent(self, event: QMouseEvent) -> None:
        """Toggle a folder when its chevron is clicked."""
        index = self.indexAt(event.position().toPoint())
        entry = self.key_model.entry(index)
        super().mousePressEvent(event)
        if entry is None or event.button() is not Qt.MouseButton.LeftButton:
            return
        if entry.kind is ItemKind.PLACEHOLDER:
            self._activate(entry)
        elif entry.is_folder and index.column() == 0:
            right = self.columnViewportPosition(0) + self.indent(entry)
            if right - theme.size("indent") <= event.position().x() <= right:
                self.folder_toggled.emit(entry)

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Activate the item. On the chevron, treat it as another single click."""
        if (entry := self.key_model.entry(self.indexAt(event.position().toPoint()))) is None:
            return
        if event.position().x() <= self.columnViewportPosition(0) + self.indent(entry):
            self.mousePressEvent(event)
        else:
            self._activate(entry)

    def contextMenuEvent(self, event: QContextMenuEvent) -> None:
        """Request the menu for the row under the pointer, or for the current row if opened by keyboard."""
        by_keyboard = event.reason() is QContextMenuEvent.Reason.Keyboard
        index = self.currentIndex() if by_keyboard else self.indexAt(event.pos())
        if (entry := self.key_model.entry(index)) is None or entry.kind is ItemKind.PLACEHOLDER:
            return
        self.select(entry)
        below = self.viewport().mapToGlobal(self.visualRect(index).bottomLeft())
        self.menu_requested.emit(entry, below if by_keyboard else event.globalPos())

    def currentChanged(self, current: Index, previous: Index) -> None:
        super().currentChanged(current, previous)
        self.viewport().update()
        self.current_changed.emit(self.key_model.entry(current))

    def resizeEvent(self, event: object) -> None:
        super().resizeEvent(event)  # type: ignore[arg-type]  # a QResizeEvent
        self.visible_rows_changed.emit()
