"""Set size limits, and keep them in force. Call these functions within `changing`. They raise OSError.

btrfs forgets all limits when its quotas are turned off, so the volume has a file with the limit by subvolume ID.
"""

from __future__ import annotations

from pathlib import Path

from nascluster_node import failover
from nascluster_node.failover_limits import subvolume_id
from nascluster_node.failover_snapshots import list_subvolumes
from nascluster_node.files import read_json, write_json
from nascluster_node.names import SNAPSHOTS
from nascluster_node.nested_subvolumes import child_subvolumes
from nascluster_node.quota_groups import disable_unused_quotas, enforce_limits, lift_limit

from nascluster_subvolumes.volume import close_snapshots, require_subvolume

_FORMAT = 1


def set_limit(volume: str, subvolume: str, size: int) -> None:
    """Limit a subvolume to `size` bytes, or lift its limit with 0. Quotas are on only while there is a limit."""
    path = require_subvolume(volume, subvolume)
    if size and any("/" not in child for child in child_subvolumes(path)):
        raise OSError(
            f"The limit would not count the subvolumes in {path}. If they are home folders, set --user-limit to 0."
        )
    wanted = _read_wanted(volume) | {path: size}
    _write_wanted(volume, {other: limit for other, limit in wanted.items() if limit})
    if size:
        enforce(volume)
        return
    lift_limit(path)
    if not any(wanted.values()):
        disable_unused_quotas(failover.mount_point(volume))


def enforce(volume: str) -> None:
    """Restore the limits that btrfs has lost, and start a rescan if it has stopped counting."""
    enforce_limits(failover.mount_point(volume), _read_wanted(volume))


def _limits_file(volume: str) -> Path:
    return failover.mount_point(volume) / SNAPSHOTS / "limits.json"


def _read_wanted(volume: str) -> dict[Path, int]:
    stored = read_json(_limits_file(volume)) or {}
    if stored.get("format", _FORMAT) != _FORMAT:
        raise OSError(f"{_limits_file(volume)} is from a later release.")
    limits = stored.get("limits", {})
    paths = (failover.mount_point(volume) / name for name in list_subvolumes(volume)) if limits else ()
    return {path: size for path in paths if (size := limits.get(str(subvolume_id(path))))}


def _write_wanted(volume: str, wanted: dict[Path, int]) -> None:
    close_snapshots(volume)
    limits = {subvolume_id(path): size for path, size in wanted.items()}
    write_json(_limits_file(volume), {"format": _FORMAT, "limits": limits}, mode=0o600)
