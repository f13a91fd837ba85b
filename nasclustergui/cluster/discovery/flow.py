"""Handle the actions for unchecked services, on whichever page they are triggered.

An unchecked service is a cluster daemon that runs on a node but whose health the application cannot check, for example
because the profile does not list it.
"""

from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.findings import EDIT_PROFILE_ACTION, FINISH_ETCD_ACTION, REVIEW_ACTION
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState


class DiscoveryFlow(Flow):
    """Opens the dialog for unchecked services, and the cluster settings that a problem refers to.

    Signals:
        profile_update_requested: Asks for the cluster settings with the discovered additions.
        settings_requested: Carries the profile's file and the section of the cluster settings to open.
        profile_saved: Carries the profile's file and the profile, with which the cluster must be opened again.
    """

    profile_update_requested = Signal()
    settings_requested = Signal(object, str)
    profile_saved = Signal(object, object)

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session)
        self._state = ClusterState(session.profile)

    def set_state(self, state: ClusterState) -> None:
        self._state = state

    def run_action(self, action: str) -> bool:
        verb, _colon, subject = action.partition(":")
        if verb == EDIT_PROFILE_ACTION:
            self._edit_profile(section=subject)
            return True
        if verb == FINISH_ETCD_ACTION:
            self._finish_etcd_connection()
            return True
        if verb != REVIEW_ACTION:
            return False
        from nasclustergui.cluster.discovery.dialog import UncheckedServicesDialog

        self._open_plan_dialog(
            UncheckedServicesDialog(
                state=self._state,
                user=self._session.user,
                node=subject,
                extend_profile=self._extend_profile,
                parent=self._window,
            )
        )
        return True

    def _finish_etcd_connection(self) -> None:
        from nasclustergui.cluster.discovery.etcd_tls_dialog import EtcdTlsDialog

        session = self._session
        if session.file is None:
            self._report_missing_file()
            return
        self.dialog = EtcdTlsDialog(self._reader, session.profile, self._window)
        self.dialog.accepted.connect(lambda: self.profile_saved.emit(session.file, session.profile))
        self.dialog.finished.connect(partial(self._on_finished, self.dialog))
        self.dialog.open()

    def _extend_profile(self) -> None:
        if self._session.file is None:
            self._report_missing_file()
        else:
            self.profile_update_requested.emit()

    def _edit_profile(self, section: str) -> None:
        if self._session.file is None:
            self._report_missing_file()
        else:
            self.settings_requested.emit(self._session.file, section)

    def _report_missing_file(self) -> None:
        """Explain why the profile cannot be edited, for example because a recording is played back."""
        reason = self._session.profile.playback_mode_message or _("This cluster has no profile file.")
        self.toast_requested.emit(DisplayState.INFO, reason)
