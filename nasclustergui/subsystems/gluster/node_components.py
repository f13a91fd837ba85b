"""GlusterFS from the point of view of a node: its bricks, its status badges and the effect of its outage."""

from collections.abc import Collection, Iterator, Sequence

from nasclustergui.core.events import Action
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.core.units import format_size_pair
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.objects import brick_object_path
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.safety import Availability, node_loss_impact
from nasclustergui.ui.theme.status_badge import StatusBadge

HostedBrick = tuple[Volume, Brick]
READING_GRACE_PERIOD = 5.0  # a status query that started before the node failed may finish this many seconds later


def bricks_by_node(state: GlusterState) -> dict[str, list[HostedBrick]]:
    """Return the bricks of each node, paired with their volumes."""
    by_node: dict[str, list[HostedBrick]] = {}
    for volume in state.volumes:
        for brick in volume.bricks:
            by_node.setdefault(brick.node_or_host, []).append((volume, brick))
    return by_node


def nodes_outside_pool(state: GlusterState, profile: Profile) -> dict[str, str]:
    """Return the nodes that could host bricks but are not in the pool, with the reason. Edge nodes host none."""
    members = {peer.node for peer in state.peers}
    if "" in members:  # an unidentified peer could be any of them
        return {}
    outside = (node.name for node in profile.nodes if node.role != NodeRole.COMPUTE_ONLY and node.name not in members)
    return dict.fromkeys(outside, _("not in the pool"))


def node_components(state: GlusterState, profile: Profile) -> Iterator[NodeComponent]:
    """Yield what the Nodes page lists for each node: its status badges, and then its bricks.

    Among badges of equal severity, the most urgent comes first.
    """
    if len(state.peers) > 1:
        for node, reason in nodes_outside_pool(state, profile).items():
            yield NodeComponent(node, "warn", _("Not in pool"), reason, can_join=True)
    for node, bricks in bricks_by_node(state).items():
        started = [(volume, brick) for volume, brick in bricks if volume.status is VolumeStatus.STARTED]
        dependent = _dependent_volumes(started, node)
        yield from _status_badges(node, started, dependent)
        for volume, brick in bricks:
            yield _brick_component(node, volume, brick, volume.name in dependent)
    for node in state.blocking_nodes:
        yield NodeComponent(node, "warn", _("glusterd hung"))


def _status_badges(node: str, started: Sequence[HostedBrick], dependent: Sequence[str]) -> Iterator[NodeComponent]:
    down = [volume.name for volume, brick in started if brick.online is False]
    if down:
        label = ngettext("Brick offline", "{n} bricks offline", len(down)).format(n=len(down))
        yield NodeComponent(node, "critical", label, _volumes_suffix(down))
    if dependent:
        yield NodeComponent(node, "info", _("Must stay up"), _("for {names}").format(names=", ".join(dependent)))
    if healing := [volume.name for volume, brick in started if brick.heal_pending]:
        yield NodeComponent(node, "busy", _("Healing"), ", ".join(dict.fromkeys(healing)))


def _volumes_suffix(volumes: Sequence[str]) -> str:
    names = dict.fromkeys(volumes)
    return ngettext("in volume {names}", "in volumes {names}", len(names)).format(names=", ".join(names))


def _dependent_volumes(started: Sequence[HostedBrick], node: str) -> tuple[str, ...]:
    """Return the volumes that depend on this node because other bricks of the same set are already offline."""
    volumes = {volume.name: volume for volume, _brick in started}.values()
    return tuple(
        volume.name
        for volume in volumes
        if any(_brick_set_depends_on(volume, brick_set, node) for brick_set in volume.brick_sets)
    )


def _brick_set_depends_on(volume: Volume, brick_set: Collection[Brick], node: str) -> bool:
    """Return whether the set is degraded, has an online brick on the node, and lacks full access without that node."""
    up = [brick.online is True for brick in brick_set]
    online_without_node = [online and brick.node_or_host != node for online, brick in zip(up, brick_set, strict=True)]
    if online_without_node == up or all(up) or volume.type is VolumeType.DISTRIBUTE:
        return False
    return brick_set_access(volume, online_without_node) is not Access.FULL


def _brick_component(node: str, volume: Volume, brick: Brick, indispensable: bool) -> NodeComponent:
    used = ""
    if brick.size is not None and brick.free is not None:
        amount, total = format_size_pair(brick.size - brick.free, brick.size)
        used = _("{used} of {size}").format(used=amount, size=total)
    return NodeComponent(
        node,
        name=brick.path,
        icon="hard-drive",
        key=f"brick/{volume.name}/{brick.name}",
        row_status=_brick_status(volume, brick, indispensable),
        belongs_to=volume.name,
        path=brick.path,
        device=brick.device,
        usage_text=used,
        tooltip=f"{node}:{brick.path}",
        repair_action=_replacement_action(volume, brick),
        outage_affects_users=True,
        disk_error=_disk_error(brick),
        object_path=brick_object_path(brick.name),
        removal_blocker=_("{node} hosts bricks. Remove it from the cluster instead.").format(node=node),
    )


def _disk_error(brick: Brick) -> str:
    """Return what is wrong with the file system that the brick should be on, or "" if that works."""
    faults = (BrickFault.DISK_ERRORS, BrickFault.NOT_MOUNTED, BrickFault.READ_ONLY)
    return brick.disk_fault.text if brick.disk_fault and brick.disk_fault.kind in faults else ""


def _brick_status(volume: Volume, brick: Brick, indispensable: bool) -> StatusBadge:
    badge = brick_badge(brick, started=volume.status is VolumeStatus.STARTED)
    if badge.state != "ok":
        return badge
    if indispensable:
        return StatusBadge("info", _("Must stay up"))
    return StatusBadge("busy", _("Healing")) if brick.heal_pending else badge


def _replacement_action(volume: Volume, brick: Brick) -> Action | None:
    """Return the action to offer if the brick's disk is failing, or None if the volume cannot be changed now."""
    if volume.status is not VolumeStatus.STARTED or volume.active_task is not None:
        return None
    if brick.online is False:
        return Action("gluster.failed-disk", volume.name, _("Replace failed disk…"))
    if volume.type is not VolumeType.DISTRIBUTE:
        return Action("gluster.replace-brick", volume.name, _("Replace brick…"))
    return None


def describe_file_impact(state: GlusterState | None, node: NodeState, offline_nodes: Collection[str]) -> str:
    """Describe how the node's outage affects files.

    `offline_nodes` lists all nodes that are not known to be still serving.
    """
    if state is None:
        return _("It is unknown whether files are accessible.")
    volumes = _started_bricks_on(state, node.name)
    if not volumes and (caveat := identity_caveat(state, node.name)):
        return caveat
    if not volumes:
        return _("No files are affected, because no started volume has a brick on this node.")
    if node.name not in offline_nodes:
        return _("This node's bricks are still serving files. Only SSH access is unavailable.")
    unknown = ", ".join(dict.fromkeys(v.name for v, brick in volumes if brick.online is None))
    caveat = (
        _("It is unknown whether this node's bricks of {volumes} are serving files.").format(volumes=unknown)
        if unknown
        else ""
    )
    return join_sentences(caveat, *_describe_access_without(state, offline_nodes, {v.name for v, _brick in volumes}))


def identity_caveat(state: GlusterState, node: str) -> str:
    """Return a caveat if the node may host bricks under an unidentified host name, or else ""."""
    hosts = state.candidate_brick_hosts(node)
    text = _("It is unknown whether {node} hosts bricks. GlusterFS may know it as {hosts}.")
    return text.format(node=node, hosts=", ".join(hosts)) if hosts else ""


def is_still_serving(state: GlusterState, node: NodeState) -> bool:
    """Return whether the peers saw all of the node's bricks online after it stopped responding."""
    bricks = [brick for _volume, brick in _started_bricks_on(state, node.name)]
    all_online = bool(bricks) and all(brick.online for brick in bricks)
    return (
        all_online
        and not state.status_error
        and state.status_read_at > (node.last_seen_at or 0.0) + READING_GRACE_PERIOD
    )


def _started_bricks_on(state: GlusterState, node: str) -> list[tuple[Volume, Brick]]:
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    return [(volume, brick) for volume in started for brick in volume.bricks if brick.node_or_host == node]


def _describe_access_without(
    state: GlusterState, offline_nodes: Collection[str], volumes: Collection[str]
) -> list[str]:
    """Describe client access to these volumes without those nodes, worst first."""
    texts = {
        Availability.NONE: _("Without this node, all files of {volumes} are inaccessible."),
        Availability.PARTIAL: _("Without this node, some files of {volumes} are inaccessible."),
        Availability.READ: _("Without this node, the files of {volumes} are read-only."),
        Availability.FULL: _("The other nodes have enough bricks of {volumes} for quorum."),
    }
    by_availability: dict[Availability, list[str]] = {availability: [] for availability in texts}
    for volume_impact in node_loss_impact(state, offline_nodes).volumes:
        if volume_impact.volume in volumes:
            by_availability[volume_impact.availability].append(volume_impact.volume)
    return [
        texts[availability].format(volumes=", ".join(names)) for availability, names in by_availability.items() if names
    ]
