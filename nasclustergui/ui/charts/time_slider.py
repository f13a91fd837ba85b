"""A slider over a time range, with a ruler, event marks, and hatching where there is no data."""

from collections.abc import Sequence

from PySide6.QtCore import QEvent, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QHelpEvent, QMouseEvent, QPainter, QPaintEvent
from PySide6.QtWidgets import QSizePolicy, QSlider, QToolTip

from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _
from nasclustergui.ui.charts.ruler import TimeRuler
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import px, role_color
from nasclustergui.ui.theme.shapes import draw_box


class TimeSlider(TimeRuler, QSlider):
    """The value is in whole seconds since `start_time`, so that keys and screen readers work as with any slider.

    Signals:
        seek_requested: Carries the Unix time that the user selected.
    """

    seek_requested = Signal(float)

    def __init__(self) -> None:
        super().__init__(Qt.Orientation.Horizontal)
        self.setAccessibleName(_("Playback position"))
        self.setMouseTracking(True)
        self.setFocusPolicy(Qt.FocusPolicy.StrongFocus)
        self.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Fixed)
        self.actionTriggered.connect(lambda _action: self._request_seek(self.start_time + self.sliderPosition()))
        self.restyle()

    def restyle(self) -> None:
        self.setFixedHeight(px(40))
        self._marks = ()

    def sizeHint(self) -> QSize:
        return QSize(px(420), px(40))

    def minimumSizeHint(self) -> QSize:
        return QSize(px(160), px(40))

    # ---- Content

    def set_span(self, first: float, last: float, gaps: Sequence[tuple[float, float]] = ()) -> None:
        """Set the range in Unix times. `gaps` are the spans in which nothing was recorded."""
        if (first, last, tuple(gaps)) != (self.start_time, self.end_time, self.gaps):
            at = self.start_time + self.value()
            self.start_time = first
            self.end_time = max(last, first + 1)
            self.gaps = tuple(gaps)
            self._marks = ()
            self.setRange(0, int(self.end_time - first))
            self.setSingleStep(10)
            self.setPageStep(max(60, self.maximum() // 20))
            self.set_time(at)
            self.update()

    def set_events(self, events: Sequence[Event]) -> None:
        """Set the events to mark, oldest first."""
        if tuple(events) != self.events:
            self.events = tuple(events)
            self._marks = ()
            self.update()

    def set_time(self, at: float) -> None:
        """Move the handle without emitting `seek_requested`."""
        self.setValue(round(at - self.start_time))

    # ---- Geometry

    def track_rect(self) -> QRectF:
        return QRectF(px(8), px(14), max(self.width() - 2 * px(8), 1), px(5))

    # ---- Input

    def mousePressEvent(self, event: QMouseEvent) -> None:
        if event.button() == Qt.MouseButton.LeftButton:
            self.setSliderDown(True)
            self._seek_to_pointer(event)

    def mouseMoveEvent(self, event: QMouseEvent) -> None:
        if self.isSliderDown():
            self._seek_to_pointer(event)

    def mouseReleaseEvent(self, _event: QMouseEvent) -> None:
        self.setSliderDown(False)

    def _seek_to_pointer(self, event: QMouseEvent) -> None:
        """Seek to the time under the pointer. A click close to a mark snaps to its event."""
        x = event.position().x()
        nearest = min(self.marks(), key=lambda mark: abs(mark.x - x), default=None)
        pressed = event.type() == QEvent.Type.MouseButtonPress
        exact = nearest.events[0].at if nearest is not None and pressed and abs(nearest.x - x) <= 3 else self.time_at(x)
        self.set_time(exact)
        self._request_seek(exact)

    def _request_seek(self, at: float) -> None:
        self.seek_requested.emit(min(max(at, self.start_time), self.end_time))

    def event(self, event: QEvent) -> bool:
        if isinstance(event, QHelpEvent):
            QToolTip.showText(event.globalPos(), self.tooltip_at(event.pos().x()), self)
            return True
        return super().event(event)

    # ---- Painting

    def resizeEvent(self, event: object) -> None:
        self._marks = ()

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        track = self.track_rect()
        handle_x = self.x_of(self.start_time + self.sliderPosition())
        theme.draw_round_rect(painter, track, track.height() / 2, role_color("line"))
        for begin, end in self.gaps:
            x = self.x_of(begin)
            gap = QRectF(x, track.y() - 1, max(self.x_of(end) - x, 2), track.height() + 2)
            painter.fillRect(gap, role_color("canvas"))
            theme.draw_hatch(painter, gap, role_color("text_muted"), 4)
        theme.draw_round_rect(
            painter, QRectF(track.x(), track.y(), handle_x - track.x(), track.height()), 2, role_color("accent")
        )
        self.paint_ticks(painter)
        self.paint_marks(painter)
        handle_size = px(14)
        handle = QRectF(handle_x - handle_size / 2, track.center().y() - handle_size / 2, handle_size, handle_size)
        draw_box(
            painter,
            handle,
            radius=handle_size / 2,
            fill="surface",
            border="accent",
            border_width=3.0 if self.hasFocus() else 2.0,
        )
