"""Surfaces such as cards, backgrounds and separator lines, and level meters."""

from PySide6.QtCore import QRectF
from PySide6.QtGui import QPainter, QPaintEvent
from PySide6.QtWidgets import QFrame, QLayout, QSizePolicy, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import RADIUS, role_color
from nasclustergui.ui.theme.shapes import draw_box
from nasclustergui.ui.theme.tokens import SIZES


class Panel(QFrame):
    """A rounded, outlined surface. `set_colors` can add a 4 px stripe to its left edge."""

    def __init__(
        self,
        layout: QLayout | None = None,
        fill: str = "surface",
        border: str = "line",
        radius: int = RADIUS["card"],
    ) -> None:
        super().__init__()
        self._fill = fill
        self._border = border
        self._radius = radius
        self._left_stripe = ""
        if layout is not None:
            self.setLayout(layout)

    def set_colors(self, fill: str | None = None, border: str | None = None, left_stripe: str | None = None) -> None:
        """Change the colour roles. None keeps a role; "" removes the outline or the left stripe."""
        new = (
            self._fill if fill is None else fill,
            self._border if border is None else border,
            self._left_stripe if left_stripe is None else left_stripe,
        )
        if new != (self._fill, self._border, self._left_stripe):
            self._fill, self._border, self._left_stripe = new
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        rect = QRectF(self.rect())
        draw_box(painter, rect, self._radius, fill=self._fill, border=self._border)
        if self._left_stripe:
            painter.setClipRect(QRectF(0, 0, 4, rect.height()))
            theme.draw_round_rect(painter, rect, self._radius, role_color(self._left_stripe))


class BackgroundWidget(QWidget):
    """A widget with a plain background in one colour role. `bottom_border` is the role of an optional bottom border."""

    def __init__(self, color_role: str, layout: QLayout | None = None, bottom_border: str = "") -> None:
        super().__init__()
        self._role = color_role
        self._border = bottom_border
        if layout is not None:
            self.setLayout(layout)

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        painter.fillRect(self.rect(), role_color(self._role))
        if self._border:
            painter.fillRect(0, self.height() - 1, self.width(), 1, role_color(self._border))


class Separator(QWidget):
    """A separator line, one pixel thick."""

    def __init__(self, vertical: bool = False) -> None:
        super().__init__()
        if vertical:
            self.setFixedWidth(1)
        else:
            self.setFixedHeight(1)

    def paintEvent(self, _event: QPaintEvent) -> None:
        QPainter(self).fillRect(self.rect(), role_color("line"))


def draw_track(painter: QPainter, rect: QRectF) -> None:
    """Draw the empty track of a meter or progress bar."""
    contrast = theme.is_high_contrast()
    theme.draw_round_rect(
        painter,
        rect,
        radius=rect.height() / 2,
        fill=None if contrast else role_color("line"),
        border=role_color("control") if contrast else None,
    )


def draw_meter(painter: QPainter, rect: QRectF, value: float, color_role: str = "accent", stale: bool = False) -> None:
    """Draw a bar filled to `value` (0 to 1), hatched if the value is stale."""
    half = rect.height() / 2
    draw_track(painter, rect)
    if value > 0:
        filled = QRectF(rect.x(), rect.y(), max(rect.height(), rect.width() * min(value, 1.0)), rect.height())
        if stale:
            draw_box(painter, filled, radius=half, fill="unknown_bg", border="unknown")
            theme.draw_hatch(painter, filled, role_color("unknown"), 4)
        else:
            theme.draw_round_rect(painter, filled, half, role_color(color_role))


class Meter(QWidget):
    """A level bar: `meter.set_value(0.64, "warn")`. Show the number as text next to it."""

    def __init__(self, value: float = 0.0, role: str = "accent", height: int = SIZES["meter"]) -> None:
        super().__init__()
        self._shown = (value, role, False)
        self._thickness = height
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Fixed)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.px(self._thickness) + 4)
        self.setMinimumWidth(theme.px(24))

    def set_value(self, value: float, role: str = "accent", stale: bool = False) -> None:
        """Set the level, from 0 to 1. Repaints only if something changed."""
        if (value, role, stale) != self._shown:
            self._shown = (value, role, stale)
            self.update()

    def paintEvent(self, _event: QPaintEvent) -> None:
        draw_meter(QPainter(self), QRectF(0, 2, self.width(), theme.px(self._thickness)), *self._shown)
