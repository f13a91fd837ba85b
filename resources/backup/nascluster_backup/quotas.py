"""List the quotas of a job's folders. Neither GlusterFS nor btrfs stores them where clients see them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from nascluster_node import glusterd
from nascluster_node.failover import mount_point
from nascluster_node.failover_limits import read_size_limit
from nascluster_node.failover_snapshots import list_subvolumes
from nascluster_node.quota_limits import read_brick_limits

from nascluster_backup.errors import BackupError
from nascluster_backup.gluster import gluster
from nascluster_backup.job import Job, Source
from nascluster_backup.sources import is_saved

_LISTINGS = {"list": "features.quota", "list-objects": "features.inode-quota"}


def read_quotas(job: Job) -> Iterator[dict[str, Any]]:
    for volume in job.volumes:
        if volume in job.failover_volumes:
            yield from _read_subvolume_limits(job, volume)
            continue
        try:
            settings = glusterd.read_volume_settings(volume)
        except FileNotFoundError:  # The run reports the missing volume.
            continue
        listings = [listing for listing, option in _LISTINGS.items() if settings.get(option) == "on"]
        try:
            limits = [limit for listing in listings for limit in _read_limits(job, volume, listing)]
        except BackupError:  # One folder that is not counted yet, or whose name is not UTF-8, spoils the listing.
            stored = read_brick_limits(volume, glusterd.volume_directory(volume))
            if stored is None:
                raise
            limits = [limit for limit in stored if _is_restorable(job, volume, limit["path"])]
        yield from limits


def _read_subvolume_limits(job: Job, volume: str) -> Iterator[dict[str, Any]]:
    for name in list_subvolumes(volume):
        quota = read_size_limit(mount_point(volume) / name)
        if quota and quota.limit and _is_restorable(job, volume, name):
            yield {"volume": volume, "path": f"/{name}", "hard": quota.limit}


def _is_restorable(job: Job, volume: str, path: str) -> bool:
    """Return whether a restore can create the folder, which includes those above a source."""
    folder = Source(volume, path.strip("/"))
    return is_saved(job, folder.tree_path) or any(folder.contains(source.tree_path) for source in job.sources)


def _read_limits(job: Job, volume: str, listing: str) -> Iterator[dict[str, Any]]:
    try:
        reply = gluster("volume", "quota", volume, listing, volume=volume)
    except BackupError as error:
        if "No quota configured" in error.detail or "No inode quota configured" in error.detail:
            return
        raise
    for limit in reply.iter("limit"):
        path = limit.findtext("path", "")
        hard = limit.findtext("hard_limit", "")
        if hard.isdecimal() and _is_restorable(job, volume, path):
            yield {
                "volume": volume,
                "path": path,
                "hard": int(hard),
                "soft_percent": limit.findtext("soft_limit_percent", ""),
                "is_object_limit": listing == "list-objects",
            }
