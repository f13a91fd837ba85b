"""GlusterFS's part of the storage report. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.disks.inventory import ClusterDisk
from nasclustergui.cluster.nodes.machine.health import components_on_disk, machine_facts_by_node
from nasclustergui.cluster.storage.model import DiskUse, SpaceBreakdown, StorageVolume, VolumeKind
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import volume_path
from nasclustergui.core.share_volume import GlusterShareVolume
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.gluster.brick_badge import brick_badge
from nasclustergui.subsystems.gluster.labels import used_fraction, volume_badge, volume_type_label
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.space import combined_space
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.theme.states import DisplayState


def gluster_volumes(state: ClusterState) -> Iterator[StorageVolume]:
    gluster = state.state_of(GLUSTER)
    if gluster is None:
        return
    shares = state.state_of(SHARE)
    is_stale = _is_stale(state)
    for volume in gluster.volumes:
        size = volume.usable_bytes
        free = volume.available_bytes
        its_shares = shares.shares_on(GlusterShareVolume(volume.name)) if shares else ()
        yield StorageVolume(
            name=volume.name,
            kind=VolumeKind.GLUSTER,
            status=(DisplayState.STALE, _("Stale")) if is_stale else volume_badge(volume, gluster.peers),
            layout=volume_type_label(volume),
            size=size,
            used=None if size is None or free is None else size - free,
            shares=tuple(share.name for share in its_shares),
            object_path=volume_path(volume.name),
            open_action_id=f"gluster.open:{volume.name}",
            is_stale=is_stale,
        )


def gluster_disk_uses(state: ClusterState, disks: Sequence[ClusterDisk]) -> Iterator[DiskUse]:
    is_stale = _is_stale(state)
    for disk, volume, brick in _bricks_on_disks(state, disks):
        badge = brick_badge(brick, started=volume.status is VolumeStatus.STARTED)
        status = (DisplayState.STALE, _("Stale")) if is_stale else badge
        yield DiskUse(disk.node, disk.device.path, (volume.name,), status, used_fraction(brick.size, brick.free))


def gluster_space(state: ClusterState, disks: Sequence[ClusterDisk]) -> SpaceBreakdown | None:
    """Return None if no volume is started, since the others report no sizes."""
    volumes = [volume for volume in _volumes(state) if volume.status is VolumeStatus.STARTED]
    if not volumes:
        return None
    is_stale = _is_stale(state)
    totals = combined_space(volumes)
    if totals is None or any(volume.usable_bytes is None for volume in volumes):
        return SpaceBreakdown(VolumeKind.GLUSTER, is_stale=is_stale)
    usable, free = totals
    bricks = [brick for volume in volumes for brick in volume.bricks]
    if any(brick.size is None for brick in bricks):
        return SpaceBreakdown(VolumeKind.GLUSTER, used=usable - free, free=free, is_stale=is_stale)
    formatted = _file_system_bytes(bricks)
    reserve = _bytes_outside_file_systems(state, disks)
    return SpaceBreakdown(
        VolumeKind.GLUSTER,
        raw=formatted + reserve,
        redundancy=max(0, formatted - usable),
        reserve=reserve,
        used=usable - free,
        free=free,
        is_stale=is_stale,
    )


def _volumes(state: ClusterState) -> Sequence[Volume]:
    gluster = state.state_of(GLUSTER)
    return gluster.volumes if gluster else ()


def _is_stale(state: ClusterState) -> bool:
    gluster = state.fresh_state_of(GLUSTER)
    return gluster is None or bool(gluster.status_error)


def _bricks_on_disks(state: ClusterState, disks: Sequence[ClusterDisk]) -> Iterator[tuple[ClusterDisk, Volume, Brick]]:
    bricks = {(brick.node, brick.path): (volume, brick) for volume in _volumes(state) for brick in volume.bricks}
    facts = machine_facts_by_node(state)
    for disk in disks:
        for component in components_on_disk(state, disk.node, facts.get(disk.node), disk.device.path):
            if found := bricks.get((disk.node, component.path)):
                yield disk, *found


def _file_system_bytes(bricks: Sequence[Brick]) -> int:
    """Count a file system once, however many bricks it has."""
    return sum({brick.file_system_id or brick.name: brick.size or 0 for brick in bricks}.values())


def _bytes_outside_file_systems(state: ClusterState, disks: Sequence[ClusterDisk]) -> int:
    """Count the disks that hold nothing but one file system of bricks, as the application prepares them."""
    found = [
        (disk, brick)
        for disk, _volume, brick in _bricks_on_disks(state, disks)
        if brick.size and len(disk.device.mounts) == 1 and disk.device.mounts != ("/",)
    ]
    sizes = {disk.name: disk.device.size or 0 for disk, _brick in found}
    return max(0, sum(sizes.values()) - _file_system_bytes([brick for _disk, brick in found]))
