"""Drag-and-drop helpers: synthesized events, and xdotool arguments for a real pointer."""

from PySide6.QtCore import QCoreApplication, QEvent, QMimeData, QPoint, QPointF, Qt
from PySide6.QtGui import QDragEnterEvent, QDragMoveEvent, QDropEvent, QMouseEvent
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QWidget

MOVE = Qt.DropAction.MoveAction
LEFT = Qt.MouseButton.LeftButton
NONE = Qt.KeyboardModifier.NoModifier


def drag_over(widget: QWidget, data: QMimeData, at: QPoint) -> bool:
    """Send enter and move events, and return whether the widget accepts the drag there."""
    QCoreApplication.sendEvent(widget, QDragEnterEvent(QPointF(at), MOVE, data, LEFT, NONE))
    move = QDragMoveEvent(QPointF(at), MOVE, data, LEFT, NONE)
    QCoreApplication.sendEvent(widget, move)
    return move.isAccepted()


def drop(widget: QWidget, data: QMimeData, at: QPoint) -> bool:
    """Send enter, move and drop events, and return whether the drop was accepted."""
    drag_over(widget, data, at)
    event = QDropEvent(QPointF(at), MOVE, data, LEFT, NONE)
    QCoreApplication.sendEvent(widget, event)
    return event.isAccepted()


def move_pressed(widget: QWidget, start: QPoint, end: QPoint) -> None:
    """Press, move and release with the button held. QTest's own move events carry no buttons."""
    QTest.mousePress(widget, LEFT, pos=start)
    for k in range(1, 5):
        at = QPointF(start + (end - start) * k / 4)
        event = QMouseEvent(QEvent.Type.MouseMove, at, QPointF(widget.mapToGlobal(at)), LEFT, LEFT, NONE)
        QCoreApplication.sendEvent(widget, event)
    QTest.mouseRelease(widget, LEFT, pos=end)


def xdotool_drag_arguments(start: QPoint, end: QPoint) -> list[str]:
    """Return the xdotool arguments that drag from `start` to `end` in small steps."""
    words = ["mousemove", str(start.x()), str(start.y()), "sleep", "0.2", "mousedown", "1", "sleep", "0.2"]
    for k in range(1, 16):
        at = start + (end - start) * k / 15
        words += ["mousemove", str(at.x()), str(at.y()), "sleep", "0.04"]
    return [*words, "sleep", "0.3", "mouseup", "1"]
