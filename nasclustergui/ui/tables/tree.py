"""The application's table and tree view, with keyed rows and custom-painted cells."""

import sys
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache

from PySide6.QtCore import (
    QDeadlineTimer,
    QEvent,
    QItemSelectionModel,
    QModelIndex,
    QPersistentModelIndex,
    QPoint,
    QRect,
    QSize,
    Qt,
    Signal,
)
from PySide6.QtGui import (
    QAction,
    QContextMenuEvent,
    QEnterEvent,
    QGuiApplication,
    QKeyEvent,
    QKeySequence,
    QPainter,
    QPaintEvent,
    QResizeEvent,
    QShowEvent,
)
from PySide6.QtWidgets import QAbstractItemView, QFrame, QMenu, QStyleOptionViewItem, QTreeView, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.status_feed import StatusFeed, connect_to_feed
from nasclustergui.ui.tables.cell import NUMERIC_KINDS, Row, cell_text
from nasclustergui.ui.tables.column_manager import ColumnManager, SampledRow
from nasclustergui.ui.tables.delegate import CellDelegate
from nasclustergui.ui.tables.model import TreeModel
from nasclustergui.ui.tables.row_status import with_object_status
from nasclustergui.ui.tables.table_menu import TableMenu
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import role_color
from nasclustergui.ui.theme.shapes import draw_expander
from nasclustergui.ui.theme.style import use_fusion
from nasclustergui.ui.timers import single_shot_timer

Index = QModelIndex | QPersistentModelIndex
_SAMPLED_ROWS = 60  # Measured for the column widths, besides the visible ones
_MIN_VISIBLE_ROWS = 2
_MEASURE_DELAY_MS = 400  # For tables with more rows than that
_MEASURE_INTERVAL_MS = 2000  # Frequent updates of such a table are measured at most this often
_SelectionMode = QAbstractItemView.SelectionMode


class Tree(QTreeView):
    """A table or tree of keyed rows. Signals carry the row's key, or "" for none.

    Attributes:
        headers: The title and suggested width of each column.
        opens_details: Whether `row_activated` opens a detail page. The context menu then starts with Open.
        is_updating: Whether the rows are being replaced, during which the selection must be left alone.
        object_path_of: Returns the path of a row's object, or "". If set, each row shows the status of its object.
        source_rows: The rows as they were passed to `update_rows`.
        columns: Sizes the columns and remembers the user's choices.
        table_menu: The menu for columns, sorting and export.

    Signals:
        current_row_changed: Another row became current.
        row_activated: Enter or a double click.
        delete_requested: The Del key, and on macOS also Backspace.
        properties_requested: Alt+Enter.
        key_selected: `select_key` is about to select a row.
        rows_updated: `update_rows` has been called. Carries nothing.
    """

    current_row_changed = Signal(str)
    row_activated = Signal(str)
    delete_requested = Signal(str)
    properties_requested = Signal(str)
    key_selected = Signal(str)
    rows_updated = Signal()

    def __init__(
        self,
        headers: Sequence[tuple[str, int]],
        right_aligned: Iterable[int] = (),
        flat: bool = False,
        hide_below_width: Mapping[int, int] | None = None,
        accessible_name: str = "",
        sort_by_severity: bool = True,
        multi_select: bool = False,
        parent: QWidget | None = None,
    ) -> None:
        """Create the view.

        The columns share the width according to their content. If it does not fit, columns are hidden: first those in
        `hide_below_width`, then from the right. Their values appear in the tooltip.

        Args:
            headers: (title, suggested width) of each column. The main text column has a negative width.
            right_aligned: The right-aligned columns.
            flat: Whether the rows have no children.
            hide_below_width: Maps each optional column to the view width that it needs; the highest is hidden first.
            accessible_name: The accessible name. The user's choice of columns is remembered under it.
            sort_by_severity: Whether the rows are sorted by severity by default.
            multi_select: Whether several rows can be selected.
            parent: The parent widget.
        """
        super().__init__(parent)
        # A Python style would be called several times per row, so the view uses the native Fusion style. Only its
        # header and scroll bars keep the application's style.
        use_fusion(self)
        self.right_aligned = frozenset(right_aligned)
        self.headers = tuple(headers)
        self.opens_details = False
        self.is_updating = False
        self.object_path_of: Callable[[Row], str] | None = None
        self.source_rows: Sequence[Row] = ()
        self._status_feed: StatusFeed | None = None
        self._flat = flat
        self._configure(multi_select)  # Before there is a model, or each setting would trigger a layout
        self._placeholder = ""
        self._no_match_text = ""
        self._hovered_id = 0
        self._build_menu: Callable[[Row], QMenu | None] | None = None
        self._expanded_before_filter: set[str] | None = None
        self._model = TreeModel([title for title, _width in headers], self.right_aligned, sort_by_severity, self)
        self._model.set_visible_ids_source(self._visible_rows)
        self._rects_before_reorder: dict[int, QRect] = {}  # The visible rows before a reordering
        self._model.reordering.connect(self._on_reordering)
        self.setModel(self._model)
        self.setItemDelegate(CellDelegate(self._model, flat=flat, parent=self))
        self.setAccessibleName(accessible_name)
        self._configure_header()
        self.columns = ColumnManager(
            view=self,
            header=self.header(),
            headers=headers,
            sample_rows=self._sample_rows,
            right_aligned=self.right_aligned,
            hide_below_width=hide_below_width,
        )
        self.table_menu = TableMenu(self, self.header(), self.columns, export_rows=self._model.visible_rows)
        self._measure_timer = single_shot_timer(self, _MEASURE_DELAY_MS, self._measure_columns)
        self._measure_cooldown = QDeadlineTimer()
        self.expanded.connect(lambda _index: self._measure_timer.start(0))
        self.verticalScrollBar().valueChanged.connect(lambda _value: self._schedule_measuring())
        self.entered.connect(lambda index: self._set_hover(index.internalId()))
        self.doubleClicked.connect(lambda index: self.row_activated.emit(self._model.key(index)))
        self.restyle()

    def _configure(self, multi_select: bool) -> None:
        self.setUniformRowHeights(True)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setRootIsDecorated(not self._flat)
        self.setMouseTracking(True)
        self.setExpandsOnDoubleClick(False)
        self.setSelectionBehavior(QAbstractItemView.SelectionBehavior.SelectRows)
        self.setSelectionMode(_SelectionMode.ExtendedSelection if multi_select else _SelectionMode.SingleSelection)
        self.setEditTriggers(QAbstractItemView.EditTrigger.NoEditTriggers)
        self.setVerticalScrollMode(QAbstractItemView.ScrollMode.ScrollPerPixel)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setTabKeyNavigation(False)

    def _configure_header(self) -> None:
        header = self.header()
        header.setStretchLastSection(False)
        header.setSectionsMovable(False)
        header.setSectionsClickable(True)
        header.sectionClicked.connect(self._on_header_clicked)

    def restyle(self) -> None:
        self.setIndentation(theme.size("indent"))
        indent = 0 if self._flat else theme.size("indent") - 6
        self.columns.restyle(title_indent=indent)
        self.scheduleDelayedItemsLayout()

    # ---- Rows

    def update_rows(self, rows: Sequence[Row]) -> None:
        """Show these rows, updating only what changed."""
        self.source_rows = rows
        rows = self._rows_with_statuses()
        was_empty = not self._model.item_count()
        self.is_updating = True
        try:
            self._model.update(rows)
        finally:
            self.is_updating = False
        for key in self._model.take_keys_to_expand():
            index = self._model.find(key)
            if index.isValid():
                self.setExpanded(index, True)
        if self.isVisible() and (was_empty or self._model.item_count() <= _SAMPLED_ROWS):
            self.columns.measure()
        else:
            self._schedule_measuring(max(_MEASURE_DELAY_MS, self._measure_cooldown.remainingTime()))
        self.rows_updated.emit()

    def _rows_with_statuses(self) -> Sequence[Row]:
        if self.object_path_of is None:
            return self.source_rows
        feed = self._status_feed = self._status_feed or connect_to_feed(self, self._update_statuses)
        if feed is None or not feed.statuses.faults:
            return self.source_rows
        return [with_object_status(row, self.object_path_of, feed.statuses) for row in self.source_rows]

    def _update_statuses(self) -> None:
        if self.source_rows and not self.is_updating:
            self.update_rows(self.source_rows)

    @property
    def tree_model(self) -> TreeModel:
        return self._model

    def current_row(self) -> Row | None:
        """Return the row that has the keyboard focus."""
        return self._model.row(self.currentIndex())

    def current_item[Item](self, kind: type[Item]) -> Item | None:
        """Return the data of the current row, if it is of this type."""
        row = self.current_row()
        return row.data if row is not None and isinstance(row.data, kind) else None

    def current_key(self) -> str:
        return self._model.key(self.currentIndex())

    def selected_rows(self) -> list[Row]:
        """Return the selected rows from top to bottom."""
        indexes = sorted(self.selectionModel().selectedRows(), key=lambda index: self.visualRect(index).top())
        return [row for index in indexes if (row := self._model.row(index)) is not None]

    def select_key(self, key: str, scroll: bool = True) -> bool:
        """Make a row current, expanding its ancestors. Return False if there is no such row."""
        index = self._model.find(key)
        if not index.isValid():
            return False
        self.key_selected.emit(key)
        ancestor = index.parent()
        while ancestor.isValid():
            self.expand(ancestor)
            ancestor = ancestor.parent()
        index = self._model.find(key)  # Expanding may have made the page update its rows
        self.setCurrentIndex(index)
        if scroll:
            self.scrollTo(index)
        return True

    def expanded_row_count(self, limit: int) -> int:
        """Return the number of rows that can be reached by scrolling, counting no further than `limit`."""
        count = 0
        index = self._model.index(0, 0)
        while index.isValid() and count < limit:
            count += 1
            index = self.indexBelow(index)
        return count

    def expand_key(self, key: str, expanded: bool = True) -> None:
        self.setExpanded(self._model.find(key), expanded)

    def set_filter(self, text: str) -> None:
        """Show only matching rows, expanded. Clearing the filter restores the previous expansion."""
        if not text.strip() and self._expanded_before_filter is None:
            return
        if text.strip() and self._expanded_before_filter is None:
            self._expanded_before_filter = self._expanded_keys()
        self._model.set_filter(text)
        self._no_match_text = no_match_text(text)
        self.viewport().update()
        self._schedule_measuring()
        if text.strip():
            self.expandAll()
        elif self._expanded_before_filter is not None:
            self.collapseAll()
            for key in self._expanded_before_filter:
                self.expand_key(key)
            self._expanded_before_filter = None
            self.scrollTo(self.currentIndex())

    def set_placeholder(self, text: str) -> None:
        """Set the text that is shown while there are no rows and no filter."""
        if text != self._placeholder:
            self._placeholder = text
            self.viewport().update()

    def placeholder(self) -> str:
        """Return the text that is shown in place of rows, or "" if there are rows."""
        return "" if self._model.visible_row_count() else self._no_match_text or self._placeholder

    def _expanded_keys(self) -> set[str]:
        result = set()
        pending = [QModelIndex()]
        while pending:
            parent = pending.pop()
            for row_index in range(self._model.rowCount(parent)):
                index = self._model.index(row_index, 0, parent)
                if self.isExpanded(index):
                    result.add(self._model.key(index))
                    pending.append(index)
        return result

    def set_context_menu_factory(self, build: Callable[[Row], QMenu | None]) -> None:
        """Set the function that builds a row's context menu each time it is opened."""
        self._build_menu = build

    def set_width(self, column: int, width: int) -> None:
        """Change a column's suggested width, in pixels before text scaling; see `state_column_width`."""
        self.columns.suggest_width(column, width)

    def selection_as_text(self) -> str:
        """Return the visible columns of the selected rows as tab-separated text."""
        columns = list(filter(self.columns.is_shown, range(self._model.columnCount())))
        lines = (
            [cell_text(row.cells[column_index]) for column_index in columns if column_index < len(row.cells)]
            for row in self.selected_rows()
        )
        return "\n".join("\t".join(line) for line in lines)

    # ---- Columns

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self.object_path_of is not None and self._status_feed is None:
            self._update_statuses()
        self.columns.on_shown()

    def minimumSizeHint(self) -> QSize:
        """Leave room for some rows at every text size. Qt's own minimum can be filled by the header."""
        height = theme.size("header") + _MIN_VISIBLE_ROWS * theme.size("row")
        return QSize(super().minimumSizeHint().width(), height)

    def resizeEvent(self, event: QResizeEvent) -> None:
        self.columns.fit()
        super().resizeEvent(event)

    def _schedule_measuring(self, delay_ms: int = _MEASURE_DELAY_MS) -> None:
        is_due_sooner = self._measure_timer.isActive() and self._measure_timer.remainingTime() <= delay_ms
        if self.isVisible() and not is_due_sooner:
            self._measure_timer.start(delay_ms)

    def _measure_columns(self) -> None:
        self.columns.measure()
        self._measure_cooldown.setRemainingTime(_MEASURE_INTERVAL_MS)

    def _sample_rows(self) -> Iterator[SampledRow]:
        visible_ids = self._visible_rows() if self._model.item_count() > _SAMPLED_ROWS else ()
        step = 0 if self._flat else self.indentation()
        is_expanded = cache(lambda key: self.isExpanded(self._model.find(key)))
        for item in self._model.sample_items(_SAMPLED_ROWS, visible_ids):
            ancestors = item.ancestors()
            is_folded = not all(is_expanded(ancestor.key) for ancestor in ancestors)
            yield SampledRow(item.row.cells, indent=step * (len(ancestors) + 1), is_folded=is_folded)

    def _is_numeric(self, column: int) -> bool:
        cells = (
            cell for item in self._model.sample_items(_SAMPLED_ROWS) for cell in item.row.cells[column : column + 1]
        )
        return column in self.right_aligned or any(cell.kind in NUMERIC_KINDS for cell in cells)

    def _on_header_clicked(self, column: int) -> None:
        """Cycle through sorting by the column (numbers largest first), the reverse, and the default order."""
        sorted_column, descending = self._model.sorted_by()
        descending_first = self._is_numeric(column)
        if sorted_column != column:
            self._sort(column, descending_first)
        elif descending == descending_first:
            self._sort(column, not descending_first)
        else:
            self._model.restore_default_order()
            self.header().setSortIndicatorShown(False)

    def _sort(self, column: int, descending: bool) -> None:
        self._model.sort_by(column, descending)
        order = Qt.SortOrder.DescendingOrder if descending else Qt.SortOrder.AscendingOrder
        self.header().setSortIndicator(column, order)
        self.header().setSortIndicatorShown(True)

    # ---- Keyboard and mouse

    def keyPressEvent(self, event: QKeyEvent) -> None:
        """Handle Ctrl+C (copy), Enter (open), Alt+Enter (properties) and Del (delete)."""
        key = self.current_key()
        if event.matches(QKeySequence.StandardKey.Copy):
            QGuiApplication.clipboard().setText(self.selection_as_text())
        elif event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter) and key:
            alt = event.modifiers() & Qt.KeyboardModifier.AltModifier
            (self.properties_requested if alt else self.row_activated).emit(key)
        elif is_delete_key(event) and key:
            self.delete_requested.emit(key)
        else:
            super().keyPressEvent(event)

    def contextMenuEvent(self, event: QContextMenuEvent) -> None:
        """Open the context menu of the row under the pointer, or of the current row if triggered by the keyboard."""
        by_key = event.reason() == QContextMenuEvent.Reason.Keyboard
        index = self.currentIndex() if by_key else self.indexAt(event.pos())
        row = self._model.row(index)
        position = self.viewport().mapToGlobal(self.visualRect(index).bottomLeft()) if by_key else event.globalPos()
        menu = None
        if row is not None and (self._build_menu is not None or self.opens_details):
            self._make_current(index.siblingAtColumn(0))
            menu = self._row_menu(row)
        if menu is None:
            self.table_menu.popup(position)
            return
        self.table_menu.add_to(menu)
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        menu.popup(position)

    def _row_menu(self, row: Row) -> QMenu | None:
        menu = self._build_menu(row) if self._build_menu is not None else None
        if not self.opens_details:
            return menu
        menu = menu or QMenu(self)
        entries = menu.actions()
        if all(entry.text() != _("Open") for entry in entries):
            open_entry = QAction(theme.icon("arrow-right", "text_secondary"), _("Open"), menu)
            open_entry.triggered.connect(lambda: self.row_activated.emit(row.key))
            if entries:
                menu.insertAction(entries[0], open_entry)
            else:
                menu.addAction(open_entry)
        return menu

    def _make_current(self, index: QModelIndex) -> None:
        """Make a row current. If it is one of several selected rows, they all stay selected."""
        selection = self.selectionModel()
        flags = QItemSelectionModel.SelectionFlag
        command = flags.NoUpdate if selection.isSelected(index) else flags.ClearAndSelect | flags.Rows
        selection.setCurrentIndex(index, command)

    def currentChanged(self, current: Index, previous: Index) -> None:
        super().currentChanged(current, previous)
        key = self._model.key(current)
        if key != self._model.key(previous):
            self.current_row_changed.emit(key)

    def enterEvent(self, event: QEnterEvent) -> None:
        self._model.set_sorting_suspended(True)
        super().enterEvent(event)

    def leaveEvent(self, event: QEvent) -> None:
        self._model.set_sorting_suspended(False)
        self._set_hover(0)
        super().leaveEvent(event)

    def _set_hover(self, row_id: int) -> None:
        if row_id != self._hovered_id:
            self._hovered_id = row_id
            self.viewport().update()

    # ---- Painting

    def _visible_rows(self) -> dict[int, QRect]:
        """Return the internal ID of each visible row, mapped to the rectangle of its first cell."""
        result: dict[int, QRect] = {}
        index = self.indexAt(QPoint(0, 0))
        bottom = self.viewport().height()
        while index.isValid() and (rect := self.visualRect(index)).top() < bottom:
            result[index.internalId()] = rect
            index = self.indexBelow(index)
        return result

    def _on_reordering(self, is_starting: bool) -> None:
        """Repaint only the rows that a reordering moves. Qt would repaint the whole view and its header."""
        self.executeDelayedItemsLayout()  # Earlier pending layout changes still get a full repaint
        self.header().length()  # Forces the header to lay out its columns
        if is_starting:
            self._rects_before_reorder = self._visible_rows()
        # The header hides its hidden columns again and reports that as resizing, which would repaint the view later
        self.header().blockSignals(is_starting)
        for part in (self.viewport(), self.header().viewport()):
            # setUpdatesEnabled() would repaint everything
            part.setAttribute(Qt.WidgetAttribute.WA_UpdatesDisabled, is_starting)
        if not is_starting:
            for row, rect in self._visible_rows().items():
                if self._rects_before_reorder.get(row) != rect:
                    self.viewport().update(0, rect.top(), self.viewport().width(), rect.height())

    def paintEvent(self, event: QPaintEvent) -> None:
        """Paint the region's bounding rectangle if that is smaller, as Qt paints each of its parts at full width."""
        bounds = event.rect()
        parts = iter(event.region())  # type: ignore[call-overload]  # Missing from the stubs
        area_of_parts = self.viewport().width() * sum(part.height() for part in parts)
        super().paintEvent(QPaintEvent(bounds) if bounds.width() * bounds.height() < area_of_parts else event)
        if text := self.placeholder():
            draw_placeholder(self.viewport(), text)

    def drawRow(self, painter: QPainter, options: QStyleOptionViewItem, index: Index) -> None:
        rect: QRect = options.rect
        selected = self.selectionModel().isSelected(index)
        if selected:
            painter.fillRect(rect, role_color("selected"))
        elif self._hovered_id and index.internalId() == self._hovered_id:
            painter.fillRect(rect, role_color("hover"))
        super().drawRow(painter, options, index)
        painter.fillRect(QRect(rect.left(), rect.bottom(), rect.width(), 1), role_color("line"))
        if selected:
            bar = QRect(rect.left(), rect.top(), 3, rect.height())
            painter.fillRect(bar, role_color("accent" if self.hasFocus() else "control"))

    def drawBranches(self, painter: QPainter, rect: QRect, index: Index) -> None:
        if self._model.hasChildren(index):
            draw_expander(painter, rect, right=rect.right() + 1, is_expanded=self.isExpanded(index))


def is_delete_key(event: QKeyEvent) -> bool:
    """Return whether the key deletes a row. The key that a Mac labels "delete" is Backspace."""
    return event.key() == Qt.Key.Key_Delete or (sys.platform == "darwin" and event.key() == Qt.Key.Key_Backspace)


def no_match_text(filter_text: str) -> str:
    """Return the placeholder for a table whose rows are all hidden by this filter; "" if there is no filter."""
    return _("No row matches “{text}”.").format(text=filter_text.strip()) if filter_text.strip() else ""


def draw_placeholder(viewport: QWidget, text: str) -> None:
    """Draw a line of text at the top of a table without rows."""
    rect = QRect(12, 0, viewport.width() - 24, min(viewport.height(), 3 * theme.size("row")))
    elided = theme.font_metrics("body").elidedText(text, Qt.TextElideMode.ElideMiddle, rect.width())
    theme.draw_text(QPainter(viewport), rect, elided, color_role="text_secondary", align=Qt.AlignmentFlag.AlignCenter)


def state_column_width(texts: Iterable[str], secondary_text: str = "") -> int:
    """Return the width of a status column for the longest of these texts plus `secondary_text`, at 100 % text size."""
    width = max(theme.text_width(text, "label") for text in texts)
    width += theme.text_width(secondary_text, "caption") + 8 if secondary_text else 0
    # The badge's padding and icon, and the cell's margins
    return round(width / theme.text_scale_factor()) + 14 + 17 + 20
