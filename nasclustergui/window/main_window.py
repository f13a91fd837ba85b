"""The main window: environment stripe, sidebar, page header, page, dock and status bar.

It does not depend on any cluster code, so that it loads quickly.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING

from PySide6.QtCore import QByteArray, QSize, Signal
from PySide6.QtGui import QCloseEvent, QKeySequence, QPaintEvent, QResizeEvent, QShortcut
from PySide6.QtWidgets import QLayout, QSizePolicy, QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.registry import Entry, entries
from nasclustergui.ui.focus import FocusRegions
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.buttons import Button, OverflowButtonRow, button
from nasclustergui.ui.widgets.card import Background
from nasclustergui.ui.widgets.environment import EnvironmentStripe
from nasclustergui.ui.widgets.labels import ElidedLabel, Label
from nasclustergui.ui.widgets.layout import col, row
from nasclustergui.ui.widgets.scrolling import PageScrollArea, PageStack
from nasclustergui.ui.widgets.sidebar import PageEntry, Sidebar
from nasclustergui.ui.widgets.status_bar import StatusBar
from nasclustergui.ui.widgets.toast import ToastManager

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile

APP_NAME = "NAS Cluster GUI"
MINIMUM_SIZE = (1024, 640)


class PageHeader(QWidget):
    """A page's title, subtitle and actions. Buttons collapse when space is short; other widgets do not."""

    def __init__(self, title: str, facts: str = "", actions: Sequence[QWidget] = ()) -> None:
        super().__init__()
        self.facts = ElidedLabel(facts, "caption", "text3")
        self.facts.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Fixed)  # shrinks first
        texts = col(Label(title, "title"), self.facts, gap=1)
        others = (action for action in actions if not isinstance(action, Button))
        buttons = OverflowButtonRow([action for action in actions if isinstance(action, Button)], small=False)
        self.setLayout(row((texts, 1), *others, buttons, gap=8, margins=(24, 12, 24, 10)))


class MainWindow(QWidget):
    """The top-level window that holds the pages. It is empty until `add_page` is called.

    Signals:
        page_changed: Carries the id of the page now shown.
        painted: Emitted once, when the window first becomes visible.
        closing: The user closed the window.
        chooser_requested: The user wants to switch clusters.
        jobs_requested: The user wants to see the jobs.
        settings_requested: The user wants to open the settings.
        refresh_requested: The user wants to refresh.
        history_requested: The user wants to see an earlier state of the cluster.
    """

    page_changed = Signal(str)
    closing = Signal()
    chooser_requested = Signal()
    jobs_requested = Signal()
    settings_requested = Signal()
    refresh_requested = Signal()
    history_requested = Signal()
    painted = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.setWindowTitle(APP_NAME)
        self.environment_stripe = EnvironmentStripe()
        self.page_entries: dict[str, Entry] = {entry.id: entry for entry in entries() if entry.id and entry.page}
        self.sidebar = Sidebar([PageEntry(*entry[:3]) for entry in entries() if entry.page])
        self.headers = QStackedWidget()
        self.stack = PageStack()
        self.status_bar = StatusBar()
        self.toasts = ToastManager(self)
        self.pages: dict[str, Page] = {}
        self._current_page_id = ""
        self._painted = self._is_recording = False
        self._dock_layout = col()
        self._bar_layout = col()
        right = col((self.headers, 0), (PageScrollArea(self.stack), 1), self._dock_layout, self.status_bar, gap=0)
        below = row(self.sidebar, (Background("canvas", right), 1), gap=0)
        self.setLayout(col(self.environment_stripe, self._bar_layout, (below, 1), gap=0))
        self.setMinimumSize(
            QSize(theme.px(MINIMUM_SIZE[0]), theme.px(MINIMUM_SIZE[1])).boundedTo(max_window_size(self))
        )
        self.focus_regions = FocusRegions(self, [self.sidebar, self.headers, self.stack])
        signals_by_key = {"F5": self.refresh_requested, "Ctrl+J": self.jobs_requested}
        self.sidebar.current_changed.connect(self.show_page)
        self.sidebar.header.clicked.connect(self.chooser_requested)
        self.sidebar.settings_button.clicked.connect(self.settings_requested)
        self.status_bar.jobs_clicked.connect(self.jobs_requested)
        self.status_bar.hint_clicked.connect(lambda keys: signals_by_key[keys].emit())
        self._add_shortcuts()

    def _add_shortcuts(self) -> None:
        for n, name in zip(range(1, 10), self.page_entries, strict=False):  # only the first nine pages have a shortcut
            self.add_shortcut(f"Ctrl+{n}", partial(self.show_page, name))
        self.add_shortcut("Ctrl+Shift+A", lambda: self.show_page("alerts"))
        self.add_shortcut("Ctrl+T", lambda: self.show_page("timeline"))
        self.add_shortcut("Ctrl+J", self.jobs_requested.emit)
        self.add_shortcut("Ctrl+Shift+C", self.chooser_requested.emit)
        self.add_shortcut("F5", self.refresh_requested.emit)
        self.add_shortcut("Ctrl+H", self.history_requested.emit)
        self.add_shortcut("Ctrl+,", self.settings_requested.emit)
        self.add_shortcut("Ctrl+F", partial(self._with_current_page, lambda page: page.focus_filter()))
        self.add_shortcut("Ctrl+N", partial(self._with_current_page, lambda page: page.create_new()))

    def _with_current_page(self, callback: Callable[[Page], None]) -> None:
        if (page := self.current_page()) is not None:
            callback(page)

    def add_shortcut(self, keys: str, callback: Callable[[], object]) -> None:
        QShortcut(QKeySequence(keys), self).activated.connect(lambda: callback())

    def set_cluster(self, profile: Profile | None, facts: str = "") -> None:
        """Show the cluster in the title, environment stripe and sidebar. None means that no cluster is open."""
        if profile is None:
            self.setWindowTitle(APP_NAME)
            self.status_bar.set_hints([])
            return
        name = _("Recording of {cluster}").format(cluster=profile.name) if profile.recorded else profile.name
        self.setWindowTitle(f"{name} — {APP_NAME}")
        self._is_recording = bool(profile.recorded)
        self._set_navigation_visible(True)
        self.status_bar.set_hints([] if profile.recorded else [("F5", _("Refresh")), ("Ctrl+J", _("Jobs"))])
        self.environment_stripe.set_cluster(profile.environment, profile.colour, bool(profile.recorded))
        self.sidebar.header.set_cluster(profile.name, profile.environment, facts, profile.colour)

    def _set_navigation_visible(self, visible: bool) -> None:
        """Show or hide the sidebar and the environment stripe, which only make sense with an open cluster."""
        self.sidebar.setVisible(visible)
        self.environment_stripe.setVisible(visible)

    def add_page(self, page: Page) -> None:
        actions = [*([] if self._is_recording else [self._history_button()]), *page.header_actions()]
        header = PageHeader(self.page_entries[page.page_id].title, page.subtitle, actions)
        self.headers.addWidget(header)
        self.stack.addWidget(page)
        self.pages[page.page_id] = page
        page.subtitle_changed.connect(header.facts.set_text)
        page.badge_changed.connect(lambda n, state, name=page.page_id: self.sidebar.set_badge(name, n, state))

    def _history_button(self) -> Button:
        tip = _("Open an earlier state of the cluster in a separate window (Ctrl+H)")
        return button(_("History"), "quiet", "history", tip=tip, on_click=self.history_requested.emit)

    def restore_saved_geometry(self, geometry: str) -> bool:
        """Restore the geometry from base64, and return whether that worked. Qt corrects off-screen positions."""
        return bool(geometry) and self.restoreGeometry(QByteArray.fromBase64(geometry.encode()))

    def show_standalone(self, widget: QWidget) -> None:
        """Show a widget instead of the pages, such as the start page or an error."""
        if self.stack.indexOf(widget) < 0:
            self.stack.addWidget(widget)
        self._current_page_id = ""
        self.headers.setVisible(False)
        self._set_navigation_visible(False)
        self.stack.setCurrentWidget(widget)

    def clear_pages(self) -> None:
        """Remove all pages before another cluster is opened."""
        for stack in (self.headers, self.stack):
            while (widget := stack.widget(0)) is not None:
                stack.removeWidget(widget)
                widget.deleteLater()
        for name in self.pages:
            self.sidebar.set_badge(name, 0, "ok")
        self.pages.clear()

    def set_dock(self, dock: QWidget | None) -> None:
        _replace_widget(dock, self._dock_layout)
        self.toasts.stay_above(dock)

    def set_playback_bar(self, bar: QWidget | None) -> None:
        """Show the playback bar above the pages, or remove it with None."""
        _replace_widget(bar, self._bar_layout)

    def current_page(self) -> Page | None:
        widget = self.stack.currentWidget()
        return widget if isinstance(widget, Page) else None

    def show_page(self, name: str) -> None:
        page = self.pages.get(name)
        if page is None or (name == self._current_page_id and page is self.stack.currentWidget()):
            return
        self._current_page_id = name
        self.stack.setCurrentWidget(page)
        self.headers.setCurrentIndex(list(self.pages).index(name))
        self.headers.setVisible(True)
        self.sidebar.set_current(name)
        self.page_changed.emit(name)

    def resizeEvent(self, event: QResizeEvent) -> None:
        self.sidebar.adapt_to_width(self.width())
        super().resizeEvent(event)

    def paintEvent(self, event: QPaintEvent) -> None:
        """Emit `painted` on the first paint."""
        super().paintEvent(event)
        if not self._painted:
            self._painted = True
            self.painted.emit()

    def closeEvent(self, event: QCloseEvent) -> None:
        self.closing.emit()
        event.accept()


def _replace_widget(widget: QWidget | None, layout: QLayout) -> None:
    """Replace the contents of `layout` with the widget."""
    while (item := layout.takeAt(0)) is not None:
        if (old := item.widget()) is not None and old is not widget:
            old.hide()
            old.deleteLater()
    if widget is not None:
        layout.addWidget(widget)
