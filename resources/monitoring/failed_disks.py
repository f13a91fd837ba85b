"""Report which disks of this node's OSDs and bricks are dead, and remember the others for the day when they are.

Written by NAS Cluster GUI, which starts it with nascluster-failed-disks.timer.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_node import data_disks
from nascluster_node.metrics import format_sample, write_metrics


def disk_labels(use: str, model: str, serial: str) -> dict[str, str]:
    """Describe it like disk_health.py."""
    disk = ", ".join(filter(None, (model, serial and f"S/N:{serial}")))
    return {"disk": disk, "osd" if use.startswith("osd.") else "mountpoint": use}


def disk_samples(disk: data_disks.DataDisk) -> Iterator[str]:
    """A disk that was taken out for a fault counts as failed until another one has taken its place."""
    identity = disk.identity
    has_failed = disk.condition in (data_disks.MISSING, data_disks.UNREADABLE)
    old = disk.replacement
    if old is not None:
        old_labels = disk_labels(disk.use, old.get("model", ""), old.get("serial", ""))
        yield format_sample("nascluster_disk_replacement", old_labels, 1)
        if old.get("is_taken_out") and disk.content in ("", old.get("content")):
            yield format_sample("nascluster_data_disk_failed", old_labels, bool(old.get("has_fault")))
            return
    labels = disk_labels(disk.use, identity.model, identity.serial)
    yield format_sample("nascluster_data_disk_failed", labels, has_failed)


def main() -> None:
    disks = data_disks.examine_data_disks(data_disks.list_disks())
    write_metrics("failed-disks", [sample for disk in disks for sample in disk_samples(disk)])
    data_disks.remember_disks(disks)


if __name__ == "__main__":
    main()
