"""The Consul subsystem's interface to the rest of the application. Its hooks are imported only where it is used."""

from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.execution.guard import ClusterLockGuard, NullLockGuard
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.consul.manager import ConsulManager
    from nasclustergui.subsystems.consul.model import ConsulState


class ConsulSubsystem(Subsystem["ConsulState", "ConsulManager"]):
    id = "consul"
    name = "Consul"
    power_tasks = lazy_hook("power")
    shutdown_consequences = lazy_hook("power")
    backup_services = lazy_hook("backup")
    problems = lazy_hook("health")
    error_action = lazy_hook("health")
    partial_read_error = lazy_hook("health")
    events = lazy_hook("events")
    endpoints = lazy_hook("endpoints")
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    check_reboot = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")
    steps_after_maintenance = lazy_hook("reboot")
    lifecycle_steps = lazy_hook("lifecycle")
    read_rebuild_steps = lazy_hook("rebuild.read")
    plan_consequence = lazy_hook("split_brain")
    topology_rows = lazy_hook("topology")
    node_components = lazy_hook("node_status")
    online_nodes = lazy_hook("node_status")
    roles = lazy_hook("node_status")
    drained_nodes = lazy_hook("node_status")
    incomplete_nodes = lazy_hook("node_status")
    is_serving = lazy_hook("node_status")
    outage_text = lazy_hook("node_status")
    health_summary = lazy_hook("wording")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    search_sources = lazy_hook("keys.search")
    print_status = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> ConsulManager:
        from nasclustergui.subsystems.consul.manager import ConsulManager

        return ConsulManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.consul.nodes:
            return None
        hint = _("List the nodes that run a Consul server in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no Consul agents."), hint=hint)

    def status_json(self, state: ConsulState | None) -> dict[str, Any]:
        if state is None:  # Also asked in a cluster without Consul.
            return {"consul": None}
        from nasclustergui.subsystems.consul.status_text import state_json

        return {"consul": state_json(state)}

    def create_cluster_lock(self, cluster: Cluster, manager: ConsulManager | None) -> ClusterLockGuard:
        return (
            manager.stores.cluster_lock_guard
            if manager is not None
            else NullLockGuard(str(self.not_configured_error(cluster.profile)))
        )

    def version(self, state: ConsulState) -> str:
        versions = sorted({node.version for node in state.nodes if node.is_alive and node.version})
        return f"Consul {'/'.join(versions)}" if versions else ""


SUBSYSTEM = CONSUL = ConsulSubsystem()
