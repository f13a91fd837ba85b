"""The dialogs that repair differing blocks and limit a resync."""

from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.dialogs import DrbdDialogContext, ResourceDialog
from nasclustergui.subsystems.drbd.sync.plans import plan_limit_sync, plan_repair, rate_option


class RepairDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, node: str) -> None:
        description = _("The blocks that differ are copied from one node to the others.")
        super().__init__(context, name, title=_("Repair {resource}"), description=description)
        self.node_box = self._build_node_box(node, lambda replica: replica.is_primary)
        if not self._resource.primaries:  # Neither node is the obvious source, so the user has to choose.
            self.node_box.setCurrentIndex(-1)
        self.build_layout(self.add_field("source", _("Node with the correct data"), self.node_box))

    def make_plan(self) -> Plan:
        return plan_repair(self._state, self._resource.name, self.node_box.currentData() or "", self._cluster_name)


class LimitSyncDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, _node: str) -> None:
        description = _("A slower resync leaves more bandwidth for applications, but restores redundancy later.")
        super().__init__(context, name, title=_("Limit the resync rate of {resource}"), description=description)
        self.rate = QLineEdit(rate_option(self._resource).value_on(self._resource.replicas[0]))
        self.rate.setPlaceholderText("100M")
        self.build_layout(self.add_field("rate", _("Maximum rate per second"), self.rate))

    def make_plan(self) -> Plan:
        return plan_limit_sync(self._state, self._resource.name, self.rate.text(), self._cluster_name)
