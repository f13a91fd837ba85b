"""A refresh of the K3s page with 5,000 pods of which 50 change, in CPU time of the GUI thread including painting.

Each changed pod belongs to another workload. The baseline rebuilds every row in an empty tree.
"""

import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from nasclustergui.subsystems.k3s.model import K3sState
from nasclustergui.subsystems.k3s.page.page import K3sPage
from tests.bench.measure import Figure, application, fraction
from tests.support.k3s import PROFILE, RUNNING, cluster, deployment

WORKLOADS = 250
REPLICAS = 20
CHANGING = 50
REPEATS = 9
TINY = {"WORKLOADS": 4, "REPLICAS": 2, "CHANGING": 2, "REPEATS": 1}


def reset(page: K3sPage, state: K3sState) -> None:
    page.table.row_builder.build(state, items=(), stale=False)  # empties its cache
    page.table.tree.update_rows([])
    page.set_state(state)


def measure(page: K3sPage, state: K3sState, show: Callable[[K3sPage, K3sState], None]) -> float:
    app = application()
    times = []
    for turn in range(1, REPEATS + 1):
        pods = list(state.pods)
        for index in range(0, CHANGING * REPLICAS, REPLICAS):
            pods[index] = replace(pods[index], containers=(replace(RUNNING, restarts=turn),))
        started = time.thread_time()
        show(page, replace(state, pods=tuple(pods)))
        app.processEvents()
        times.append(1000 * (time.thread_time() - started))
    return statistics.median(times)


def run() -> Iterator[Figure]:
    app = application()
    objects = (item for number in range(WORKLOADS) for item in deployment(f"web{number:03}", *range(1, REPLICAS + 1)))
    state = cluster(*objects, nodes=REPLICAS)
    page = K3sPage(PROFILE)
    page.resize(1200, 820)
    page.show()
    page.set_state(state)
    app.processEvents()
    ours = measure(page, state, K3sPage.set_state)
    baseline = measure(page, state, reset)
    detail = f"{ours:.1f} ms / {baseline:.1f} ms for {len(state.pods):,} pods of which {CHANGING} change, painted"
    yield fraction("K3s page: refresh / model reset", ours, baseline, 4, detail)
