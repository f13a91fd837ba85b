"""The main window: environment stripe, sidebar, page header, page, dock and status bar.

It does not depend on any cluster code, so that it loads quickly.
"""

import sys
from collections.abc import Collection, Sequence
from functools import cached_property, partial
from typing import TYPE_CHECKING

from PySide6.QtCore import QByteArray, QSize, Qt, Signal
from PySide6.QtGui import QCloseEvent, QPaintEvent, QResizeEvent
from PySide6.QtWidgets import QLayout, QSizePolicy, QStackedWidget, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.registry import RegistryEntry, registry_entries, sidebar_groups
from nasclustergui.ui.focus import FocusRegions
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.buttons import Button, OverflowButtonRow, button
from nasclustergui.ui.widgets.card import BackgroundWidget
from nasclustergui.ui.widgets.environment import EnvironmentStripe
from nasclustergui.ui.widgets.labels import ElidedLabel, Label
from nasclustergui.ui.widgets.layout import as_widget, col, row, stretched
from nasclustergui.ui.widgets.scrolling import PageScrollArea, PageStack
from nasclustergui.ui.widgets.status_bar import StatusBar
from nasclustergui.ui.widgets.toast import ToastManager

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile
    from nasclustergui.ui.widgets.sidebar import Sidebar

APP_NAME = "NAS Cluster GUI"
MINIMUM_SIZE = (1024, 640)
HISTORY_SHORTCUT = "Ctrl+Y" if sys.platform == "darwin" else "Ctrl+H"  # Cmd+H hides the application


class PageHeader(QWidget):
    """A page's title, subtitle and actions. Buttons collapse when space is short; other widgets do not."""

    def __init__(self, title: str, subtitle: str = "", actions: Sequence[QWidget] = ()) -> None:
        super().__init__()
        self.subtitle = ElidedLabel(subtitle, "caption", "text_muted")
        self.subtitle.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Fixed)  # shrinks first
        texts = col(Label(title, "title"), self.subtitle, gap=1)
        others = (action for action in actions if not isinstance(action, Button))
        buttons = OverflowButtonRow([action for action in actions if isinstance(action, Button)], small=False)
        self.setLayout(row(stretched(texts), *others, buttons, gap=8, margins=(24, 12, 24, 10)))


class MainWindow(QWidget):
    """The top-level window that holds the pages. It is empty until `add_page` is called.

    The signals that end in `_requested` stand for the commands in `window/commands.py`.

    Attributes:
        page_entries: All pages that a cluster can have, in sidebar order, followed by those that are tabs of others.
        pages: The pages of the open cluster.
        profile: The profile of the open cluster, or None.

    Signals:
        page_changed: Carries the ID of the page now shown.
        navigation_changed: Another cluster was opened, or the sidebar lists other pages.
        cluster_closed: The pages were removed.
        first_painted: Emitted once, when the window first becomes visible.
        closing: The user closed the window.
        action_requested: Carries an action ID for the open cluster, such as "nodes.add".
        manual_requested: Carries the name of a page of the manual.
        text_size_requested: Carries 1 for larger text, -1 for smaller text, or 0 for the normal size.
    """

    page_changed = Signal(str)
    navigation_changed = Signal()
    cluster_closed = Signal()
    first_painted = Signal()
    closing = Signal()
    about_requested = Signal()
    action_requested = Signal(str)
    add_service_requested = Signal()
    chooser_requested = Signal()
    close_cluster_requested = Signal()
    demo_requested = Signal()
    discovery_requested = Signal()
    edit_cluster_requested = Signal()
    help_requested = Signal()
    history_requested = Signal()
    jobs_requested = Signal()
    manual_requested = Signal(str)
    new_cluster_requested = Signal()
    setup_requested = Signal()
    restore_requested = Signal()
    new_window_requested = Signal()
    open_file_requested = Signal()
    quit_requested = Signal()
    refresh_requested = Signal()
    search_requested = Signal()
    settings_requested = Signal()
    shortcuts_requested = Signal()
    text_size_requested = Signal(int)

    def __init__(self) -> None:
        super().__init__()
        self.setWindowTitle(APP_NAME)
        self.environment_stripe = EnvironmentStripe()
        self.page_entries = {entry.id: entry for _heading, members in sidebar_groups() for entry in members}
        self.page_entries |= {entry.id: entry for entry in registry_entries() if entry.parent_page_id}
        self.profile: Profile | None = None
        self._sidebar_layout = row()
        self._sidebar_area = as_widget(self._sidebar_layout)
        self.headers = QStackedWidget()
        self.stack = PageStack()
        self.status_bar = StatusBar()
        self.toasts = ToastManager(self)
        self.pages: dict[str, Page] = {}
        self._current_page_id = ""
        self._painted = False
        self._headers: dict[str, PageHeader] = {}
        self._badges: dict[str, tuple[int, str]] = {}
        self._listed_pages: set[str] = set()
        self._unused_pages: frozenset[str] = frozenset()
        self._dock_layout = col()
        self._bar_layout = col()
        right = col(
            stretched(self.headers, factor=0),
            stretched(PageScrollArea(self.stack)),
            self.toasts.area,
            self._dock_layout,
            self.status_bar,
            gap=0,
        )
        below = row(self._sidebar_area, stretched(BackgroundWidget("canvas", right)), gap=0)
        self._layout = col(self.environment_stripe, self._bar_layout, stretched(below), gap=0)
        self.setLayout(self._layout)
        self.setMinimumSize(
            QSize(theme.px(MINIMUM_SIZE[0]), theme.px(MINIMUM_SIZE[1])).boundedTo(max_window_size(self))
        )
        self.focus_regions = FocusRegions(self, [self._sidebar_area, self.headers, self.stack])
        signals_by_key = {"F5": self.refresh_requested, "Ctrl+J": self.jobs_requested}
        self.status_bar.jobs_clicked.connect(self.jobs_requested)
        self.status_bar.hint_clicked.connect(lambda keys: signals_by_key[keys].emit())

    @cached_property
    def sidebar(self) -> Sidebar:
        """Created on first use, as it is not part of the first paint."""
        from nasclustergui.ui.widgets.sidebar import PageEntry, Sidebar

        rows: list[PageEntry] = []
        for heading, members in sidebar_groups():
            if heading:
                rows.append(PageEntry(id="", title=heading))
            rows += (PageEntry(id=entry.id, icon=entry.icon, title=entry.title) for entry in members)
        sidebar = Sidebar(rows)
        sidebar.current_changed.connect(self.show_page)
        sidebar.header.clicked.connect(self.chooser_requested)
        sidebar.search_button.clicked.connect(self.search_requested)
        sidebar.add_service_button.clicked.connect(self.add_service_requested)
        sidebar.settings_button.clicked.connect(self.settings_requested)
        self._sidebar_layout.addWidget(sidebar)
        return sidebar

    def restyle(self) -> None:
        """Narrow the sidebar if the window is too small for it at this text size."""
        if self.profile is not None:
            self.sidebar.adapt_to_width(self.width())

    def set_cluster(self, profile: Profile | None, summary: str = "") -> None:
        """Show the cluster in the title, environment stripe and sidebar. None means that no cluster is open."""
        self.profile = profile
        self.navigation_changed.emit()
        if profile is None:
            self.setWindowTitle(APP_NAME)
            self.status_bar.set_hints([])
            return
        name = _("Recording of {cluster}").format(cluster=profile.name) if profile.is_recording else profile.name
        self.setWindowTitle(f"{name} — {APP_NAME}")
        self._set_navigation_visible(True)
        self.status_bar.set_hints([] if profile.is_recording else [("F5", _("Refresh")), ("Ctrl+J", _("Jobs"))])
        self.environment_stripe.set_cluster(profile.environment, profile.colour, profile.is_recording)
        self.sidebar.header.set_cluster(profile.name, profile.environment, summary, profile.colour)
        self.restyle()

    def _set_navigation_visible(self, visible: bool) -> None:
        """Show or hide the sidebar and the environment stripe, which only make sense with an open cluster."""
        self._sidebar_area.setVisible(visible)
        self.environment_stripe.setVisible(visible)

    @property
    def is_recording(self) -> bool:
        """Whether the window plays back a recording instead of showing a live cluster."""
        return self.profile is not None and self.profile.is_recording

    def add_page(self, page: Page) -> None:
        """Add a page with its header, or as a tab of the page that its entry names."""
        entry = self.page_entries[page.page_id]
        self.pages[entry.id] = page
        page.badge_changed.connect(partial(self._set_badge, entry.id))
        if entry.parent_page_id:
            self.pages[entry.parent_page_id].embed_page(page, entry.title)
            return
        actions = [*([] if self.is_recording else [self._history_button()]), *page.header_actions()]
        header = PageHeader(entry.title, page.subtitle, actions)
        self._headers[entry.id] = header
        self.headers.addWidget(header)
        self.stack.addWidget(page)
        page.subtitle_changed.connect(header.subtitle.set_text)

    def _history_button(self) -> Button:
        tip = _("Open an earlier state of the cluster in a separate window ({shortcut})")
        tip = tip.format(shortcut=native_shortcut_text(HISTORY_SHORTCUT))
        return button(_("History"), "quiet", "history", tip=tip, on_click=self.history_requested.emit)

    def missing_services(self) -> list[RegistryEntry]:
        """Return the services that the profile lacks or that were not found on any node."""
        services = (entry for entry in self.page_entries.values() if entry.package)
        return [entry for entry in services if entry.id not in self.pages or entry.id in self._unused_pages]

    def _sidebar_id(self, page_id: str) -> str:
        """Return the ID of the sidebar entry that leads to the page."""
        return self.page_entries[page_id].parent_page_id or page_id

    def _set_badge(self, page_id: str, count: int, state: str) -> None:
        """Show a page's badge. The problems of embedded pages count towards the page that contains them."""
        if self._badges.get(page_id) == (count, state):
            return
        self._badges[page_id] = (count, state)
        sidebar_id = self._sidebar_id(page_id)
        badges = [badge for name, badge in self._badges.items() if self._sidebar_id(name) == sidebar_id and badge[0]]
        worst = min((state for _count, state in badges), key=theme.STATE_SORT_RANK.__getitem__, default="ok")
        self.sidebar.set_badge(sidebar_id, sum(count for count, _state in badges), worst)
        self._update_sidebar()

    def set_unused_pages(self, page_ids: Collection[str]) -> None:
        """Leave the pages of these services out of the sidebar, except while they are shown or have problems."""
        self._unused_pages = frozenset(page_ids)
        self._update_sidebar()

    def is_page_listed(self, page_id: str) -> bool:
        """Return whether the cluster has the page and the sidebar leads to it."""
        return page_id in self.pages and self._sidebar_id(page_id) in self._listed_pages

    def _update_sidebar(self) -> None:
        needed = {self._current_page_id, *(self._sidebar_id(name) for name, badge in self._badges.items() if badge[0])}
        used = {name for name in self.pages if self._sidebar_id(name) not in self._unused_pages}
        self.sidebar.offer_adding_services(bool(self.missing_services()) and not self.is_recording)
        if used | needed != self._listed_pages:
            self._listed_pages = used | needed
            self.sidebar.show_only(self._listed_pages)
            self.navigation_changed.emit()

    def restore_saved_geometry(self, geometry: str) -> bool:
        """Restore the geometry from base64, and return whether that worked. Qt corrects off-screen positions."""
        return bool(geometry) and self.restoreGeometry(QByteArray.fromBase64(geometry.encode()))

    def show_instead_of_pages(self, widget: QWidget) -> None:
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
            # The current page goes last. Otherwise the stack would show, and so load, each of the others in turn.
            while (widget := stack.widget(stack.count() - 1 if stack.currentIndex() == 0 else 0)) is not None:
                stack.removeWidget(widget)
                widget.deleteLater()
        for name in self.pages:
            self.sidebar.set_badge(name, 0, "ok")
        self.pages.clear()
        self._headers.clear()
        self._badges.clear()
        self.cluster_closed.emit()

    def set_menu_bar(self, menu_bar: QWidget) -> None:
        self._layout.setMenuBar(menu_bar)

    def toggle_full_screen(self) -> None:
        self.setWindowState(self.windowState() ^ Qt.WindowState.WindowFullScreen)

    def set_dock(self, dock: QWidget | None) -> None:
        _replace_widget(dock, self._dock_layout)

    def set_playback_bar(self, bar: QWidget | None) -> None:
        """Show the playback bar above the pages, or remove it with None."""
        _replace_widget(bar, self._bar_layout)

    def current_page(self) -> Page | None:
        widget = self.stack.currentWidget()
        return widget if isinstance(widget, Page) else None

    def close_row_pages(self) -> None:
        """Return from the detail pages of rows to their table, on the current page."""
        page = self.current_page()
        if page is not None and hasattr(page, "page_layout"):
            page.page_layout.close_pushed_details()

    def show_page(self, page_id: str) -> None:
        """Show a page, or the tab that embeds it. Does nothing if the cluster has no such page."""
        page = self.pages.get(page_id)
        if page is None:
            return
        if host_id := self.page_entries[page_id].parent_page_id:
            self.show_page(host_id)
            self.pages[host_id].show_embedded_page(page)
        elif page_id != self._current_page_id or page is not self.stack.currentWidget():
            self._current_page_id = page_id
            self.stack.setCurrentWidget(page)
            self.headers.setCurrentWidget(self._headers[page_id])
            self.headers.setVisible(True)
            self._update_sidebar()
            self.sidebar.set_current(page_id)
            self.page_changed.emit(page_id)

    def resizeEvent(self, event: QResizeEvent) -> None:
        self.restyle()
        super().resizeEvent(event)

    def paintEvent(self, event: QPaintEvent) -> None:
        """Emit `first_painted` on the first paint."""
        super().paintEvent(event)
        if not self._painted:
            self._painted = True
            self.first_painted.emit()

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
