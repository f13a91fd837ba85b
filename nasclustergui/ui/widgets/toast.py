"""Toasts that report the result of an action. They disappear after 6 seconds; failures stay."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from PySide6.QtCore import QEvent, QMargins, QObject, QPoint, QRect, QSize, Qt, Signal
from PySide6.QtGui import QEnterEvent
from PySide6.QtWidgets import QAbstractItemView, QLabel, QWidget
from shiboken6 import isValid

from nasclustergui.core.i18n import _
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import repeating_timer, single_shot_timer
from nasclustergui.ui.widgets.badge import state_icon
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import row

DISPLAY_MS = 6000
CHOICE_DISPLAY_MS = 15_000  # For toasts with several actions, which need a decision
OVERLAP_CHECK_MS = 500  # How often to check whether a toast covers a new or moved button
MAX_TOASTS = 3
_MARGIN = 24
_GAP = 8
_MAX_WIDTH = 560
_HEADER_BOTTOM = 120  # The page header lies above this, also with a menu bar and a playback bar
ToastAction = tuple[str, Callable[[], object]]
_GEOMETRY_EVENTS = frozenset({QEvent.Type.Resize, QEvent.Type.Move, QEvent.Type.Show, QEvent.Type.Hide})


class Toast(Panel):
    """A single toast. Its timer pauses while the pointer is over it."""

    closed = Signal()

    def __init__(self, parent: QWidget, state: str, text: str, actions: Sequence[ToastAction] = ()) -> None:
        super().__init__(fill="raised", border="control", radius=8)
        self.setParent(parent)
        self._label = Label(text, "body", wrap=True)
        close = Button("", "quiet", "x", small=True, tip=_("Close"))
        items: list[QWidget] = [state_icon(state), self._label]
        items += [self._link_button(caption, callback) for caption, callback in actions]
        self._row = row(*items, close, gap=8, margins=(14, 6, 6, 6))
        self.setLayout(self._row)
        self.state = state
        self.text = text
        self._stays_open = False
        self._timer = single_shot_timer(self, DISPLAY_MS if len(actions) < 2 else CHOICE_DISPLAY_MS, self.close_toast)
        close.clicked.connect(self.close_toast)
        self._start_timer()

    def _link_button(self, caption: str, callback: Callable[[], object]) -> Button:
        link = Button(caption, "link", small=True)
        link.clicked.connect(lambda: callback())
        link.clicked.connect(self.close_toast)
        return link

    @property
    def is_persistent(self) -> bool:
        """Whether the toast stays until it is closed. Failures and pending operations must not be missed."""
        return self._stays_open or self.state in ("critical", "wait")

    def keep_open(self) -> None:
        self._stays_open = True
        self._timer.stop()

    def _start_timer(self) -> None:
        if not self.is_persistent:
            self._timer.start()

    def enterEvent(self, event: QEnterEvent) -> None:
        self._timer.stop()
        super().enterEvent(event)

    def leaveEvent(self, event: QEvent) -> None:
        self._start_timer()
        super().leaveEvent(event)

    def fit(self, max_width: int) -> None:
        """Resize to the text, wrapping it if it is wider than `max_width`."""
        rest = self._row.sizeHint().width() - self._label.sizeHint().width()
        text_width = theme.text_width(self._label.text()) + 2
        self._label.setFixedWidth(max(80, min(text_width, max_width - rest, theme.px(_MAX_WIDTH))))
        self._row.activate()
        width = self._row.totalSizeHint().width()
        self.resize(width, self._row.totalHeightForWidth(width))

    def close_toast(self) -> None:
        self._timer.stop()
        self.hide()
        self.closed.emit()


class ToastManager(QObject):
    """Shows up to three toasts over a window, leaving `bottom_margin` pixels free for the status bar.

    Toasts never cover a button, field or banner. Of the places along the bottom and in the page header, they take the
    one that hides the least content, preferring the bottom right.
    """

    def __init__(self, window: QWidget, bottom_margin: int = 28) -> None:
        super().__init__(window)
        self._window = window
        self._bottom_margin = bottom_margin
        self._uncovered_widget: QWidget | None = None
        self.visible_toasts: list[Toast] = []  # Oldest first
        window.installEventFilter(self)
        self._overlap_timer = repeating_timer(self, OVERLAP_CHECK_MS, self._avoid_controls)

    def stay_above(self, widget: QWidget | None) -> None:
        """Also keep this widget uncovered while it is visible. This is used for the jobs dock and its output.

        Replace it with None or another widget before the widget is deleted.
        """
        if self._uncovered_widget is not None:
            self._uncovered_widget.removeEventFilter(self)
        self._uncovered_widget = widget
        if widget is not None:
            widget.installEventFilter(self)
        self._lay_out()

    def show(self, state: str, text: str, *actions: ToastAction) -> Toast:
        """Show a toast. If there are already three, the oldest one that is not persistent is closed."""
        while len(self.visible_toasts) >= MAX_TOASTS:
            leaving = next(
                (candidate for candidate in self.visible_toasts if not candidate.is_persistent), self.visible_toasts[0]
            )
            leaving.close_toast()
        toast = Toast(self._window, state, text, actions)
        toast.closed.connect(lambda: self._on_closed(toast))
        self.visible_toasts.append(toast)
        toast.show()
        self._lay_out()
        self._overlap_timer.start()
        announce_to_screen_reader(toast, text)
        return toast

    def _on_closed(self, toast: Toast) -> None:
        if toast in self.visible_toasts:
            self.visible_toasts.remove(toast)
            toast.deleteLater()
            self._lay_out()
        if not self.visible_toasts:
            self._overlap_timer.stop()

    def _bottom(self) -> int:
        """Return the y coordinate below which no toast may be placed."""
        if self._uncovered_widget is not None and self._uncovered_widget.isVisibleTo(self._window):
            return self._uncovered_widget.mapTo(self._window, QPoint(0, 0)).y()
        return self._window.height() - theme.px(self._bottom_margin)

    def _lay_out(self) -> None:
        if not self.visible_toasts:
            return
        occupied = control_rects(self._window, self.visible_toasts)
        content = content_rects(self._window, self.visible_toasts)
        area = QRect(QPoint(_MARGIN, _MARGIN), QPoint(self._window.width() - _MARGIN - 1, self._bottom() - 17))
        for toast in reversed(self.visible_toasts):
            toast.fit(area.width())
            toast.move(find_free_position(toast.size(), area, occupied, content))
            toast.raise_()
            occupied.append(toast.geometry().adjusted(0, -_GAP, 0, _GAP))

    def _avoid_controls(self) -> None:
        """Move the toasts only if one of them now covers a control, so that they do not jump otherwise."""
        places = [toast.geometry() + _CLEARANCE for toast in self.visible_toasts]
        if any(
            any(_visible_controls(self._window, QPoint(), place & self._window.rect(), self.visible_toasts))
            for place in places
        ):
            self._lay_out()

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        # A window that is being deleted still sends a Hide event.
        if self.visible_toasts and event.type() in _GEOMETRY_EVENTS and isValid(self._window):
            self._lay_out()
        return False


# Matched by name, because importing these classes would delay the first paint.
_CONTROL_CLASSES = ("QAbstractButton", "QLineEdit", "QComboBox", "QAbstractSpinBox", "QTabBar", "Sidebar", "Banner")
_CLEARANCE = QMargins(4, 4, 4, 4)  # Kept free around each control


def control_rects(window: QWidget, excluded: Sequence[QWidget]) -> list[QRect]:
    """Return the visible rectangles of buttons and fields in `window`, ignoring those inside the excluded widgets."""
    return list(_visible_controls(window, QPoint(), window.rect(), excluded))


def _visible_controls(parent: QWidget, origin: QPoint, visible: QRect, excluded: Sequence[QWidget]) -> Iterator[QRect]:
    for child, rect in _visible_children(parent, origin, visible, excluded):
        if any(child.inherits(kind) for kind in _CONTROL_CLASSES):
            yield (rect & visible) + _CLEARANCE
        else:
            yield from _visible_controls(child, rect.topLeft(), rect & visible, excluded)


def _visible_children(
    parent: QWidget, origin: QPoint, visible: QRect, excluded: Sequence[QWidget]
) -> Iterator[tuple[QWidget, QRect]]:
    """Yield the children within `visible` and their places, skipping hidden pages and anything scrolled out of view."""
    for child in parent.children():
        if isinstance(child, QWidget) and child.isVisible() and not child.isWindow() and child not in excluded:
            rect = child.geometry().translated(origin)
            if rect.intersects(visible):
                yield child, rect


def content_rects(window: QWidget, excluded: Sequence[QWidget]) -> list[QRect]:
    """Return where `window` shows text, charts or table rows. The empty space below a table's rows does not count."""
    return list(_visible_content(window, QPoint(), window.rect(), excluded))


def _visible_content(parent: QWidget, origin: QPoint, visible: QRect, excluded: Sequence[QWidget]) -> Iterator[QRect]:
    for child, rect in _visible_children(parent, origin, visible, excluded):
        if isinstance(child, QAbstractItemView):
            rect.setHeight(child.viewport().y() + _filled_height(child))
            yield rect & visible
        elif isinstance(child, QLabel) and not child.wordWrap() and child.alignment() & Qt.AlignmentFlag.AlignLeft:
            rect.setWidth(min(rect.width(), child.sizeHint().width()))
            yield rect & visible
        elif child.findChild(QWidget) is None:
            yield rect & visible
        else:
            yield from _visible_content(child, rect.topLeft(), rect & visible, excluded)


def _filled_height(view: QAbstractItemView) -> int:
    """Return how far down the rows reach in the viewport."""
    probes = range(view.viewport().height(), 0, -_GAP)
    return next((y for y in probes if view.indexAt(QPoint(view.viewport().width() // 2, y - 1)).isValid()), 0)


def find_free_position(size: QSize, area: QRect, occupied: Sequence[QRect], content: Sequence[QRect] = ()) -> QPoint:
    """Return the top left corner of the free place in `area` that hides the least content.

    The bottom is preferred to the top, and right to left and middle.
    If no place is free, the bottom right corner is used.
    """

    def hidden_area(spot: QPoint) -> int:
        overlaps = (rect & QRect(spot, size) for rect in content)
        return sum(overlap.width() * overlap.height() for overlap in overlaps)

    right = area.right() + 1 - size.width()
    columns = (right, area.left(), (area.left() + right) // 2)
    spots = [spot for x in columns if (spot := _lowest_free_position(size, x, area, occupied)) is not None]
    top_spots = (QPoint(x, y) for y in range(area.top(), theme.px(_HEADER_BOTTOM), _GAP) for x in reversed(columns))
    spots += [spot for spot in top_spots if not any(rect.intersects(QRect(spot, size)) for rect in occupied)]
    return min(spots, key=hidden_area, default=QPoint(right, area.bottom() + 1 - size.height()))


def _lowest_free_position(size: QSize, x: int, area: QRect, occupied: Sequence[QRect]) -> QPoint | None:
    """Move up from the bottom until nothing is in the way. Return None if that never happens."""
    spot = QRect(QPoint(x, area.bottom() + 1 - size.height()), size)
    while spot.top() >= area.top():
        hit = [rect.top() for rect in occupied if rect.intersects(spot)]
        if not hit:
            return spot.topLeft()
        spot.moveBottom(min(hit) - 1)
    return None
