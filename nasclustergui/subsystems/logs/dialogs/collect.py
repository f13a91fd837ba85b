"""The dialog for selecting the log collector."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, LogCollectionState, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect, plan_promtail, plan_stop_collecting
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import combo, side_by_side

_LOKI_PREFIX = "loki:"  # prefixed to the name of a node that runs Loki


class CollectLogsDialog(PlanForm):
    """Starts with the current setup. Selecting no node removes log collection."""

    def __init__(self, state: LogCollectionState, profile: Profile, parent: QWidget) -> None:
        description = _("This keeps a node's logs available while it is offline.")
        super().__init__(
            title=_("Collect the logs of all nodes"),
            description=description,
            profile=profile,
            size=QSize(600, 0),
            parent=parent,
        )
        self._state = state
        collector = state.collector
        nodes = [(setup.node, setup.node) for setup in state.setups]
        loki_nodes = [
            setup.node for setup in state.setups if setup.is_loki_listening and not setup.has_managed_loki_or_alloy
        ]
        nodes += [(_("Loki on {node}, via Promtail").format(node=node), _LOKI_PREFIX + node) for node in loki_nodes]
        self._is_set_up = collector is not None or any(setup.promtail_digest for setup in state.setups)
        self.node = combo([*nodes, *([(_("None (stop collecting)"), "")] if self._is_set_up else [])])
        self.node.setCurrentIndex(max(0, self.node.findData(collector.node if collector else "")))
        self.address = QLineEdit()
        self.retention_days = QSpinBox(
            minimum=1, maximum=3650, value=collector.retention_days if collector else DEFAULT_RETENTION_DAYS
        )
        self.node.currentIndexChanged.connect(lambda _index: self._suggest_address())
        self._suggest_address()
        hint = _("The address at which other nodes reach this node")
        address = self.add_field("address", _("Address"), self.address, hint)
        days = self.add_field("days", _("Retention (days)"), self.retention_days)
        self.build_form(self.add_field("node", _("Log collector"), self.node), side_by_side(address, days))

    def _suggest_address(self) -> None:
        node = self.node.currentData() or ""
        self.address.setText(address_of(self._state, node.removeprefix(_LOKI_PREFIX)))
        self.retention_days.setEnabled(not node.startswith(_LOKI_PREFIX))  # Loki has its own retention setting

    def make_plan(self) -> Plan:
        node = self.node.currentData()
        address = self.address.text().strip()
        if self._is_set_up and not node:
            return plan_stop_collecting(self._state, self._cluster_name)
        if node and node.startswith(_LOKI_PREFIX):
            return plan_promtail(self._state, node.removeprefix(_LOKI_PREFIX), address, self._cluster_name)
        return plan_collect(
            self._state,
            node=node or "",
            address=address,
            retention_days=self.retention_days.value(),
            cluster=self._cluster_name,
        )
