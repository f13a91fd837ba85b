"""An enlarged chart of one metric, with zoom, pan and a cursor that shows the values."""

import importlib
import math
import sys
import threading
from collections.abc import Sequence
from functools import partial
from itertools import permutations
from typing import TYPE_CHECKING

import numpy as np
from PySide6.QtCore import QEvent, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QKeyEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QDialog, QSizePolicy, QVBoxLayout, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration, short_time
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart, draw_legend
from nasclustergui.ui.pyside_types import prepare_for_background_imports
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import Label, button, col, fixed_space, row, stretched

if TYPE_CHECKING:
    from nasclustergui.ui.charts.detail_plot import DetailPlot

_PLOT_MODULE = "nasclustergui.ui.charts.detail_plot"
TIME_RANGES = (300.0, 900.0, 3600.0)
_FOLLOW_TOLERANCE = 0.03  # The view follows new values if it ends within this fraction of its range from the newest
_IMPORT_POLL_MS = 50
REFRESH_MS = 1000

_import_thread: threading.Thread | None = None
_loaded = threading.Event()


def preload() -> None:
    """Import the plotting library in a background thread, soon after the first paint.

    The import takes 0.4 s of CPU, during which the window stays responsive. Further calls do nothing.
    """
    global _import_thread
    if _import_thread is None:
        prepare_for_background_imports()
        _import_thread = threading.Thread(target=_import_plot_module, name="import pyqtgraph", daemon=True)
        _import_thread.start()


def _import_plot_module() -> None:
    import pyqtgraph

    # The exit cleanup walks all live objects to work around a Qt bug that was fixed long ago.
    pyqtgraph.setConfigOptions(exitCleanup=False, antialias=False)
    importlib.import_module(_PLOT_MODULE)
    _loaded.set()


class DetailChart(QWidget):
    """An enlarged view of what a `StripChart` currently shows. Call `refresh` after appending to the series.

    Left and Right move the cursor, Page Up and Page Down pan, + and − zoom, Home shows everything and End the newest
    values.

    Signals:
        moved: The user has zoomed or panned.
        cursor_moved: Carries the Unix time of the cursor, or None.
    """

    moved = Signal()
    cursor_moved = Signal(object)

    def __init__(self, strip: StripChart, title: str, *, has_controls: bool = True) -> None:
        """Without `has_controls`, the legend and the time ranges are left to the view that holds several charts."""
        super().__init__()
        # Copied, because the strip chart may switch to other series
        self.title = title
        self.lines = strip.lines
        self.quantity = strip.quantity
        self._threshold = strip.threshold
        self._max_gap_seconds = strip.max_gap_seconds  # Samples more than this many seconds apart are not connected
        self.cursor_at: float | None = None
        self._range_seconds = TIME_RANGES[1]
        self._follows_newest = True
        self._is_refreshing = False
        self._plot: DetailPlot | None = None
        self._values_label: Label = Label("", "body", "text_secondary", wrap=not has_controls)
        self._range_buttons = [
            button(format_duration(span), "quiet", small=True, on_click=partial(self.show_newest, span))
            for span in (TIME_RANGES if has_controls else ())
        ]
        self._plot_layout = QVBoxLayout()
        for range_button in self._range_buttons:
            range_button.setCheckable(True)
        header = row(
            Label(title, "heading"),
            fixed_space(12),
            stretched(ChartLegend(self.lines if has_controls else ())),
            *self._range_buttons,
            gap=4,
        )
        self.setLayout(col(header, self._values_label, stretched(self._plot_layout), gap=6, margins=(16, 12, 16, 12)))
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Expanding)
        self._import_timer = repeating_timer(self, _IMPORT_POLL_MS, self._on_loaded)
        preload()
        if _loaded.is_set():
            self._on_loaded()
        else:
            self._import_timer.start()
            self.refresh()

    def show_newest(self, seconds: float) -> None:
        """Show the last `seconds` and follow new values."""
        self._range_seconds = seconds
        self._follows_newest = True
        self.refresh()
        self.moved.emit()

    def follow(self, other: DetailChart) -> None:
        """Show the same time range as the other chart."""
        self._range_seconds = other._range_seconds
        self._follows_newest = other._follows_newest
        self._is_refreshing = True
        if self._plot is not None:
            start, end = other.visible_range()
            first, last = self._data_time_range()
            self._plot.set_limits(min(first, start), max(last, end))
            self._plot.set_range(start, end)
        self._is_refreshing = False

    def show_all(self) -> None:
        first, last = self._data_time_range()
        self.show_newest(last - first)

    def refresh(self) -> None:
        """Draw appended values, scrolling along if the view is following the newest ones."""
        plot = self._plot
        if plot is not None:
            first, last = self._data_time_range()
            self._is_refreshing = True
            plot.set_limits(min(first, last - self._range_seconds), last)
            if self._follows_newest:
                plot.set_range(last - self._range_seconds, last)
            else:
                plot.redraw()
            self._is_refreshing = False
        for span, range_button in zip(TIME_RANGES, self._range_buttons, strict=False):
            range_button.setChecked(self._follows_newest and abs(span - self._range_seconds) < 1)
        self._show_values()

    def visible_range(self) -> tuple[float, float]:
        """Return the visible time range as Unix times."""
        if self._plot is not None:
            return self._plot.visible_range()
        last = self._data_time_range()[1]
        return last - self._range_seconds, last

    def set_cursor(self, timestamp: float | None) -> None:
        """Move the cursor of this chart and of those that are linked to it."""
        self.show_cursor(timestamp)
        self.cursor_moved.emit(timestamp)

    def show_cursor(self, timestamp: float | None) -> None:
        """Show the values of the sample nearest to that Unix time; None shows the newest."""
        self.cursor_at = None if timestamp is None else self._nearest(timestamp)
        if self._plot is not None:
            self._plot.set_cursor(self.cursor_at)
        self._show_values()

    def restyle(self) -> None:
        if self._plot is not None:
            self._plot.restyle()

    def sizeHint(self) -> QSize:
        return QSize(theme.px(900), theme.px(480))

    def paintEvent(self, event: QPaintEvent) -> None:
        QPainter(self).fillRect(event.rect(), theme.role_color("surface"))

    def leaveEvent(self, event: QEvent) -> None:
        self.set_cursor(None)

    def keyPressEvent(self, event: QKeyEvent) -> None:
        start, end = self.visible_range()
        key = event.key()
        if key in (Qt.Key.Key_Left, Qt.Key.Key_Right):
            self._step_cursor(-1 if key == Qt.Key.Key_Left else 1)
        elif key in (Qt.Key.Key_PageUp, Qt.Key.Key_PageDown):
            shift = (end - start) * (-0.5 if key == Qt.Key.Key_PageUp else 0.5)
            self._set_range(start + shift, end + shift)
        elif key in (Qt.Key.Key_Plus, Qt.Key.Key_Equal):
            self._set_range(start + (end - start) / 4, end - (end - start) / 4)
        elif key == Qt.Key.Key_Minus:
            self._set_range(start - (end - start) / 2, end + (end - start) / 2)
        elif key == Qt.Key.Key_Home:
            self.show_all()
        elif key == Qt.Key.Key_End:
            self.show_newest(end - start)
        else:
            super().keyPressEvent(event)

    def _set_range(self, start: float, end: float) -> None:
        if self._plot is not None:
            self._plot.set_range(start, end)

    def _on_loaded(self) -> None:
        if not _loaded.is_set():
            return
        self._import_timer.stop()
        module = sys.modules[_PLOT_MODULE]
        self._plot = plot = module.DetailPlot(self.lines, self.quantity, self._threshold, self._max_gap_seconds)
        self._plot_layout.addWidget(plot.widget)
        plot.widget.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        plot.widget.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Ignored)
        plot.widget.setAccessibleName(self.title)
        plot.on_range = self._on_range
        plot.on_cursor = self.set_cursor
        self.refresh()

    def _on_range(self, start: float, end: float) -> None:
        if self._is_refreshing:  # Changed by `refresh`, not by the user
            return
        last = self._data_time_range()[1]
        self._range_seconds = end - start
        self._follows_newest = last <= end + self._range_seconds * _FOLLOW_TOLERANCE
        self.moved.emit()

    def _data_time_range(self) -> tuple[float, float]:
        """Return the Unix times of the oldest and newest value of all lines."""
        time_arrays = [line.series.times for line in self.lines if len(line.series)]
        if not time_arrays:
            return 0.0, self._range_seconds
        return min(float(times[0]) for times in time_arrays), max(float(times[-1]) for times in time_arrays)

    def _times(self) -> np.ndarray[tuple[int], np.dtype[np.float64]]:
        return max((line.series.times for line in self.lines), key=len, default=np.empty(0))

    def _nearest(self, timestamp: float) -> float | None:
        times = self._times()
        return float(times[np.argmin(np.abs(times - timestamp))]) if len(times) else None

    def _step_cursor(self, step: int) -> None:
        times = self._times()
        if not len(times):
            return
        index = len(times) - 1 if self.cursor_at is None else int(np.searchsorted(times, self.cursor_at))
        timestamp = float(times[min(max(index + step, 0), len(times) - 1)])
        start, end = self.visible_range()
        if not start <= timestamp <= end:
            self._set_range(timestamp - (end - start) / 2, timestamp + (end - start) / 2)
        self.set_cursor(timestamp)

    def _show_values(self) -> None:
        """Show the values at the cursor, or the newest ones, in the label and the accessible name."""
        parts = []
        at = self.cursor_at
        for line in self.lines:
            if not len(line.series):
                continue
            if self.cursor_at is None:
                value = line.series.last_value
                at = line.series.last_time
            else:
                values = line.series.points_since(self.cursor_at)[1]
                value = float(values[0]) if len(values) else math.nan
            parts.append(f"{line.name} {self.quantity.format_value(value)}".strip())
        if at is None or not parts:
            text = _("No values yet")
        else:
            text = _("{time}: {values}").format(time=short_time(at), values=", ".join(parts))
        self._values_label.set_text(text)
        self.setAccessibleName(_("{metric}, {text}").format(metric=self.title, text=text))


def link_charts(charts: Sequence[DetailChart]) -> None:
    """Let the charts share their time range and their cursor."""
    for source, target in permutations(charts, 2):
        source.moved.connect(partial(target.follow, source))
        source.cursor_moved.connect(target.show_cursor)


class ChartLegend(QWidget):
    """The legend, shown if there is more than one line."""

    def __init__(self, lines: Sequence[ChartLine]) -> None:
        super().__init__()
        self._names = [line.name for line in lines] if len(lines) > 1 else []
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Preferred)

    def sizeHint(self) -> QSize:
        return QSize(theme.px(200), theme.px(20))

    def paintEvent(self, event: QPaintEvent) -> None:
        draw_legend(QPainter(self), QRectF(self.rect()), self._names, "caption")


class DetailChartDialog(QDialog):
    """A dialog with an enlarged strip chart. It shares the chart's series, so it stays up to date. Esc closes it."""

    def __init__(self, strip: StripChart, subject: str, parent: QWidget | None = None) -> None:
        """`subject` says what the metric belongs to, such as a node name."""
        super().__init__(parent)
        title = f"{subject}: {strip.title}" if subject else strip.title
        self.setWindowTitle(title)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self.setWindowFlag(Qt.WindowType.WindowMaximizeButtonHint, True)
        self.chart = DetailChart(strip, title)
        self.setLayout(col(self.chart))
        self.chart.setFocus()
        self._timer = repeating_timer(self, REFRESH_MS, self.chart.refresh)
        self._timer.start()
