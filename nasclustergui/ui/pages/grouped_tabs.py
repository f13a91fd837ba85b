"""Tabs in groups, for a detail page that has too many for one row."""

from collections.abc import Sequence
from typing import NamedTuple, cast

from PySide6.QtWidgets import QBoxLayout

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.tab_row import TabRow
from nasclustergui.ui.pages.tabs import Tab, TabView, tab_bar
from nasclustergui.ui.widgets.card import Separator
from nasclustergui.ui.widgets.layout import col, row


class TabGroup(NamedTuple):
    title: str
    tab_ids: Sequence[str]


class GroupedTabView(TabView):
    """A row of groups, and below it the tabs of the current group. A group of one tab has no second row.

    Tabs are addressed by their IDs, as in any `TabView`. A group opens with the tab that it showed last.

    Attributes:
        group_bar: The row of groups.
    """

    def __init__(self, name: str, tabs: Sequence[Tab], groups: Sequence[TabGroup]) -> None:
        self._groups = tuple(groups)
        self._group_indexes = {tab_id: index for index, group in enumerate(groups) for tab_id in group.tab_ids}
        self._last_tab_ids = [group.tab_ids[0] for group in groups]
        self.group_bar = tab_bar(_("Topics"), (group.title for group in groups))
        super().__init__(name, tabs)
        self.bar.setProperty("secondary", True)
        group_row = TabRow(self.group_bar, tools=row(), tools_width=lambda: 0, height=0)
        card = self._top.parentWidget()
        assert card is not None
        cast(QBoxLayout, card.layout()).insertLayout(0, col(group_row, Separator(), gap=0))
        self.group_bar.currentChanged.connect(lambda index: self.show_tab(self._last_tab_ids[index]))

    def _show_current(self) -> None:
        super()._show_current()
        index = self._group_indexes[self.current_id]
        group = self._groups[index]
        self._last_tab_ids[index] = self.current_id
        self.group_bar.setCurrentIndex(index)
        self.set_tab_visible(self.current_id, True)  # First, or Qt would make another one current
        for tab_id in self.ids:
            self.set_tab_visible(tab_id, tab_id in group.tab_ids)
        self._top.setVisible(len(group.tab_ids) > 1)
