"""A horizontal time ruler, with round times below it and event marks above it."""

import time
from typing import NamedTuple

from PySide6.QtCore import QPointF, QRectF
from PySide6.QtGui import QPainter

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import exact_time, format_day_month
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import px, role_color
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY

_DAY = 86400
TICK_STEPS = (
    *(1, 2, 5, 10, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200),
    *(days * _DAY for days in (1, 2, 7, 14, 28, 56, 112)),
)
MARK_MERGE_DISTANCE = 7  # Pixels; closer marks are merged
_MAX_TOOLTIP_EVENTS = 5


class EventMark(NamedTuple):
    """One or more events that are close enough to share a mark; `x` is in pixels."""

    x: float
    events: tuple[Event, ...]

    @property
    def severity(self) -> Severity:
        return max(event.severity for event in self.events)


class TimeRuler:
    """A mixin for widgets that show time from left to right. Subclasses implement `track_rect`.

    Attributes:
        start_time: The Unix time at the left end.
        end_time: The Unix time at the right end.
        events: Oldest first.
        gaps: Time spans without data.
    """

    start_time = 0.0
    end_time = 1.0
    events: tuple[Event, ...] = ()
    gaps: tuple[tuple[float, float], ...] = ()
    _marks: tuple[EventMark, ...] = ()  # A cache; reset it when the attributes above or the size change

    def track_rect(self) -> QRectF:
        """Return the horizontal bar whose width stands for the time from `start_time` to `end_time`."""
        raise NotImplementedError

    def x_of(self, at: float) -> float:
        track = self.track_rect()
        return track.x() + track.width() * (at - self.start_time) / (self.end_time - self.start_time)

    def time_at(self, x: float) -> float:
        track = self.track_rect()
        fraction = min(max((x - track.x()) / track.width(), 0.0), 1.0)
        return self.start_time + fraction * (self.end_time - self.start_time)

    def marks(self) -> tuple[EventMark, ...]:
        if not self._marks and self.events:
            result: list[EventMark] = []
            for event in (event for event in self.events if self.start_time <= event.at <= self.end_time):
                x = self.x_of(event.at)
                if result and x - result[-1].x < MARK_MERGE_DISTANCE:
                    result[-1] = EventMark(result[-1].x, (*result[-1].events, event))
                else:
                    result.append(EventMark(x, (event,)))
            self._marks = tuple(result)
        return self._marks

    def ticks(self) -> list[tuple[float, str]]:
        """Return the time and label of each tick below the track."""
        label_width = px(72)
        min_step = (self.end_time - self.start_time) * label_width / self.track_rect().width()
        step = next((step for step in TICK_STEPS if step >= min_step), TICK_STEPS[-1])
        # In local wall-clock time
        local_seconds = -(-(self.start_time + time.localtime(self.start_time).tm_gmtoff) // step) * step
        result = []
        while (at := time.mktime((*time.gmtime(local_seconds)[:8], -1))) <= self.end_time:
            result.append((at, _tick_label(at, step)))
            local_seconds += step
        return result

    def tooltip_at(self, x: float) -> str:
        """Return the tooltip for a position: its time, or the events there."""
        near = [event for mark in self.marks() if abs(mark.x - x) <= MARK_MERGE_DISTANCE for event in mark.events]
        if not near:
            at = self.time_at(x)
            gap = any(begin < at < end for begin, end in self.gaps)
            return exact_time(at) + (f"\n{_('No data for this time.')}" if gap else "")
        more = len(near) - _MAX_TOOLTIP_EVENTS
        lines = [f"{exact_time(event.at)}  {event.title}" for event in near[:_MAX_TOOLTIP_EVENTS]]
        return "\n".join([*lines, _("and {n} more").format(n=more)] if more > 0 else lines)

    def paint_marks(self, painter: QPainter) -> None:
        y = self.track_rect().y()
        for mark in sorted(self.marks(), key=lambda mark: mark.severity):
            is_serious = mark.severity >= Severity.WARN
            top = y - px(12 if is_serious else 8)
            color = theme.state_color(DISPLAY_STATE_BY_SEVERITY[mark.severity])
            theme.draw_round_rect(painter, QRectF(mark.x - 2, top, 4, y - 1 - top), 1.5, color)

    def paint_ticks(self, painter: QPainter) -> None:
        below = self.track_rect().bottom() + px(3)
        for at, text in self.ticks():
            x = self.x_of(at)
            width = theme.text_width(text, "caption")
            left = min(max(x - width / 2, 0.0), self.track_rect().right() + px(8) - width)
            painter.setPen(role_color("line"))
            painter.drawLine(QPointF(x, below), QPointF(x, below + px(3)))
            theme.draw_text(
                painter,
                rect=QRectF(left, below + px(2), width + 2, px(16)),
                text=text,
                style="caption",
                color_role="text_muted",
            )


def _tick_label(at: float, step: int) -> str:
    local = time.localtime(at)
    if step >= _DAY or (local.tm_hour, local.tm_min, local.tm_sec) == (0, 0, 0):
        return format_day_month(local)
    return time.strftime("%H:%M:%S" if step < 60 else "%H:%M", local)
