"""The layout that all pages share."""

from __future__ import annotations

from collections.abc import Sequence

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.tabs import Tab, TabView
from nasclustergui.ui.widgets.layout import col, stretched
from nasclustergui.ui.widgets.scrolling import PageStack


class PageLayout(QWidget):
    """Banners, and below them either the page's tabs or the detail page of one object.

    Attributes:
        tabs: The page's own tabs.
        detail: The open detail page; None while the tabs are shown.

    Signals:
        detail_closed: The tabs are shown again.
    """

    detail_closed = Signal()

    def __init__(self, name: str, tabs: Sequence[Tab], banners: Sequence[QWidget] = ()) -> None:
        """`name` is the accessible name of the row of tabs."""
        super().__init__()
        self.tabs = TabView(name, tabs)
        self.detail: DetailPage | None = None
        self._stack = PageStack()
        self._stack.addWidget(self.tabs)
        self.setLayout(col(*banners, stretched(self._stack), gap=12, margins=(24, 4, 24, 12)))

    def open_detail(self, detail: DetailPage) -> None:
        if self._stack.indexOf(detail) < 0:
            self._stack.addWidget(detail)
            detail.back_requested.connect(self.close_detail)
        self.detail = detail
        self._stack.setCurrentWidget(detail)
        detail.setFocus()

    def close_detail(self) -> None:
        """Return to the tabs, whose selection, filter and scroll position are as they were."""
        if self.detail is None:
            return
        self.detail = None
        self._stack.setCurrentWidget(self.tabs)
        self.tabs.focus_content()
        self.detail_closed.emit()

    def visible_tabs(self) -> TabView:
        """Return the tabs of the open detail page, or else the page's own."""
        return self.tabs if self.detail is None else self.detail.tabs
