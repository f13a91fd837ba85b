"""Find reached quota limits from the bricks' attributes. `quota list` would take the lock and mount the volume."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.subsystems.gluster.inspection.scripts import BrickOutputs, run_for_bricks
from nasclustergui.subsystems.gluster.model import QuotaEnforcement, ReachedQuota, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.safety import up_to_date_bricks

ATTRIBUTE_LINE = re.compile(r"trusted\.glusterfs\.quota\.(?P<name>[a-z-]+)(?:\.\d+)?=0x(?P<value>(?:[0-9a-f]{16})+)")
PATH_PREFIX = "# file: "
NO_DAEMON_LINE = "@no-quotad"


@dataclass(frozen=True)
class DirectoryUsage:
    """What one brick stores about a directory: its hard limits, or 0 for none, and the usage on that brick."""

    size_limit: int = 0
    object_limit: int = 0
    size: int = 0
    files: int = 0
    directories: int = 0


UsageByPath = Mapping[str, DirectoryUsage]


def read_quota_enforcement(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, QuotaEnforcement]:
    """Return the reached limits and the stopped quota daemons by volume UUID. Raises Cancelled."""
    outputs = run_for_bricks(pool, "quota_usage.sh", volumes, job)
    return {volume.uuid: quota_enforcement(volume, outputs) for volume in volumes}


def read_stored_usage(pool: Pool, volume: Volume, job: Job) -> list[DirectoryUsage] | None:
    """Return what the online bricks store about all limited directories, or None if one of them cannot be read."""
    outputs = run_for_bricks(pool, "quota_usage.sh", [volume], job)
    if outputs.errors_by_node or not outputs.text_by_brick:
        return None
    return [usage for text in outputs.text_by_brick.values() for usage in parse_usage(text).values()]


def quota_enforcement(volume: Volume, outputs: BrickOutputs) -> QuotaEnforcement:
    texts = {brick: text for brick in volume.bricks if (text := outputs.text_by_brick.get((volume.name, brick.name)))}
    usage = {brick.name: parse_usage(text) for brick, text in texts.items()}
    without_daemon = {brick.node for brick, text in texts.items() if NO_DAEMON_LINE in text.split("\n")}
    return QuotaEnforcement(
        reached_limits=tuple(_reached_limits(volume, usage)),
        nodes_without_daemon=tuple(sorted(without_daemon)) if any(usage.values()) else (),
        read_error=outputs.error_for(volume),
        is_inspected=True,
    )


def parse_usage(text: str) -> UsageByPath:
    """Parse the output of `getfattr`, whose paths are relative to the brick. Other lines are ignored."""
    numbers_by_path: dict[str, dict[str, list[int]]] = {}
    numbers: dict[str, list[int]] = {}
    for line in text.split("\n"):
        if line.startswith(PATH_PREFIX):
            relative_path = unescape_mount_path(line.removeprefix(PATH_PREFIX))  # the same octal escapes
            numbers = numbers_by_path.setdefault("/" if relative_path == "." else f"/{relative_path}", {})
        elif match := ATTRIBUTE_LINE.fullmatch(line):
            words = re.findall(".{16}", match["value"])
            numbers[match["name"]] = [int.from_bytes(bytes.fromhex(word), signed=True) for word in words]
    return {path: _directory_usage(numbers) for path, numbers in numbers_by_path.items()}


def _directory_usage(numbers: Mapping[str, Sequence[int]]) -> DirectoryUsage:
    size, files, directories = (*numbers.get("size", ()), 0, 0, 0)[:3]
    return DirectoryUsage(
        size_limit=numbers.get("limit-set", [0])[0],
        object_limit=numbers.get("limit-objects", [0])[0],
        size=size,
        files=files,
        directories=directories,
    )


def _reached_limits(volume: Volume, usage_by_brick: Mapping[str, UsageByPath]) -> Iterator[ReachedQuota]:
    """Add up the usage as GlusterFS does: the fullest good brick stands for its set, and all have every directory."""
    sets = [
        [
            usage_by_brick[brick.name]
            for brick, is_current in zip(brick_set, up_to_date_bricks(volume, brick_set), strict=True)
            if brick.name in usage_by_brick and is_current
        ]
        or [usage_by_brick[brick.name] for brick in brick_set if brick.name in usage_by_brick]
        for brick_set in volume.brick_sets
    ]
    for path in sorted({path for bricks in sets for usage in bricks for path in usage}):
        copies_by_set = [copies for bricks in sets if (copies := [usage[path] for usage in bricks if path in usage])]
        all_copies = [copy for copies in copies_by_set for copy in copies]
        size = sum(max(copy.size for copy in copies) for copies in copies_by_set) * volume.data_bricks_per_set
        files = sum(max(copy.files for copy in copies) for copies in copies_by_set)
        objects = files + max(copy.directories for copy in all_copies)
        if 0 < (limit := max(copy.size_limit for copy in all_copies)) <= size:
            yield ReachedQuota(path, limit)
        elif 0 < (limit := max(copy.object_limit for copy in all_copies)) <= objects:
            yield ReachedQuota(path, limit, is_object_limit=True)
