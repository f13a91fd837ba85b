"""Create and delete snapshots. Call these functions within `changing`. They raise OSError."""

from __future__ import annotations

import time
from collections.abc import Sequence

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.failover_snapshots import TIME_FORMAT, Snapshot, list_snapshots
from nascluster_node.names import SNAPSHOTS

from nascluster_subvolumes.volume import make_directory, require_subvolume


def prepare_directory(volume: str, subvolume: str) -> None:
    """Samba lists a share's snapshots as the user, who must not see which other shares have some."""
    require_subvolume(volume, subvolume)
    top = failover.mount_point(volume) / SNAPSHOTS
    directory = failover.snapshot_directory(volume, subvolume)
    for parent in dict.fromkeys((top, directory.parent)):
        make_directory(parent, 0o711)
    make_directory(directory, 0o755)


def create(volume: str, subvolume: str, label: str) -> str:
    """Return the new snapshot's name once btrfs has committed it. Previous Versions tells snapshots by their second."""
    prepare_directory(volume, subvolume)
    taken = {snapshot.time for snapshot in list_snapshots(volume, subvolume)}
    while (now := int(time.time())) in taken:
        time.sleep(0.2)
    target = failover.snapshot_directory(volume, subvolume) / f"{label}_{time.strftime(TIME_FORMAT, time.gmtime(now))}"
    run_command("btrfs", "subvolume", "snapshot", "-r", failover.mount_point(volume) / subvolume, target)
    return target.name


def delete(snapshots: Sequence[Snapshot]) -> None:
    """btrfs frees their space afterwards, and resumes that on the next holder."""
    if snapshots:
        run_command("btrfs", "subvolume", "delete", "--commit-after", *(snapshot.path for snapshot in snapshots))
