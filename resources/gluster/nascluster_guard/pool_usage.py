"""Read a thin pool's usage from the kernel, and decide how far its bricks must be restricted."""

from __future__ import annotations

import fcntl
import math
import re
import struct
from contextlib import suppress
from enum import IntEnum
from pathlib import Path
from typing import NamedTuple

from nascluster_guard.system import opened

MIN_RESERVE = 32 << 20
MAX_RESERVE = 8 << 30
METADATA_GROWTH_FRACTION = 0.8
RELEASE_MARGIN = 1.25  # A restriction ends only with this much more free space than it began with.

# From linux/dm-ioctl.h
_DM_TABLE_STATUS = 0xC138FD0C
_DM_NOFLUSH_FLAG = 1 << 11
_DM_IOCTL = struct.Struct("=3I II 8x I 16x 128s 136x")  # version, data_size, data_start, flags, name
_DM_TARGET_SPEC = struct.Struct("=8x Q 24x")  # length


class Restriction(IntEnum):
    """Each includes the previous ones."""

    NONE = 0
    WRITE_THROUGH = 1
    NO_NEW_DATA = 2
    STOPPED = 3


class PoolUsage(NamedTuple):
    size: int
    free: int
    metadata_fraction: float
    mode: str = "rw"  # as the kernel names it
    transaction: str = ""
    chunk_size: int = 1
    always_fits: bool = False  # Its volumes cannot outgrow its data space, so even none left is enough.

    @property
    def is_writable(self) -> bool:
        return self.mode == "rw"

    @property
    def is_out_of_data_space(self) -> bool:
        return self.mode == "out_of_data_space"

    @property
    def needs_repair(self) -> bool:
        return not (self.is_writable or self.is_out_of_data_space)

    @property
    def reserve(self) -> int:
        """The space that is kept for the file systems' own writes. The other limits are multiples of it."""
        return min(max(self.size // 200, MIN_RESERVE), MAX_RESERVE)

    @property
    def lacks_data_space(self) -> bool:
        return self.free < 8 * self.reserve

    @property
    def lacks_metadata_space(self) -> bool:
        return self.metadata_fraction >= METADATA_GROWTH_FRACTION

    def restriction(self, unflushed: int, margin: float = 1.0) -> Restriction:
        """`unflushed` counts the bytes of all disks, so it may only slow writes down, but never refuse them."""
        reserve = self.reserve * margin
        free = math.inf if self.always_fits else self.free
        free_metadata = (1 - self.metadata_fraction) / margin
        if not self.is_writable or free < reserve or free_metadata < 0.02:
            return Restriction.STOPPED
        if free < 2 * reserve or free_metadata < 0.04:
            return Restriction.NO_NEW_DATA
        if free - unflushed < 6 * reserve or free_metadata < 0.08:
            return Restriction.WRITE_THROUGH
        return Restriction.NONE


def pool_below(device: str) -> str:
    """Return the device-mapper name of the thin pool that holds the device, or ""."""
    directory = Path("/sys/block", device)
    with suppress(FileNotFoundError):
        if (directory / "dm/uuid").read_bytes().endswith(b"-tpool\n"):
            return (directory / "dm/name").read_text("utf-8").strip()
    return next(filter(None, (pool_below(lower.name) for lower in directory.glob("slaves/dm-*"))), "")


def lvm_name(pool: str) -> str:
    """Return GROUP/POOL. In the name of a device, LVM doubles their hyphens."""
    return re.sub("--?", lambda match: "-" if match[0] == "--" else "/", pool.removesuffix("-tpool"))


def read_usage(pool: str) -> PoolUsage:
    """Do what `dmsetup status --noflush` does, without starting a process several times a second."""
    return _read_status(pool, _DM_NOFLUSH_FLAG)


def resume_pool(pool: str) -> None:
    """Make a pool that ran out of data space accept writes again, if it has space now.

    The kernel checks for that only when it commits the metadata (`commit` in dm-thin.c), and a pool whose bricks are
    stopped may never commit again. Reading the status with a flush forces a commit, which waits for the disks.
    """
    if read_usage(pool).is_out_of_data_space:
        _read_status(pool, flags=0)


def _read_status(pool: str, flags: int) -> PoolUsage:
    buffer = bytearray(2048)
    _DM_IOCTL.pack_into(buffer, 0, 4, 0, 0, len(buffer), _DM_IOCTL.size, flags, pool.encode())
    with opened("/dev/mapper/control") as control:
        fcntl.ioctl(control, _DM_TABLE_STATUS, buffer)
    (sectors,) = _DM_TARGET_SPEC.unpack_from(buffer, _DM_IOCTL.size)
    status = buffer[_DM_IOCTL.size + _DM_TARGET_SPEC.size :].partition(b"\0")[0]
    return parse_usage(sectors * 512, status.decode())


def parse_usage(size: int, status: str) -> PoolUsage:
    if status in ("Fail", "Error"):
        return PoolUsage(size, free=0, metadata_fraction=1.0, mode=status)
    transaction, metadata, data, _held_root, mode, *_flags = status.split()
    used_metadata, total_metadata = map(int, metadata.split("/"))
    used, total = map(int, data.split("/"))
    free = size * (total - used) // total
    return PoolUsage(size, free, used_metadata / total_metadata, mode, transaction, chunk_size=size // total)


def read_unflushed_bytes() -> int:
    sizes = re.findall(r"^(?:Dirty|Writeback): +(\d+) kB", Path("/proc/meminfo").read_text("ascii"), re.MULTILINE)
    return 1024 * sum(map(int, sizes))
