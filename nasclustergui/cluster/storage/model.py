"""Volumes, the disks below them, and how raw space becomes usable space. Sizes are in bytes, and None if unknown."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.cluster.disks.inventory import ClusterDisk
from nasclustergui.core.i18n import _


class VolumeKind(StrEnum):
    FAILOVER = "failover"
    GLUSTER = "gluster"

    @property
    def label(self) -> str:
        return _("Failover volumes") if self is VolumeKind.FAILOVER else "GlusterFS"


@dataclass(frozen=True)
class StorageVolume:
    """One volume.

    Attributes:
        status: Its display state and label, and perhaps a detail.
        layout: How its data is protected, such as "3 copies".
        object_path: Its `ClusterObject.path`.
        open_action_id: Opens it on the page of its service.
    """

    name: str
    kind: VolumeKind
    status: tuple[str, ...]
    layout: str
    size: int | None
    used: int | None
    shares: tuple[str, ...]
    object_path: str
    open_action_id: str
    is_stale: bool


@dataclass(frozen=True)
class DiskUse:
    """What one OSD or brick says about the disk that it is on.

    Attributes:
        status: Its display state and label.
    """

    node: str
    device: str
    volumes: tuple[str, ...]
    status: tuple[str, ...]
    used_fraction: float | None


@dataclass(frozen=True)
class StorageDisk:
    """A disk with the volumes that have data on it.

    Attributes:
        status: The worse of its own health and the status of what runs on it.
    """

    disk: ClusterDisk
    status: tuple[str, ...]
    volumes: tuple[str, ...] = ()
    used_fraction: float | None = None


@dataclass(frozen=True)
class SpaceBreakdown:
    """Where the raw space of one kind of volume goes. If all parts are known, they add up to `raw`.

    Attributes:
        redundancy: The further copies, or the parity.
        reserve: What must stay free, and what thin pools keep for snapshots.
        other: One copy of Ceph's data outside the failover volumes.
        unassigned: By how much the volumes could still grow.
        used: In the volumes, like `free`.
    """

    kind: VolumeKind
    raw: int | None = None
    redundancy: int | None = None
    reserve: int | None = None
    other: int = 0
    unassigned: int = 0
    used: int | None = None
    free: int | None = None
    is_stale: bool = False

    @property
    def usable(self) -> int | None:
        return None if self.used is None or self.free is None else self.used + self.free + self.unassigned


@dataclass(frozen=True)
class StorageReport:
    """`gaps` says what it may lack."""

    spaces: tuple[SpaceBreakdown, ...] = ()
    volumes: tuple[StorageVolume, ...] = ()
    disks: tuple[StorageDisk, ...] = ()
    gaps: str = ""
