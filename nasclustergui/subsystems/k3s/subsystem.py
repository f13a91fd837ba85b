"""The K3s subsystem's interface to the rest of the application. Its hooks are imported only if a cluster has K3s."""

from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.k3s.manager import K3sManager
    from nasclustergui.subsystems.k3s.model import K3sState


class K3sSubsystem(Subsystem["K3sState", "K3sManager"]):
    id = "k3s"
    name = "K3s"
    power_tasks = lazy_hook("power")
    backup_services = lazy_hook("backup")
    problems = lazy_hook("health")
    events = lazy_hook("events")
    settings = lazy_hook("events")  # The configured values, for comparing two points in time.
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    lifecycle_steps = lazy_hook("lifecycle")
    endpoint_resources = ("k3s/@servers",)  # Only a plan that locks all of K3s changes its API servers.
    read_rebuild_steps = lazy_hook("rebuild.read")
    endpoints = lazy_hook("endpoints")
    port_redirects = lazy_hook("redirects")
    check_reboot = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")
    topology_rows = lazy_hook("topology")
    node_components = lazy_hook("node_status")
    is_serving = lazy_hook("node_status")
    online_nodes = lazy_hook("node_status")
    health_summary = lazy_hook("overview")
    dashboards = lazy_hook("dashboards")
    metrics_endpoints = lazy_hook("dashboards")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    outage_text = lazy_hook("node_status")
    overview_tiles = lazy_hook("overview")
    charts = lazy_hook("overview")
    print_status = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> K3sManager:
        from nasclustergui.subsystems.k3s.manager import K3sManager

        return K3sManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.k3s.nodes:
            return None
        hint = _("List the nodes that run a K3s server in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no K3s servers."), hint=hint)

    def status_json(self, state: K3sState | None) -> dict[str, Any]:
        if state is None:  # Also asked in a cluster without K3s.
            return {"k3s": None}
        from nasclustergui.subsystems.k3s.status_text import state_json

        return {"k3s": state_json(state)}

    def version(self, state: K3sState) -> str:
        versions = sorted({node.version.removeprefix("v") for node in state.nodes if node.version})
        return f"Kubernetes {'/'.join(versions)}" if versions else ""


SUBSYSTEM = K3S = K3sSubsystem()
