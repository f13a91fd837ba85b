"""The shares' interface to the rest of the application. A cluster without shares imports only this module."""

from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.manager import ShareManager
    from nasclustergui.subsystems.share.model.state import ShareState


class ShareSubsystem(Subsystem["ShareState", "ShareManager"]):
    id = "share"
    name = "SMB/NFS"
    state_module = "model.state"
    power_tasks = lazy_hook("power")
    start_postconditions = lazy_hook("power")
    node_shutdown_steps = lazy_hook("power")
    backup_services = lazy_hook("backup")
    backup_items = lazy_hook("backup")
    read_rebuild_steps = lazy_hook("rebuild")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    lifecycle_steps = lazy_hook("lifecycle")
    drain_renewal_steps = lazy_hook("lifecycle")
    read_lifecycle_steps = lazy_hook("lifecycle")
    pending_recovery = lazy_hook("lifecycle")
    problems = lazy_hook("health")
    events = lazy_hook("events")
    settings = lazy_hook("events")  # The configured values, for comparing two points in time.
    endpoints = lazy_hook("endpoints")
    lasting_endpoints = lazy_hook("endpoints")
    endpoint_resources = ("share/smb", "share/nfs", "share/users", "share/addresses", "probes")
    read_corrections = lazy_hook("corrections")
    read_node_needs = lazy_hook("desired")
    diagnose = lazy_hook("diagnosis")
    probe_setup_steps = lazy_hook("round_trips")
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    check_reboot = lazy_hook("reboot")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    topology_rows = lazy_hook("topology")
    node_components = lazy_hook("overview")
    online_nodes = lazy_hook("overview")
    capacities = lazy_hook("overview")
    charts = lazy_hook("charts")
    overview_tiles = lazy_hook("overview")
    health_summary = lazy_hook("overview")
    version = lazy_hook("overview")
    print_status_tables = lazy_hook("status_text")

    drifts = lazy_hook("nfs.drift")
    plan_consequence = lazy_hook("volume_users")

    def create_manager(self, cluster: Cluster) -> ShareManager:
        from nasclustergui.subsystems.share.manager import ShareManager

        return ShareManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.share.nodes:
            return None
        hint = _("Set up clustered SMB, or list the nodes that serve shares in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no share nodes."), hint=hint)

    def status_json(self, state: ShareState | None) -> dict[str, Any]:
        if state is None:
            return {"shares": None}
        from nasclustergui.subsystems.share.status_text import state_json

        return {"shares": state_json(state)}


SUBSYSTEM = SHARE = ShareSubsystem()
