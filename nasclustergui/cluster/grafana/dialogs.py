"""The dialogs that set up Grafana and push the dashboards."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.grafana.plans import GrafanaFrontend, plan_setup
from nasclustergui.cluster.grafana.read import GrafanaFacts
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile, ServerProfile
from nasclustergui.subsystems.monitoring.grafana.model import PACKAGE, GrafanaSpec
from nasclustergui.subsystems.monitoring.grafana.plans import plan_push_dashboards
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.plans.package_source import PackageSourceFields
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import as_widget, col, combo, side_by_side

_SIZE = QSize(680, 0)


class GrafanaSetupDialog(PlanForm):
    def __init__(self, facts: GrafanaFacts, frontend: GrafanaFrontend, parent: QWidget) -> None:
        description = _("Dashboards of the whole cluster, with Prometheus and Loki as data sources.")
        super().__init__(_("Set up Grafana"), description, facts.profile, size=_SIZE, parent=parent)
        self._facts = facts
        spec = facts.grafana.spec
        self.node = combo((node.node, node.node) for node in facts.grafana.nodes)
        self.node.setCurrentIndex(max(0, self.node.findData(spec.node)))
        self.source = PackageSourceFields(self, {PACKAGE: spec.package_file}, add_repository=spec.add_repository)
        self.bind = QLineEdit(frontend.bind, placeholderText="10.0.0.100:3443")
        self.certificate = QLineEdit(frontend.certificate)
        self.reset_password = QCheckBox(_("Set a new password for admin"))
        self.revalidate_on_change(self.reset_password)
        bind = self.add_field(
            "binds", _("Load balancer address"), self.bind, _("Leave empty for access through SSH only")
        )
        certificate = self.add_field(
            "certificate", _("Certificate"), self.certificate, _("A PEM file on the HAProxy nodes")
        )
        balancer = as_widget(col(side_by_side(bind, certificate)))
        self.build_form(self.add_field("node", _("Node"), self.node), self.source, balancer, self.reset_password)
        server = facts.grafana.server
        balancer.setVisible(facts.balancer is not None)
        self.source.setVisible(server is None or not server.is_installed)
        self.reset_password.setVisible(server is not None)

    def make_plan(self) -> Plan:
        spec = GrafanaSpec(
            node=self.node.currentText(),
            add_repository=self.source.add_repository.isChecked(),
            package_file=self.source.package_file(PACKAGE),
        )
        frontend = GrafanaFrontend(self.bind.text().strip(), self.certificate.text().strip())
        return plan_setup(self._facts, spec, frontend, reset_password=self.reset_password.isChecked())


class PushDashboardsDialog(PlanForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        description = _("For an existing Grafana server, which needs a data source with this cluster's metrics.")
        super().__init__(_("Push the dashboards"), description, profile, size=_SIZE, parent=parent)
        self._cluster_profile = profile
        self.url = QLineEdit(placeholderText="https://grafana.example.org")
        self.node = combo([(_("This workstation"), ""), *((node.name, node.name) for node in profile.nodes)])
        self.ca = PathField(_("CA certificate"), _("CA certificate"))
        self.fields["grafana.ca"] = self.ca
        self.revalidate_on_change(self.ca.edit)
        self.build_form(
            self.add_field("grafana.url", _("URL"), self.url),
            side_by_side(self.add_field("node", _("Connect from"), self.node), self.ca),
        )

    def make_plan(self) -> Plan:
        server = ServerProfile(self.url.text().strip(), node=self.node.currentData(), ca=self.ca.edit.text().strip())
        return plan_push_dashboards(server, self._cluster_profile)
