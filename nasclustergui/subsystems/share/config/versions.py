"""Samba's parameters for previous versions. It reads the snapshots through the file system of `resources/versions`."""

import posixpath

from nasclustergui.core.internal_names import SNAPSHOTS
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.model.shares import SmbShare

MOUNT_POINT = "/run/nascluster-versions"
UNIT = "nascluster-versions.service"
SNAPSHOT_DIRECTORY = "shadow:snapdir"
# GlusterFS's scheduled snapshots are named auto-VOLUME-daily_20270131-0200 (or hourly, weekly). Samba splits that here.
SNAPSHOT_DELIMITER = "ly_20"
_GLUSTER_NAMES = {
    "shadow:snapprefix": "^auto-",
    "shadow:delimiter": SNAPSHOT_DELIMITER,
    "shadow:format": "ly_%Y%m%d-%H%M",
}
_SUBVOLUME_NAMES = {"shadow:snapprefix": "^[A-Za-z0-9-]*$", "shadow:delimiter": "_", "shadow:format": "_%Y%m%d-%H%M%S"}


def version_parameters(share: SmbShare) -> dict[str, str]:
    return {
        "shadow:mountpoint": share.path.rstrip("/") or "/",
        SNAPSHOT_DIRECTORY: posixpath.join(
            MOUNT_POINT, share.share_volume.kind, share.volume, share.directory, SNAPSHOTS
        ),
        **_name_parameters(share),
    }


def _name_parameters(share: SmbShare) -> dict[str, str]:
    return _SUBVOLUME_NAMES if share.share_volume.supports(VolumeFeature.SUBVOLUMES) else _GLUSTER_NAMES


def has_checked_versions(share: SmbShare) -> bool:
    """Return whether today's permissions decide who reads the share's previous versions."""
    is_served = share.parameter_value(SNAPSHOT_DIRECTORY).startswith(f"{MOUNT_POINT}/")
    return is_served and "shadow_copy2" in share.vfs_modules


def reads_snapshots_directly(share: SmbShare) -> bool:
    """Return whether the share shows snapshots with the permissions that they had at the time."""
    return "shadow_copy2" in share.vfs_modules and not has_checked_versions(share)


def has_unchecked_versions(share: SmbShare) -> bool:
    """Return whether that was set up by an earlier release, and not by hand."""
    is_own = _name_parameters(share).items() <= share.parameters.items() and share.in_registry and bool(share.volume)
    return is_own and reads_snapshots_directly(share)


def checked_version_changes(share: SmbShare) -> dict[str, str]:
    """Return what such a share needs. One that uses libgfapi cannot reach the file system, and loses its versions."""
    if not has_unchecked_versions(share):
        return {}
    if share.uses_libgfapi:
        return {"vfs objects": " ".join(module for module in share.vfs_modules if module != "shadow_copy2")}
    return {name: value for name, value in version_parameters(share).items() if share.parameters.get(name) != value}
