"""Check that all tables behave alike: Enter or a double click opens the row's detail page, and Back returns.

The tables are collected from the pages, their tabs and their detail pages, not from declarations.
"""

from collections.abc import Iterable

from PySide6.QtCore import QModelIndex, Qt
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QApplication, QTableView, QTreeView, QWidget
from shiboken6 import isValid

from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.related_objects import LinkTree
from nasclustergui.ui.pages.row_page import RowPage
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.pages.view_switcher import ViewSwitcher
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button
from tests.gui.demo_window import DrivenWindow
from tests.gui.page_checks.walker import PageChecker, layout_of, show_each_tab
from tests.gui.walk import visible_widgets

# The tables whose rows are not objects, by page and accessible name, each with the reason
NOT_OBJECTS = {
    ("audit", "Changes"): "log entries, shown in full beside the table",
    ("timeline", "Events"): "log entries; Enter shows the logs of that time",
    ("timeline", "Availability"): "statistics of the endpoints, whose pages are under Probes",
    ("logs", "Log entries"): "log lines",
    ("docker", "Decisions"): "log entries",
    ("docker", "Service settings"): "the values of one service",
    ("k3s", "Events"): "log entries; Enter opens the object that they are about",
    ("k3s", "Events of this object"): "log entries",
    ("config", "etcd keys"): "a browser whose editor is always beside it; Enter moves there",
    ("config", "Search results"): "query results",
    ("config", "Changes"): "log entries",
    ("config", "Key versions"): "query results",
    ("config", "Differences"): "query results",
    ("config", "Import preview"): "the preview of a form",
    ("consul", "Consul keys"): "a browser whose editor is always beside it; Enter moves there",
    ("consul", "Search results"): "query results",
    ("gluster", "Shares of the volume"): "links to the Shares page",
    ("people", "Shares of the account"): "links to the Shares page",
    ("people", "Members of the group"): "links to the people",
    ("nodes", "Activity"): "measurements of one second",
    ("gluster", "Usage"): "a browser; Enter opens the folder",
    ("gluster", "Options"): "settings; Enter edits the value",
    ("gluster", "Changes"): "the settings that are about to be changed",
    ("gluster", "Differing settings"): "a comparison",
    ("gluster", "Copies side by side"): "a comparison",
}


def one_row_of_each_kind(rows: Iterable[Row], depth: int = 0) -> dict[tuple[int, type], str]:
    """Return a key for each level of the tree and each type of data."""
    keys: dict[tuple[int, type], str] = {}
    for row in rows:
        keys = {(depth, type(row.data)): row.key} | one_row_of_each_kind(row.children, depth + 1) | keys
    return keys


class TableChecker(PageChecker):
    """Opens one row of each kind in every table, including the tables of the detail pages."""

    def __init__(self, demo: DrivenWindow) -> None:
        super().__init__()
        self._demo = demo
        self._opened_details = 0
        self._page_id = ""
        self._layout: PageLayout | None = None
        self._seen: set[tuple[str, ...]] = set()

    def enter_page(self, page_id: str, page: Page) -> None:
        self._page_id = page_id
        self._layout = layout_of(page)
        self._seen.clear()
        if page_id != "overview" and self._layout is None:
            self.faults.append(f"{page_id} does not call set_page_layout")

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        self._visit_tab(tabs, f"{page_id} › {tabs.current_id}")

    def finish(self) -> None:
        if self._opened_details <= 2 * len(self._demo.window.pages):
            self.faults.append(f"Only {self._opened_details} detail pages were opened")

    def _visit_tab(self, tabs: TabView, path: str) -> None:
        self._visit_view(tabs, path)
        for switcher in list(visible_widgets(tabs, ViewSwitcher)):
            shown_before = switcher.selector.currentIndex()
            for index in range(1, switcher.selector.count()):
                switcher.selector.setCurrentIndex(index)
                self._demo.wait_until_loaded()
                self._visit_view(tabs, path)
            switcher.selector.setCurrentIndex(shown_before)

    def _visit_view(self, tabs: TabView, path: str) -> None:
        for button in visible_widgets(self._demo.window, Button):
            if button.is_destructive:
                self.faults.append(f"{path}: the destructive button {button.text()} is not in a menu")
        content = tabs.current_content()
        views = [*tabs.findChildren(QTreeView), *tabs.findChildren(QTableView)]
        detail = self._layout.visible_detail()
        if isinstance(detail, RowPage) and detail.children_card.tree in views:
            views.remove(detail.children_card.tree)  # Its rows are tried in the table that they come from.
        for view in views:
            is_part = view.isVisible() or view is content or content.isAncestorOf(view)
            if is_part and view.window() is tabs.window() and not isinstance(view, LinkTree):
                self._visit_table(view, f"{path} › {view.accessibleName()}")

    def _visit_table(self, view: QWidget, path: str) -> None:
        if (self._page_id, view.accessibleName()) in NOT_OBJECTS:
            return
        if not isinstance(view, Tree):
            self.faults.append(f"{path}: is no Tree, and not in NOT_OBJECTS")
        elif not view.isVisible() or not view.tree_model.visible_row_count():
            if not view.opens_details and not view.tree_model.visible_row_count():
                self.faults.append(f"{path}: has no RowDetails, and is not in NOT_OBJECTS")
        else:
            for (_depth, kind), key in one_row_of_each_kind(view.tree_model.visible_rows()).items():
                identity = (view.accessibleName(), *(title for title, _width in view.headers), kind.__name__, key)
                if identity not in self._seen:
                    self._seen.add(identity)
                    self._try_row(view, key, f"{path} › {key}")

    def _try_row(self, tree: Tree, key: str, path: str) -> None:
        for activate in (_press_enter, _double_click):
            before = self._layout.visible_detail()
            if not isValid(tree) or not tree.isVisible() or not tree.select_key(key):
                return  # An earlier row has left the view, which is reported.
            was_expanded = tree.isExpanded(_name_index(tree))
            activate(tree)
            QApplication.processEvents()
            if (dialog := QApplication.activeModalWidget()) is not None:
                self.faults.append(f"{path}: opens {type(dialog).__name__}")
                dialog.close()
                return
            detail = self._demo.shown_detail()
            if detail is not None and detail is before and detail.title.name.text() == key:
                return  # The row of the page's own object
            if detail is None or detail is before or detail is not self._layout.visible_detail():
                self.faults.append(f"{path}: opens no detail page")
                self._demo.window.show_page(self._page_id)
                return
            self._opened_details += 1
            if not detail.title.name.text() or not detail.back_button.text():
                self.faults.append(f"{path}: the header is incomplete")
            if (shape := (type(detail).__name__, *detail.tabs.ids)) not in self._seen:
                self._seen.add(shape)
                for tab_id in show_each_tab(detail.tabs, self._demo.wait_until_loaded):
                    self._visit_tab(detail.tabs, f"{path} › {tab_id}")
            detail.back_button.click()
            if not tree.isVisible() or tree.current_key() != key:
                self.faults.append(f"{path}: Back does not return to the selected row")
            elif was_expanded and not tree.isExpanded(_name_index(tree)):
                self.faults.append(f"{path}: the row was folded")


def _name_index(tree: Tree) -> QModelIndex:
    return tree.currentIndex().siblingAtColumn(0)


def _press_enter(tree: Tree) -> None:
    QTest.keyClick(tree, Qt.Key.Key_Return)


def _double_click(tree: Tree) -> None:
    position = tree.visualRect(_name_index(tree)).center()
    QTest.mouseClick(tree.viewport(), Qt.MouseButton.LeftButton, pos=position)
    QTest.mouseDClick(tree.viewport(), Qt.MouseButton.LeftButton, pos=position)
