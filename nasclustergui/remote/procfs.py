"""Parses the replies of the metrics loop that runs on each node.

A reply consists of the first lines of /proc/uptime, /proc/loadavg and /proc/stat; then all of /proc/net/dev,
/proc/diskstats and /proc/meminfo; and, if requested, "@df" and the output of df. The formats are described in proc(5),
the kernel's Documentation/admin-guide/iostats.rst and POSIX `df -P`. The parser uses `find` and single regular
expressions because it handles up to 200 replies a second.
"""

import re
from dataclasses import dataclass
from math import nan

from nasclustergui.core.disks import MOUNTED_BY_GLUSTERD
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample

SECTOR = 512  # /proc/diskstats always counts 512-byte sectors.

# Matches whole physical disks in /proc/diskstats. Partitions, loop, ram, zram and stacked devices (dm-N, mdN, drbdN,
# bcacheN) are excluded, so that no byte is counted twice.
_DISK_PATTERN = re.compile(
    rb"\n *\d+ +\d+ ([shv]d[a-z]+|xvd[a-z]+|nvme\d+n\d+|mmcblk\d+|dasd[a-z]+|pmem\d+|ubd[a-z]+)"
    rb" \d+ \d+ (\d+) \d+ \d+ \d+ (\d+) "
)
# Matches a line of /proc/net/dev. There may be no space after the colon.
_INTERFACE_PATTERN = re.compile(rb"\n *([^:\s|]+): *(\d+)(?: +\d+){7} +(\d+) ")
_MEMINFO_LINE = re.compile(rb"\n(?:MemTotal|MemAvailable|MemFree|Buffers|Cached):[^\n]*")
_REMOTE_TYPES = frozenset({"nfs", "nfs4", "cifs", "smb3", "ceph", "9p", "afs"})
_VIRTUAL_TYPES = frozenset({"tmpfs", "devtmpfs", "overlay", "squashfs", "ramfs", "efivarfs", "iso9660", "rootfs"})
_DF_LINE = re.compile(r"(.+?)\s+(?:([a-z]\S*)\s+)?(\d+)\s+(\d+)\s+(-?\d+)\s+(?:\d+%|-)\s+(/.*)")
_UNREADABLE = "@unreadable "  # Precedes a mount point, after the output of df.
_DF_BLOCKS = re.compile(r"(\d+)(B|K|M|G)?-blocks")
_UNITS = {None: 1, "B": 1, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30}


@dataclass(frozen=True, slots=True)
class ProcReading:
    """The counters of one reply.

    Attributes:
        uptime: In seconds.
        load: The one-minute load average.
        cpu_total: Clock ticks of all cores since boot.
        cpu_idle: Idle ticks, including I/O wait.
        memory_total: In bytes.
        memory_available: In bytes.
        disks: Bytes read and written since boot, per physical disk.
        interfaces: Bytes received and sent since boot, per interface except lo.
        filesystems: None if df was not requested or did not respond.
    """

    uptime: float
    load: float
    cpu_total: int
    cpu_idle: int
    memory_total: int
    memory_available: int
    disks: dict[bytes, tuple[int, int]]
    interfaces: dict[bytes, tuple[int, int]]
    filesystems: tuple[FileSystem, ...] | None


@dataclass(frozen=True, slots=True)
class NodeFacts:
    """Static facts about a node: its operating system name, kernel release and number of CPUs."""

    os_name: str = ""
    kernel: str = ""
    cores: int = 0


def parse_reading(data: bytes) -> ProcReading:
    """Parse a reply. Raises UnexpectedOutput."""
    try:
        return _reading(data)
    except (ValueError, IndexError) as error:
        excerpt = data[:2000].decode("utf-8", "replace")
        raise UnexpectedOutput(_("the node's metrics could not be parsed"), details=excerpt) from error


def _reading(data: bytes) -> ProcReading:
    first = data.index(b"\n")
    second = data.index(b"\n", first + 1)
    third = data.index(b"\n", second + 1)
    cpu = [int(word) for word in data[second + 1 : third].split()[1:9]]
    if not data.startswith(b"cpu", second + 1) or len(cpu) < 4:
        raise ValueError("no cpu line")
    memory = data.index(b"MemTotal:", third)
    df = data.find(b"\n@df\n", memory)
    interfaces = _INTERFACE_PATTERN.findall(data, third, memory)
    disks = _DISK_PATTERN.findall(data, third, memory)
    return ProcReading(
        uptime=float(data[:first].split()[0]),
        load=float(data[first:second].split()[0]),
        cpu_total=sum(cpu),  # User time already includes guest time (fields 9 and 10).
        cpu_idle=cpu[3] + (cpu[4] if len(cpu) > 4 else 0),
        memory_total=_meminfo_bytes(data, b"MemTotal:", memory),
        memory_available=_available_memory(data, memory),
        disks={name: (int(read) * SECTOR, int(written) * SECTOR) for name, read, written in disks},
        interfaces={name: (int(received), int(sent)) for name, received, sent in interfaces if name != b"lo"},
        filesystems=None if df < 0 else parse_df(data[df + 5 :].decode("utf-8", "surrogateescape")),
    )


def strip_reply(data: bytes) -> bytes:
    """Reduce a reply to the lines that `parse_reading` uses, about a tenth of it. Raises ValueError."""
    head = data.index(b"\n", data.index(b"\n", data.index(b"\n") + 1) + 1)
    memory = data.index(b"MemTotal:", head)
    df = data.find(b"\n@df\n", memory)
    matches = (*_INTERFACE_PATTERN.finditer(data, head, memory), *_DISK_PATTERN.finditer(data, head, memory))
    lines = b"".join(match[0] for match in matches)
    memory_lines = b"".join(
        match[0] for match in _MEMINFO_LINE.finditer(data, memory - 1, len(data) if df < 0 else df + 1)
    )
    return data[:head] + lines + memory_lines + (data[df:] if df >= 0 else b"")


def _meminfo_bytes(data: bytes, name: bytes, start: int) -> int:
    """Return a value from /proc/meminfo in bytes, or 0 if it is missing."""
    at = data.find(name, start)
    if at < 0:
        return 0
    at += len(name)
    return int(data[at : data.index(b"kB", at)]) * 1024


def _available_memory(data: bytes, start: int) -> int:
    if data.find(b"MemAvailable:", start) >= 0:
        return _meminfo_bytes(data, b"MemAvailable:", start)
    # Before Linux 3.14.
    return sum(_meminfo_bytes(data, name, start) for name in (b"MemFree:", b"\nBuffers:", b"\nCached:"))


def parse_df(text: str) -> tuple[FileSystem, ...]:
    """Parse the local, disk-backed file systems from `df -P`, with or without -T and with any block size."""
    lines = text.splitlines()
    blocks = _DF_BLOCKS.search(lines[0]) if lines else None
    if blocks is None:
        return ()
    size = int(blocks[1]) * _UNITS[blocks[2]]
    unreadable = {line.removeprefix(_UNREADABLE) for line in lines if line.startswith(_UNREADABLE)}
    filesystems = []
    for line in lines[1:]:
        match = _DF_LINE.fullmatch(line)
        if match is None:
            continue
        device, kind, total, _used, free, mount = match.groups()
        if mount.startswith(MOUNTED_BY_GLUSTERD):
            continue  # Nobody can free space in a snapshot, and a volume reports on its own bricks.
        kind = kind or ""
        remote = kind in _REMOTE_TYPES or kind.startswith("fuse.") or ":" in device
        # An overlay repeats the usage of another disk, which may be hidden. It matters once the system cannot write.
        is_full_root = mount == "/" and kind == "overlay" and 100 * int(free) < int(total)
        is_virtual = kind in _VIRTUAL_TYPES and not is_full_root
        if not remote and not is_virtual and (kind or device.startswith("/")) and int(total):
            filesystems.append(
                FileSystem(
                    device=device,
                    type=kind,
                    mount=mount,
                    size=int(total) * size,
                    free=max(0, int(free)) * size,
                    is_unreadable=mount in unreadable,
                )
            )
    return tuple(filesystems)


def parse_facts(data: bytes) -> NodeFacts:
    """Parse the loop's first reply: /etc/os-release, "@kernel", `uname -r`, "@cores" and the CPU count."""
    text = data.decode("utf-8", "surrogateescape")
    release, _mark, rest = text.partition("@kernel\n")
    kernel, _mark, cores = rest.partition("@cores\n")
    pretty = re.search(r"^PRETTY_NAME=[\"']?(.*?)[\"']?$", release, re.MULTILINE)
    count = cores.strip()
    return NodeFacts(pretty[1] if pretty else "", kernel.strip(), int(count) if count.isdecimal() else 0)


def to_sample(
    current: ProcReading, previous: ProcReading | None, at: float, filesystems: tuple[FileSystem, ...] = ()
) -> NodeMetricsSample:
    """Compute a sample from two readings. Rates are NaN without a previous reading or after a reboot.

    `at` is Unix time. `filesystems` are the last known ones, used if the reading has none.
    """
    seconds = current.uptime - previous.uptime if previous is not None else 0.0
    if previous is None or seconds <= 0:
        cpu = read = written = received = sent = nan
    else:
        cpu = _cpu_percent(current, previous)
        read, written = _rates(current.disks, previous.disks, seconds)
        received, sent = _rates(current.interfaces, previous.interfaces, seconds)
    latest_filesystems = filesystems if current.filesystems is None else current.filesystems
    return NodeMetricsSample(
        at=at,
        uptime=current.uptime,
        load=current.load,
        cpu_percent=cpu,
        memory_total=current.memory_total,
        memory_available=current.memory_available,
        read_rate=read,
        write_rate=written,
        receive_rate=received,
        send_rate=sent,
        filesystems=latest_filesystems,
    )


def _cpu_percent(current: ProcReading, previous: ProcReading) -> float:
    total = current.cpu_total - previous.cpu_total
    # The kernel's I/O wait counter can decrease slightly.
    idle = max(0, current.cpu_idle - previous.cpu_idle)
    return min(100.0, max(0.0, 100.0 * (1 - idle / total))) if total > 0 else nan


def _rates(
    current: dict[bytes, tuple[int, int]], previous: dict[bytes, tuple[int, int]], seconds: float
) -> tuple[float, float]:
    """Return the bytes per second in and out, summed over all devices.

    Devices that are missing from one reading or whose counters were reset are skipped.
    """
    total_in = total_out = 0
    for name, (bytes_in, bytes_out) in current.items():
        old = previous.get(name)
        if old is not None and bytes_in >= old[0] and bytes_out >= old[1]:
            total_in += bytes_in - old[0]
            total_out += bytes_out - old[1]
    return total_in / seconds, total_out / seconds
