"""Make Enter and a double click on a row open its detail page, and keep that page up to date."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from PySide6.QtCore import QObject
from PySide6.QtWidgets import QWidget
from shiboken6 import isValid

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.detail_page import DetailsPane
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.row_description import RowDescription as RowDescription
from nasclustergui.ui.pages.row_description import name_cell, status_cell
from nasclustergui.ui.pages.row_page import RowPage
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.pages.tabs import Tab, TabView
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.content_stack import ContentStack
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, col


class RowPane(DetailsPane):
    """The name, status and facts of the selected row, beside or below its table."""

    def __init__(self, open_page: Callable[[], object]) -> None:
        self._facts = FactGrid()
        self.values_by_name = self._facts.values_by_name
        open_button = Button(_("Open"), "quiet", "arrow-right", small=True, on_click=open_page)
        super().__init__(col(self._facts, FLEXIBLE_SPACE), buttons=[open_button])

    def show_row(self, row: Row, description: RowDescription, is_stale: bool) -> None:
        status = status_cell(row, is_stale)
        self.set_title(description.name or name_cell(row).text, status.state, status.text, description.category)
        is_stale = is_stale or any(cell.stale for cell in row.cells)
        self._facts.show_facts([Fact(*fact) for fact in description.facts], is_stale)


class RowDetails(QObject):
    """The detail pages of one table. They follow its rows, and use its actions with their own row selected.

    While such a page is shown, the sections around the table keep polling as if they were visible.

    Attributes:
        pages: The open pages. Each shows a child of the row of the one before it.
    """

    def __init__(
        self,
        tree: Tree,
        describe: Callable[[Row], RowDescription] | str = "",
        action_set: ActionSet | None = None,
        *,
        menu: Callable[[], MenuGroups] | None = None,
        create_tabs: Callable[[Row], Sequence[Tab]] = lambda _row: (),
        create_cards: Callable[[Row], Sequence[QWidget]] = lambda _row: (),
        open_own_page: Callable[[Row], object] = lambda _row: False,
    ) -> None:
        """Connect to the table, which must be within a `PageLayout` by the time a row is opened.

        Args:
            tree: The table.
            describe: Returns what to show besides the cells. A text stands for the category of all rows.
            action_set: The actions on the rows.
            menu: Returns the actions on the current row, for a table without an `ActionSet`.
            create_tabs: Returns the tabs that follow the summary. Those that are a `RowTab` get each new row.
            create_cards: Returns the cards that lead the summary. They too can be a `RowTab`.
            open_own_page: Opens another page for a row that has one, and returns whether it did.
        """
        super().__init__(tree)
        self.tree = tree
        self.pages: list[RowPage] = []
        self._describe = (lambda _row: RowDescription(describe)) if isinstance(describe, str) else describe
        self._action_set: ActionSet | None = None
        self._menu = menu
        self._create_tabs = create_tabs
        self._create_cards = create_cards
        self._open_own_page = open_own_page
        self._pane: RowPane | None = None
        self._stacks: list[ContentStack] = []
        self._is_selecting = False
        tree.opens_details = True
        tree.row_activated.connect(self.open)
        tree.rows_updated.connect(self.refresh)
        tree.current_row_changed.connect(self._update_pane)
        tree.key_selected.connect(self._on_key_selected)
        if action_set is not None:
            self.use_actions(action_set)

    def use_actions(self, action_set: ActionSet) -> None:
        """Offer these actions on the pages that are opened from now on."""
        self._action_set = action_set
        action_set.updated.connect(self.refresh)

    def create_pane(self) -> RowPane:
        """Build the pane for `TabContent.details_pane`. It is hidden while the selected row has no facts."""
        self._pane = RowPane(lambda: self.open(self.tree.current_key()))
        self._pane.setParent(self.tree)  # Until the page places it
        self._pane.hide()
        return self._pane

    def open(self, key: str) -> bool:
        """Show the page of the row with this key. Return False if there is no such row."""
        row = self.tree.tree_model.row_by_key(key)
        layout = next(_ancestors(self.tree, PageLayout), None)
        if row is None:
            return False
        self._select(key)
        if self._open_own_page(row) or layout is None:
            return True
        menu = partial(self._menu_groups, key) if self._menu or self._action_set else None
        tabs = self._create_tabs(row)
        cards = self._create_cards(row)
        page = RowPage(layout.visible_title(), self.tree, row, self._describe(row), tabs, menu, cards=cards)
        page.children_card.tree.opens_details = True
        page.children_card.tree.row_activated.connect(self.open)
        page.visibility_changed.connect(self._on_visibility_changed)
        page.closed.connect(partial(self.pages.remove, page))
        self.pages.append(page)
        self.refresh()
        layout.push_detail(page)
        return True

    def refresh(self) -> None:
        """Show the latest rows. Call it if a description has changed although the table has not."""
        if self._is_selecting or self.tree.is_updating:
            return
        self._update_pane()
        if self.pages:
            self._update_page(self.pages[-1])

    def _update_pane(self) -> None:
        if self._pane is None:
            return
        row = self.tree.current_row()
        description = self._describe(row) if row is not None else RowDescription()
        self._pane.setVisible(bool(description.facts))
        if row is not None and description.facts:
            self._pane.show_row(row, description, is_stale=self._failed_stack() is not None)

    def _update_page(self, page: RowPage) -> None:
        stack = self._failed_stack()
        row = self.tree.tree_model.row_by_key(page.row.key)
        if row is None:
            page.show_row(page.row, page.description, is_stale=True)
        else:
            self._select(row.key)
            page.show_row(row, self._describe(row), is_stale=stack is not None)
            if self._action_set is not None:
                page.show_actions(self._action_set, partial(self._start, row.key))
        page.show_freshness(
            exists=row is not None, error=stack.error if stack else None, read_at=stack.read_at if stack else None
        )

    def _failed_stack(self) -> ContentStack | None:
        """Return the stack around the table that reports an error, and follow its changes from now on."""
        if not self._stacks:
            self._stacks = list(_ancestors(self.tree, ContentStack))
            for stack in self._stacks:
                stack.error_changed.connect(self.refresh)
        return next((stack for stack in self._stacks if stack.error is not None), None)

    def _select(self, key: str) -> bool:
        """Make the row current, since actions apply to that. A filter that hides the row is cleared."""
        if self.tree.current_key() == key:
            return True
        if self.tree.tree_model.row_by_key(key) is None:
            return False
        self._is_selecting = True
        try:
            if not self.tree.tree_model.find(key).isValid():
                for tabs in _ancestors(self.tree, TabView):
                    tabs.filter_field.clear()
            return self.tree.select_key(key)
        finally:
            self._is_selecting = False

    def _menu_groups(self, key: str) -> MenuGroups:
        if not self._select(key):
            return []
        if self._menu is not None:
            return self._menu()
        return self._action_set.row_menu_groups() if self._action_set is not None else []

    def _start(self, key: str, action: RowAction) -> None:
        if self._action_set is not None and self._select(key):
            self._action_set.start([action])

    def _on_key_selected(self, key: str) -> None:
        """Return to the table if something else, such as a problem's button, wants to show another row."""
        if self.pages and not self._is_selecting and key != self.pages[-1].row.key:
            self.pages[0].back_requested.emit()

    def _on_visibility_changed(self, is_visible: bool) -> None:
        if not isValid(self.tree):
            return
        for section in _ancestors(self.tree, Section):
            section.set_active(is_visible)
        if is_visible:
            self.refresh()


def _ancestors[W: QWidget](widget: QWidget, kind: type[W]) -> Iterator[W]:
    parent = widget.parentWidget()
    while parent is not None:
        if isinstance(parent, kind):
            yield parent
        parent = parent.parentWidget()
