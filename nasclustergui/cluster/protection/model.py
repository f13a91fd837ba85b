"""The protection of one store of data."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.subsystems.backup.model import BackupSource


class DataKind(StrEnum):
    VOLUME = "volume"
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


@dataclass(frozen=True)
class Protection:
    """The field names are those of `backup protection --json`.

    Attributes:
        source: Where it is on a GlusterFS volume. Without one, no job can back it up.
        redundancy: Its layout, as text.
        snapshots: Their number. `last_snapshot` is None if there is none or its time is unknown.
        seconds_at_risk: The age of the last backup, or None if there is no usable one.
        stale: Whether any of this is from an earlier reading.
        last_verified: When its replicas were last compared. `verification` is the result, as text.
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

    @property
    def key(self) -> str:
        return f"{self.kind}/{self.name}"
