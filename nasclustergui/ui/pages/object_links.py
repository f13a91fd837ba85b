"""Give detail pages the graph of the cluster's objects, and follow their links."""

from collections.abc import Callable

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.objects import ObjectGraph
from nasclustergui.ui.jobs.runner import JobRunner


class ObjectLinks(QObject):
    """Serves the window that is its parent. It builds the graph in a worker thread, and only while a view shows it.

    Attributes:
        graph: The latest graph; None while it is being built for the first viewer, or if that failed.
        error: Why the graph could not be built.

    Signals:
        changed: There is another graph or error.
        open_requested: Carries the action ID of the object that the user wants to see.
    """

    changed = Signal()
    open_requested = Signal(str)

    def __init__(self, window: QWidget, jobs: JobRunner) -> None:
        super().__init__(window)
        self.graph: ObjectGraph | None = None
        self.error: Exception | None = None
        self._jobs = jobs
        self._viewers: set[QWidget] = set()
        self._pending_build: Callable[[], ObjectGraph] | None = None
        self._is_building = False

    def set_source(self, build: Callable[[], ObjectGraph]) -> None:
        """Receive the function that builds the graph of the latest state."""
        self._pending_build = build
        if not self._viewers:
            self.graph = None
        self._build_if_needed()

    def add_viewer(self, viewer: QWidget) -> None:
        self._viewers.add(viewer)
        self._build_if_needed()

    def remove_viewer(self, viewer: QWidget) -> None:
        self._viewers.discard(viewer)

    def _build_if_needed(self) -> None:
        if self._viewers and self._pending_build is not None and not self._is_building:
            build = self._pending_build
            self._pending_build = None
            self._is_building = True
            self._jobs.submit_unlisted(self, build, self._on_built, self._on_built)

    def _on_built(self, result: ObjectGraph | Exception) -> None:
        self._is_building = False
        self.graph = result if isinstance(result, ObjectGraph) else None
        self.error = result if isinstance(result, Exception) else None
        self.changed.emit()
        self._build_if_needed()


def links_for(widget: QWidget) -> ObjectLinks | None:
    """Return the links of the widget's window, or None if it shows no cluster."""
    return next((child for child in widget.window().children() if isinstance(child, ObjectLinks)), None)
