"""Sparklines: small area charts without axes, for table cells and cards."""

import math
from collections.abc import Sequence
from functools import lru_cache
from itertools import groupby

from PySide6.QtCore import QPointF, QRectF, QSize, Qt
from PySide6.QtGui import QColor, QPainter, QPaintEvent, QPen, QPolygonF
from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.ui.theme import manager as theme

_HEADROOM = 1.2  # The top of the scale relative to the highest value, so that a steady value does not look like a limit
_AREA_ALPHA = 40
_ANTIALIASING = QPainter.RenderHint.Antialiasing
_NO_PEN = Qt.PenStyle.NoPen


def draw_sparkline(
    painter: QPainter, rect: QRectF, values: Sequence[float], stale: bool = False, smallest_axis_max: float = 1.0
) -> None:
    """Draw evenly spaced values on a scale from 0, with a gap for each NaN.

    The scale reaches at least `smallest_axis_max`, so that noise near 0 does not look like load.
    """
    color = theme.role_color("unknown") if stale else theme.series_color(0)
    area_color = QColor(color)
    area_color.setAlpha(_AREA_ALPHA)
    painter.save()
    painter.translate(rect.topLeft())
    for line, area in _segments(tuple(values), rect.width(), rect.height(), smallest_axis_max):
        painter.setRenderHint(_ANTIALIASING, False)
        painter.setPen(_NO_PEN)
        painter.setBrush(area_color)
        painter.drawPolygon(area)
        painter.setRenderHint(_ANTIALIASING)
        painter.setPen(QPen(color, 1.0))
        painter.drawPolyline(line)
    painter.restore()


@lru_cache(maxsize=256)
def _segments(
    values: tuple[float, ...], width: float, height: float, min_top: float
) -> list[tuple[QPolygonF, QPolygonF]]:
    """Return the line and the area below it for each run of known values."""
    known = [value for value in values if not math.isnan(value)]
    if len(known) < 2:
        return []
    step = width / (len(values) - 1)
    baseline = height - 0.5
    scale = baseline / max(max(known) * _HEADROOM, min_top)
    segments = []
    for is_gap, run in groupby(enumerate(values), key=lambda entry: math.isnan(entry[1])):
        if not is_gap:
            points = [QPointF(index * step, baseline - value * scale) for index, value in run]
            corners = [QPointF(points[-1].x(), height), QPointF(points[0].x(), height)]
            segments.append((QPolygonF(points), QPolygonF(points + corners)))
    return segments


class Sparkline(QWidget):
    """A sparkline that takes the available width. See `draw_sparkline` for `smallest_axis_max`."""

    def __init__(self, smallest_axis_max: float = 1.0) -> None:
        super().__init__()
        self.values: tuple[float, ...] = ()
        self._smallest_axis_max = smallest_axis_max
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Fixed)

    def show_values(self, values: Sequence[float], description: str) -> None:
        """Show the values. `description` is the tooltip and the accessible name."""
        self.values = tuple(values)
        self.setToolTip(description)
        self.setAccessibleName(description)
        self.update()

    def sizeHint(self) -> QSize:
        return QSize(theme.px(120), theme.px(30))

    def paintEvent(self, _event: QPaintEvent) -> None:
        draw_sparkline(QPainter(self), QRectF(self.rect()), self.values, smallest_axis_max=self._smallest_axis_max)
