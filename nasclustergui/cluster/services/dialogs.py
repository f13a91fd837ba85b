"""The dialog that registers a service in etcd."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.services.model import EtcdServices
from nasclustergui.cluster.services.plans import plan_register
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.services.dialogs import ServiceRegistrationForm


class RegisterInEtcdDialog(ServiceRegistrationForm):
    def __init__(self, services: EtcdServices, profile: Profile, parent: QWidget) -> None:
        self._services = services
        self._profile = profile
        description = _("Each instance becomes a key under /cluster/services/ in etcd.")
        super().__init__(description, profile, nodes=[node.name for node in profile.nodes], parent=parent)

    def make_plan(self) -> Plan:
        return plan_register(
            self._services,
            self.definition(),
            self.selected_nodes(),
            self._profile,
            replace_existing=self.replace_existing.isChecked(),
        )
