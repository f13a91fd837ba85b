"""Brick placement for new volumes: directories, host names, and the assignment of disks to sets."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import GlusterState, Peer


def pool_host_name(state: GlusterState, node: str) -> str:
    """Return a node's host name in the pool. Raises InvalidInput (field "host") if it is not a peer."""
    peer = next((peer for peer in state.peers if peer.node == node), None)
    if peer is None:
        raise InvalidInput(_("{host} is not a member of the pool.").format(host=node), field="host")
    return preferred_host_name(peer, state)


def preferred_host_name(peer: Peer, state: GlusterState) -> str:
    """Return the name to use for a peer, preferring the one that its existing bricks use."""
    for name in peer.hostnames:
        if any(brick.host == name for volume in state.volumes for brick in volume.bricks):
            return name
    brick_hosts = (brick.host for volume in state.volumes for brick in volume.bricks if brick.host_uuid == peer.uuid)
    return next(brick_hosts, peer.hostnames[0])


def resolve_host(state: GlusterState, host: str) -> str:
    """Resolve a host typed by the user, translating a node name from the profile to its host name in the pool."""
    if any(host in peer.hostnames for peer in state.peers):
        return host
    return pool_host_name(state, host) if any(host == peer.node for peer in state.peers) else host


def brick_on_disk(disk: Disk, volume: str, state: GlusterState) -> BrickSpec:
    """Return a brick on the disk, in a directory named after the volume. The mount point itself is never used."""
    return BrickSpec(
        host=pool_host_name(state, disk.node),
        path=disk.path_of(volume),
        node=disk.node,
        rack=disk.rack,
        mount_point=disk.mount or disk.planned_mount,
        size=disk.size,
        free=disk.free,
    )


def arrange_disks(disks: Sequence[Disk], set_size: int, sets: int = 0) -> tuple[tuple[Disk, ...], ...]:
    """Assign disks to `sets` sets, or to as many as possible if it is 0.

    Each set is spread over racks first, then over nodes, and then matched by size. Only usable disks without bricks are
    used. A preferred disk is passed over if a later set could not be formed without it. Fewer sets are returned if
    there are not enough nodes.
    """
    unassigned = sorted(
        (disk for disk in disks if disk.usable and disk.mount and not disk.used_by_volumes),
        key=lambda disk: (-disk.free, disk.key),
    )
    arranged: list[tuple[Disk, ...]] = []
    set_count = sets or len(unassigned) // set_size
    while _spare_disk_count(unassigned, set_size, set_count) < 0:
        set_count -= 1
    for later_sets in reversed(range(set_count)):
        disks_per_node = Counter(disk.node for disk_set in arranged for disk in disk_set)
        chosen = _choose_set(unassigned, set_size, disks_per_node, later_sets)
        arranged.append(tuple(chosen))
        unassigned = [disk for disk in unassigned if disk not in chosen]
    return tuple(arranged)


def _spare_disk_count(disks: Sequence[Disk], set_size: int, sets: int) -> int:
    """Return how many more disks are eligible than these sets need. A node contributes at most one disk per set."""
    counts = Counter(disk.node for disk in disks)
    return sum(min(count, sets) for count in counts.values()) - sets * set_size


def _choose_set(
    unassigned: Sequence[Disk], set_size: int, disks_per_node: dict[str, int], later_sets: int
) -> list[Disk]:
    """Choose the disks of one set, leaving enough for `later_sets` more."""
    unassigned_per_node = Counter(disk.node for disk in unassigned)
    scarce_nodes = {node for node, count in unassigned_per_node.items() if count <= later_sets}
    spare_count = _spare_disk_count(unassigned, set_size, later_sets)
    chosen: list[Disk] = []
    while len(chosen) < set_size:
        nodes = {disk.node for disk in chosen}
        racks = {disk.rack for disk in chosen}
        candidates = [disk for disk in unassigned if disk.node not in nodes]
        if len(nodes & scarce_nodes) == spare_count:
            candidates = [disk for disk in candidates if disk.node not in scarce_nodes]
        chosen.append(
            min(
                candidates,
                key=lambda disk: (
                    bool(disk.rack) and disk.rack in racks,
                    disks_per_node.get(disk.node, 0),
                    -disk.free,
                    disk.key,
                ),
            )
        )
    return chosen
