"""The Consul subsystem's interface to the rest of the application. Its hooks are imported only where it is used."""

from __future__ import annotations

from typing import TYPE_CHECKING

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem

if TYPE_CHECKING:
    from nasclustergui.subsystems.consul.manager import ConsulManager
    from nasclustergui.subsystems.consul.model import ConsulState


class ConsulSubsystem(Subsystem["ConsulState", "ConsulManager"]):
    id = "consul"
    name = "Consul"

    def connect(self, cluster: Cluster) -> ConsulManager:
        from nasclustergui.subsystems.consul.manager import ConsulManager

        return ConsulManager(cluster)

    def absence_error(self, profile: Profile) -> InvalidInput | None:
        if profile.consul.nodes:
            return None
        hint = _("List the nodes that run a Consul server in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no Consul agents."), hint=hint)

    def version(self, state: ConsulState) -> str:
        versions = sorted({node.version for node in state.nodes if node.is_alive and node.version})
        return f"Consul {'/'.join(versions)}" if versions else ""


SUBSYSTEM = CONSUL = ConsulSubsystem()
