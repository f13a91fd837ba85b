"""Fault tolerance: what becomes unavailable, per set and per volume, when nodes fail.

The quorum rules are in `quorum_rules`.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import combinations

from nasclustergui.core.impact import minimal_sets, quorum_breaking_sets
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    MissingChanges,
    Peer,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.quorum_rules import (
    Access,
    brick_set_access,
    has_server_quorum_enabled,
    peers_needed_for_quorum,
)


class Availability(StrEnum):
    FULL = "full"
    READ = "read"  # all sets are readable, but some are not writable
    PARTIAL = "partial"  # some sets are inaccessible; `ls` silently omits their files
    NONE = "none"


@dataclass(frozen=True)
class BrickSetImpact:
    """The effect of a failure on one set.

    Attributes:
        number: The set's number, starting at 1.
        up_count: How many of its bricks would be online.
        brick_count: How many bricks it has.
        access: Client access to fully healed files.
        unhealed_file_access: Client access to files pending heal, counting only trusted, up-to-date bricks.
        heal_pending: The number of entries pending heal, or None if unknown.
        needs_suspect_bricks: Whether suspect bricks are what limits `unhealed_file_access`.
    """

    number: int
    up_count: int
    brick_count: int
    access: Access
    unhealed_file_access: Access
    heal_pending: int | None
    needs_suspect_bricks: bool = False


@stored_as(availability="reach", lost_fraction="lost_share")
@dataclass(frozen=True)
class VolumeImpact:
    """The effect of a failure on a started volume. `lost_fraction` is the fraction of its sets that is inaccessible."""

    volume: str
    availability: Availability
    lost_fraction: float
    sets: tuple[BrickSetImpact, ...]
    server_quorum_lost: bool = False

    @property
    def loses_unhealed_files(self) -> bool:
        """Whether files pending heal would be inaccessible even though their set is accessible."""
        return any(brick_set.access > brick_set.unhealed_file_access for brick_set in self.sets)


@dataclass(frozen=True)
class PoolImpact:
    """The effect of losing the nodes in `failed_nodes`, in addition to what is already offline."""

    failed_nodes: frozenset[str]
    volumes: tuple[VolumeImpact, ...]

    @property
    def worst_availability(self) -> Availability:
        order = list(Availability)
        return max((volume.availability for volume in self.volumes), key=order.index, default=Availability.FULL)


def volumes_needing_nodes(state: GlusterState, nodes: Collection[str]) -> list[str]:
    """Return the volumes that clients can't fully use while the bricks on these nodes are offline."""
    return [
        impact.volume
        for impact in node_loss_impact(state, nodes).volumes
        if impact.availability is not Availability.FULL or impact.loses_unhealed_files
    ]


def node_loss_impact(state: GlusterState, failed_nodes: Collection[str]) -> PoolImpact:
    """Return the client access that would remain without these nodes.

    Nodes are given by peer UUID, node name or, if not in the profile, host name. Bricks with unknown status count as
    online.
    """
    failed_peers = [peer for peer in state.peers if peer.uuid in failed_nodes or peer.name in failed_nodes]
    failed_ids = frozenset(failed_nodes) | {
        name for peer in failed_peers for name in (peer.uuid, peer.node, *peer.hostnames) if name
    }
    connected = sum(peer.connected and peer not in failed_peers for peer in state.peers)
    started = [volume for volume in state.volumes if volume.status is VolumeStatus.STARTED]
    return PoolImpact(
        frozenset(failed_nodes),
        tuple(_volume_impact(volume, failed_ids, len(state.peers), connected) for volume in started),
    )


def worst_availability(volume: Volume, failed_node_count: int) -> Availability:
    """Return the worst availability after any `failed_node_count` nodes fail, assuming that all bricks are online.

    Sets share no files and depend only on their own nodes, so each is evaluated separately.
    """
    availability = Availability.FULL
    for brick_set in volume.brick_sets:
        brick_nodes = node_ids(brick_set)
        nodes = sorted(set(brick_nodes))
        for failed in combinations(nodes, min(failed_node_count, len(nodes))):
            access = brick_set_access(volume, [node not in failed for node in brick_nodes])
            if access is Access.NONE:
                return Availability.NONE if len(volume.brick_sets) == 1 else Availability.PARTIAL
            if access is Access.READ:
                availability = Availability.READ
    return availability


def tolerated_failures(volume: Volume, set_index: int, peers: Sequence[Peer] = ()) -> int:
    """Return how many more node failures a set is guaranteed to tolerate; 0 if it is already unavailable.

    The set's index starts at 0. The overall status, the storage page and the quorum panel all use this figure. The
    worst failure is that of the node with the most bricks in the set. Among equals it is the first one, because the
    first brick breaks ties and the arbiter comes last.
    """
    brick_set = volume.brick_sets[set_index]
    brick_nodes = node_ids(brick_set)
    up = [brick.online is not False and not brick.suspicion for brick in brick_set]
    losses = -1
    while any(up) and brick_set_access(volume, up) is Access.FULL:
        losses += 1
        remaining = [node for node, is_up in zip(brick_nodes, up, strict=True) if is_up]
        worst = max(remaining, key=remaining.count)
        up = [is_up and node != worst for node, is_up in zip(brick_nodes, up, strict=True)]
    if has_server_quorum_enabled(volume) and peers:
        losses = min(
            losses, sum(peer.connected for peer in peers) - peers_needed_for_quorum(len(peers), volume.options)
        )
    return max(losses, 0)


def outage_node_combinations(state: GlusterState, losses: int) -> Iterator[frozenset[str]]:
    """Yield the combinations of at most `losses` nodes whose failure makes files inaccessible.

    This feeds the cluster-wide failure diagrams. A set depends only on its own nodes, so no others are tried.
    """
    connected = [peer.name for peer in state.peers if peer.connected]
    for volume in (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED):
        for number, brick_set in enumerate(volume.brick_sets, 1):
            brick_nodes = {brick.node_or_host for brick in brick_set if brick.online is not False}
            brick_nodes |= {volume.thin_arbiter_node} - {""}
            minimal: list[frozenset[str]] = []
            for failed in (
                frozenset(nodes) for n in range(1, losses + 1) for nodes in combinations(sorted(brick_nodes), n)
            ):
                if not any(subset <= failed for subset in minimal):
                    set_impact = _set_impact(volume, number, brick_set, failed, lost_quorum=False)
                    if min(set_impact.access, set_impact.unhealed_file_access) is not Access.FULL:
                        minimal.append(failed)
            yield from minimal
        if has_server_quorum_enabled(volume):
            yield from quorum_breaking_sets(
                connected, len(connected) - peers_needed_for_quorum(len(state.peers), volume.options), losses
            )


def minimal_outage_node_sets(volume: Volume) -> tuple[frozenset[str], ...]:
    """Return the smallest combinations of one or two nodes whose failure makes files inaccessible.

    The volume is assumed to be fully online and healed.
    """
    bricks = tuple(
        replace(brick, online=None, heal_pending=None, missing_changes=None, suspicion=None) for brick in volume.bricks
    )
    return minimal_sets(
        outage_node_combinations(GlusterState((replace(volume, status=VolumeStatus.STARTED, bricks=bricks),)), losses=2)
    )


def node_ids(bricks: Sequence[Brick]) -> tuple[str, ...]:
    """Return a node identifier for each brick.

    This is the peer UUID, because a host can have several names. A planned brick has none, so its node name is used.
    """
    ids = {name: brick.host_uuid for brick in bricks if brick.host_uuid for name in (brick.host, brick.node) if name}
    return tuple(
        brick.host_uuid or ids.get(brick.node) or ids.get(brick.host) or brick.node_or_host for brick in bricks
    )


def _volume_impact(volume: Volume, failed_ids: frozenset[str], peer_count: int, connected_count: int) -> VolumeImpact:
    lost_quorum = (
        has_server_quorum_enabled(volume)
        and bool(peer_count)
        and connected_count < peers_needed_for_quorum(peer_count, volume.options)
    )
    sets = tuple(
        _set_impact(volume, number=n, brick_set=group, failed_ids=failed_ids, lost_quorum=lost_quorum)
        for n, group in enumerate(volume.brick_sets, 1)
    )
    unavailable = sum(brick_set.access is Access.NONE for brick_set in sets)
    if unavailable:
        availability = Availability.NONE if unavailable == len(sets) else Availability.PARTIAL
    else:
        availability = (
            Availability.READ if any(brick_set.access is Access.READ for brick_set in sets) else Availability.FULL
        )
    return VolumeImpact(
        volume=volume.name,
        availability=availability,
        lost_fraction=unavailable / len(sets) if sets else 0.0,
        sets=sets,
        server_quorum_lost=lost_quorum,
    )


def _set_impact(
    volume: Volume, number: int, brick_set: tuple[Brick, ...], failed_ids: frozenset[str], lost_quorum: bool
) -> BrickSetImpact:
    """Evaluate one set. Without server quorum, glusterd stops the volume's bricks on all remaining nodes."""
    if volume.thin_arbiter_node in failed_ids:
        volume = replace(volume, thin_arbiter_online=False)
    up = [
        brick.online is not False and not _is_on_failed_node(brick, failed_ids) and not lost_quorum
        for brick in brick_set
    ]
    counts = [brick.heal_pending for brick in brick_set if brick.heal_pending is not None]
    unhealed_access = _unhealed_access(volume, brick_set, up)
    trusted_access = _trusted_access(volume, brick_set, up)
    return BrickSetImpact(
        number=number,
        up_count=sum(up),
        brick_count=len(brick_set),
        access=brick_set_access(volume, up),
        unhealed_file_access=min(unhealed_access, trusted_access),
        needs_suspect_bricks=trusted_access < unhealed_access,
        heal_pending=max(counts) if counts else None,
    )


def _trusted_access(volume: Volume, brick_set: Sequence[Brick], up: Sequence[bool]) -> Access:
    """Return the client access if the suspect bricks were missing."""
    if not any(brick.suspicion for brick in brick_set):
        return Access.FULL
    trusted = [is_up and not brick.suspicion for is_up, brick in zip(up, brick_set, strict=True)]
    return _unhealed_access(volume, brick_set, trusted)


def _unhealed_access(volume: Volume, brick_set: Sequence[Brick], up: Sequence[bool]) -> Access:
    """Return the client access to files pending heal.

    Directory entries need a quorum of up-to-date bricks. Even if the quorum setting requires fewer, one good brick next
    to one with outdated entries makes deleted files reappear. For file contents, one good replica is enough.
    """
    online_and_current = [
        is_up and is_current for is_up, is_current in zip(up, up_to_date_bricks(volume, brick_set), strict=True)
    ]
    access = brick_set_access(volume, online_and_current)
    # If only the counts are known, an outdated brick may be missing the worst kind of change.
    bricks_missing_entries = sum(
        is_up and not is_current and brick.missing_changes in (MissingChanges.ENTRY, None)
        for is_up, is_current, brick in zip(up, online_and_current, brick_set, strict=True)
    )
    if (
        bricks_missing_entries
        and bricks_missing_entries >= sum(online_and_current)
        and not _has_auto_quorum(volume, online_and_current)
    ):
        return Access.NONE
    if (
        access is Access.FULL
        or volume.type is VolumeType.DISPERSE
        or any(brick.missing_changes is MissingChanges.ENTRY for brick in brick_set)
    ):
        return access
    has_changelog = any(brick.missing_changes is not None for brick in brick_set)
    has_good_data = any(
        is_current and not brick.arbiter for is_current, brick in zip(online_and_current, brick_set, strict=True)
    )
    return brick_set_access(volume, up) if has_changelog and has_good_data else access


def _has_auto_quorum(volume: Volume, online_and_current: Sequence[bool]) -> bool:
    """Return whether the online, up-to-date bricks have quorum under the "auto" quorum type."""
    return (
        brick_set_access(replace(volume, options={"cluster.quorum-type": "auto"}), online_and_current)
        is not Access.NONE
    )


def up_to_date_bricks(volume: Volume, brick_set: Sequence[Brick]) -> list[bool]:
    """Return, for each brick, whether it has the latest version of every entry pending heal.

    The changelog attributes decide where available. Otherwise the good bricks are those whose index lists all entries.
    If all replicas list entries, they blame each other and none is complete. Dispersed bricks, however, all list the
    files that are being written.
    """
    if any(brick.missing_changes is not None for brick in brick_set):
        return [brick.missing_changes is MissingChanges.NOTHING for brick in brick_set]
    counts = [brick.heal_pending or 0 for brick in brick_set]
    lists_all_entries = [count == max(counts) for count in counts]
    all_blamed = max(counts) > 0 and all(lists_all_entries) and volume.type is not VolumeType.DISPERSE
    return [not all_blamed] * len(brick_set) if all(lists_all_entries) else lists_all_entries


def _is_on_failed_node(brick: Brick, failed_ids: frozenset[str]) -> bool:
    return brick.host_uuid in failed_ids or brick.node_or_host in failed_ids
