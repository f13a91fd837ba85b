"""A row of names that can be dragged onto a table, and a menu that offers the same names."""

from collections.abc import Callable, Iterable

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QFrame, QListWidget, QListWidgetItem, QMenu

from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.drag_and_drop import drag_data, start_drag

_MAX_LINES = 2  # Visible without scrolling


class DragStrip(QListWidget):
    """A row of draggable names. It is for the mouse only; keyboard users have `DragStripMenu`."""

    def __init__(self, mime_type: str, names: Iterable[str], accessible_name: str) -> None:
        super().__init__()
        self._mime_type = mime_type
        for name in names:
            self.addItem(QListWidgetItem(theme.icon("grip-vertical", "text_muted"), name))
        self.setFlow(QListWidget.Flow.LeftToRight)
        self.setWrapping(True)
        self.setResizeMode(QListWidget.ResizeMode.Adjust)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.setDragEnabled(True)
        self.itemClicked.connect(self.clearSelection)  # This list has no selection
        self.setAccessibleName(accessible_name)

    def doItemsLayout(self) -> None:
        """Lay out the items and fit the height to them."""
        super().doItemsLayout()
        self.setFixedHeight(max(0, min(self.contentsSize().height(), _MAX_LINES * self.sizeHintForRow(0))))

    def startDrag(self, _actions: Qt.DropAction) -> None:
        name = self.currentItem().text()
        start_drag(self, drag_data(self._mime_type, name), name)
        self.clearSelection()


class DragStripMenu(QMenu):
    """A menu with the strip's names.

    `check` returns a state for each name ("info" if it can be selected) and a tooltip that describes the effect, or why
    it cannot be selected.
    """

    def __init__(self, strip: DragStrip, icon: str, check: Callable[[str], tuple[str, str]]) -> None:
        super().__init__(strip, toolTipsVisible=True)
        self._check = check
        for index in range(strip.count()):
            self.addAction(theme.icon(icon), strip.item(index).text())
        self.aboutToShow.connect(self._update_actions)

    def _update_actions(self) -> None:
        for action in self.actions():
            state, text = self._check(action.text())
            action.setEnabled(state == "info")
            action.setToolTip(text)
