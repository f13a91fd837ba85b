"""The dialogs for acquiring a lock, campaigning in an election and granting a lease."""

from __future__ import annotations

import platform

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.coordination.commands import LOCK_TTL
from nasclustergui.subsystems.etcd.coordination.plans import plan_elect, plan_grant_lease, plan_lock
from nasclustergui.ui.plans.form import PlanForm

LOCKS_PREFIX = "/cluster/locks/"
ELECTIONS_PREFIX = "/cluster/elections/"
_MAX_TTL = 24 * 3600  # seconds; longer TTLs make no sense for manual use


class AcquireLockDialog(PlanForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Held until you release it or close this window.")
        super().__init__(
            title=_("Acquire lock"), description=subtitle, profile=profile, size=QSize(640, 520), parent=parent
        )
        self.name = QLineEdit(LOCKS_PREFIX)
        self.ttl = _ttl_spin_box(LOCK_TTL)
        text = _("As in etcdctl lock. Other clients that request the same name must wait.")
        name = self.field("name", _("Name"), self.name, text)
        text = _("How long other clients must wait if this workstation fails.")
        self.build_form(name, self.field("ttl", _("TTL (seconds)"), self.ttl, text))
        self.name.setFocus()
        self.name.end(False)

    def make_plan(self) -> Plan:
        return plan_lock(self._cluster_name, self.name.text().strip(), self.ttl.value())


class CampaignDialog(PlanForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("You stay leader until you resign or close this window.")
        super().__init__(
            title=_("Campaign in the election"),
            description=subtitle,
            profile=profile,
            size=QSize(640, 560),
            parent=parent,
        )
        self.name = QLineEdit(ELECTIONS_PREFIX)
        self.value = QLineEdit(platform.node())
        name = self.field("name", _("Name"), self.name, _("As in etcdctl elect."))
        text = _("The value that observers of the election see.")
        self.build_form(name, self.field("value", _("Value"), self.value, text))
        self.name.setFocus()
        self.name.end(False)

    def make_plan(self) -> Plan:
        return plan_elect(self._cluster_name, self.name.text().strip(), self.value.text().strip())


class GrantLeaseDialog(PlanForm):
    def __init__(self, profile: Profile, parent: QWidget) -> None:
        subtitle = _("Keys attached to a lease are deleted when it expires.")
        super().__init__(
            title=_("Grant a lease"), description=subtitle, profile=profile, size=QSize(600, 400), parent=parent
        )
        self.ttl = _ttl_spin_box(LOCK_TTL)
        text = _("The countdown starts immediately, and each renewal resets it.")
        self.build_form(self.field("ttl", _("TTL (seconds)"), self.ttl, text))

    def make_plan(self) -> Plan:
        return plan_grant_lease(self._cluster_name, self.ttl.value())


def _ttl_spin_box(value: int) -> QSpinBox:
    spin_box = QSpinBox()
    spin_box.setRange(1, _MAX_TTL)
    spin_box.setGroupSeparatorShown(True)
    spin_box.setValue(value)
    return spin_box
