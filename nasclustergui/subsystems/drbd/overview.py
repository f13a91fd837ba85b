"""What the Overview, the Nodes page and the status bar show of DRBD."""

from collections.abc import Iterator

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import DASH
from nasclustergui.machines.model import NodesState
from nasclustergui.subsystem import Capacity, NodeComponent, OverviewTile
from nasclustergui.subsystems.drbd.facts import kernel_module_text
from nasclustergui.subsystems.drbd.health import healthy_count, healthy_resources, problems
from nasclustergui.subsystems.drbd.model import DrbdState, Presence, Replica, Resource
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.subsystems.drbd.status import replica_badge
from nasclustergui.ui.theme.states import DisplayState


def overview_tiles(state: DrbdState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
    tile = OverviewTile("copy", "DRBD", DASH, stale=error is not None)
    if state is None:
        return (tile._replace(tooltip_detail=_("no data yet"), display_state=DisplayState.UNKNOWN),)
    unit = _("of {total} healthy").format(total=len(state.resources))
    healthy = tuple(drbd_resource_path(resource.name) for resource in healthy_resources(state))
    tile = tile._replace(value=str(len(healthy)), healthy_paths=healthy, unit=unit, display_state=DisplayState.OK)
    if worst := next(iter(problems(state)), None):
        tile = tile._replace(tooltip_detail=worst.title, display_state=worst.severity.name.lower())
    return (tile._replace(display_state=DisplayState.STALE) if error else tile,)


def total_capacity(state: DrbdState | None, nodes: NodesState) -> Capacity:
    """Count each resource once. Only a mounted file system reports free space, so the rest counts as used."""
    if state is None:
        return Capacity("DRBD", used=None, total=None)
    free_by_device = {(node.name, item.device): item.free for node in nodes.nodes for item in node.filesystems}
    free = sum(
        free_by_device.get((replica.node, volume.device), 0)
        for resource in state.resources
        for replica in resource.primaries[:1]
        for volume in replica.volumes
    )
    total = sum(resource.size for resource in state.resources)
    return Capacity("DRBD", max(0, total - free), total)


def health_summary(state: DrbdState) -> str:
    total = len(state.resources)
    text = ngettext("{healthy} of {n} DRBD resource healthy", "{healthy} of {n} DRBD resources healthy", total)
    return text.format(healthy=healthy_count(state), n=total) if total else ""


def version(state: DrbdState) -> str:
    versions = sorted({kernel_module_text(node) for node in state.nodes if node.module_version})
    return f"DRBD {'/'.join(versions)}" if versions else ""


def online_nodes(state: DrbdState) -> frozenset[str]:
    peers = (peer for resource in state.resources for replica in resource.replicas for peer in replica.peers)
    return frozenset(peer.node for peer in peers if peer.is_connected)


def node_components(state: DrbdState, profile: Profile) -> Iterator[NodeComponent]:
    for resource in state.resources:
        for replica in resource.replicas:
            if replica.presence is not Presence.NOT_IN_PROFILE:
                yield _replica_component(resource, replica)


def _replica_component(resource: Resource, replica: Replica) -> NodeComponent:
    badge_state, badge_text = replica_badge(resource, replica)
    has_lost_disk = any(volume.has_lost_disk for volume in replica.volumes)
    is_faulty = has_lost_disk or badge_state is DisplayState.CRITICAL
    return NodeComponent(
        replica.node,
        node_severity=badge_state if is_faulty else DisplayState.OK,
        status_text=badge_text if is_faulty else "",
        name=f"DRBD {resource.name}",
        icon="copy",
        key=f"drbd/{resource.name}",
        row_status=(badge_state, badge_text, replica.role if replica.is_up else ""),
        outage_affects_users=not any(primary.node != replica.node for primary in resource.primaries),
        removal_blocker=_("The node is part of DRBD resource {resource}.").format(resource=resource.name),
        stale=not replica.is_state_known,
    )
