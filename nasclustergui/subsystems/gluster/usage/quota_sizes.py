"""Read the sizes of directories from the bricks. While quotas are on, GlusterFS counts them all, limited or not."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Nodes, run_checked
from nasclustergui.subsystems.gluster.inspection.quotas import DirectoryUsage, parse_usage
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, is_quota_enabled
from nasclustergui.subsystems.gluster.usage.read import choose_bricks

_TIMEOUT = 10.0


class QuotaSize(NamedTuple):
    """In bytes. `limit` is 0 for none."""

    used: int
    limit: int


def counts_directories(volume: Volume) -> bool:
    """Quotas miss all shards of a file but the first."""
    is_sharded = is_on(volume.options.get("features.shard", ""))
    return volume.status is VolumeStatus.STARTED and is_quota_enabled(volume.options) and not is_sharded


def read_quota_sizes(nodes: Nodes, volume: Volume, directories: Sequence[str], job: Job) -> dict[str, QuotaSize]:
    """Ask one brick of each set. Return the normalized directories that all have counted. Raises NasError."""
    script = load_compact_script("gluster", "quota_sizes.sh")
    paths = [directory.lstrip("/") or "." for directory in directories]
    tasks = {}
    for brick in choose_bricks(volume, nodes.online_names()):
        command = shell(script, volume.name, brick.path, *paths, timeout=_TIMEOUT)
        command = replace(command, read_only=True, include_in_recording=False)
        tasks[brick.name] = partial(run_checked, nodes[brick.node], command)
    sets = [parse_usage(result.stdout) for result in gather_or_raise(tasks, job).values()]
    sizes = {}
    for directory in directories:
        parts = [usage.get(directory, DirectoryUsage()) for usage in sets]
        if all(part.directories for part in parts):  # A counted directory includes itself.
            used = sum(part.size for part in parts) * volume.data_bricks_per_set
            sizes[directory] = QuotaSize(max(0, used), max(part.size_limit for part in parts))
    return sizes
