"""The dialog that registers a service with Consul's agents."""

from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.keyvalue.services.dialogs import ServiceRegistrationForm
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.planning import require_state
from nasclustergui.subsystems.consul.services.plans import plan_register, reachable_agents
from nasclustergui.ui.dialogs.form import DialogContext


class RegisterServiceDialog(ServiceRegistrationForm):
    def __init__(self, context: DialogContext[ConsulState, Any]) -> None:
        self._state = require_state(context.state)
        description = _("The Consul agent on each node keeps the registration and runs the health check.")
        super().__init__(description, context.profile, reachable_agents(context.state), context.parent)

    def make_plan(self) -> Plan:
        replace_existing = self.replace_existing.isChecked()
        return plan_register(
            self._state, self.definition(), self.selected_nodes(), self._cluster_name, replace_existing=replace_existing
        )
