"""The detail page that any row of a table gets, built from its cells and its `RowDescription`."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Protocol, runtime_checkable

from PySide6.QtCore import Signal
from PySide6.QtGui import QHideEvent, QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.actions import RowAction
from nasclustergui.core.i18n import _
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.row_description import RowDescription, as_stale, name_cell, status_cell
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.pages.table_card import TableCard
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import CellKind, Row, cell_text
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.facts import Fact

_MAX_BUTTONS = 3


@runtime_checkable
class RowTab(Protocol):
    """A further tab or card of a `RowPage` that follows the row."""

    def show_row(self, row: Row, is_stale: bool) -> None: ...


class RowPage(DetailPage):
    """Shows the row with one key. `RowDetails` creates and updates it.

    Attributes:
        row: The row as it was last seen.
        cards: Those that its table contributes. They come first.
        columns_card: The values of the row's cells.
        facts_card: The facts of its description.
        children_card: The row's children.

    Signals:
        visibility_changed: Carries whether the page is now on the screen.
    """

    visibility_changed = Signal(bool)

    def __init__(
        self,
        list_title: str,
        tree: Tree,
        row: Row,
        description: RowDescription,
        tabs: Sequence[Tab],
        menu: Callable[[], MenuGroups] | None,
        *,
        cards: Sequence[QWidget] = (),
    ) -> None:
        self.cards = cards
        self.row = row
        self.description = description
        self._column_titles = [title for title, _width in tree.headers]
        if tree.tree_model.find(row.key).parent().isValid():  # The name column is titled after the top-level rows.
            titles = zip(self._column_titles, row.cells, strict=False)
            self._column_titles = [_("Name") if cell.kind == CellKind.NAME else title for title, cell in titles]
        self.columns_card = SummaryCard(description.category or _("Summary"))
        self.facts_card = SummaryCard(_("Details"))
        self.related = RelatedObjects()
        children_title = description.children_title or _("Contains")
        children = Tree(tree.headers, tree.right_aligned, accessible_name=children_title, sort_by_severity=False)
        self.children_card = TableCard(children_title, children)
        self._summary = SummaryCardGrid(
            [*cards, self.columns_card, self.facts_card], after=[self.children_card, self.related]
        )
        self._actions: list[Callable[[], object]] = []
        self._buttons = [Button("", small=True, on_click=partial(self._start, index)) for index in range(_MAX_BUTTONS)]
        super().__init__(list_title, self._summary, tabs, self._buttons, menu)
        for button in self._buttons:
            self.buttons.set_button_available(button, False)

    def show_row(self, row: Row, description: RowDescription, is_stale: bool) -> None:
        self.row = row
        self.description = description
        name = name_cell(row)
        status = status_cell(row, is_stale)
        subtitle = " · ".join(filter(None, (description.category, name.secondary_text)))
        self.set_title(description.name or name.text, status.state, status.text, subtitle)
        is_stale = is_stale or any(cell.stale for cell in row.cells)
        column_facts = self._column_facts(row)
        shown = {(fact.name, fact.value) for fact in column_facts}
        facts = [Fact(*fact) for fact in description.facts if tuple(fact[:2]) not in shown]
        self.columns_card.show_facts(column_facts, is_stale)
        self.facts_card.show_facts(facts, is_stale)
        self._summary.set_card_visible(self.facts_card, bool(facts))
        self.children_card.show_rows([as_stale(child) for child in row.children] if is_stale else row.children)
        self.children_card.setVisible(bool(row.children))
        self.related.show_object(description.path, description.depends_on)
        for content in (*self.cards, *self.tabs.created_widgets.values()):
            if isinstance(content, RowTab):
                content.show_row(row, is_stale)
        for card in self.cards:
            if isinstance(card, SummaryCard):
                self._summary.set_card_visible(card, card.is_relevant)

    def show_actions(self, action_set: ActionSet, start: Callable[[RowAction], object]) -> None:
        """Give the first harmless actions on the row a button. The others are only in the menu."""
        actions = action_set.main_row_actions()[:_MAX_BUTTONS]
        self._actions = [partial(start, action) for action in actions]
        for button, action in zip(self._buttons, actions, strict=False):
            reason = action_set.disabled_reason(action)
            button.set_text(action.text)
            button.set_icon(action.icon)
            button.set_kind(action.button_kind)
            button.set_enabled(not reason, reason)
        for index, button in enumerate(self._buttons):
            self.buttons.set_button_available(button, index < len(actions))
        if self.actions_button is not None:
            self.actions_button.setVisible(bool(action_set.row_actions()))

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self.visibility_changed.emit(True)

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self.visibility_changed.emit(False)

    def _start(self, index: int) -> None:
        self._actions[index]()

    def _column_facts(self, row: Row) -> list[Fact]:
        """Return a fact for each cell with a value, including those of columns that the table has no room for."""
        facts = []
        for title, cell in zip(self._column_titles, row.cells, strict=False):
            if text := cell_text(cell):
                is_explained = cell.state and cell.tip and cell.tip not in text
                facts.append(Fact(title, f"{text}\n{cell.tip}" if is_explained else text, cell.state, cell.tip))
        return facts
