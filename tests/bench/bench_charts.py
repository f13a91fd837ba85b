"""Live charts: our strip chart against pyqtgraph's plain setData, with 50 series × 3,600 points including painting."""

from collections.abc import Callable, Iterator

import numpy as np
import pyqtgraph as pg
from PySide6.QtWidgets import QApplication, QGridLayout, QWidget

from nasclustergui.core.series import Series
from nasclustergui.ui.charts.axis import PERCENT
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from tests.bench.measure import Figure, application, cpu_ms, fraction

SERIES = 50
POINTS = 3600
COLUMNS = 10
SIZE = (1600, 900)
ROUNDS = 12
TINY = {"SERIES": 2, "POINTS": 50, "ROUNDS": 1}


def values() -> np.ndarray[tuple[int, int], np.dtype[np.float64]]:
    """Return plausible load values from 0 to 100, with shape (SERIES, POINTS)."""
    steps = np.random.default_rng(1).normal(0, 2, (SERIES, POINTS))
    return np.abs(np.cumsum(steps, axis=1)) % 100


def filled() -> list[Series]:
    out = []
    for row in values():
        series = Series(POINTS)
        for i, value in enumerate(row.tolist()):
            series.append(float(i), value)
        out.append(series)
    return out


def grid(make: Callable[[int], QWidget]) -> QWidget:
    board = QWidget()
    layout = QGridLayout(board)
    layout.setSpacing(4)
    for i in range(SERIES):
        layout.addWidget(make(i), i // COLUMNS, i % COLUMNS)
    board.resize(*SIZE)
    return board


def strips(app: QApplication) -> float:
    """Time adding one sample to each of 50 chart cards."""
    series = filled()
    cards = [
        StripChart(f"node{i}", [ChartLine(one)], PERCENT, threshold=80.0, span_seconds=POINTS)
        for i, one in enumerate(series)
    ]
    board = grid(cards.__getitem__)
    board.show()
    app.processEvents()

    def step() -> None:
        for one, card in zip(series, cards, strict=True):
            one.append(one.last_time + 1, (one.last_value + 7) % 100)
            card.refresh()

    took = cpu_ms(step, 5 * ROUNDS)
    board.close()
    return took


def plots(app: QApplication) -> float:
    """Time adding one sample to each of 50 default PlotWidgets."""
    y = values()
    x = np.arange(POINTS, dtype=float)
    widgets = [pg.PlotWidget() for _ in range(SERIES)]
    curves = [widget.plot(x, y[i]) for i, widget in enumerate(widgets)]
    board = grid(widgets.__getitem__)
    board.show()
    app.processEvents()

    def step() -> None:
        y[:, :-1] = y[:, 1:]
        y[:, -1] = (y[:, -2] + 7) % 100
        for i, curve in enumerate(curves):
            curve.setData(x, y[i])

    took = cpu_ms(step, ROUNDS)
    board.close()
    return took


def one_strip(app: QApplication) -> float:
    """Time the same 50 series as lines of one card."""
    series = filled()
    card = StripChart("CPU", [ChartLine(one, str(i)) for i, one in enumerate(series)], PERCENT, span_seconds=POINTS)
    card.resize(1180, 700)
    card.show()
    app.processEvents()

    def step() -> None:
        for one in series:
            one.append(one.last_time + 1, (one.last_value + 7) % 100)
        card.refresh()

    took = cpu_ms(step, 5 * ROUNDS)
    card.close()
    return took


def one_plot(app: QApplication) -> float:
    """Time the same 50 series in one PlotWidget, pyqtgraph's best case."""
    y = values()
    x = np.arange(POINTS, dtype=float)
    widget = pg.PlotWidget()
    widget.resize(1180, 700)
    curves = [widget.plot(x, row, pen=pg.intColor(i)) for i, row in enumerate(y)]
    widget.show()
    app.processEvents()

    def step() -> None:
        y[:, :-1] = y[:, 1:]
        y[:, -1] = (y[:, -2] + 7) % 100
        for i, curve in enumerate(curves):
            curve.setData(x, y[i])

    took = cpu_ms(step, ROUNDS)
    widget.close()
    return took


def run() -> Iterator[Figure]:
    """Measure the CPU time of one full refresh, including painting."""
    app = application()
    ours = one_strip(app)
    peer = one_plot(app)
    yield fraction(
        "50 series × 3,600 points, strip / pyqtgraph setData",
        ours,
        peer,
        25,
        f"{ours:.2f} ms / {peer:.1f} ms for one refresh, all in one chart",
    )
    ours = strips(app)
    peer = plots(app)
    yield Figure(
        "the same as 50 cards / 50 PlotWidgets",
        f"1/{peer / ours:.1f}",
        detail=f"{ours:.2f} ms / {peer:.1f} ms; cards have title, value, ticks and threshold, the plots only axes",
    )
