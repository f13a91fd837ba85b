"""The dialogs for acquiring a lock, campaigning in an election and granting a lease."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.locks.dialogs import AcquireLockForm, CampaignForm, ttl_spin_box
from nasclustergui.subsystems.etcd.coordination.commands import LOCK_TTL
from nasclustergui.subsystems.etcd.coordination.plans import plan_elect, plan_grant_lease, plan_lock
from nasclustergui.ui.plans.form import PlanForm


class AcquireLockDialog(AcquireLockForm):
    name_hint = N_("As in etcdctl lock. Other clients that request the same name must wait.")

    def make_plan(self) -> Plan:
        return plan_lock(self._cluster_name, self.name.text().strip(), self.ttl.value())


class CampaignDialog(CampaignForm):
    name_hint = N_("As in etcdctl elect.")

    def make_plan(self) -> Plan:
        return plan_elect(self._cluster_name, self.name.text().strip(), self.value.text().strip())


class GrantLeaseDialog(PlanForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Keys attached to a lease are deleted when it expires.")
        super().__init__(
            title=_("Grant a lease"), description=subtitle, profile=profile, size=QSize(600, 400), parent=parent
        )
        self.ttl = ttl_spin_box(LOCK_TTL)
        text = _("The countdown starts immediately, and each renewal resets it.")
        self.build_form(self.add_field("ttl", _("TTL (seconds)"), self.ttl, text))

    def make_plan(self) -> Plan:
        return plan_grant_lease(self._cluster_name, self.ttl.value())
