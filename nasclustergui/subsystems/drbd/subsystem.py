"""The DRBD subsystem's interface to the rest of the application. A cluster without DRBD imports only this module."""

from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.drbd.manager import DrbdManager
    from nasclustergui.subsystems.drbd.model import DrbdState


class DrbdSubsystem(Subsystem["DrbdState", "DrbdManager"]):
    id = "drbd"
    name = "DRBD"
    power_tasks = lazy_hook("power")
    data_copies = lazy_hook("copies")
    shutdown_consequences = lazy_hook("power")
    backup_services = lazy_hook("backup")
    backup_items = lazy_hook("backup")
    problems = lazy_hook("health")
    events = lazy_hook("events")
    settings = lazy_hook("events")  # The configured values, for comparing two points in time.
    endpoints = lazy_hook("endpoints")
    probe_setup_steps = lazy_hook("endpoints")
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    check_reboot = lazy_hook("reboot")
    switchover_steps = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    lifecycle_steps = lazy_hook("lifecycle")
    read_rebuild_steps = lazy_hook("rebuild.read")
    topology_rows = lazy_hook("topology")
    node_components = lazy_hook("overview")
    online_nodes = lazy_hook("overview")
    total_capacity = lazy_hook("overview")
    overview_tiles = lazy_hook("overview")
    health_summary = lazy_hook("overview")
    version = lazy_hook("overview")
    drifts = lazy_hook("drift")
    print_status_tables = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> DrbdManager:
        from nasclustergui.subsystems.drbd.manager import DrbdManager

        return DrbdManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.drbd.nodes:
            return None
        hint = _("List the nodes that run DRBD in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no DRBD nodes."), hint=hint)

    def status_json(self, state: DrbdState | None) -> dict[str, Any]:
        if state is None:
            return {"drbd_resources": None}
        from nasclustergui.subsystems.drbd.status_text import resource_json

        return {"drbd_resources": [resource_json(resource) for resource in state.resources]}


SUBSYSTEM = DRBD = DrbdSubsystem()
