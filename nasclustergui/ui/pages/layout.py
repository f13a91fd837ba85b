"""The layout that all pages share."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import QEvent, QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.tabs import Tab, TabView
from nasclustergui.ui.widgets.layout import col, stretched
from nasclustergui.ui.widgets.scrolling import PageStack

_BANNER_MARGIN = 8


class _BannerArea(QWidget):
    """Takes no space while all of its banners are hidden."""

    def __init__(self, banners: Sequence[QWidget]) -> None:
        super().__init__()
        self._layout = col(*banners, gap=_BANNER_MARGIN)
        self.setLayout(self._layout)
        for banner in banners:
            banner.installEventFilter(self)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() in (QEvent.Type.ShowToParent, QEvent.Type.HideToParent):
            margin = 0 if self._layout.isEmpty() else _BANNER_MARGIN
            self._layout.setContentsMargins(margin, margin, margin, margin)
        return False


class PageLayout(QWidget):
    """Either the page's tabs or the detail page of one object, with the page's banners below the row of tabs.

    Attributes:
        tabs: The page's own tabs.
        detail: The page that was passed to `open_detail`; None once it is closed.

    Signals:
        detail_closed: `detail` was closed, and the tabs are shown again.
        view_changed: Any detail page was opened or closed.
    """

    detail_closed = Signal()
    view_changed = Signal()

    def __init__(
        self, name: str, tabs: Sequence[Tab], banners: Sequence[QWidget] = (), cards: Sequence[QWidget] = ()
    ) -> None:
        """`name` is the accessible name of the row of tabs. `cards` are lasting content above it."""
        super().__init__()
        self.tabs = TabView(name, tabs)
        self.detail: DetailPage | None = None
        self._pushed: list[DetailPage] = []
        self._stack = PageStack()
        self._stack.addWidget(self.tabs)
        self._banners = _BannerArea(banners)
        self.tabs.show_banners(self._banners)
        self.setLayout(col(*cards, stretched(self._stack), gap=12, margins=(24, 4, 24, 12)))

    def open_detail(self, detail: DetailPage) -> None:
        """Show a detail page that the page keeps and updates itself."""
        self.close_pushed_details()
        if self._stack.indexOf(detail) < 0:
            self._stack.addWidget(detail)
            detail.back_requested.connect(self.close_detail)
        self.detail = detail
        self._show_top()
        detail.setFocus()

    def push_detail(self, detail: DetailPage) -> None:
        """Show a detail page on top of what is shown, and delete it once the user has gone back."""
        detail.back_requested.connect(partial(self._close_pushed, detail))
        self.visible_tabs().tab_requested.connect(detail.back_requested)
        self._pushed.append(detail)
        self._stack.addWidget(detail)
        self._show_top()
        detail.setFocus()

    def close_pushed_details(self) -> None:
        if self._pushed:
            self._close_pushed(self._pushed[0])

    def close_detail(self) -> None:
        """Return to the tabs, whose selection, filter and scroll position are as they were."""
        self.close_pushed_details()
        if self.detail is None:
            return
        self.detail = None
        self._show_top()
        self.tabs.focus_content()
        self.detail_closed.emit()

    def visible_detail(self) -> DetailPage | None:
        """Return the detail page that is on top, or None while the tabs are shown."""
        return self._pushed[-1] if self._pushed else self.detail

    def visible_tabs(self) -> TabView:
        """Return the tabs of the detail page that is on top, or else the page's own."""
        detail = self.visible_detail()
        return self.tabs if detail is None else detail.tabs

    def visible_title(self) -> str:
        """Return the name of the object or tab that is shown, for a button that leads back to it."""
        detail = self.visible_detail()
        return self.tabs.current_title if detail is None else detail.title.name.text()

    def _close_pushed(self, detail: DetailPage) -> None:
        """Close this page and those on top of it."""
        if detail not in self._pushed:
            return
        position = self._pushed.index(detail)
        closing = self._pushed[position:]
        del self._pushed[position:]
        for page in closing:
            page.closed.emit()
        self._show_top()
        for page in closing:
            self._stack.removeWidget(page)
            page.deleteLater()
        self.visible_tabs().focus_content()

    def _show_top(self) -> None:
        self.visible_tabs().show_banners(self._banners)
        self._stack.setCurrentWidget(self.visible_detail() or self.tabs)
        self.view_changed.emit()
