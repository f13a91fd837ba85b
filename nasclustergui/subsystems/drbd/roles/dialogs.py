"""The dialogs that promote a node and switch over."""

from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.dialogs import DrbdDialogContext, ResourceDialog
from nasclustergui.subsystems.drbd.roles.plans import plan_promote, plan_switch_over


class PromoteDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, node: str) -> None:
        description = _("Only a primary can read and write the device.")
        super().__init__(context, name, title=_("Promote {resource}"), description=description)
        self.node_box = self._build_node_box(
            node, lambda replica: replica.node == node or self._resource.has_newest_data(replica)
        )
        self.mount_point = QLineEdit()
        self.force_box = QCheckBox(_("Force the promotion, even if data is lost"))
        self.revalidate_on_change(self.force_box)
        self.node_box.currentIndexChanged.connect(lambda _index: self.force_box.setChecked(False))
        self.build_layout(
            self.add_field("node", _("Node"), self.node_box),
            self.add_field("mount_point", _("Mount point"), self.mount_point, _("Leave it empty to mount nothing.")),
            self.force_box,
        )

    def make_plan(self) -> Plan:
        return plan_promote(
            self._state,
            self._resource.name,
            self.node_box.currentData(),
            self._cluster_name,
            force=self.force_box.isChecked(),
            mount_point=self.mount_point.text().strip(),
        )


class SwitchOverDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, node: str) -> None:
        description = _("The primary role and the mounted file systems move to another node.")
        super().__init__(context, name, title=_("Switch {resource} over"), description=description)
        self.node_box = self._build_node_box(node, lambda replica: not replica.is_primary)
        self.build_layout(self.add_field("node", _("New primary"), self.node_box))

    def make_plan(self) -> Plan:
        return plan_switch_over(self._state, self._resource.name, self.node_box.currentData(), self._cluster_name)
