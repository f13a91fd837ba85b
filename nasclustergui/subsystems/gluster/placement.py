"""Brick placement for new volumes: directories, host names, and the assignment of disks to sets."""

from collections import Counter
from collections.abc import Sequence

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer


def pool_host_name(state: GlusterState, node: str, volume: str = "") -> str:
    """Return the host name for a node's new brick. Raises InvalidInput (field "host") if it is not a peer."""
    peer = next((peer for peer in state.peers if peer.node == node), None)
    if peer is None:
        raise InvalidInput(_("{host} is not a member of the pool.").format(host=node), field="host")
    return preferred_host_name(peer, state, volume)


def preferred_host_name(peer: Peer, state: GlusterState, volume: str = "") -> str:
    """Return the name of a peer that clients are most likely to resolve, since they connect to bricks by name.

    That is the name of its bricks in this volume, or else in any. If it has no bricks, or bricks under several names,
    it is an address if most other bricks are named by address.
    """
    everywhere = [brick for other in state.volumes for brick in other.bricks]
    candidates = _host_names(peer, _bricks_of(state, volume)) or _host_names(peer, everywhere) or peer.hostnames
    if not everywhere:
        return candidates[0]
    by_address = names_bricks_by_address(state, volume)
    return next((name for name in candidates if is_ip_address(name) == by_address), candidates[0])


def names_bricks_by_address(state: GlusterState, volume: str = "") -> bool:
    """Return whether most bricks of the volume, or else of the pool, are named by address."""
    bricks = _bricks_of(state, volume) or [brick for other in state.volumes for brick in other.bricks]
    return 2 * sum(is_ip_address(brick.host) for brick in bricks) > len(bricks)


def resolve_host(state: GlusterState, host: str, volume: str = "") -> str:
    """Return the host name for a new brick whose host the user has typed.

    A node's name in the profile is always translated. Any other name of a peer may select a network, so it is kept
    unless the volume already has bricks on that peer.
    """
    peer = state.peer_of_host(host) or next((peer for peer in state.peers if peer.node == host), None)
    if peer is None:
        return host
    is_chosen_name = host != peer.node and not _host_names(peer, _bricks_of(state, volume))
    return host if is_chosen_name else preferred_host_name(peer, state, volume)


def _bricks_of(state: GlusterState, volume_name: str) -> Sequence[Brick]:
    volume = state.volume(volume_name)
    return volume.bricks if volume else ()


def _host_names(peer: Peer, bricks: Sequence[Brick]) -> list[str]:
    """Return the names under which the peer has these bricks."""
    return [brick.host for brick in bricks if brick.host_uuid == peer.uuid or brick.host in peer.hostnames]


def brick_on_disk(disk: Disk, volume: str, state: GlusterState) -> BrickSpec:
    """Return a brick on the disk, in a directory named after the volume. The mount point itself is never used."""
    return BrickSpec(
        host=pool_host_name(state, disk.node, volume),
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
