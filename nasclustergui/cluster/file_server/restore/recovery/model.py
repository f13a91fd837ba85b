"""What a recovery is planned from."""

from dataclasses import dataclass, field

from nasclustergui.cluster.file_server.restore.model import (
    FileRestoreSpec,
    RestoreLocation,
    RestorePoint,
    RestorePreview,
    SavedLimit,
)
from nasclustergui.cluster.file_server.restore.safeguards import RestoreSafeguards
from nasclustergui.core.snapshot_schedules import SnapshotSchedule
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.gluster.snapshots.saved_schedules import ScheduleTarget
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.model.domain import DomainFacts
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.facts import NfsSetupFacts
from nasclustergui.subsystems.share.recovery.saved import SavedServer


@dataclass(frozen=True)
class VolumeRecovery:
    """One volume's part of the backup.

    Attributes:
        quotas: None for a failover volume, like `schedule_target`.
        preview: None if its files are left as they are.
    """

    spec: FileRestoreSpec
    quotas: QuotaTarget | None
    preview: RestorePreview | None
    safeguards: RestoreSafeguards = field(default_factory=RestoreSafeguards)
    schedule_target: ScheduleTarget | None = None

    @property
    def point(self) -> RestorePoint:
        return self.spec.point


@dataclass(frozen=True)
class RecoveryFacts:
    """The backup and the new cluster.

    Attributes:
        limits: None if the backup has only the size limits of the shares.
        domain: None unless the cluster must join one.
        schedules: Those of GlusterFS volumes. None if the backup does not list them.
    """

    state: ShareState
    saved: SavedServer
    volumes: tuple[VolumeRecovery, ...]
    limits: tuple[SavedLimit, ...] | None
    nfs: NfsSetupFacts
    announcer: AnnouncerFacts
    domain: DomainFacts | None = None
    schedules: tuple[SnapshotSchedule, ...] | None = None

    def covers(self, volume: str, directory: str) -> bool:
        return any(part.point.volume == volume and part.point.covers(directory) for part in self.volumes)


def whole_volume_spec(point: RestorePoint) -> FileRestoreSpec:
    """The permissions come back with the accounts that they name."""
    location = RestoreLocation.of_volume(point.volume)
    return FileRestoreSpec(location, point, chosen_paths=("",), overwrite=True, earlier_permissions=True)
