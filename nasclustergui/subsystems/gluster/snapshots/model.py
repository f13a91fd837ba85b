"""Data types for the snapshots of a pool."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.stored import stored_as

MAX_SNAPSHOTS = 256  # glusterd's upper limit per volume


@stored_as(created_at="created")
@dataclass(frozen=True)
class Snapshot:
    """A snapshot as reported by `snapshot info`.

    Attributes:
        volume: The origin volume.
        active: Whether its bricks are mounted and served.
        created_at: Unix time, None if it could not be parsed.
        storage_id: The name of its internal volume, after which its logical volumes are named.
    """

    name: str
    uuid: str
    volume: str
    active: bool
    created_at: float | None = None
    description: str = ""
    storage_id: str = ""


@dataclass(frozen=True)
class SnapshotLimits:
    """The snapshot limits of a volume: its own hard limit and the effective one."""

    hard: int
    effective: int


@stored_as(limits_by_volume="volumes")
@dataclass(frozen=True)
class SnapshotConfig:
    """The output of `snapshot config`.

    Attributes:
        hard_limit: The pool-wide limit. The smaller of this and a volume's own limit applies.
        soft_percent: The percentage of the hard limit at which warnings and auto-delete begin.
        limits_by_volume: The limits by volume name.
    """

    hard_limit: int
    soft_percent: int
    auto_delete: bool
    activate_on_create: bool
    limits_by_volume: Mapping[str, SnapshotLimits] = field(default_factory=dict)

    def effective_limit(self, volume: str) -> int:
        limits = self.limits_by_volume.get(volume)
        return limits.effective if limits is not None else self.hard_limit


@dataclass(frozen=True)
class SnapshotBrick:
    """A brick of a snapshot, from `snapshot status`.

    `used_percent` and `size` are "" while the snapshot is inactive. `lost` means that its node cannot read it.
    `running` is None if GlusterFS gave no status.
    """

    name: str
    running: bool | None
    used_percent: str = ""
    size: str = ""
    lost: bool = False


@dataclass(frozen=True)
class BrickSnapshotSupport:
    """The storage below a brick's file system.

    Attributes:
        brick: For example "node1:/bricks/d1/data".
        supports_snapshots: Whether gluster can snapshot it, which requires thin LVM or ZFS. None if unknown.
        device: The block device, as reported by the node.
        thin_pool: The LVM thin pool, or "".
        reason: Why snapshots are not supported, or why that is unknown.
    """

    brick: str
    supports_snapshots: bool | None
    device: str = ""
    filesystem: str = ""
    thin_pool: str = ""
    reason: str = ""


@dataclass(frozen=True)
class SnapshotInventory:
    """All snapshots of the pool and the snapshot configuration. Read without gluster's lock."""

    snapshots: tuple[Snapshot, ...]
    config: SnapshotConfig

    def of_volume(self, volume: str) -> tuple[Snapshot, ...]:
        """Return the snapshots of a volume, newest first."""
        snapshots = [snapshot for snapshot in self.snapshots if snapshot.volume == volume]
        return tuple(sorted(snapshots, key=lambda snapshot: (snapshot.created_at or 0.0, snapshot.name), reverse=True))

    def by_name(self, name: str) -> Snapshot | None:
        return next((snapshot for snapshot in self.snapshots if snapshot.name == name), None)


def supports_snapshots(storages: tuple[BrickSnapshotSupport, ...]) -> bool | None:
    """Return True if all bricks support snapshots, False if one is known not to, and None if it is unknown."""
    if any(storage.supports_snapshots is False for storage in storages):
        return False
    return True if storages and all(storage.supports_snapshots for storage in storages) else None
