"""The Ceph subsystem's interface to the rest of the application."""

from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.ceph.manager import CephManager
    from nasclustergui.subsystems.ceph.model import CephState


class CephSubsystem(Subsystem["CephState", "CephManager"]):
    id = "ceph"
    name = "Ceph"
    power_tasks = lazy_hook("power")
    data_copies = lazy_hook("copies")
    backup_services = lazy_hook("backup.services")
    backup_items = lazy_hook("backup.services")
    problems = lazy_hook("health")
    events = lazy_hook("events")
    settings = lazy_hook("events")  # The configured values, for comparing two points in time.
    endpoints = lazy_hook("endpoints")
    diagnose = lazy_hook("diagnosis")
    probe_setup_steps = lazy_hook("round_trips")
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    check_reboot = lazy_hook("reboot")
    check_daemon_stop = lazy_hook("reboot")
    switchover_steps = lazy_hook("service_maintenance")
    pending_recovery = lazy_hook("reboot")
    lifecycle_steps = lazy_hook("lifecycle")
    read_lifecycle_steps = lazy_hook("lifecycle")
    endpoint_resources = ("ceph/gateways",)
    read_node_needs = lazy_hook("desired")
    read_address_steps = lazy_hook("address_change")
    read_corrections = lazy_hook("corrections")
    read_rebuild_steps = lazy_hook("rebuild.read")
    node_components = lazy_hook("node_components")
    topology_rows = lazy_hook("topology")
    capacities = lazy_hook("topology")
    total_capacity = lazy_hook("topology")
    overview_tiles = lazy_hook("topology")
    charts = lazy_hook("charts")
    dashboards = lazy_hook("dashboards")
    metrics_endpoints = lazy_hook("dashboards")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    print_status_tables = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> CephManager:
        from nasclustergui.subsystems.ceph.manager import CephManager

        return CephManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.ceph.nodes:
            return None
        hint = _("Set up Ceph with “Add service”, or list its admin nodes in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no Ceph admin nodes."), hint=hint)

    def health_summary(self, state: CephState) -> str:
        from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes

        running = len(state.running_osd_ids)
        if stores_only_failover_volumes(state):
            return ngettext("{n} disk online", "{n} disks online", running).format(n=running)
        return ngettext("{n} OSD up", "{n} OSDs up", running).format(n=running)

    def version(self, state: CephState) -> str:
        return f"Ceph {'/'.join(state.versions)}"

    def status_json(self, state: CephState | None) -> dict[str, Any]:
        if state is None:
            return {"ceph": None}
        from nasclustergui.subsystems.ceph.status_text import cluster_json

        return {"ceph": cluster_json(state)}


SUBSYSTEM = CEPH = CephSubsystem()
