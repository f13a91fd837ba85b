"""A list of events, each with time, date, status icon, title and a smaller detail line."""

import time
from collections.abc import Sequence
from typing import Any

from PySide6.QtCore import QAbstractListModel, QModelIndex, QPersistentModelIndex, QRectF, QSize, Qt, Signal
from PySide6.QtGui import QKeyEvent, QPainter
from PySide6.QtWidgets import QFrame, QListView, QStyle, QStyledItemDelegate, QStyleOptionViewItem, QWidget

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import exact_time, to_local_time
from nasclustergui.ui.theme import manager as theme

Index = QModelIndex | QPersistentModelIndex
_ALIGN_VCENTER = Qt.AlignmentFlag.AlignVCenter
_HOVERED_OR_FOCUSED = QStyle.StateFlag.State_MouseOver | QStyle.StateFlag.State_HasFocus
_LEFT_MARGIN = 16
_RIGHT_MARGIN = 10
_TIME_WIDTH = 42
_LINE_HEIGHT = 18
EVENT_ROLE = Qt.ItemDataRole.UserRole
DISPLAY_STATE_BY_SEVERITY = {
    Severity.OK: "ok",
    Severity.INFO: "info",
    Severity.BUSY: "busy",
    Severity.UNKNOWN: "stale",
    Severity.WARN: "warn",
    Severity.CRITICAL: "critical",
}


class EventModel(QAbstractListModel):
    """A model of events, newest first. New events are inserted at the top, which preserves the scroll position."""

    def __init__(self, parent: QWidget) -> None:
        super().__init__(parent)
        self._events: tuple[Event, ...] = ()

    def show_events(self, events: Sequence[Event]) -> None:
        """Show these events, newest first.

        If some were only added at the top, insert them without resetting the model.
        """
        new = tuple(events)
        if new == self._events:
            return
        added = len(new) - len(self._events)
        if added > 0 and new[added:] == self._events:
            self.beginInsertRows(QModelIndex(), 0, added - 1)
            self._events = new
            self.endInsertRows()
        else:
            self.beginResetModel()
            self._events = new
            self.endResetModel()

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self._events)

    def data(self, index: Index, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        event = self._events[index.row()]
        if role == EVENT_ROLE:
            return event
        if role == Qt.ItemDataRole.ToolTipRole:
            return f"{self.data(index)}\n{_('Click to show the logs for this minute')}"
        if role in (Qt.ItemDataRole.DisplayRole, Qt.ItemDataRole.AccessibleTextRole):
            return f"{exact_time(event.at)} {event.title}" + (f": {event.text}" if event.text else "")
        return None


class _EventDelegate(QStyledItemDelegate):
    """Draws the time, the status icon, the title on up to two lines, and the detail line."""

    def __init__(self, view: QListView) -> None:
        super().__init__(view)
        self._view = view

    def _text_width(self) -> int:
        return self._view.viewport().width() - _text_left() - _RIGHT_MARGIN

    def sizeHint(self, _option: QStyleOptionViewItem, index: Index) -> QSize:
        event: Event = index.data(EVENT_ROLE)
        lines = len(_title_lines(event.title, self._text_width())) + bool(event.text)
        return QSize(100, theme.px(_LINE_HEIGHT) * max(lines, 2 if _date_text(event.at) else 1) + theme.px(10))

    def paint(self, painter: QPainter, option: QStyleOptionViewItem, index: Index) -> None:
        event: Event = index.data(EVENT_ROLE)
        left = option.rect.x()
        top = option.rect.y() + theme.px(4)
        height = theme.px(_LINE_HEIGHT)
        painter.save()
        if option.state & _HOVERED_OR_FOCUSED:
            painter.fillRect(option.rect, theme.role_color("hover"))
        painter.setFont(theme.font("caption", tabular_digits=True))
        painter.setPen(theme.role_color("text_muted"))
        for line, text in enumerate((time.strftime("%H:%M", to_local_time(event.at)), _date_text(event.at))):
            time_rect = QRectF(left + _LEFT_MARGIN, top + line * height, _text_left() - _LEFT_MARGIN, height)
            painter.drawText(time_rect, _ALIGN_VCENTER, text)
        icon, role = theme.STATE_ICON_AND_COLOR[DISPLAY_STATE_BY_SEVERITY[event.severity]]
        icon_left = left + _LEFT_MARGIN + theme.px(_TIME_WIDTH)
        theme.draw_icon(painter, name=icon, color=theme.role_color(role), x=icon_left, y=top + 1, size=theme.px(16))
        line_rect = QRectF(left + _text_left(), top, self._text_width(), height)
        for text in _title_lines(event.title, self._text_width()):
            theme.draw_text(painter, line_rect, text, elide=True)
            line_rect.translate(0, height)
        theme.draw_text(painter, line_rect, event.text, style="caption", color_role="text_muted", elide=True)
        painter.restore()


def _text_left() -> int:
    return _LEFT_MARGIN + theme.px(_TIME_WIDTH + 24)


def _title_lines(title: str, width: int) -> tuple[str, ...]:
    """Break a title that is too wide after the last word that fits. The second line may still be too wide."""
    words = title.split(" ")
    fitting = len(words)
    while fitting > 1 and theme.text_width(" ".join(words[:fitting])) > width:
        fitting -= 1
    return (title,) if fitting == len(words) else (" ".join(words[:fitting]), " ".join(words[fitting:]))


def _date_text(at: float) -> str:
    """Format the date: empty for today, "21 Nov" for this year, otherwise "2025-11-21"."""
    # `exact_time` omits the date if its second argument, by default now, is on the same day
    return exact_time(at).removesuffix(exact_time(at, at)).strip()


class EventList(QListView):
    """The list view; fill it with `show_events`.

    Signals:
        opened: Carries the Event that was clicked or activated with Enter.
    """

    opened = Signal(object)

    def __init__(self) -> None:
        super().__init__()
        self._events = EventModel(self)
        self.setModel(self._events)
        self.setItemDelegate(_EventDelegate(self))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setSelectionMode(QListView.SelectionMode.NoSelection)
        self.setVerticalScrollMode(QListView.ScrollMode.ScrollPerPixel)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setResizeMode(QListView.ResizeMode.Adjust)  # titles wrap with the width
        self.setAccessibleName(_("Events"))
        self.setMouseTracking(True)
        self.viewport().setCursor(Qt.CursorShape.PointingHandCursor)
        self.clicked.connect(lambda index: self.opened.emit(index.data(EVENT_ROLE)))

    def rows_height(self) -> int:
        """Return the height at which no event is cut off."""
        return sum(map(self.sizeHintForRow, range(self._events.rowCount())))

    def keyPressEvent(self, event: QKeyEvent) -> None:
        if event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter) and self.currentIndex().isValid():
            self.opened.emit(self.currentIndex().data(EVENT_ROLE))
        else:
            super().keyPressEvent(event)

    def show_events(self, events: Sequence[Event]) -> None:
        """Show the events, newest first, and keep the current event and the scroll position."""
        current = self.currentIndex().data(EVENT_ROLE)
        previous_row = self.currentIndex().row()
        position = self.verticalScrollBar().value()
        self._events.show_events(events)
        if current is not None and not self.currentIndex().isValid():
            row = events.index(current) if current in events else previous_row
            self.setCurrentIndex(self._events.index(row))
            self.verticalScrollBar().setValue(position)
