"""Benchmark 50 services × 20 tasks: a refresh of the Docker page, in CPU milliseconds of the GUI thread including
painting.

The baseline rebuilds every row. In both cases, unchanged objects keep their identity, as they do with the real manager.
"""

import statistics
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from PySide6.QtCore import QSignalBlocker

from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.page import DockerPage
from tests.bench.measure import Figure, application, fraction
from tests.support import docker_states as states

SERVICES = 50
TASKS = 20
REPEATS = 15
OPENED = ("web000", "web001")
TINY = {"SERVICES": 5, "TASKS": 2, "REPEATS": 1}


def rebuild(page: DockerPage, new: DockerState) -> None:
    """Reset the model: rebuild every row in an empty tree and expand the same rows again."""
    tree = page.body.tree
    key = tree.current_key()
    place = tree.verticalScrollBar().value()
    page.service_rows._cache.clear()
    tree.update_rows([])
    page.set_state(new)
    with QSignalBlocker(tree):
        for name in OPENED:
            tree.expand_key(name)
    tree.select_key(key, scroll=False)
    tree.verticalScrollBar().setValue(place)


def measure(page: DockerPage, show: Callable[[DockerPage, DockerState], None], changing: int, first: int) -> float:
    app = application()
    times = []
    old = states.large_swarm(SERVICES, TASKS, first - 1)
    for turn in range(first, first + REPEATS):
        new = states.large_swarm(SERVICES, TASKS, turn, changing)
        known = {service: service for service in old.services}
        old = new = replace(new, services=tuple(known.get(service, service) for service in new.services))
        started = time.thread_time()
        show(page, new)
        app.processEvents()
        times.append(1000 * (time.thread_time() - started))
    return statistics.median(times)


def run() -> Iterator[Figure]:
    app = application()
    page = DockerPage(states.PROFILE)
    page.resize(1200, 820)
    page.show()
    page.set_state(states.large_swarm(SERVICES, TASKS))
    for name in OPENED:
        page.body.tree.expand_key(name)
    app.processEvents()
    for changing, case in ((5, "5 services change"), (0, "none changes"), (SERVICES, "all change")):
        ours = measure(page, DockerPage.set_state, changing, 100)
        reset = measure(page, rebuild, changing, 200)
        detail = f"{ours:.2f} ms / {reset:.2f} ms for {SERVICES} services × {TASKS} tasks, painted"
        yield fraction(f"docker page: refresh / model reset, {case}", ours, reset, 4, detail)
