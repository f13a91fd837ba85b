"""What it costs to watch an idle, healthy cluster, compared with an earlier release on the same lab."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from tests.bench.measure import Figure, fraction, multiple
from tests.bench.watched_lab import (
    ROOT,
    ClusterSize,
    CpuUsage,
    application_process,
    checkout_of,
    lab_with_volumes,
    measure_cpu,
    status_seconds,
    typed_commands_seconds,
)
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason

BASELINE = "f3df4f8d"
SMALL = ClusterSize(nodes=4, volumes=4)
LARGE = ClusterSize(nodes=12, volumes=40)
SIZES = (SMALL, LARGE, SMALL._replace(services=True), LARGE._replace(services=True))
TIMEOUT = 3600  # seconds
STATUS_RUNS = 7
SETTLE_SECONDS = 10
WARM_UP_SECONDS = 45  # A window reads the machines' details 30 s after it has connected.
MEASURE_SECONDS = 60
LAB = True
TINY = {
    "SIZES": (ClusterSize(nodes=3, volumes=1, services=True),),
    "STATUS_RUNS": 1,
    "SETTLE_SECONDS": 0,
    "WARM_UP_SECONDS": 2,
    "MEASURE_SECONDS": 1,
}


def run() -> Iterator[Figure]:
    """Run the benchmark. Raises RuntimeError if the lab is unavailable."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with checkout_of(BASELINE) as baseline:
        for size in SIZES:
            with lab_with_volumes(size) as lab:
                time.sleep(SETTLE_SECONDS)
                yield from status_figures(lab, size, baseline)
                yield from cpu_figures(lab, size, baseline)


def status_figures(lab: Lab, size: ClusterSize, baseline: Path | None) -> Iterator[Figure]:
    commands = [partial(status_seconds, lab, ROOT), partial(typed_commands_seconds, lab)]
    if baseline is not None:
        commands.append(partial(status_seconds, lab, baseline))
    for command in commands:  # The first run compiles the modules.
        command()
    runs = [[command() for command in commands] for _run in range(STATUS_RUNS)]
    ours, typed, *earlier = map(statistics.median, zip(*runs, strict=True))
    figure = multiple(f"{size}: status / typed commands", ours, typed, 0.5, f"{ours:.2f} s / {typed:.2f} s")
    yield figure if size == LARGE else figure.without_goal()
    if earlier:
        figure = multiple(f"{size}: status / {BASELINE}", ours, earlier[0], 0.6, f"{ours:.2f} s / {earlier[0]:.2f} s")
        yield figure if size == SMALL else figure.without_goal()


def cpu_figures(lab: Lab, size: ClusterSize, baseline: Path | None) -> Iterator[Figure]:
    idle = measure_cpu(lab, MEASURE_SECONDS).node
    ours = watching_cpu(lab, ROOT)
    added = max(ours.node - idle, 0.0)
    if baseline is None:
        note = f"no comparison, because this clone lacks commit {BASELINE}"
        yield Figure(f"{size}: CPU of the window", f"{ours.window:.2%} of a core", detail=note)
        yield Figure(f"{size}: CPU added to a node", f"{added:.2%} of a core", detail=note)
        return
    earlier = watching_cpu(lab, baseline)
    window_detail = f"{ours.window:.2%} / {earlier.window:.2%} of a core"
    earlier_added = earlier.node - idle
    node_detail = f"{added:.2%} / {earlier_added:.2%} of a core, above the idle node's {idle:.2%}"
    for figure in (
        fraction(f"{size}: CPU of the window / {BASELINE}", ours.window, earlier.window, 4, window_detail),
        fraction(f"{size}: CPU added to a node / {BASELINE}", added, earlier_added, 4, node_detail),
    ):
        yield figure if size == LARGE else figure.without_goal()


def watching_cpu(lab: Lab, source: Path) -> CpuUsage:
    """Measure a window that shows the Overview and records the cluster, as it does by default."""
    with application_process(lab, source) as window:
        time.sleep(WARM_UP_SECONDS)
        usage = measure_cpu(lab, MEASURE_SECONDS, window.pid)
        if window.poll() is not None:
            raise RuntimeError(f"the window exited with status {window.returncode}")
        return usage
