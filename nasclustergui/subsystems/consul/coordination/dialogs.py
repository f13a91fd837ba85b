"""The dialogs for locks and elections on the Sessions tab."""

from typing import Any

from nasclustergui.core.i18n import N_
from nasclustergui.core.plan import Plan
from nasclustergui.keyvalue.locks.dialogs import AcquireLockForm, CampaignForm
from nasclustergui.keyvalue.locks.validation import validate_name
from nasclustergui.subsystems.consul.coordination.plans import plan_elect, plan_lock
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.ui.dialogs.form import DialogContext


class ConsulLockDialog(AcquireLockForm):
    name_hint = N_("As in consul lock. Other clients that request the same name must wait.")

    def __init__(self, context: DialogContext[ConsulState, Any]) -> None:
        super().__init__(context.profile, context.parent)

    def make_plan(self) -> Plan:
        return plan_lock(self._cluster_name, validate_name(self.name.text().strip()), self.ttl.value())


class ConsulCampaignDialog(CampaignForm):
    name_hint = N_("The key that the candidates compete for.")

    def __init__(self, context: DialogContext[ConsulState, Any]) -> None:
        super().__init__(context.profile, context.parent)

    def make_plan(self) -> Plan:
        return plan_elect(self._cluster_name, self.name.text().strip(), self.value.text().strip())
