"""What it costs to watch an idle, healthy cluster, compared with an earlier release on the same lab.

The environment variable NAS_BENCH_SCENES selects among the scenes "large", "small" and "setup", separated by commas.
"""

import json
import os
import statistics
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import NamedTuple

from tests.bench.measure import Figure, multiple
from tests.bench.watched_lab import (
    ROOT,
    ClusterSize,
    application_process,
    checkout_of,
    lab_with_volumes,
    measure_cpu,
    reading_seconds,
    status_seconds,
    typed_commands_seconds,
)
from tests.bench.watched_office import office_window, set_up_office
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason

SMALL = ClusterSize(nodes=4, volumes=4)
LARGE = ClusterSize(nodes=12, volumes=40)
TIMEOUT = 3600  # seconds


class Schedule(NamedTuple):
    """How often and how long to measure each cluster."""

    status_runs: int = 5
    settle_seconds: int = 3
    warm_up_seconds: int = 40  # A window reads the machines' details 30 s after it has connected.
    measure_seconds: int = 60  # Includes the readings that are repeated only once a minute.


class Baseline(NamedTuple):
    """An earlier commit, and the multiples of its figures that are the goals."""

    commit: str
    cpu_goal: float
    status_goal: float
    status_goal_size: ClusterSize


BASELINE = Baseline("f3df4f8d", cpu_goal=0.25, status_goal=0.6, status_goal_size=SMALL)
SIZES = {"large": LARGE, "small": SMALL}
SETUP_SCENE = "setup"
SCENES = (*SIZES, SETUP_SCENE)
SCHEDULE = Schedule()
TINY_SCHEDULE = Schedule(status_runs=1, settle_seconds=0, warm_up_seconds=2, measure_seconds=1)
LAB = True
TINY = {"SIZES": {"small": ClusterSize(nodes=3, volumes=1)}, "SCENES": ("small",), "SCHEDULE": TINY_SCHEDULE}


def run() -> Iterator[Figure]:
    scenes = os.environ.get("NAS_BENCH_SCENES", "").replace(",", " ").split() or SCENES
    if unknown := set(scenes) - {*SIZES, SETUP_SCENE}:
        raise ValueError(f"no such scene: {', '.join(sorted(unknown))}")
    yield from measure_clusters([SIZES[scene] for scene in scenes if scene in SIZES], SCHEDULE)
    if SETUP_SCENE in scenes:
        yield from setup_figures(SCHEDULE)


def setup_figures(schedule: Schedule) -> Iterator[Figure]:
    """Measure a cluster as the setup makes it. The reference version cannot watch its services, so there is no goal."""
    with set_up_office() as office:
        workstation = office.first_workstation
        with office_window(workstation) as window:
            time.sleep(schedule.warm_up_seconds)
            watched = measure_cpu(workstation.lab, schedule.measure_seconds, (window,))
        time.sleep(schedule.settle_seconds)
        idle = measure_cpu(workstation.lab, schedule.measure_seconds).node
        verdict = json.loads(workstation.run("status", "--json").stdout)["verdict"]
    yield Figure("after the setup: CPU of the window", f"{watched.windows[0]:.2%} of a core", detail=verdict)
    detail = f"above the idle node's {idle:.2%}"
    yield Figure("after the setup: CPU added to a node", f"{watched.node - idle:.2%} of a core", detail=detail)


def measure_clusters(
    sizes: Sequence[ClusterSize], schedule: Schedule, baseline: Baseline = BASELINE
) -> Iterator[Figure]:
    """Measure one lab after the other. Raises RuntimeError if the lab is unavailable."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with checkout_of(baseline.commit) as checkout:
        for size in sizes:
            with lab_with_volumes(size) as lab:
                time.sleep(schedule.settle_seconds)
                yield from status_figures(lab, size, baseline, checkout, schedule)
                yield from cpu_figures(lab, size, baseline, checkout, schedule)


def status_figures(
    lab: Lab, size: ClusterSize, baseline: Baseline, checkout: Path | None, schedule: Schedule
) -> Iterator[Figure]:
    commands = [partial(status_seconds, lab, ROOT), partial(reading_seconds, lab), partial(typed_commands_seconds, lab)]
    if checkout is not None:
        commands.append(partial(status_seconds, lab, checkout))
    for command in commands:  # The first run compiles the modules.
        command()
    runs = [[command() for command in commands] for _run in range(schedule.status_runs)]
    ours, reading, typed, *earlier = map(statistics.median, zip(*runs, strict=True))
    detail = f"{reading:.2f} s / {typed:.2f} s; with probes {ours:.2f} s"
    figure = multiple(f"{size}: status without probes / typed commands", reading, typed, 0.5, detail)
    yield figure if size == LARGE else figure.without_goal()
    if earlier:
        figure = multiple(
            f"{size}: status / {baseline.commit}",
            ours,
            earlier[0],
            baseline.status_goal,
            f"{ours:.2f} s / {earlier[0]:.2f} s",
        )
        yield figure if size == baseline.status_goal_size else figure.without_goal()


def cpu_figures(
    lab: Lab, size: ClusterSize, baseline: Baseline, checkout: Path | None, schedule: Schedule
) -> Iterator[Figure]:
    """Measure with both windows, with only the current one, and with none. Each step shows one window's node load."""
    with application_process(lab, ROOT) as window:
        with ExitStack() as stack:
            earlier_window = stack.enter_context(application_process(lab, checkout)) if checkout else None
            time.sleep(schedule.warm_up_seconds)
            both = measure_cpu(lab, schedule.measure_seconds, (window, earlier_window)) if earlier_window else None
        time.sleep(schedule.settle_seconds)
        alone = measure_cpu(lab, schedule.measure_seconds, (window,))
    time.sleep(schedule.settle_seconds)
    idle = measure_cpu(lab, schedule.measure_seconds).node
    added = alone.node - idle
    if both is None:
        note = f"no comparison, because this clone lacks commit {baseline.commit}"
        yield Figure(f"{size}: CPU of the window", f"{alone.windows[0]:.2%} of a core", detail=note)
        yield Figure(f"{size}: CPU added to a node", f"{added:.2%} of a core", detail=note)
        return
    ours, earlier = both.windows
    window_detail = f"{ours:.2%} / {earlier:.2%} of a core"
    figure = multiple(f"{size}: CPU of the window / {baseline.commit}", ours, earlier, baseline.cpu_goal, window_detail)
    yield figure if size == LARGE else figure.without_goal()
    earlier_added = both.node - alone.node
    node_detail = f"{added:.2%} / {earlier_added:.2%} of a core, above the idle node's {idle:.2%}"
    title = f"{size}: CPU added to a node / {baseline.commit}"
    if min(added, earlier_added) <= 0:
        yield Figure(title, "lost in the noise", detail=node_detail)
        return
    figure = multiple(title, added, earlier_added, baseline.cpu_goal, node_detail)
    yield figure if size == LARGE else figure.without_goal()
