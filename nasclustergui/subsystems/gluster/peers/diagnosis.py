"""Diagnose a rejected peer: find the nodes, volumes and settings whose stored configuration differs. No I/O.

During their handshake, two glusterd daemons compare each volume's version, checksum and quota checksum
(glusterd_compare_friend_volume). The higher version wins; with equal versions and different checksums, they reject each
other. Only the majority can tell which is right, since a rejected node sees all the others as rejected.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.commands.peers import LOCALHOST
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PoolSurvey, VolumeConfig
from nasclustergui.subsystems.gluster.versions import group_by_version


@dataclass(frozen=True)
class SettingDifference:
    """A setting that differs. `nodes_by_value` maps each value to the nodes that have it; "" means missing."""

    key: str
    nodes_by_value: Mapping[str, tuple[str, ...]]


@dataclass(frozen=True)
class VolumeDifference:
    """A volume whose configuration differs between nodes.

    Attributes:
        differing_nodes: The nodes that differ from the majority, or from the largest group if there is no majority.
        missing_on_nodes: The nodes that don't have the volume at all.
        settings: The differing settings, without the internal credentials.
    """

    volume: str
    differing_nodes: tuple[str, ...]
    missing_on_nodes: tuple[str, ...]
    settings: tuple[SettingDifference, ...]


@stored_as(
    nodes_by_version="versions",
    volume_differences="volumes",
    rejected_nodes="rejected",
    agreeing_nodes="agree",
    has_majority="majority",
    node_errors="unread",
)
@dataclass(frozen=True)
class PeerDiagnosis:
    """The result of comparing the configuration of all peers.

    Attributes:
        agreeing_nodes: The largest group of nodes with identical configuration.
        has_majority: Whether that group is more than half of the pool, and so can be assumed correct.
        rejected_nodes: The nodes that others reject, according to the majority if there is one.
        volume_differences: The volumes that differ.
        op_versions, versions: The nodes by operating version and by GlusterFS version.
        node_errors: The nodes that could not be queried, with the reason.
        unseen_peers: For each node, the connected members that it doesn't see as connected.
    """

    agreeing_nodes: tuple[str, ...] = ()
    has_majority: bool = False
    rejected_nodes: tuple[str, ...] = ()
    volume_differences: tuple[VolumeDifference, ...] = ()
    op_versions: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    nodes_by_version: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    node_errors: Mapping[str, str] = field(default_factory=dict)
    unseen_peers: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    nodes_with_unknown_uuid: tuple[str, ...] = ()

    @property
    def has_mixed_versions(self) -> bool:
        return len(self.nodes_by_version) > 1

    @property
    def differing_nodes(self) -> tuple[str, ...]:
        """The nodes on which any volume's configuration differs from the majority's."""
        return tuple(dict.fromkeys(node for volume in self.volume_differences for node in volume.differing_nodes))


def diagnose_peers(survey: PoolSurvey, state: GlusterState) -> PeerDiagnosis:
    ids = {peer.uuid for peer in state.peers}
    members = {node: config for node, config in survey.configs.items() if config.uuid in ids}
    agreeing_nodes = _largest_agreeing_group(members)
    majority = 2 * len(agreeing_nodes) > len(state.peers)
    rejected = _find_rejected(survey, members, agreeing_nodes if majority else ())
    return PeerDiagnosis(
        agreeing_nodes=agreeing_nodes,
        has_majority=majority,
        rejected_nodes=rejected,
        volume_differences=_compare_volumes(members, agreeing_nodes),
        op_versions=_nodes_by_value({node: config.op_version for node, config in members.items()}),
        nodes_by_version=group_by_version({node: config.version for node, config in members.items()}),
        node_errors=dict(survey.node_errors),
        unseen_peers=_find_unseen_peers(survey, members, state, rejected),
        nodes_with_unknown_uuid=tuple(node for node in survey.configs if node not in members),
    )


def _largest_agreeing_group(members: Mapping[str, NodeConfig]) -> tuple[str, ...]:
    groups = group_by_key((config.signature, node) for node, config in members.items())
    largest = max(groups.values(), key=len, default=[])
    return tuple(largest)


def _find_rejected(survey: PoolSurvey, members: Mapping[str, NodeConfig], voters: tuple[str, ...]) -> tuple[str, ...]:
    """Return the nodes rejected by more than half of the other `voters`, or by any node if there are no voters."""
    rejected = []
    for node, config in members.items():
        differs = bool(voters) and config.signature != members[voters[0]].signature
        other_voters = [
            other for other in (voters or survey.peer_lists) if other != node and other in survey.peer_lists
        ]
        rejections = sum(_rejects(survey.peer_lists[other], config.uuid, differs) for other in other_voters)
        if rejections and (not voters or 2 * rejections > len(other_voters)):
            rejected.append(node)
    return tuple(rejected)


def _rejects(peer_list: tuple[Peer, ...], uuid: str, differs: bool) -> bool:
    """Return whether this peer list rejects the peer.

    A one-sided rejection leaves a peer half accepted. A joining peer is half accepted too, but doesn't differ.
    """
    states = {PeerState.REJECTED, PeerState.HALF_ACCEPTED} if differs else {PeerState.REJECTED}
    return any(peer.uuid == uuid and peer.state in states for peer in peer_list)


def _compare_volumes(
    members: Mapping[str, NodeConfig], agreeing_nodes: tuple[str, ...]
) -> tuple[VolumeDifference, ...]:
    names = sorted({name for config in members.values() for name in config.volumes})
    differences = (
        _compare_volume(name, {n: member.volumes.get(name) for n, member in members.items()}, agreeing_nodes)
        for name in names
    )
    return tuple(difference for difference in differences if difference is not None)


def _compare_volume(
    name: str, configs: Mapping[str, VolumeConfig | None], agreeing_nodes: tuple[str, ...]
) -> VolumeDifference | None:
    reference = configs[agreeing_nodes[0]]
    differing = tuple(node for node, config in configs.items() if _signature(config) != _signature(reference))
    if not differing:
        return None
    missing = tuple(node for node in (*agreeing_nodes, *differing) if configs[node] is None)
    stored = {node: config.settings for node, config in configs.items() if config is not None}
    keys = sorted({key for lines in stored.values() for key in lines})
    values = {key: _nodes_by_value({node: lines.get(key, "") for node, lines in stored.items()}) for key in keys}
    return VolumeDifference(
        name,
        differing,
        missing,
        tuple(
            SettingDifference(key, nodes_by_value) for key, nodes_by_value in values.items() if len(nodes_by_value) > 1
        ),
    )


def _signature(config: VolumeConfig | None) -> tuple[str, ...]:
    return config.signature if config is not None else ()


def _nodes_by_value(values: Mapping[str, str]) -> dict[str, tuple[str, ...]]:
    """Group the nodes by value."""
    groups = group_by_key((value, node) for node, value in values.items())
    return {value: tuple(nodes) for value, nodes in groups.items()}


def _find_unseen_peers(
    survey: PoolSurvey, members: Mapping[str, NodeConfig], state: GlusterState, rejected: tuple[str, ...]
) -> dict[str, tuple[str, ...]]:
    """Return, for each node, the pool's connected peers that it doesn't see as connected."""
    connected = [peer for peer in state.peers if peer.state is PeerState.CONNECTED and peer.node not in rejected]
    names = {peer.uuid: peer.name for peer in connected}
    unseen = {}
    for node, peer_list in ((node, survey.peer_lists[node]) for node in members if node in survey.peer_lists):
        visible = {peer.uuid for peer in peer_list if peer.state is PeerState.CONNECTED or LOCALHOST in peer.hostnames}
        if missing := tuple(name for uuid, name in names.items() if uuid not in visible):
            unseen[node] = missing
    return unseen
