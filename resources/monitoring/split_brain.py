"""Report how many entries of each replicated volume are in split-brain, in a file that the node exporter reads.

GlusterFS is asked only while a brick of this node has pending heals. "heal info" does not take the cluster's lock.
Written by NAS Cluster GUI, which starts it with nascluster-split-brain.timer.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection
from contextlib import suppress
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node.glusterd import read_volume_settings
from nascluster_node.heal_info import count_split_brains
from nascluster_node.metrics import format_sample, metrics_file, write_metrics


def read_metric(file: Path, metric: str) -> dict[str, int]:
    """Return the sum of a metric for each volume."""
    sums: dict[str, int] = {}
    with suppress(FileNotFoundError):
        for volume, value in re.findall(rf'(?m)^{metric}{{volume="([^"]+)".* (\d+)$', file.read_text("utf-8")):
            sums[volume] = sums.get(volume, 0) + int(value)
    return sums


def is_replicated(volume: str) -> bool:
    with suppress(FileNotFoundError):
        return read_volume_settings(volume).get("replica_count") != "1"
    return False


def highest_count(answers: Collection[int | None], previous: int) -> tuple[int, bool]:
    """Return the highest count of any brick, and whether all bricks answered. If not, the count never falls."""
    counts = [answer for answer in answers if answer is not None]
    if counts and len(counts) == len(answers):
        return max(counts), True
    return max([previous, *counts]), False


def query_volume(volume: str) -> Collection[int | None]:
    with suppress(OSError, KeyError, ValueError):
        return count_split_brains(volume).by_brick.values()
    return ()


def main() -> None:
    previous = read_metric(metrics_file("split-brain"), "gluster_volume_split_brain_count")
    lines = []
    for volume, pending in read_metric(metrics_file("bricks"), "gluster_volume_heal_count").items():
        if is_replicated(volume):
            count, is_complete = highest_count(query_volume(volume), previous.get(volume, 0)) if pending else (0, True)
            lines.append(format_sample("gluster_volume_split_brain_count", {"volume": volume}, count))
            lines.append(format_sample("gluster_volume_split_brain_checked", {"volume": volume}, is_complete))
    write_metrics("split-brain", lines)


if __name__ == "__main__":
    main()
