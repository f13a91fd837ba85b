"""Handle the action "service.install:SERVICE" or "service.install:SERVICE/NODE", on whichever page it is triggered."""

from PySide6.QtWidgets import QWidget

from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

INSTALL_ACTION = "service.install"
SMB_SETUP_ACTION = "share.setup"
FAILOVER_VOLUME_ACTION = "share.create-failover-volume"


class AddServiceFlow(Flow):
    """Opens the dialog that installs a service."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._reader = BackgroundReader(jobs, lambda: session)
        self._window = window

    def run_action(self, action: str) -> bool:
        verb, _colon, subject = action.partition(":")
        if verb == SMB_SETUP_ACTION:
            from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog

            self._open_plan_dialog(SmbSetupDialog(self._session.profile, self._reader, self._window))
            return True
        if verb == FAILOVER_VOLUME_ACTION:
            from nasclustergui.subsystems.share.failover.dialogs import CreateFailoverVolumeDialog

            self._open_plan_dialog(CreateFailoverVolumeDialog(self._session.profile, self._reader, self._window))
            return True
        if verb != INSTALL_ACTION:
            return False
        from nasclustergui.cluster.add_service.dialog import InstallServiceDialog

        service, _slash, node = subject.partition("/")
        self._open_plan_dialog(
            InstallServiceDialog(self._session.profile, self._reader, self._window, service=service, node=node)
        )
        return True
