"""GUI responsiveness: event loop latency of the same window, alternately idle and under full load.

Full load is 200 nodes sampled once a second in a worker thread (realistic replies through the real parser), 1,000
changed cells per second in a 200-row table, a topology of 200 nodes and 500 volumes, and 50 live charts.
The pages for shares and people follow, with 500 people and 100 shares; see `share_pages.py`.
"""

import random
import time
from collections.abc import Iterator

from PySide6.QtCore import QTimer
from PySide6.QtWidgets import QGridLayout, QScrollArea, QSplitter, QWidget

from nasclustergui.core.job import Job
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.topology import Layer, Topology, TopologyMember, TopologyNode, TopologyRow
from nasclustergui.core.units import format_byte_rate, format_decimal, format_percent
from nasclustergui.remote.procfs import ProcReading, parse_reading, to_sample
from nasclustergui.ui.charts.axis import PERCENT
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.topology.view import TopologyView
from tests.bench.measure import Figure, Lateness, application, lateness
from tests.bench.share_pages import measure_share_pages

NODES = 200
VOLUMES = 500
CHARTS = 50
COLUMNS = 10
EVERY_MS = 1000
# 1,000 changed cells per second
TABLE_MS = 250
CELLS_AT_ONCE = 250
WARM_UP_SECONDS = 2.5
IDLE_SECONDS = 4.0
BUSY_SECONDS = 8.0
TURNS = 3
PEOPLE = 500
SHARES = 100
STATES = [("ok", "Online")] * 12 + [("warn", "Degraded"), ("busy", "Healing"), ("stale", "Not responding")]
NAMES = [f"nas{i:03}" for i in range(NODES)]
TINY = {
    "NODES": 6,
    "NAMES": NAMES[:6],
    "VOLUMES": 3,
    "CHARTS": 2,
    "WARM_UP_SECONDS": 0.2,
    "IDLE_SECONDS": 0.1,
    "BUSY_SECONDS": 0.5,
    "TURNS": 1,
    "PEOPLE": 12,
    "SHARES": 3,
}

_REPLY = """{up}.12 9999.00
0.42 0.31 0.25 1/211 4711
cpu  {user} 12 {system} {idle} 300 0 55 0 0 0
Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier
    lo: 100 1 0 0 0 0 0 0 100 1 0 0 0 0 0 0
  eth0: {rx} 1000 0 0 0 0 0 0 {tx} 900 0 0 0 0 0 0
  eth1: {rx} 1000 0 0 0 0 0 0 {tx} 900 0 0 0 0 0 0
{disks}MemTotal:       32768000 kB
MemFree:         8000000 kB
MemAvailable:   {available} kB
SwapTotal:       2097152 kB
SwapFree:        2097152 kB
"""
_DISK = "   8      {n} sd{letter} 8000 10 {sectors} 5000 7000 20 {sectors} 6000 0 4000 11000\n"


class Cluster:
    """Simulates 200 nodes. `read` runs in the poller's thread."""

    def __init__(self) -> None:
        self._rng = random.Random(3)
        self._before: dict[str, ProcReading] = {}
        self._second = 0

    def read(self, job: Job) -> dict[str, NodeMetricsSample]:
        self._second += 1
        return {name: self._sample(name) for name in NAMES}

    def _sample(self, name: str) -> NodeMetricsSample:
        n = self._second
        busy = self._rng.randrange(5, 95)
        disks = "".join(
            _DISK.format(n=16 * k, letter="abcdef"[k], sectors=n * busy * 1000) for k in range(len("abcdef"))
        )
        reply = _REPLY.format(
            up=1000 + n,
            user=n * 100 + busy,
            system=50 * n,
            idle=n * 400 - busy,
            rx=n * 10**6 * busy,
            tx=n * 10**5 * busy,
            disks=disks,
            available=16_000_000 + busy * 1000,
        )
        now = parse_reading(reply.encode())
        sample = to_sample(now, self._before.get(name), time.time())
        self._before[name] = now
        return sample


class Window(QSplitter):
    """A table, topology and charts side by side, either fed by a poller or idle."""

    def __init__(self) -> None:
        super().__init__()
        self._rng = random.Random(5)
        self.jobs = JobRunner(self)
        self.book = SeriesStore()
        self.samples: dict[str, NodeMetricsSample] = {}
        heads = [("Node", -1), *((f"Column {c}", 90) for c in range(1, COLUMNS))]
        self.table = Tree(heads, right_aligned=range(2, COLUMNS), flat=True)
        self.rows = [self._row(name) for name in NAMES]
        self.graph = TopologyView()
        self.charts = [
            StripChart(name, [ChartLine(self.book.series(name, "cpu_percent"))], PERCENT) for name in NAMES[:CHARTS]
        ]
        self._volume_rows = tuple(
            TopologyRow(
                key=f"volume{i}",
                layer=Layer.STORAGE,
                name=f"volume{i}",
                members=tuple(TopologyMember(NAMES[(3 * i + n) % NODES]) for n in range(3)),
                state="busy" if i % 25 == 0 else "ok",
            )
            for i in range(VOLUMES)
        )
        for widget in (self.table, self.graph, self._chart_wall()):
            self.addWidget(widget)
        self.resize(1900, 1000)
        self.poller = Poller(self.jobs, Cluster().read, EVERY_MS, parent=self)
        self.poller.result_ready.connect(self._on_samples)
        self._cells = QTimer(self)
        self._cells.setInterval(TABLE_MS)
        self._cells.timeout.connect(self._change_cells)
        self.polls = self.cells = 0

    def set_busy(self, busy: bool) -> None:
        """Start or stop the load."""
        if busy:
            self.poller.start()
            self._cells.start()
        else:
            self.poller.stop()
            self._cells.stop()

    def _chart_wall(self) -> QWidget:
        wall = QWidget()
        scroll = QScrollArea()
        grid = QGridLayout(wall)
        grid.setSpacing(4)
        for i, chart in enumerate(self.charts):
            grid.addWidget(chart, i // 5, i % 5)
        wall.resize(1050, 1240)
        scroll.setWidget(wall)
        return scroll

    def _row(self, name: str) -> Row:
        cells = [Cell(name, CellKind.NAME, "server"), Cell("Online", CellKind.STATE, state="ok")]
        return Row(name, (*cells, *(self._cell(column) for column in range(2, COLUMNS))))

    def _cell(self, column: int) -> Cell:
        value = self._rng.randrange(100)
        if column < 5:
            return Cell(format_percent(value), CellKind.METER, state="accent", bar_fraction=value / 100)
        return Cell(format_byte_rate(value * 1e6) if column < 8 else format_decimal(value / 7), CellKind.NUMBER)

    def _change_cells(self) -> None:
        for _i in range(CELLS_AT_ONCE):
            r = self._rng.randrange(NODES)
            column = self._rng.randrange(2, COLUMNS)
            cells = list(self.rows[r].cells)
            cells[column] = self._cell(column)
            self.rows[r] = self.rows[r]._replace(cells=tuple(cells))
        self.cells += CELLS_AT_ONCE
        self.table.update_rows(self.rows)

    def _on_samples(self, samples: object) -> None:
        assert isinstance(samples, dict)
        self.samples = samples
        self.polls += 1
        for name, sample in self.samples.items():
            self.book.record(name, sample)
        self.graph.show_topology(self._topology())
        for chart in self.charts:
            chart.refresh()

    def _topology(self) -> Topology:
        nodes = []
        for i, name in enumerate(NAMES):
            state, status_text = STATES[(i + self.polls * (i % 20 == 0)) % len(STATES)]  # ten nodes change every second
            sample = self.samples[name]
            nodes.append(
                TopologyNode(
                    key=name,
                    name=name,
                    address=f"10.0.{i // 250}.{i}",
                    role="worker",
                    failure_domain=f"Rack {i % 10}",
                    state=state,
                    status_text=status_text,
                    cpu_percent=sample.cpu_percent,
                )
            )
        return Topology(tuple(nodes), rows=self._volume_rows)


def worst(turns: list[Lateness]) -> Lateness:
    """Combine the turns, using the median of the percentiles and the maximum of the maxima."""
    middle = len(turns) // 2
    p50 = sorted(t.p50 for t in turns)[middle]
    p99 = sorted(t.p99 for t in turns)[middle]
    longest = max(turns, key=lambda t: t.max)
    return Lateness(p50, p99, longest.max, longest.own)


def run() -> Iterator[Figure]:
    """Alternate idle and busy turns so that both see the same machine noise."""
    app = application()
    window = Window()
    window.table.update_rows(window.rows)
    window.show()
    window.set_busy(True)
    lateness(WARM_UP_SECONDS)
    collector = GarbageCollector(window)  # as the application does after start-up
    collector.start()
    collector.freeze()
    idle = []
    busy = []
    cpu = wall = 0.0
    for _turn in range(TURNS):
        window.set_busy(False)
        lateness(0.5)
        idle.append(lateness(IDLE_SECONDS))
        window.set_busy(True)
        began = time.thread_time()
        at = time.perf_counter()
        polls = window.polls
        cells = window.cells
        busy.append(lateness(BUSY_SECONDS))
        cpu += time.thread_time() - began
        wall += time.perf_counter() - at
    window.set_busy(False)
    app.processEvents()
    quiet = worst(idle)
    loaded = worst(busy)
    load = f"{(window.polls - polls) / BUSY_SECONDS:.1f} polls of {NODES} nodes/s"
    load += f", {(window.cells - cells) / BUSY_SECONDS:.0f} cells/s, GUI thread {100 * cpu / wall:.0f} % busy"
    yield Figure(
        f"event loop under full load, {NODES} nodes: p99 above idle",
        f"+{loaded.p99 - quiet.p99:.2f} ms",
        "≤ idle + 5 ms",
        loaded.p99 <= quiet.p99 + 5,
        f"busy {loaded}; idle {quiet}; {load}",
    )
    yield Figure("… and the longest wait", f"{loaded.max:.1f} ms", "≤ 50 ms", loaded.max <= 50)
    window.jobs.close(0.5)
    window.hide()
    yield from measure_share_pages(PEOPLE, SHARES, seconds=BUSY_SECONDS)
