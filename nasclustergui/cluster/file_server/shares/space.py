"""How full a share is, how fast it grows, and when it will be full. No I/O."""

from functools import lru_cache

from nasclustergui.cluster.file_server.protection.sources import fixed_directory
from nasclustergui.cluster.file_server.shares.model import (
    CrowdedFolder,
    FolderScan,
    FolderSizes,
    FullForecast,
    Growth,
    ShareSize,
    ShareSpace,
    SizeSource,
    Trends,
    VolumeSpace,
)
from nasclustergui.core.forecast import Trend
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.usage import MIN_GROWTH_SECONDS
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Capacity
from nasclustergui.subsystems.backup.model import BackupSource
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.charts import polled_size
from nasclustergui.subsystems.share.config.parameters import size_limit
from nasclustergui.subsystems.share.failover.overview import volume_capacities
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE

DAY = 86400
SLOW_FOLDER_FILES = 500  # Listing as many takes GlusterFS about a second.


def share_folder(share: SmbShare) -> BackupSource:
    return _fixed_folder(share.volume, share.directory)


@lru_cache(maxsize=1024)
def _fixed_folder(volume: str, directory: str) -> BackupSource:
    """Cached, because the list asks for each share after every poll."""
    return BackupSource(volume, fixed_directory(directory))


def share_size(shares: ShareState, share: SmbShare, sizes: FolderSizes) -> ShareSize:
    """Prefer what a quota counts to the last scan."""
    limit = size_limit(share) or None
    location = share_folder(share).location
    if (used := polled_size(shares, share)) is not None:
        return ShareSize(used, limit, SizeSource.QUOTA, shares.read_at)
    if quota := sizes.quotas.get(location):
        return ShareSize(quota.used, quota.limit or None, SizeSource.QUOTA, sizes.read_at)
    if scan := sizes.scans.get(location):
        return ShareSize(scan.size, limit, SizeSource.SCAN, scan.scanned_at, scan.is_exact)
    return ShareSize(limit=limit)


def share_space(
    state: ClusterState, shares: ShareState, share: SmbShare, sizes: FolderSizes, trends: Trends
) -> ShareSpace:
    size = share_size(shares, share, sizes)
    volume = _volume_space(state, share, trends) if share.volume else None
    free = volume.free if volume else None
    below_limit = None
    if size.limit:
        if size.used is not None and size.source is SizeSource.QUOTA:
            below_limit = max(0, size.limit - size.used)
        free = None if free is None or below_limit is None else min(free, below_limit)
    if trend := trends.shares.get(share.name):
        return ShareSpace(size, free, _growth(trend, below_limit), volume)
    return ShareSpace(size, free, _growth_between_scans(sizes.scans.get(share_folder(share).location)), volume)


def has_slow_folders(share: SmbShare) -> bool:
    """Return whether its volume becomes slow in large folders."""
    return bool(share.volume) and not share.share_volume.supports(VolumeFeature.LARGE_FOLDERS)


def slow_folder(share: SmbShare, sizes: FolderSizes) -> CrowdedFolder | None:
    """Return the share's fullest folder if the last scan found it too large for GlusterFS."""
    scan = sizes.scans.get(share_folder(share).location) if has_slow_folders(share) else None
    folder = scan.fullest_folder if scan else None
    return folder if folder and folder.file_count >= SLOW_FOLDER_FILES else None


def volume_capacity(state: ClusterState, share: SmbShare) -> Capacity | None:
    """Return None unless the volume's last reading has succeeded."""
    if share.is_on_failover_volume:
        shares = state.fresh_state_of(SHARE)
        capacities = list(volume_capacities(shares)) if shares else []
    else:
        pool = state.fresh_state_of(GLUSTER)
        capacities = list(GLUSTER.capacities(pool)) if pool else []
    return next((each for each in capacities if each.name == share.volume and not each.stale), None)


def _volume_space(state: ClusterState, share: SmbShare, trends: Trends) -> VolumeSpace:
    capacity = volume_capacity(state, share)
    space = VolumeSpace(share.volume, capacity.used, capacity.total) if capacity else VolumeSpace(share.volume)
    trend = trends.volumes.get(share.volume)
    return VolumeSpace(space.name, space.used, space.total, _growth(trend, space.free)) if trend else space


def _growth(trend: Trend, remaining: int | None) -> Growth:
    if not trend.is_steady_growth:
        return Growth(None, trend.history)
    forecast = None if remaining is None else trend.forecast(remaining)
    full_in = FullForecast(forecast.low_seconds, forecast.likely_seconds, forecast.high_seconds) if forecast else None
    return Growth(round(trend.likely * DAY), trend.history, full_in)


def _growth_between_scans(scan: FolderScan | None) -> Growth | None:
    """Two scans give an average, but are too few for a forecast."""
    if scan is None or scan.earlier is None or not scan.is_exact:
        return None
    seconds = scan.scanned_at - scan.earlier.scanned_at
    if seconds < MIN_GROWTH_SECONDS:
        return None
    added = scan.size - scan.earlier.size
    return Growth(round(added * DAY / seconds) if added > 0 else None, seconds)
