"""The state that all charts of a page share: the visible time range and the cursor."""

import math

from PySide6.QtCore import QObject, Qt, Signal
from PySide6.QtGui import QKeyEvent, QWheelEvent

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event

MIN_RANGE_SECONDS = 60.0
MAX_FITTED_SECONDS = 3600.0
_YEAR = 366 * 86400.0
_NAVIGATION_KEYS = {  # Key → (pan distance as a fraction of the range, zoom factor)
    Qt.Key.Key_PageUp: (-0.5, 1.0),
    Qt.Key.Key_PageDown: (0.5, 1.0),
    Qt.Key.Key_Plus: (0.0, 0.5),
    Qt.Key.Key_Equal: (0.0, 0.5),
    Qt.Key.Key_Minus: (0.0, 2.0),
}
_WHEEL_PER_ZOOM = 120 * 4  # Wheel rotation that halves the range
_CURSOR_STEPS = 200  # Arrow key presses from one edge to the other


class TimeViewport(QObject):
    """The visible time range and cursor of a group of charts. It lives in the GUI thread.

    Attributes:
        since: The Unix time at the left edge.
        until: The Unix time at the right edge.
        follows_newest: Whether the range tracks the newest data.
        fits_data: Whether the range is the span that has data. True until the user chooses a range.
        max_seconds: The maximum range in seconds.
        cursor_time: The Unix time whose values are shown; None for the newest.
        events: The events marked in all charts, oldest first.

    Signals:
        moved: The range or the events changed.
        cursor_moved: The cursor moved.
    """

    moved = Signal()
    cursor_moved = Signal()

    def __init__(self, parent: QObject | None = None, seconds: float = MAX_FITTED_SECONDS) -> None:
        super().__init__(parent)
        self.newest_time = self.until = wall_time()
        self.since = self.until - seconds
        self.follows_newest = True
        self.fits_data = True
        self._oldest_time = -math.inf
        self.max_seconds = _YEAR
        self.cursor_time: float | None = None
        self.events: tuple[Event, ...] = ()

    @property
    def span_seconds(self) -> float:
        return self.until - self.since

    def set_newest(self, at: float) -> None:
        """Record the time of the newest data, and scroll to it if the view is following."""
        self.newest_time = at
        if self.fits_data:
            self.fit_to_data()
        elif self.follows_newest:
            self.show_newest(self.span_seconds)

    def set_data_span(self, oldest: float, newest: float) -> None:
        """Like `set_newest`, but also record where the data begins; -inf if that is unknown."""
        self._oldest_time = oldest
        self.set_newest(newest)

    def fit_to_data(self) -> None:
        """Show the span that has data, up to `MAX_FITTED_SECONDS`, and keep doing so as data arrives."""
        self.fits_data = True
        self._set_range(max(self._oldest_time, self.newest_time - MAX_FITTED_SECONDS), self.newest_time)

    def show_newest(self, seconds: float) -> None:
        self._choose_range(self.newest_time - seconds, self.newest_time)

    def set_events(self, events: tuple[Event, ...]) -> None:
        if events != self.events:
            self.events = events
            self.moved.emit()

    def pan(self, seconds: float) -> None:
        """Move the range forwards in time, or backwards if `seconds` is negative."""
        self._choose_range(self.since + seconds, self.until + seconds)

    def zoom(self, factor: float, at: float | None = None) -> None:
        """Multiply the range by `factor`, keeping `at` in place (default: the cursor, the newest time or the
        middle).
        """
        if at is None:
            at = self.cursor_time or (self.newest_time if self.follows_newest else (self.since + self.until) / 2)
        factor = min(max(factor, MIN_RANGE_SECONDS / self.span_seconds), self.max_seconds / self.span_seconds)
        self._choose_range(at - (at - self.since) * factor, at + (self.until - at) * factor)

    def _choose_range(self, since: float, until: float) -> None:
        self.fits_data = False
        self._set_range(since, until)

    def _set_range(self, since: float, until: float) -> None:
        """Set the range, but never beyond the newest data."""
        seconds = min(max(until - since, MIN_RANGE_SECONDS), self.max_seconds)
        until = min(until, self.newest_time)
        self.follows_newest = until >= self.newest_time
        if (until - seconds, until) != (self.since, self.until):
            self.since = until - seconds
            self.until = until
            self.moved.emit()

    def set_cursor(self, at: float | None) -> None:
        """Move the cursor to that time; None removes it."""
        if at != self.cursor_time:
            self.cursor_time = at
            self.cursor_moved.emit()

    # ---- Keyboard and wheel handling shared by all time widgets

    def handle_key(self, event: QKeyEvent) -> bool:
        """Handle a key and return whether it was used.

        Left and Right move the cursor, Page Up and Page Down pan, + and − zoom, and End shows the newest data.
        """
        key = Qt.Key(event.key())
        if key in (Qt.Key.Key_Left, Qt.Key.Key_Right):
            step = self.span_seconds / _CURSOR_STEPS * (1 if key == Qt.Key.Key_Right else -1)
            at = (self.until if self.cursor_time is None else self.cursor_time) + step
            if not self.since <= at <= self.until:
                self.pan(step * _CURSOR_STEPS / 4)
            self.set_cursor(min(max(at, self.since), self.until))
        elif key in _NAVIGATION_KEYS:
            distance, factor = _NAVIGATION_KEYS[key]
            if distance:
                self.pan(distance * self.span_seconds)
            else:
                self.zoom(factor)
        elif key == Qt.Key.Key_End:
            if not self.fits_data:
                self.show_newest(self.span_seconds)
        elif key == Qt.Key.Key_Escape and self.cursor_time is not None:
            self.set_cursor(None)
        else:
            return False
        return True

    def handle_wheel(self, event: QWheelEvent, at: float) -> bool:
        """Zoom around `at` with Ctrl; pan with Shift or a horizontal wheel.

        Otherwise return False so the page scrolls.
        """
        delta = event.angleDelta()
        modifiers = event.modifiers()
        if modifiers & Qt.KeyboardModifier.ControlModifier:
            self.zoom(2 ** (-delta.y() / _WHEEL_PER_ZOOM), at)
        elif delta.x() or modifiers & Qt.KeyboardModifier.ShiftModifier:
            self.pan(-(delta.x() or delta.y()) / _WHEEL_PER_ZOOM / 2 * self.span_seconds)
        else:
            return False
        return True
