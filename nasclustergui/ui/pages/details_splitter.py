"""Places the details of the selected row beside or below their table."""

from PySide6.QtCore import QEvent, QObject, Qt
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QSplitter, QWidget

from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.layout import as_widget, col

SIDE_BY_SIDE_WIDTH = 1560  # Reached in a window of 1920 px, but not of 1680 px
# With less height than this, details that may move aside do so from this width.
_LOW_HEIGHT = 500
_LOW_SIDE_BY_SIDE_WIDTH = 900
_LOW_DETAILS_WIDTH_FRACTION = 0.4
_DETAILS_WIDTH_FRACTION = 0.31
_MAX_DETAILS_HEIGHT_FRACTION = 0.42  # The details get more only if the table does not need it
_MIN_TABLE_ROWS = 3
_GAP = 12


class DetailsSplitter(QSplitter):
    """A table with details beside it in a wide window, and below it in a narrow one.

    Details below the table grow into the space that its rows leave, until the user drags the divider. While the
    details widget is hidden, the table has all the space.
    """

    def __init__(self, main: QWidget) -> None:
        super().__init__(Qt.Orientation.Vertical)
        self._main = main
        self._details: QWidget | None = None
        self._tree: Tree | None = None
        self._containers: dict[
            QWidget, QWidget
        ] = {}  # Hiding a container leaves the visibility of its details to the page
        self._was_resized_by_user = False
        self._stays_below = False
        self._moves_aside = False
        self._fit_timer = single_shot_timer(self, 0, self._fit)
        self.setChildrenCollapsible(False)
        self.setHandleWidth(_GAP)
        self.addWidget(main)
        self.splitterMoved.connect(self._on_dragged)

    def add_details(self, details: QWidget, tree: Tree | None) -> None:
        """Add a details widget, which stays hidden until it is passed to `show_details`."""
        is_hidden = details.isHidden() and details.testAttribute(Qt.WidgetAttribute.WA_WState_ExplicitShowHide)
        holder = as_widget(col(details))
        holder.hide()
        self.addWidget(holder)
        details.setVisible(not is_hidden)
        details.installEventFilter(self)
        self._containers[details] = holder
        if tree is not None:
            for signal in (tree.tree_model.rowsInserted, tree.tree_model.rowsRemoved, tree.expanded, tree.collapsed):
                signal.connect(self._schedule_fit)

    def remove_details(self, details: QWidget) -> None:
        if details is self._details:
            self.show_details(None, None)
        self._containers.pop(details).deleteLater()

    def show_details(
        self, details: QWidget | None, tree: Tree | None, *, stays_below: bool = False, moves_aside: bool = False
    ) -> None:
        """Show the details that belong to this table, or none. With `stays_below`, they are never beside it.

        With `moves_aside`, they are also beside it when height is short, as while the jobs dock is open.
        """
        self._moves_aside = moves_aside
        self._details = details
        self._tree = tree
        self._stays_below = stays_below
        self._update_orientation()
        self._update_visibility()

    def is_side_by_side(self) -> bool:
        return self.orientation() == Qt.Orientation.Horizontal

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() in (QEvent.Type.ShowToParent, QEvent.Type.HideToParent):
            self._update_visibility()
        return False

    def _update_orientation(self) -> None:
        is_low = self._moves_aside and self.height() < theme.px(_LOW_HEIGHT)
        needed_width = _LOW_SIDE_BY_SIDE_WIDTH if is_low else SIDE_BY_SIDE_WIDTH
        is_wide = not self._stays_below and self.width() >= theme.px(needed_width)
        if is_wide != self.is_side_by_side():
            self._was_resized_by_user = False
            self.setOrientation(Qt.Orientation.Horizontal if is_wide else Qt.Orientation.Vertical)

    def resizeEvent(self, event: QResizeEvent) -> None:
        self._update_orientation()
        super().resizeEvent(event)
        self._fit()
        self._schedule_fit()  # Again once the table has its new size

    def _update_visibility(self) -> None:
        for details, holder in self._containers.items():
            holder.setVisible(details is self._details and not details.isHidden())
        self._fit()
        self._schedule_fit()

    def _on_dragged(self) -> None:
        self._was_resized_by_user = True

    def _schedule_fit(self) -> None:
        self._fit_timer.start()

    def _fit(self) -> None:
        details = self._details
        if details is None or details.isHidden() or self._was_resized_by_user:
            return
        if self.is_side_by_side():
            total = self.width() - _GAP
            is_narrow = self.width() < theme.px(SIDE_BY_SIDE_WIDTH)
            details_size = round(total * (_LOW_DETAILS_WIDTH_FRACTION if is_narrow else _DETAILS_WIDTH_FRACTION))
        elif self._tree is not None and self._tree.tree_model.filter_text:
            return  # The divider would jump with every typed character
        else:
            total = self.height() - _GAP
            least = min(details.sizeHint().height(), round(total * _MAX_DETAILS_HEIGHT_FRACTION))
            details_size = max(least, total - self._needed_main_height(total))
        sizes = [0] * self.count()
        sizes[0] = total - details_size
        sizes[self.indexOf(self._containers[details])] = details_size
        self.setSizes(sizes)

    def _needed_main_height(self, limit: int) -> int:
        """Return the height at which the table shows all its rows, or `limit` if that is unknown."""
        tree = self._tree
        if tree is None or not tree.isVisible():
            return limit
        row_height = theme.size("row")
        row_count = max(_MIN_TABLE_ROWS, tree.expanded_row_count(limit // row_height))
        return self._main.height() - tree.viewport().height() + row_count * row_height + 2
