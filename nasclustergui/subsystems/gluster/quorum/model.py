"""The quorum status of a volume, now and after one more failure. The rules are in `quorum_rules` and `safety`."""

from dataclasses import dataclass, replace

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, PeerState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.quorum_rules import (
    Access,
    brick_set_access,
    has_server_quorum_enabled,
    peers_needed_for_quorum,
)
from nasclustergui.subsystems.gluster.safety import BrickSetImpact, VolumeImpact, node_ids, node_loss_impact

QUORUM_TYPE_OPTION = "cluster.quorum-type"
QUORUM_COUNT_OPTION = "cluster.quorum-count"
SERVER_QUORUM_OPTION = "cluster.server-quorum-type"
QUORUM_RATIO_OPTION = "cluster.server-quorum-ratio"


@stored_as(heal_pending="pending", needed_if_first_brick_up="needed_with_first", bricks_needed="needed", up_count="up")
@dataclass(frozen=True)
class BrickSetQuorum:
    """The current quorum status of one set.

    Attributes:
        number: Starts at 1.
        bricks: In `volume info` order. The arbiter, if any, is last.
        up_count: The number of bricks that are online or whose status is unknown.
        unknown_count: The number of bricks whose status is unknown.
        bricks_needed: The number of bricks that must be online for writes.
        needed_if_first_brick_up: The same, if the first brick is among them.
        access: What clients can do.
        unhealed_file_access: What clients can do with files that are pending heal.
        heal_pending: The number of entries pending heal, None if unknown.
    """

    number: int
    bricks: tuple[Brick, ...]
    up_count: int
    unknown_count: int
    bricks_needed: int
    needed_if_first_brick_up: int
    access: Access
    unhealed_file_access: Access
    heal_pending: int | None
    is_uncertain: bool = False  # whether `access` depends on bricks of a started volume whose status is unknown


@dataclass(frozen=True)
class SimulatedLoss:
    """The effect of losing one more node or brick.

    Attributes:
        name: The name of the node or brick.
        impact: The impact on the volume.
        already_down: Whether it is already offline.
        parent_node: The node that holds the brick, "" if this entry is a node.
    """

    name: str
    impact: VolumeImpact
    already_down: bool = False
    parent_node: str = ""

    @property
    def is_brick(self) -> bool:
        """Whether a single brick is lost, rather than a whole node."""
        return bool(self.parent_node)


@stored_as(connected_count="connected", peer_count="peers")
@dataclass(frozen=True)
class ServerQuorum:
    """The server quorum status of a volume. Peers without bricks count too.

    `ratio` is the configured percentage, or "" for the default of 51.
    """

    enforced: bool  # Whether server quorum is enabled for the volume.
    ratio: str
    peer_count: int
    connected_count: int
    needed: int  # The number of connected peers that quorum requires.

    @property
    def spare_peers(self) -> int:
        """The number of peers that can still fail. Negative if quorum is lost."""
        return self.connected_count - self.needed


@dataclass(frozen=True)
class QuorumStatus:
    volume: str
    current_impact: VolumeImpact
    sets: tuple[BrickSetQuorum, ...]
    simulated_losses: tuple[SimulatedLoss, ...]
    server_quorum: ServerQuorum


def quorum_status(volume: Volume, state: GlusterState) -> QuorumStatus:
    """Compute the quorum status of a volume. A stopped volume is treated as started, with all bricks online."""
    is_started = volume.status is VolumeStatus.STARTED
    if not is_started:
        bricks = tuple(replace(brick, online=None) for brick in volume.bricks)
        volume = replace(volume, status=VolumeStatus.STARTED, bricks=bricks)
    single_volume_state = replace(state, volumes=(volume,))
    current = _volume_impact(single_volume_state)
    sets = tuple(_brick_set_quorum(volume, set_impact, is_started=is_started) for set_impact in current.sets)
    return QuorumStatus(
        volume=volume.name,
        current_impact=current,
        sets=sets,
        simulated_losses=_simulate_losses(volume, single_volume_state),
        server_quorum=server_quorum_status(volume, state),
    )


def server_quorum_status(volume: Volume, state: GlusterState) -> ServerQuorum:
    needed = peers_needed_for_quorum(len(state.peers), volume.options)
    connected = sum(peer.connected for peer in state.peers)
    ratio = volume.options.get(QUORUM_RATIO_OPTION, "").rstrip("%")
    return ServerQuorum(
        enforced=has_server_quorum_enabled(volume),
        ratio=ratio,
        peer_count=len(state.peers),
        connected_count=connected,
        needed=needed,
    )


def describe_rule(volume: Volume, brick_set: tuple[Brick, ...]) -> str:
    n = len(brick_set)
    first = brick_set[0].node_or_host
    match volume.type:
        case VolumeType.DISTRIBUTE:
            return _("These files are on a single brick and are unavailable without it.")
        case VolumeType.DISPERSE:
            return _describe_disperse_rule(volume)
    kind = effective_quorum_type(volume)
    if volume.thin_arbiter and kind == "none":
        text = _(
            "One of the two bricks is enough while the thin arbiter {location} is reachable, because it records "
            "which replica is up to date. GlusterFS does not report whether it is running."
        )
        return text.format(location=volume.thin_arbiter)
    text = _("Any one brick is enough, so both sides of a network partition keep accepting writes.")
    if kind == "fixed":
        text = _("{required} of {n} bricks must be online.").format(required=fixed_quorum_count(volume), n=n)
    elif kind == "auto" and n % 2 == 0:
        text = ngettext(
            "{half} of {n} bricks is enough if it is the first one ({first}); otherwise {majority} are needed.",
            (
                "{half} of {n} bricks are enough if the first one ({first}) is among them; "
                "otherwise {majority} are needed."
            ),
            n // 2,
        )
        text = text.format(half=n // 2, n=n, first=first, majority=n // 2 + 1)
    elif kind == "auto":
        text = _("A majority, {required} of {n} bricks, must be online.").format(required=n // 2 + 1, n=n)
    if volume.arbiter:
        text += " " + _("One of them must be a data brick: the arbiter alone is not enough.")
    return text


def _describe_disperse_rule(volume: Volume) -> str:
    required = volume.disperse - volume.redundancy
    text = _("{required} of {n} bricks must be online.").format(required=required, n=volume.disperse)
    writes = _bricks_needed(volume, volume.disperse, with_first=True)
    if writes > required:
        text += " " + _(
            "Writes need {required} bricks online. With fewer, writes fail but may have been partially applied."
        ).format(required=writes)
    return text


def effective_quorum_type(volume: Volume) -> str:
    """Return "auto", "fixed" or "none".

    With three or more replicas the default is auto, whatever `volume get` shows.
    """
    return volume.options.get(QUORUM_TYPE_OPTION, "auto" if volume.replica > 2 else "none")


def fixed_quorum_count(volume: Volume) -> int:
    """Return the number of bricks that "fixed" requires. Without a count it is one (observed with three replicas)."""
    text = volume.options.get(QUORUM_COUNT_OPTION, "")
    return int(text) if text.isdigit() and int(text) else 1


def allows_split_brain(volume: Volume) -> bool:
    """Return whether both sides of a network partition could accept writes."""
    kind = effective_quorum_type(volume)
    if volume.thin_arbiter and kind == "none":
        return False
    return kind == "none" or (kind == "fixed" and fixed_quorum_count(volume) <= volume.replica // 2)


def _brick_set_quorum(volume: Volume, set_impact: BrickSetImpact, *, is_started: bool) -> BrickSetQuorum:
    brick_set = volume.brick_sets[set_impact.number - 1]
    confirmed_access = brick_set_access(volume, [brick.online is True for brick in brick_set])
    return BrickSetQuorum(
        number=set_impact.number,
        bricks=brick_set,
        up_count=set_impact.up_count,
        unknown_count=sum(brick.online is None for brick in brick_set),
        bricks_needed=_bricks_needed(volume, len(brick_set), with_first=False),
        needed_if_first_brick_up=_bricks_needed(volume, len(brick_set), with_first=True),
        access=set_impact.access,
        unhealed_file_access=set_impact.unhealed_file_access,
        heal_pending=set_impact.heal_pending,
        is_uncertain=is_started and confirmed_access < set_impact.access,
    )


def _bricks_needed(volume: Volume, set_size: int, *, with_first: bool) -> int:
    """Return the minimum number of online bricks for writes, with or without the first brick among them."""
    first_online = 0 if with_first else 1
    for online_count in range(1, set_size + 1 - first_online):
        up = [first_online <= index < online_count + first_online for index in range(set_size)]
        if brick_set_access(volume, up) is Access.FULL:
            return online_count
    return set_size


def _simulate_losses(volume: Volume, state: GlusterState) -> tuple[SimulatedLoss, ...]:
    """Simulate the loss of each node that has bricks, or of every peer if server quorum is enabled.

    On a node with several bricks, the loss of each single brick is simulated too.
    """
    bricks_by_peer = group_by_key(zip(node_ids(volume.bricks), volume.bricks, strict=True))
    peers = {peer.uuid: peer for peer in state.peers}
    losses = list[SimulatedLoss]()
    for peer_id in dict.fromkeys([*bricks_by_peer, *(peers if has_server_quorum_enabled(volume) else ())]):
        peer = peers.get(peer_id)
        bricks = bricks_by_peer.get(peer_id, [])
        name = peer.name if peer is not None else bricks[0].node_or_host
        disconnected = peer is not None and peer.state is PeerState.DISCONNECTED
        down = bool(bricks) and all(brick.online is False for brick in bricks)
        losses.append(
            SimulatedLoss(name, _volume_impact(state, frozenset({peer_id})), already_down=disconnected or down)
        )
        for failed_brick in bricks if len(bricks) > 1 else ():
            remaining = tuple(
                replace(brick, online=False) if brick is failed_brick else brick for brick in volume.bricks
            )
            reduced_state = replace(state, volumes=(replace(volume, bricks=remaining),))
            losses.append(
                SimulatedLoss(
                    failed_brick.name,
                    _volume_impact(reduced_state),
                    already_down=failed_brick.online is False,
                    parent_node=name,
                )
            )
    if volume.thin_arbiter:  # without the thin arbiter's vote, both replicas are needed
        without_arbiter = replace(volume, thin_arbiter_online=False)
        name = _("{location} (thin arbiter)").format(location=volume.thin_arbiter)
        losses.append(SimulatedLoss(name, _volume_impact(replace(state, volumes=(without_arbiter,)))))
    return tuple(losses)


def _volume_impact(state: GlusterState, lost_peers: frozenset[str] = frozenset()) -> VolumeImpact:
    (volume_impact,) = node_loss_impact(state, lost_peers).volumes
    return volume_impact
