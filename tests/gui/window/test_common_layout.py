"""Every page but the Overview uses the common layout."""

from __future__ import annotations

import pytest
from PySide6.QtCore import QSize
from PySide6.QtWidgets import QTabBar

from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.widgets.fields import SearchField
from tests.gui.walk import visible_widgets
from tests.gui.whole_window import open_window, settle

pytestmark = pytest.mark.extended


def test_every_page_has_one_row_of_tabs_and_one_filter(qapp: object, monkeypatch: pytest.MonkeyPatch) -> None:
    opener = open_window(monkeypatch, QSize(1366, 768))
    window = opener.main_window
    faults = []
    for page_id, page in window.pages.items():
        window.show_page(page_id)
        settle(opener.jobs)
        if page_id == "overview" or window.current_page() is not page:  # The latter is a tab of another page
            continue
        if not isinstance(getattr(page, "page_layout", None), PageLayout):
            faults.append(f"{page_id} does not call set_page_layout")
            continue
        for tab_id in page.page_layout.tabs.ids:
            page.page_layout.tabs.show_tab(tab_id)
            settle(opener.jobs)
            faults += [f"{page_id} › {tab_id}: {name}" for name in _stray_controls(page)]
    window.close()
    assert not faults, "\n".join(faults)


def _stray_controls(page: Page) -> list[str]:
    """Return the names of the visible tab bars and filters that are not those of the layout."""
    tabs = page.page_layout.tabs
    controls = [*visible_widgets(page, QTabBar), *visible_widgets(page, SearchField)]
    return [control.accessibleName() for control in controls if control not in (tabs.bar, tabs.filter_field)]
