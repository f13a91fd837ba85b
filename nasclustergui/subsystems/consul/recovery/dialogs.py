"""The guide through a recovery from lost quorum. It needs no state, so that it works while Consul cannot be read."""

from collections.abc import Iterator
from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.recovery.model import AgentHost, QuorumSurvey
from nasclustergui.subsystems.consul.recovery.plans import plan_rebuild_quorum, plan_start_servers
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import Cell, Row, Tree, button, stretched


class QuorumRecoveryDialog(PlanForm):
    def __init__(self, context: DialogContext[Any, ConsulManager]) -> None:
        description = _("Consul needs a majority of its servers. Bringing them back loses nothing, so try that first.")
        super().__init__(_("Recover from lost quorum"), description, context.profile, QSize(860, 640), context.parent)
        self._reader = context.reader
        self._survey: QuorumSurvey | NasError | None = None
        columns = [(_("Server"), 180), (_("Status"), 220), (_("Details"), STRETCH)]
        self.servers = Tree(columns, accessible_name=_("Servers"), sort_by_severity=False)
        self.rebuild = QCheckBox(_("The missing servers are permanently lost: rebuild the quorum without them"))
        self.revalidate_on_change(self.rebuild)
        self.check_button = button(_("Check again"), icon="refresh-cw", on_click=self._start_survey)
        self.build_layout(stretched(self.servers), self.rebuild, self.consequences_panel, buttons=[self.check_button])
        self._start_survey()

    def make_plan(self) -> Plan:
        if not isinstance(self._survey, QuorumSurvey):
            raise self._survey or InvalidInput(_("Checking the nodes…"))
        plan = plan_rebuild_quorum if self.rebuild.isChecked() else plan_start_servers
        return plan(self._survey, self._cluster_name)

    def show_survey(self, survey: QuorumSurvey | NasError | None) -> None:
        self._survey = survey
        self.servers.update_rows(list(_rows(survey)) if isinstance(survey, QuorumSurvey) else [])
        self.check_button.setEnabled(survey is not None)
        self.refresh()

    def _start_survey(self) -> None:
        self.show_survey(None)
        self._reader.read(self, lambda manager, job: manager.survey_quorum(job), self.show_survey, self.show_survey)


def _rows(survey: QuorumSurvey) -> Iterator[Row]:
    reachable = [host for host in survey.hosts if host.raft_directory or host in survey.stopped_hosts]
    yield from map(_host_row, reachable)
    missing = map(survey.name_of, survey.missing_peers) if survey.peers else survey.errors
    for name in sorted(set(missing) - {host.node for host in reachable}):
        yield _row(name, _("Missing"), "critical", survey.errors.get(name, _("No reachable node runs this server.")))


def _host_row(host: AgentHost) -> Row:
    if host.refuses_to_start:
        return _row(host.node, _("Stopped"), "warn", _("Its server_metadata.json is too old or damaged."))
    if not host.is_running:
        return _row(host.node, _("Stopped"), "warn", _("The node is reachable, so Consul can be started."))
    if host.api_error:
        return _row(host.node, _("Not responding"), "critical", host.api_error)
    if not host.raft_address:
        return _row(host.node, _("Not a Raft peer"), "warn", host.raft_directory)
    return _row(host.node, _("Running"), "ok", f"{host.raft_address} · {host.raft_directory}")


def _row(name: str, status: str, state: str, details: str) -> Row:
    return Row(name, (Cell(name), Cell(status, CellKind.STATE, state=state), Cell(details, tip=details)))
