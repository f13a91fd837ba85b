"""A table within the summary of a detail page."""

from collections.abc import Sequence

from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.card import Panel
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import col, row, stretched

_MAX_ROWS_WITHOUT_SCROLLING = 10


class TableCard(Panel):
    """A titled card that is as tall as the rows of its table, up to a limit."""

    def __init__(self, title: str, tree: Tree) -> None:
        heading = row(Label(title, "strong"), margins=(15, 0, 15, 0))
        super().__init__(col(heading, stretched(tree), gap=4, margins=(1, 12, 1, 8)))
        self.tree = tree
        self.setAccessibleName(title)
        tree.expanded.connect(self.restyle)
        tree.collapsed.connect(self.restyle)

    def show_rows(self, rows: Sequence[Row]) -> None:
        self.tree.update_rows(rows)
        self.restyle()

    def restyle(self) -> None:
        row_count = max(1, self.tree.expanded_row_count(_MAX_ROWS_WITHOUT_SCROLLING))
        self.tree.setMinimumHeight(theme.size("header") + row_count * theme.size("row") + 2)
        self.setFixedHeight(self.minimumSizeHint().height())
