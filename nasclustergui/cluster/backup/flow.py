"""Opens the backup dialog, and keeps the Overview's reminder up to date (Qt)."""

from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.backup.reminder import BACKUP_ACTION, BackupRecord, load_record, reminder_text
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow


class BackupFlow(Flow):
    """`reminder_changed` carries why a backup is due, or ""."""

    reminder_changed = Signal(str)

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window
        self._state = ClusterState(session.profile)
        self._record: BackupRecord | None = None
        self._is_loaded = False
        self._reminder = ""
        self._load_record()

    def run_action(self, action: str) -> bool:
        if action != BACKUP_ACTION:
            return False
        from nasclustergui.cluster.backup.dialogs.backup import ClusterBackupDialog

        self._open_plan_dialog(ClusterBackupDialog(self._session, self._jobs, self._window))
        self.dialog.discarded.connect(self._load_record)
        return True

    def set_state(self, state: ClusterState) -> None:
        if (state.profile.ssh, state.profile.etcd) != (self._state.profile.ssh, self._state.profile.etcd):
            self._load_record()  # Replacing the credentials changes it.
        self._state = state
        reminder = reminder_text(self._record, state) if self._is_loaded else ""
        if reminder != self._reminder:
            self._reminder = reminder
            self.reminder_changed.emit(reminder)

    def _load_record(self) -> None:
        self._jobs.submit_unlisted(self, partial(load_record, self._session.profile.name), on_done=self._on_loaded)

    def _on_loaded(self, record: BackupRecord | None) -> None:
        self._record = record
        self._is_loaded = True
        self.set_state(self._state)
