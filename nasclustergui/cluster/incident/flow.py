"""Open the incident bundle dialog from any page that shows alerts or events."""

from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow

EXPORT_ACTION = "incident.save"


def export_incident_command(at: float) -> str:
    """Return the command that exports a bundle around the Unix time `at`, or for the last hour if it is 0."""
    return f"{EXPORT_ACTION}:{at:.0f}"


class IncidentFlow(Flow):
    """Handles the action that exports an incident bundle."""

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._jobs = jobs
        self._window = window

    def run_action(self, action: str) -> bool:
        """Handle "incident.save:UNIX_TIME"."""
        verb, _colon, began = action.partition(":")
        if verb != EXPORT_ACTION:
            return False
        from nasclustergui.cluster.incident.collect import default_time_range
        from nasclustergui.cluster.incident.dialog import IncidentDialog

        dialog = IncidentDialog(
            self._session, self._jobs, default_time_range(float(began or 0), wall_time()), self._window
        )
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()
        return True
