"""An area that shows content, or a placeholder while loading, empty or failed. Old content stays if a refresh
fails.
"""

from collections.abc import Callable, Sequence
from typing import Literal

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import short_time
from nasclustergui.ui.dialogs.errors import ErrorDialog, describe_error, show_error
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.banner import Banner
from nasclustergui.ui.widgets.buttons import button
from nasclustergui.ui.widgets.layout import col, stretched
from nasclustergui.ui.widgets.placeholders import EmptyPlaceholder, ErrorPlaceholder, LoadingPlaceholder


class ContentStack(QWidget):
    """Switches between the content and its placeholders, which are created on first use.

    Attributes:
        error: Why the content is missing or out of date; None while it is current.
        read_at: The Unix time of the content that `error` has left out of date, if known.

    Signals:
        error_changed: There is another error, or none any more.
        retry_requested: The user wants to load again.
    """

    error_changed = Signal()
    retry_requested = Signal()

    def __init__(self, content: QWidget, loading_text: str, stop: Callable[[], object] | None = None) -> None:
        """`loading_text` is, for example, "Loading volumes…". With a `stop` callback, loading can be stopped."""
        super().__init__()
        self.content = content
        self._has_content = False
        self.error: BaseException | None = None
        self.read_at: float | None = None
        self._loading_placeholder = LoadingPlaceholder(loading_text, stop)
        self._error_placeholder: ErrorPlaceholder | None = None
        self._empty_placeholder: EmptyPlaceholder | None = None
        self._error_banner: Banner | None = None
        self._age_banner: Banner | None = None
        self._pages = QStackedWidget()
        for page in (content, self._loading_placeholder):
            self._pages.addWidget(page)
        self._column = col(stretched(self._pages), gap=0)
        self.setLayout(self._column)
        self._pages.setCurrentWidget(self._loading_placeholder)

    def current_view_name(self) -> Literal["content", "loading", "empty", "failed"]:
        """Return whether the content or one of the placeholders is shown."""
        page = self._pages.currentWidget()
        if page is self.content:
            return "content"
        if page is self._loading_placeholder:
            return "loading"
        return "failed" if page is self._error_placeholder else "empty"

    def show_content(self) -> None:
        """Show the content, which is up to date."""
        self._has_content = True
        self._set_error(None)
        self._show(self.content)

    def show_loading(self, waiting_text: str = "") -> None:
        """Show the loading placeholder, unless there is already content."""
        if self._has_content:
            return
        self._loading_placeholder.set_waiting_text(waiting_text)
        if self._pages.currentWidget() is not self._loading_placeholder:
            self._loading_placeholder.start()
            self._pages.setCurrentWidget(self._loading_placeholder)

    def set_loading_text(self, text: str) -> None:
        self._loading_placeholder.start(text)

    def reset_to_loading(self) -> None:
        """Show the loading placeholder even if there is content, because that is no longer valid."""
        self._has_content = False
        self._set_error(None)
        self._hide_error_banner()
        self.hide_age_banner()
        self.show_loading()

    def show_empty(self, icon: str, title: str, text: str, buttons: Sequence[QWidget] = ()) -> None:
        """Show the empty state. Its `buttons` live as long as the stack, so do not create new ones for each call."""
        self._has_content = False
        self._set_error(None)
        if self._empty_placeholder is None:
            self._empty_placeholder = EmptyPlaceholder(icon, title, text, buttons)
            self._pages.addWidget(self._empty_placeholder)
        self._empty_placeholder.set_message(icon, "text_muted", title, text)
        self._empty_placeholder.set_buttons(buttons)
        self._show(self._empty_placeholder)

    def show_failed(self, error: BaseException, read_at: float | None = None) -> None:
        """Show an error. Existing content stays, below a banner that gives its age (`read_at`, a Unix time)."""
        self._set_error(error, read_at)
        self.hide_age_banner()
        if not self._has_content:
            if self._error_placeholder is None:
                self._error_placeholder = ErrorPlaceholder()
                self._error_placeholder.retry_requested.connect(self.retry_requested)
                self._pages.addWidget(self._error_placeholder)
            self._error_placeholder.set_error(error)
            self._show(self._error_placeholder)
            return
        title, hint, _details = describe_error(error)
        since = _("Values below are from {time}.").format(time=short_time(read_at)) if read_at is not None else ""
        if self._error_banner is None:
            details = button(_("Details"), "quiet", small=True, on_click=self._on_details)
            retry_button = button(_("Try again"), small=True, on_click=self.retry_requested.emit)
            self._error_banner = Banner(DisplayState.CRITICAL, title="", text="", buttons=[details, retry_button])
            self._column.insertWidget(0, self._error_banner)
        self._error_banner.set_message(DisplayState.CRITICAL, title, " ".join(part for part in (hint, since) if part))
        self._error_banner.show()

    def show_age_banner(self, at: float) -> None:
        """During playback, show a banner saying that the content dates from that Unix time, until it is hidden."""
        text = _("The recording has no newer data up to the time shown.")
        if self._age_banner is None:
            self._age_banner = Banner(DisplayState.INFO, title="")
            self._column.insertWidget(0, self._age_banner)
        self._age_banner.set_message(DisplayState.INFO, _("As of {time}").format(time=short_time(at)), text)
        self._age_banner.show()

    def hide_age_banner(self) -> None:
        if self._age_banner is not None:
            self._age_banner.hide()

    def _set_error(self, error: BaseException | None, read_at: float | None = None) -> None:
        if error is not self.error:
            self.error = error
            self.read_at = read_at
            self.error_changed.emit()

    def _hide_error_banner(self) -> None:
        if self._error_banner is not None:
            self._error_banner.hide()

    def _show(self, page: QWidget) -> None:
        self._hide_error_banner()
        self._loading_placeholder.finish()
        if self._pages.currentWidget() is not page:
            self._pages.setCurrentWidget(page)

    def _on_details(self) -> ErrorDialog | None:
        return show_error(self.window(), self.error) if self.error is not None else None
