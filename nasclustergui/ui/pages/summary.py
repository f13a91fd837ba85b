"""The first tab of a detail page: cards of facts in as many columns as fit."""

from collections.abc import Sequence
from math import ceil

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QGridLayout, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, LayoutItem, as_widget, col, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_MIN_CARD_WIDTH = 320
_GAP = 12


class SummaryCard(Panel):
    """A titled card of facts that is as tall as its content. The `below` items follow the facts.

    A `footer` stays at the bottom, so that those of neighbouring cards line up. The page of a row hides it
    unless it `is_relevant`.
    """

    is_relevant = True

    def __init__(self, title: str, *below: LayoutItem, footer: LayoutItem | None = None) -> None:
        self._grid = FactGrid()
        items = (Label(title, "strong"), self._grid, *below, FLEXIBLE_SPACE, *([] if footer is None else [footer]))
        super().__init__(col(*items, gap=8, margins=(16, 12, 16, 12)))
        self.setAccessibleName(title)

    def show_facts(self, facts: Sequence[Fact], stale: bool = False) -> None:
        self._grid.show_facts(facts, stale)

    def values_by_name(self) -> dict[str, str]:
        """Return the displayed values by name."""
        return self._grid.values_by_name()


class SummaryCardGrid(FormScrollArea):
    """Cards in a grid. The other widgets span its width, and those `below` take the remaining height."""

    def __init__(
        self,
        cards: Sequence[QWidget],
        above: Sequence[QWidget] = (),
        below: Sequence[QWidget] = (),
        after: Sequence[QWidget] = (),
    ) -> None:
        self._all_cards = tuple(cards)
        self._cards = list(cards)  # The visible ones
        self._column_count = 0
        self._grid = QGridLayout()
        self._grid.setSpacing(_GAP)
        rest: list[LayoutItem] = [stretched(widget) for widget in below] or [FLEXIBLE_SPACE]
        super().__init__(as_widget(col(*above, self._grid, *after, *rest, gap=_GAP, margins=(_GAP, _GAP, _GAP, 4))))
        self._arrange(column_count=1)

    def set_card_visible(self, card: QWidget, visible: bool) -> None:
        """Show or hide a card. The others share its space."""
        if visible != (card in self._cards):
            shown = {*self._cards} ^ {card}
            self._cards = [each for each in self._all_cards if each in shown]
            card.setVisible(visible)
            self._column_count = 0
            self._fit()

    def resizeEvent(self, event: QResizeEvent) -> None:
        self._fit()
        super().resizeEvent(event)

    def _fit(self) -> None:
        fitting = max(1, self.width() // theme.px(_MIN_CARD_WIDTH + _GAP))
        row_count = max(1, ceil(len(self._cards) / fitting))
        self._arrange(column_count=max(1, ceil(len(self._cards) / row_count)))  # Four cards make 2 + 2, not 3 + 1

    def _minimum_width(self) -> int:
        """Return the width of one card, since a narrower window gets fewer columns."""
        return theme.px(_MIN_CARD_WIDTH)

    def _arrange(self, column_count: int) -> None:
        if column_count == self._column_count:
            return
        self._column_count = column_count
        for index, card in enumerate(self._all_cards):
            self._grid.removeWidget(card)
            self._grid.setColumnStretch(index, 1 if index < column_count else 0)
        for index, card in enumerate(self._cards):
            self._grid.addWidget(card, *divmod(index, column_count))
