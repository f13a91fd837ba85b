"""List everything in the cluster that holds data, with its protection."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.file_server.protection.coverage import with_backups
from nasclustergui.cluster.file_server.protection.model import (
    DataKind,
    FolderFacts,
    Protection,
    ProtectionFacts,
    ProtectionLevel,
)
from nasclustergui.cluster.file_server.protection.sources import share_sources
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import TEMPORARY_SNAPSHOT_PREFIX, BackupSource
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.backup.texts import unread_nodes_text
from nasclustergui.subsystems.ceph.badges import redundancy_text
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus
from nasclustergui.subsystems.gluster.replicas.text import brief_status_text, summary_text
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.topology import layout_text
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.failover.scrub.texts import brief_scrub_text, scrub_summary
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.subsystem import SHARE

_SUBSYSTEMS = (GLUSTER, SHARE, BACKUP, CEPH, DRBD, DOCKER, K3S)


def protection_report(state: ClusterState, facts: ProtectionFacts) -> list[Protection]:
    """Return the volumes, each followed by its shares, and then the rest."""
    items = (*_volumes_and_shares(state, facts), *_block_storage(state), *_container_volumes(state))
    return [with_backups(item, state.state_of(BACKUP), facts.folders) for item in items]


def report_gaps(state: ClusterState) -> str:
    """Say what the report may lack, or return ""."""
    unread = (subsystem.name for subsystem in _SUBSYSTEMS if subsystem.id in state.read_errors)
    gaps = [_("{service} status is unavailable").format(service=name) for name in unread]
    if (ceph := state.state_of(CEPH)) and (ceph.image_errors or not ceph.images_loaded):
        gaps.append(_("Not all Ceph images have been read."))
    if backups := state.state_of(BACKUP):
        gaps.append(unread_nodes_text(backups))
    return join_sentences(*gaps)


def lacks_alerts(state: ClusterState) -> bool:
    """Return whether there are scheduled jobs, but no Prometheus to report their failure."""
    backups = state.state_of(BACKUP)
    monitoring = state.fresh_state_of(MONITORING)
    is_scheduled = backups is not None and any(status.job.scheduled_kinds for status in backups.jobs)
    return is_scheduled and monitoring is not None and not monitoring.has_prometheus


def _volumes_and_shares(state: ClusterState, facts: ProtectionFacts) -> Iterator[Protection]:
    pool = state.state_of(GLUSTER)
    shares = state.state_of(SHARE)
    sources = share_sources(shares) if shares else []
    volumes = {volume.name: volume for volume in pool.volumes} if pool else {}
    stale = any(subsystem.id in state.read_errors for subsystem in (GLUSTER, BACKUP))
    for volume in volumes.values():
        item = replace(_volume_item(volume, facts.snapshots), stale=stale)
        yield item
        for source in sources:
            if source.volume == volume.name:
                yield _share_item(item, source, facts)
    failover_volumes = shares.failover_volumes if shares else {}
    for failover_volume in failover_volumes.values():
        yield from _failover_items(state, failover_volume, sources, facts)
    for source in sources:
        if source.volume not in (*volumes, *failover_volumes):
            may_be_in_pool = source.volume and GLUSTER in state.never_read_subsystems
            yield Protection(_share_kind(source), source.share, source=source if may_be_in_pool else None, stale=stale)


def _failover_items(
    state: ClusterState, volume: FailoverVolume, sources: list[BackupSource], facts: ProtectionFacts
) -> Iterator[Protection]:
    ceph = state.state_of(CEPH)
    pools = ceph.pools if ceph else ()
    item = Protection(
        DataKind.FAILOVER_VOLUME,
        volume.name,
        source=BackupSource(volume.name),
        redundancy=next((redundancy_text(pool) for pool in pools if pool.name == FAILOVER_POOL), ""),
        stale=any(subsystem.id in state.read_errors for subsystem in (SHARE, BACKUP)),
        last_verified=(volume.scrub.passed_at or None) if volume.scrub else None,
        verification=brief_scrub_text(volume.scrub),
        verification_details=scrub_summary(volume.scrub),
    )
    yield _with_subvolume_snapshots(item, volume, "")
    for source in sources:
        if source.volume == volume.name:
            share_item = replace(item, kind=_share_kind(source), name=source.share, source=source)
            yield _with_subvolume_snapshots(share_item, volume, source.path, facts.folders.get(source.location))


def _with_subvolume_snapshots(
    item: Protection, volume: FailoverVolume, path: str, folder: FolderFacts | None = None
) -> Protection:
    """A snapshot holds one subvolume, and of a folder within that only if it is newer than the folder."""
    subvolumes = volume.subvolumes or {}
    own = volume.subvolume_of(path) or subvolumes.get("")
    if own is None or (not path and len(subvolumes) > 1):
        return item
    since = folder.since if folder else None
    if path == own.name:
        since = 0.0
    times = [each.created_at for each in own.snapshots if since is not None and each.created_at > since]
    return replace(item, snapshots=len(times), last_snapshot=max(times, default=None))


def _share_kind(source: BackupSource) -> DataKind:
    return DataKind.NFS_EXPORT if source.share.startswith("/") else DataKind.SMB_SHARE


def _share_item(volume_item: Protection, source: BackupSource, facts: ProtectionFacts) -> Protection:
    """Count only the snapshots that are newer than the share's folder."""
    item = replace(volume_item, kind=_share_kind(source), name=source.share, source=source)
    if not source.path or not item.snapshots:
        return item
    folder = facts.folders.get(source.location)
    if facts.snapshots is None or folder is None or folder.since is None:
        return replace(item, level=ProtectionLevel.UNKNOWN, snapshots=0, last_snapshot=None)
    times = [time for time in _snapshot_times(source.volume, facts.snapshots) if time and time > folder.since]
    return replace(item, snapshots=len(times), last_snapshot=max(times, default=None))


def _snapshot_times(volume: str, snapshots: Sequence[Snapshot]) -> list[float | None]:
    return [
        snapshot.created_at
        for snapshot in snapshots
        if snapshot.volume == volume and not snapshot.name.startswith(TEMPORARY_SNAPSHOT_PREFIX)
    ]


def _volume_item(volume: Volume, snapshots: Sequence[Snapshot] | None) -> Protection:
    redundancy = layout_text(volume) if volume.set_size > 1 else _("No redundancy")
    if volume.status is VolumeStatus.STARTED and any(brick.online is False for brick in volume.bricks):
        redundancy = _("{layout}, degraded").format(layout=redundancy)
    times = _snapshot_times(volume.name, snapshots or ())
    return Protection(
        DataKind.VOLUME,
        volume.name,
        source=BackupSource(volume.name),
        redundancy=redundancy,
        snapshots=volume.snapshot_count if snapshots is None else len(times),
        last_snapshot=max(filter(None, times), default=None),
        last_verified=volume.verification.last_verified,
        verification=brief_status_text(volume) if volume.set_size > 1 else "",
        verification_details=summary_text(volume) if volume.set_size > 1 else "",
    )


def _block_storage(state: ClusterState) -> Iterator[Protection]:
    if ceph := state.state_of(CEPH):
        stale = CEPH.id in state.read_errors
        layouts = {pool.name: redundancy_text(pool) for pool in ceph.pools}
        shares = state.state_of(SHARE)
        volume_images = {f"{FAILOVER_POOL}/{name}" for name in (shares.failover_volumes if shares else ())}
        for image in (image for image in ceph.images if image.spec not in volume_images):
            layout = layouts.get(image.effective_data_pool, "")
            count = len(image.snapshots)
            yield Protection(DataKind.CEPH_IMAGE, image.spec, redundancy=layout, snapshots=count, stale=stale)
        yield from (Protection(DataKind.CEPH_FILE_SYSTEM, system.name, stale=stale) for system in ceph.file_systems)
    if drbd := state.state_of(DRBD):
        stale = DRBD.id in state.read_errors
        for resource in drbd.resources:
            nodes = ", ".join(replica.node for replica in resource.replicas_with_newest_data)
            yield Protection(DataKind.DRBD_RESOURCE, resource.name, redundancy=nodes, stale=stale)


def _container_volumes(state: ClusterState) -> Iterator[Protection]:
    if docker := state.state_of(DOCKER):
        stale = DOCKER.id in state.read_errors
        for volume in docker.objects:
            stores_data = volume.driver == "local" and not volume.mount_type
            if volume.kind == "volume" and stores_data:
                name = f"{volume.node}/{volume.name}"
                yield Protection(DataKind.DOCKER_VOLUME, name, redundancy=_("No redundancy"), stale=stale)
    if k3s := state.state_of(K3S):
        stale = K3S.id in state.read_errors
        yield from (Protection(DataKind.K3S_CLAIM, claim.ref.full_name, stale=stale) for claim in k3s.claims)
