"""Tear down a lab, including anything that an interrupted start left behind.

No saved state is needed. Processes are found by an environment marker, their control group and their network namespace;
mounts and loop devices by the state directory; and namespaces by name.
"""

import shutil
import signal

from tests.lab import cgroups, mounts, network, procs
from tests.lab.paths import NETNS_DIR, LabError, LabPaths
from tests.lab.procs import Process

GRACE_SECONDS = 1.0


def remove(paths: LabPaths) -> None:
    """Remove everything that belongs to the lab. Raises LabError if anything remains."""
    _terminate_hub_processes(paths)
    _kill_lab_processes(paths)
    network.remove(paths)
    mounts.unmount_below(paths.root)
    mounts.detach_loops(paths.root)
    procs.wait_until(lambda: not mounts.loops_of(paths.root), 10)  # a device is released after its last unmount
    cgroups.remove(paths)
    shutil.rmtree(paths.root, ignore_errors=True)
    left = leftovers(paths)
    if left:
        raise LabError("left over: " + ", ".join(left))


def _terminate_hub_processes(paths: LabPaths) -> None:
    """Terminate user processes on the hub, except this one and its ancestors. They would keep the network alive."""
    own = procs.lineage()
    guests = [process for process in procs.in_network(paths.hub_netns_file) if process.pid not in own]
    for process in guests:
        process.kill(signal.SIGTERM)
    if not procs.wait_gone(guests, GRACE_SECONDS):
        for process in guests:
            process.kill()
        procs.wait_gone(guests)


def _kill_lab_processes(paths: LabPaths) -> None:
    """Kill the lab's own processes, repeatedly, since one of them may just be starting another."""
    own = procs.lineage()

    def ended() -> bool:
        processes = [process for process in lab_processes(paths) if process.pid not in own]
        for process in processes:
            process.kill()
        return not processes

    if not procs.wait_until(ended, 20):
        raise LabError(f"processes of lab “{paths.name}” did not exit: {_format_pids(lab_processes(paths))}")


def lab_processes(paths: LabPaths) -> list[Process]:
    """Return the processes that have the lab's marker or are in its control groups or its nodes' networks."""
    processes = {process.pid: process for process in procs.marked(paths.mark)}
    for pid in cgroups.processes(paths):
        process = Process.of(pid)
        if process:
            processes[pid] = process
    for name in network.namespaces(paths):
        if name != paths.hub_netns:
            processes |= {process.pid: process for process in procs.in_network(NETNS_DIR / name)}
    return list(processes.values())


def _format_pids(processes: list[Process]) -> str:
    return ", ".join(str(process.pid) for process in processes)


def leftovers(paths: LabPaths) -> list[str]:
    """Describe what remains of the lab on the host. The list is empty if it is gone."""
    own = procs.lineage()
    remaining = [f"process {process.pid}" for process in lab_processes(paths) if process.pid not in own]
    remaining += [f"network namespace {name}" for name in network.namespaces(paths)]
    remaining += [f"mount {point}" for point in mounts.below(paths.root)]
    remaining += [f"loop device {device}" for device in mounts.loops_of(paths.root)]
    groups = [root / paths.cgroup for root in (*cgroups.hierarchies(), *cgroups.controllers())]
    remaining += [f"control group {group}" for group in groups if group.exists()]
    if paths.root.exists():
        remaining.append(f"directory {paths.root}")
    return remaining
