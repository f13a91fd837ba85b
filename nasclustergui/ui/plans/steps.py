"""The compact list of a plan's steps, whose commands expand."""

from collections.abc import Callable, Sequence

from PySide6.QtCore import QEvent, QModelIndex, QPointF, Qt, Signal
from PySide6.QtGui import QGuiApplication, QKeyEvent, QKeySequence, QMouseEvent
from PySide6.QtWidgets import QFrame, QListView, QToolTip

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.ui.plans.step_delegate import StepDelegate
from nasclustergui.ui.plans.step_model import StepGroup, StepModel


class StepList(QListView):
    """A click or Space expands and collapses a row, as do Right and Left. Right on an expanded step shows its script.

    Ctrl+C or the copy icon copies a command.

    Signals:
        folding_changed: Something was expanded or collapsed.
    """

    folding_changed = Signal()

    def __init__(self, steps: Sequence[Step]) -> None:
        super().__init__()
        self.step_model = StepModel(steps, self)
        self.delegate = StepDelegate(self, self.step_model)
        self.setModel(self.step_model)
        self.setItemDelegate(self.delegate)
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setVerticalScrollMode(QListView.ScrollMode.ScrollPerPixel)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self.setResizeMode(QListView.ResizeMode.Adjust)
        self.setAutoScroll(False)  # It would jump to the top of a long command that is clicked
        self.setMouseTracking(True)
        self.setAccessibleName(_("Steps of the plan"))
        self.setAccessibleDescription(
            _("Press Space to show a step's command, then the right arrow key to show its script.")
        )
        model = self.step_model
        for signal in (model.layoutChanged, model.rowsInserted, model.rowsRemoved, model.modelReset):
            signal.connect(self.folding_changed)

    def content_height(self) -> int:
        """Return the height that all rows need at the current width."""
        return sum(round(self.delegate.geometry(row).height) for row in self.step_model.rows)

    def index_of_step(self, position: int) -> QModelIndex:
        """Return the index of a step, which must not be in a collapsed group."""
        return self.step_model.index(self.step_model.rows.index(position))

    def keyPressEvent(self, event: QKeyEvent) -> None:
        index = self.currentIndex()
        if not index.isValid():
            super().keyPressEvent(event)
        elif event.matches(QKeySequence.StandardKey.Copy):
            self._copy(index)
        elif event.key() == Qt.Key.Key_Space:
            self._toggle(index)
        elif event.key() == Qt.Key.Key_Right and self._is_expanded(index):
            self.step_model.toggle_full_command(index)
        elif event.key() in (Qt.Key.Key_Right, Qt.Key.Key_Left):
            self.step_model.set_expanded(index, event.key() == Qt.Key.Key_Right)
        else:
            super().keyPressEvent(event)
            if self.currentIndex() != index:
                self.scrollTo(self.currentIndex())

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        action, index = self._action_at(event.position())
        super().mouseReleaseEvent(event)
        if action is not None and event.button() is Qt.MouseButton.LeftButton:
            action(index)

    def viewportEvent(self, event: QEvent) -> bool:
        if isinstance(event, QMouseEvent) and event.type() == QEvent.Type.MouseMove:
            is_clickable = self._action_at(event.position())[0] is not None
            self.viewport().setCursor(Qt.CursorShape.PointingHandCursor if is_clickable else Qt.CursorShape.ArrowCursor)
        return super().viewportEvent(event)

    def _action_at(self, point: QPointF) -> tuple[Callable[[QModelIndex], None] | None, QModelIndex]:
        """Return the action for a click at that point, and the row it applies to."""
        index = self.indexAt(point.toPoint())
        if index.isValid():
            geometry = self.delegate.geometry(self.step_model.rows[index.row()], self.visualRect(index).y())
            if point.y() < geometry.title.bottom():
                return self._toggle, index
            if geometry.link.contains(point):
                return self.step_model.toggle_full_command, index
            if geometry.copy_icon.adjusted(-6, -6, 6, 6).contains(point):
                return self._copy, index
        return None, index

    def _is_expanded(self, index: QModelIndex) -> bool:
        return self.step_model.is_expanded(self.step_model.rows[index.row()])

    def _toggle(self, index: QModelIndex) -> None:
        self.step_model.set_expanded(index, not self._is_expanded(index))

    def _copy(self, index: QModelIndex) -> None:
        row = self.step_model.rows[index.row()]
        positions = row if isinstance(row, StepGroup) else (row,)
        QGuiApplication.clipboard().setText(
            "\n".join(self.step_model.steps[position].command_text for position in positions)
        )
        corner = self.viewport().mapToGlobal(self.visualRect(index).topLeft())
        QToolTip.showText(corner, _("Command copied"), self)
