"""Shapes that several widgets paint, with their colours given as roles."""

from PySide6.QtCore import QRect, QRectF
from PySide6.QtGui import QPainter

from nasclustergui.ui.theme.manager import draw_icon, draw_round_rect, px, role_color


def draw_line_icon(painter: QPainter, name: str, role: str, *, x: float, line: QRect | QRectF, size: int) -> None:
    """Draw an icon with its left edge at `x`, vertically centred in `line`."""
    draw_icon(painter, name, role_color(role), x=x, y=line.center().y() - size / 2, size=size)


def draw_expander(painter: QPainter, line: QRect, *, right: int, is_expanded: bool) -> None:
    """Draw the arrow of a row that has children. It ends at `right`."""
    side = px(14)
    name = "chevron-down" if is_expanded else "chevron-right"
    draw_icon(painter, name, role_color("text_muted"), x=right - side, y=line.center().y() - side // 2, size=side)


def draw_box(
    painter: QPainter, rect: QRectF, radius: float, *, fill: str | None, border: str | None, border_width: float = 1.0
) -> None:
    fill_color = role_color(fill) if fill else None
    border_color = role_color(border) if border else None
    draw_round_rect(painter, rect, radius, fill_color, border_color, border_width)


def draw_focus_ring(painter: QPainter, rect: QRectF, radius: float) -> None:
    draw_box(painter, rect, radius, fill=None, border="accent", border_width=2.0)
