"""Print the files that are open or locked on this node's bricks, as JSON.

Usage: open_files.py open PID PATH [PID PATH]… | locks PID | processes
"""

from __future__ import annotations

import calendar
import fcntl
import glob
import json
import os
import re
import signal
import socket
import sys
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress

from nascluster_node.names import CLUSTER_LOCK

RUN_DIRECTORY = "/var/run/gluster"
DUMP_SECONDS = 20
LOCK = re.compile(r"posixlk\.posixlk\[\d+\]\(ACTIVE\)=.* pid = (\d+),(?:.*-HOST:(.*?)-PC_NAME:)?")


def gfid(path: str) -> str:
    return str(uuid.UUID(bytes=os.getxattr(path, "trusted.gfid")))


def handles(pid: str, brick: str) -> Counter[str]:
    """Count the brick's descriptors by GFID. CTDB's cluster lock is left out: it is always held."""
    counts: Counter[str] = Counter()
    prefix = os.path.realpath(brick) + "/"
    for link in glob.glob(f"/proc/{pid}/fd/*"):
        with suppress(OSError):  # It was closed, or is one of the brick's own files.
            if os.readlink(link).startswith(prefix) and os.path.isfile(link):
                counts[gfid(link)] += 1
    for path in glob.glob(f"{glob.escape(prefix)}{CLUSTER_LOCK}/*"):
        with suppress(OSError):
            del counts[gfid(path)]
    return counts


def uptime(pid: str) -> float:
    with suppress(OSError), open(f"/proc/{pid}/stat") as file:
        start_ticks = int(file.read().rpartition(")")[2].split()[19])
        return time.clock_gettime(time.CLOCK_BOOTTIME) - start_ticks / os.sysconf("SC_CLK_TCK")
    return 0.0


def open_files(*arguments: str) -> dict[str, object]:
    bricks = (arguments[at : at + 2] for at in range(0, len(arguments), 2))
    return {path: {"handles": handles(pid, path), "uptime": uptime(pid)} for pid, path in bricks}


def process_name(pid: str) -> str:
    with suppress(OSError), open(f"/proc/{pid}/comm", errors="replace") as file:
        return file.read().strip()
    return ""


def processes() -> dict[str, object]:
    names = {pid: process_name(pid) for pid in os.listdir("/proc") if pid.isdigit()}
    return {"host": socket.gethostname(), "names": names}


def lock_age(line: str) -> float:
    """The dump's times are in UTC. A lock without one counts as old."""
    granted = re.search(r"granted at (\d+-\d+-\d+ \d+:\d+:\d+)", line)
    return time.time() - (calendar.timegm(time.strptime(granted[1], "%Y-%m-%d %H:%M:%S")) if granted else 0)


def parse_dump(lines: Iterable[str]) -> Iterator[dict[str, object]]:
    inode: dict[str, str] = {}
    for line in lines:
        key, _equals, value = line.rstrip("\n").partition("=")
        if key == "gfid":
            inode = {"gfid": value, "path": f"<gfid:{value}>"}
        elif key == "path":
            inode["path"] = value
        elif lock := LOCK.match(line):
            yield {**inode, "pid": lock[1], "host": lock[2] or "?", "age": lock_age(line)}


def wait_for_dump(directory: str) -> str:
    """The dump gets its final name when it is complete."""
    deadline = time.monotonic() + DUMP_SECONDS
    while time.monotonic() < deadline:
        for path in glob.glob(f"{directory}/*.dump.*"):
            return path
        time.sleep(0.1)
    sys.exit(f"The brick wrote no statedump within {DUMP_SECONDS} s")


def locks(pid: str) -> list[dict[str, object]]:
    """Only a statedump lists locks. `gluster volume statedump` would take the pool's lock and leave files behind."""
    if process_name(pid) != "glusterfsd":
        sys.exit(f"Process {pid} is not a brick")
    fcntl.flock(os.open(RUN_DIRECTORY, os.O_RDONLY), fcntl.LOCK_EX)
    options = f"{RUN_DIRECTORY}/glusterdump.{pid}.options"
    with tempfile.TemporaryDirectory(prefix="nascluster-locks-", dir="/var/tmp") as directory:
        try:
            with open(options, "w") as file:
                file.write(f"path={directory}\ninode=yes\ninodectx=yes\n")
            os.kill(int(pid), signal.SIGUSR1)
            with open(wait_for_dump(directory), errors="replace") as dump:
                return list(parse_dump(dump))
        finally:
            os.unlink(options)


if __name__ == "__main__":
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_arguments: sys.exit(1))  # so that the dump is removed
    parts: dict[str, Callable[..., object]] = {"open": open_files, "locks": locks, "processes": processes}
    json.dump(parts[sys.argv[1]](*sys.argv[2:]), sys.stdout)
