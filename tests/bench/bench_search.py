"""The search (Ctrl+K) over 200 nodes, 500 volumes and 100,000 keys: how long the window pauses, and how long it takes.

The window is real. The keys are generated in the worker thread, as fast as it can take them, instead of read from etcd.
"""

import random
import time
from collections.abc import Iterator
from functools import partial
from unittest.mock import patch

from PySide6.QtCore import QEventLoop, Qt, QTimer
from PySide6.QtTest import QTest

from nasclustergui.core.job import Job
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.window import search
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.menu_bar import MenuBar
from nasclustergui.window.search import SearchController
from nasclustergui.window.workspace import Workspace
from tests.bench.measure import Figure, application, lateness
from tests.recorded.pools import peer, state, volume
from tests.support.impact_states import cluster

NODES = 200
VOLUMES = 500
KEYS = 100_000
WARM_UP_SECONDS = 3.0
SECONDS = 12.0
KEY_INTERVAL_MS = 120  # A fast typist
PAUSE_GOAL_MS = 50.0
QUERIES = ("reboot node137", "config", "timezone 4711", "rebalnce v250", "e")
TINY = {"NODES": 4, "VOLUMES": 2, "KEYS": 100, "WARM_UP_SECONDS": 0.2, "SECONDS": 0.5, "KEY_INTERVAL_MS": 5}
_WORDS = ("timezone", "replicas", "endpoint", "password", "feature", "limit", "owner", "schedule")


def large_cluster() -> ClusterState:
    rng = random.Random(1)
    numbers = range(1, NODES + 1)
    volumes = (volume(nodes=rng.sample(numbers, 3), name=f"v{n}", size=3) for n in range(VOLUMES))
    return cluster(NODES, gluster=state(*volumes, peers=[peer(n) for n in numbers]))


def generate_keys(_job: Job) -> Iterator[SearchItem]:
    for number in range(KEYS):
        key = f"/config/app-{number // len(_WORDS)}/{number * 2654435761 % 2**32:08x}/{_WORDS[number % len(_WORDS)]}"
        yield SearchItem(key, f"etcd.open:{key}", SearchKind.SETTING, icon="key-round", category="Key", keywords="key")


def user_input(controller: SearchController) -> Iterator[None]:
    """Open the palette, type all queries, and close it. Each step is one key press."""
    controller.toggle()
    field = controller.palette.field
    yield
    for query in QUERIES:
        field.selectAll()
        for letter in query:
            QTest.keyClick(field, letter)
            yield
        for _pause in range(6):
            yield
    QTest.keyClick(field, Qt.Key.Key_Escape)


def seconds_until_idle(controller: SearchController) -> float:
    began = time.perf_counter()
    loop = QEventLoop()
    while not controller.is_idle:
        QTimer.singleShot(5, loop.quit)
        loop.exec()
    return time.perf_counter() - began


def run() -> Iterator[Figure]:
    """Compare the event loop's longest pause during a search with that of the same window left alone."""
    application()
    cluster_state = large_cluster()
    window = MainWindow()
    jobs = JobRunner(window)
    workspace = Workspace(window, Session(cluster_state.profile), jobs)
    workspace.controller.state = cluster_state
    workspace.refresh()
    controller = SearchController(window, list(MenuBar(window).command_actions), lambda: workspace, jobs)
    window.resize(1440, 900)
    window.show()
    lateness(WARM_UP_SECONDS)  # Lets the Overview finish its own background work
    garbage = GarbageCollector(window)
    garbage.start()
    garbage.freeze()
    with patch.object(search, "remote_sources", return_value=[SearchSource("etcd keys", generate_keys)]):
        idle = lateness(SECONDS)
        typist = repeating_timer(window, KEY_INTERVAL_MS, partial(next, user_input(controller), None))
        typist.start()
        busy = lateness(SECONDS)
        typist.stop()
        yield Figure(
            "longest pause: searching / idle window",
            f"{busy.max:.0f} ms / {idle.max:.0f} ms",
            f"< {PAUSE_GOAL_MS:.0f} ms",
            busy.max < PAUSE_GOAL_MS,
            f"searching: {busy}; idle: {idle}",
        )
        controller.palette.dismiss()
        controller.toggle()
        yield Figure("until everything is indexed", f"{seconds_until_idle(controller):.1f} s")
        for query in QUERIES:
            controller.palette.field.setText(query)
            yield Figure(f"results for “{query}”", f"{1000 * seconds_until_idle(controller):.0f} ms")
