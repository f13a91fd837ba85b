"""A card that charts one metric for many series over the page's shared time range. See `rendering` for the image."""

import math
from typing import NamedTuple

from PySide6.QtCore import QEvent, QObject, QPointF, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QHelpEvent, QKeyEvent, QMouseEvent, QPainter, QPaintEvent, QPen, QWheelEvent
from PySide6.QtWidgets import QSizePolicy, QToolTip, QWidget
from shiboken6 import isValid

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.series import ValueArray
from nasclustergui.core.units import short_time
from nasclustergui.ui.charts.axis import Quantity
from nasclustergui.ui.charts.rendering import (
    MAX_LINE_SERIES,
    RenderedChart,
    RenderRequest,
    SeriesByName,
    heat_map_colors,
    render_chart,
)
from nasclustergui.ui.charts.ruler import MARK_MERGE_DISTANCE, TimeRuler
from nasclustergui.ui.charts.strip_chart import ALIGN_LEFT, ALIGN_RIGHT, line_pen
from nasclustergui.ui.charts.time_view import TimeViewport
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_box
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY

_PADDING = 12
_HEADER_HEIGHT = 38
_TIME_AXIS_HEIGHT = 22
_VALUE_AXIS_WIDTH = 68
_MIN_PLOT_HEIGHT = 124
_PREFERRED_WIDTH = 480
_LEGEND_LINE_LENGTH = 24  # Length of a line sample in the legend
_LEGEND_GAP = 16
_USUAL_LEGEND_COLUMNS = 4  # Assumed until the names are known
# Heights of a legend row and of a name next to the heat map
_LEGEND_ROW_HEIGHT = 17
_NAME_HEIGHT = 14
# The heat map aims for this total height, with rows of 2 to 16 pixels
_MAP_HEIGHT = 360
_MAX_MAP_ROW_HEIGHT = 16
_MAP_NAMES_WIDTH = 200
_TALL_MAP_SERIES = 24  # A heat map with more rows also asks for more width
_TALL_MAP_WIDTH = 760
_COLOR_SCALE_HEIGHT = 120  # Height of the heat map's colour scale
_MAX_ACCESSIBLE_SERIES = 8  # Series whose values are given to screen readers


class ChartRenderer(QObject):
    """Renders charts in a worker thread, one at a time, so that the GUI thread is not starved."""

    def __init__(self, jobs: JobRunner) -> None:
        super().__init__()
        self._jobs = jobs
        self._is_rendering = False
        self._pending_requests: dict[TimeChart, RenderRequest] = {}

    def request(self, chart: TimeChart, request: RenderRequest) -> None:
        self._pending_requests.pop(chart, None)
        self._pending_requests[chart] = request
        self._render_next()

    def _render_next(self) -> None:
        if self._is_rendering or not self._pending_requests:
            return
        chart, request = self._pending_requests.popitem()
        self._is_rendering = True

        def done(rendered: RenderedChart) -> None:
            self._is_rendering = False
            if isValid(chart):
                chart.show_rendered(rendered)
            self._render_next()

        def failed(error: Exception) -> None:
            self._is_rendering = False
            self._render_next()
            raise error

        self._jobs.submit_unlisted(self, lambda: render_chart(request), on_done=done, on_failed=failed)


class _RenderKey(NamedTuple):
    """Everything that a rendered image depends on."""

    since: float
    until: float
    width: int
    height: int
    appearance: tuple[str, float, float]
    series_id: int


class TimeChart(TimeRuler, QWidget):
    """Immediately paints the last image, shifted and stretched to the current range, while a sharp one is rendered.

    Attributes:
        series: The data shown; see `set_series`.

    Signals:
        series_count_changed: The preferred size may have changed.
    """

    series_count_changed = Signal()

    def __init__(self, title: str, quantity: Quantity, view: TimeViewport, renderer: ChartRenderer) -> None:
        super().__init__()
        self.title = title
        self._quantity = quantity
        self.threshold: float | None = None
        self._view = view
        self._renderer = renderer
        self.series: SeriesByName = {}
        self._series_count = 0
        self._legend_entry_width = 0.0  # 0 until the first image is rendered
        self._rendered: RenderedChart | None = None
        self._render_key: _RenderKey | None = None
        self._hovered_row: int | None = None  # The heat map row under the pointer
        self._drag_x: float | None = None
        self._track = QRectF()
        self.setMouseTracking(True)
        self.setFocusPolicy(Qt.FocusPolicy.TabFocus)
        self.setProperty("focusRing", True)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Expanding)
        view.moved.connect(self.update)
        view.cursor_moved.connect(self._on_cursor_moved)
        self._update_accessibility()

    def reserve_rows(self, count: int) -> None:
        """Reserve space for this many series."""
        if count != self._series_count:
            self._series_count = count
            self.updateGeometry()
            self.series_count_changed.emit()

    def set_threshold(self, threshold: float | None) -> None:
        """Set the dashed threshold line, in the unit of the series."""
        if threshold != self.threshold:
            self.threshold = threshold
            self._render_key = None
            self.update()

    def set_series(self, series: SeriesByName) -> None:
        """Show new data. The arrays must not be modified afterwards."""
        self.series = series
        self._render_key = None
        self.reserve_rows(len(series))
        self.update()

    def show_rendered(self, rendered: RenderedChart) -> None:
        self._rendered = rendered
        self._legend_entry_width = _legend_entry_width(rendered)
        self._update_accessibility()
        self.update()

    def sizeHint(self) -> QSize:
        count = self._series_count
        if count > MAX_LINE_SERIES:
            body = count * min(max(_MAP_HEIGHT // count, 2), theme.px(_MAX_MAP_ROW_HEIGHT))
        else:
            legend_rows = max(1, math.ceil(count / _USUAL_LEGEND_COLUMNS))
            body = theme.px(_MIN_PLOT_HEIGHT + legend_rows * _LEGEND_ROW_HEIGHT)
        width = _TALL_MAP_WIDTH if count > _TALL_MAP_SERIES else _PREFERRED_WIDTH
        return QSize(theme.px(width), body + theme.px(_HEADER_HEIGHT + _TIME_AXIS_HEIGHT) + _PADDING)

    def minimumSizeHint(self) -> QSize:
        return QSize(theme.px(320), self.sizeHint().height())

    def plot_rect(self) -> QRectF:
        """Return the plot's rectangle, aligned to device pixels.

        A heat map has its names to the left of it, and a line chart has its legend below.
        """
        left: float = _PADDING
        bottom = self.height() - _PADDING - theme.px(_TIME_AXIS_HEIGHT)
        if self._series_count > MAX_LINE_SERIES:
            left = min(theme.px(_MAP_NAMES_WIDTH), self.width() * 0.3)
        else:
            bottom -= theme.px(_LEGEND_ROW_HEIGHT) * max(1, math.ceil(self._series_count / self._legend_columns()))
        dpr = self.devicePixelRatioF()
        edges = (left, theme.px(_HEADER_HEIGHT), self.width() - theme.px(_VALUE_AXIS_WIDTH), bottom)
        x0, y0, x1, y1 = (round(edge * dpr) / dpr for edge in edges)
        return QRectF(x0, y0, max(x1 - x0, 8.0), max(y1 - y0, 8.0))

    def track_rect(self) -> QRectF:
        """Return the line along which `TimeRuler` draws its ticks and event marks: the plot's bottom edge."""
        return self._track

    def _legend_columns(self) -> int:
        if not self._legend_entry_width:
            return _USUAL_LEGEND_COLUMNS
        return max(1, int((self.width() - 2 * _PADDING + _LEGEND_GAP) // (self._legend_entry_width + _LEGEND_GAP)))

    # ---- Input

    def event(self, event: QEvent) -> bool:
        """List the events at a mark in its tooltip."""
        if not isinstance(event, QHelpEvent):
            return super().event(event)
        x = event.pos().x()
        if any(abs(mark.x - x) <= MARK_MERGE_DISTANCE for mark in self.marks()):
            QToolTip.showText(event.globalPos(), self.tooltip_at(x), self)
        else:
            QToolTip.hideText()
        return True

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        plot = self.plot_rect()
        at = event.position()
        rendered = self._rendered
        if self._drag_x is not None:
            self._view.pan((self._drag_x - at.x()) / plot.width() * self._view.span_seconds)
            self._drag_x = at.x()
        inside = plot.contains(at)
        is_map = rendered is not None and len(rendered.names) > MAX_LINE_SERIES
        self._hovered_row = int((at.y() - plot.y()) / plot.height() * len(self.series)) if inside and is_map else None
        self._view.set_cursor(self._time_at(at.x()) if inside else None)
        self.update()

    def mousePressEvent(self, event: QMouseEvent) -> None:
        if event.button() == Qt.MouseButton.LeftButton and self.plot_rect().contains(event.position()):
            self._drag_x = event.position().x()

    def mouseReleaseEvent(self, _event: QMouseEvent) -> None:
        self._drag_x = None

    def leaveEvent(self, _event: QEvent) -> None:
        self._hovered_row = None
        self._view.set_cursor(None)

    def wheelEvent(self, event: QWheelEvent) -> None:
        if not self._view.handle_wheel(event, self._time_at(event.position().x())):
            event.ignore()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if not self._view.handle_key(event):
            super().keyPressEvent(event)

    def _time_at(self, x: float) -> float:
        plot = self.plot_rect()
        view = self._view
        return view.since + min(max((x - plot.x()) / plot.width(), 0.0), 1.0) * view.span_seconds

    def _on_cursor_moved(self) -> None:
        if self.hasFocus():
            self._update_accessibility()
        self.update()

    # ---- Values

    def _current_values(self, rendered: RenderedChart) -> ValueArray:
        """Return the values at the cursor, or the newest visible ones."""
        at = self._view.cursor_time
        return rendered.values_at(rendered.request.until if at is None else at)

    def _value_text(self, rendered: RenderedChart, values: ValueArray, row: int) -> str:
        """Format a value. If the newest one is missing, say when the series was last seen."""
        if math.isnan(values[row]) and self._view.cursor_time is None and not math.isnan(rendered.last_seen[row]):
            return _("Last seen {time}").format(time=short_time(rendered.last_seen[row]))
        return self._quantity.format_value(float(values[row]))

    def _update_accessibility(self) -> None:
        """Update the accessible name."""
        rendered = self._rendered
        text = _("No values yet")
        if rendered is not None and not all(map(math.isnan, rendered.last_seen)):
            values = self._current_values(rendered)
            at = self._view.cursor_time
            entries = (
                f"{name} {self._value_text(rendered, values, index)}"
                for index, name in enumerate(rendered.names[:_MAX_ACCESSIBLE_SERIES])
            )
            text = _("{time}: {values}").format(
                time=short_time(at or rendered.request.until), values=", ".join(entries)
            )
        self.setAccessibleName(_("{metric}, {text}").format(metric=self.title, text=text))

    # ---- Painting

    def paintEvent(self, _event: QPaintEvent) -> None:
        plot = self.plot_rect()
        rendered = self._rendered
        self._request_render(plot)
        painter = QPainter(self)
        draw_box(painter, QRectF(self.rect()), radius=8, fill="surface", border="line")
        header = QRectF(_PADDING, theme.px(8), self.width() - 2 * _PADDING, theme.px(18))
        theme.draw_text(painter, rect=header, text=self.title, style="strong")
        if rendered is None or not rendered.names:
            if rendered is not None:
                text = _("No values yet")
                center = Qt.AlignmentFlag.AlignCenter
                theme.draw_text(
                    painter, rect=self.rect(), text=text, style="caption", color_role="text_muted", align=center
                )
            return
        values = self._current_values(rendered)
        if len(rendered.names) > MAX_LINE_SERIES:
            self._paint_names(painter, plot, rendered, values)
            self._paint_color_scale(painter, plot)
            theme.draw_text(
                painter,
                rect=header,
                text=self._heat_map_summary(rendered, values),
                style="label",
                color_role="text",
                align=ALIGN_RIGHT,
            )
        else:
            self._paint_legend(painter, plot, rendered, values)
            at = self._view.cursor_time
            theme.draw_text(
                painter,
                rect=header,
                text=short_time(at) if at is not None else "",
                style="label",
                color_role="text",
                align=ALIGN_RIGHT,
            )
        self._paint_value_axis(painter, plot, rendered)
        self._update_ruler(plot)
        self.paint_ticks(painter)
        self._paint_image(painter, plot, rendered)
        self.paint_marks(painter)

    def _update_ruler(self, plot: QRectF) -> None:
        view = self._view
        track = QRectF(plot.x(), plot.bottom(), plot.width(), 0)
        if (view.since, view.until, track) != (
            self.start_time,
            self.end_time,
            self._track,
        ) or view.events is not self.events:
            self.start_time = view.since
            self.end_time = view.until
            self.events = view.events
            self._track = track
            self._marks = ()

    def _request_render(self, plot: QRectF) -> None:
        """Request a new image if needed. Only visible charts are painted, so only those are rendered."""
        dpr = self.devicePixelRatioF()
        view = self._view
        width = round(plot.width() * dpr)
        height = round(plot.height() * dpr)
        key = _RenderKey(
            since=view.since,
            until=view.until,
            width=width,
            height=height,
            appearance=(theme.theme_name(), theme.text_scale_factor(), dpr),
            series_id=id(self.series),
        )
        if key != self._render_key:
            self._render_key = key
            axis = self._rendered.axis if self._rendered else None
            value_scale = (self._quantity, self.threshold, axis)
            self._renderer.request(
                self, RenderRequest(self.series, view.since, view.until, width, height, dpr, *value_scale)
            )

    def _paint_image(self, painter: QPainter, plot: QRectF, rendered: RenderedChart) -> None:
        view = self._view
        request = rendered.request
        per_second = plot.width() / view.span_seconds
        painter.setClipRect(plot)
        left = plot.x() + (request.since - view.since) * per_second
        painter.drawImage(
            QRectF(left, plot.y(), (request.until - request.since) * per_second, plot.height()), rendered.image
        )
        for mark in self.marks():
            if mark.severity >= Severity.WARN:
                painter.setPen(
                    QPen(theme.state_color(DISPLAY_STATE_BY_SEVERITY[mark.severity]), 1, Qt.PenStyle.DotLine)
                )
                self._paint_time_marker(painter, plot, mark.events[0].at)
        if view.cursor_time is not None:
            painter.setPen(QPen(theme.role_color("text"), 1))
            self._paint_time_marker(painter, plot, view.cursor_time)

    def _paint_time_marker(self, painter: QPainter, plot: QRectF, at: float) -> None:
        x = round(plot.x() + (at - self._view.since) / self._view.span_seconds * plot.width()) + 0.5
        painter.drawLine(QPointF(x, plot.top()), QPointF(x, plot.bottom()))

    def _paint_legend(self, painter: QPainter, plot: QRectF, rendered: RenderedChart, values: ValueArray) -> None:
        """Draw each line's sample, name and value below the time axis."""
        height = theme.px(_LEGEND_ROW_HEIGHT)
        width = min(self._legend_entry_width, self.width() - 2 * _PADDING)
        top = plot.bottom() + theme.px(_TIME_AXIS_HEIGHT) + 4
        column_count = self._legend_columns()
        for index, name in enumerate(rendered.names):
            line, column = divmod(index, column_count)
            row = QRectF(_PADDING + column * (width + _LEGEND_GAP), top + line * height, width, height)
            painter.setPen(line_pen(index))
            painter.drawLine(
                QPointF(row.x(), row.center().y()), QPointF(row.x() + _LEGEND_LINE_LENGTH, row.center().y())
            )
            label = row.adjusted(_LEGEND_LINE_LENGTH + 6, 0, 0, 0)
            value = self._value_text(rendered, values, index)
            label.setWidth(
                min(label.width(), theme.text_width(name, "caption") + theme.text_width(value, "caption") + 6)
            )
            self._paint_name(painter, row=label, name=name, value=value, number=values[index])

    def _paint_name(self, painter: QPainter, row: QRectF, name: str, value: str, number: float) -> None:
        role = "text_muted" if math.isnan(number) else "text"
        available = row.width() - theme.text_width(value, "caption") - 6
        fits = theme.text_width(name, "caption") <= available
        theme.draw_text(
            painter,
            rect=QRectF(row.x(), row.y(), available, row.height()),
            text=name,
            style="caption",
            color_role="text_secondary",
            elide=not fits,
        )
        theme.draw_text(painter, rect=row, text=value, style="caption", color_role=role, align=ALIGN_RIGHT)

    def _paint_names(self, painter: QPainter, plot: QRectF, rendered: RenderedChart, values: ValueArray) -> None:
        """Draw as many names next to their rows as fit, always including the row under the pointer."""
        available = theme.px(_NAME_HEIGHT)
        row_height = plot.height() / len(rendered.names)
        last_y = plot.y() - available
        hovered = (
            self._hovered_row if self._hovered_row is not None and self._hovered_row < len(rendered.names) else None
        )
        middle = math.inf if hovered is None else plot.y() + (hovered + 0.5) * row_height
        for index, name in enumerate(rendered.names):
            y = plot.y() + (index + 0.5) * row_height
            if index != hovered and (y - last_y < available or abs(y - middle) < available):
                continue
            last_y = y
            row = QRectF(_PADDING, y - available / 2, plot.x() - 2 * _PADDING, available)
            if index == hovered:
                painter.fillRect(row.adjusted(-4, 0, 4, 0), theme.role_color("selected"))
            self._paint_name(painter, row, name, value=self._value_text(rendered, values, index), number=values[index])

    def _heat_map_summary(self, rendered: RenderedChart, values: ValueArray) -> str:
        """Return the heat map's header text: the cursor time and the series with the highest value."""
        at = self._view.cursor_time
        known = [index for index, value in enumerate(values.tolist()) if not math.isnan(value)]
        when = short_time(at) if at is not None else ""
        if not known:
            return when
        top = max(known, key=lambda index: float(values[index]))
        text = _("highest: {name} {value}").format(
            name=rendered.names[top], value=self._value_text(rendered, values, top)
        )
        return f"{when}  {text}".strip()

    def _paint_value_axis(self, painter: QPainter, plot: QRectF, rendered: RenderedChart) -> None:
        height = theme.px(16)
        left = plot.right() + (16 if len(rendered.names) > MAX_LINE_SERIES else 6)
        axis_height = (
            min(plot.height(), theme.px(_COLOR_SCALE_HEIGHT))
            if len(rendered.names) > MAX_LINE_SERIES
            else plot.height()
        )
        for index, text in enumerate(rendered.axis.labels):
            y = plot.top() + axis_height - axis_height * index / 2
            theme.draw_text(
                painter,
                rect=QRectF(left, y - height / 2, self.width(), height),
                text=text,
                style="tick",
                color_role="text_muted",
                align=ALIGN_LEFT,
            )

    def _paint_color_scale(self, painter: QPainter, plot: QRectF) -> None:
        """Draw the heat map's colour scale."""
        colors = heat_map_colors()
        row_height = min(plot.height(), theme.px(_COLOR_SCALE_HEIGHT)) / len(colors)
        for index, color in enumerate(reversed(colors)):
            painter.fillRect(QRectF(plot.right() + 5, plot.top() + index * row_height, 7, row_height + 0.5), color)


def _legend_entry_width(rendered: RenderedChart) -> float:
    """Return a width that fits the longest name and any value, so that the legend stays still as values change."""
    if not 0 < len(rendered.names) <= MAX_LINE_SERIES:
        return 0.0
    newest = rendered.values_at(rendered.request.until).tolist()
    last_seen = [at for at, value in zip(rendered.last_seen, newest, strict=True) if math.isnan(value) and at > 0]
    highest = rendered.request.quantity.format_value(rendered.axis.max_value)
    # A lower value can be longer, so one more digit is reserved
    value = _("Last seen {time}").format(time=short_time(min(last_seen))) if last_seen else f"{highest}0"
    name_width = max(theme.text_width(name, "caption") for name in rendered.names)
    return _LEGEND_LINE_LENGTH + 12 + name_width + theme.text_width(value, "caption")
