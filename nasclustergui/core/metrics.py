"""Samples of a node's CPU, memory, disk and network usage."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class FileSystem:
    """A line of `df -B1 -P -T`. Sizes are in bytes; `free` is the space available to non-root users.

    `is_unreadable` means that its mount point cannot be examined. df still reports the space of a dead file system.
    """

    device: str
    type: str
    mount: str
    size: int
    free: int
    is_unreadable: bool = False

    @property
    def used_percent(self) -> float:
        """Used space, from 0 to 100."""
        return 100.0 * (self.size - self.free) / self.size if self.size else 0.0


@dataclass(frozen=True, slots=True)
class NodeMetricsSample:
    """A node's metrics at one point in time. Rates are averages since the previous sample, and NaN in the first one.

    Attributes:
        at: The Unix time on the workstation when the sample arrived.
        uptime: In seconds.
        load: The one-minute load average.
        cpu_percent: From 0 to 100 across all cores; NaN in the first sample.
        memory_total: In bytes.
        memory_available: In bytes.
        read_rate: Bytes per second from all physical disks.
        write_rate: Bytes per second to all physical disks.
        receive_rate: Bytes per second on all interfaces except lo.
        send_rate: Bytes per second on all interfaces except lo.
        filesystems: From the last `df`, at most 30 s old, without network, tmpfs and overlay mounts.
    """

    at: float
    uptime: float
    load: float
    cpu_percent: float
    memory_total: int
    memory_available: int
    read_rate: float
    write_rate: float
    receive_rate: float
    send_rate: float
    filesystems: tuple[FileSystem, ...] = ()

    @property
    def memory_percent(self) -> float:
        """Used memory, from 0 to 100."""
        used = self.memory_total - self.memory_available
        return 100.0 * used / self.memory_total if self.memory_total else float("nan")

    @property
    def disk_percent(self) -> float:
        """Used space across all file systems, from 0 to 100, or NaN if there are none."""
        size = sum(filesystem.size for filesystem in self.filesystems)
        free = sum(filesystem.free for filesystem in self.filesystems)
        return 100.0 * (size - free) / size if size else float("nan")

    @property
    def fullest_percent(self) -> float:
        """Used space on the fullest file system, from 0 to 100, or NaN if there are none."""
        return max((filesystem.used_percent for filesystem in self.filesystems), default=float("nan"))
