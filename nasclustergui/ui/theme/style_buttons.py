"""Drawing of push buttons by risk, tool buttons and the focus ring."""

from PySide6.QtCore import QRectF, Qt
from PySide6.QtGui import QColor, QPainter
from PySide6.QtWidgets import QStyle, QStyleOption, QStyleOptionButton, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, draw_round_rect, role_color
from nasclustergui.ui.theme.shapes import draw_focus_ring
from nasclustergui.ui.theme.style_sizes import ICON_GAP, has_menu

_State = QStyle.StateFlag
_TEXT_FLAGS = Qt.TextFlag.TextHideMnemonic.value | Qt.AlignmentFlag.AlignVCenter.value

# Kind → colour roles of (fill, outline, text); "" for none
BUTTON_COLORS = {
    "normal": ("surface", "button", "text"),
    "primary": ("accent_fill", "", "on_fill"),
    "danger": ("critical_fill", "", "on_fill"),
    "caution": ("warn_bg", "warn", "warn"),
    "danger-quiet": ("surface", "button", "critical"),
    "quiet": ("", "", "text_secondary"),
    "link": ("", "", "accent_text"),
}


def draw_push_button(option: QStyleOptionButton, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the fill and outline for the kind and state, then icon, text and arrow as one centred group."""
    kind = str((widget.property("kind") if widget is not None else None) or "normal")
    fill, line, text = _colors(kind, option.state)
    draw_round_rect(painter, rect=QRectF(option.rect), radius=RADIUS["control"], fill=fill, border=line)
    _draw_content(option, painter, widget, text)


def _colors(kind: str, state: QStyle.StateFlag) -> tuple[QColor | None, QColor | None, QColor]:
    roles = BUTTON_COLORS[kind]
    fill, line, text = (role_color(role) if role else None for role in roles)
    if state & _State.State_On:
        fill = role_color("selected")
        line = role_color("accent")
        text = role_color("accent_text")
    if not state & _State.State_Enabled:
        outlined = role_color("disabled") if theme.is_high_contrast() else None
        return (role_color("unknown_bg") if fill is not None else None), outlined, role_color("disabled")
    if state & _State.State_Sunken:
        fill = fill.darker(112) if fill is not None else role_color("selected")
    elif state & _State.State_MouseOver and not state & _State.State_On:
        tinted = fill is not None and kind not in ("normal", "danger-quiet")
        fill = fill.darker(106) if tinted and fill is not None else role_color("hover")
    return fill, line, text or role_color("text")


def _draw_content(option: QStyleOptionButton, painter: QPainter, widget: QWidget | None, color: QColor) -> None:
    small = bool(widget is not None and widget.property("small"))
    painter.setFont(theme.font("label" if small else "medium"))
    icon_size = theme.px(16)
    has_icon = not option.icon.isNull()
    label_width = painter.fontMetrics().horizontalAdvance(option.text.replace("&", "")) if option.text else 0
    arrow = theme.px(18) if has_menu(option, widget) else 0
    icon_width = (icon_size + (ICON_GAP if option.text else 0)) if has_icon else 0
    rect = QRectF(option.rect)
    x = rect.left() + (rect.width() - icon_width - label_width - arrow) / 2
    if has_icon:
        name = widget.property("iconName") if widget is not None else None
        y = round(rect.center().y() - icon_size / 2)
        if name:
            theme.draw_icon(painter, name=str(name), color=color, x=round(x), y=y, size=icon_size)
        else:
            option.icon.paint(painter, round(x), y, icon_size, icon_size)
        x += icon_width
    painter.setPen(color)
    painter.drawText(QRectF(x, rect.top(), label_width + 2, rect.height()), _TEXT_FLAGS, option.text)
    if arrow:
        arrow_size = theme.px(14)
        theme.draw_icon(
            painter,
            name="chevron-down",
            color=color,
            x=round(x + label_width + 4),
            y=round(rect.center().y() - arrow_size / 2),
            size=arrow_size,
        )


def draw_tool_button_panel(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    if not option.state & _State.State_Enabled:
        return
    if option.state & (_State.State_On | _State.State_Sunken):
        draw_round_rect(painter, QRectF(option.rect), RADIUS["control"], role_color("selected"))
    elif option.state & _State.State_MouseOver:
        draw_round_rect(painter, QRectF(option.rect), RADIUS["control"], role_color("hover"))


def draw_focus_frame(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the 2 px focus ring, 1 px away from the control."""
    draw_focus_ring(painter, QRectF(option.rect), radius=RADIUS["control"] + 3)
