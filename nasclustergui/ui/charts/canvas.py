"""The canvas of a strip chart: a pixmap that scrolls left, so that only its newest part has to be drawn."""

import math
from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from PySide6.QtCore import QLineF, QPointF, Qt
from PySide6.QtGui import QColor, QImage, QPainter, QPen, QPixmap, QPolygonF

from nasclustergui.core.series import TimeArray, ValueArray, min_max_per_bucket
from nasclustergui.ui.theme import manager as theme

TimeSpan = tuple[float, float]  # Start and end as Unix times
_HATCH_SPACING = 6  # Logical pixels
# Dash patterns, in pen widths, for every line after the first; they stay distinct in black and white
_DASHES = ((4.0, 2.5), (1.5, 2.0), (9.0, 2.5), (6.0, 2.0, 1.5, 2.0), (2.5, 4.0), (9.0, 2.0, 1.5, 2.0, 1.5, 2.0))
_THRESHOLD_DASHES = (4.0, 3.0)  # In logical pixels
_LINE_WIDTH = 1.4
_PIXELS_PER_MEAN = 3  # Device pixels per averaged point in dense data
_BAND_OPACITY = 60  # Opacity of the min–max band, from 0 to 255
_MARGIN = 2  # Device pixels to the right of the newest point, so that its line cap is not clipped
_ANTIALIASING = QPainter.RenderHint.Antialiasing


@dataclass(frozen=True)
class CanvasScale:
    """The vertical scale of a canvas: the value at its top edge, and the values of grid lines and thresholds."""

    max_value: float
    grid: tuple[float, ...]
    thresholds: tuple[float, ...] = ()


def dash_pattern(line: int) -> tuple[float, ...]:
    """Return the dash pattern for a line index of 1 or more."""
    return _DASHES[(line - 1) % len(_DASHES)]


def contiguous_runs(times: TimeArray, values: ValueArray, max_gap_seconds: float) -> list[slice]:
    """Return the sample ranges that can be drawn as one line: without NaN or a step longer than `max_gap_seconds`."""
    known = np.flatnonzero(~np.isnan(values))
    if not len(known):
        return []
    breaks = np.flatnonzero((np.diff(known) > 1) | (np.diff(times[known]) > max_gap_seconds))
    firsts = [0, *(breaks + 1).tolist()]
    lasts = [*breaks.tolist(), len(known) - 1]
    return [slice(int(known[a]), int(known[b]) + 1) for a, b in zip(firsts, lasts, strict=True)]


def uncovered_spans(covered: Sequence[TimeSpan], start: float, end: float) -> list[TimeSpan]:
    """Return the parts of [start, end] that no span covers."""
    gaps = []
    at = start
    for a, b in sorted(covered):
        if a > at:
            gaps.append((at, min(a, end)))
        at = max(at, b)
    if at < end:
        gaps.append((at, end))
    return [(a, b) for a, b in gaps if b > a]


class ChartCanvas:
    """Draws lines over time. Positions are relative to a fixed origin, so scrolling does not accumulate errors.

    Args:
        width: In device pixels.
        height: In device pixels.
        dpr: The device pixel ratio.
        span_seconds: The time range of the full width.
        scale: The vertical scale.
        render_to_image: Draw once into `image`, which works in any thread, instead of into the scrolling `pixmap`.
    """

    def __init__(
        self,
        width: int,
        height: int,
        dpr: float,
        span_seconds: float,
        scale: CanvasScale,
        render_to_image: bool = False,
    ) -> None:
        self.width = width
        self.height = height
        self.dpr = dpr
        self.scale = scale
        self.pixmap = QPixmap() if render_to_image else QPixmap(width, height)
        self.image = QImage(width, height, QImage.Format.Format_RGB32) if render_to_image else None
        (self.image or self.pixmap).setDevicePixelRatio(dpr)
        self._pixels_per_second = (width - _MARGIN) / span_seconds
        self._origin_time = 0.0
        self._scroll_offset = 0  # Device pixels between `_origin_time` and the left edge
        self._dash_offsets: dict[int, float] = {}  # Line index → length drawn so far, in pen widths
        self._pens: list[QPen] = []
        self._background = theme.role_color("surface")
        self._grid_pen = QPen(theme.role_color("line"), max(1.0, round(dpr)))
        self._threshold_pen = QPen(theme.role_color("warn"), max(1.0, round(dpr)))
        self._threshold_pen.setCapStyle(Qt.PenCapStyle.FlatCap)
        self._threshold_pen.setDashPattern([dash * dpr / self._threshold_pen.widthF() for dash in _THRESHOLD_DASHES])
        self._gap_fill = theme.role_color("unknown_bg")
        self._gap_line = QPen(theme.role_color("button"), dpr)

    def redraw(
        self, lines: Sequence[tuple[TimeArray, ValueArray]], start: float, end: float, max_gap_seconds: float
    ) -> None:
        """Draw everything from `start` to `end` (Unix times), with `end` at the right edge."""
        self._origin_time = end
        self._scroll_offset = 0
        self._scroll_offset = self._scroll_offset_for(end)
        self._dash_offsets.clear()
        covered: list[TimeSpan] = []
        painter = self._painter()
        self._clear_columns(painter, 0, self.width)
        stretches = [contiguous_runs(times, values, max_gap_seconds) for times, values in lines]
        for (times, _values), line_runs in zip(lines, stretches, strict=True):
            covered += [(float(times[run.start]), float(times[run.stop - 1])) for run in line_runs]
        known = [float(times[0]) for times, _values in lines if len(times)]
        if known:
            for a, b in uncovered_spans(covered, max(start, min(known)), end):
                self._hatch_gap(painter, a, b)
        painter.setRenderHint(_ANTIALIASING)
        for index, (times, values) in enumerate(lines):
            for run in stretches[index]:
                self._draw_run(painter, index, times[run], values[run])
        painter.end()

    def advance(self, span: TimeSpan, value_pairs: Sequence[tuple[float, float]], max_gap_seconds: float) -> None:
        """Scroll to the end of `span` and draw only that span.

        `value_pairs` holds one (previous, current) pair of values per line, with NaN for a missing value.
        """
        t0, t1 = span
        moved = self._scroll_offset_for(t1) - self._scroll_offset
        if moved > 0:
            self._scroll_offset += moved
            self.pixmap.scroll(-moved, 0, 0, 0, self.width, self.height)
        painter = self._painter()
        if moved > 0:
            self._clear_columns(painter, self.width - moved, self.width)
        connected = [
            index
            for index, (a, b) in enumerate(value_pairs)
            if t1 - t0 <= max_gap_seconds and not (math.isnan(a) or math.isnan(b))
        ]
        if not connected:
            self._hatch_gap(painter, t0, t1)
        painter.setRenderHint(_ANTIALIASING)
        x0 = self._x(t0)
        x1 = self._x(t1)
        for index, (a, b) in enumerate(value_pairs):
            if index in connected:
                self._draw_segment(painter, index, QPointF(x0, self._y(a)), QPointF(x1, self._y(b)))
            elif not math.isnan(b):
                painter.setPen(self._pen(index))
                painter.drawPoint(QPointF(x1, self._y(b)))
        painter.end()

    def _painter(self) -> QPainter:
        painter = QPainter(self.image or self.pixmap)
        painter.scale(1 / self.dpr, 1 / self.dpr)  # All coordinates here are device pixels
        return painter

    def _scroll_offset_for(self, end: float) -> int:
        """Return the scroll offset that puts `end` at the right edge."""
        return math.floor((end - self._origin_time) * self._pixels_per_second) - (self.width - _MARGIN - 1)

    def _x(self, t: float) -> float:
        return (t - self._origin_time) * self._pixels_per_second - self._scroll_offset

    def _y(self, value: float) -> float:
        plot_height = self.height - 1 - self.dpr
        return self.height - 1 - plot_height * min(max(value, 0.0), self.scale.max_value) / self.scale.max_value

    def _clear_columns(self, painter: QPainter, left: int, right: int) -> None:
        """Clear these columns and draw the grid lines in them."""
        painter.fillRect(left, 0, right - left, self.height, self._background)
        painter.setPen(self._grid_pen)
        for value in self.scale.grid:
            y = math.floor(self._y(value)) + 0.5
            painter.drawLine(QLineF(left, y, right, y))
        self._draw_thresholds(painter, left, right)

    def _draw_thresholds(self, painter: QPainter, left: float, right: float) -> None:
        if not self.scale.thresholds:
            return
        self._threshold_pen.setDashOffset((left + self._scroll_offset) / self._threshold_pen.widthF())
        painter.setPen(self._threshold_pen)
        for value in self.scale.thresholds:
            y = math.floor(self._y(value)) + 0.5
            painter.drawLine(QLineF(left, y, right, y))

    def _hatch_gap(self, painter: QPainter, t0: float, t1: float) -> None:
        """Hatch a span without data. The stripes line up across adjacent spans."""
        left = max(0, round(self._x(t0)))
        right = min(self.width, round(self._x(t1)))
        if right <= left:
            return
        painter.save()
        painter.setClipRect(left, 0, right - left, self.height)
        painter.fillRect(left, 0, right - left, self.height, self._gap_fill)
        painter.setRenderHint(_ANTIALIASING)
        painter.setPen(self._gap_line)
        step = round(_HATCH_SPACING * self.dpr)
        first = left - self.height - (left - self.height + self._scroll_offset) % step
        painter.drawLines([QLineF(x, self.height, x + self.height, 0) for x in range(first, right, step)])
        painter.setRenderHint(_ANTIALIASING, False)
        self._draw_thresholds(painter, left, right)
        painter.restore()

    def _pen(self, line: int) -> QPen:
        while len(self._pens) <= line:
            pen = QPen(QColor(theme.series_color(len(self._pens))), _LINE_WIDTH * self.dpr)
            pen.setJoinStyle(Qt.PenJoinStyle.BevelJoin)
            if not self._pens:
                pen.setCapStyle(Qt.PenCapStyle.SquareCap)  # Round caps would disable Qt's fast line drawing
            else:
                pen.setCapStyle(Qt.PenCapStyle.FlatCap)
                pen.setDashPattern(dash_pattern(len(self._pens)))
            self._pens.append(pen)
        pen = self._pens[line]
        if line:
            pen.setDashOffset(self._dash_offsets.get(line, 0.0))
        return pen

    def _draw_segment(self, painter: QPainter, line: int, a: QPointF, b: QPointF) -> None:
        painter.setPen(self._pen(line))
        painter.drawLine(a, b)
        if line:
            self._advance_dash(line, math.hypot(b.x() - a.x(), b.y() - a.y()))

    def _advance_dash(self, line: int, pixels: float) -> None:
        """Remember the line's position in its dash pattern, so that the next segment continues it."""
        period = sum(dash_pattern(line))
        self._dash_offsets[line] = (self._dash_offsets.get(line, 0.0) + pixels / (_LINE_WIDTH * self.dpr)) % period

    def _draw_run(self, painter: QPainter, line: int, times: TimeArray, values: ValueArray) -> None:
        run_width = float(times[-1] - times[0]) * self._pixels_per_second
        if self.image is not None and len(times) > max(run_width, _PIXELS_PER_MEAN):
            times, values = self._draw_min_max_band(
                painter, line, times, values, count=max(int(run_width / _PIXELS_PER_MEAN), 1)
            )
        elif len(times) > 2 * self.width:
            times, values = _downsample(times, values, self.width)
        painter.setPen(self._pen(line))
        xs, ys = self._to_pixels(times, values)
        if len(xs) == 1:
            painter.drawPoint(QPointF(float(xs[0]), float(ys[0])))
            return
        painter.drawPolyline(_polygon(xs, ys))
        if line:
            self._advance_dash(line, float(np.hypot(np.diff(xs), np.diff(ys)).sum()))

    def _to_pixels(self, times: TimeArray, values: ValueArray) -> tuple[TimeArray, ValueArray]:
        plot_height = self.height - 1 - self.dpr
        ys = self.height - 1 - plot_height * np.clip(values, 0.0, self.scale.max_value) / self.scale.max_value
        return (times - self._origin_time) * self._pixels_per_second - self._scroll_offset, ys

    def _draw_min_max_band(
        self, painter: QPainter, line: int, times: TimeArray, values: ValueArray, count: int
    ) -> tuple[TimeArray, ValueArray]:
        """Draw a pale min–max band, and return `count` mean values for a smooth line inside it."""
        cuts = np.linspace(0, len(times), count + 1).astype(int)[:-1]
        middles = np.add.reduceat(times, cuts) / np.diff(cuts, append=len(times))
        xs, low = self._to_pixels(middles, np.minimum.reduceat(values, cuts))
        _xs, high = self._to_pixels(middles, np.maximum.reduceat(values, cuts))
        color = QColor(theme.series_color(line))
        color.setAlpha(_BAND_OPACITY)
        painter.save()
        painter.setRenderHint(_ANTIALIASING, False)
        painter.setPen(Qt.PenStyle.NoPen)
        painter.setBrush(color)
        painter.drawPolygon(_polygon(np.concatenate((xs, xs[::-1])), np.concatenate((high, low[::-1]))))
        painter.restore()
        return middles, (np.add.reduceat(values, cuts) / np.diff(cuts, append=len(times))).astype(np.float32)


def _polygon(xs: TimeArray, ys: ValueArray) -> QPolygonF:
    return QPolygonF([QPointF(x, y) for x, y in zip(xs.tolist(), ys.tolist(), strict=True)])


def _downsample(times: TimeArray, values: ValueArray, count: int) -> tuple[TimeArray, ValueArray]:
    """Reduce the data to the minimum and maximum of each of `count` parts, so that no peak is lost."""
    start = float(times[0])
    end = float(np.nextafter(times[-1], np.inf))
    low, high = min_max_per_bucket(times, values, start, end, bucket_count=count)
    middles = start + (np.arange(count) + 0.5) * (end - start) / count
    filled = ~np.isnan(low)
    pairs = np.column_stack((low[filled], high[filled])).ravel()
    return np.repeat(middles[filled], 2), pairs
