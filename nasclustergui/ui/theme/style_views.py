"""Drawing of headers, tabs, scroll bars, splitters, progress bars, sliders and the rows of plain item views."""

from PySide6.QtCore import QRect, QRectF, Qt
from PySide6.QtGui import QColor, QPainter
from PySide6.QtWidgets import (
    QStyle,
    QStyleOption,
    QStyleOptionHeader,
    QStyleOptionProgressBar,
    QStyleOptionSlider,
    QStyleOptionTab,
    QWidget,
)

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, draw_round_rect, role_color
from nasclustergui.ui.theme.shapes import draw_box, draw_expander, draw_focus_ring
from nasclustergui.ui.theme.style_sizes import sub_control_rect
from nasclustergui.ui.widgets.card import draw_track

_State = QStyle.StateFlag
_LAST_SECTIONS = (QStyleOptionHeader.SectionPosition.End, QStyleOptionHeader.SectionPosition.OnlyOneSection)
_ALIGN_VCENTER = Qt.AlignmentFlag.AlignVCenter
_HORIZONTAL = Qt.AlignmentFlag.AlignHorizontal_Mask


def draw_header_section(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    painter.fillRect(
        option.rect,
        role_color(
            "hover" if option.state & _State.State_MouseOver and option.state & _State.State_Enabled else "inset"
        ),
    )
    painter.fillRect(QRect(option.rect.left(), option.rect.bottom(), option.rect.width(), 1), role_color("line"))
    if isinstance(option, QStyleOptionHeader) and option.position not in _LAST_SECTIONS:  # Marks the border to drag
        painter.fillRect(option.rect.adjusted(option.rect.width() - 1, 8, 0, -8), role_color("line"))


def draw_header_label(option: QStyleOptionHeader, painter: QPainter, widget: QWidget | None) -> None:
    """Draw a column title, aligned like its values, with an arrow if the table is sorted by it."""
    # The header's property "lead" is the space before its first title, in pixels
    indent = int(widget.property("lead") or 0) if option.section == 0 and widget is not None else 0
    rect = option.rect.adjusted(10 + indent, 0, -10, 0)
    align = option.textAlignment & _HORIZONTAL
    painter.setFont(theme.font("label"))
    painter.setPen(role_color("text_muted"))
    side = theme.px(12)
    arrow = {
        QStyleOptionHeader.SortIndicator.SortDown: "chevron-up",
        QStyleOptionHeader.SortIndicator.SortUp: "chevron-down",
    }.get(option.sortIndicator)
    available = rect.width() - (side + 2 if arrow else 0)
    text = painter.fontMetrics().elidedText(option.text, Qt.TextElideMode.ElideRight, available)
    if arrow:
        used = painter.fontMetrics().horizontalAdvance(text)
        right = bool(align & Qt.AlignmentFlag.AlignRight)
        x = rect.right() - side + 2 if right else rect.left() + used + 3
        theme.draw_icon(
            painter, name=arrow, color=role_color("text_secondary"), x=x, y=rect.center().y() - side / 2 + 1, size=side
        )
        if right:
            rect = rect.adjusted(0, 0, -side, 0)
    painter.drawText(rect, _ALIGN_VCENTER | align, text)


def draw_splitter(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    if not option.state & _State.State_MouseOver:
        return
    rect = QRectF(option.rect)
    is_horizontal = rect.width() > rect.height()
    grip = QRectF(0, 0, 36 if is_horizontal else 3, 3 if is_horizontal else 36)
    grip.moveCenter(rect.center())
    draw_round_rect(painter, grip, 1.5, role_color("accent"))


def draw_tab_shape(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    if widget is not None and widget.property("secondary"):
        if option.state & (_State.State_Selected | _State.State_MouseOver):
            fill = role_color("selected" if option.state & _State.State_Selected else "hover")
            draw_round_rect(painter, QRectF(option.rect).adjusted(2, 2, -2, -2), RADIUS["control"], fill)
    elif option.state & _State.State_Selected:
        painter.fillRect(
            QRect(option.rect.left() + 8, option.rect.bottom() - 1, option.rect.width() - 16, 2), role_color("accent")
        )
    elif option.state & _State.State_MouseOver and option.state & _State.State_Enabled:
        painter.fillRect(
            QRect(option.rect.left() + 8, option.rect.bottom() - 1, option.rect.width() - 16, 2), role_color("line")
        )
    if option.state & _State.State_HasFocus and option.state & _State.State_KeyboardFocusChange:
        draw_focus_ring(painter, QRectF(option.rect).adjusted(2, 2, -2, -4), RADIUS["control"])


def draw_tab_label(option: QStyleOptionTab, painter: QPainter, widget: QWidget | None) -> None:
    """Draw a tab's text, bold if it is current. Tabs are sized for bold text, so that they do not shift."""
    style, role = ("strong", "text") if option.state & _State.State_Selected else ("medium", "text_secondary")
    align = Qt.AlignmentFlag.AlignCenter.value | Qt.TextFlag.TextHideMnemonic.value
    theme.draw_text(
        painter,
        rect=option.rect,
        text=option.text,
        style=style,
        color_role=role if option.state & _State.State_Enabled else "disabled",
        align=align,
    )


def draw_scroll_bar(option: QStyleOptionSlider, painter: QPainter, widget: QWidget | None) -> None:
    if option.maximum <= option.minimum:
        return
    handle = sub_control_rect(QStyle.ComplexControl.CC_ScrollBar, option, QStyle.SubControl.SC_ScrollBarSlider)
    if handle is None:
        return
    color = QColor(role_color("control"))
    if not option.state & (_State.State_MouseOver | _State.State_Sunken) and not theme.is_high_contrast():
        color.setAlpha(150)
    draw_round_rect(painter, QRectF(handle).adjusted(2, 2, -2, -2), 3, color)


def draw_slider(option: QStyleOptionSlider, painter: QPainter, widget: QWidget | None) -> None:
    """Draw a thin groove, filled up to a round handle. Only horizontal sliders are supported."""
    rect = QRectF(option.rect)
    side = float(theme.px(16))
    position = QStyle.sliderPositionFromValue(
        option.minimum, option.maximum, option.sliderPosition, round(rect.width() - side), option.upsideDown
    )
    enabled = bool(option.state & _State.State_Enabled)
    groove = QRectF(rect.x(), rect.center().y() - 2, rect.width(), 4)
    draw_round_rect(painter, groove, 2, role_color("control") if theme.is_high_contrast() else role_color("line"))
    groove.setWidth(position + side / 2)
    draw_round_rect(painter, groove, 2, role_color("accent" if enabled else "disabled"))
    knob = QRectF(rect.x() + position, rect.center().y() - side / 2, side, side)
    draw_box(
        painter, knob, radius=side / 2, fill="surface", border="accent" if enabled else "disabled", border_width=2.0
    )


def draw_progress_groove(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    draw_track(painter, _bar_rect(option))


def draw_progress_contents(option: QStyleOptionProgressBar, painter: QPainter, widget: QWidget | None) -> None:
    """Fill the bar in the "busy" colour. For indeterminate progress, the middle third is filled."""
    rect = _bar_rect(option)
    span = option.maximum - option.minimum
    if span <= 0:
        rect.adjust(rect.width() / 3, 0, -rect.width() / 3, 0)
    elif option.progress <= option.minimum:
        return
    else:
        rect.setWidth(max(rect.height(), rect.width() * (option.progress - option.minimum) / span))
    draw_round_rect(painter, rect, rect.height() / 2, role_color("busy"))


def _bar_rect(option: QStyleOption) -> QRectF:
    rect = QRectF(option.rect)
    height = float(theme.size("meter"))
    return QRectF(rect.x(), rect.center().y() - height / 2, rect.width(), height)


def draw_branch(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    if option.state & _State.State_Children:
        draw_expander(
            painter, option.rect, right=option.rect.right() + 1, is_expanded=bool(option.state & _State.State_Open)
        )


def draw_item_background(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    if option.state & _State.State_Selected:
        painter.fillRect(option.rect, role_color("selected"))
    elif option.state & _State.State_MouseOver and option.state & _State.State_Enabled:
        painter.fillRect(option.rect, role_color("hover"))


def draw_group_frame(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    draw_box(painter, QRectF(option.rect), radius=8, fill=None, border="line")
