"""What some plans must know about backing disks, beyond the state. Sizes are in bytes."""

from dataclasses import dataclass

from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Resource

_BLOCK = 4096
_FIXED_METADATA = 9 * _BLOCK  # The superblock and the activity log
_DATA_PER_BITMAP_BLOCK = 128 << 20


@dataclass(frozen=True)
class BackingDisk:
    """The attached disk of one volume on one node.

    Attributes:
        signatures: What the volume and the active devices on top of it hold, such as "ext4".
        file_system_size: The size of the file system that is mounted from the volume, or 0.
        file_system_extent: How much of the device a mounted ext3, ext4 or XFS spans, or 0.
    """

    node: str
    volume: int
    size: int
    signatures: tuple[str, ...] = ()
    file_system_size: int = 0
    file_system_extent: int = 0


@dataclass(frozen=True)
class InspectedResource:
    """A state, together with the attached disks of the resource with this name."""

    state: DrbdState
    name: str
    disks: tuple[BackingDisk, ...]

    @property
    def resource(self) -> Resource:
        return self.state.resource(self.name)


def size_without_metadata(disk_size: int, peer_count: int = 1) -> int:
    """Return what remains of a disk with internal metadata."""
    bitmap_blocks = (disk_size + _DATA_PER_BITMAP_BLOCK - 1) // _DATA_PER_BITMAP_BLOCK
    return disk_size - disk_size % _BLOCK - _FIXED_METADATA - peer_count * bitmap_blocks * _BLOCK


def usable_size(resource: Resource, replica: Replica, volume: int, disk_size: int) -> int:
    """Return how large the volume can be on a disk of this size."""
    configured = replica.host_config.volume(volume) if replica.host_config else None
    if configured and configured.meta_disk != "internal":
        return disk_size
    return size_without_metadata(disk_size, peer_count=len(resource.replicas) - 1)
