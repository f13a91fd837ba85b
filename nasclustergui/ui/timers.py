"""Create a timer in a single expression. The caller still has to `start()` it."""

from collections.abc import Callable

from PySide6.QtCore import QObject, QTimer


def repeating_timer(owner: QObject, milliseconds: int, callback: Callable[[], object]) -> QTimer:
    """Create a timer that calls `callback` repeatedly."""
    timer = QTimer(owner, interval=milliseconds)
    timer.timeout.connect(callback)
    return timer


def single_shot_timer(owner: QObject, milliseconds: int, callback: Callable[[], object]) -> QTimer:
    """Create a timer that calls `callback` once, that long after it was last started."""
    timer = repeating_timer(owner, milliseconds, callback)
    timer.setSingleShot(True)
    return timer
