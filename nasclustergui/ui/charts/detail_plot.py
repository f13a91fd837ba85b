"""The plot inside the detail chart. It imports pyqtgraph, so it is only imported when needed."""

import time
from collections.abc import Callable, Sequence

import numpy as np
import pyqtgraph as pg
from PySide6.QtCore import QPointF, QRectF, Qt
from PySide6.QtGui import QBrush, QPen
from PySide6.QtWidgets import QGraphicsRectItem, QWidget

from nasclustergui.core.series import TimeArray, ValueArray, min_max_per_bucket
from nasclustergui.ui.charts.axis import Quantity, ValueAxis
from nasclustergui.ui.charts.canvas import TimeSpan, contiguous_runs, uncovered_spans
from nasclustergui.ui.charts.strip_chart import ChartLine
from nasclustergui.ui.theme import manager as theme

# The possible distances between two time labels, in seconds
_TICK_STEPS = (1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 43200, 86400)
_TICK_WIDTH = 90  # Pixels per label of the time axis
_MIN_RANGE_SECONDS = 10.0  # Seconds visible at the highest zoom
_VALUE_PADDING = 0.14  # pyqtgraph drops a label that protrudes from a low plot, and the top one has the unit.
_GRID_OPACITY = 150  # From 0 to 255
_LINE_WIDTH = 1  # Wider lines are many times slower in pyqtgraph


class DetailPlot:
    """A time series plot with zoom, pan and a cursor. It is not a widget itself.

    Attributes:
        widget: The widget to add to a layout.
        on_range: Called with the start and end (Unix times) when the view changes.
        on_cursor: Called with the Unix time under the pointer.
    """

    def __init__(
        self, lines: Sequence[ChartLine], quantity: Quantity, threshold: float | None, max_gap_seconds: float
    ) -> None:
        self.on_range: Callable[[float, float], None] = lambda start, end: None
        self.on_cursor: Callable[[float], None] = lambda timestamp: None
        self._lines = lines
        self._quantity = quantity
        self._max_gap_seconds = max_gap_seconds  # Samples more than this many seconds apart are not connected
        self._axis: ValueAxis | None = None
        self._gaps: list[QGraphicsRectItem] = []
        self._plot = pg.PlotWidget(background=None)
        self.widget: QWidget = self._plot
        item = self._plot.getPlotItem()
        item.setMenuEnabled(False)
        item.hideButtons()
        item.setContentsMargins(0, 4, 4, 0)
        self._view_box = item.getViewBox()
        self._view_box.setMouseEnabled(x=True, y=False)
        self._view_box.disableAutoRange()
        self._view_box.sigXRangeChanged.connect(self._on_range)
        self._left_axis = item.getAxis("left")
        self._bottom_axis = item.getAxis("bottom")
        self._threshold_line = pg.InfiniteLine(angle=0)
        self._cursor = pg.InfiniteLine(angle=90)
        for line in (self._threshold_line, self._cursor):
            item.addItem(line, ignoreBounds=True)
            line.hide()
        if threshold is not None:
            self._threshold_line.setValue(threshold)
            self._threshold_line.show()
        self._curves = [pg.PlotCurveItem(connect="finite", skipFiniteCheck=True, antialias=True) for _line in lines]
        for curve in self._curves:
            item.addItem(curve, ignoreBounds=True)
        self._plot.scene().sigMouseMoved.connect(self._on_mouse)
        self.restyle()

    def restyle(self) -> None:
        for index, curve in enumerate(self._curves):
            style = Qt.PenStyle.SolidLine if index == 0 else Qt.PenStyle.DashLine
            curve.setPen(pg.mkPen(theme.series_color(index), width=_LINE_WIDTH, style=style))
        self._threshold_line.setPen(pg.mkPen(theme.role_color("warn"), width=1, style=Qt.PenStyle.DashLine))
        self._cursor.setPen(pg.mkPen(theme.role_color("text_muted"), width=1))
        for axis in (self._left_axis, self._bottom_axis):
            axis.setPen(pg.mkPen(theme.role_color("line")))
            axis.setTextPen(pg.mkPen(theme.role_color("text_muted")))
            axis.setStyle(tickFont=theme.font("tick"), tickLength=0)
        self._left_axis.setGrid(_GRID_OPACITY)
        for gap in self._gaps:
            self._paint_gap(gap)
        self.redraw()

    def set_range(self, start: float, end: float) -> None:
        self._view_box.setXRange(start, max(end, start + _MIN_RANGE_SECONDS), padding=0)
        self.redraw()

    def set_limits(self, first: float, last: float) -> None:
        span = max(last - first, _MIN_RANGE_SECONDS)
        self._view_box.setLimits(xMin=first - span * 0.02, xMax=first + span * 1.02, minXRange=_MIN_RANGE_SECONDS)

    def visible_range(self) -> TimeSpan:
        """Return the visible time range as Unix times."""
        start, end = self._view_box.viewRange()[0]
        return float(start), float(end)

    def set_cursor(self, timestamp: float | None) -> None:
        """Move the cursor to that Unix time; None hides it."""
        self._cursor.setVisible(timestamp is not None)
        if timestamp is not None:
            self._cursor.setValue(timestamp)

    def redraw(self) -> None:
        """Load the visible range into the curves, downsampled to the available pixels."""
        start, end = self.visible_range()
        width = max(self._plot.width(), 50)
        highest = float("nan")
        covered = []
        first_times = []
        for line, curve in zip(self._lines, self._curves, strict=True):
            times, values = line.series.points_since(start - self._max_gap_seconds)
            stop = int(np.searchsorted(times, end + self._max_gap_seconds)) + 1
            times = times[:stop]
            values = values[:stop]
            if len(times):
                highest = float(np.fmax(highest, np.fmax.reduce(values)))
                first_times.append(float(times[0]))
            segments = contiguous_runs(times, values, self._max_gap_seconds)
            covered += [(float(times[segment.start]), float(times[segment.stop - 1])) for segment in segments]
            curve.setData(
                *_join_runs(times, values, segments, start, end=end, width=width),
                connect="finite",
                skipFiniteCheck=True,
            )
        self._fit_axis(highest)
        newest = max((line.series.last_time for line in self._lines if len(line.series)), default=end)
        self._show_gaps(uncovered_spans(covered, max(start, min(first_times)), min(end, newest)) if first_times else [])
        self._bottom_axis.setTicks([_time_ticks(start, end, max(2, width // theme.px(_TICK_WIDTH)))])

    def _fit_axis(self, highest: float) -> None:
        axis = self._quantity.axis(highest, self._axis)
        if axis is not self._axis:
            self._axis = axis
            self._view_box.setYRange(0, axis.max_value, padding=_VALUE_PADDING)
            self._left_axis.setTicks([[(axis.max_value * index / 2, label) for index, label in enumerate(axis.labels)]])

    def _show_gaps(self, spans: Sequence[TimeSpan]) -> None:
        while len(self._gaps) < len(spans):
            item = QGraphicsRectItem()
            item.setZValue(-10)
            self._paint_gap(item)
            self._plot.addItem(item, ignoreBounds=True)
            self._gaps.append(item)
        top = self._axis.max_value if self._axis else 1.0
        for index, item in enumerate(self._gaps):
            item.setVisible(index < len(spans))
            if index < len(spans):
                item.setRect(QRectF(spans[index][0], 0, spans[index][1] - spans[index][0], top))

    def _paint_gap(self, item: QGraphicsRectItem) -> None:
        item.setPen(QPen(Qt.PenStyle.NoPen))
        item.setBrush(QBrush(theme.role_color("unknown_bg")))

    def _on_range(self, _box: object, view: tuple[float, float]) -> None:
        self.redraw()
        self.on_range(float(view[0]), float(view[1]))

    def _on_mouse(self, at: QPointF) -> None:
        if self._view_box.sceneBoundingRect().contains(at):
            self.on_cursor(float(self._view_box.mapSceneToView(at).x()))


def _join_runs(
    times: TimeArray, values: ValueArray, segments: Sequence[slice], start: float, end: float, width: int
) -> tuple[TimeArray, ValueArray]:
    """Join the runs into one curve with NaN between them, reduced to a minimum and maximum per pixel if it is
    dense.
    """
    if len(times) > 2 * width:
        low, high = min_max_per_bucket(times, values, start, end, bucket_count=width)
        middles = start + (np.arange(width) + 0.5) * (end - start) / width
        return np.repeat(middles, 2), np.column_stack((low, high)).ravel()
    xs: list[TimeArray] = []
    ys: list[ValueArray] = []
    for segment in segments:
        xs += [times[segment], times[segment.stop - 1 : segment.stop]]
        ys += [values[segment], np.full(1, np.nan, np.float32)]
    if not xs:
        return np.empty(0), np.empty(0, np.float32)
    return np.concatenate(xs), np.concatenate(ys)


def _time_ticks(start: float, end: float, count: int) -> list[tuple[float, str]]:
    """Return at most about `count` ticks at round local times."""
    step = next((candidate for candidate in _TICK_STEPS if (end - start) / candidate <= count), _TICK_STEPS[-1])
    offset = time.localtime(end).tm_gmtoff
    first = int(-(-(start + offset) // step)) * step - offset
    time_format = "%H:%M:%S" if step < 60 else "%H:%M"
    return [
        (float(timestamp), time.strftime(time_format, time.localtime(timestamp)))
        for timestamp in range(first, int(end) + 1, step)
    ]
