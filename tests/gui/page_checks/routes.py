"""Lists the ways to every page, tab, button and menu entry of a window, without pressing anything."""

from collections.abc import Callable, Iterator
from enum import Enum, auto
from typing import NamedTuple

from PySide6.QtWidgets import QAbstractButton, QMenu, QMenuBar, QTabBar, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.grouped_tabs import GroupedTabView
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import ActionsButton
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.pages.view_switcher import ViewSwitcher
from nasclustergui.ui.widgets.parts import Tree
from nasclustergui.window.main_window import MainWindow
from tests.gui.page_checks.walker import PageChecker, layout_of, show_each_tab


class StopKind(Enum):
    PAGE = auto()
    TAB = auto()
    CONTROL = auto()  # a button, a menu or an entry of one


class Stop(NamedTuple):
    """One click of a route. It `is_implied` if directions can leave it out, like the tab with which a page opens."""

    label: str
    kind: StopKind = StopKind.CONTROL
    is_implied: bool = False


Route = tuple[Stop, ...]


class RouteCollector(PageChecker):
    """Collects the `routes`, including those to buttons that are hidden until they apply."""

    def __init__(self, window: MainWindow, settle: Callable[[], object]) -> None:
        super().__init__()
        self._window = window
        self._settle = settle
        self.routes = set(_menu_routes(window.findChild(QMenuBar), start=()))

    def enter_page(self, page_id: str, page: Page) -> None:
        start = self._route_to(page_id)
        self.routes.add(start)
        self.routes.update(_control_routes(self._window.headers.currentWidget(), start))
        self.routes.update(_control_routes(page, start))

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        self.routes.update(_tab_routes(tabs, self._route_to(page_id)))

    def leave_page(self, page_id: str, page: Page) -> None:
        if (layout := layout_of(page)) is not None:
            self.routes.update(self._detail_routes(layout, self._route_to(page_id)))

    def _route_to(self, page_id: str) -> Route:
        return (Stop(self._window.page_entries[page_id].title, StopKind.PAGE),)

    def _detail_routes(self, layout: PageLayout, start: Route) -> Iterator[Route]:
        """Yield the routes on the page of the first object in the first tab."""
        layout.tabs.show_tab(layout.tabs.ids[0])
        if tree := _select_first_row(layout.tabs.current_content()):
            tree.row_activated.emit(tree.current_row().key)
        if detail := layout.visible_detail():
            yield from _control_routes(detail, start)
            for _tab_id in show_each_tab(detail.tabs, self._settle):
                yield from _tab_routes(detail.tabs, start)
            layout.close_detail()


def _tab_routes(tabs: TabView, start: Route) -> Iterator[Route]:
    """Yield the routes to the current tab and to its controls."""
    route = start
    if isinstance(tabs, GroupedTabView):
        route = (*route, _current_tab(tabs.group_bar))
        yield route
    route = (*route, _current_tab(tabs.bar))
    yield route
    content = tabs.current_content()
    _select_first_row(content)
    for part in (content, getattr(content, "action_bar", None), getattr(content, "details_pane", None)):
        if part is not None:
            yield from _control_routes(part, route)


def _current_tab(bar: QTabBar) -> Stop:
    return Stop(bar.tabText(bar.currentIndex()), StopKind.TAB, is_implied=bar.currentIndex() == 0)


def _select_first_row(content: QWidget) -> Tree | None:
    tree = content.findChild(Tree)
    rows = tree.tree_model.visible_rows() if tree else ()
    return tree if rows and tree.select_key(rows[0].key) else None


def _control_routes(widget: QWidget, start: Route) -> Iterator[Route]:
    """Yield the routes to the controls in a widget, except for those in its tabs."""
    if isinstance(widget, QAbstractButton):
        route = (*start, Stop(widget.text() or widget.accessibleName()))
        yield route
        if menu := getattr(widget, "menu", bool)():
            yield from _menu_routes(menu, route)
    elif isinstance(widget, ViewSwitcher):
        for view in widget._views:
            route = (*start, Stop(_("Show"), is_implied=True), Stop(view.title))
            yield route
            for part in (view.widget, *view.buttons):
                yield from _control_routes(part, route)
    for child in widget.children():
        if isinstance(child, ActionSet) and widget.findChild(ActionsButton):
            # The menu itself lists only what applies to the selected row.
            listed = (action for action in child.actions_by_button.values() if action.is_listed)
            yield from ((*start, Stop(_("Actions")), Stop(action.text)) for action in listed)
        elif isinstance(child, QWidget) and not isinstance(child, TabView):
            yield from _control_routes(child, start)


def _menu_routes(menu: QMenu | QMenuBar, start: Route) -> Iterator[Route]:
    if isinstance(menu, QMenu):
        menu.aboutToShow.emit()
    for entry in menu.actions():
        route = (*start, Stop(entry.text().replace("&", "")))
        yield route
        if submenu := entry.menu():
            yield from _menu_routes(submenu, route)
