"""The delegate that paints table and tree cells directly from `Cell`."""

from collections.abc import Callable
from functools import lru_cache
from textwrap import fill

from PySide6.QtCore import QEvent, QModelIndex, QPersistentModelIndex, QRectF, QSize, Qt
from PySide6.QtGui import QColor, QHelpEvent, QPainter
from PySide6.QtWidgets import QAbstractItemView, QStyledItemDelegate, QStyleOptionViewItem, QToolTip, QTreeView, QWidget

from nasclustergui.core.units import NBSP
from nasclustergui.ui.charts.sparkline import draw_sparkline
from nasclustergui.ui.tables.cell import Cell, CellKind, cell_text
from nasclustergui.ui.tables.model import TreeModel
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import draw_icon, font, font_metrics, px, role_color
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import badge_width, draw_badge
from nasclustergui.ui.widgets.card import draw_meter

Index = QModelIndex | QPersistentModelIndex

# Combined once, because each operation on a Python enum takes 10 µs
_ALIGN_VCENTER = Qt.AlignmentFlag.AlignVCenter
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight
_ELIDE_RIGHT = Qt.TextElideMode.ElideRight
_ELIDE_MIDDLE = Qt.TextElideMode.ElideMiddle
_UNTINTED_STATES = (DisplayState.OK, DisplayState.STOPPED)  # Drawn without a tint, so that problems stand out
_WARNING_STATES = (DisplayState.WARNING, DisplayState.CRITICAL)  # Meters in these states get an icon next to the bar
_METER_WIDTH = 64
_PROGRESS_WIDTH = 60
_SPARKLINE_NUMBER_WIDTH = 52
_TIP_CHARACTERS = 90


class CellDelegate(QStyledItemDelegate):
    """A single delegate for all columns."""

    def __init__(self, model: TreeModel, flat: bool, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self._model = model
        self._flat = flat
        self._painters: dict[CellKind, Callable[[QPainter, QRectF, Cell, QColor, bool], None]] = {
            CellKind.NAME: self._paint_name,
            CellKind.STATE: self._paint_state,
            CellKind.NUMBER: self._paint_number,
            CellKind.MONO: self._paint_mono,
            CellKind.METER: self._paint_meter,
            CellKind.PROGRESS: self._paint_progress,
            CellKind.SPARKLINE: self._paint_sparkline,
        }

    def sizeHint(self, _option: QStyleOptionViewItem, _index: Index) -> QSize:
        return QSize(10, theme.size("row"))

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        """Paint a cell. The view has already painted the row's background."""
        cell = self._model.cell(index)
        if not cell.text and not cell.icon:
            return
        painter.save()
        text_color = role_color("text_muted") if cell.stale else role_color(cell.color_role or "text")
        draw = self._painters.get(cell.kind, self._paint_text)
        draw(painter, QRectF(option.rect), cell, text_color, index.column() == 0)
        painter.restore()

    def _paint_text(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, _first: bool) -> None:
        color = text_color if cell.color_role or cell.stale else role_color("text_secondary")
        space = rect.adjusted(10, 0, -10, 0)
        used = _draw_line(
            painter, rect=space, text=cell.text, style="body", color=color, elide_middle=cell.kind == CellKind.ELIDED
        )
        if cell.secondary_text:
            _draw_line(
                painter,
                rect=space.adjusted(used + 8, 0, 0, 0),
                text=cell.secondary_text,
                style="caption",
                color=role_color("text_muted"),
            )

    def _paint_name(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, first: bool) -> None:
        x = rect.x() + (4 if first and not self._flat else 10)
        if cell.icon:
            icon_size = px(16)
            color = (
                theme.state_color(cell.state)
                if cell.state
                else role_color("text_muted" if cell.stale else "text_secondary")
            )
            draw_icon(painter, name=cell.icon, color=color, x=x, y=rect.center().y() - icon_size / 2, size=icon_size)
            x += icon_size + 8
        space = QRectF(x, rect.y(), rect.right() - x - 8, rect.height())
        used = _draw_line(
            painter, rect=space, text=cell.text, style="strong" if cell.bold else "body", color=text_color
        )
        if cell.secondary_text:
            _draw_line(
                painter,
                rect=space.adjusted(used + 8, 0, 2, 0),
                text=cell.secondary_text,
                style="caption",
                color=role_color("text_muted"),
            )

    def _paint_state(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, first: bool) -> None:
        if not cell.state:
            self._paint_text(painter, rect, cell, text_color, first)
            return
        width = draw_badge(
            painter,
            x=rect.x() + 10,
            center_y=rect.center().y(),
            state=DisplayState.STALE if cell.stale and cell.state == DisplayState.OK else cell.state,
            label=cell.text,
            tinted_background=cell.state not in _UNTINTED_STATES,
        )
        if cell.secondary_text:
            _draw_line(
                painter,
                rect=rect.adjusted(width + 16, 0, -6, 0),
                text=cell.secondary_text,
                style="caption",
                color=role_color("text_muted"),
            )

    def _paint_number(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, _first: bool) -> None:
        painter.setFont(font("body", tabular_digits=True))
        painter.setPen(text_color)
        painter.drawText(rect.adjusted(10, 0, -10, 0), _ALIGN_RIGHT, cell.text)

    def _paint_sparkline(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, first: bool) -> None:
        self._paint_number(painter, rect, cell, text_color, first)
        chart = rect.adjusted(10, 5, -px(_SPARKLINE_NUMBER_WIDTH) - 16, -6)
        if chart.width() > 18:
            draw_sparkline(painter, chart, cell.points, cell.stale)

    def _paint_mono(self, painter: QPainter, rect: QRectF, cell: Cell, _text_color: QColor, _first: bool) -> None:
        _draw_line(
            painter,
            rect=rect.adjusted(10, 0, -10, 0),
            text=cell.text,
            style="mono",
            color=role_color("text_muted" if cell.stale else "text_secondary"),
        )

    def _paint_meter(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, _first: bool) -> None:
        x = rect.x() + 10
        width = rect.width() - 20
        center_y = rect.center().y()
        number = font_metrics("body", tabular_digits=True).horizontalAdvance("100" + NBSP + "%")
        painter.setFont(font("body", tabular_digits=True))
        painter.setPen(text_color)
        painter.drawText(QRectF(x, rect.y(), number, rect.height()), _ALIGN_RIGHT, cell.text)
        bar = min(float(px(_METER_WIDTH)), width - number - 8)
        x += number + 8
        if cell.state in _WARNING_STATES and not cell.stale:  # Never rely on colour alone
            icon_size = px(14)
            bar -= icon_size + 6
            name, sign = theme.STATE_ICON_AND_COLOR[cell.state]
            draw_icon(painter, name, color=role_color(sign), x=x + bar + 6, y=center_y - icon_size / 2, size=icon_size)
        if bar > 18:
            role = "unknown" if cell.stale else cell.state or "accent"
            thickness = theme.size("meter")
            draw_meter(
                painter,
                rect=QRectF(x, center_y - thickness / 2 + 0.5, bar, thickness),
                value=cell.bar_fraction,
                color_role=role,
                stale=cell.stale,
            )

    def _paint_progress(self, painter: QPainter, rect: QRectF, cell: Cell, text_color: QColor, _first: bool) -> None:
        # The same length in every row, for comparison
        bar = float(px(_PROGRESS_WIDTH))
        thickness = theme.size("meter")
        y = rect.center().y() - thickness / 2 + 0.5
        draw_meter(
            painter,
            rect=QRectF(rect.x() + 10, y, bar, thickness),
            value=cell.bar_fraction,
            color_role=cell.state or "busy",
            stale=cell.stale,
        )
        _draw_line(
            painter,
            rect=rect.adjusted(bar + 20, 0, -10, 0),
            text=cell.text,
            style="body",
            color=text_color,
            tabular=True,
        )

    def helpEvent(self, event: QHelpEvent, view: QAbstractItemView, option: QStyleOptionViewItem, index: Index) -> bool:
        """Show the cell's tooltip or its elided text; in the first column, add the values of hidden columns."""
        if event.type() != QEvent.Type.ToolTip or not index.isValid():
            return super().helpEvent(event, view, option, index)
        text = "\n".join(fill(line, _TIP_CHARACTERS) for line in self._tip_lines(view, option, index))
        if text:
            QToolTip.showText(event.globalPos(), text, view)
        else:
            QToolTip.hideText()
        return True

    def _tip_lines(self, view: QAbstractItemView, option: QStyleOptionViewItem, index: Index) -> list[str]:
        cell = self._model.cell(index)
        lines = [cell.tip] if cell.tip else []
        if not lines and needed_width(cell) > option.rect.width():
            lines.append(cell_text(cell))
        if isinstance(view, QTreeView) and index.column() == 0 and (row := self._model.row(index)) is not None:
            for column, (title, other) in enumerate(zip(self._model.titles(), row.cells, strict=False)):
                if view.isColumnHidden(column) and (text := cell_text(other)):
                    lines.append(f"{title}: {text}")
        return lines


def _draw_line(
    painter: QPainter,
    rect: QRectF,
    text: str,
    style: str,
    color: QColor,
    tabular: bool = False,
    elide_middle: bool = False,
) -> float:
    """Draw one elided line and return its width."""
    shown, width = _elide(
        text, style, tabular, elide_middle or style == "mono", int(rect.width()), theme.text_scale_factor()
    )
    painter.setFont(font(style, tabular))
    painter.setPen(color)
    painter.drawText(rect, _ALIGN_VCENTER, shown)
    return width


@lru_cache(maxsize=4096)
def _elide(text: str, style: str, tabular: bool, middle: bool, width: int, _scale: float) -> tuple[str, float]:
    """Return the elided text and its width. Cached, because rows are repainted with the same texts."""
    measure = font_metrics(style, tabular)
    shown = measure.elidedText(text, _ELIDE_MIDDLE if middle else _ELIDE_RIGHT, width)
    return shown, measure.horizontalAdvance(shown)


def needed_width(cell: Cell) -> float:
    """Return the width at which nothing in the cell is cut off."""
    return _measure(cell, theme.text_scale_factor())


def essential_width(cell: Cell) -> float:
    """Return the width of what cannot be shortened: a number, or a status without its secondary text."""
    if cell.kind == CellKind.NUMBER or (cell.kind == CellKind.STATE and cell.state):
        return needed_width(cell._replace(secondary_text="") if cell.secondary_text else cell)
    return 0.0


@lru_cache(maxsize=4096)
def _measure(cell: Cell, _scale: float) -> float:
    secondary_width = font_metrics("caption").horizontalAdvance(cell.secondary_text) + 8 if cell.secondary_text else 0.0
    if cell.kind == CellKind.STATE:
        return badge_width(cell.text) + secondary_width + 18
    if cell.kind == CellKind.NAME:
        style = "strong" if cell.bold else "body"
        return (
            font_metrics(style).horizontalAdvance(cell.text) + secondary_width + (px(16) + 8 if cell.icon else 0) + 18
        )
    if cell.kind == CellKind.PROGRESS:
        return font_metrics("body", tabular_digits=True).horizontalAdvance(cell.text) + px(_PROGRESS_WIDTH) + 30
    if cell.kind == CellKind.METER:
        return 0.0
    if cell.kind == CellKind.NUMBER:
        return font_metrics("body", tabular_digits=True).horizontalAdvance(cell.text) + 21
    if cell.kind == CellKind.MONO:
        return font_metrics("mono").horizontalAdvance(cell.text) + 20
    return font_metrics("body").horizontalAdvance(cell.text) + secondary_width + 20
