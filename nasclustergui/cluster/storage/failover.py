"""The failover volumes' part of the storage report. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.failover_volumes import judge_volumes
from nasclustergui.cluster.storage.model import DiskUse, SpaceBreakdown, StorageVolume, VolumeKind
from nasclustergui.cluster.storage.replace_disk.inventory import vacated_osds
from nasclustergui.core.failover_volumes import FAILOVER_COPIES, FAILOVER_POOL
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.objects import failover_volume_path, open_row_action_id
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.share.availability import volume_status
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.theme.states import DisplayState


def failover_volumes(state: ClusterState) -> Iterator[StorageVolume]:
    shares = state.state_of(SHARE)
    if shares is None:
        return
    services = judge_volumes(state)
    for name, volume in shares.failover_volumes.items():
        space = volume.space
        yield StorageVolume(
            name=name,
            kind=VolumeKind.FAILOVER,
            status=volume_status(services[name]) if name in services else (DisplayState.STALE, _("Stale")),
            layout=ngettext("{n} copy", "{n} copies", FAILOVER_COPIES).format(n=FAILOVER_COPIES),
            size=space.size if space else volume.size or None,
            used=space.size - space.available if space else None,
            shares=tuple(share.name for share in shares.shares_on(volume.share_volume)),
            object_path=failover_volume_path(name),
            open_action_id=open_row_action_id("share.failover", name),
            is_stale=name not in services,
        )


def failover_disk_uses(state: ClusterState) -> Iterator[DiskUse]:
    """Every volume has data on every disk."""
    ceph = _ceph_of_volumes(state)
    if ceph is None:
        return
    names = tuple(volume.name for volume in _volumes(state))
    vacated = vacated_osds(state)
    for osd in (osd for osd in ceph.osds if osd not in vacated):
        status = (DisplayState.STALE, _("Stale")) if CEPH.id in state.read_errors else _osd_status(osd)
        for device in osd.devices:
            yield DiskUse(osd.node, device, names, status, osd.used_fraction)


def failover_space(state: ClusterState) -> SpaceBreakdown | None:
    """Return None if the cluster has no failover volume."""
    volumes = _volumes(state)
    if not volumes:
        return None
    spaces = [volume.space for volume in volumes if volume.space]
    is_complete = len(spaces) == len(volumes)
    assigned = sum(space.size for space in spaces) if is_complete else sum(volume.size for volume in volumes)
    free = sum(space.available for space in spaces) if is_complete else None
    used = None if free is None else assigned - free
    is_stale = SHARE.id in state.read_errors or CEPH.id in state.read_errors
    ceph = _ceph_of_volumes(state)
    if ceph is None:
        return SpaceBreakdown(VolumeKind.FAILOVER, used=used, free=free, is_stale=is_stale)
    pool = _pool_facts(ceph)
    raw = sum(disk.size for disk in pool.disks)
    one_copy = raw // FAILOVER_COPIES
    other = pool.other_pools_bytes // FAILOVER_COPIES
    unassigned = max(0, pool.capacity - sum(volume.size for volume in volumes))
    return SpaceBreakdown(
        VolumeKind.FAILOVER,
        raw=raw,
        redundancy=raw - one_copy,
        reserve=max(0, one_copy - other - unassigned - assigned),
        other=other,
        unassigned=unassigned,
        used=used,
        free=free,
        is_stale=is_stale,
    )


def _volumes(state: ClusterState) -> list[FailoverVolume]:
    shares = state.state_of(SHARE)
    return list(shares.failover_volumes.values()) if shares else []


def _ceph_of_volumes(state: ClusterState) -> CephState | None:
    ceph = state.state_of(CEPH)
    return ceph if ceph is not None and ceph.pool(FAILOVER_POOL) is not None else None


def _pool_facts(ceph: CephState) -> PoolFacts:
    """A dead disk still counts, but not one that is being emptied."""
    others = (pool for pool in ceph.pools if pool.name != FAILOVER_POOL and not pool.is_internal)
    return PoolFacts(
        disks=tuple(OsdDisk(osd.host, osd.capacity) for osd in ceph.osds if osd.crush_weight),
        other_pools_bytes=sum((pool.stored or 0) * pool.size // pool.data_chunks for pool in others),
    )


def _osd_status(osd: Osd) -> tuple[str, str]:
    if not osd.is_up:
        return DisplayState.CRITICAL, _("Offline")
    if "full" in osd.flags:
        return DisplayState.CRITICAL, _("Full")
    if not osd.flags.isdisjoint({"nearfull", "backfillfull"}):
        return DisplayState.WARNING, _("Nearly full")
    return (DisplayState.OK, _("Online")) if osd.is_in else (DisplayState.DRAINING, _("Removing"))
