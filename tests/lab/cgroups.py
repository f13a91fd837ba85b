"""Control groups of a lab: each node's systemd gets its own, by which a node can also be frozen."""

import os
import time
from pathlib import Path

from tests.lab.paths import CGROUP_ROOT, LabError, LabPaths

# systemd's own two hierarchies where the host mixes version 1 and 2.
HYBRID = ("systemd", "unified")
# Version 1 hierarchies in which Docker puts its containers.
CONTROLLERS = frozenset({"devices", "memory", "cpu", "cpuacct", "cpuset", "pids", "freezer", "blkio"})


def is_v2(root: Path = CGROUP_ROOT) -> bool:
    """Whether the host has the unified hierarchy only."""
    return (root / "cgroup.controllers").exists()


def hierarchies(root: Path = CGROUP_ROOT) -> tuple[Path, ...]:
    """Mount points of the hierarchies the lab uses."""
    if is_v2(root):
        return (root,)
    return tuple(root / name for name in HYBRID if (root / name / "cgroup.procs").exists())


def controllers(root: Path = CGROUP_ROOT) -> tuple[Path, ...]:
    """Mount points of the version 1 hierarchies that limit containers."""
    if is_v2(root):
        return ()
    real = (path for path in root.iterdir() if not path.is_symlink())  # cpu may be a link to cpu,cpuacct
    return tuple(sorted(path for path in real if CONTROLLERS & {*path.name.split(",")}))


def kinds(root: Path = CGROUP_ROOT, *, containers: bool = False) -> str:
    """What a node mounts, in the words of init2.sh."""
    more = controllers(root) if containers else ()
    return "v2" if is_v2(root) else " ".join(path.name for path in (*hierarchies(root), *more))


def make(paths: LabPaths, n: int, *, containers: bool = False) -> tuple[str, str]:
    """Make the groups of node `n` and of its supervisor; return the files to join each, separated by blanks."""
    node: list[str] = []
    supervisor: list[str] = []
    if containers and is_v2():
        (CGROUP_ROOT / paths.cgroup).mkdir(exist_ok=True)
        for group in (CGROUP_ROOT, CGROUP_ROOT / paths.cgroup):
            (group / "cgroup.subtree_control").write_text("+cpu +memory +pids")
    for root in (*hierarchies(), *(controllers() if containers else ())):
        for name, files in ((f"n{n}", node), ("sup", supervisor)):
            group = root / paths.cgroup / name
            _add(group.parent)
            _add(group)
            files.append(str(group / "cgroup.procs"))
    return " ".join(node), " ".join(supervisor)


def _add(group: Path) -> None:
    group.mkdir(exist_ok=True)
    for name in ("cpuset.cpus", "cpuset.mems"):  # in version 1 they begin empty, and so take no process
        if not is_v2() and (group / name).exists():
            (group / name).write_text((group.parent / name).read_text())


def remove(paths: LabPaths, seconds: float = 5) -> None:
    """Remove every group of the lab; the processes in them must have ended."""
    for root in (*hierarchies(), *controllers()):
        top = root / paths.cgroup
        deadline = time.monotonic() + seconds
        while not _remove_tree(top):
            if time.monotonic() > deadline:
                raise LabError(f"{top} cannot be removed, processes are left in it")
            time.sleep(0.02)  # a process that just ended may keep its group a moment longer


def _remove_tree(top: Path) -> bool:
    for directory, _, _ in os.walk(top, topdown=False):
        try:
            os.rmdir(directory)
        except FileNotFoundError:
            continue
        except OSError:
            return False
    return True


def processes(paths: LabPaths) -> list[int]:
    """Numbers of all processes in the lab's groups."""
    found: set[int] = set()
    for root in (*hierarchies(), *controllers()):
        for file in (root / paths.cgroup).rglob("cgroup.procs"):
            try:
                found.update(int(line) for line in file.read_text().split())
            except OSError:
                continue
    return sorted(found)
