"""The dialog for setting up Prometheus."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.monitoring.alerts.delivery import central_and_standby, find_central_node
from nasclustergui.subsystems.monitoring.dialogs import MonitoringDialogContext
from nasclustergui.subsystems.monitoring.plans import parse_retention_size, plan_setup
from nasclustergui.subsystems.monitoring.scraping.access import current_allowed_sources, parse_allowed_sources
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import combo, side_by_side


class PrometheusSetupDialog(PlanForm):
    def __init__(self, context: MonitoringDialogContext) -> None:
        description = _(
            "Each node records its own metrics. The central node collects all of them and evaluates the alert rules."
        )
        super().__init__(
            title=_("Set up Prometheus"),
            description=description,
            profile=context.profile,
            size=QSize(640, 0),
            parent=context.parent,
        )
        self._state = state = context.state
        self.central_node = combo(
            (node_state.node, node_state.node) for node_state in state.nodes if not node_state.unreachable
        )
        current = find_central_node(state)
        self.central_node.setCurrentIndex(
            max(0, self.central_node.findData(current.node if current else state.central_node))
        )
        self.standby_node = combo([(_("None"), ""), *((item.node, item.node) for item in state.nodes)])
        peer = next(
            (node for node in reversed(central_and_standby(state)) if node != self.central_node.currentData()), ""
        )
        self.standby_node.setCurrentIndex(self.standby_node.findData(peer))
        self.days = QSpinBox(minimum=1, maximum=3650, value=state.retention_days_or_default)
        self.size_limit = QLineEdit(f"{state.retention_size / 2**30:.10g}G" if state.retention_size else "")
        self.allowed_sources = QLineEdit(", ".join(current_allowed_sources(state)))
        self.build_form(
            side_by_side(
                self.add_field("central_node", _("Central node"), self.central_node),
                self.add_field("standby_node", _("Standby node for alerts"), self.standby_node),
            ),
            side_by_side(
                self.add_field("days", _("Retention (days)"), self.days),
                self.add_field(
                    "retention_size", _("Size limit, such as 20G"), self.size_limit, _("Leave empty for no limit")
                ),
            ),
            self.add_field(
                "allow",
                _("Also allow access from"),
                self.allowed_sources,
                _("IP addresses or networks, such as that of an existing Grafana"),
            ),
        )

    def make_plan(self) -> Plan:
        """Build the setup plan from the form."""
        max_bytes = parse_retention_size(self.size_limit.text())
        return plan_setup(
            self._state,
            self.central_node.currentText(),
            self.days.value(),
            self._cluster_name,
            max_bytes,
            allowed_sources=parse_allowed_sources(self.allowed_sources.text()),
            standby_node=self.standby_node.currentData(),
        )
