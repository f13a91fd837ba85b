"""The statuses that a resource can have, and their labels."""

from enum import StrEnum

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.drbd.model import Presence, Replica, Resource
from nasclustergui.ui.theme.states import DisplayState


class ResourceStatus(StrEnum):
    """The values appear in JSON output. Among equally severe problems, the one listed first gives the status."""

    SPLIT_BRAIN = "split-brain"
    UNRELATED_DATA = "unrelated-data"
    UNSAFE_MOUNT = "unsafe-mount"
    IO_FAILING = "io-failing"
    NO_QUORUM = "no-quorum"
    SUSPENDED = "suspended"
    NO_VALID_DATA = "no-valid-data"
    NO_PRIMARY = "no-primary"
    MIXED_ROLES = "mixed-roles"
    UNKNOWN = "unknown"
    FILE_SYSTEM_ERRORS = "file-system-errors"
    READ_ONLY = "read-only"
    NEVER_SYNCED = "never-synced"
    DISKLESS = "diskless"
    DOWN = "down"
    DEGRADED = "degraded"
    WRONG_SECRET = "wrong-secret"
    DISCONNECTED = "disconnected"
    CONNECTING = "connecting"
    OUT_OF_SYNC = "out-of-sync"
    SYNC_STALLED = "sync-stalled"
    SYNC_PAUSED = "sync-paused"
    SYNCING = "syncing"
    VERIFYING = "verifying"
    VERIFY_INTERRUPTED = "verify-interrupted"
    HEALTHY = "healthy"

    @property
    def label(self) -> str:
        return {
            ResourceStatus.SPLIT_BRAIN: _("Split-brain"),
            ResourceStatus.UNRELATED_DATA: _("Unrelated data"),
            ResourceStatus.UNSAFE_MOUNT: _("Unsafe mount"),
            ResourceStatus.IO_FAILING: _("I/O failing"),
            ResourceStatus.NO_QUORUM: _("No quorum"),
            ResourceStatus.SUSPENDED: _("I/O suspended"),
            ResourceStatus.NO_VALID_DATA: _("No valid data"),
            ResourceStatus.NO_PRIMARY: _("No primary"),
            ResourceStatus.MIXED_ROLES: _("Mixed roles"),
            ResourceStatus.UNKNOWN: _("Unknown"),
            ResourceStatus.FILE_SYSTEM_ERRORS: _("File system errors"),
            ResourceStatus.READ_ONLY: _("Read-only"),
            ResourceStatus.NEVER_SYNCED: _("Never synced"),
            ResourceStatus.DISKLESS: _("Disk detached"),
            ResourceStatus.DOWN: pgettext("DRBD resource", "Down"),
            ResourceStatus.DEGRADED: _("Degraded"),
            ResourceStatus.WRONG_SECRET: _("Wrong secret"),
            ResourceStatus.DISCONNECTED: _("Disconnected"),
            ResourceStatus.CONNECTING: _("No connection"),
            ResourceStatus.OUT_OF_SYNC: _("Out of sync"),
            ResourceStatus.SYNC_STALLED: _("Resync stalled"),
            ResourceStatus.SYNC_PAUSED: _("Resync paused"),
            ResourceStatus.SYNCING: _("Resyncing"),
            ResourceStatus.VERIFYING: _("Verifying"),
            ResourceStatus.VERIFY_INTERRUPTED: _("Verification interrupted"),
            ResourceStatus.HEALTHY: _("Healthy"),
        }[self]


def replica_badge(resource: Resource, replica: Replica) -> tuple[DisplayState, str]:
    """Return the status of one node's copy, judged by the views of all nodes."""
    if not replica.is_up:
        return {
            Presence.DOWN: (DisplayState.WARNING, ResourceStatus.DOWN.label),
            Presence.UNREADABLE: (DisplayState.UNKNOWN, _("Not read")),
            Presence.NOT_IN_PROFILE: (DisplayState.UNKNOWN, _("Not in profile")),
        }[replica.presence]
    is_split = any(replica in pair for pair in resource.split_brain_pairs)
    is_unrelated = any(replica in pair for pair in resource.unrelated_data_pairs)
    has_lost_disk = any(volume.has_lost_disk for volume in replica.volumes)
    is_sync_target = any(volume.replication.is_sync_target for volume in replica.peer_volumes)
    no_quorum_state = DisplayState.CRITICAL if replica.is_primary else DisplayState.WARNING
    badges = (
        (is_split, DisplayState.CRITICAL, ResourceStatus.SPLIT_BRAIN.label),
        (is_unrelated, DisplayState.CRITICAL, ResourceStatus.UNRELATED_DATA.label),
        (replica.forces_io_failures, DisplayState.CRITICAL, ResourceStatus.IO_FAILING.label),
        (not replica.has_quorum, no_quorum_state, ResourceStatus.NO_QUORUM.label),
        (bool(replica.io_suspended_reason), DisplayState.CRITICAL, ResourceStatus.SUSPENDED.label),
        (has_lost_disk, DisplayState.WARNING, ResourceStatus.DISKLESS.label),
        (is_sync_target, DisplayState.BUSY, _("Sync target")),
        (
            not replica.is_diskless_client and not resource.has_newest_data(replica),
            DisplayState.WARNING,
            _("Not up to date"),
        ),
        (not replica.has_connection, DisplayState.WARNING, ResourceStatus.CONNECTING.label),
        (replica.is_diskless_client, DisplayState.OK, _("Diskless client")),
        (replica.differing_bytes > 0, DisplayState.WARNING, ResourceStatus.OUT_OF_SYNC.label),
    )
    return next(((state, text) for applies, state, text in badges if applies), (DisplayState.OK, _("Up to date")))
