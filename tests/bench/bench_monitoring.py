"""Benchmark opening and zooming the Monitoring charts: 20 metrics of 4 and of 200 nodes over 24 hours."""

import time
from collections.abc import Iterator, Sequence
from operator import attrgetter
from statistics import median

import numpy as np
import pyqtgraph as pg

from nasclustergui.core.job import Job
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystems.monitoring.metrics import PERCENT, NodeMetric
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.subsystems.monitoring.page.totals import CARD_METRICS
from nasclustergui.ui.charts.rendering import SeriesByName
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.bench.measure import Figure, application, fraction, multiple

NODES = 200
CHARTS = 20
DAY = 86400.0
STEP = 10.0
SIZE = (1180, 800)
ROUNDS = 7
TINY = {"NODES": 5, "STEP": 600.0, "ROUNDS": 1}


class FullDayHistory:
    """A history source that always returns every value of the last day, regardless of `points`."""

    def __init__(self) -> None:
        end = time.time()
        self.times = np.arange(end - DAY, end, STEP)
        steps = np.random.default_rng(1).normal(0, 1, (NODES, len(self.times))).astype(np.float32)
        self.values = np.abs(np.cumsum(steps, axis=1)) % 100

    def load(
        self, metric: str, nodes: Sequence[str], since: float, until: float, points: int, job: Job
    ) -> SeriesByName:
        kept = slice(*np.searchsorted(self.times, (since, until)))
        return {node: (self.times[kept], self.values[row, kept]) for row, node in enumerate(nodes)}


def nodes(count: int) -> NodesState:
    sample = NodeMetricsSample(
        at=time.time(),
        uptime=9e5,
        load=1.0,
        cpu_percent=34.0,
        memory_total=64 << 30,
        memory_available=24 << 30,
        read_rate=2e6,
        write_rate=1e6,
        receive_rate=21e6,
        send_rate=8e6,
    )
    return NodesState(
        tuple(NodeState(f"node{n}", "", connection_state=LinkState.ONLINE, last_sample=sample) for n in range(count))
    )


def wait_until_rendered(section: ChartsSection) -> None:
    """Wait until all visible charts are rendered for the current range."""
    app = application()
    end = time.monotonic() + 60
    while time.monotonic() < end:
        app.processEvents()
        seen = [chart for chart in section.charts.values() if not chart.visibleRegion().isEmpty()]
        pictures = [chart._rendered for chart in seen]
        if all(p and p.names and p.request.since == section.time_view.since for p in pictures):
            return
        time.sleep(0.001)
    raise TimeoutError


def open_charts(jobs: JobRunner, day: FullDayHistory, count: int) -> ChartsSection:
    metrics = [metric for card in CARD_METRICS.values() for metric in card]
    metrics += [f"metric{n}" for n in range(CHARTS - len(metrics))]
    section = ChartsSection(
        BackgroundReader(jobs, lambda: day),
        jobs,
        [NodeMetric(each, each, PERCENT, attrgetter("load"), "") for each in metrics],
    )
    section.time_view.show_newest(DAY)
    section.show_cluster(nodes(count), SeriesStore(), ())
    section.resize(*SIZE)
    section.show()
    wait_until_rendered(section)
    return section


def measure_opening(jobs: JobRunner, day: FullDayHistory) -> tuple[float, float]:
    """Return the process CPU time in milliseconds for opening the charts with few and with many nodes."""
    took: dict[int, list[float]] = {4: [], NODES: []}
    for _round in range(ROUNDS):
        for count, times in took.items():
            began = time.process_time()
            section = open_charts(jobs, day, count)
            times.append(1000 * (time.process_time() - began))
            section.close()
            section.deleteLater()
            application().processEvents()
    return median(took[4]), median(took[NODES])


def zoom_factors() -> Iterator[float]:
    """Yield zoom factors that zoom in and out again."""
    for _round in range(ROUNDS):
        yield from (0.8, 0.8, 0.8, 1.25, 1.25, 1.25)


def measure_zooming(section: ChartsSection) -> tuple[float, float]:
    """Return the GUI thread's CPU time until a zoom step is visible, and the time until it is sharp, in
    milliseconds.
    """
    seen = []
    sharp = []
    for part in zoom_factors():
        began = time.perf_counter()
        busy = time.thread_time()
        section.time_view.zoom(part, section.time_view.until - DAY / 10)
        application().processEvents()
        seen.append(1000 * (time.thread_time() - busy))
        wait_until_rendered(section)
        sharp.append(1000 * (time.perf_counter() - began))
    return median(seen), median(sharp)


def measure_pyqtgraph(day: FullDayHistory) -> float:
    """Time the same steps in one default pyqtgraph PlotWidget with a curve per node."""
    widget = pg.PlotWidget()
    widget.resize(1180, 400)
    for row in day.values:
        widget.plot(day.times, row)
    widget.show()
    application().processEvents()
    took = []
    seconds = DAY
    for part in [*zoom_factors()][:ROUNDS]:
        began = time.thread_time()
        seconds *= part
        widget.setXRange(day.times[-1] - seconds, day.times[-1], padding=0)
        application().processEvents()
        took.append(1000 * (time.thread_time() - began))
    widget.close()
    return median(took)


def run() -> Iterator[Figure]:
    application()
    jobs = JobRunner()
    day = FullDayHistory()
    open_charts(jobs, day, 4).close()
    few, many = measure_opening(jobs, day)
    detail = f"{few:.0f} and {many:.0f} ms of CPU, threads included, until everything in sight is drawn"
    title = f"{CHARTS} charts of {NODES} nodes opened / of 4 nodes"
    yield multiple(title, many, few, 2, detail)
    section = open_charts(jobs, day, NODES)
    (seen, sharp) = measure_zooming(section)
    peer = measure_pyqtgraph(day)
    detail = f"{seen:.1f} ms of the window's CPU, sharp after {sharp:.0f} ms / {peer:.0f} ms for one chart of them"
    yield fraction("a step of zooming, seen / pyqtgraph's plot", seen, peer, 10, detail)
