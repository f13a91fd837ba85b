"""The usage of a thin pool, and the space into which it can grow."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.disks import THIN_DATA_WARN_PERCENT, THIN_METADATA_WARN_PERCENT
from nasclustergui.core.i18n import N_

ORPHAN_ADVICE = N_(
    "If you need no files from them, stop what uses them (“fuser -vm”), and run “umount” and “lvremove”."
)
MAPPED_DEVICES = ("/dev/mapper/", "/dev/dm-")
AUTOMOUNT_DEVICE = "systemd-1"  # GlusterFS reports this in place of the device that is mounted over it.


class ThinPoolMode(StrEnum):
    """The values appear in recordings and JSON output."""

    WRITABLE = "writable"
    OUT_OF_SPACE = "out-of-space"
    NEEDS_REPAIR = "needs-repair"  # The metadata is full or damaged, or a disk has failed.


@dataclass(frozen=True)
class ThinPool:
    """A thin pool that holds bricks.

    Attributes:
        name: "GROUP/POOL", as LVM's commands take it.
        size: The space for data, in bytes.
        data_percent, metadata_percent: Rounded down. None if the pool has failed.
        bricks: The names of the bricks on it, of all volumes.
        orphaned_snapshots: The devices of snapshots that glusterd no longer knows.
    """

    node: str
    name: str
    mode: ThinPoolMode
    size: int
    data_percent: int | None = None
    metadata_percent: int | None = None
    bricks: tuple[str, ...] = ()
    orphaned_snapshots: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        return f"{self.node}:{self.name}"

    @property
    def is_nearly_full(self) -> bool:
        lacks_data_space = (self.data_percent or 0) >= THIN_DATA_WARN_PERCENT
        return lacks_data_space or (self.metadata_percent or 0) >= THIN_METADATA_WARN_PERCENT


@dataclass(frozen=True)
class ThinStorage:
    """The thin pools of one volume, and the error of each node whose pools could not be read."""

    pools: tuple[ThinPool, ...] = ()
    node_errors: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class ThinPoolSpace:
    """What LVM reports about a pool and its volume group, in bytes.

    Attributes:
        enlarged_disks: For each physical volume whose device has grown, the space that LVM does not use yet.
        sector_sizes: The logical sector size of each block device of the node.
        group_sector_size: That of the volume group's disks, or None if unknown.
    """

    pool: ThinPool
    data_size: int
    metadata_size: int
    group_free: int
    extent_size: int
    enlarged_disks: Mapping[str, int] = field(default_factory=dict)
    sector_sizes: Mapping[str, int] = field(default_factory=dict)
    group_sector_size: int | None = None

    @property
    def unused(self) -> int:
        return self.group_free + sum(self.enlarged_disks.values())


@dataclass(frozen=True)
class BrickDiskContents:
    """The file system of a brick. `other_file` is the path of something else that it holds, or ""."""

    brick: str
    mount_point: str
    device: str
    other_file: str = ""
