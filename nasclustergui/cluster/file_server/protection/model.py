"""The protection of one store of data."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.subsystems.backup.model import BackupSource
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot


class DataKind(StrEnum):
    VOLUME = "volume"
    FAILOVER_VOLUME = "failover-volume"
    SMB_SHARE = "smb-share"
    NFS_EXPORT = "nfs-export"
    CEPH_IMAGE = "ceph-image"
    CEPH_FILE_SYSTEM = "cephfs"
    DRBD_RESOURCE = "drbd-resource"
    DOCKER_VOLUME = "docker-volume"
    K3S_CLAIM = "k3s-claim"


class ProtectionLevel(StrEnum):
    UNKNOWN = "unknown"
    NONE = "none"
    SNAPSHOTS_ONLY = "snapshots-only"
    PARTIAL = "partial"
    JOB_PROBLEM = "job-problem"
    UNPROVEN = "unproven"
    PROVEN = "proven"


class NoBackupReason(StrEnum):
    """Why a job that covers a path has no backup of it."""

    NOT_YET = "not-backed-up-yet"
    EXCLUDED = "excluded"


@dataclass(frozen=True)
class FolderFacts:
    """What the bricks or the holder show of a folder.

    Attributes:
        since: When it got its present path. None if it is missing or behind a symbolic link.
        files: Some of its files, as paths in the volume. They are read only if a job has exclusions.
        is_assumed: Whether a recording lacks these facts, so that the folder is taken to be old.
    """

    since: float | None
    files: tuple[str, ...] = ()
    is_assumed: bool = False


@dataclass(frozen=True)
class ProtectionFacts:
    """What the report needs besides the cluster's state. `snapshots` is None if they are not read."""

    snapshots: tuple[Snapshot, ...] | None = None
    folders: Mapping[str, FolderFacts] = field(default_factory=dict)  # by location
    error: str = ""


@dataclass(frozen=True)
class Protection:
    """The field names are those of `backup protection --json`.

    Attributes:
        source: Where it is on a volume. Without one, no job can back it up.
        redundancy: Its layout, as text.
        snapshots: The number of those that contain it. `last_snapshot` is None if its time is unknown.
        seconds_at_risk: The age of the last backup, or None if there is no usable one.
        lacks_recovery_sheet: Whether only that keeps the level from being PROVEN.
        stale: Whether any of this is from an earlier reading.
        last_verified: When its replicas were last compared or a scrub passed. `verification` is the result, as text.
    """

    kind: DataKind
    name: str
    level: ProtectionLevel = ProtectionLevel.NONE
    source: BackupSource | None = None
    redundancy: str = ""
    snapshots: int = 0
    last_snapshot: float | None = None
    job: str = ""
    last_backup: float | None = None
    last_proven_restore: float | None = None
    seconds_at_risk: float | None = None
    details: str = ""
    stale: bool = False
    last_verified: float | None = None
    verification: str = ""
    verification_details: str = ""
    reason: NoBackupReason | None = None
    lacks_recovery_sheet: bool = False

    @property
    def key(self) -> str:
        return f"{self.kind}/{self.name}"
