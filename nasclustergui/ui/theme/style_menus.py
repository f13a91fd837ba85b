"""Drawing of menus, tooltips and popup frames."""

from PySide6.QtCore import QRect, QRectF, Qt
from PySide6.QtGui import QPainter
from PySide6.QtWidgets import QMenu, QStyle, QStyleOption, QStyleOptionMenuItem, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, draw_round_rect, role_color
from nasclustergui.ui.theme.shapes import draw_line_icon
from nasclustergui.ui.theme.style_inputs import draw_field

_State = QStyle.StateFlag
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignVCenter | Qt.AlignmentFlag.AlignRight
_MNEMONIC = Qt.AlignmentFlag.AlignVCenter.value | Qt.TextFlag.TextHideMnemonic.value


def draw_panel(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the background of a menu or tooltip, with an outline in place of a shadow."""
    painter.setPen(role_color("control"))
    painter.setBrush(role_color("raised"))
    painter.drawRect(option.rect.adjusted(0, 0, -1, -1))


def draw_popup_frame(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the frame of a combo box list or text area. Everything else sits on a card that has its own frame."""
    if widget is not None and widget.property("field"):
        draw_field(option, painter, widget)
    if widget is not None and widget.inherits("QComboBoxPrivateContainer"):
        painter.setPen(role_color("control"))
        painter.setBrush(Qt.BrushStyle.NoBrush)
        painter.drawRect(option.rect.adjusted(0, 0, -1, -1))


def draw_menu_item(option: QStyleOptionMenuItem, painter: QPainter, widget: QWidget | None) -> None:
    """Draw the icon or check mark, text, and shortcut or arrow. A separator with text becomes a small heading."""
    if option.menuItemType == QStyleOptionMenuItem.MenuItemType.Separator:
        _draw_separator(option, painter)
        return
    enabled = bool(option.state & _State.State_Enabled)
    if option.state & _State.State_Selected:
        draw_round_rect(painter, QRectF(option.rect), RADIUS["badge"], role_color("selected" if enabled else "hover"))
    enabled_role = "critical" if _is_danger(option, widget) else "text"
    role = enabled_role if enabled else "disabled"
    icon_size = theme.px(16)
    rect = option.rect.adjusted(10, 0, -10, 0)
    _draw_menu_mark(
        option, painter, QRect(rect.x(), rect.center().y() - icon_size // 2 + 1, icon_size, icon_size), role
    )
    text, _tab, shortcut = option.text.partition("\t")
    theme.draw_text(painter, rect.adjusted(icon_size + 8, 0, 0, 0), text, color_role=role, align=_MNEMONIC)
    if shortcut:
        theme.draw_text(
            painter,
            rect,
            text=shortcut,
            style="caption",
            color_role="text_muted" if enabled else "disabled",
            align=_ALIGN_RIGHT,
        )
    if option.menuItemType == QStyleOptionMenuItem.MenuItemType.SubMenu:
        small = theme.px(14)
        draw_line_icon(painter, "chevron-right", role, x=rect.right() - small + 4, line=rect, size=small)


def _draw_menu_mark(option: QStyleOptionMenuItem, painter: QPainter, mark_rect: QRect, role: str) -> None:
    if option.checkType != QStyleOptionMenuItem.CheckType.NotCheckable:
        if option.checked:
            theme.draw_icon(
                painter,
                name="check",
                color=role_color("accent_text" if role != "disabled" else role),
                x=mark_rect.x(),
                y=mark_rect.y(),
                size=mark_rect.width(),
            )
    elif not option.icon.isNull():
        option.icon.paint(painter, mark_rect)


def _is_danger(option: QStyleOptionMenuItem, widget: QWidget | None) -> bool:
    action = widget.actionAt(option.rect.center()) if isinstance(widget, QMenu) else None
    return action is not None and str(action.property("kind") or "").startswith("danger")


def _draw_separator(option: QStyleOptionMenuItem, painter: QPainter) -> None:
    if option.text:
        theme.draw_text(
            painter, rect=option.rect.adjusted(10, 4, -10, 0), text=option.text, style="label", color_role="text_muted"
        )
        return
    painter.fillRect(
        QRect(option.rect.x() - 4, option.rect.center().y(), option.rect.width() + 8, 1), role_color("line")
    )


def draw_menu_bar_item(option: QStyleOptionMenuItem, painter: QPainter, widget: QWidget | None) -> None:
    painter.fillRect(option.rect, role_color("canvas"))
    if option.state & _State.State_Selected:
        draw_round_rect(painter, QRectF(option.rect).adjusted(1, 2, -1, -2), RADIUS["badge"], role_color("selected"))
    role = "text" if option.state & _State.State_Enabled else "disabled"
    theme.draw_text(
        painter, option.rect, option.text, color_role=role, align=_MNEMONIC | Qt.AlignmentFlag.AlignHCenter.value
    )


def draw_menu_bar_background(option: QStyleOption, painter: QPainter, widget: QWidget | None) -> None:
    painter.fillRect(option.rect, role_color("canvas"))
