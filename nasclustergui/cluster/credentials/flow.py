"""Opens the dialog that replaces the credentials (Qt)."""

from typing import TYPE_CHECKING

from PySide6.QtWidgets import QWidget

from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

if TYPE_CHECKING:
    from nasclustergui.cluster.membership.leave.dialogs import ErrorCallback, ResultCallback


class CredentialsFlow(Flow):
    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._reader = BackgroundReader(jobs, lambda: session)
        self._window = window

    def run_action(self, action: str) -> bool:
        if action.partition(":")[0] != "cluster.replace_credentials":
            return False
        from nasclustergui.cluster.credentials.dialogs import ReplaceCredentialsDialog

        self._open_plan_dialog(ReplaceCredentialsDialog(self._read_facts, self._session.profile, self._window))
        return True

    def _read_facts(self, done: ResultCallback, failed: ErrorCallback) -> None:
        from nasclustergui.cluster.credentials.read import read_credential_facts

        if self.dialog is not None:
            job = self._reader.read(self.dialog, read_credential_facts, done, failed)
            self.dialog.finished.connect(lambda _result: job.cancel())
