"""Measure each lab node's own resource usage. The nodes share a kernel, so their /proc shows the same for all."""

import json
import re
import threading
import time
from bisect import bisect_right
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

from nasclustergui.recording.file import RecordingFile, StreamEntry
from tests.demo.office.hardware import MEMORY_KIB, rename_system_disk
from tests.lab import cgroups
from tests.lab.cluster import Lab
from tests.lab.paths import node_name

SAMPLE_INTERVAL = 2.0  # seconds
METER = "meter"  # the stream name, alongside the nodes' own metrics streams
CORES = 2  # per node
TICKS = 100  # per second, as counted in /proc/stat
_LOOP = re.compile(r"(loop\d+) \d+ \d+ (\d+) \d+ \d+ \d+ (\d+) ")
_BRICK = re.compile(rb"/dev/(loop\d+)\b.*/bricks/d(\d+)")
_STAT_WRITER = """
import glob, os, sys, time
cores, ticks = map(int, sys.argv[1:])
usage_file = (glob.glob("/sys/fs/cgroup/unified/cpu.stat") or ["/sys/fs/cgroup/cpu.stat"])[0]
rest = "".join(line for line in open("/proc/stat") if not line.startswith("cpu"))
target = os.open("/run/own-stat", os.O_WRONLY | os.O_CREAT, 0o644)
while True:
    busy = int(open(usage_file).read().split()[1]) * ticks // 10**6 // cores
    idle = int(time.monotonic() * ticks) - busy
    rows = [("cpu ", cores), *((f"cpu{core}", 1) for core in range(cores))]
    text = "".join(f"{name} {busy * count} 0 0 {idle * count} 0 0 0 0 0 0\\n" for name, count in rows)
    os.pwrite(target, (text + rest).encode(), 0)
    time.sleep(2)
"""
_MOUNT_STAT = "until [ -s /run/own-stat ]; do sleep 0.1; done; mount --bind /run/own-stat /proc/stat"


def show_own_usage(lab: Lab, n: int) -> None:
    """Put a node's own CPU time into its /proc/stat until it reboots, so that alert rules agree with the charts."""
    lab.exec(n, "systemd-run", "--unit=own-stat", "/usr/bin/python3", "-c", _STAT_WRITER, str(CORES), str(TICKS))
    lab.sh(n, _MOUNT_STAT)


class UsageMeter:
    """Measures until it is closed, passing each sample to `on_sample(stream, data)`."""

    def __init__(self, lab: Lab, on_sample: Callable[[str, bytes], None]) -> None:
        self._lab = lab
        self._on_sample = on_sample
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._run, name="meter", daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._closed.set()
        self._thread.join(5)

    def _run(self) -> None:
        while not self._closed.wait(SAMPLE_INTERVAL):
            disks = {name: (int(r), int(w)) for name, r, w in _LOOP.findall(Path("/proc/diskstats").read_text())}
            for n in self._lab.spec.numbers:
                used, memory = usage(self._lab, n)
                sample = {"cpu": used, "memory": memory, "disks": disks}
                self._on_sample(f"{METER} {node_name(n)}", json.dumps(sample).encode())


def usage(lab: Lab, n: int) -> tuple[float, int]:
    """Return a node's CPU seconds since power-on and its memory in bytes."""
    for root in reversed(cgroups.hierarchies()):
        group = root / lab.paths.cgroup / f"n{n}"
        with suppress(OSError, IndexError):
            seconds = int((group / "cpu.stat").read_text().split()[1]) / 1e6
            return seconds, sum(_resident(group))
    return 0.0, 0


def _resident(group: Path) -> Iterator[int]:
    for file in group.rglob("cgroup.procs"):
        for pid in file.read_text().split():
            with suppress(OSError, IndexError):
                yield int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * 4096


class MetricsRewriter:
    """Rewrites a node's metrics to show its own usage instead of this machine's."""

    def __init__(self, source: RecordingFile, node: str) -> None:
        entries = list(source.read_stream(f"{METER} {node}", 0.0, time.time()))
        self._times = [entry.at for entry in entries]
        self._measured = [json.loads(entry.data) for entry in entries]
        self._busy = self._before_power_cycle = 0.0
        self._disks: dict[str, str] = {}  # loop7 → sdb

    def disk_names(self, df: bytes) -> dict[str, str]:
        """Update and return the mapping from loop devices to disk names, using the output of df."""
        found = {loop.decode(): f"sd{chr(ord('a') + int(number))}" for loop, number in _BRICK.findall(df)}
        self._disks |= found
        return self._disks

    def rewrite(self, entry: StreamEntry) -> bytes:
        """Return the metrics reply with the node's own counters."""
        self.disk_names(entry.data)
        sample = self._measured[max(0, bisect_right(self._times, entry.at) - 1)]
        memory = entry.data.index(b"\nMemTotal:")
        uptime, _load, _cpu, *network = entry.data[:memory].split(b"\n")
        busy = self._monotonic_cpu_seconds(sample["cpu"]) * TICKS
        idle = float(uptime.split()[0]) * TICKS * CORES - busy
        lines = [
            uptime,
            b"%.2f 0.00 0.00 1/99 999" % self._load(entry.at),
            b"cpu %d 0 0 %d 0 0 0 0" % (busy, idle),
            *(line for line in network if b":" in line),
            *self._disk_lines(sample["disks"]),
            b"MemTotal: %d kB" % MEMORY_KIB,
            b"MemAvailable: %d kB" % (MEMORY_KIB - sample["memory"] // 1024),
        ]
        _rest, mark, df = entry.data.partition(b"\n@df\n")
        df = re.sub(rb"\bloop\d+\b", lambda found: self._disks.get(found[0].decode(), "sdx").encode(), df)
        df = rename_system_disk(df.decode()).encode()
        return b"\n".join(lines) + mark + re.sub(rb"\n[^\n]*/\.lab(?=\n|$)", b"", df)

    def _monotonic_cpu_seconds(self, seconds: float) -> float:
        """Return CPU time that keeps increasing across a power cycle, since the reporting kernel did not restart."""
        if self._before_power_cycle + seconds < self._busy:
            self._before_power_cycle = self._busy
        self._busy = self._before_power_cycle + seconds
        return self._busy

    def _disk_lines(self, counted: dict[str, tuple[int, int]]) -> Iterator[bytes]:
        for loop, disk in sorted(self._disks.items()):
            read, written = counted.get(loop, (0, 0))
            yield b" 8 0 %s 0 0 %d 0 0 0 %d " % (disk.encode(), read, written)

    def _load(self, at: float) -> float:
        """Return the average number of busy CPUs in the preceding minute."""
        last = max(0, bisect_right(self._times, at) - 1)
        first = bisect_right(self._times, at - 60)
        if last <= first:
            return 0.0
        used = self._measured[last]["cpu"] - self._measured[first]["cpu"]
        return max(0.0, used / (self._times[last] - self._times[first]))
