"""A plain themed table for models with very many rows. Rows that are not visible cost nothing."""

from PySide6.QtCore import QEvent, QRect, Qt
from PySide6.QtGui import QPainter, QResizeEvent, QShowEvent
from PySide6.QtWidgets import QAbstractItemView, QFrame, QHeaderView, QTableView, QWidget

from nasclustergui.ui.tables.column_manager import ColumnManager
from nasclustergui.ui.tables.model import Index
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
        self.hovered_row = -1
        self.entered.connect(lambda index: self._hover(index.row()))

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

    def _hover(self, row: int) -> None:
        if row != self.hovered_row:
            self.hovered_row = row
            self.viewport().update()

    def leaveEvent(self, event: QEvent) -> None:
        super().leaveEvent(event)
        self._hover(-1)

    def paint_cell_background(
        self, painter: QPainter, rect: QRect, index: Index, *, selected: bool, tint: str = ""
    ) -> None:
        """Paint the selection, the colour role `tint` or the hover highlight, and the line below the row."""
        if selected:
            painter.fillRect(rect, theme.role_color("selected"))
        elif tint or self.hovered_row == index.row():
            painter.fillRect(rect, theme.role_color(tint or "hover"))
        painter.fillRect(QRect(rect.left(), rect.bottom(), rect.width(), 1), theme.role_color("line"))
        if selected and index.column() == 0:
            bar = QRect(rect.left(), rect.top(), 3, rect.height())
            painter.fillRect(bar, theme.role_color("accent" if self.hasFocus() else "control"))
