"""The dialog that starts maintenance mode."""

from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.consul.maintenance.plans import plan_enable_maintenance
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.state_form import StateForm


class MaintenanceModeDialog(StateForm[ConsulState]):
    def __init__(self, context: DialogContext[ConsulState, Any], node: str, instance_id: str) -> None:
        """Raises InvalidInput if maintenance mode cannot be started."""
        plan = plan_enable_maintenance(context.state, node, instance_id, reason="", cluster=context.profile.name)
        description = _("In maintenance mode, services keep running, but Consul does not offer them to clients.")
        super().__init__(context, plan.title, description, QSize(620, 0))
        self._node = node
        self._instance_id = instance_id
        self.reason = QLineEdit()
        self.build_form(self.add_field("reason", _("Reason"), self.reason, _("Optional. Other administrators see it.")))

    def make_plan(self) -> Plan:
        reason = self.reason.text().strip()
        return plan_enable_maintenance(self._state, self._node, self._instance_id, reason, self._cluster_name)
