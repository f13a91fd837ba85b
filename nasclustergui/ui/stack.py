"""One place on a page that is loading, empty, not readable, or full; old values stay while the new cannot be read."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import clock
from nasclustergui.ui.banner import Banner
from nasclustergui.ui.buttons import button
from nasclustergui.ui.errors import ErrorDialog, describe, present
from nasclustergui.ui.layout import col
from nasclustergui.ui.placeholder import Empty, Failed, Loading


class Stack(QWidget):
    """Switches between the content and what stands in its place, which is made when it is first needed.

    Signals:
        retry: read again now.
    """

    retry = Signal()

    def __init__(self, content: QWidget, loading: str, stop: Callable[[], object] | None = None) -> None:
        """`loading` says what is read ("Reading volumes…"); `stop`: what to do when nobody wants to wait for it."""
        super().__init__()
        self.content = content
        self._has_content = False
        self._error: BaseException | None = None
        self._loading = Loading(loading, stop)
        self._failed: Failed | None = None
        self._empty: Empty | None = None
        self._banner: Banner | None = None
        self._dated: Banner | None = None
        self._pages = QStackedWidget()
        for page in (content, self._loading):
            self._pages.addWidget(page)
        self._column = col((self._pages, 1), gap=0)
        self.setLayout(self._column)
        self._pages.setCurrentWidget(self._loading)

    def showing(self) -> str:
        """ "content", "loading", "empty" or "failed"."""
        page = self._pages.currentWidget()
        if page is self.content:
            return "content"
        return "loading" if page is self._loading else "failed" if page is self._failed else "empty"

    def show_content(self) -> None:
        """There are values, and they are fresh."""
        self._has_content, self._error = True, None
        self._show(self.content)

    def show_loading(self, waits_for: str = "") -> None:
        """The first read is under way; once there are values they stay."""
        if self._has_content:
            return
        self._loading.set_waits_for(waits_for)
        if self._pages.currentWidget() is not self._loading:
            self._loading.start()
            self._pages.setCurrentWidget(self._loading)

    def show_loading_anew(self) -> None:
        """What it has is of no use any more."""
        self._has_content, self._error = False, None
        self._hide_banners()
        self.show_loading()

    def show_empty(self, icon: str, title: str, text: str, buttons: Sequence[QWidget] = ()) -> None:
        """Read, and nothing is there. The buttons are taken from the first call; later calls change the texts."""
        self._has_content, self._error = False, None
        if self._empty is None:
            self._empty = Empty(icon, title, text, buttons)
            self._pages.addWidget(self._empty)
        self._empty.set_message(icon, "text3", title, text)
        self._show(self._empty)

    def show_failed(self, error: BaseException, read_at: float | None = None) -> None:
        """Not read. Old values stay below a banner that tells from when they are (Unix time)."""
        self._error = error
        if not self._has_content:
            if self._failed is None:
                self._failed = Failed()
                self._failed.retry.connect(self.retry)
                self._pages.addWidget(self._failed)
            self._failed.set_error(error)
            self._show(self._failed)
            return
        title, hint, _details = describe(error)
        since = _("Values below are from {time}.").format(time=clock(read_at)) if read_at is not None else ""
        if self._banner is None:
            details = button(_("Details"), "quiet", small=True, on_click=self._on_details)
            again = button(_("Try again"), small=True, on_click=self.retry.emit)
            self._banner = Banner("critical", "", "", [details, again])
            self._column.insertWidget(0, self._banner)
        self._banner.set_message("critical", title, " ".join(part for part in (hint, since) if part))
        self._banner.show()

    def show_dated(self, at: float) -> None:
        """What is shown was read at that Unix time, and is the newest there is: in a recording."""
        text = _("Nobody read it again by the moment that is shown.")
        if self._dated is None:
            self._dated = Banner("info", "")
            self._column.insertWidget(0, self._dated)
        self._dated.set_message("info", _("As it was at {time}").format(time=clock(at)), text)
        self._dated.show()

    def _hide_banners(self) -> None:
        for banner in (self._banner, self._dated):
            if banner is not None:
                banner.hide()

    def _show(self, page: QWidget) -> None:
        self._hide_banners()
        self._loading.finish()
        if self._pages.currentWidget() is not page:
            self._pages.setCurrentWidget(page)

    def _on_details(self) -> ErrorDialog | None:
        return present(self.window(), self._error) if self._error is not None else None
