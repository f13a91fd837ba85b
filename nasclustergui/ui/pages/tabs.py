"""The card that every page shows: one row of tabs, a filter for each tab, and the details of the selected row."""

from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QTabBar, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.details_splitter import DetailsSplitter
from nasclustergui.ui.pages.tab_row import TabRow
from nasclustergui.ui.pages.view_switcher import ViewSwitcher
from nasclustergui.ui.tables.table_menu import TableMenu
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.card import Panel, Separator
from nasclustergui.ui.widgets.fields import SearchField
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, col, row, stretched
from nasclustergui.ui.widgets.scrolling import PageStack

_FILTER_STRETCH = 100  # The filter reaches its full width before any space is left empty


class TabContent(QWidget):
    """The content of a tab that has a filter, row actions or details.

    Attributes:
        filter_placeholder: The placeholder of the filter, marked with `N_`; empty if there is nothing to filter.
        filter_controls: Further controls that narrow the view, such as a time range. `TabView` puts them before the
            filter.
        action_bar: The row actions, which are part of this widget's layout. If the page has no other tab, they move
            into the row of the filter.
        details_pane: The details of the selected row. `TabView` places them; hide them while there are none.
        details_stay_below: Whether the table or its details need the full width, even in a wide window.
        details_move_aside: Whether the details go beside the table when height is short.
        tree: The table, for the filter and "Copy row". Set by subclasses that have one.
        table_menu: The menu of a table that is not a `Tree`.
    """

    filter_placeholder = ""
    filter_controls: Sequence[QWidget] = ()
    action_bar: ActionBar | None = None
    details_pane: QWidget | None = None
    details_stay_below = False
    details_move_aside = False
    table_menu: TableMenu | None = None
    tree: Tree

    def set_filter(self, text: str) -> None:
        if hasattr(self, "tree"):
            self.tree.set_filter(text)


class TableTab(TabContent):
    """A table below its row actions. `body` is shown in place of the bare table, such as a `ContentStack` around it."""

    def __init__(
        self,
        tree: Tree,
        filter_placeholder: str = "",
        action_bar: ActionBar | None = None,
        details: QWidget | None = None,
        body: QWidget | None = None,
        filter_controls: Sequence[QWidget] = (),
    ) -> None:
        super().__init__()
        self.tree = tree
        self.filter_placeholder = filter_placeholder
        self.filter_controls = filter_controls
        self.action_bar = action_bar
        self.details_pane = details
        bars = [action_bar] if action_bar is not None else []
        self.setLayout(col(*bars, stretched(body or tree), gap=0))
        self.setFocusProxy(tree)


class Tab(NamedTuple):
    """One tab. `content` is its widget, or a function that creates the widget when it is first needed."""

    id: str
    title: str
    content: QWidget | Callable[[], QWidget]


class TabView(QWidget):
    """Tabs at the top left, the filter at the top right, and details beside or below. A single tab has no title.

    Attributes:
        bar: The row of tabs.
        tab_row: Arranges the tabs and the filter in the available width.
        filter_field: The filter field. Each tab keeps its own text.
        table_button: Opens the menu of the current tab's table.
        created_widgets: The contents that exist so far, by tab ID.
        splitter: Holds the card and the details.

    Signals:
        tab_changed: Carries the ID of the tab that is now shown.
        tab_requested: `show_tab` was called, possibly for the current tab.
        content_created: Carries a widget that a tab's function has just created.
    """

    tab_changed = Signal(str)
    tab_requested = Signal()
    content_created = Signal(object)

    def __init__(self, name: str, tabs: Sequence[Tab]) -> None:
        """`name` is the accessible name of the row of tabs."""
        super().__init__()
        self._tabs: dict[str, Tab] = {}
        self._filter_controls: dict[str, QWidget] = {}  # The filter controls of each tab
        self._filter_texts: dict[str, str] = {}
        self.created_widgets: dict[str, QWidget] = {}
        self.bar = tab_bar(name, ())
        self.filter_field = SearchField(_("Filter"), width=240, min_width=120)
        self.table_button = Button("", "quiet", "table", small=True, tip=_("Columns and export"))
        self.table_button.clicked.connect(self._open_table_menu)
        self._stack = PageStack()
        self._tools = row(
            FLEXIBLE_SPACE, stretched(self.filter_field, factor=_FILTER_STRETCH), self.table_button, gap=8
        )
        self.tab_row = TabRow(self.bar, self._tools, self._tools_width, height=self.filter_field.height())
        self._top = as_widget(col(self.tab_row, Separator(), gap=0))
        self._card_layout = col(self._top, stretched(self._stack), gap=0, margins=(1, 1, 1, 8))
        self.splitter = DetailsSplitter(Panel(self._card_layout))
        self.setLayout(col(self.splitter))
        self._has_single_tab = len(tabs) == 1
        if self._has_single_tab:
            self.bar.hide()
        for tab in tabs:
            self.add_tab(tab)
        self.bar.currentChanged.connect(self._on_tab_changed)
        self.filter_field.textChanged.connect(self._on_filter_changed)
        self.filter_field.down_pressed.connect(self.focus_content)
        if self.current_id in self.created_widgets:
            self._show_current()

    @property
    def ids(self) -> list[str]:
        return list(self._tabs)

    @property
    def current_id(self) -> str:
        return self.ids[self.bar.currentIndex()]

    @property
    def current_title(self) -> str:
        return self._tabs[self.current_id].title

    def current_content(self) -> QWidget:
        return self.content(self.current_id)

    def content(self, tab_id: str) -> QWidget:
        """Return a tab's widget, creating it if necessary."""
        if tab_id not in self.created_widgets:
            create = self._tabs[tab_id].content
            assert not isinstance(create, QWidget)
            self._add_content(tab_id, create())
            self.content_created.emit(self.created_widgets[tab_id])
        return self.created_widgets[tab_id]

    def add_tab(self, tab: Tab) -> None:
        """Add a tab at the end. A view that was created with a single tab has no row of tabs to add it to."""
        self._tabs[tab.id] = tab
        self.bar.addTab(tab.title)
        if isinstance(tab.content, QWidget):
            self._add_content(tab.id, tab.content)

    def show_tab(self, tab_id: str) -> None:
        self.tab_requested.emit()
        if tab_id == self.current_id:
            self._show_current()
        else:
            self.bar.setCurrentIndex(self.ids.index(tab_id))

    def set_tab_visible(self, tab_id: str, visible: bool) -> None:
        self.tab_row.set_tab_available(self.ids.index(tab_id), visible)

    def discard_contents(self) -> None:
        """Delete the widgets that the tabs' functions created, because the tabs are to show another object."""
        for tab_id, tab in self._tabs.items():
            if isinstance(tab.content, QWidget) or tab_id not in self.created_widgets:
                continue
            content = self.created_widgets.pop(tab_id)
            self._filter_texts.pop(tab_id, None)
            if isinstance(content, TabContent) and content.details_pane is not None:
                self.splitter.remove_details(content.details_pane)
            if tab_id in self._filter_controls:
                controls = self._filter_controls.pop(tab_id)
                controls.hide()
                controls.deleteLater()
            content.hide()
            self._stack.removeWidget(content)
            content.deleteLater()
        if self.isVisible():
            self._show_current()

    def show_banners(self, banners: QWidget) -> None:
        """Put the page's banners below the row of tabs, so that they do not move it when they come and go."""
        if not self.isAncestorOf(banners):
            self._card_layout.insertWidget(1, banners)
            banners.show()

    def focus_filter(self) -> None:
        if not self.filter_field.isHidden():
            self.filter_field.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def focus_content(self) -> None:
        content = self.current_content()
        table = _table_of(content) if content.focusProxy() is None else None
        (table or content).setFocus()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._show_current()

    def _add_content(self, tab_id: str, content: QWidget) -> None:
        self.created_widgets[tab_id] = content
        self._stack.addWidget(content)
        if not isinstance(content, TabContent):
            return
        if content.details_pane is not None:
            self.splitter.add_details(content.details_pane, _table_of(content))
        if content.filter_controls:
            self._filter_controls[tab_id] = as_widget(row(*content.filter_controls))
            self._filter_controls[tab_id].hide()
            self._tools.insertWidget(self._tools.indexOf(self.filter_field), self._filter_controls[tab_id])
        if content.action_bar is not None and self._has_single_tab:
            content.action_bar.remove_frame()
            self._tools.insertWidget(0, content.action_bar, 1)
            self._tools.setStretch(1, 0)  # The action bar takes the place of the empty space

    def _tools_width(self) -> int:
        """Return the width in which the current tab's filter and other tools are legible."""
        others = (*self._filter_controls.values(), self.table_button)
        widths = [tool.sizeHint().width() for tool in others if not tool.isHidden()]
        if not self.filter_field.isHidden():
            widths.append(max(self.filter_field.minimumWidth(), self.filter_field.hint_width()))
        return sum(width + self._tools.spacing() for width in widths)

    def _on_tab_changed(self) -> None:
        self._show_current()
        self.tab_changed.emit(self.current_id)

    def _show_current(self) -> None:
        content = self.current_content()
        self._stack.setCurrentWidget(content)
        hint = _(content.filter_placeholder) if isinstance(content, TabContent) and content.filter_placeholder else ""
        self.filter_field.setVisible(bool(hint))
        if hint:
            self.filter_field.set_hint(hint)
        text = self._filter_texts.get(self.current_id, "")
        if text != self.filter_field.text():
            self.filter_field.setText(text)
        for tab_id, controls in self._filter_controls.items():
            controls.setVisible(tab_id == self.current_id)
        self.table_button.setVisible(_table_menu_of(content) is not None)
        has_tools = bool(hint or self._filter_controls or getattr(content, "action_bar", None))
        self._top.setVisible(has_tools or not self._has_single_tab)
        details = content.details_pane if isinstance(content, TabContent) else None
        stays_below = isinstance(content, TabContent) and content.details_stay_below
        moves_aside = isinstance(content, TabContent) and content.details_move_aside
        self.splitter.show_details(details, _table_of(content), stays_below=stays_below, moves_aside=moves_aside)

    def _open_table_menu(self) -> None:
        if (menu := _table_menu_of(self.current_content())) is not None:
            menu.popup(self.table_button.mapToGlobal(self.table_button.rect().bottomLeft()))

    def _on_filter_changed(self, text: str) -> None:
        if text == self._filter_texts.get(self.current_id, ""):
            return
        self._filter_texts[self.current_id] = text
        content = self.current_content()
        if isinstance(content, TabContent):
            content.set_filter(text)


def _table_of(content: QWidget) -> Tree | None:
    table = content if isinstance(content, Tree) else getattr(content, "tree", None)
    return table if isinstance(table, Tree) else None


def _table_menu_of(content: QWidget) -> TableMenu | None:
    if (table := _table_of(content)) is not None:
        return table.table_menu
    if (switcher := content.findChild(ViewSwitcher)) is not None and (table := switcher.current_table()) is not None:
        return table.table_menu
    return content.table_menu if isinstance(content, TabContent) else None


def tab_bar(name: str, titles: Iterable[str]) -> QTabBar:
    bar = QTabBar()
    bar.setDrawBase(False)
    bar.setExpanding(False)
    bar.setAccessibleName(name)
    for title in titles:
        bar.addTab(title)
    return bar
