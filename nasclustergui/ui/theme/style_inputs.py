"""Drawing of input fields, combo boxes, spin boxes, check boxes and radio buttons."""

from collections.abc import Callable

from PySide6.QtCore import QRect, QRectF, Qt
from PySide6.QtGui import QPainter
from PySide6.QtWidgets import (
    QAbstractSpinBox,
    QComboBox,
    QStyle,
    QStyleOption,
    QStyleOptionComboBox,
    QStyleOptionSpinBox,
    QWidget,
)

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, draw_round_rect, role_color
from nasclustergui.ui.theme.shapes import draw_box

_State = QStyle.StateFlag
_ALIGN_VCENTER = Qt.AlignmentFlag.AlignVCenter


def is_inner_edit(widget: QWidget | None) -> bool:
    """Return whether this is the line edit inside a combo box or spin box, which draws the outline itself."""
    return widget is not None and isinstance(widget.parentWidget(), (QComboBox, QAbstractSpinBox))


def draw_line_edit(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Draw a field's outline, 2 px wide while it has the focus or is invalid. The property "bare" turns it off."""
    if is_inner_edit(widget) or (widget is not None and widget.property("bare")):
        return
    draw_field(option, painter, widget)


def draw_field(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the background and outline that all inputs share."""
    enabled = bool(option.state & _State.State_Enabled)
    focus = bool(option.state & _State.State_HasFocus) and enabled
    is_invalid = widget is not None and bool(widget.property("invalid"))
    if is_invalid:
        line = "critical"
    elif focus:
        line = "accent"
    else:
        line = "control" if enabled else "line"
    read_only = widget is not None and bool(widget.property("readOnly"))
    fill = "surface" if enabled and not read_only else "inset"
    draw_box(
        painter,
        QRectF(option.rect),
        RADIUS["control"],
        fill=fill,
        border=line,
        border_width=2.0 if focus or is_invalid else 1.0,
    )


def draw_combo_box(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    draw_field(option, painter, widget)
    side = theme.px(14)
    color = role_color("text_secondary" if option.state & _State.State_Enabled else "disabled")
    theme.draw_icon(
        painter,
        name="chevron-down",
        color=color,
        x=option.rect.right() - side - 8,
        y=option.rect.center().y() - side // 2,
        size=side,
    )


def draw_combo_label(option: QStyleOptionComboBox, painter: QPainter, widget: QWidget | None) -> None:
    if option.editable:
        return
    x = 10
    side = theme.px(16)
    if not option.currentIcon.isNull():
        option.currentIcon.paint(painter, QRect(option.rect.x() + x, option.rect.center().y() - side // 2, side, side))
        x += side + 6
    painter.setFont(widget.font() if widget is not None else theme.font())
    painter.setPen(role_color("text" if option.state & _State.State_Enabled else "disabled"))
    rect = option.rect.adjusted(x, 0, -theme.px(26), 0)
    painter.drawText(
        rect,
        _ALIGN_VCENTER,
        painter.fontMetrics().elidedText(option.currentText, Qt.TextElideMode.ElideRight, rect.width()),
    )


def draw_spin_box(option: QStyleOptionSpinBox, painter: QPainter, widget: QWidget | None) -> None:
    """Draw a field with two small chevrons, greyed out at the limits."""
    draw_field(option, painter, widget)
    if option.buttonSymbols == QAbstractSpinBox.ButtonSymbols.NoButtons:
        return
    side = theme.px(12)
    half = option.rect.height() / 2
    x = option.rect.right() - theme.px(26) / 2 - side / 2
    step = QAbstractSpinBox.StepEnabledFlag
    chevrons = (("chevron-up", step.StepUpEnabled, half * 0.55), ("chevron-down", step.StepDownEnabled, half * 1.45))
    for name, flag, y in chevrons:
        usable = bool(option.stepEnabled & flag) and bool(option.state & _State.State_Enabled)
        theme.draw_icon(
            painter,
            name,
            color=role_color("text_secondary" if usable else "disabled"),
            x=x,
            y=option.rect.top() + y - side / 2,
            size=side,
        )


def draw_check_box(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    rect = _draw_indicator(option, painter, 4.0)
    name = "check"
    if option.state & _State.State_NoChange:
        name = "minus"
    elif not option.state & _State.State_On:
        return
    side = round(rect.width()) - 2
    mark = role_color("on_fill" if option.state & _State.State_Enabled else "disabled")
    theme.draw_icon(painter, name, color=mark, x=rect.x() + 1, y=rect.y() + 1, size=side)


def draw_radio_button(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    rect = _draw_indicator(option, painter, 99.0)
    if option.state & _State.State_On:
        dot = rect.width() * 0.19
        mark = role_color("on_fill" if option.state & _State.State_Enabled else "disabled")
        draw_round_rect(painter, QRectF(rect.center().x() - dot, rect.center().y() - dot, 2 * dot, 2 * dot), dot, mark)


def _draw_indicator(option: QStyleOption, painter: QPainter, radius: float) -> QRectF:
    rect = QRectF(option.rect).adjusted(1, 1, -1, -1)
    side = min(rect.width(), rect.height())
    rect = QRectF(rect.center().x() - side / 2, rect.center().y() - side / 2, side, side)
    filled = bool(option.state & (_State.State_On | _State.State_NoChange))
    radius = min(radius, side / 2)
    if not option.state & _State.State_Enabled:
        draw_box(painter, rect, radius, fill="unknown_bg", border="line")
    elif filled:
        draw_round_rect(painter, rect, radius, role_color("accent_fill"))
    else:
        is_hovered = bool(option.state & _State.State_MouseOver)
        draw_box(painter, rect, radius, fill="hover" if is_hovered else "surface", border="control")
    return rect


def arrow_drawer(name: str) -> Callable[[QStyleOption, QPainter, QWidget | None], None]:
    """Return a function that draws a chevron in place of Fusion's triangle."""

    def draw(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
        side = theme.px(14)
        color = role_color("text_secondary" if option.state & _State.State_Enabled else "disabled")
        theme.draw_icon(
            painter,
            name,
            color,
            x=option.rect.center().x() - side / 2,
            y=option.rect.center().y() - side / 2,
            size=side,
        )

    return draw
