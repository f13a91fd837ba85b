"""The totals, capacity, forecast and throughput around the topology."""

from collections.abc import Callable, Sequence
from dataclasses import replace

import numpy as np
import pytest
from PySide6.QtCore import Qt
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.overview import capacity
from nasclustergui.cluster.overview.capacity import CapacityCard
from nasclustergui.cluster.overview.forecasts import HistoryLoader, read_forecasts
from nasclustergui.cluster.overview.page import OverviewPage
from nasclustergui.cluster.overview.throughput import total_throughput
from nasclustergui.cluster.overview.totals import TotalsRow
from nasclustergui.cluster.verdict import compute_verdict
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.series import SeriesStore, TimeArray, ValueArray
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Capacity
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import cluster_scenes, large_clusters

DAY = 86400.0


def history(percent_at_age: Callable[[TimeArray], TimeArray], recorded_seconds: float = 30 * DAY) -> HistoryLoader:
    """Return a loader for a recording of this length, given the usage as a function of its age in days."""

    def load(
        _chart: str, names: Sequence[str], since: float, until: float, points: int, _job: Job
    ) -> dict[str, tuple[TimeArray, ValueArray]]:
        times = np.linspace(since, until, points)
        times = times[times >= until - recorded_seconds]
        return dict.fromkeys(names, (times, percent_at_age((until - times) / DAY).astype(np.float32)))

    return load


def show(page: OverviewPage, state: ClusterState) -> None:
    page.set_state(state, compute_verdict(state, ()))


def test_narrow_header_hides_healthy_totals_first(qtbot: QtBot) -> None:
    totals = TotalsRow()
    qtbot.addWidget(totals)
    totals.set_state(cluster_scenes.cluster())
    totals.resize(totals.sizeHint())
    totals.show()
    assert all(tile.isVisible() for tile in totals.tiles.values())
    totals.setFixedWidth(300)
    qtbot.waitUntil(lambda: [title for title, tile in totals.tiles.items() if tile.isVisible()] == ["Nodes", "Volumes"])


def test_fullest_volume_is_first_and_opens(qtbot: QtBot) -> None:
    page = OverviewPage()
    qtbot.addWidget(page)
    page.show()
    state = large_clusters.cluster(50, 5, 9)
    show(page, state)
    volumes = page.capacity.list
    qtbot.waitUntil(volumes.isVisible)  # a large cluster is shown a moment later
    first = volumes.model().index(0, 0)
    assert first.data(Qt.ItemDataRole.AccessibleTextRole).startswith("vol9, 8.9 of 10.0")
    assert volumes.lines[0].is_warning
    commands: list[str] = []
    page.command_requested.connect(commands.append)
    qtbot.mouseClick(volumes.viewport(), Qt.MouseButton.LeftButton, pos=volumes.visualRect(first).center())
    show(page, replace(state, read_errors={"gluster": NasError("timed out")}))
    qtbot.waitUntil(lambda: volumes.lines[0].note == "Stale")
    qtbot.keyClick(volumes, Qt.Key.Key_Return)
    assert commands == ["gluster.open:vol9"] * 2


@pytest.mark.parametrize(
    ("load", "days"),
    [
        (history(lambda age: 80 - age), 20),
        (history(lambda age: 80 - 10 * age, recorded_seconds=DAY), 2),
        (history(lambda age: 80 - age, recorded_seconds=DAY), None),  # too far ahead for so short a history
        (history(lambda age: 80 - 1000 * age, recorded_seconds=600), None),
        (history(lambda age: 80 + 0 * age), None),
    ],
)
def test_forecast_needs_steady_growth_and_enough_history(load: HistoryLoader, days: int | None) -> None:
    forecasts = read_forecasts(load, [Capacity("data", 80, 100, usage_chart_id="used")], 1e9, Job(""))
    assert next((round(forecast.likely_seconds / DAY) for forecast in forecasts.values()), None) == days


def test_forecast_is_read_in_the_background(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(capacity, "FORECAST_DELAY_MS", 0)
    jobs = JobRunner()
    card = CapacityCard(BackgroundReader(jobs, lambda: history(lambda age: 53 - age)))
    qtbot.addWidget(card)
    card.set_state(large_clusters.cluster(3, 0, 1))
    qtbot.waitUntil(lambda: card.list.lines[0].note.startswith("full in about 7 weeks"))
    card.discard_forecasts()
    assert not card.list.lines[0].note
    jobs.close()


def test_throughput_adds_up_the_nodes_that_have_a_current_sample() -> None:
    store = SeriesStore()
    for at in range(1000, 1101):
        store.record("a", cluster_scenes.sample("node1", at))
        if at <= 1050:
            store.record("b", cluster_scenes.sample("node1", at))
    throughput = total_throughput(store, ["a", "b", "never read"], 1100.0)
    assert throughput.span == 60
    assert throughput.read[throughput.times == 1040] == pytest.approx(62e7)
    assert (throughput.write[-1], throughput.node_count) == (pytest.approx(10e7), 1)
    assert np.isnan(total_throughput(store, ["a"], 1010.0).read[0])  # before the first sample
    assert np.isnan(total_throughput(store, ["a"], 2000.0).read[-1])
    assert np.isnan(total_throughput(store, [], 2000.0).read).all()
