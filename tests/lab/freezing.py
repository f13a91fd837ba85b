"""Freeze a node by suspending all of its processes, to simulate a hung machine.

Its kernel keeps answering pings and accepting connections, as a real one may. The cgroup v2 freezer is used if the host
has it. Otherwise every process gets SIGSTOP, which its parent can notice.
"""

import os
import signal
from contextlib import suppress
from pathlib import Path

from tests.lab import cgroups, procs
from tests.lab.paths import LabError, LabPaths, node_name
from tests.lab.procs import Process, wait_until


def _freezer_file(paths: LabPaths, n: int) -> Path | None:
    files = (root / paths.cgroup / f"n{n}" / "cgroup.freeze" for root in cgroups.hierarchies())
    return next((file for file in files if file.exists()), None)


def freeze(paths: LabPaths, n: int, init: Process) -> None:
    """Suspend every process of node `n`, whose PID 1 is `init`."""
    freezer = _freezer_file(paths, n)
    if freezer is None:
        # Twice, since a process may have started another one during the first round.
        for process in _namespace_processes(init) + _namespace_processes(init):
            process.kill(signal.SIGSTOP)
        if not wait_until(init.stopped, 10):  # a signal only takes effect once the process is scheduled
            thaw(paths, n, init)
            raise _not_frozen(n)
        return
    freezer.write_text("1")
    if not wait_until(lambda: _has_come_to_rest(freezer.parent), 10):
        freezer.write_text("0")
        raise _not_frozen(n)


def _has_come_to_rest(group: Path) -> bool:
    """A thread that waits for a frozen file system cannot freeze, but it cannot go on either."""
    if "frozen 1" in (group / "cgroup.events").read_text():
        return True
    states = set()
    for thread in (word for file in group.rglob("cgroup.threads") for word in file.read_text().split()):
        with suppress(OSError):
            states.add(Path(f"/proc/{thread}/stat").read_text().rpartition(")")[2].split()[0])
    return "D" in states and "R" not in states


def _not_frozen(n: int) -> LabError:
    return LabError(f"{node_name(n)} did not freeze within 10 s")


def thaw(paths: LabPaths, n: int, init: Process | None) -> None:
    """Resume the processes of node `n`. If the node is off, only its control group is thawed."""
    freezer = _freezer_file(paths, n)
    if freezer:
        freezer.write_text("0")
    elif init:
        for process in _namespace_processes(init):
            process.kill(signal.SIGCONT)


def is_frozen(paths: LabPaths, n: int, init: Process) -> bool:
    freezer = _freezer_file(paths, n)
    return freezer.read_text().strip() == "1" if freezer else init.stopped()


def _namespace_processes(init: Process) -> list[Process]:
    """Return every process in the PID namespace of `init`."""
    try:
        wanted = os.stat(f"/proc/{init.pid}/ns/pid")
    except OSError:
        return []
    return procs.find_processes(lambda pid: procs.same_namespace(pid, "pid", wanted))
