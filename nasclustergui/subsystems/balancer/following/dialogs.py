"""The dialog that lets a load balancer follow a service."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, configured_stores, require_cluster_store_kind
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites, ServiceFollowerSettings
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.plans import require_balancer
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.fields import combo, side_by_side


class FollowServiceDialog(PlanForm):
    def __init__(
        self,
        state: BalancerState,
        profile: Profile,
        parent: QWidget,
        balancer: str = "",
        suggestion: ServiceFollowerSettings | None = None,
    ) -> None:
        if balancer:
            require_balancer(state, balancer)
        description = _("Keeps the backend servers in sync with the healthy instances of a service in etcd or Consul.")
        super().__init__(_("Follow a service"), description, profile, QSize(680, 0), parent=parent)
        self._state = state
        self._profile = profile
        self.balancer = combo((each.name, each.name) for each in state.balancers)
        self.balancer.setCurrentText(balancer)
        self.service = QLineEdit()
        self.store = combo((store.label, store.value) for store in configured_stores(profile))
        if settings := suggestion or state.service_follower_settings(balancer):
            self.service.setText(settings.service)
            if not settings.uses_former_store(state.cluster_store):
                self.store.setCurrentText(settings.store.label)
        self.build_form(
            side_by_side(
                self.add_field("balancer", _("Load balancer"), self.balancer),
                self.add_field("service", _("Service"), self.service),
                self.add_field("store", _("Registered in"), self.store),
            )
        )

    def make_plan(self) -> Plan:
        return plan_follow_service(
            self._state,
            FollowerPrerequisites(),  # They are read when the plan is rebuilt from fresh state, before it is shown.
            balancer=self.balancer.currentText(),
            service=self.service.text().strip(),
            store=StoreKind(self.store.currentData() or require_cluster_store_kind(self._profile)),
            cluster=self._profile.name,
        )
