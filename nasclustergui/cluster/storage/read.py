"""Derive the storage report from the cluster's state. No I/O."""

from collections import defaultdict
from collections.abc import Sequence

from nasclustergui.cluster.disks.inventory import ClusterDisk, cluster_disks, unlisted_nodes
from nasclustergui.cluster.storage.failover import failover_disk_uses, failover_space, failover_volumes
from nasclustergui.cluster.storage.gluster import gluster_disk_uses, gluster_space, gluster_volumes
from nasclustergui.cluster.storage.model import DiskUse, StorageDisk, StorageReport, StorageVolume
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.theme.states import STATE_SORT_RANK, DisplayState


def storage_report(state: ClusterState) -> StorageReport:
    disks = cluster_disks(state)
    uses: defaultdict[tuple[str, str], list[DiskUse]] = defaultdict(list)
    for use in (*failover_disk_uses(state), *gluster_disk_uses(state, disks)):
        uses[use.node, use.device].append(use)
    return StorageReport(
        spaces=tuple(filter(None, (failover_space(state), gluster_space(state, disks)))),
        volumes=storage_volumes(state),
        disks=tuple(_storage_disk(state, disk, uses[disk.node, disk.device.path]) for disk in disks),
        gaps=_gaps(state),
    )


def storage_volumes(state: ClusterState) -> tuple[StorageVolume, ...]:
    return (*failover_volumes(state), *gluster_volumes(state))


def _storage_disk(state: ClusterState, disk: ClusterDisk, uses: Sequence[DiskUse]) -> StorageDisk:
    """A disk without SMART data, such as a virtual one, is judged by what runs on it."""
    if disk.old_disk is not None:
        volumes = disk.old_disk.volumes or tuple(volume.name for volume in failover_volumes(state))
        return StorageDisk(disk, disk.status, volumes)
    has_no_health = bool(uses) and disk.status[0] == DisplayState.UNKNOWN
    statuses = [use.status for use in uses]
    if not has_no_health:
        statuses.insert(0, disk.status)
    return StorageDisk(
        disk=disk,
        status=min(statuses, key=lambda status: STATE_SORT_RANK[DisplayState(status[0])]),
        volumes=tuple(dict.fromkeys(name for use in uses for name in use.volumes)),
        used_fraction=max((use.used_fraction for use in uses if use.used_fraction is not None), default=None),
    )


def _gaps(state: ClusterState) -> str:
    unread = (subsystem.name for subsystem in (SHARE, CEPH, GLUSTER) if subsystem.id in state.read_errors)
    gaps = [_("{service} status is unavailable").format(service=name) for name in unread]
    if unlisted := unlisted_nodes(state):
        gaps.append(_("The disks of {nodes} have not been read.").format(nodes=summarize_names(unlisted)))
    return join_sentences(*gaps)
