"""Placeholders for content that is empty, still loading or unavailable."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QRectF, Qt, Signal
from PySide6.QtGui import QPainter, QPaintEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.ui.dialogs.errors import ErrorDetails, describe_error
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import role_color
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.badge import Icon
from nasclustergui.ui.widgets.buttons import Button, button
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col, row

SKELETON_DELAY_MS = 300
WAITING_TEXT_DELAY_MS = 3000
_ALIGN_HCENTER = Qt.AlignmentFlag.AlignHCenter
_LINE_LENGTH = 52  # Characters


class MessagePlaceholder(QWidget):
    """A centred icon, title, text and buttons."""

    def __init__(self, icon: str, role: str, title: str, text: str, buttons: Sequence[QWidget] = ()) -> None:
        super().__init__()
        self._icon = Icon(icon, role, 28)
        self.title = Label(title, "heading", wrap=True)
        self._text = Label(text, "body", "text_secondary", wrap=True)
        for text_label in (self.title, self._text):
            text_label.setAlignment(_ALIGN_HCENTER)
            text_label.set_line_length(_LINE_LENGTH)
        self.below = col(gap=8)
        self._button_row = row(FLEXIBLE_SPACE, *buttons, FLEXIBLE_SPACE)
        parts = (
            row(FLEXIBLE_SPACE, self._icon, FLEXIBLE_SPACE),
            self.title,
            self._text,
            6,
            self._button_row,
            self.below,
        )
        self.setLayout(col(FLEXIBLE_SPACE, *parts, FLEXIBLE_SPACE, gap=6, margins=(24, 16, 24, 16)))

    def set_message(self, icon: str, role: str, title: str, text: str) -> None:
        """Change the message. An empty `icon` leaves it out, for areas that are not tall enough."""
        self._icon.set_icon(icon, role)
        self._icon.setVisible(bool(icon))
        self.title.set_text(title)
        self._text.set_text(text)


class EmptyPlaceholder(MessagePlaceholder):
    """The empty state: explains what is missing and offers a button to add it."""

    def __init__(self, icon: str, title: str, text: str, buttons: Sequence[QWidget] = ()) -> None:
        super().__init__(icon=icon, role="text_muted", title=title, text=text, buttons=buttons)
        self._buttons = list(buttons)
        self._former_buttons = QWidget(self)  # Their owners may still show them, which must have no effect.
        self._former_buttons.hide()

    def set_buttons(self, buttons: Sequence[QWidget]) -> None:
        if list(buttons) == self._buttons:
            return
        for former in self._buttons:
            former.setParent(self._former_buttons)
        self._buttons = list(buttons)
        for index, new in enumerate(buttons, start=1):
            self._button_row.insertWidget(index, new)


class ErrorPlaceholder(MessagePlaceholder):
    """The error state, with a hint, a retry button and details.

    Signals:
        retry_requested: The user wants to try again.
    """

    retry_requested = Signal()

    def __init__(self, error: BaseException | None = None) -> None:
        retry_button = Button(_("Try again"), icon="refresh-cw")
        details = ErrorDetails()
        install_button = InstallButton()
        super().__init__(
            icon="octagon-x",
            role="critical",
            title="",
            text="",
            buttons=[install_button, retry_button, details.toggle_button, details.copy_button],
        )
        self.details = details
        self.install_button = install_button
        self._retry_button = retry_button
        self.below.addWidget(self.details)
        retry_button.clicked.connect(self.retry_requested)
        if error is not None:
            self.set_error(error)

    def set_error(self, error: BaseException) -> None:
        title, hint, _details = describe_error(error)
        is_failure = not isinstance(error, NotRecorded)
        icon, role = ("octagon-x", "critical") if is_failure else ("history", "text_muted")
        self.set_message(icon, role, title, hint)
        self._retry_button.setVisible(is_failure)
        self.details.set_error(error)
        self.install_button.offer_for_error(error)


class SkeletonRows(QWidget):
    """Grey bars that stand in for rows while loading."""

    _ROWS = ((110, 150), (90, 180), (130, 120), (70, 160))  # The widths of the two bars in each row, in pixels

    def __init__(self) -> None:
        super().__init__()
        self.setMinimumHeight(theme.px(120))

    def paintEvent(self, _event: QPaintEvent) -> None:
        painter = QPainter(self)
        step = theme.size("row")
        for index, (first, second) in enumerate(self._ROWS):
            y = index * step + step / 3
            for x, width in ((0, first), (150, second)):
                theme.draw_round_rect(
                    painter, QRectF(x, y, min(width, self.width() - x), step / 3), step / 6, role_color("line")
                )
            painter.fillRect(QRectF(0, (index + 1) * step - 1, self.width(), 1), role_color("line"))


class LoadingPlaceholder(QWidget):
    """The loading state: blank for 300 ms, then skeleton rows, and after 3 s what it is waiting for."""

    def __init__(self, text: str, stop: Callable[[], object] | None = None) -> None:
        """With a `stop` callback, a Stop button is shown."""
        super().__init__()
        self._waiting_label = Label("", "caption", "text_muted", wrap=True)
        self._waiting_text = ""
        self._text = Label(text, "body", "text_secondary")
        header = row(Icon("refresh-cw", "text_muted"), self._text, FLEXIBLE_SPACE)
        if stop is not None:
            header.addWidget(button(_("Stop"), "quiet", small=True, on_click=stop))
        self._body = as_widget(
            col(header, SkeletonRows(), self._waiting_label, FLEXIBLE_SPACE, gap=8, margins=(16, 12, 16, 12))
        )
        self.setLayout(col(self._body, gap=0))
        self._skeleton_timer = single_shot_timer(self, SKELETON_DELAY_MS, self._body.show)
        self._waiting_timer = single_shot_timer(
            self, WAITING_TEXT_DELAY_MS, lambda: self._waiting_label.setVisible(bool(self._waiting_text))
        )
        self.start()

    def start(self, text: str = "") -> None:
        """Restart the delays; an empty `text` keeps the current one."""
        if text:
            self._text.set_text(text)
        self._body.hide()
        self._waiting_label.hide()
        self._skeleton_timer.start()
        self._waiting_timer.start()

    def finish(self) -> None:
        self._skeleton_timer.stop()
        self._waiting_timer.stop()

    def set_waiting_text(self, text: str) -> None:
        """Set a text such as "Waiting for node5 for 4 s", which is shown once loading takes long."""
        self._waiting_text = text
        self._waiting_label.set_text(text)
        self._waiting_label.setVisible(bool(text) and not self._waiting_timer.isActive() and not self._body.isHidden())
