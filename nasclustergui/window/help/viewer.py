"""The window that shows the manual, with its contents, search and history."""

from dataclasses import dataclass
from itertools import groupby

from PySide6.QtCore import QSize, Qt, QUrl
from PySide6.QtGui import QDesktopServices, QKeySequence, QMouseEvent, QShortcut
from PySide6.QtWidgets import QFrame, QSplitter, QStackedWidget, QTreeWidget, QTreeWidgetItem, QWidget

from nasclustergui.core.i18n import _, language, ngettext
from nasclustergui.core.manual import HOME_TOPIC, ManualLocation, find_topic, manual_pages, resolve_link, search_manual
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    ElidedLabel,
    SearchField,
    Separator,
    button,
    col,
    fixed_space,
    row,
    stretched,
)
from nasclustergui.window.help.page_view import ManualPageView

SIZE = QSize(1180, 820)
NAVIGATION_WIDTH = 300
_LOCATION_ROLE = Qt.ItemDataRole.UserRole


@dataclass
class _Visit:
    """An entry of the history. `scroll_position` is where the reader left the page."""

    location: ManualLocation
    scroll_position: int = 0


class ManualViewer(QWidget):
    """A window of its own, which stays usable beside a modal dialog. Raises NasError if the manual is missing.

    Attributes:
        contents: The chapters and their pages.
        hits: The search results, shown in place of the contents.
    """

    def __init__(self, parent: QWidget | None = None) -> None:
        pages = manual_pages(language())
        super().__init__(parent, Qt.WindowType.Window)
        self.setAttribute(Qt.WidgetAttribute.WA_QuitOnClose, False)
        self.setWindowTitle(_("Manual"))
        self._history: list[_Visit] = []
        self._position = -1
        self.view = ManualPageView()
        self.contents = self._navigation_list(_("Contents"))
        self.hits = self._navigation_list(_("Search results"))
        self.search_field = SearchField(_("Search the manual"), NAVIGATION_WIDTH - 24)
        self.back_button = button("", "quiet", "arrow-left", tip=_("Back"), on_click=lambda: self.go(-1))
        self.forward_button = button("", "quiet", "arrow-right", tip=_("Forward"), on_click=lambda: self.go(1))
        self._path_label = ElidedLabel("", "body", "text_secondary")
        self._hit_count = ElidedLabel("", "caption", "text_muted")
        self._navigation = QStackedWidget()
        self._page_items: dict[str, QTreeWidgetItem] = {}
        for chapter, chapter_pages in groupby(pages, key=lambda page: page.chapter):
            parent_item = QTreeWidgetItem(self.contents, [chapter]) if chapter else self.contents.invisibleRootItem()
            for page in chapter_pages:
                self._page_items[page.path] = _add_item(parent_item, page.title, ManualLocation(page))
        self._build_layout()
        self._connect()
        self.resize(QSize(theme.px(SIZE.width()), theme.px(SIZE.height())).boundedTo(max_window_size(self)))
        self.restyle()

    def _navigation_list(self, name: str) -> QTreeWidget:
        tree = QTreeWidget()
        tree.setHeaderHidden(True)
        tree.setFrameShape(QFrame.Shape.NoFrame)
        tree.setAccessibleName(name)
        tree.setExpandsOnDoubleClick(False)
        tree.currentItemChanged.connect(self._open_item)
        tree.itemClicked.connect(self._on_item_clicked)
        return tree

    def _build_layout(self) -> None:
        self._navigation.addWidget(self.contents)
        self._navigation.addWidget(self.hits)
        search = col(self.search_field, self._hit_count, gap=6, margins=(12, 10, 12, 6))
        self._hit_count.hide()
        home = button("", "quiet", "house", tip=_("First page"), on_click=lambda: self.show_topic(HOME_TOPIC))
        tools = row(
            self.back_button,
            self.forward_button,
            home,
            fixed_space(8),
            stretched(self._path_label, factor=99),
            FLEXIBLE_SPACE,
            gap=2,
            margins=(12, 10, 12, 10),
        )
        splitter = QSplitter(childrenCollapsible=False)
        splitter.addWidget(
            BackgroundWidget("canvas", col(search, stretched(col(self._navigation, margins=(8, 0, 0, 0))), gap=0))
        )
        splitter.addWidget(BackgroundWidget("surface", col(tools, Separator(), stretched(self.view), gap=0)))
        splitter.setHandleWidth(1)
        splitter.setStretchFactor(1, 1)
        splitter.setSizes([theme.px(NAVIGATION_WIDTH), theme.px(SIZE.width() - NAVIGATION_WIDTH)])
        self.setLayout(col(splitter))

    def _connect(self) -> None:
        self.view.anchorClicked.connect(self._follow_link)
        self.search_field.textChanged.connect(self._search)
        self.search_field.returnPressed.connect(self._focus_navigation)
        self.search_field.down_pressed.connect(self._focus_navigation)
        keys = QKeySequence.StandardKey
        QShortcut(keys.Back, self).activated.connect(self.back_button.click)
        QShortcut(keys.Forward, self).activated.connect(self.forward_button.click)
        QShortcut(keys.Find, self).activated.connect(self.search_field.setFocus)
        QShortcut(keys.Close, self).activated.connect(self.close)
        QShortcut(keys.Cancel, self).activated.connect(self._on_escape)

    def restyle(self) -> None:
        for tree in (self.contents, self.hits):
            tree.setFont(theme.font("body"))
            tree.setIndentation(theme.px(18))
            theme.set_colors(tree, Base="canvas", Text="text")

    def show_topic(self, topic: str) -> None:
        """Show a topic, written as "page" or "page#section", or the first page if there is no such topic."""
        self.search_field.clear()
        self.navigate(find_topic(topic, language()) or ManualLocation(manual_pages(language())[0]))
        self.view.setFocus()

    def navigate(self, location: ManualLocation) -> None:
        if not self._history or self._history[self._position].location != location:
            self._remember_scroll_position()
            self._position += 1
            self._history[self._position :] = [_Visit(location)]
        self._show_current_visit()
        self.view.scroll_to_section(location.section)

    def go(self, steps: int) -> None:
        """Go forward in the history, or back if `steps` is negative."""
        if 0 <= self._position + steps < len(self._history):
            self._remember_scroll_position()
            self._position += steps
            self._show_current_visit()
            self.view.verticalScrollBar().setValue(self._history[self._position].scroll_position)

    def _remember_scroll_position(self) -> None:
        if self._history:
            self._history[self._position].scroll_position = self.view.verticalScrollBar().value()

    def _show_current_visit(self) -> None:
        page = self._history[self._position].location.page
        self.view.show_page(page)
        self._path_label.set_text(" › ".join(filter(None, (page.chapter, page.title))))
        self.back_button.setEnabled(self._position > 0)
        self.forward_button.setEnabled(self._position < len(self._history) - 1)
        if (item := self._page_items.get(page.path)) is not None:
            self.contents.blockSignals(True)
            self.contents.setCurrentItem(item)
            self.contents.scrollToItem(item)
            self.contents.blockSignals(False)

    def _open_item(self, item: QTreeWidgetItem | None) -> None:
        if item is not None and (location := item.data(0, _LOCATION_ROLE)) is not None:
            self.navigate(location)

    def _on_item_clicked(self, item: QTreeWidgetItem) -> None:
        if item.data(0, _LOCATION_ROLE) is None:
            item.setExpanded(not item.isExpanded())
        self._open_item(item)

    def _follow_link(self, url: QUrl) -> None:
        if url.scheme() == "https":
            QDesktopServices.openUrl(url)
        elif self.view.page is not None and (location := resolve_link(self.view.page, url.toString())) is not None:
            self.navigate(location)

    def _search(self, query: str) -> None:
        """List the matching sections below the titles of their pages, the best page first."""
        words = query.split()
        hits = search_manual(query, language())
        self.hits.blockSignals(True)
        self.hits.clear()
        page_items: dict[str, QTreeWidgetItem] = {}
        for hit in hits:
            page = hit.page
            if page.path not in page_items:
                page_items[page.path] = _add_item(self.hits.invisibleRootItem(), page.title, hit)
            if hit.section:
                _add_item(page_items[page.path], page.sections[hit.section].heading, hit)
        self.hits.expandAll()
        self.hits.blockSignals(False)
        found = ngettext("Found on {n} page", "Found on {n} pages", len(page_items)).format(n=len(page_items))
        self._hit_count.set_text(found if hits else _("No page contains all of these words"))
        self._hit_count.setVisible(bool(words))
        self._navigation.setCurrentWidget(self.hits if words else self.contents)
        self.view.highlight(words)

    def _focus_navigation(self) -> None:
        tree = self.hits if self.search_field.text().strip() else self.contents
        if tree.currentItem() is None and (first := tree.topLevelItem(0)) is not None:
            tree.setCurrentItem(first)
        tree.setFocus()

    def _on_escape(self) -> None:
        if self.search_field.text():
            self.search_field.clear()
        else:
            self.close()

    def mousePressEvent(self, event: QMouseEvent) -> None:
        """Follow the mouse's back and forward buttons."""
        steps = {Qt.MouseButton.BackButton: -1, Qt.MouseButton.ForwardButton: 1}
        if event.button() in steps:
            self.go(steps[event.button()])


def _add_item(parent: QTreeWidgetItem, title: str, location: ManualLocation) -> QTreeWidgetItem:
    item = QTreeWidgetItem(parent, [title])
    item.setToolTip(0, title)
    item.setData(0, _LOCATION_ROLE, location)
    return item
