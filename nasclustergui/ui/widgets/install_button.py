"""The button that accompanies every message about a missing package."""

from PySide6.QtCore import QObject
from PySide6.QtWidgets import QDialog

from nasclustergui.core.clock import is_playback
from nasclustergui.core.errors import NasError
from nasclustergui.core.missing_packages import MissingPackages
from nasclustergui.ui.widgets.buttons import Button


class InstallButton(Button):
    """Asks the main window for the plan that installs the packages. It is hidden while there are none.

    The dialogs that it is in are closed, since what they have read no longer holds after the installation.
    """

    def __init__(self, kind: str = "normal", *, small: bool = False) -> None:
        super().__init__("", kind, "download", small=small, on_click=self._request_plan)
        self.missing: MissingPackages | None = None
        self.hide()

    def offer(self, missing: MissingPackages | None) -> None:
        self.missing = None if is_playback() else missing
        if self.missing is not None:
            self.set_text(self.missing.action.label, tip=self.missing.command_line)
        self.setHidden(self.missing is None)

    def offer_for_error(self, error: BaseException | None) -> None:
        self.offer(error.missing_packages if isinstance(error, NasError) else None)

    def _request_plan(self) -> None:
        assert self.missing is not None
        command = self.missing.action.command
        ancestor: QObject = self
        while (parent := ancestor.parent()) is not None:
            if isinstance(ancestor, QDialog):
                ancestor.reject()
            ancestor = parent
        if action_requested := getattr(ancestor, "action_requested", None):
            action_requested.emit(command)
