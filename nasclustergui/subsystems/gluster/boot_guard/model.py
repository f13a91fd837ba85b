"""What a node holds of the pool's snapshots."""

from dataclasses import dataclass


@dataclass(frozen=True)
class StoredSnapshotBrick:
    """A brick on a logical volume that glusterd created and mounts.

    Attributes:
        snapshot: "" if the brick belongs to a clone or a restored volume.
        is_found_by_glusterd: Whether it is readable, and in the volume group where glusterd looks for it.
    """

    name: str
    snapshot: str
    volume: str
    is_mounted_at_start: bool = True
    is_readable: bool = True
    is_found_by_glusterd: bool = True


@dataclass(frozen=True)
class SnapshotStore:
    """The snapshots on one node.

    Attributes:
        has_guard: Whether the boot guard is installed and enabled, and not outdated.
        has_outdated_guard: Whether an outdated one is.
        requires_mounts: Whether its glusterd exits if it cannot mount a snapshot.
        damaged_records: The entries of /var/lib/glusterd/snaps that glusterd cannot load.
        error: Why the node could not be read. The other fields then mean nothing.
    """

    node: str
    has_guard: bool = False
    requires_mounts: bool = True
    damaged_records: tuple[str, ...] = ()
    bricks: tuple[StoredSnapshotBrick, ...] = ()
    error: str = ""
    has_outdated_guard: bool = False

    @property
    def lost_bricks(self) -> tuple[StoredSnapshotBrick, ...]:
        """The bricks of snapshots that cannot be read."""
        return tuple(brick for brick in self.bricks if brick.snapshot and not brick.is_readable)

    @property
    def blocking_bricks(self) -> tuple[StoredSnapshotBrick, ...]:
        """The bricks that make glusterd exit unless the node has the boot guard."""
        required = (brick for brick in self.bricks if self.requires_mounts and brick.is_mounted_at_start)
        return tuple(brick for brick in required if not brick.is_found_by_glusterd)

    @property
    def blocks_glusterd(self) -> bool:
        return not self.has_guard and bool(self.damaged_records or self.blocking_bricks)

    def has_lost(self, snapshot: str) -> bool:
        return any(brick.snapshot == snapshot for brick in self.lost_bricks)
