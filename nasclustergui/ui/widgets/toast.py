"""Toasts that report the result of an action. They disappear after 6 seconds; failures stay."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QEvent, QObject, Signal
from PySide6.QtGui import QEnterEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.badge import state_icon
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched

DISPLAY_MS = 6000
CHOICE_DISPLAY_MS = 15_000  # For toasts with several actions, which need a decision
MAX_TOASTS = 3
_MARGIN = 24
_GAP = 8
ToastAction = tuple[str, Callable[[], object]]


class Toast(Panel):
    """A single toast. Its timer pauses while the pointer is over it."""

    closed = Signal()

    def __init__(self, parent: QWidget, state: str, text: str, actions: Sequence[ToastAction] = ()) -> None:
        super().__init__(fill="raised", border="control", radius=8)
        self.setParent(parent)
        self._label = Label(text, "body", wrap=True)
        close = Button("", "quiet", "x", small=True, tip=_("Close"))
        links = [self._link_button(caption, callback) for caption, callback in actions]
        self.setLayout(row(state_icon(state), stretched(self._label), *links, close, gap=8, margins=(14, 4, 6, 4)))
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

    def close_toast(self) -> None:
        self._timer.stop()
        self.hide()
        self.closed.emit()


class ToastManager(QObject):
    """Shows up to three toasts.

    Attributes:
        area: Holds them. It belongs in the window's layout, below the page, so that they cover nothing.
    """

    def __init__(self, window: QWidget) -> None:
        super().__init__(window)
        self.visible_toasts: list[Toast] = []  # Oldest first
        self._layout = col(gap=_GAP, margins=(_MARGIN, 0, _MARGIN, _GAP))
        self.area = QWidget(window)
        self.area.setLayout(self._layout)
        self.area.hide()

    def show(self, state: str, text: str, *actions: ToastAction) -> Toast:
        """Show a toast. If there are already three, the oldest one that is not persistent is closed."""
        while len(self.visible_toasts) >= MAX_TOASTS:
            leaving = next(
                (candidate for candidate in self.visible_toasts if not candidate.is_persistent), self.visible_toasts[0]
            )
            leaving.close_toast()
        toast = Toast(self.area, state, text, actions)
        toast.closed.connect(lambda: self._on_closed(toast))
        self.visible_toasts.append(toast)
        self._layout.insertWidget(0, toast)  # The older ones stay where they are.
        toast.show()
        self.area.show()
        announce_to_screen_reader(toast, text)
        return toast

    def _on_closed(self, toast: Toast) -> None:
        if toast in self.visible_toasts:
            self.visible_toasts.remove(toast)
            toast.deleteLater()
        self.area.setVisible(bool(self.visible_toasts))
