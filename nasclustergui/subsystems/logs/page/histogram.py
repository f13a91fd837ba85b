"""A histogram of entries over time, stacked by severity. Clicking a bar jumps to its time."""

from bisect import bisect_left
from collections.abc import Sequence
from itertools import pairwise

from PySide6.QtCore import QEvent, QRectF, Qt, Signal
from PySide6.QtGui import QHelpEvent, QMouseEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QToolTip, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_count, short_time
from nasclustergui.subsystems.logs.model import LogEntry, LogSeverity, SeverityCounts
from nasclustergui.subsystems.logs.read.timeline import EntryKey
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import role_color

BAR_COUNT = 120
BAR_COLOR_ROLES = ("control", "warn", "critical")  # from bottom to top
_BAR_HEIGHT = 30
_AXIS_HEIGHT = 16
_TICK_SPACING = 170  # Pixels


def count_bars(keys: Sequence[EntryKey], rows: Sequence[LogEntry], n: int = BAR_COUNT) -> list[SeverityCounts]:
    """Count the entries in `n` equal intervals between the first and the last."""
    if not keys:
        return []
    first = keys[0].timestamp_us
    span = keys[-1].timestamp_us - keys[0].timestamp_us + 1
    ends = [bisect_left(keys, EntryKey.lower_bound(bar_start(bar, first, span, n))) for bar in range(n + 1)]
    counts = []
    for begin, end in pairwise(ends):
        severities = [entry.severity for entry in rows[begin:end]]
        errors = severities.count(LogSeverity.ERROR) + severities.count(LogSeverity.CRITICAL)
        warnings = severities.count(LogSeverity.WARNING)
        counts.append(SeverityCounts(len(severities) - errors - warnings, warnings, errors))
    return counts


def bar_start(bar: int, first: int, span: int, n: int = BAR_COUNT) -> int:
    """Return a bar's start time in microseconds, rounded up because none of its entries is older."""
    return first - (-span * bar // n)  # ceiling division


class LogHistogram(QWidget):
    """Shows the data passed to `show_entries` or `show_bars`.

    Signals:
        bar_clicked: The start of the clicked bar, in microseconds since the epoch.
    """

    bar_clicked = Signal(object)  # Qt's int is only 32 bits

    def __init__(self) -> None:
        super().__init__()
        self.bars: list[SeverityCounts] = []
        self._start_us = 0
        self._span_us = 0
        self.setAccessibleName(_("Entries over time"))
        self.setCursor(Qt.CursorShape.PointingHandCursor)
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(theme.px(_BAR_HEIGHT + _AXIS_HEIGHT))

    def show_entries(self, keys: Sequence[EntryKey], rows: Sequence[LogEntry]) -> None:
        first, span = (keys[0].timestamp_us, keys[-1].timestamp_us - keys[0].timestamp_us + 1) if keys else (0, 0)
        self.show_bars(first, span, count_bars(keys, rows))

    def show_bars(self, first: int, span: int, bars: list[SeverityCounts]) -> None:
        """Show bars that divide `span` microseconds, starting at `first`, into equal intervals."""
        self.bars = bars
        self._start_us = first
        self._span_us = span
        self.update()

    def _bar_at(self, x: float) -> int:
        n = len(self.bars)
        return min(max(int(x * n / max(self.width(), 1)), 0), n - 1)

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        width = self.width() / max(len(self.bars), 1)
        baseline = self.height() - theme.px(_AXIS_HEIGHT)
        height = baseline - 2
        tallest = max(map(sum, self.bars), default=0)
        for n, bar in enumerate(self.bars):
            bottom = float(baseline)
            for amount, role in zip(bar, BAR_COLOR_ROLES, strict=True):
                if amount:  # keep a single error visible among thousands of entries
                    segment_height = max(height * amount / tallest, 2.0)
                    bottom -= segment_height
                    painter.fillRect(QRectF(n * width, bottom, max(width - 1, 1.0), segment_height), role_color(role))
        if self._span_us:
            self._paint_axis(painter, baseline)

    def _paint_axis(self, painter: QPainter, baseline: int) -> None:
        """Draw the time axis with evenly spaced ticks. The first and last labels are the ends of the range."""
        painter.fillRect(0, baseline, self.width(), 1, role_color("line"))
        intervals = max(1, self.width() // theme.px(_TICK_SPACING))
        for tick in range(intervals + 1):
            x = (self.width() - 1) * tick / intervals
            text = short_time((self._start_us + self._span_us * tick / intervals) / 1e6)
            width = theme.text_width(text, "tick") + 2
            left = min(max(x - width / 2, 0), self.width() - width)
            painter.fillRect(QRectF(x, baseline, 1, 3), role_color("control"))
            rect = QRectF(left, baseline + 2, width, self.height() - baseline - 2)
            theme.draw_text(painter, rect, text, style="tick", color_role="text_muted")

    def mousePressEvent(self, event: QMouseEvent) -> None:
        if self._span_us and event.button() is Qt.MouseButton.LeftButton:
            self.bar_clicked.emit(self._bar_start(self._bar_at(event.position().x())))

    def _bar_start(self, bar: int) -> int:
        return bar_start(bar, self._start_us, self._span_us, len(self.bars))

    def event(self, event: QEvent) -> bool:
        if isinstance(event, QHelpEvent) and event.type() is QEvent.Type.ToolTip and self._span_us:
            n = self._bar_at(event.pos().x())
            text = _("From {time} · entries: {n} · warnings: {warnings} · errors: {errors}")
            numbers = {"n": sum(self.bars[n]), "warnings": self.bars[n].warnings, "errors": self.bars[n].errors}
            formatted = {name: format_count(number) for name, number in numbers.items()}
            QToolTip.showText(
                event.globalPos(), text.format(time=short_time(self._bar_start(n) / 1e6), **formatted), self
            )
            return True
        return super().event(event)
