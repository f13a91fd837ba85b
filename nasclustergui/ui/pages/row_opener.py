"""Open the detail page of a row that a link or the search has named, once its table is shown."""

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QApplication, QWidget
from shiboken6 import isValid

from nasclustergui.ui.pages.row_details import RowDetails
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.placeholders import LoadingPlaceholder

_LOADING_CHECK_INTERVAL_MS = 100


class RowOpener(QObject):
    """Waits while the view is loading, unless the user moves on.

    Signals:
        not_found: Carries the key that no table of the view has.
    """

    not_found = Signal(str)

    _view: QWidget

    def __init__(self, parent: QObject) -> None:
        super().__init__(parent)
        self._key = ""
        self._timer = single_shot_timer(self, _LOADING_CHECK_INTERVAL_MS, self._continue)

    @property
    def is_waiting(self) -> bool:
        return self._timer.isActive()

    def open(self, view: QWidget, key: str) -> None:
        """Open the row with this key in one of the tables that the view shows."""
        self._timer.stop()
        self._view = view
        self._key = key
        self._try_to_open()

    def _continue(self) -> None:
        if isValid(self._view) and self._view.isVisible() and QApplication.activeModalWidget() is None:
            self._try_to_open()

    def _try_to_open(self) -> None:
        view = self._view
        tables = [details for details in view.findChildren(RowDetails) if details.tree.isVisibleTo(view)]
        if any(details.open(self._key) for details in tables):
            return
        if any(placeholder.isVisibleTo(view) for placeholder in view.findChildren(LoadingPlaceholder)):
            self._timer.start()
        else:
            self.not_found.emit(self._key)
