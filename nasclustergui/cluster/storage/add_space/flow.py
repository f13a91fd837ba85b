"""Handle the action "storage.add-space[:VOLUME]", on any page."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.storage.actions import ADD_SPACE_ACTION
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow


class AddSpaceFlow(Flow):
    """Imports the feature on first use."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._window = window
        self._reader = BackgroundReader(jobs, lambda: session)

    def run_action(self, action: str) -> bool:
        verb, _colon, volume = action.partition(":")
        if verb == ADD_SPACE_ACTION:
            from nasclustergui.cluster.storage.add_space.dialog import AddSpaceDialog

            self._open_plan_dialog(AddSpaceDialog(self._session.profile, self._reader, self._window, volume))
        return verb == ADD_SPACE_ACTION
