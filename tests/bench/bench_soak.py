"""Whether the window's memory, threads and file descriptors stay flat while faults come and go for half an hour."""

import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from tests.bench.measure import Figure
from tests.bench.watched_lab import ROOT, ClusterSize, application_process, lab_with_volumes
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason

SIZE = ClusterSize(nodes=4, volumes=4, services=True)
TIMEOUT = 2700  # seconds
SOAK_SECONDS = 1800
FAULT_SECONDS = 20
RECOVERY_SECONDS = 20
# The charts keep an hour of samples, which takes 2 MB for four nodes. The rest is for events and fragmentation.
MAX_MEMORY_GROWTH_MB = 5
# Thread pools grow to the largest number of simultaneous tasks, and a reading may be running during a measurement.
MAX_THREAD_GROWTH = 4
MAX_DESCRIPTOR_GROWTH = 2
LAB = True
TINY = {"SIZE": ClusterSize(nodes=4, volumes=1), "SOAK_SECONDS": 0, "FAULT_SECONDS": 1, "RECOVERY_SECONDS": 2}


class Footprint(NamedTuple):
    """What a process holds. `memory_mb` is its resident memory without mapped files."""

    memory_mb: float
    threads: int
    descriptors: int


@contextmanager
def killed_brick(lab: Lab) -> Iterator[None]:
    lab.sh(2, "kill -9 $(cat /var/run/gluster/vols/v0/node2-*.pid)")
    yield
    lab.exec(1, "gluster", "--mode=script", "volume", "start", "v0", "force", check=False, timeout=180)


@contextmanager
def unplugged_node(lab: Lab) -> Iterator[None]:
    lab.unplug(4)
    yield
    lab.plug(4)


@contextmanager
def frozen_node(lab: Lab) -> Iterator[None]:
    lab.freeze(3)
    yield
    lab.thaw(3)


@contextmanager
def disconnected_workstation(lab: Lab) -> Iterator[None]:
    with lab.disconnected():
        yield


FAULTS = (killed_brick, unplugged_node, frozen_node, disconnected_workstation)


def run() -> Iterator[Figure]:
    """Run the benchmark. Raises RuntimeError if the lab is unavailable or the window exits."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    footprints: list[Footprint] = []
    with lab_with_volumes(SIZE) as lab, application_process(lab, ROOT, module="tests.bench.soak_child") as window:
        ends_at = time.monotonic() + SOAK_SECONDS
        while time.monotonic() < ends_at or len(footprints) < len(FAULTS):
            with FAULTS[len(footprints) % len(FAULTS)](lab):
                time.sleep(FAULT_SECONDS)
            time.sleep(RECOVERY_SECONDS)
            if window.poll() is not None:
                raise RuntimeError(f"the window exited with status {window.returncode}")
            footprints.append(read_footprint(window.pid))
    yield growth("memory in MB", [item.memory_mb for item in footprints], MAX_MEMORY_GROWTH_MB)
    yield growth("threads", [item.threads for item in footprints], MAX_THREAD_GROWTH)
    yield growth("file descriptors", [item.descriptors for item in footprints], MAX_DESCRIPTOR_GROWTH)


def read_footprint(pid: int) -> Footprint:
    process = Path(f"/proc/{pid}")
    status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
    return Footprint(
        memory_mb=int(status["RssAnon"].split()[0]) / 1024,
        threads=int(status["Threads"]),
        descriptors=len(list((process / "fd").iterdir())),
    )


def growth(title: str, values: Sequence[float], at_most: float) -> Figure:
    """Compare the last quarter of the run with the second. During the first, pages are built and caches fill.

    The lowest values are compared, because running readings hold threads and memory for a moment.
    """
    quarter = len(values) // 4
    early = min(values[quarter : 2 * quarter])
    late = min(values[-quarter:])
    return Figure(
        title=f"growth during {len(values)} faults: {title}",
        value=f"{late - early:+.1f}",
        goal=f"≤ {at_most:g}",
        met=late - early <= at_most,
        detail="after each fault: " + " ".join(f"{value:.0f}" for value in values),
    )
