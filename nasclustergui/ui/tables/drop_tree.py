"""A table whose rows accept drops."""

from collections.abc import Callable
from typing import Any

from PySide6.QtCore import QRectF, QTimer, Signal
from PySide6.QtGui import QDragEnterEvent, QDragLeaveEvent, QDragMoveEvent, QDropEvent, QPainter, QPaintEvent

from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.drag_and_drop import dragged_key, draw_drop_target

DropCheck = Callable[[str, str], tuple[str, str]]


class DropTree(Tree):
    """A `Tree` whose rows accept drops.

    Attributes:
        feedback: The state and message shown on the row under the pointer; empty strings for none.

    Signals:
        dropped: Carries the keys of the row and of the dropped item.
    """

    dropped = Signal(str, str)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._mime_type = ""
        self._drop_check_callback: DropCheck = lambda _row, _item: ("", "")
        self._hovered_keys: tuple[str, str] = ("", "")  # Keys of the row and the dragged item
        self.feedback = ("", "")

    def accept_drops_of(self, mime_type: str, check: DropCheck) -> None:
        """Accept drops of this MIME type.

        `check` receives the keys of the row and the item, and returns the `DisplayState` and the message to show on
        the row. Only the states "info" and "warn" allow the drop.
        """
        self._mime_type = mime_type
        self._drop_check_callback = check
        self.setAcceptDrops(True)
        self.setDropIndicatorShown(False)

    def _update_feedback(self, event: QDropEvent) -> bool:
        """Update the feedback for the pointer position, and return whether a drop is allowed there."""
        hovered = (
            self.tree_model.key(self.indexAt(event.position().toPoint())),
            dragged_key(self._mime_type, event.mimeData()),
        )
        if hovered != self._hovered_keys:
            self.feedback = self._drop_check_callback(*hovered) if all(hovered) else ("", "")
            self._hovered_keys = hovered
            self.viewport().update()
        return self.feedback[0] in ("info", "warn")

    def dragEnterEvent(self, event: QDragEnterEvent) -> None:
        event.setAccepted(event.mimeData().hasFormat(self._mime_type))

    def dragMoveEvent(self, event: QDragMoveEvent) -> None:
        super().dragMoveEvent(event)  # Scrolls near the edges
        event.setAccepted(self._update_feedback(event))

    def dragLeaveEvent(self, event: QDragLeaveEvent) -> None:
        super().dragLeaveEvent(event)
        self._clear_feedback()

    def dropEvent(self, event: QDropEvent) -> None:
        accepted = self._update_feedback(event)
        hovered = self._hovered_keys
        self._clear_feedback()
        event.setAccepted(accepted)
        if accepted:
            # Deferred, so that a dialog opens only after the drag has ended
            QTimer.singleShot(0, self, lambda: self.dropped.emit(*hovered))

    def _clear_feedback(self) -> None:
        self._hovered_keys = ("", "")
        self.feedback = ("", "")
        self.viewport().update()

    def paintEvent(self, event: QPaintEvent) -> None:
        super().paintEvent(event)
        if self.feedback[0]:
            painter = QPainter(self.viewport())
            rect = self.visualRect(self.tree_model.find(self._hovered_keys[0]))
            painter.setRenderHint(QPainter.RenderHint.Antialiasing)
            draw_drop_target(painter, QRectF(2, rect.y(), self.viewport().width() - 4, rect.height()), *self.feedback)
