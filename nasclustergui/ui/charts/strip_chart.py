"""A live strip chart on a card, with a title, the latest value, and one or two scrolling lines."""

import math
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

import numpy as np
from PySide6.QtCore import QEvent, QPointF, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QEnterEvent, QKeyEvent, QMouseEvent, QPainter, QPaintEvent, QPen, QPixmap, QResizeEvent
from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.core import units
from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.series import Series
from nasclustergui.ui.charts.axis import PERCENT, Quantity, ValueAxis
from nasclustergui.ui.charts.canvas import CanvasScale, ChartCanvas, dash_pattern
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_box
from nasclustergui.ui.widgets.card import Panel

# Of each series: the number of samples ever appended, and its generation, which changes when the clock is set back
SeriesVersions = tuple[tuple[int, int], ...]

_TIME_RANGES = (120.0, 300.0, 900.0)  # Seconds; the ranges that a group of charts can share
_MAX_INCREMENTAL_SAMPLES = 8  # With more new samples than this, the chart is redrawn from scratch
_MIN_SPAN_FOR_CLOCK_LABELS = 600  # Seconds; from here on, the axis shows clock times instead of "… ago"
_REDRAW_EVENTS = (QEvent.Type.DevicePixelRatioChange, QEvent.Type.PaletteChange, QEvent.Type.FontChange)
_OPEN_KEYS = (Qt.Key.Key_Return, Qt.Key.Key_Enter, Qt.Key.Key_Space)
ALIGN_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignVCenter
ALIGN_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter
_ALIGN_CENTER = Qt.AlignmentFlag.AlignHCenter | Qt.AlignmentFlag.AlignVCenter
_PADDING = 12
_LEGEND_LINE_LENGTH = 16  # Length of a line sample in the legend
_WIDEST_VALUE = "000.0 MB/s"  # Reserves space for the value in the header


class StripCard:
    """The card around the canvas, drawn into a pixmap once a minute. Rectangles are in logical pixels.

    Attributes:
        header: The row with the title, the legend and the latest value.
        legend_rect: The legend's rectangle; in a row of its own if the header is too narrow.
        plot_rect: The canvas' rectangle, aligned to device pixels.
        labels: The left, middle and right time labels.
    """

    def __init__(
        self, size: QSize, dpr: float, title: str, names: Sequence[str], axis: ValueAxis, background: str
    ) -> None:
        """`background` is the colour role that shows around the card's corners."""
        self._background = background
        self._size = size
        self._dpr = dpr
        self._title = title
        self._names = names
        self._axis = axis
        self.labels: tuple[str, ...] = ()
        self.header = QRectF(_PADDING, theme.px(8), size.width() - 2 * _PADDING, theme.px(18))
        self.legend_rect = self.header.adjusted(theme.text_width(title, "label") + theme.px(20), 0, 0, 0)
        value = theme.text_width(_WIDEST_VALUE, "strong", tabular_digits=True)
        below = len(names) > 1 and _legend_width(names) + value > self.legend_rect.width()
        if below:
            self.legend_rect = self.header.translated(0, theme.px(18))
        ticks = max(theme.text_width(label, "tick") for label in axis.labels)
        right = size.width() - _PADDING - max(ticks + 6, theme.px(38))
        bottom = size.height() - theme.px(26)
        x0, y0, x1, y1 = (round(edge * dpr) / dpr for edge in (_PADDING, theme.px(50 if below else 34), right, bottom))
        self.plot_rect = QRectF(x0, y0, max(8.0, x1 - x0), max(8.0, y1 - y0))
        self.pixmap = QPixmap()

    def draw(self, labels: tuple[str, ...]) -> None:
        self.labels = labels
        self.pixmap = QPixmap(self._size * self._dpr)
        self.pixmap.setDevicePixelRatio(self._dpr)
        self.pixmap.fill(theme.role_color(self._background))
        painter = QPainter(self.pixmap)
        draw_box(
            painter, QRectF(0, 0, self._size.width(), self._size.height()), radius=8, fill="surface", border="line"
        )
        theme.draw_text(painter, rect=self.header, text=self._title, style="label", color_role="text_secondary")
        painter.setFont(theme.font("tick"))
        painter.setPen(theme.role_color("text_muted"))
        self._draw_ticks(painter)
        self._draw_times(painter)
        if len(self._names) > 1:
            draw_legend(painter, self.legend_rect, self._names)
        painter.end()

    def _draw_ticks(self, painter: QPainter) -> None:
        height = theme.px(16)
        for index in visible_ticks(self.plot_rect.height(), theme.font_metrics("tick").height()):
            label = self._axis.labels[index]
            y = self.plot_rect.bottom() - self.plot_rect.height() * index / 2
            painter.drawText(
                QRectF(self.plot_rect.right() + 6, y - height / 2, self._size.width(), height), ALIGN_LEFT, label
            )

    def _draw_times(self, painter: QPainter) -> None:
        below = QRectF(
            self.plot_rect.left(), self.plot_rect.bottom() + theme.px(5), self.plot_rect.width(), theme.px(16)
        )
        for label, align in zip(self.labels, (ALIGN_LEFT, _ALIGN_CENTER, ALIGN_RIGHT), strict=True):
            painter.drawText(below, align, label)


def visible_ticks(plot_height: float, label_height: float) -> tuple[int, ...]:
    """Return which of the bottom (0), middle (1) and top (2) labels of the value axis fit without overlapping."""
    if plot_height >= 2 * label_height:
        return (0, 1, 2)
    return (0, 2) if plot_height >= label_height else (2,)


def _legend_width(names: Sequence[str]) -> float:
    return sum(_LEGEND_LINE_LENGTH + 4 + theme.text_width(name, "tick") + theme.px(14) for name in names)


def line_pen(line: int) -> QPen:
    """Return the pen for a line's sample in the legend."""
    pen = QPen(theme.series_color(line), 1.8)
    if line:
        pen.setDashPattern(dash_pattern(line))
    return pen


def draw_legend(painter: QPainter, rect: QRectF, names: Sequence[str], style: str = "tick") -> None:
    """Draw a sample and the name of each line, starting at the left of `rect`."""
    x = rect.left()
    y = rect.center().y()
    for index, name in enumerate(names):
        painter.setPen(line_pen(index))
        painter.drawLine(QPointF(x, y), QPointF(x + _LEGEND_LINE_LENGTH, y))
        width = theme.text_width(name, style)
        theme.draw_text(
            painter,
            rect=QRectF(x + _LEGEND_LINE_LENGTH + 4, rect.top(), width, rect.height()),
            text=name,
            style=style,
            color_role="text_secondary",
        )
        x += _LEGEND_LINE_LENGTH + 4 + width + theme.px(14)


@dataclass(frozen=True)
class ChartLine:
    """One line of a chart. `name`, such as "read", is needed if the chart has several lines."""

    series: Series
    name: str = ""


class StripChart(QWidget):
    """Draws the latest values of its series as they arrive. Call `refresh` after appending.

    Only the newest segment is drawn, while the rest scrolls left. The chart is redrawn completely when its size, theme,
    text size, screen, axis or lines change. While hidden it costs nothing.

    Attributes:
        value_text: The latest value of the first line, or "Last seen 03:02:17" if it is missing.

    Signals:
        activated: A double click, Enter or Space asks for the detail chart.
    """

    activated = Signal()

    def __init__(
        self,
        title: str,
        lines: Sequence[ChartLine] = (),
        quantity: Quantity = PERCENT,
        *,
        threshold: float | None = None,
        span_seconds: float = 900.0,
        max_gap_seconds: float = 15.0,
    ) -> None:
        """`threshold` is in the unit of the series and `span_seconds` is the visible range.

        Samples more than `max_gap_seconds` apart are not connected.
        """
        super().__init__()
        self.title = title
        self.quantity = quantity
        self.threshold = threshold
        self.seconds = span_seconds
        self.max_gap_seconds = max_gap_seconds
        self.lines: tuple[ChartLine, ...] = tuple(lines)
        self.value_text = ""
        self._axis: ValueAxis | None = None
        self._card: StripCard | None = None
        self._canvas: ChartCanvas | None = None  # None forces a full redraw at the next paint
        self._drawn_versions: SeriesVersions = ()
        self._labelled_minute = 0  # The minute that the time labels were drawn for
        self.setAttribute(Qt.WidgetAttribute.WA_OpaquePaintEvent)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Expanding)
        self.setFocusPolicy(Qt.FocusPolicy.TabFocus)
        self.setProperty("focusRing", True)
        self._update_value_text()

    def set_lines(self, lines: Sequence[ChartLine], quantity: Quantity | None = None) -> None:
        self.lines = tuple(lines)
        self.quantity = quantity or self.quantity
        self._axis = None
        self.restyle()
        self._update_value_text()

    def refresh(self) -> None:
        """Draw the samples that were appended since the last call."""
        versions = self._series_versions()
        if versions == self._drawn_versions:
            return
        text_changed = self._update_value_text()
        card = self._card
        canvas = self._canvas
        if card is None or canvas is None or not self.isVisible() or not self._draw_new_samples(canvas, versions):
            self.restyle()
            return
        self._drawn_versions = versions
        if self._minute() != self._labelled_minute and (labels := self._time_labels()) != card.labels:
            card.draw(labels)
            self.update()
            return
        # Update one rectangle; a region of two would disable Qt's fast pixmap copying
        self.update((card.plot_rect | card.header if text_changed else card.plot_rect).toAlignedRect())

    def restyle(self) -> None:
        """Force a full redraw at the next paint."""
        self._canvas = None
        self.update()

    def sizeHint(self) -> QSize:
        return QSize(theme.px(340), theme.px(152))

    def minimumSizeHint(self) -> QSize:
        return QSize(theme.px(200), theme.px(120))

    def resizeEvent(self, event: QResizeEvent) -> None:
        self.restyle()

    def changeEvent(self, event: QEvent) -> None:
        if event.type() in _REDRAW_EVENTS:
            self.restyle()
        super().changeEvent(event)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() in _OPEN_KEYS:
            self.activated.emit()
        else:
            super().keyPressEvent(event)

    def enterEvent(self, event: QEnterEvent) -> None:
        self.setToolTip(self.accessibleName())

    def mouseDoubleClickEvent(self, event: QMouseEvent) -> None:
        self.activated.emit()

    def paintEvent(self, event: QPaintEvent) -> None:
        card = self._card
        canvas = self._canvas
        if card is None or canvas is None or canvas.dpr != self.devicePixelRatioF():
            card, canvas = self._redraw()
        painter = QPainter(self)
        if not card.plot_rect.contains(QRectF(event.rect())):
            painter.drawPixmap(0, 0, card.pixmap)
            stale = not self.lines or math.isnan(self.lines[0].series.last_value)
            painter.setFont(theme.font("caption") if stale else theme.font("strong", tabular_digits=True))
            painter.setPen(theme.role_color("text_muted" if stale else "text"))
            painter.drawText(card.header, ALIGN_RIGHT, self.value_text)
        painter.drawPixmap(card.plot_rect.topLeft(), canvas.pixmap)
        painter.end()

    def _series_versions(self) -> SeriesVersions:
        return tuple((line.series.appended_count, line.series.generation) for line in self.lines)

    def _draw_new_samples(self, canvas: ChartCanvas, versions: SeriesVersions) -> bool:
        """Draw the new samples on the canvas. Return False if a full redraw is needed instead."""
        if len(self._drawn_versions) != len(versions):
            return False
        if {new[1] - old[1] for old, new in zip(self._drawn_versions, versions, strict=True)} != {0}:
            return False
        new_counts = {new[0] - old[0] for old, new in zip(self._drawn_versions, versions, strict=True)}
        count = new_counts.pop()
        if new_counts or count > _MAX_INCREMENTAL_SAMPLES or any(len(line.series) <= count for line in self.lines):
            return False
        if self._fitting_axis() != self._axis:
            return False
        newest = [line.series.newest_points(count + 1) for line in self.lines]
        times = newest[0][0].tolist()
        values = [part[1].tolist() for part in newest]
        for i in range(1, count + 1):
            canvas.advance(
                (times[i - 1], times[i]),
                [(line_values[i - 1], line_values[i]) for line_values in values],
                self.max_gap_seconds,
            )
        return True

    def _redraw(self) -> tuple[StripCard, ChartCanvas]:
        dpr = self.devicePixelRatioF()
        self._axis = axis = self._fitting_axis()
        self._card = card = StripCard(
            size=self.size(),
            dpr=dpr,
            title=self.title,
            names=[line.name for line in self.lines],
            axis=axis,
            background=self._background_role(),
        )
        card.draw(self._time_labels())
        width = round(card.plot_rect.width() * dpr)
        height = round(card.plot_rect.height() * dpr)
        thresholds = () if self.threshold is None else (self.threshold,)
        scale = CanvasScale(axis.max_value, (0.0, axis.max_value / 2, axis.max_value), thresholds)
        self._canvas = canvas = ChartCanvas(width=width, height=height, dpr=dpr, span_seconds=self.seconds, scale=scale)
        end = self._end_time()
        lines = [line.series.points_since(end - self.seconds - self.max_gap_seconds) for line in self.lines]
        canvas.redraw(lines, end - self.seconds, end, self.max_gap_seconds)
        self._drawn_versions = self._series_versions()
        return card, canvas

    def _background_role(self) -> str:
        ancestor = self.parentWidget()
        while ancestor is not None and not isinstance(ancestor, Panel):
            ancestor = ancestor.parentWidget()
        return "canvas" if ancestor is None else "surface"

    def _end_time(self) -> float:
        """Return the Unix time of the right edge, which is that of the latest sample."""
        return max((line.series.last_time for line in self.lines if len(line.series)), default=wall_time())

    def _fitting_axis(self) -> ValueAxis:
        if self.quantity.fixed_axis_max is not None and self._axis is not None:
            return self._axis
        start = self._end_time() - self.seconds
        highest = math.nan
        for line in self.lines:
            values = line.series.points_since(start)[1]
            if len(values):
                highest = float(np.fmax(highest, np.fmax.reduce(values)))
        return self.quantity.axis(highest, self._axis)

    def _minute(self) -> int:
        """Return a number that changes whenever the time labels may change."""
        return int(self._end_time() // 60)

    def _time_labels(self) -> tuple[str, ...]:
        if self.seconds < _MIN_SPAN_FOR_CLOCK_LABELS:
            ago = [
                _("{time} ago").format(time=units.format_duration(self.seconds * fraction)) for fraction in (1.0, 0.5)
            ]
            return (*ago, _now_label())
        end = self._end_time()
        self._labelled_minute = self._minute()
        clocks = [time.strftime("%H:%M", time.localtime(end - self.seconds * fraction)) for fraction in (1.0, 0.5)]
        return (*clocks, _now_label())

    def _update_value_text(self) -> bool:
        """Update the value text and accessible name, and return whether they changed."""
        first = self.lines[0].series if self.lines else None
        if first is None or not len(first):
            value = units.DASH
            spoken = _("no values yet")
        elif not math.isnan(first.last_value):
            value = spoken = self.quantity.format_value(first.last_value)
            if len(self.lines) > 1:
                spoken = ", ".join(
                    f"{line.name} {self.quantity.format_value(line.series.last_value)}" for line in self.lines
                )
        elif (seen := first.last_valid_time) is not None:
            value = spoken = _("Last seen {time}").format(time=units.short_time(seen))
        else:
            value = spoken = _("Not responding")
        description = _("{metric}: {values}").format(metric=self.title, values=spoken)
        if value == self.value_text and description == self.accessibleName():
            return False
        self.value_text = value
        self.setAccessibleName(description)
        return True


def refresh_together(charts: Iterable[StripChart]) -> None:
    """Refresh the charts with a common range that grows with the data, so that they are not mostly empty at first."""
    shown = tuple(charts)
    measured = [series for chart in shown for line in chart.lines if len(series := line.series)]
    seconds = max((series.last_time - float(series.times[0]) for series in measured), default=0.0)
    span = next((span for span in _TIME_RANGES if seconds <= span), _TIME_RANGES[-1])
    for chart in shown:
        if chart.seconds != span:
            chart.seconds = span
            chart.restyle()
        chart.refresh()


def _now_label() -> str:
    """Return the label for the right end of the time axis."""
    return time.strftime("%H:%M", time.localtime(wall_time())) if is_playback() else _("now")
