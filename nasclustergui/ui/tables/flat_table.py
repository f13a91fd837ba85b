"""A plain themed table for models with very many rows. Rows that are not visible cost nothing."""

from __future__ import annotations

from collections.abc import Sequence

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QAbstractItemView, QFrame, QHeaderView, QTableView, QWidget

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.style import size_columns, use_fusion


class FlatTable(QTableView):
    """A table view without a hierarchy. Set a model and a delegate, then call `restyle`.

    Attributes:
        widths: Column widths in pixels before text scaling; -1 takes the remaining space.
        title_indent: Pixels before the first column's title.
    """

    def __init__(self, widths: Sequence[int], parent: QWidget | None = None) -> None:
        super().__init__(parent)
        use_fusion(self)
        self.widths = tuple(widths)
        self.title_indent = 0
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setShowGrid(False)
        self.setMouseTracking(True)
        self.setTabKeyNavigation(False)
        self.setWordWrap(False)
        self.setCornerButtonEnabled(False)
        self.setSelectionBehavior(QAbstractItemView.SelectionBehavior.SelectRows)
        self.setEditTriggers(QAbstractItemView.EditTrigger.NoEditTriggers)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.verticalHeader().hide()
        self.verticalHeader().setSectionResizeMode(QHeaderView.ResizeMode.Fixed)
        self.horizontalHeader().setHighlightSections(False)
        self.horizontalHeader().setSectionsClickable(False)

    def restyle(self) -> None:
        self.set_row_height()
        size_columns(self.horizontalHeader(), self.widths, self.title_indent)

    def set_row_height(self) -> None:
        height = theme.size("row")
        self.verticalHeader().setMinimumSectionSize(height)
        self.verticalHeader().setDefaultSectionSize(height)
