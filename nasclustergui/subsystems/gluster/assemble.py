"""Pure functions that merge the results of queries made at different times (readings) into one state."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.subsystems.gluster.commands.heal import HealIndex
from nasclustergui.subsystems.gluster.commands.node_sample import BrickNodeSample
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST
from nasclustergui.subsystems.gluster.commands.status import SELF_HEAL_DAEMON, BrickProcesses, StatusReport
from nasclustergui.subsystems.gluster.missing_changes import find_missing_changes
from nasclustergui.subsystems.gluster.model import Brick, Peer, PeerState, Task, Volume, VolumeStatus

BrickKey = tuple[str, str]  # volume name, brick name


def resolve_peers(
    peers: Sequence[Peer], queried_node: str, node_names: Mapping[str, str], nodes_by_uuid: Mapping[str, str]
) -> tuple[Peer, ...]:
    """Return the peers with their node names filled in.

    The queried node keeps the host name "localhost"; see `replace_localhost`.

    Args:
        node_names: The node for each host name or address.
        nodes_by_uuid: The node for each peer UUID that was identified earlier.
    """
    return tuple(_resolve_peer(peer, queried_node, node_names, nodes_by_uuid) for peer in peers)


def _resolve_peer(
    peer: Peer, queried_node: str, node_names: Mapping[str, str], nodes_by_uuid: Mapping[str, str]
) -> Peer:
    if LOCALHOST in peer.hostnames:
        return replace(peer, node=queried_node)
    by_name = next((node_names[name] for name in peer.hostnames if name in node_names), "")
    return replace(peer, node=nodes_by_uuid.get(peer.uuid) or by_name)


def replace_localhost(peers: Sequence[Peer], names: Sequence[str]) -> tuple[Peer, ...]:
    """Return the peers with "localhost" replaced by the names that the other peers use for that node."""
    return tuple(_with_hostnames(peer, names) if LOCALHOST in peer.hostnames else peer for peer in peers)


def _with_hostnames(peer: Peer, names: Sequence[str]) -> Peer:
    real_names = (name for name in peer.hostnames if name != LOCALHOST)
    return replace(peer, hostnames=tuple(dict.fromkeys((*names, *real_names))) or (peer.node,))


def resolve_brick_nodes(
    volumes: Sequence[Volume], peers: Sequence[Peer], node_names: Mapping[str, str]
) -> tuple[Volume, ...]:
    """Return the volumes with each brick's node filled in, matched by peer UUID or else by host name."""
    by_id = {peer.uuid: peer.node for peer in peers if peer.node}
    by_host = {host: peer.node for peer in peers if peer.node for host in peer.hostnames} | dict(node_names)
    return tuple(
        replace(
            volume,
            bricks=tuple(
                replace(brick, node=by_id.get(brick.host_uuid) or by_host.get(brick.host, ""))
                for brick in volume.bricks
            ),
        )
        for volume in volumes
    )


def merge_status(
    volumes: Sequence[Volume],
    peers: Sequence[Peer],
    reading: StatusReading,
    unreachable_nodes: Collection[str] = (),
    refreshing: bool = False,
) -> tuple[Volume, ...]:
    """Return the volumes with the brick status from the last `volume status` reading.

    `volume status` omits the bricks of disconnected peers. They keep running if only glusterd is down, so the process
    list of their node decides, and an unreachable node counts as having none. Without a process list their status is
    unknown, as it is on nodes that became unreachable after the reading. No status is applied to a volume that is not
    started.

    Args:
        refreshing: Whether a newer reading is in progress.
    """
    disconnected_uuids = {peer.uuid for peer in peers if peer.state is PeerState.DISCONNECTED}
    disconnected_hosts = {host for peer in peers if peer.state is PeerState.DISCONNECTED for host in peer.hostnames}
    merged = (
        _merge_volume(
            volume=volume,
            peers=peers,
            reading=reading,
            disconnected_uuids=disconnected_uuids,
            disconnected_hosts=disconnected_hosts,
        )
        for volume in volumes
    )
    return tuple(_mark_lost_nodes_unknown(volume, unreachable_nodes, refreshing) for volume in merged)


def with_split_brain(volumes: Sequence[Volume], counts: Mapping[BrickKey, int]) -> tuple[Volume, ...]:
    """Return the volumes with the number of entries in split-brain on their online bricks, where it is known."""
    checked_volumes = {volume_name for volume_name, _brick_name in counts}

    def with_counts(volume: Volume) -> Volume:
        bricks = (
            replace(brick, split_brain_count=counts.get((volume.name, brick.name))) if brick.online else brick
            for brick in volume.bricks
        )
        return replace(volume, bricks=tuple(bricks))

    return tuple(with_counts(volume) if volume.name in checked_volumes else volume for volume in volumes)


def connected_peer_names(peers: Sequence[Peer]) -> dict[str, str]:
    """Return the node name, or else the host name, of each connected peer by its UUID."""
    return {peer.uuid: peer.name for peer in peers if peer.state is PeerState.CONNECTED}


def lost_peer_connections(reading: StatusReading, peer_names: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """Return the lost connections among these peers, as pairs of a node and the peer that it has lost."""
    pairs = (
        (node, peer_names[uuid])
        for node in peer_names.values()
        for uuid in reading.disconnected_peers.get(node, ())
        if uuid in peer_names
    )
    return tuple(sorted(pairs))


def reuse_unchanged(old: tuple[Volume, ...], new: tuple[Volume, ...]) -> tuple[Volume, ...]:
    """Return the new volumes, reusing the old object for each unchanged one so that later comparisons are cheap."""
    if new == old:
        return old
    old_by_uuid = {volume.uuid: volume for volume in old}
    return tuple(old_by_uuid[v.uuid] if old_by_uuid.get(v.uuid) == v else v for v in new)


def _mark_lost_nodes_unknown(volume: Volume, unreachable_nodes: Collection[str], refreshing: bool) -> Volume:
    if volume.status is not VolumeStatus.STARTED or not unreachable_nodes:
        return volume

    def mark_unknown(brick: Brick) -> Brick:
        unreachable = brick.online and brick.node in unreachable_nodes
        return replace(brick, online=None, status_pending=refreshing, heal_pending=None) if unreachable else brick

    return replace(volume, bricks=tuple(map(mark_unknown, volume.bricks)))


def _merge_volume(
    volume: Volume,
    peers: Sequence[Peer],
    reading: StatusReading,
    disconnected_uuids: set[str],
    disconnected_hosts: set[str],
) -> Volume:
    if volume.status is not VolumeStatus.STARTED:
        return replace(volume, bricks=tuple(replace(brick, online=False) for brick in volume.bricks))
    report = reading.reports.get(volume.name, StatusReport(volume.name))
    detail = reading.detail_reports.get(volume.name, StatusReport(volume.name))
    bricks = []
    indices: dict[str, HealIndex] = {}
    for brick in volume.bricks:
        disconnected = brick.host_uuid in disconnected_uuids or brick.host in disconnected_hosts
        reported = _find_reported(brick, report.bricks)
        merged = _with_sizes(brick, _find_reported(brick, detail.bricks) if not disconnected else None)
        if disconnected:
            merged = replace(merged, online=_runs_without_glusterd(brick, reading))
        elif reported is not None:
            merged = replace(merged, online=reported.online, port=reported.port, pid=reported.pid)
        elif (sample := reading.node_samples.get(brick.node)) is not None:
            merged = _with_node_sample(brick, sample)
        key = (volume.name, brick.name)
        was_queried = brick.node in reading.brick_processes if disconnected else key in reading.queried_bricks
        if merged.online is None and not was_queried:
            merged = replace(merged, status_pending=True)
        if merged.online is False and not disconnected and key in reading.untracked_bricks:
            merged = replace(merged, has_orphaned_process=True)
        if merged.online:
            if (index := reading.heal_backlog.get(key)) is not None:
                indices[brick.name] = index
            merged = replace(merged, heal_pending=None if index is None else index.entry_count)
        bricks.append(merged)
    previous_indices = {
        name: index
        for (volume_name, name), index in reading.previous_heal_backlog.items()
        if volume_name == volume.name and index
    }
    missing = (
        find_missing_changes(volume, indices, previous_indices)
        if any(index.xattr_markers for index in indices.values())
        else {}
    )
    return replace(
        volume,
        bricks=tuple(
            replace(brick, missing_changes=missing[brick.name]) if brick.name in missing else brick for brick in bricks
        ),
        tasks=_merge_tasks(report, reading.task_progress.get(volume.name)),
        shd_online=_self_heal_daemons(report, peers),
    )


def _runs_without_glusterd(brick: Brick, reading: StatusReading) -> bool | None:
    if not brick.node:
        return False  # the node is not in the profile, so rely on the peer status
    processes = reading.brick_processes.get(brick.node)
    return None if processes is None else processes.is_running(brick.path)


def _with_node_sample(brick: Brick, sample: BrickNodeSample) -> Brick:
    """Return the brick with the status and sizes that were read directly from its node."""
    space = sample.space_by_path.get(brick.path)
    return replace(brick, online=sample.brick_processes.is_running(brick.path), **(vars(space) if space else {}))


def _find_reported(brick: Brick, reported: Sequence[Brick]) -> Brick | None:
    """Find the brick in a report. Match by UUID if both have one, because a peer can have several names."""
    for other in reported:
        if other.path == brick.path and (
            other.host_uuid == brick.host_uuid if other.host_uuid and brick.host_uuid else other.host == brick.host
        ):
            return other
    return None


def _with_sizes(brick: Brick, reported: Brick | None) -> Brick:
    names = ("size", "free", "filesystem", "device", "inodes", "inodes_free")
    return brick if reported is None else replace(brick, **{name: getattr(reported, name) for name in names})


def _merge_tasks(report: StatusReport, progress: Task | None) -> tuple[Task, ...]:
    return tuple(progress if progress and progress.id == task.id else task for task in report.tasks)


def _self_heal_daemons(report: StatusReport, peers: Sequence[Peer]) -> dict[str, bool]:
    nodes = {peer.uuid: peer.name for peer in peers}
    return {
        nodes.get(daemon.host_uuid, daemon.host): daemon.online
        for daemon in report.daemons
        if daemon.kind == SELF_HEAL_DAEMON and daemon.online is not None
    }


@dataclass(frozen=True)
class StatusReading:
    """The latest reading of brick status, sizes, tasks and heal backlogs.

    Attributes:
        read_at: Unix time of `reports`; 0 if never read.
        details_read_at: Unix time of `detail_reports`; 0 if never read.
        reports: The status report of each volume, without sizes.
        detail_reports: The status report of each volume, with sizes.
        task_progress: Each volume's running or just finished task, with the progress per node.
        heal_backlog: Each brick's heal index; None if it could not be read.
        previous_heal_backlog: The `heal_backlog` of the previous reading.
        heal_errors: Why part of the backlog is unknown, by volume.
        brick_processes: The brick processes on each disconnected peer (only its glusterd may be down).
            Empty for an unreachable node.
        untracked_bricks: Bricks that glusterd reports as offline although their processes are running.
        node_samples: Brick status read directly from each node. It is used only until the first report arrives.
        queried_bricks: The bricks that were queried, whether or not a status came back.
        disconnected_peers: The UUIDs of the peers that each node lists as disconnected.
        stopped_heal_daemons: The UUIDs of the peers whose self-heal daemon has stopped.
        working_disks: The node and path of each brick whose disk was seen to work.
        error: Why the latest attempt failed, or "". `hint` says what to do.
        blocking_nodes: The nodes that GlusterFS was waiting for.
        hung_nodes: The nodes of `blocking_nodes` on which only glusterd hangs.
        lock_held_seconds: How long the reading held glusterd's lock; None if unknown.
    """

    read_at: float = 0.0
    details_read_at: float = 0.0
    reports: Mapping[str, StatusReport] = field(default_factory=dict)
    detail_reports: Mapping[str, StatusReport] = field(default_factory=dict)
    task_progress: Mapping[str, Task] = field(default_factory=dict)
    heal_backlog: Mapping[BrickKey, HealIndex | None] = field(default_factory=dict)
    previous_heal_backlog: Mapping[BrickKey, HealIndex | None] = field(default_factory=dict)
    heal_errors: Mapping[str, str] = field(default_factory=dict)
    brick_processes: Mapping[str, BrickProcesses] = field(default_factory=dict)
    versions: Mapping[str, str] = field(default_factory=dict)
    untracked_bricks: frozenset[BrickKey] = frozenset()
    node_samples: Mapping[str, BrickNodeSample] = field(default_factory=dict)
    queried_bricks: frozenset[BrickKey] = frozenset()
    disconnected_peers: Mapping[str, frozenset[str]] = field(default_factory=dict)
    stopped_heal_daemons: frozenset[str] = frozenset()
    working_disks: frozenset[tuple[str, str]] = frozenset()
    error: str = ""
    hint: str = ""
    blocking_nodes: tuple[str, ...] = ()
    hung_nodes: tuple[str, ...] = ()
    lock_held_seconds: float | None = None


def brick_keys(volumes: Iterable[Volume]) -> frozenset[BrickKey]:
    return frozenset((volume.name, brick.name) for volume in volumes for brick in volume.bricks)
