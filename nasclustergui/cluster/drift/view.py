"""The table of the Drift page. It compares while it is visible and after every change."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.cluster.drift.actions import drift_actions
from nasclustergui.cluster.drift.report import (
    DriftReport,
    plan_ignore,
    read_drift,
)
from nasclustergui.cluster.drift.table import drift_columns, drift_explanation
from nasclustergui.core.clock import wall_time
from nasclustergui.core.drift import Drift
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import (
    node_paths,
)
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import exact_time, short_time
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.facts import Fact

COMPARE_TIMEOUT_MS = 60_000


class DriftSection(ActionTable):
    """The table of configuration drift. Update it with `set_state`."""

    filter_placeholder = N_("Filter drift")

    def __init__(self, session: Session, jobs: JobRunner) -> None:
        self._cluster_state = ClusterState(session.profile)
        # Compare again once every subsystem has been read after this Unix time; 0 if no comparison is due. The initial
        # value lies in the distant past, so the first comparison follows the first complete state.
        self._refresh_after = 1.0
        tree = build_table(_("Drift"), drift_columns(), flat=True)
        super().__init__(
            reader=BackgroundReader(jobs, lambda: session),
            profile=session.profile,
            loading_text=_("Comparing…"),
            tree=tree,
            rows_factory=_rows,
            actions=drift_actions(session.user),
        )
        self.report_query = self.add_polled_query(
            lambda opened, job: read_drift(opened, self._cluster_state, job),
            self._show,
            self.stack,
            timeout_ms=COMPARE_TIMEOUT_MS,
        )
        self.details = self.row_details.create_pane()
        self.details_pane = self.details
        self.action_requested.connect(lambda _action, row: self.command_requested.emit(row.data.repair_action.command))

    def set_state(self, state: ClusterState) -> None:
        """Take the latest cluster state, and compare again if a comparison is due."""
        self._cluster_state = state
        pending = {subsystem.id for subsystem in state.never_read_subsystems} - state.read_errors.keys()
        read_at = (at for name, at in state.read_at.items() if name not in state.read_errors)
        if self._refresh_after and not pending and all(at > self._refresh_after for at in read_at):
            self._refresh_after = 0.0
            self.reader.invalidated.emit()

    def schedule_refresh(self) -> None:
        """Compare again as soon as every subsystem has been reread."""
        self._refresh_after = wall_time()

    def empty_state(self) -> tuple[str, str, str, tuple[Button, ...]]:
        """Return the icon, title, text and buttons of the empty state."""
        text = _("The files and the running configuration match the desired state on all nodes.")
        return "shield-check", _("No drift"), text, ()

    def _show(self) -> None:
        if self.report_query.value is not None:
            self.show_state(self.report_query.value, self.report_query.error)

    def status_text(self) -> str:
        at = self.report_query.read_at
        return _("Compared at {time}").format(time=short_time(at)) if at else ""

    def describe_row(self, row: Row) -> RowDescription:
        drift = row.data
        assert isinstance(drift, Drift)
        facts = [
            Fact(_("Desired"), drift.desired_value),
            Fact(_("On disk"), drift.file_value),
            Fact(_("Running"), drift.running_value),
            Fact(_("Since"), exact_time(drift.first_seen_at) if drift.first_seen_at else ""),
            Fact(_("Explanation"), drift_explanation(drift)),
        ]
        return RowDescription(_("Drift"), facts=facts, name=drift.setting, depends_on=node_paths([drift.node]))


def _rows(report: DriftReport, is_stale: bool) -> list[Row]:
    return build_rows(drift_columns(), report.drifts, lambda drift: drift.key, is_stale)


class IgnoreDriftDialog(PlanForm):
    """Asks why the drift `key` is to be ignored. The plan records the reason and the user."""

    def __init__(self, context: DialogContext[DriftReport, Session], key: str, user: str) -> None:
        about = _("The drift stays listed, and other administrators see who ignored it and why.")
        title = _("Ignore drift")
        super().__init__(
            title=title, description=about, profile=context.profile, size=QSize(560, 0), parent=context.parent
        )
        self._report = context.state
        self._key = key
        self._user = user
        self.reason = QLineEdit()
        self.build_form(self.add_field("reason", _("Reason"), self.reason))

    def make_plan(self) -> Plan:
        return plan_ignore(self._report, self._key, self._user, reason=self.reason.text(), cluster=self._cluster_name)
