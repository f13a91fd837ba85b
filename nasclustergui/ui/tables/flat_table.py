"""A plain themed table for models with very many rows. Rows that are not visible cost nothing."""

from __future__ import annotations

from PySide6.QtCore import Qt
from PySide6.QtGui import QResizeEvent, QShowEvent
from PySide6.QtWidgets import QAbstractItemView, QFrame, QHeaderView, QTableView, QWidget

from nasclustergui.ui.tables.column_manager import ColumnManager
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.style import use_fusion


class FlatTable(QTableView):
    """A table view without a hierarchy. Set a model, a delegate and `columns`, then call `restyle`."""

    columns: ColumnManager

    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        use_fusion(self)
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

    def title_indent(self) -> int:
        """Return the pixels before the first column's title."""
        return 0

    def restyle(self) -> None:
        height = theme.size("row")
        self.verticalHeader().setMinimumSectionSize(height)
        self.verticalHeader().setDefaultSectionSize(height)
        self.columns.restyle(self.title_indent())

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self.columns.on_shown()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self.columns.fit()
