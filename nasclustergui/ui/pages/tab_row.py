"""The row of tabs and tools at the top of a page's card, which adapts to narrow windows and large text."""

import functools
from collections.abc import Callable

from PySide6.QtCore import QEvent
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QBoxLayout, QLayout, QTabBar, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, MenuGroups
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, row, stretched

_GAP = 8


class TabRow(QWidget):
    """Tabs on the left and tools, such as a filter, on the right.

    If space is short, the tools move below the tabs. If that is not enough, the last tabs move into a "More" menu.
    The current tab always stays in the row.

    Attributes:
        overflowed: The indexes of the tabs that are in the menu.
        more_button: Opens that menu.
    """

    def __init__(self, bar: QTabBar, tools: QLayout, tools_width: Callable[[], int], height: int) -> None:
        """`tools_width` returns the width that the tools need. `height` keeps the tabs in place without tools."""
        super().__init__()
        self._bar = bar
        self._tools_width = tools_width
        self._unavailable_tabs: set[int] = set()
        self.overflowed: list[int] = []
        self.more_button = ActionsButton(self._menu_groups, _("More"))
        self.more_button.set_kind("quiet")
        self.more_button.hide()
        tabs = row(bar, self.more_button, FLEXIBLE_SPACE, gap=_GAP)
        tabs.addStrut(height)
        self._layout = row(tabs, stretched(tools), gap=_GAP, margins=(8, 6, 12, 6))
        self.setLayout(self._layout)
        bar.currentChanged.connect(self._arrange)

    @property
    def has_two_rows(self) -> bool:
        return self._layout.direction() is QBoxLayout.Direction.TopToBottom

    def set_tab_available(self, index: int, present: bool) -> None:
        """Make a tab available, or remove it from both the row and the menu."""
        if present == (index in self._unavailable_tabs):
            self._unavailable_tabs.symmetric_difference_update({index})
            self._set_in_row(index, present)
            self._arrange()

    def event(self, event: QEvent) -> bool:
        """Arrange again when a title, a tool or the text size changes, or may have while the row was hidden."""
        if event.type() in (QEvent.Type.LayoutRequest, QEvent.Type.Show):
            self._arrange()
        return super().event(event)

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._arrange()

    def _arrange(self) -> None:
        if not self._bar.isVisible():
            return
        margins = self._layout.contentsMargins()
        room = self.width() - margins.left() - margins.right()
        widths = self._tab_widths()
        tools_width = self._tools_width()
        needs_two_rows = tools_width > 0 and sum(widths.values()) + _GAP + tools_width > room
        if needs_two_rows != self.has_two_rows:
            directions = QBoxLayout.Direction
            self._layout.setDirection(directions.TopToBottom if needs_two_rows else directions.LeftToRight)
        self.overflowed = self._tabs_that_overflow(widths, room)
        for index in widths:
            self._set_in_row(index, index not in self.overflowed)
        self.more_button.setVisible(bool(self.overflowed))

    def _tab_widths(self) -> dict[int, int]:
        """Return the width of each available tab, including those in the menu."""
        present = (index for index in range(self._bar.count()) if index not in self._unavailable_tabs)
        return {index: self._bar.tabSizeHint(index).width() for index in present}

    def _tabs_that_overflow(self, widths: dict[int, int], room: int) -> list[int]:
        needed = sum(widths.values())
        if needed <= room:
            return []
        needed += _GAP + self.more_button.sizeHint().width()
        overflowed: list[int] = []
        for index in reversed(widths):
            if needed > room and index != self._bar.currentIndex():
                overflowed.insert(0, index)
                needed -= widths[index]
        return overflowed

    def _set_in_row(self, index: int, in_row: bool) -> None:
        if in_row != self._bar.isTabVisible(index):
            self._bar.setTabVisible(index, in_row)
            self._bar.updateGeometry()

    def _menu_groups(self) -> MenuGroups:
        return [
            [
                MenuEntry("", self._bar.tabText(index), functools.partial(self._bar.setCurrentIndex, index))
                for index in self.overflowed
            ]
        ]
