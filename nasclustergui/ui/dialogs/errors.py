"""The single place where errors are shown: message, hint, and details on request."""

from collections.abc import Callable
from typing import NamedTuple

from PySide6.QtCore import QEvent, Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.core.bugs import as_nas_error, is_bug
from nasclustergui.core.errors import Cancelled, NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import state_icon
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import BackgroundWidget, Separator
from nasclustergui.ui.widgets.console import OutputView
from nasclustergui.ui.widgets.install_button import InstallButton
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col, row, stretched


class ErrorDescription(NamedTuple):
    """The texts that present an error to the user."""

    title: str
    hint: str
    details: str


def describe_error(error: BaseException) -> ErrorDescription:
    """Return an error's title, hint and details. Anything but a NasError is reported as a bug, with its traceback."""
    if isinstance(error, NotRecorded):
        hint = _("A live cluster would be asked now. A recording only has the answers that were read at the time.")
        return ErrorDescription(_("The recording does not contain this query."), hint, details="")
    nas_error = as_nas_error(error)
    return ErrorDescription(str(nas_error), nas_error.hint, nas_error.details)


def error_report(error: BaseException) -> str:
    """Format the whole error as plain text for the clipboard."""
    return "\n\n".join(part for part in describe_error(error) if part)


class ErrorDetails(QWidget):
    """An error's details, such as command output, collapsed by default. The caller places its two buttons."""

    def __init__(self, error: BaseException | None = None) -> None:
        super().__init__()
        self.console = OutputView(_("Details"), wrap=True)
        self.console.setMinimumHeight(theme.px(140))
        self.toggle_button = Button(_("Details"), "quiet", "chevron-right")
        self.copy_button = Button(_("Copy details"), "quiet", "copy")
        self.toggle_button.clicked.connect(self._on_toggled)
        self.copy_button.clicked.connect(lambda: QGuiApplication.clipboard().setText(self._report))
        self.setLayout(col(self.console, gap=0))
        self.hide()
        self.set_error(error)

    def set_error(self, error: BaseException | None) -> None:
        """Show the details of another error; None clears them."""
        details = describe_error(error).details if error is not None else ""
        self._report = error_report(error) if error is not None else ""
        self.console.set_text(details)
        for control in (self.toggle_button, self.copy_button):
            control.setVisible(bool(details))
        if not details:
            self.hide()

    def _on_toggled(self) -> None:
        self.setVisible(self.isHidden())
        self.toggle_button.set_icon("chevron-right" if self.isHidden() else "chevron-down")


class ErrorDialog(QDialog):
    """Shows an error's message, hint and details, with a Close button. `reopen_form` adds a button for that."""

    def __init__(
        self, error: BaseException, parent: QWidget | None = None, *, reopen_form: Callable[[], object] | None = None
    ) -> None:
        super().__init__(parent)
        title, hint, _details = describe_error(error)
        self.error = error
        is_failure = not isinstance(error, NotRecorded)
        self.setWindowTitle(_("Operation failed") if is_failure and not is_bug(error) else title)
        self.setModal(True)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self.details = ErrorDetails(error)
        icon = state_icon(DisplayState.CRITICAL if is_failure else DisplayState.INFO, 20)
        text = col(Label(title, "heading", wrap=True), gap=6)
        if hint:
            text.addWidget(Label(hint, "body", "text_secondary", wrap=True))
        header = row(icon, stretched(text), gap=12, margins=(24, 20, 24, 16))
        header.setAlignment(icon, Qt.AlignmentFlag.AlignTop)
        close = Button(_("Close"))
        close.clicked.connect(self.accept)
        close.setDefault(True)
        self.install_button = InstallButton()
        detail_buttons = (self.details.toggle_button, self.details.copy_button)
        remedies: list[Button] = [self.install_button]
        if reopen_form is not None:
            back = Button(_("Back to the form"), "normal", "arrow-left")
            back.clicked.connect(self.accept)
            back.clicked.connect(lambda: reopen_form())
            remedies.append(back)
        footer = row(*detail_buttons, FLEXIBLE_SPACE, *remedies, close, margins=(24, 12, 24, 12))
        middle = row(stretched(self.details), margins=(24, 0, 24, 16))
        self.setLayout(
            col(
                as_widget(header),
                stretched(middle),
                BackgroundWidget("inset", col(Separator(), as_widget(footer), gap=0)),
                gap=0,
            )
        )
        self.setMinimumWidth(theme.px(520))
        self.install_button.offer_for_error(error)
        close.setFocus()

    def event(self, event: QEvent) -> bool:
        """Keep room for the wrapped text, which Qt leaves out of a window's minimum size."""
        layout = self.layout()
        if event.type() in (QEvent.Type.LayoutRequest, QEvent.Type.Resize) and layout is not None:
            is_handled = super().event(event)
            self.setMinimumHeight(layout.totalMinimumHeightForWidth(self.width()))
            return is_handled
        return super().event(event)


def show_error(parent: QWidget | None, error: BaseException) -> ErrorDialog | None:
    """Open a dialog for an error caused by a user action; cancellations are ignored.

    Polling errors use banners instead.
    """
    if isinstance(error, Cancelled):
        return None
    dialog = ErrorDialog(error, parent)
    dialog.open()
    return dialog
