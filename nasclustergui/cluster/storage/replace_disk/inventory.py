"""Join what the nodes have found about their disks with the state of Ceph, GlusterFS and SMART. No I/O."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.cluster.disks.alerts import smart_faults
from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.machines.block_devices.data_disks import DataDiskUse, DiskCondition, DiskIdentity, NodeDataDisks
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickFault
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.subsystem import GLUSTER


def data_disks(state: ClusterState) -> list[DataDisk]:
    """Return the disks of all nodes, the gravest first."""
    disks = [disk for node in state.nodes.nodes for disk in data_disks_of(state, node.name)]
    return sorted(disks, key=lambda disk: list(DataDiskStatus).index(disk.status))


def data_disks_of(state: ClusterState, node: str) -> list[DataDisk]:
    found = state.discovery.data_disks.get(node, NodeDataDisks())
    failing = {fault.serial for fault in smart_faults(state, node)}
    return judge_disks(node, found, state.state_of(CEPH), state.state_of(GLUSTER), failing)


def troubled_disks(state: ClusterState, node: str) -> list[DataDisk]:
    """Return the node's disks that are failing or await a replacement. For a node without any, this is cheap."""
    found = state.discovery.data_disks.get(node)
    if found is None:
        return []
    is_suspect = any(usage.condition is not DiskCondition.WORKING or usage.replacement for usage in found.usages)
    if not (is_suspect or smart_faults(state, node) or any(each.disk_error for each in state.components_on(node))):
        return []
    untroubled = (DataDiskStatus.WORKING, DataDiskStatus.STOPPED)
    return [disk for disk in data_disks_of(state, node) if disk.status not in untroubled]


def vacated_osds(state: ClusterState) -> list[Osd]:
    """Return the OSDs whose `devices` may name other disks by now, because their own await a replacement."""
    ceph = state.state_of(CEPH)
    down = [osd for osd in ceph.osds if not osd.is_up] if ceph else []
    disks = (disk for node in {osd.node for osd in down} for disk in troubled_disks(state, node))
    ids = {disk.osd_id for disk in disks if disk.status.awaits_replacement}
    return [osd for osd in down if osd.id in ids]


def judge_disks(
    node: str, found: NodeDataDisks, ceph: CephState | None, gluster: GlusterState | None, failing: Collection[str]
) -> list[DataDisk]:
    """`failing` has the serial numbers of the disks for which SMART reports a fault."""
    disks = [*(_osd_disks(node, found, ceph) if ceph else ()), *(_brick_disks(node, found, gluster) if gluster else ())]
    return [
        replace(disk, status=DataDiskStatus.FAILING)
        if disk.status in (DataDiskStatus.WORKING, DataDiskStatus.STOPPED) and disk.identity.serial in failing
        else disk
        for disk in disks
    ]


def bricks_on(usage: DataDiskUse, node: str, gluster: GlusterState) -> list[tuple[Volume, Brick]]:
    return [
        (volume, brick)
        for volume in gluster.volumes
        for brick in volume.bricks
        if brick.node == node and brick.path in usage.bricks
    ]


def _judge(node: str, usage: DataDiskUse, *, is_running: bool, is_dead: bool) -> DataDisk:
    status = DataDiskStatus.WORKING if is_running else DataDiskStatus.STOPPED
    disk = DataDisk(node, usage.identity, DataDiskStatus.DEAD if is_dead else status, usage)
    record = usage.replacement
    if record is None:
        return disk
    path = usage.identity.path if usage.content == record.content and usage.identity.serial == record.serial else ""
    old = replace(disk, identity=DiskIdentity(record.serial, record.model, record.size, path), record=record)
    if old.has_successor:
        is_successor_dead = is_dead and usage.identity.serial in ("", record.new_serial)
        return disk if is_successor_dead else replace(old, status=DataDiskStatus.REPLACING)
    if record.new_path:
        return replace(old, status=DataDiskStatus.REPLACING)
    return disk if is_running else replace(old, status=DataDiskStatus.TAKEN_OUT)  # Or it has been put back.


def _osd_disks(node: str, found: NodeDataDisks, ceph: CephState) -> Iterator[DataDisk]:
    osds = {osd.name: osd for osd in ceph.osds if osd.node == node}
    elsewhere = {osd.name for osd in ceph.osds if osd.node not in ("", node)}  # Ceph reuses a purged OSD's ID.
    recorded = (usage.use for usage in found.usages if usage.replacement and not usage.bricks)
    being_replaced = [use for use in recorded if use not in elsewhere]
    groups = ceph.placement_groups
    is_degraded = bool(ceph.statistics_error) or any(
        not each.states.isdisjoint({"degraded", "undersized"}) or not each.acting <= ceph.running_osd_ids
        for each in groups
    )
    for use in dict.fromkeys((*osds, *being_replaced)):
        osd = osds.get(use)
        usage = _with_what_ceph_knows(found.usage(use) or DataDiskUse(use), osd, found)
        is_up = osd is not None and osd.is_up
        disk = _judge(node, usage, is_running=is_up, is_dead=usage.condition.is_dead and not is_up)
        has_target = disk.status is DataDiskStatus.REPLACING or osd is None or not osd.is_in
        yield replace(
            disk,
            lacks_copies=is_degraded or (osd is not None and osd.is_in and not is_up),
            is_rebuilding=has_target and any(each.is_recovering and each.is_active for each in groups),
        )


def _with_what_ceph_knows(usage: DataDiskUse, osd: Osd | None, found: NodeDataDisks) -> DataDiskUse:
    """Name the disk of an OSD that its node remembers nothing of, as in a cluster without monitoring."""
    if osd is None or usage.identity.serial or usage.is_shared or usage.condition is DiskCondition.WORKING:
        return usage
    size = usage.identity.size or osd.disk_size
    if not osd.disk_id:
        return replace(usage, identity=replace(usage.identity, size=size))
    model, _separator, serial = osd.disk_id.rpartition("_")
    is_present = any(osd.disk_id.endswith(each.replace(" ", "_")) for each in found.serials)
    is_missing = usage in found.usages and usage.condition is DiskCondition.UNKNOWN and found.serials and not is_present
    identity = DiskIdentity(serial, model.replace("_", " "), size)
    return replace(usage, identity=identity, condition=DiskCondition.MISSING if is_missing else usage.condition)


def _brick_disks(node: str, found: NodeDataDisks, gluster: GlusterState) -> Iterator[DataDisk]:
    for usage in found.usages:
        bricks = bricks_on(usage, node, gluster)
        if not bricks:
            continue
        started = [(volume, brick) for volume, brick in bricks if volume.status is VolumeStatus.STARTED]
        is_running = all(brick.online is not False for _volume, brick in started)
        has_errors = any(
            brick.disk_fault and brick.disk_fault.kind is BrickFault.DISK_ERRORS for _volume, brick in started
        )
        is_healing = any(member.heal_pending for volume, brick in started for member in volume.brick_set_of(brick.name))
        is_dead = has_errors or usage.condition.is_dead
        disk = _judge(node, usage, is_running=is_running, is_dead=is_dead)
        is_unknown = any(brick.online is None for _volume, brick in started)
        yield replace(
            disk,
            volumes=tuple(dict.fromkeys(volume.name for volume, _brick in bricks)),
            lacks_copies=is_dead or is_healing or is_unknown or not is_running,
            is_rebuilding=disk.has_successor and is_running and is_healing,
        )
