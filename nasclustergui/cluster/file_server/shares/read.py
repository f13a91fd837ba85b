"""Read what a share's summary needs besides the cluster's state. Call these functions in a worker thread."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import PurePosixPath

from nasclustergui.cluster.file_server.shares.model import MAX_LISTED, CrowdedFolder, FolderScan, FolderSizes, Trends
from nasclustergui.cluster.file_server.shares.space import share_folder, volume_capacity
from nasclustergui.cluster.overview.forecasts import history_loader, read_histories
from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.forecast import Trend, estimate_trend
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.series import FloatArray, TimeArray
from nasclustergui.core.usage import UsageReport, normalize_directory
from nasclustergui.machines.usage.history import find_last_report
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Capacity
from nasclustergui.subsystems.backup.model import BackupSource
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.usage.quota_sizes import QuotaSize, counts_directories, read_quota_sizes
from nasclustergui.subsystems.monitoring.report.sections import volume_used_query
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.changes.read import read_changes
from nasclustergui.subsystems.share.charts import SIZE_CHART_ID, SIZE_CHART_UNIT, polled_size
from nasclustergui.subsystems.share.config.change_log import has_change_log
from nasclustergui.subsystems.share.model.changes import ChangeKind, ChangeList, ChangeQuery
from nasclustergui.subsystems.share.model.failover import failover_volume_id
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE

DirectoriesByVolume = Mapping[str, Sequence[str]]  # Normalized


def read_folder_sizes(session: Session, state: ClusterState, shares: Sequence[SmbShare], job: Job) -> FolderSizes:
    """Load this workstation's last scans, and ask the bricks of volumes with quotas. Nothing is scanned."""
    directories: dict[str, list[str]] = {}
    for folder in dict.fromkeys(share_folder(share) for share in shares if share.volume):
        directories.setdefault(folder.volume, []).append(normalize_directory(folder.path))
    quotas = {} if is_playback() else _read_quotas(session, state, directories, job)
    return FolderSizes(dict(_load_scans(session, state, directories, job)), quotas, wall_time())


def _location(volume: str, directory: str) -> str:
    return BackupSource(volume, directory.lstrip("/")).location


def _read_quotas(
    session: Session, state: ClusterState, directories: DirectoriesByVolume, job: Job
) -> dict[str, QuotaSize]:
    """Leave out the volumes that cannot be read. Their shares then have the size of their last scan, or none."""
    pool = state.fresh_state_of(GLUSTER)
    tasks = {
        volume.name: partial(read_quota_sizes, session.nodes, volume, directories[volume.name])
        for volume in (pool.volumes if pool else ())
        if volume.name in directories and counts_directories(volume)
    }
    return {
        _location(volume, directory): size
        for volume, sizes in (gather_outcomes(tasks, job) if tasks else {}).items()
        if not isinstance(sizes, NasError)
        for directory, size in sizes.items()
    }


def _load_scans(
    session: Session, state: ClusterState, directories: DirectoriesByVolume, job: Job
) -> Iterator[tuple[str, FolderScan]]:
    """Yield for each location the newer of its own scan and that of its whole volume."""
    pacer = Pacer(job)
    for volume, volume_id in _volume_ids(state):
        if volume not in directories:
            continue
        find = partial(find_last_report, session.nodes, volume, volume_id)
        whole = find("/", lists=("folders",))
        sizes_in_whole = {entry.name: entry.size for entry in whole.folders} if whole else {}
        for directory in directories[volume]:
            pacer.pause_if_due()
            own = find(directory, lists=())
            if whole and directory in sizes_in_whole and (own is None or own.scanned_at < whole.scanned_at):
                is_exact = whole.is_exact and not whole.tolerance
                fullest = _fullest_folder(whole, directory)
                scan = FolderScan(sizes_in_whole[directory], whole.scanned_at, is_exact, fullest_folder=fullest)
                yield _location(volume, directory), scan
            elif own:
                fullest = _fullest_folder(own, directory)
                scan = FolderScan(own.total.size, own.scanned_at, own.is_exact, own.earlier, fullest)
                yield _location(volume, directory), scan


def _volume_ids(state: ClusterState) -> Iterator[tuple[str, str]]:
    """Yield each volume's name, and the ID under which its scans are kept."""
    if pool := state.state_of(GLUSTER):
        yield from ((volume.name, volume.uuid) for volume in pool.volumes)
    if shares := state.state_of(SHARE):
        yield from ((name, failover_volume_id(name, state.profile.name)) for name in shares.failover_volumes)


def _fullest_folder(report: UsageReport, directory: str) -> CrowdedFolder | None:
    prefix = f"{directory.rstrip('/')}/"
    inside = {path: count for path, count in report.crowded_folders.items() if f"{path}/".startswith(prefix)}
    if not inside:
        return None
    path = max(inside, key=inside.__getitem__)
    return CrowdedFolder(normalize_directory(str(PurePosixPath(path).relative_to(directory))), inside[path])


def read_deletions(session: Session, state: ShareState, share: SmbShare, job: Job) -> ChangeList | NasError | None:
    """Return the latest few, why they cannot be read, or None if the share has no change log."""
    if not has_change_log(share):
        return None
    try:
        return read_changes(session.nodes, state, share, ChangeQuery(kind=ChangeKind.DELETED, limit=MAX_LISTED), job)
    except NasError as error:
        return error


def read_trends(session: Session, state: ClusterState, shares: Sequence[SmbShare], job: Job) -> Trends:
    """Use this workstation's recordings and, for the volumes, first the figures of the weekly report."""
    now = wall_time()
    load = history_loader(session)
    share_state = state.state_of(SHARE)
    measured = [share.name for share in shares if share_state and polled_size(share_state, share) is not None]
    share_trends = {
        name: trend
        for name, times, values in read_histories(load, SIZE_CHART_ID, measured, now, job)
        if (trend := _trend(times, values, unit=SIZE_CHART_UNIT))
    }
    one_per_volume = {share.volume: share for share in shares if share.volume}
    volume_trends = _trends_from_prometheus(session, state, list(one_per_volume), now, job)
    by_chart: dict[str, dict[str, Capacity]] = {}
    for name, share in one_per_volume.items():
        if name not in volume_trends and (capacity := volume_capacity(state, share)) and capacity.total:
            by_chart.setdefault(capacity.usage_chart_id, {})[name] = capacity
    for chart, capacities in by_chart.items():
        for name, times, percentages in read_histories(load, chart, capacities, now, job):
            if trend := _trend(times, percentages, unit=(capacities[name].total or 0) / 100):
                volume_trends[name] = trend
    return Trends(share_trends, volume_trends)


def _trends_from_prometheus(
    session: Session, state: ClusterState, volumes: Sequence[str], now: float, job: Job
) -> dict[str, Trend]:
    def load(
        query: str, names: Sequence[str], since: float, until: float, points: int, job: Job
    ) -> dict[str, tuple[TimeArray, FloatArray]]:
        found = session.require_manager(MONITORING).query_range(query, since, until, points, job)
        by_volume = {series.labels.get("volume"): series for series in found}
        return {name: (by_volume[name].times, by_volume[name].values) for name in names if name in by_volume}

    monitoring = state.fresh_state_of(MONITORING)
    if monitoring is not None and monitoring.has_prometheus and not is_playback():
        with suppress(NasError):  # The recordings may still have a history.
            histories = read_histories(load, volume_used_query(), volumes, now, job)
            return {name: trend for name, times, values in histories if (trend := estimate_trend(times, values))}
    return {}


def _trend(times: TimeArray, values: FloatArray, *, unit: float) -> Trend | None:
    """`unit` is the number of bytes that a value of 1 stands for."""
    trend = estimate_trend(times, values)
    return trend and Trend(trend.slow * unit, trend.likely * unit, trend.fast * unit, trend.history)
