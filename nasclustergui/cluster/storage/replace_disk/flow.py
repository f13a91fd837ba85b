"""Handle the action "storage.replace-disk[:NODE:SERIAL]", on any page."""

from collections.abc import Callable

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.actions import REPLACE_DISK_ACTION
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow


class ReplaceDiskFlow(Flow):
    """Imports the feature on first use. `run_command` runs another action of the window."""

    def __init__(
        self, session: Session, jobs: JobRunner, window: QWidget, run_command: Callable[[str], object]
    ) -> None:
        super().__init__(window)
        self._window = window
        self._run_command = run_command
        self._reader = BackgroundReader(jobs, lambda: session)
        self._state = ClusterState(session.profile)

    def run_action(self, action: str) -> bool:
        action_id, _colon, subject = action.partition(":")
        if action_id != REPLACE_DISK_ACTION:
            return False
        from nasclustergui.cluster.storage.replace_disk.dialog import ReplaceDataDiskDialog

        node, _colon, name = subject.partition(":")
        dialog = ReplaceDataDiskDialog(self._state, node, name, self._reader, self._window)
        dialog.command_requested.connect(self._run_command)
        self._open_plan_dialog(dialog)
        return True

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        if self.has_open_dialog:
            self.dialog.set_state(state)
