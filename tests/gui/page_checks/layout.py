"""Check that every page but the Overview uses the common layout."""

from PySide6.QtWidgets import QTabBar

from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.ui.widgets.fields import SearchField
from tests.gui.page_checks.walker import PageChecker, layout_of
from tests.gui.walk import visible_widgets


class LayoutChecker(PageChecker):
    """Reports pages without the layout, and visible tab bars and filters that are not those of the layout."""

    def enter_page(self, page_id: str, page: Page) -> None:
        if page_id != "overview" and layout_of(page) is None:
            self.faults.append(f"{page_id} does not call set_page_layout")

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        for control in (*visible_widgets(page, QTabBar), *visible_widgets(page, SearchField)):
            if control not in (tabs.bar, tabs.filter_field):
                self.faults.append(f"{page_id} › {tabs.current_id}: {control.accessibleName()}")
