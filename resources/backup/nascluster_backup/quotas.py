"""List the quotas of a job's folders. The bricks store them in attributes that clients do not see."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from nascluster_node import glusterd

from nascluster_backup.errors import BackupError
from nascluster_backup.gluster import gluster
from nascluster_backup.job import Job
from nascluster_backup.sources import is_saved

_LISTINGS = {"list": "features.quota", "list-objects": "features.inode-quota"}


def read_quotas(job: Job) -> Iterator[dict[str, Any]]:
    for volume in sorted({source.volume for source in job.sources}):
        try:
            settings = glusterd.read_volume_settings(volume)
        except FileNotFoundError:  # The run reports the missing volume.
            continue
        for listing, option in _LISTINGS.items():
            if settings.get(option) == "on":
                yield from _read_limits(job, volume, listing)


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
        if hard.isdecimal() and is_saved(job, f"/volumes/{volume}{path}"):
            yield {
                "volume": volume,
                "path": path,
                "hard": int(hard),
                "soft_percent": limit.findtext("soft_limit_percent", ""),
                "is_object_limit": listing == "list-objects",
            }
