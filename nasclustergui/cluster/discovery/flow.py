"""Handle the actions for unchecked services, on whichever page they are triggered.

An unchecked service is a cluster daemon that runs on a node but whose health the application cannot check, for example
because the profile does not list it.
"""

from __future__ import annotations

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.findings import REVIEW_ACTION
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class DiscoveryFlow(Flow):
    """Opens the dialog for unchecked services.

    Its signal asks the window to open the profile form with the discovered additions.
    """

    profile_update_requested = Signal()

    def __init__(self, session: Session, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._state = ClusterState(session.profile)

    def set_state(self, state: ClusterState) -> None:
        self._state = state

    def run_action(self, action: str) -> bool:
        verb, _colon, node = action.partition(":")
        if verb != REVIEW_ACTION:
            return False
        from nasclustergui.cluster.discovery.dialog import UncheckedServicesDialog

        self._open_plan_dialog(
            UncheckedServicesDialog(
                state=self._state,
                user=self._session.user,
                node=node,
                extend_profile=self._extend_profile,
                parent=self._window,
            )
        )
        return True

    def _extend_profile(self) -> None:
        if self._session.file is None:  # For example while a recording is played back; the notice then says so.
            self.toast_requested.emit(
                DisplayState.INFO, self._session.profile.playback_mode_message or _("This cluster has no profile file.")
            )
        else:
            self.profile_update_requested.emit()
