"""Set size limits, and keep them in force. Call these functions within `changing`. They raise OSError.

btrfs forgets all limits when its quotas are turned off, so the volume has a file with the limit by subvolume ID.
"""

from __future__ import annotations

import struct
from pathlib import Path

from nascluster_node import failover
from nascluster_node.commands import run_command
from nascluster_node.failover_limits import has_any_limit, has_quotas, query_file_system, read_size_limit, subvolume_id
from nascluster_node.failover_snapshots import list_subvolumes
from nascluster_node.files import read_json, write_json
from nascluster_node.names import SNAPSHOTS

from nascluster_subvolumes.volume import make_directory, require_subvolume

_FORMAT = 1
_QUOTA_RESCAN_STATUS = 0x8040942D  # A request of linux/btrfs.h


def set_limit(volume: str, subvolume: str, size: int) -> None:
    """Limit a subvolume to `size` bytes, or lift its limit with 0. Quotas are on only while there is a limit."""
    path = require_subvolume(volume, subvolume)
    wanted = _read_wanted(volume) | {path: size}
    _write_wanted(volume, {other: limit for other, limit in wanted.items() if limit})
    if size:
        enforce(volume)
    elif has_quotas(path):
        run_command("btrfs", "qgroup", "limit", "none", path)
        if not any(wanted.values()) and not has_any_limit(path):
            run_command("btrfs", "quota", "disable", failover.mount_point(volume))


def enforce(volume: str) -> None:
    """Restore the limits that btrfs has lost, and start a rescan if it has stopped counting."""
    wanted = _read_wanted(volume)
    if not wanted:
        return
    top = failover.mount_point(volume)
    if not has_quotas(top):
        run_command("btrfs", "quota", "enable", top)  # It starts a rescan.
    for path, size in wanted.items():
        quota = read_size_limit(path)
        if quota is None:
            run_command("btrfs", "qgroup", "create", f"0/{subvolume_id(path)}", top)
        if quota is None or quota.limit != size:
            run_command("btrfs", "qgroup", "limit", str(size), path)
    if not _is_rescanning(top) and not all(is_enforced(path, size) for path, size in wanted.items()):
        run_command("btrfs", "quota", "rescan", top)


def is_enforced(path: Path, size: int) -> bool:
    quota = read_size_limit(path)
    return quota is not None and quota.limit == size and quota.is_enforced


def _is_rescanning(top: Path) -> bool:
    return bool(struct.unpack_from("Q", query_file_system(top, _QUOTA_RESCAN_STATUS, bytes(64)))[0])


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
    make_directory(_limits_file(volume).parent, 0o711)
    limits = {subvolume_id(path): size for path, size in wanted.items()}
    write_json(_limits_file(volume), {"format": _FORMAT, "limits": limits}, mode=0o600)
