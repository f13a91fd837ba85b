"""Deliver the statuses of the cluster's objects to the tables and titles of a window."""

from collections.abc import Callable

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses


class StatusFeed(QObject):
    """Holds the statuses for the window that is its parent."""

    changed = Signal()

    def __init__(self, window: QWidget) -> None:
        super().__init__(window)
        self.statuses = NO_FAULTS

    def publish(self, statuses: ObjectStatuses) -> None:
        if statuses != self.statuses:
            self.statuses = statuses
            self.changed.emit()


def connect_to_feed(widget: QWidget, on_change: Callable[[], None]) -> StatusFeed | None:
    """Return the feed of the widget's window, or None if it has none yet. `on_change` is a method of the widget."""
    feed = next((child for child in widget.window().children() if isinstance(child, StatusFeed)), None)
    if feed is not None:
        feed.changed.connect(on_change)
    return feed
