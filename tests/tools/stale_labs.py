"""Find and remove labs left behind by a crashed test run or tour. A lab's name contains its creator's PID."""

import os
import re

from tests.lab.cluster import take_down
from tests.lab.paths import BASE, NETNS_DIR
from tests.lab.procs import Process

_PROCESS_LAB_NAME = re.compile(r"t(\d+)-[a-z0-9-]+")  # the format of tests.lab.for_tests.lab_name


def process_lab_name(what: str) -> str:
    """Return a lab name owned by this process, like `for_tests.lab_name`."""
    return f"t{os.getpid()}-{what}"


def stale_labs() -> list[str]:
    """Return the labs whose process has exited, or whose PID now belongs to a process newer than the lab."""
    return sorted(
        name
        for name in _lab_names()
        if (match := _PROCESS_LAB_NAME.fullmatch(name)) and _owner_exited(int(match[1]), name)
    )


def take_down_stale() -> list[str]:
    """Remove the stale labs and return their names. All other labs are left alone."""
    names = stale_labs()
    for name in names:
        take_down(name)
    return names


def _lab_names() -> set[str]:
    found = {path.name for path in BASE.iterdir() if path.is_dir()} if BASE.is_dir() else set()
    if NETNS_DIR.is_dir():
        found |= {path.name.split(".")[1] for path in NETNS_DIR.glob("naslab.*.*")}
    return found


def _owner_exited(pid: int, name: str) -> bool:
    process = Process.of(pid)
    if process is None:
        return True
    root = BASE / name
    return root.exists() and _start_time(process) > root.stat().st_mtime + 1.0


def _start_time(process: Process) -> float:
    """Return the process's start time as Unix time."""
    with open("/proc/stat", encoding="ascii") as file:
        boot = next(int(line.split()[1]) for line in file if line.startswith("btime"))
    return boot + process.start / os.sysconf("SC_CLK_TCK")
