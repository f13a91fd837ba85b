"""Scan one brick of each set on its node, and add up the results."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, check_result
from nasclustergui.core.errors import NotFound, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.usage.model import EntryKind, UsageEntry, UsageReport, largest_first

MAX_ENTRIES = 5000  # Of each kind
_LOW_PRIORITY = ("nice", "-n", "19", "ionice", "-t", "-c", "2", "-n", "7")


class _ScanOutput:
    """Follows the output of usage.py."""

    def __init__(self, on_progress: Callable[[], None]) -> None:
        self.file_count = 0
        self.last_line = b""
        self._unfinished_line = b""
        self._on_progress = on_progress

    def received(self, data: bytes) -> None:
        *lines, self._unfinished_line = (self._unfinished_line + data).split(b"\n")
        for line in lines:
            self.last_line = line
            if line.isdigit():
                self.file_count = int(line)
                self._on_progress()

    def to_send(self) -> bytes:
        return b""


def choose_bricks(volume: Volume, online_nodes: Collection[str]) -> list[Brick]:
    """Return the most complete brick of each set, spread over the nodes. Raises ServiceDown if a set has none."""
    chosen: list[Brick] = []

    def is_usable(brick: Brick) -> bool:
        is_offline = volume.status is VolumeStatus.STARTED and brick.online is False
        return brick.node in online_nodes and not brick.arbiter and not is_offline

    def rank(brick: Brick) -> tuple[int, ...]:
        scans_on_node = sum(other.node == brick.node for other in chosen)
        # Pending heals are listed by the brick that has the data.
        return bool(brick.suspicion), bool(brick.missing_changes), -(brick.heal_pending or 0), scans_on_node

    for brick_set in volume.brick_sets:
        best = min(filter(is_usable, brick_set), key=rank, default=None)
        if best is None:
            names = ", ".join(brick.name for brick in brick_set if not brick.arbiter)
            raise ServiceDown(_("The scan needs one of these bricks to be online: {bricks}.").format(bricks=names))
        chosen.append(best)
    return chosen


def scan_usage(pool: Pool, volume: Volume, directory: str, job: Job) -> UsageReport:
    """Scan a normalized directory. A node scans one brick at a time. Raises NasError or Cancelled."""
    started_at = wall_time()
    bricks = choose_bricks(volume, pool.nodes.online_names())

    def report_progress() -> None:
        count = sum(output.file_count for output in outputs.values())
        job.report_progress(_("Files counted: {count}").format(count=format_count(count)))

    def scan_node(node: str, own_bricks: Sequence[Brick], node_job: Job) -> None:
        for brick in own_bricks:
            arguments = (brick.path, volume.uuid, directory, str(volume.data_bricks_per_set), str(MAX_ENTRIES))
            argv = (*_LOW_PRIORITY, "python3", "-I", "-c", bundled_script("gluster", "usage.py"), *arguments)
            command = Command(argv, timeout=None, include_in_recording=False)
            check_result(node, command, pool.nodes[node].stream(command, outputs[brick.name], node_job))

    outputs = {brick.name: _ScanOutput(report_progress) for brick in bricks}
    by_node = group_by_key((brick.node, brick) for brick in bricks)
    gather_or_raise({node: partial(scan_node, node, own) for node, own in by_node.items()}, job)
    try:
        return _merge_sets(volume, directory, [json.loads(output.last_line) for output in outputs.values()], started_at)
    except (KeyError, TypeError, ValueError) as error:
        raise UnexpectedOutput(_("The result of the scan cannot be read."), details=str(error)) from error


def _merge_sets(volume: Volume, directory: str, sets: Sequence[Mapping[str, Any]], started_at: float) -> UsageReport:
    def add_up(key: str, kind: EntryKind) -> tuple[UsageEntry, ...]:
        sizes: Counter[str] = Counter()
        counts: Counter[str] = Counter()
        for name, size, file_count in (entry for result in sets for entry in result[key]):
            sizes[str(name)] += int(size)
            counts[str(name)] += int(file_count)
        return largest_first(UsageEntry(kind, name, size, counts[name]) for name, size in sizes.items())[:MAX_ENTRIES]

    folders = add_up("folders", EntryKind.FOLDER)
    if not folders:
        text = _("Volume {volume} has no folder {path}.")
        hint = _("Use forward slashes, and the exact upper and lower case.")
        raise NotFound(text.format(volume=volume.name, path=printable(directory)), hint=hint)
    return UsageReport(
        volume=volume.name,
        total=folders[0],
        scanned_at=started_at,
        folders=folders[1:],
        files=add_up("files", EntryKind.FILE),
        owners=add_up("owners", EntryKind.OWNER),
        recycle_bins=add_up("recycle_bins", EntryKind.FOLDER),
        # A listed folder is known from at least one set.
        tolerance=sum(sorted(int(result["largest_omitted_folder"]) for result in sets)[1:]),
        unreadable_count=sum(int(result["unreadable"]) for result in sets),
        was_moving_data=bool(volume.heal_pending or volume.active_task),
    )
