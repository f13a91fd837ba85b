"""Report unexpected exceptions from any thread to the user, each one only once."""

import contextlib
import sys

from PySide6.QtCore import QObject, Qt, Signal, Slot
from PySide6.QtWidgets import QApplication, QWidget
from shiboken6 import isValid

from nasclustergui.core.bugs import bug_signature, format_traceback


class BugDialogs(QObject):
    """Shows a dialog for unexpected exceptions. Create one instance in the GUI thread.

    A bug in painting code can recur sixty times a second, so each bug is shown once, and none while a dialog is open.
    """

    _exception_raised = Signal(object)

    def __init__(self) -> None:
        super().__init__()
        self._reported_bugs: set[tuple[object, ...]] = set()
        self._dialog: QWidget | None = None
        self._exception_raised.connect(self._on_raised, Qt.ConnectionType.QueuedConnection)

    def show(self, error: BaseException) -> None:
        """Queue a dialog and print the traceback to standard error. Safe in any thread."""
        location = bug_signature(error)
        if location in self._reported_bugs:
            return
        self._reported_bugs.add(location)
        with contextlib.suppress(OSError, ValueError, AttributeError):  # stderr is closed, or None under pythonw
            sys.stderr.write(format_traceback(error))
            sys.stderr.flush()
        with contextlib.suppress(RuntimeError):  # The application has already shut down
            self._exception_raised.emit(error)

    @Slot(object)
    def _on_raised(self, error: BaseException) -> None:
        if self._dialog is None or not isValid(self._dialog):
            from nasclustergui.ui.dialogs.errors import show_error  # Imported late for a fast first paint

            self._dialog = show_error(QApplication.activeModalWidget() or QApplication.activeWindow(), error)
