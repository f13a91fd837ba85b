"""The dialogs for certificates and snapshots. They need no state, so that they work while the API is down."""

from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.k3s.hosts.health import expiry_severity
from nasclustergui.subsystems.k3s.hosts.model import DEFAULT_SNAPSHOT_FOLDER, HostSurvey
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates, plan_snapshot
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import Cell, Row, Tree, combo, stretched

_Context = DialogContext[Any, K3sManager]


class _SurveyForm(PlanForm):
    _survey: HostSurvey | NasError | None = None

    def start_survey(self, context: _Context) -> None:
        if context.profile.is_recording:
            self._on_read(InvalidInput(context.profile.playback_mode_message))
            return
        context.reader.read(
            self, lambda manager, job: survey_hosts(manager.cluster.nodes, job), self._on_read, self._on_read
        )

    def require_survey(self) -> HostSurvey:
        if not isinstance(self._survey, HostSurvey):
            raise self._survey or InvalidInput(_("Checking the nodes…"))
        return self._survey

    def _on_read(self, survey: HostSurvey | NasError) -> None:
        self._survey = survey
        self.refresh()


class K3sCertificatesDialog(_SurveyForm):
    def __init__(self, context: _Context) -> None:
        description = _(
            "The certificates are valid for a year. A rolling restart of K3s renews those that expire soon."
        )
        super().__init__(_("K3s certificates"), description, context.profile, QSize(720, 600), parent=context.parent)
        columns = [(_("Node"), STRETCH), (_("Role"), 100), (_("Valid until"), 180), (_("CA valid until"), 180)]
        self.hosts = Tree(columns, accessible_name=_("K3s certificates"), sort_by_severity=False)
        self.build_layout(stretched(self.hosts), self.consequences_panel)
        self.start_survey(context)

    def refresh(self) -> None:
        super().refresh()
        if isinstance(self._survey, HostSurvey):
            self.hosts.update_rows(_rows(self._survey))

    def make_plan(self) -> Plan:
        return plan_renew_certificates(self.require_survey(), self._cluster_name)


class DatastoreSnapshotDialog(_SurveyForm):
    def __init__(self, context: _Context) -> None:
        description = _("Saves all Kubernetes objects together with the token, without which they cannot be restored.")
        super().__init__(_("Datastore snapshot"), description, context.profile, QSize(620, 0), parent=context.parent)
        self.node = combo((name, name) for name in context.profile.k3s.nodes)
        self.folder = QLineEdit(DEFAULT_SNAPSHOT_FOLDER)
        self.build_form(
            self.add_field("node", _("Server"), self.node),
            self.add_field("folder", _("Folder on the server"), self.folder),
        )
        self.start_survey(context)

    def make_plan(self) -> Plan:
        folder = self.folder.text().strip()
        return plan_snapshot(self.require_survey(), self.node.currentText(), folder, self._cluster_name)


def _rows(survey: HostSurvey) -> list[Row]:
    rows = []
    for host in survey.hosts:
        role = Cell(_("Server") if host.is_server else _("Agent"))
        authority = _expiry_cell(host.ca_expires_at) if host.is_server else Cell("")
        rows.append(
            Row(host.profile_node, (Cell(host.profile_node), role, _expiry_cell(host.cert_expires_at), authority))
        )
    for node, error in survey.errors.items():
        rows.append(Row(node, (Cell(node, tip=error), Cell(""), _expiry_cell(None), Cell(""))))
    return rows


def _expiry_cell(expires_at: float | None) -> Cell:
    severity = expiry_severity(expires_at, wall_time())
    return Cell(format_date(expires_at) if expires_at else _("Unknown"), CellKind.STATE, state=severity.name.lower())
