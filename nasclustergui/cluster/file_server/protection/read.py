"""Read what the report needs besides the cluster's state. Call it in a worker thread."""

from functools import partial
from pathlib import PurePosixPath
from typing import NamedTuple

from nasclustergui.cluster.file_server.protection.coverage import saved_patterns
from nasclustergui.cluster.file_server.protection.folders import VolumeCopy, read_folders, usable_bricks
from nasclustergui.cluster.file_server.protection.model import ProtectionFacts
from nasclustergui.cluster.file_server.protection.patterns import job_patterns
from nasclustergui.cluster.file_server.protection.sources import share_sources
from nasclustergui.core.errors import NasError
from nasclustergui.core.internal_names import is_internal_name
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import JobStatus
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.gluster.snapshots.read import read_inventory
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.model.failover import failover_mount_point
from nasclustergui.subsystems.share.subsystem import SHARE


class VolumeQuery(NamedTuple):
    """What must be read of a volume. `exclusions` has the patterns of each of its backups and jobs."""

    snapshot_count: int
    paths: tuple[str, ...]
    exclusions: tuple[tuple[str, ...], ...]


def volume_queries(state: ClusterState) -> dict[str, VolumeQuery]:
    """Return a query for each volume that may have snapshots or a job. The facts are outdated when this changes."""
    pool = state.state_of(GLUSTER)
    shares = state.state_of(SHARE)
    backups = state.state_of(BACKUP)
    sources = share_sources(shares) if shares else []
    queries = {}
    snapshot_counts = {volume.name: volume.snapshot_count for volume in pool.volumes} if pool else {}
    failover_volumes = shares.failover_volumes if shares else {}
    snapshot_counts |= dict.fromkeys(failover_volumes, 0)  # The state has their snapshots.
    for volume, snapshot_count in snapshot_counts.items():
        statuses = [
            status
            for status in (backups.jobs if backups else ())
            if any(source.volume == volume for source in status.job.sources)
        ]
        if statuses or snapshot_count or volume in failover_volumes:
            saved = (source for status in statuses for source in status.repository.sources)
            paths = {"", *(source.path for source in (*sources, *saved) if source.volume == volume)}
            exclusions = {patterns for status in statuses for patterns in _exclusions(status)}
            queries[volume] = VolumeQuery(snapshot_count, tuple(sorted(paths)), tuple(sorted(exclusions)))
    return queries


def _exclusions(status: JobStatus) -> list[tuple[str, ...]]:
    """Leave out the lists that name only the temporary folders of the node programs."""
    saved = (saved_patterns(source, status.job) or () for source in status.repository.sources)
    return [
        patterns
        for patterns in (job_patterns(status.job), *saved)
        if not all(is_internal_name(PurePosixPath(pattern).name) for pattern in patterns)
    ]


def read_protection_facts(session: Session, state: ClusterState, job: Job) -> ProtectionFacts:
    queries = volume_queries(state)
    pool = state.state_of(GLUSTER)
    shares = state.state_of(SHARE)
    if not queries:
        return ProtectionFacts()
    copies = {volume.name: usable_bricks(volume) for volume in pool.volumes} if pool else {}
    for name, volume in shares.failover_volumes.items() if shares else ():
        copies[name] = [VolumeCopy(volume.holder, failover_mount_point(name))]
    tasks = {
        name: partial(read_folders, session.nodes, name, copies[name], paths=query.paths, exclusions=query.exclusions)
        for name, query in queries.items()
    }
    folders = {location: facts for found in gather_or_raise(tasks, job).values() for location, facts in found.items()}
    if not any(query.snapshot_count for query in queries.values()):
        return ProtectionFacts(folders=folders)
    try:
        return ProtectionFacts(read_inventory(session.require_manager(GLUSTER).pool, job).snapshots, folders)
    except NasError as error:
        return ProtectionFacts(folders=folders, error=str(error))
