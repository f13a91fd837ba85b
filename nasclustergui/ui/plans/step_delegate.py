"""Lays out and draws the rows of a plan's step list."""

from dataclasses import dataclass, field
from functools import lru_cache

from PySide6.QtCore import QPointF, QRectF, QSize, Qt
from PySide6.QtGui import QPainter, QTextLayout, QTextOption
from PySide6.QtWidgets import QListView, QStyle, QStyledItemDelegate, QStyleOptionViewItem

from nasclustergui.core.plan import Risk
from nasclustergui.ui.plans.step_model import (
    RISK_STATE,
    Index,
    ListRow,
    StepModel,
    StepPosition,
    risk_label,
    undo_label,
)
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_box
from nasclustergui.ui.widgets.parts import badge_width, draw_badge

# In pixels, before text scaling
ROW_HEIGHT = 32
LINE_HEIGHT = 17
NUMBER_WIDTH = 44
GROUP_INDENT = 16
ICON_SIZE = 14
MARGIN = 12
PROMPT_WIDTH = 26

_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight
_WRAPPED = Qt.AlignmentFlag.AlignVCenter | Qt.TextFlag.TextWordWrap
_LINE_SEPARATOR = "\u2028"  # The only line break that QTextLayout knows


@dataclass
class RowGeometry:
    """Where the parts of a row are. The parts of the command are empty while it is collapsed."""

    height: float
    title: QRectF
    command: QRectF = field(default_factory=QRectF)
    copy_icon: QRectF = field(default_factory=QRectF)
    link: QRectF = field(default_factory=QRectF)
    undo: QRectF = field(default_factory=QRectF)
    text: QTextLayout | None = None


class StepDelegate(QStyledItemDelegate):
    """Draws a summary line, and below it the command if the step is expanded."""

    def __init__(self, view: QListView, model: StepModel) -> None:
        super().__init__(view)
        self._view = view
        self._model = model
        self._lay_out = lru_cache(64)(_command_layout)  # A script can have hundreds of lines

    def geometry(self, row: ListRow, top: float = 0.0) -> RowGeometry:
        right = self._view.viewport().width() - MARGIN
        left = self._indent(row) + theme.px(ICON_SIZE + NUMBER_WIDTH)
        width = max(right - left - self._trailing_width(row), 60.0)
        title_height = _wrapped_height(self._model.title(row), self._title_style(row), width)
        height = max(theme.px(ROW_HEIGHT), title_height + theme.px(12))
        result = RowGeometry(height=height, title=QRectF(left, top, width, height))
        if isinstance(row, StepPosition) and self._model.is_expanded(row):
            self._add_command(result, row, left=self._indent(row) + theme.px(ICON_SIZE) + 6, right=right)
        return result

    def _add_command(self, result: RowGeometry, position: int, left: float, right: float) -> None:
        top = result.title.bottom()
        icon = theme.px(ICON_SIZE)
        first_line_height = theme.px(LINE_HEIGHT + 12)
        result.copy_icon = QRectF(right - icon - 10, top + (first_line_height - icon) / 2, icon, icon)
        link = self._model.link_text(position)
        link_width = theme.text_width(link, "caption") + 12 if link else 0
        result.link = QRectF(result.copy_icon.x() - link_width - 10, top, link_width, first_line_height)
        text_left = left + theme.px(PROMPT_WIDTH)
        result.text = self._lay_out(
            self._model.command_text(position),
            max(result.link.x() - text_left, 40.0),
            max(right - 10 - text_left, 40.0),
        )
        text_height = result.text.lineCount() * theme.px(LINE_HEIGHT)
        result.command = QRectF(left, top, right - left, text_height + theme.px(12))
        undo = undo_label(self._model.steps[position])
        undo_height = _wrapped_height(undo, "caption", right - left) + 4 if undo else 0
        result.undo = QRectF(left, result.command.bottom(), right - left, undo_height)
        result.height += result.command.height() + undo_height + theme.px(8)

    def _indent(self, row: ListRow) -> float:
        return MARGIN + (theme.px(GROUP_INDENT) if isinstance(row, StepPosition) and self._model.is_grouped(row) else 0)

    def _risk(self, row: ListRow) -> Risk:
        return self._model.steps[row].risk if isinstance(row, StepPosition) else Risk.SAFE

    def _title_style(self, row: ListRow) -> str:
        return "body" if self._risk(row) is Risk.SAFE else "strong"

    def _location(self, row: ListRow) -> str:
        return self._model.steps[row].location if isinstance(row, StepPosition) else ""

    def _trailing_width(self, row: ListRow) -> float:
        """Return the width of the risk badge and the location at the end of the summary line."""
        risk = self._risk(row)
        badge = 0 if risk is Risk.SAFE else badge_width(risk_label(risk)) + 10
        return badge + theme.text_width(self._location(row), "caption") + 10

    def sizeHint(self, _option: QStyleOptionViewItem, index: Index) -> QSize:
        return QSize(100, round(self.geometry(self._model.rows[index.row()]).height))

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        row = self._model.rows[index.row()]
        rect = QRectF(option.rect)
        geometry = self.geometry(row, rect.y())
        painter.save()
        if option.state & QStyle.StateFlag.State_MouseOver:
            painter.fillRect(
                QRectF(rect.x(), rect.y(), rect.width(), geometry.title.height()), theme.role_color("hover")
            )
        if option.state & QStyle.StateFlag.State_HasFocus:
            painter.fillRect(QRectF(rect.x(), rect.y(), 3, rect.height()), theme.role_color("accent"))
        self._draw_summary(painter, row, geometry.title, right=rect.right() - MARGIN)
        if isinstance(row, StepPosition):
            self._draw_command(painter, row, geometry)
        if index.row():
            painter.fillRect(QRectF(rect.x(), rect.y(), rect.width(), 1), theme.role_color("line"))
        painter.restore()

    def _draw_summary(self, painter: QPainter, row: ListRow, title: QRectF, right: float) -> None:
        icon = theme.px(ICON_SIZE)
        middle = title.center().y()
        chevron = "chevron-down" if self._model.is_expanded(row) else "chevron-right"
        left = self._indent(row)
        theme.draw_icon(
            painter, name=chevron, color=theme.role_color("text_muted"), x=left, y=middle - icon / 2, size=icon
        )
        number = str(row + 1) if isinstance(row, StepPosition) else f"{row.start + 1}–{row.stop}"
        number_rect = QRectF(left + icon, title.y(), theme.px(NUMBER_WIDTH), title.height())
        theme.draw_text(
            painter, number_rect, number, "caption", "text_muted", align=Qt.AlignmentFlag.AlignCenter, elide=True
        )
        role = "text_muted" if self._model.is_bookkeeping(row) else "text"
        theme.draw_text(painter, title, self._model.title(row), self._title_style(row), role, align=_WRAPPED)
        trailing = QRectF(title.right(), title.y(), right - title.right(), title.height())
        theme.draw_text(painter, trailing, self._location(row), "caption", "text_secondary", align=_ALIGN_RIGHT)
        if (risk := self._risk(row)) is not Risk.SAFE:
            draw_badge(painter, x=trailing.x() + 10, center_y=middle, state=RISK_STATE[risk], label=risk_label(risk))

    def _draw_command(self, painter: QPainter, position: int, geometry: RowGeometry) -> None:
        if geometry.text is None:
            return
        box = geometry.command
        draw_box(painter, box, radius=6, fill="inset", border="line")
        top = box.y() + theme.px(6)
        self._draw_prompts(painter, geometry.text, QPointF(box.x() + 10, top))
        painter.setPen(theme.role_color("text"))
        origin = QPointF(box.x() + theme.px(PROMPT_WIDTH), top)
        geometry.text.draw(painter, origin, [], QRectF(self._view.viewport().rect()))
        link = self._model.link_text(position)
        theme.draw_text(painter, geometry.link, link, "caption", "accent_text", align=_ALIGN_RIGHT)
        copy = geometry.copy_icon
        color = theme.role_color("text_muted")
        theme.draw_icon(painter, name="copy", color=color, x=copy.x(), y=copy.y(), size=int(copy.width()))
        undo = undo_label(self._model.steps[position])
        theme.draw_text(painter, geometry.undo, undo, "caption", "text_muted", align=_WRAPPED)

    def _draw_prompts(self, painter: QPainter, text: QTextLayout, origin: QPointF) -> None:
        """Draw the prompts as a shell does: "$" before the command and ">" after each real line break.

        Lines that are only wrapped get none, so that the two cannot be confused.
        """
        height = theme.px(LINE_HEIGHT)
        utf16 = text.text().encode("utf-16-le", "surrogatepass")  # Qt counts positions in these units
        separator = _LINE_SEPARATOR.encode("utf-16-le")
        first = max(0, int(-origin.y() // height))
        last = min(text.lineCount(), first + self._view.viewport().height() // height + 2)
        for number in range(first, last):
            if number == 0 or utf16.endswith(separator, 0, 2 * text.lineAt(number).textStart()):
                rect = QRectF(origin.x(), origin.y() + number * height, theme.px(PROMPT_WIDTH), height)
                theme.draw_text(painter, rect, ">" if number else "$", "mono", "text_muted")


def _wrapped_height(text: str, style: str, width: float) -> float:
    return theme.font_metrics(style).boundingRect(QRectF(0, 0, width, 0), _WRAPPED, text).height()


def _command_layout(command: str, first_line_width: float, width: float) -> QTextLayout:
    option = QTextOption()
    option.setWrapMode(QTextOption.WrapMode.WrapAtWordBoundaryOrAnywhere)
    layout = QTextLayout(command.replace("\n", _LINE_SEPARATOR), theme.font("mono"))
    layout.setTextOption(option)
    height = theme.px(LINE_HEIGHT)
    layout.beginLayout()
    while (line := layout.createLine()).isValid():
        line.setLineWidth(width if layout.lineCount() > 1 else first_line_width)
        line.setPosition(QPointF(0, (layout.lineCount() - 1) * height + (height - line.height()) / 2))
    layout.endLayout()
    return layout
