"""Keep the checklist for notifications up to date while its plans run."""

import inspect

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_test_notification
from nasclustergui.subsystems.monitoring.alerts.plan_building import LOCKED_RESOURCES
from nasclustergui.subsystems.monitoring.alerts.readiness import Finding, Readiness, Requirement, check_requirements
from nasclustergui.subsystems.monitoring.dialogs.notification_setup import NotificationSetupDialog
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.ui.jobs.runner import JobRunner

_ACTIONS = {
    Requirement.SERVERS: "notifications.servers",
    Requirement.RULES: "notifications.rules",
    Requirement.RECEIVERS: "monitoring.receivers",
    Requirement.DELIVERY: "notifications.test",
}


class NotificationSetup(QObject):
    """Owns the checklist, and remembers the result of the last test message.

    Signals:
        action_requested: Carries the action ID of the step that the user has chosen.
    """

    action_requested = Signal(str)

    def __init__(self, jobs: JobRunner, window: QWidget, parent: QObject) -> None:
        super().__init__(parent)
        self._jobs = jobs
        self._window = window
        self._state: MonitoringState | None = None
        self._error: NasError | None = None
        self._changed_at = 0.0  # the Unix time at which the last monitoring plan ended
        self._test_result: Finding | None = None
        self.dialog: NotificationSetupDialog | None = None
        for signal in (jobs.added, jobs.changed, jobs.finished):
            signal.connect(self._refresh)

    def open(self, profile: Profile) -> None:
        if self.dialog is None:
            self.dialog = NotificationSetupDialog(profile, self._window)
            self.dialog.step_requested.connect(lambda requirement: self.action_requested.emit(_ACTIONS[requirement]))
            self.dialog.new_receiver_button.clicked.connect(
                lambda: self.action_requested.emit("notifications.new-receiver")
            )
            self.dialog.finished.connect(self._on_closed)
            self._refresh()
        self.dialog.show()
        self.dialog.activateWindow()

    def close(self) -> None:
        if self.dialog is not None:
            self.dialog.reject()

    def set_state(self, state: MonitoringState | None, error: NasError | None) -> None:
        self._state = state
        self._error = error
        self._refresh()

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        if (
            plan.locked_resources != LOCKED_RESOURCES
        ):  # it does not lock the monitoring resource, so it is not a monitoring plan
            return
        # the recipe records which function built the plan
        is_test = plan.rebuild_recipe is not None and plan.rebuild_recipe.plan_function is inspect.unwrap(
            plan_test_notification
        )
        # a change may have broken what an earlier test confirmed
        self._test_result = _test_finding(error) if is_test and job.state is not JobState.CANCELLED else None
        self._changed_at = 0.0 if is_test else wall_time()
        self._refresh()

    def _on_closed(self, _result: int) -> None:
        if self.dialog is not None:
            self.dialog.deleteLater()
        self.dialog = None

    def _refresh(self, _job: Job | None = None) -> None:
        if self.dialog is None:
            return
        if self._state is None or self._error is not None:
            unknown = Finding(Readiness.UNKNOWN, str(self._error or _("Reading cluster status…")))
            self.dialog.show_findings(dict.fromkeys(Requirement, unknown), unknown.text)
            return
        findings = check_requirements(self._state)
        untested = Finding(Readiness.UNKNOWN, _("Send a test message to check the delivery."))
        findings[Requirement.DELIVERY] = self._test_result or findings.get(Requirement.DELIVERY, untested)
        self.dialog.show_findings(findings, self._activity(self._state))

    def _activity(self, state: MonitoringState) -> str:
        job = next((job for job in self._jobs.running() if job.locked_resources == LOCKED_RESOURCES), None)
        if job is not None and job.step_count:
            text = _("{title}: step {step} of {steps}")
            return text.format(title=job.title, step=job.step_number, steps=job.step_count)
        if job is not None:
            return job.title
        return _("Reading cluster status…") if state.read_at < self._changed_at else ""


def _test_finding(error: Exception | None) -> Finding:
    if error is not None:
        return Finding(Readiness.INCOMPLETE, join_sentences(_("The test failed."), str(error)))
    text = _("Every receiver's server accepted the test message at {time}. Check that it has arrived.")
    return Finding(Readiness.READY, text.format(time=short_time(wall_time())))
