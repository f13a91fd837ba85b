"""The dialogs that enable and disable dual-primary mode."""

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.dialogs import DrbdDialogContext, ResourceDialog
from nasclustergui.subsystems.drbd.disks.dialogs import DiskInspectionDialog
from nasclustergui.subsystems.drbd.dual_primary.plans import (
    dual_primary_warning,
    plan_disable_dual_primary,
    plan_enable_dual_primary,
)
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Banner


class EnableDualPrimaryDialog(DiskInspectionDialog):
    def __init__(self, context: DrbdDialogContext, name: str, _node: str) -> None:
        description = _("Both nodes become primary (active-active).")
        super().__init__(context, name, title=_("Enable dual-primary mode for {resource}"), description=description)
        warning = dual_primary_warning()
        self.build_layout(Banner(DisplayState.WARNING, warning.title, warning.text), self.disks_label)

    def make_plan(self) -> Plan:
        return plan_enable_dual_primary(self._inspection.result(), self._cluster_name)


class DisableDualPrimaryDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, node: str) -> None:
        description = _("Only one node at a time can be primary afterwards.")
        super().__init__(context, name, title=_("Disable dual-primary mode for {resource}"), description=description)
        self.node_box = self._build_node_box(node, lambda replica: replica.is_primary)
        self.node_box.setEnabled(len(self._resource.primaries) > 1)
        if not self._resource.primaries:
            self.node_box.setCurrentIndex(-1)
        self.build_layout(self.add_field("node", _("Node that stays primary"), self.node_box))

    def make_plan(self) -> Plan:
        node = self.node_box.currentData() or ""
        return plan_disable_dual_primary(self._state, self._resource.name, node, self._cluster_name)
