"""Show every page and tab of a window once, and let several checkers look at each."""

from collections.abc import Callable, Iterator, Sequence

from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.pages.tabs import TabView
from nasclustergui.window.main_window import MainWindow


class PageChecker:
    """Collects one kind of fault. A checker may open detail pages, but leaves the window on the same page.

    Attributes:
        faults: What does not behave as it should.
        includes_embedded_pages: Whether it is also shown the pages that are a tab of another page.
    """

    includes_embedded_pages = False

    def __init__(self) -> None:
        self.faults: list[str] = []

    def enter_page(self, page_id: str, page: Page) -> None:
        """Check a page before its tabs are shown."""

    def check_tab(self, page_id: str, page: Page, tabs: TabView) -> None:
        """Check the current one of the page's own tabs."""

    def leave_page(self, page_id: str, page: Page) -> None:
        """Check a page after all its tabs were shown."""

    def finish(self) -> None:
        """Judge what was collected on all pages."""


FaultsByChecker = dict[type[PageChecker], list[str]]


def walk_pages(window: MainWindow, settle: Callable[[], object], checkers: Sequence[PageChecker]) -> FaultsByChecker:
    """Run the checkers on every page and tab. `settle` waits until what is shown has loaded."""
    for page_id, page in window.pages.items():
        is_embedded = bool(window.page_entries[page_id].parent_page_id)
        interested = [checker for checker in checkers if checker.includes_embedded_pages or not is_embedded]
        if not interested:
            continue
        window.show_page(page_id)
        settle()
        for checker in interested:
            checker.enter_page(page_id, page)
        if (layout := layout_of(page)) is not None:
            layout.close_detail()
            for _tab_id in show_each_tab(layout.tabs, settle):
                for checker in interested:
                    checker.check_tab(page_id, page, layout.tabs)
        for checker in interested:
            checker.leave_page(page_id, page)
    for checker in checkers:
        checker.finish()
    return {type(checker): list(dict.fromkeys(checker.faults)) for checker in checkers}


def show_each_tab(tabs: TabView, settle: Callable[[], object]) -> Iterator[str]:
    """Show each tab in turn and yield its ID. Afterwards, return to the tab that was shown before."""
    shown_before = tabs.current_id
    for tab_id in tabs.ids:
        tabs.show_tab(tab_id)
        settle()
        yield tab_id
    tabs.show_tab(shown_before)


def layout_of(page: Page) -> PageLayout | None:
    layout = getattr(page, "page_layout", None)
    return layout if isinstance(layout, PageLayout) else None
