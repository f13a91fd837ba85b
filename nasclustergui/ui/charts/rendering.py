"""Render time series to an image, in any thread: as lines, or as a heat map with one row per series if there
are many.
"""

from collections.abc import Mapping
from typing import NamedTuple

import numpy as np
import numpy.typing as npt
from PySide6.QtGui import QColor, QImage

from nasclustergui.core.series import TimeArray, ValueArray
from nasclustergui.ui.charts.axis import Quantity, ValueAxis
from nasclustergui.ui.charts.canvas import CanvasScale, ChartCanvas
from nasclustergui.ui.theme import manager as theme

SeriesByName = Mapping[
    str, tuple[TimeArray, ValueArray]
]  # Series name → ascending times and their values; NaN marks a gap

MAX_LINE_SERIES = 8  # More series are drawn as a heat map
SHADE_COUNT = 8
_MIDDLE_SHADE = 0.6  # Position of the chart colour on the scale from the palest shade to the text colour
_GAP_STEPS = 3.0  # A pause of this many sampling intervals counts as a gap
_MIN_GAP_SECONDS = 15.0
_RANKING_BUCKETS = 24  # The range is split into this many buckets; a series is ranked by its worst one
_HATCH_SPACING = 6
_MIN_SEPARATED_ROW_HEIGHT = 6  # Rows at least this high (logical pixels) get a separator line


class RenderRequest(NamedTuple):
    """What to render. `width` and `height` are in device pixels."""

    series: SeriesByName
    since: float
    until: float
    width: int
    height: int
    dpr: float
    quantity: Quantity
    threshold: float | None = None
    previous_axis: ValueAxis | None = None


class RenderedChart(NamedTuple):
    """A rendered chart.

    Attributes:
        names: The series, from top to bottom.
        column_maxima: The highest value of each series in each pixel column.
        last_seen: The Unix time of each series' last value.
    """

    request: RenderRequest
    image: QImage
    axis: ValueAxis
    names: tuple[str, ...]
    column_maxima: ValueArray
    last_seen: tuple[float, ...]

    def values_at(self, time: float) -> ValueArray:
        """Return the values of all series at that Unix time; NaN outside the chart."""
        request = self.request
        column = int((time - request.since) / (request.until - request.since) * request.width)
        if time == request.until:  # The right edge belongs to the last column
            column -= 1
        return (
            self.column_maxima[:, column]
            if 0 <= column < request.width
            else np.full(len(self.names), np.nan, np.float32)
        )


def render_chart(request: RenderRequest) -> RenderedChart:
    series = request.series
    gap = _max_gap_seconds(series)
    names = (*series,)
    table = bucket_maxima(series, request.since, request.until, request.width)
    axis = request.quantity.axis(float(np.fmax.reduce(table, axis=None, initial=np.nan)), request.previous_axis)
    if len(names) > MAX_LINE_SERIES:
        ranks = _worst_first(table)
        names = tuple(names[rank] for rank in ranks)
        table = table[ranks]
        image = _render_heat_map(table, request, axis)
    else:
        image = _render_lines(request, axis, gap)
    return RenderedChart(
        request=request,
        image=image,
        axis=axis,
        names=names,
        column_maxima=table,
        last_seen=tuple(_last_value_time(*series[name], request.until) for name in names),
    )


def bucket_maxima(series: SeriesByName, since: float, until: float, count: int) -> ValueArray:
    """Return the maximum of each series in each of `count` equal time buckets, shape (series, count); NaN if empty."""
    gap = _max_gap_seconds(series)
    edges = np.linspace(since, until, count + 1)
    edges[-1] = np.nextafter(until, np.inf)  # The newest value often lies exactly at `until`
    table: ValueArray = np.full((len(series), count), np.nan, np.float32)
    for row, (times, values) in zip(table, series.values(), strict=True):
        _fill_row(row, times, values, edges, gap=gap)
    return table


def _max_gap_seconds(series: SeriesByName) -> float:
    """Return the seconds without a value that count as a gap, based on the latest steps of the longest series."""
    times = max((times for times, _values in series.values()), key=len, default=np.empty(0))[-500:]
    return max(_MIN_GAP_SECONDS, _GAP_STEPS * float(np.median(np.diff(times)))) if len(times) > 1 else _MIN_GAP_SECONDS


def _fill_row(row: ValueArray, times: TimeArray, values: ValueArray, edges: TimeArray, gap: float) -> None:
    """Fill in each column's maximum. Where samples are sparser than columns, the previous value is held."""
    cuts = np.searchsorted(times, edges)
    filled = cuts[1:] > cuts[:-1]
    if filled.any():
        row[filled] = np.fmax.reduceat(values[: cuts[-1]], cuts[:-1][filled])
    if not filled.all() and len(times):
        before = cuts[:-1] - 1
        held = ~filled & (before >= 0)
        held[held] = edges[:-1][held] - times[before[held]] <= gap
        row[held] = values[before[held]]


def _last_value_time(times: TimeArray, values: ValueArray, until: float) -> float:
    """Return the Unix time of the last value up to `until`, or NaN if there is none."""
    stop = int(np.searchsorted(times, until, side="right"))
    while stop > 0:  # Almost always found in the first pass
        start = max(0, stop - 100)
        known = np.flatnonzero(~np.isnan(values[start:stop]))
        if len(known):
            return float(times[start + known[-1]])
        stop = start
    return float("nan")


def _render_lines(request: RenderRequest, axis: ValueAxis, gap: float) -> QImage:
    thresholds = () if request.threshold is None else (request.threshold,)
    scale = CanvasScale(axis.max_value, (0.0, axis.max_value / 2, axis.max_value), thresholds)
    canvas = ChartCanvas(
        width=request.width,
        height=request.height,
        dpr=request.dpr,
        span_seconds=request.until - request.since,
        scale=scale,
        render_to_image=True,
    )
    parts = []
    for times, values in request.series.values():
        start, stop = np.searchsorted(times, (request.since - gap, request.until + gap))
        parts.append((times[start:stop], values[start:stop]))
    canvas.redraw(parts, request.since, request.until, gap)
    assert canvas.image is not None
    return canvas.image


def _worst_first(table: ValueArray) -> list[int]:
    """Rank the series by their worst time bucket, so that one bad hour outranks a slightly busy day.

    Unknown ones come last.
    """
    cuts = np.unique(np.linspace(0, table.shape[1], _RANKING_BUCKETS + 1).astype(int)[:-1])
    known = ~np.isnan(table)
    sums = np.add.reduceat(np.where(known, table, 0), cuts, axis=1)
    means = sums / np.maximum(np.add.reduceat(known, cuts, axis=1, dtype=int), 1)
    worst = np.where(known.any(axis=1), means.max(axis=1), -1.0)
    return [int(rank) for rank in np.argsort(-worst, kind="stable")]


def heat_map_colors() -> list[QColor]:
    """Return the heat map colours from low to high. Lightness is monotonic, for printing and colour-blind users."""
    low = theme.role_color("selected")
    middle = theme.series_color(0)
    high = theme.role_color("text")
    colors = []
    for position in np.linspace(0, 1, SHADE_COUNT).tolist():
        below = position < _MIDDLE_SHADE
        start, end = (low, middle) if below else (middle, high)
        fraction = position / _MIDDLE_SHADE if below else (position - _MIDDLE_SHADE) / (1 - _MIDDLE_SHADE)
        mixed = (x + (y - x) * fraction for x, y in zip(_rgb(start), _rgb(end), strict=True))
        colors.append(QColor(*(round(x) for x in mixed)))
    return colors


def _rgb(color: QColor) -> tuple[int, int, int]:
    return color.red(), color.green(), color.blue()


def _render_heat_map(table: ValueArray, request: RenderRequest, axis: ValueAxis) -> QImage:
    """Render the heat map, hatching unknown values after the first known column."""
    colors = np.array([color.rgb() for color in (*heat_map_colors(), theme.role_color("surface"))], np.uint32)
    unknown = np.isnan(table)
    level = np.clip(np.where(unknown, 0, table) / axis.max_value * SHADE_COUNT, 0, SHADE_COUNT - 1).astype(np.int8)
    known = np.flatnonzero(~unknown.all(axis=0))
    level[:, : known[0] if len(known) else None] = SHADE_COUNT
    unknown &= level != SHADE_COUNT
    # Map each pixel row to a series
    rows = np.arange(request.height) * len(table) // request.height
    pixels = colors[level][rows]
    if unknown.any():
        x = np.arange(request.width)
        y = np.arange(request.height)[:, None]
        stripe = (x + y) % round(_HATCH_SPACING * request.dpr) < request.dpr
        hatch = np.where(
            stripe, np.uint32(theme.role_color("control").rgb()), np.uint32(theme.role_color("unknown_bg").rgb())
        )
        pixels = np.where(unknown[rows], hatch, pixels)
    if request.height >= _MIN_SEPARATED_ROW_HEIGHT * request.dpr * len(table):
        pixels[np.flatnonzero(np.diff(rows))] = colors[-1]
    return _to_image(pixels, request.dpr)


def _to_image(pixels: npt.NDArray[np.uint32], dpr: float) -> QImage:
    height, width = pixels.shape
    pixels = np.ascontiguousarray(pixels)
    image = QImage(pixels.data, width, height, 4 * width, QImage.Format.Format_RGB32).copy()
    image.setDevicePixelRatio(dpr)
    return image
