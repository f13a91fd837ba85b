"""Handle the action "store.copy", on whichever page it is triggered."""

from PySide6.QtWidgets import QWidget

from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow


class CopyKeysFlow(Flow):
    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window

    def run_action(self, action: str) -> bool:
        if action != "store.copy":
            return False
        from nasclustergui.cluster.store_switch.dialog import CopyKeysDialog

        self._open_plan_dialog(
            CopyKeysDialog(self._session.profile, BackgroundReader(self._jobs, lambda: self._session), self._window)
        )
        return True
