"""The topology view: a column for each node, and a row for each object that spans nodes, such as a volume."""

from PySide6.QtCore import QEvent, QModelIndex, QPoint, QRect, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QContextMenuEvent, QKeyEvent, QMouseEvent, QPainter, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QAbstractItemView, QFrame, QHeaderView, QTableView

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.topology import NO_ATTENTION_STATES, Topology
from nasclustergui.core.topology_grid import RowKind, TopologyGrid, layer_key
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.topology.metrics import GridMetrics, compute_grid_metrics, max_columns, max_rows
from nasclustergui.ui.topology.model import (
    FIRST_DATA_ROW,
    FIRST_NODE_COLUMN,
    LABEL_COLUMN,
    NODE_ROW,
    RACK_ROW,
    Index,
    TopologyModel,
)
from nasclustergui.ui.topology.painter import CHEVRON_WIDTH, GridPainter

_ACTIVATE_KEYS = (Qt.Key.Key_Return, Qt.Key.Key_Enter, Qt.Key.Key_Space)
_EXPAND_KEYS: dict[int, bool] = {Qt.Key.Key_Plus: True, Qt.Key.Key_Equal: True, Qt.Key.Key_Minus: False}
_MAX_ANNOUNCED_PROBLEMS = 10
_Move = QAbstractItemView.CursorAction


class TopologyView(QTableView):
    """Shows a `Topology`. The nodes and the row labels stay in place while the rest scrolls.

    It is a table to the keyboard and to screen readers, but paints the visible rows itself. Enter and Space do what a
    click does, and + and − expand and collapse.

    Attributes:
        topology: The topology that is shown.

    Signals:
        node_opened: Carries the key of a node that was clicked.
        row_opened: Carries the action ID of a row that was clicked.
        nodes_picked: Carries the keys of the clicked node or of the clicked rack's nodes, while `set_picking` is on.
        menu_requested: Carries a node's key and the global position for its context menu.
    """

    node_opened = Signal(str)
    row_opened = Signal(str)
    nodes_picked = Signal(tuple)
    menu_requested = Signal(str, QPoint)

    def __init__(self) -> None:
        super().__init__()
        self.topology = Topology()
        self._model = TopologyModel(self)
        self._metrics = compute_grid_metrics(self._model.grid, 0, 0)
        self._expanded: dict[str, bool] = {}  # The user's choices, by the key of a rack, layer or object
        self._is_picking = False
        self._pointer: QPoint | None = None
        self._pressed_keys: tuple[str, str] | None = None
        self._is_using_keyboard = True
        self.setModel(self._model)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setSelectionMode(QAbstractItemView.SelectionMode.SingleSelection)
        self.setHorizontalScrollMode(QAbstractItemView.ScrollMode.ScrollPerPixel)
        self.setVerticalScrollMode(QAbstractItemView.ScrollMode.ScrollPerPixel)
        self.setTabKeyNavigation(False)
        self.setAutoScroll(False)
        self.setShowGrid(False)
        self.setMouseTracking(True)
        for header in (self.horizontalHeader(), self.verticalHeader()):
            header.hide()
            header.setMinimumSectionSize(0)
            header.setSectionResizeMode(QHeaderView.ResizeMode.Fixed)
        self._update_accessibility()

    @property
    def grid(self) -> TopologyGrid:
        """The columns and rows that are displayed."""
        return self._model.grid

    def show_topology(self, topology: Topology) -> None:
        """Show this topology, keeping the current cell, the scroll position and what the user has expanded."""
        before = self.topology
        self.topology = topology
        if _painted_parts(topology) == _painted_parts(before):
            self.grid.update_nodes(topology.nodes)
        else:
            self._arrange()
            self._update_accessibility()

    def set_picking(self, on: bool) -> None:
        """Turn picking mode on or off. In this mode a click picks a node or rack instead of opening it."""
        self._is_picking = on

    def set_expanded(self, key: str, is_expanded: bool) -> None:
        """Expand or collapse a rack, a layer or an object with several rows, until the user decides otherwise."""
        self._expanded[key] = is_expanded
        self._arrange()

    def find_cell(self, row_key: str, column_key: str = "") -> QModelIndex:
        """Return the index of a displayed cell. The rows "racks" and "nodes" are the header; "" is the label column."""
        model = self._model
        if row_key not in model.row_keys or column_key not in model.column_keys:
            return QModelIndex()
        return model.index(model.row_keys.index(row_key), model.column_keys.index(column_key))

    def restyle(self) -> None:
        self._arrange()

    def sizeHint(self) -> QSize:
        return QSize(theme.px(640), theme.px(360))

    def minimumSizeHint(self) -> QSize:
        return QSize(theme.px(240), theme.px(160))

    # ---- Layout

    def _arrange(self) -> None:
        # Space for the scroll bars is always reserved, so that their appearance does not change the layout.
        width = self.width() - self.verticalScrollBar().sizeHint().width()
        height = self.height() - self.horizontalScrollBar().sizeHint().height()
        current = self.currentIndex()
        current_keys = self._keys(current)
        current_column = self._model.column_at(current)
        top_row = self.rowAt(self._metrics.header_height)
        anchor = self._keys(self._model.index(top_row, LABEL_COLUMN)) if self.verticalOffset() else None
        anchor_y = self.rowViewportPosition(top_row)
        scroll = QPoint(self.horizontalOffset(), self.verticalOffset())
        grid = TopologyGrid(self.topology, max_columns(width), max_rows(height), self._expanded)
        was_reset = self._model.set_grid(grid)
        metrics = compute_grid_metrics(self.grid, width, height)
        if was_reset or metrics != self._metrics:
            self._apply_metrics(metrics)
            if anchor is not None and (index := self.find_cell(*anchor)).isValid():
                scroll.setY(self.verticalHeader().sectionPosition(index.row()) - anchor_y)
            self.horizontalScrollBar().setValue(scroll.x())
            self.verticalScrollBar().setValue(scroll.y())
        if was_reset and current_keys is not None:
            self._restore_current(*current_keys, current_column.rack.key if current_column else "", current.row())
        self.viewport().update()

    def _keys(self, index: Index) -> tuple[str, str] | None:
        if not index.isValid():
            return None
        return self._model.row_keys[index.row()], self._model.column_keys[index.column()]

    def _restore_current(self, row_key: str, column_key: str, rack_key: str, old_row: int) -> None:
        """Make the same cell current again, or the nearest one if it was collapsed, expanded or removed."""
        model = self._model
        row = model.row_keys.index(row_key) if row_key in model.row_keys else min(old_row, model.rowCount() - 1)
        if column_key in model.column_keys:
            column = model.column_keys.index(column_key)
        else:
            racks = (rack for rack in self.grid.racks if rack.key == rack_key)
            column = next((FIRST_NODE_COLUMN + rack.column_indexes[0] for rack in racks), LABEL_COLUMN)
        self.setCurrentIndex(model.index(row, column))

    def _apply_metrics(self, metrics: GridMetrics) -> None:
        self._metrics = metrics
        widths = [metrics.label_width] + [metrics.column_width] * len(self.grid.columns)
        heights = [metrics.rack_height, metrics.node_height]
        heights += [metrics.layer_height if row.kind is RowKind.LAYER else metrics.row_height for row in self.grid.rows]
        self.setRowHidden(RACK_ROW, not metrics.rack_height)
        # Every section is set, because a header keeps its sizes by position when the model is reset.
        for header, sizes in ((self.horizontalHeader(), widths), (self.verticalHeader(), heights)):
            for section, size in enumerate(sizes):
                header.resizeSection(section, size)
        self.updateGeometries()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._arrange()

    def indexAt(self, position: QPoint) -> QModelIndex:
        metrics = self._metrics
        column = LABEL_COLUMN if position.x() < metrics.label_width else self.columnAt(position.x())
        if position.y() >= metrics.header_height:
            return self._model.index(self.rowAt(position.y()), column)
        return self._model.index(RACK_ROW if position.y() < metrics.rack_height else NODE_ROW, column)

    def visualRect(self, index: Index) -> QRect:
        rect = super().visualRect(index)
        if index.column() == LABEL_COLUMN:
            rect.moveLeft(0)
        if index.row() in (RACK_ROW, NODE_ROW):
            rect.moveTop(self._metrics.rack_height if index.row() == NODE_ROW else 0)
        return rect

    def scrollTo(
        self, index: Index, hint: QAbstractItemView.ScrollHint = QAbstractItemView.ScrollHint.EnsureVisible
    ) -> None:
        """Scroll just far enough that the cell is not hidden by the edges, the nodes or the row labels."""
        rect = self.visualRect(index)
        if index.column() >= FIRST_NODE_COLUMN:
            distance = _scroll_distance(rect.x(), rect.width(), self._metrics.label_width, self.viewport().width())
            self.horizontalScrollBar().setValue(self.horizontalOffset() + distance)
        if index.row() >= FIRST_DATA_ROW:
            distance = _scroll_distance(rect.y(), rect.height(), self._metrics.header_height, self.viewport().height())
            self.verticalScrollBar().setValue(self.verticalOffset() + distance)

    def scrollContentsBy(self, dx: int, dy: int) -> None:
        super().scrollContentsBy(dx, dy)
        self.viewport().update()  # the nodes and the row labels do not move

    # ---- Painting

    def paintEvent(self, _event: QPaintEvent) -> None:
        metrics = self._metrics
        area = self.viewport().rect()
        painter = QPainter(self.viewport())
        painter.fillRect(area, theme.role_color("surface"))
        grid_painter = GridPainter(painter, metrics, left=metrics.label_width - self.horizontalOffset())
        first = self.horizontalOffset() // metrics.column_width
        fitting = (area.width() - metrics.label_width) // metrics.column_width + 2
        columns = range(first, min(first + fitting, len(self.grid.columns)))
        painter.setClipRect(area.adjusted(metrics.label_width, 0, 0, 0))
        self._paint_columns(grid_painter, columns)
        self._paint_rows(painter, grid_painter, columns)
        current = self.currentIndex()
        if self.hasFocus() and self._is_using_keyboard and current.isValid():
            left = metrics.label_width if current.column() >= FIRST_NODE_COLUMN else 0
            top = metrics.header_height if current.row() >= FIRST_DATA_ROW else 0
            painter.setClipRect(area.adjusted(left, top, 0, 0))
            grid_painter.draw_focus(self._target_rect(current, grid_painter))

    def _paint_columns(self, grid_painter: GridPainter, columns: range) -> None:
        height = self.viewport().height() - 4 if self.grid.rows else self._metrics.header_height
        racks = [rack for rack in self.grid.racks if rack.column_indexes.stop > columns.start]
        racks = [rack for rack in racks if rack.column_indexes.start < columns.stop]
        for rack in racks:
            grid_painter.draw_rack_background(rack, height)
        hovered = self._hovered()
        if hovered.row() in (RACK_ROW, NODE_ROW) and hovered.column() >= FIRST_NODE_COLUMN:
            highlight = self._target_rect(hovered, grid_painter)
            highlight.setBottom(height)
            grid_painter.draw_highlight(highlight)
        for index in columns:
            grid_painter.draw_guide(index, height)
            grid_painter.draw_node(index, self.grid.columns[index])
        for rack in racks if self._metrics.rack_height else ():
            grid_painter.draw_rack_title(rack)

    def _paint_rows(self, painter: QPainter, grid_painter: GridPainter, columns: range) -> None:
        metrics = self._metrics
        body = self.viewport().rect().adjusted(0, metrics.header_height, 0, 0)
        first = self.rowAt(body.top())
        last = self.rowAt(body.bottom())
        hovered_row = self._hovered().row()
        painter.setClipRect(body)
        if not self.grid.rows:
            text = _("Volumes, load balancers and other services appear here.")
            theme.draw_text(
                painter, body, text, color_role="text_muted", align=Qt.AlignmentFlag.AlignCenter, elide=True
            )
        if first < FIRST_DATA_ROW:
            return
        painter.fillRect(body.x(), body.y(), body.width(), 1, theme.role_color("line"))
        for index in range(first, self._model.rowCount() if last < 0 else last + 1):
            row = self.grid.rows[index - FIRST_DATA_ROW]
            rect = QRectF(0, self.rowViewportPosition(index), body.width(), self.rowHeight(index))
            painter.setClipRect(body)
            if index == hovered_row:
                grid_painter.draw_highlight(rect)
            if row.kind is RowKind.LAYER:
                painter.fillRect(QRectF(0, rect.y(), rect.width(), 1), theme.role_color("line"))
            grid_painter.draw_label(QRectF(0, rect.y(), metrics.label_width, rect.height()), row)
            painter.setClipRect(body.adjusted(metrics.label_width, 0, 0, 0))
            grid_painter.draw_members(rect, row, self.grid.members_by_column(index - FIRST_DATA_ROW), columns)

    def _target_rect(self, index: Index, grid_painter: GridPainter) -> QRectF:
        """Return the rectangle of a cell, or of the whole rack for a cell in the row of racks."""
        column = self._model.column_at(index)
        if index.row() == RACK_ROW and column is not None:
            return grid_painter.column_rect(column.rack.column_indexes, 0, self._metrics.rack_height)
        return QRectF(self.visualRect(index))

    # ---- Input

    def _hovered(self) -> QModelIndex:
        return QModelIndex() if self._pointer is None else self.indexAt(self._pointer)

    def _move_pointer(self, position: QPoint | None) -> None:
        before = self._hovered()
        self._pointer = position
        hovered = self._hovered()
        if hovered != before:
            is_clickable = hovered.row() >= FIRST_DATA_ROW or hovered.column() >= FIRST_NODE_COLUMN
            self.viewport().setCursor(Qt.CursorShape.PointingHandCursor if is_clickable else Qt.CursorShape.ArrowCursor)
            self.viewport().update()

    def viewportEvent(self, event: QEvent) -> bool:
        if event.type() == QEvent.Type.Leave:
            self._move_pointer(None)
        return super().viewportEvent(event)

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        self._move_pointer(event.position().toPoint())

    def mousePressEvent(self, event: QMouseEvent) -> None:
        index = self.indexAt(event.position().toPoint())
        self._is_using_keyboard = False
        self._pressed_keys = self._keys(index) if event.button() == Qt.MouseButton.LeftButton else None
        self.setCurrentIndex(index)
        self.viewport().update()

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        """Ignore the second click, which would undo the first or hit what has moved under the pointer."""

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        position = event.position().toPoint()
        index = self.indexAt(position)
        pressed_keys = self._pressed_keys
        self._pressed_keys = None
        if pressed_keys is None or pressed_keys != self._keys(index):
            return
        column = self._model.column_at(index)
        if index.row() == RACK_ROW and column is not None:
            rack_left = self.columnViewportPosition(FIRST_NODE_COLUMN + column.rack.column_indexes[0])
            if position.x() < max(rack_left, self._metrics.label_width) + theme.px(CHEVRON_WIDTH):
                self.set_expanded(column.rack.key, not column.rack.is_expanded)
                return
        self._activate(index)

    def _activate(self, index: Index) -> None:
        """Pick, open, expand or collapse what a cell shows."""
        row = self._model.row_at(index)
        column = self._model.column_at(index)
        if row is None and column is not None:
            rack = column.rack
            if index.row() == RACK_ROW and self._is_picking and rack.name:
                self.nodes_picked.emit(tuple(node.key for node in rack.nodes))
            elif index.row() == RACK_ROW or column.is_summary:
                self.set_expanded(rack.key, not rack.is_expanded)
            elif column.node.in_profile and self._is_picking:
                self.nodes_picked.emit((column.node.key,))
            elif column.node.in_profile:
                self.node_opened.emit(column.node.key)
        elif row is not None and row.toggle_key:
            self.set_expanded(row.toggle_key, not row.is_expanded)
        elif row is not None and self._is_picking and column is not None:
            self._activate(self._model.index(NODE_ROW, index.column()))
        elif row is not None and row.content.open_action_id:
            self.row_opened.emit(row.content.open_action_id)

    def contextMenuEvent(self, event: QContextMenuEvent) -> None:
        by_keyboard = event.reason() is QContextMenuEvent.Reason.Keyboard
        index = self.currentIndex() if by_keyboard else self.indexAt(event.pos())
        column = self._model.column_at(index)
        if column is not None and index.row() != RACK_ROW and not column.is_summary and column.node.in_profile:
            center = self.viewport().mapToGlobal(self.visualRect(index).center())
            self.menu_requested.emit(column.node.key, center if by_keyboard else event.globalPos())

    def keyPressEvent(self, event: QKeyEvent) -> None:
        self._is_using_keyboard = True
        current = self.currentIndex()
        if event.key() in _ACTIVATE_KEYS:
            self._activate(current)
        elif event.key() in _EXPAND_KEYS:
            row = self._model.row_at(current)
            column = self._model.column_at(current)
            if row is not None:
                self.set_expanded(row.toggle_key or layer_key(row.content.layer), _EXPAND_KEYS[event.key()])
            elif column is not None:
                self.set_expanded(column.rack.key, _EXPAND_KEYS[event.key()])
        else:
            super().keyPressEvent(event)
        if self.currentIndex() != current:
            self.scrollTo(self.currentIndex())
        self.viewport().update()

    def focusNextPrevChild(self, forward: bool) -> bool:
        self._is_using_keyboard = True  # show the focus when Tab leads back here
        return super().focusNextPrevChild(forward)

    def moveCursor(self, action: QAbstractItemView.CursorAction, modifiers: Qt.KeyboardModifier) -> QModelIndex:
        """Skip empty cells when moving sideways."""
        current = self.currentIndex()
        if not current.isValid():
            return self._model.index(NODE_ROW, FIRST_NODE_COLUMN)
        if action not in (_Move.MoveLeft, _Move.MoveRight):
            return super().moveCursor(action, modifiers)
        occupied = self._model.occupied_columns(current.row())
        if action is _Move.MoveRight:
            column = min((column for column in occupied if column > current.column()), default=current.column())
        else:
            column = max((column for column in occupied if column < current.column()), default=current.column())
        return self._model.index(current.row(), column)

    def _update_accessibility(self) -> None:
        """Summarize the size and the problems for screen readers."""
        nodes = [node for node in self.topology.nodes if node.in_profile]
        rack_count = len([group for group in self.topology.failure_domains() if group])
        count = ngettext("{n} node", "{n} nodes", len(nodes)).format(n=len(nodes))
        if rack_count:
            racks = ngettext("{n} rack", "{n} racks", rack_count).format(n=rack_count)
            name = _("Topology: {nodes} in {racks}").format(nodes=count, racks=racks)
        else:
            name = _("Topology: {nodes}").format(nodes=count)
        problems = [f"{node.name}: {node.status_text}" for node in nodes if node.state != "ok"]
        problems += [
            f"{row.name}: {row.status_text}" for row in self.topology.rows if row.state not in NO_ATTENTION_STATES
        ]
        description = summarize_names(problems, _MAX_ANNOUNCED_PROBLEMS) or _("All nodes are healthy")
        if (name, description) != (self.accessibleName(), self.accessibleDescription()):
            self.setAccessibleName(name)
            self.setAccessibleDescription(description)


def _painted_parts(topology: Topology) -> tuple[object, ...]:
    """Return the topology without the CPU usage, which changes all the time but appears only in tooltips."""
    return topology.rows, [{**vars(node), "cpu_percent": None} for node in topology.nodes]


def _scroll_distance(start: int, length: int, visible_start: int, visible_end: int) -> int:
    """Return how far to scroll along one axis to bring a span into the visible range."""
    return min(start - visible_start, max(start + length - visible_end, 0))
