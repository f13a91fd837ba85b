"""The Monitoring charts: a shared time range, lines or a heat map, and gaps where data is missing."""

import math
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from PySide6.QtCore import QPoint, QPointF, Qt
from PySide6.QtGui import QWheelEvent
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import FileSystem, NodeMetricsSample
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import NBSP
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystem import Chart
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from nasclustergui.subsystems.monitoring.page.totals import CARD_METRICS, TotalsRow, compute_trends
from nasclustergui.ui.charts.rendering import SeriesByName, heat_map_colors
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.tokens import luminance

TIB = 1 << 40
DAY = 86400.0


class SyntheticHistory:
    """A deterministic history source. `lost` maps a node to the (from, to) seconds ago in which it has no data."""

    def __init__(self, step: float = 10.0) -> None:
        self.step = step
        self.requests: list[tuple[str, float, float]] = []
        self.lost: dict[str, tuple[float, float]] = {}
        self.empty = False
        self.error: Exception | None = None
        self.began = time.time()

    def load(
        self, metric: str, nodes: Sequence[str], since: float, until: float, points: int, job: Job
    ) -> SeriesByName:
        self.requests.append((metric, since, until))
        if self.error is not None:
            raise self.error
        if self.empty:
            return {}
        step = self.step if until - since < 3 * DAY else max(self.step, (until - since) / points)
        times = np.arange(-(-since // step) * step, until, step)
        return {node: (times, self._values(metric, number, node, times)) for number, node in enumerate(nodes)}

    def _values(self, metric: str, number: int, node: str, times: np.ndarray) -> np.ndarray:
        wave = np.sin(times / (700 + 90 * number) + number) + 0.4 * np.sin(times / 67 + number * 3)
        level = 15 + 47 * number % 60
        values = level + 12 * wave + np.random.default_rng(number).normal(0, 3, len(times))
        values = np.clip(values, 0, 100)
        if metric in ("disk_percent", "fullest_percent"):
            values = 50 + number * 3 + (times - self.began) / 86400
        if metric.endswith("rate"):
            values = values * 1e6
        begin, end = self.lost.get(node, (0.0, 0.0))
        values[(times > self.began - begin) & (times <= self.began - end)] = np.nan
        return values.astype(np.float32)


def nodes(count: int, lost: frozenset[int] = frozenset()) -> NodesState:
    disk = FileSystem("/dev/sdb1", "xfs", "/bricks/sdb", 8 * TIB, 3 * TIB)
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
        filesystems=(disk,),
    )
    return NodesState(
        read_at=time.time(),
        nodes=tuple(
            NodeState(
                f"node{n + 1}",
                "",
                connection_state=LinkState.LOST if n in lost else LinkState.ONLINE,
                last_sample=sample,
                cores=8,
            )
            for n in range(count)
        ),
    )


@pytest.fixture
def past() -> SyntheticHistory:
    return SyntheticHistory()


@pytest.fixture
def book() -> SeriesStore:
    return SeriesStore()


@pytest.fixture
def made(qtbot: QtBot, past: SyntheticHistory, book: SeriesStore) -> Callable[[NodesState], ChartsSection]:
    def make(state: NodesState, events: Sequence[Event] = ()) -> ChartsSection:
        jobs = JobRunner()
        section = ChartsSection(BackgroundReader(jobs, lambda: past), jobs)
        section.jobs = jobs  # type: ignore[attr-defined]
        qtbot.addWidget(section)
        section.show_cluster(state, book, events)
        section.resize(1180, 760)
        section.show()
        return section

    return make


def wait_until_rendered(qtbot: QtBot, section: ChartsSection) -> None:
    """Wait until all visible charts are rendered for the current range."""

    def sharp() -> None:
        for chart in section.charts.values():
            if not chart.visibleRegion().isEmpty():
                assert chart._rendered is not None
                assert chart._rendered.names
                order = chart._rendered.request
                assert order.height == round(chart.plot_rect().height())
                assert (order.since, order.until) == (section.time_view.since, section.time_view.until)
                assert order.series is chart.series

    qtbot.waitUntil(sharp, timeout=20_000)


def save_screenshot(section: ChartsSection, output: Path, name: str) -> None:
    assert section.grab().save(str(output / f"monitoring-charts-{name}.png"))


APPEARANCES = {
    "light": ("light", 1.0),
    "dark": ("dark", 1.0),
    "contrast": ("contrast-dark", 1.0),
    "large": ("light", 2.0),
}


@pytest.mark.extended
@pytest.mark.parametrize("look", APPEARANCES)
@pytest.mark.parametrize(("count", "seconds"), [(4, 3600), (6, 86400), (200, 3600)])
def test_screenshots(
    qtbot: QtBot,
    past: SyntheticHistory,
    made: Callable[..., ChartsSection],
    output: Path,
    look: str,
    count: int,
    seconds: int,
) -> None:
    theme.apply_theme(*APPEARANCES[look])
    past.lost = {"node2": (1500, 900), "node3": (600, 0)}
    now = time.time()
    events = [
        Event(now - 1500, Severity.WARN, "node2 doesn't answer"),
        Event(now - 900, Severity.OK, "node2 answers again"),
        Event(now - 600, Severity.CRITICAL, "node3 doesn't answer"),
    ]
    section = made(nodes(count, frozenset({2})), events)
    section.time_view.show_newest(seconds)
    wait_until_rendered(qtbot, section)
    section.time_view.set_cursor(None if look == "contrast" else now - 2000)
    save_screenshot(section, output, f"{look}-{count}-{seconds}")


def turn_wheel(section: ChartsSection, metric: str, notches: int, keys: Qt.KeyboardModifier) -> None:
    """Turn the mouse wheel over the middle of a chart."""
    chart = section.charts[metric]
    at = chart.plot_rect().center()
    where = chart.mapToGlobal(at)
    none = Qt.MouseButton.NoButton
    angle = QPoint(0, 120 * notches)
    phase = Qt.ScrollPhase.NoScrollPhase
    QApplication.sendEvent(chart, QWheelEvent(at, QPointF(where), QPoint(), angle, none, keys, phase, False))


def test_all_charts_zoom_and_pan_together(qtbot: QtBot, made: Callable[..., ChartsSection]) -> None:
    section = made(nodes(3))
    wait_until_rendered(qtbot, section)
    view = section.time_view
    middle = (view.since + view.until) / 2
    turn_wheel(section, "cpu_percent", 4, Qt.KeyboardModifier.ControlModifier)
    assert view.span_seconds == pytest.approx(1800, rel=0.01)
    assert (view.since + view.until) / 2 == pytest.approx(middle, abs=5)
    assert not view.follows_newest
    wait_until_rendered(qtbot, section)
    before = view.since
    turn_wheel(section, "memory_percent", 2, Qt.KeyboardModifier.ShiftModifier)
    assert view.since < before
    wait_until_rendered(qtbot, section)
    qtbot.keyClick(section.charts["cpu_percent"], Qt.Key.Key_End)
    assert view.follows_newest
    section.range_buttons[3600].click()
    assert view.span_seconds == 3600
    assert section.range_buttons[3600].isChecked()
    assert not section.range_buttons[900].isChecked()


@pytest.mark.parametrize(("window_width", "columns"), [(1366, 2), (1920, 3), (2560, 4)])
def test_charts_form_a_grid_of_readable_plots(
    qtbot: QtBot, made: Callable[..., ChartsSection], window_width: int, columns: int
) -> None:
    section = made(nodes(4))
    section.resize(window_width - 274, 600)  # Without the sidebar and the margins
    qtbot.waitUntil(lambda: section.grid.column_count == columns)
    wait_until_rendered(qtbot, section)
    assert section.charts["cpu_percent"].plot_rect().height() >= 105


def test_range_fits_the_data_until_the_user_chooses_one(
    qtbot: QtBot, past: SyntheticHistory, book: SeriesStore, made: Callable[..., ChartsSection]
) -> None:
    past.lost = {"node1": (1e9, 360), "node2": (1e9, 300)}
    section = made(nodes(2))
    view = section.time_view
    qtbot.waitUntil(lambda: view.since == pytest.approx(past.began - 360, abs=15), timeout=20_000)
    assert section.fit_button.isChecked()
    sparkline = section.totals.cards["cpu"].sparkline
    qtbot.waitUntil(lambda: len(sparkline.values) > 0 and not np.isnan(sparkline.values).any(), timeout=20_000)
    section.range_buttons[900].click()
    section._shown_at = 0.0
    section.show_cluster(nodes(2), book, ())
    assert (view.span_seconds, section.fit_button.isChecked()) == (900, False)
    section.fit_button.click()
    qtbot.waitUntil(lambda: view.since == pytest.approx(past.began - 360, abs=15), timeout=20_000)


def test_network_has_no_bar_because_its_limit_is_unknown(made: Callable[..., ChartsSection]) -> None:
    cards = made(nodes(2)).totals.cards
    assert [card.meter.isVisible() for card in cards.values()] == [True, True, True, False]


def test_range_is_at_least_a_minute_and_never_in_future(made: Callable[..., ChartsSection]) -> None:
    view = made(nodes(1)).time_view
    for _time in range(12):
        view.zoom(0.5)
    assert view.span_seconds == pytest.approx(60)
    view.pan(1e6)
    assert view.until == view.newest_time
    for _time in range(40):
        view.zoom(2.0)
    assert view.span_seconds == pytest.approx(view.max_seconds)


def test_cursor_shows_values_in_every_chart(qtbot: QtBot, made: Callable[..., ChartsSection]) -> None:
    section = made(nodes(3))
    wait_until_rendered(qtbot, section)
    chart = section.charts["cpu_percent"]
    qtbot.mouseMove(chart, chart.plot_rect().center().toPoint())
    at = section.time_view.cursor_time
    assert at == pytest.approx((section.time_view.since + section.time_view.until) / 2, abs=10)
    for metric in ("cpu_percent", "memory_percent", "disk_percent"):
        picture = section.charts[metric]._rendered
        assert picture is not None
        for name, value in zip(picture.names, picture.values_at(at).tolist(), strict=True):
            times, values = section.charts[metric].series[name]
            near = values[np.abs(times - at) <= 15]
            assert near.min() <= value <= near.max()


def test_stale_values_show_when_last_seen(
    qtbot: QtBot, past: SyntheticHistory, made: Callable[..., ChartsSection]
) -> None:
    past.lost = {"node2": (600, -1e9)}
    section = made(nodes(3, frozenset({1})))
    wait_until_rendered(qtbot, section)
    said = section.charts["cpu_percent"].accessibleName()
    assert "node2 Last seen " in said
    assert f"{NBSP}%" in said
    assert "excluding 1 node" in section.totals.cards["memory"].detail.text()


def test_heat_map_sorts_worst_first_and_hatches_gaps(
    qtbot: QtBot, past: SyntheticHistory, made: Callable[..., ChartsSection]
) -> None:
    past.lost = {"node5": (1800, 600)}
    section = made(nodes(30))
    wait_until_rendered(qtbot, section)
    picture = section.charts["cpu_percent"]._rendered
    assert picture is not None
    assert sorted(picture.names) == sorted(f"node{n + 1}" for n in range(30))
    means = np.nanmean(picture.column_maxima, axis=1)
    assert means[:5].min() > means[-5:].max()
    row = picture.names.index("node5")
    assert math.isnan(picture.values_at(past.began - 1200)[row])
    y = int((row + 0.5) * picture.request.height / 30)
    x = int((past.began - 1200 - picture.request.since) / 3600 * picture.request.width)
    colors = {picture.image.pixelColor(x + dx, y).name() for dx in range(8)}
    assert colors == {theme.role_color("unknown_bg").name(), theme.role_color("control").name()}


@pytest.mark.parametrize("theme_name", ["light", "dark", "contrast-light", "contrast-dark"])
def test_heat_map_lightness_is_monotonic(theme_name: str) -> None:
    """The shades must stay distinguishable in a black-and-white print."""
    theme.apply_theme(theme_name)
    steps = np.diff([luminance(color.name()) for color in heat_map_colors()])
    assert (steps > 0).all() or (steps < 0).all()


def test_only_visible_charts_are_loaded(
    qtbot: QtBot, past: SyntheticHistory, made: Callable[..., ChartsSection]
) -> None:
    section = made(nodes(60))
    wait_until_rendered(qtbot, section)
    assert section.charts["write_rate"].series == {}
    bar = section.scroll_area.verticalScrollBar()
    bar.setValue(bar.maximum())
    qtbot.waitUntil(lambda: len(section.charts["send_rate"].series) == 60)


def test_history_error_shows_no_values_until_retry(
    qtbot: QtBot, past: SyntheticHistory, made: Callable[..., ChartsSection], output: Path
) -> None:
    past.error = ServiceDown("Prometheus doesn't answer.")
    section = made(nodes(3))
    qtbot.waitUntil(lambda: section._history_query.error is not None)
    save_screenshot(section, output, "lost")
    assert section.charts["cpu_percent"].accessibleName() == "CPU, No values yet"
    past.error = None
    section._history_query.refresh()
    wait_until_rendered(qtbot, section)


def test_cluster_without_nodes_shows_dashes(qtbot: QtBot, made: Callable[..., ChartsSection], output: Path) -> None:
    section = made(NodesState())
    qtbot.wait(100)
    save_screenshot(section, output, "empty")
    assert section.totals.cards["cpu"].value.text() == "—"


def test_disk_card_names_first_disk_to_fill_up(qtbot: QtBot, made: Callable[..., ChartsSection]) -> None:
    section = made(nodes(3))
    qtbot.waitUntil(lambda: section.totals.cards["disk"].remark.text() != "")
    assert section.totals.cards["disk"].remark.text().startswith("node3: full in about 6 weeks (")
    assert section.totals.cards["disk"].toolTip().count("\n") == 2


def test_totals_are_weighted_by_node_size() -> None:
    """A small busy node must not make the whole cluster look busy."""
    small, large = nodes(2).nodes
    assert small.last_sample is not None
    busy = replace(small, cores=2, last_sample=replace(small.last_sample, cpu_percent=100.0))
    idle = replace(large, cores=30, last_sample=replace(small.last_sample, cpu_percent=20.0))
    totals = TotalsRow()
    totals.show_nodes(NodesState((busy, idle)))
    assert totals.cards["cpu"].value.text() == f"25{NBSP}%"
    now = time.time()
    times = np.arange(now - 3600, now, 10.0)
    flat = {name: (times, np.full(len(times), value, np.float32)) for name, value in (("node1", 100), ("node2", 20))}
    past = dict.fromkeys((metric for card in CARD_METRICS.values() for metric in card), flat)
    found = compute_trends(past, NodesState((busy, idle)), now - 3600, now).values
    assert found["cpu"] == pytest.approx(25)
    assert found["network"] == pytest.approx(240)


def test_live_samples_are_shown_without_history(
    qtbot: QtBot, past: SyntheticHistory, book: SeriesStore, made: Callable[..., ChartsSection]
) -> None:
    """Live samples are shown without Prometheus or recordings, and while those are loading."""
    past.empty = True
    now = time.time()
    for second in range(300):
        book.append("node1", "cpu_percent", now - 300 + second, 40.0 if second < 200 else 60.0)
    section = made(nodes(2))
    wait_until_rendered(qtbot, section)
    times, values = section.charts["cpu_percent"].series["node1"]
    assert times[0] == pytest.approx(now - 300, abs=5)
    assert values[-1] == 60
    assert f"node1 60{NBSP}%, node2 —" in section.charts["cpu_percent"].accessibleName()


def test_live_samples_extend_chart_without_reload(
    qtbot: QtBot, past: SyntheticHistory, book: SeriesStore, made: Callable[..., ChartsSection]
) -> None:
    section = made(nodes(2))
    wait_until_rendered(qtbot, section)
    asked = [one for one in past.requests if one[0] == "write_rate"]
    end = section.time_view.until
    for second in range(60):
        book.append("node1", "cpu_percent", end + second, 77.0)
    section._shown_at = 0.0
    section.show_cluster(nodes(2), book, ())
    times, values = section.charts["cpu_percent"].series["node1"]
    assert values[-1] == 77
    assert times[-1] > end + 40
    assert (np.diff(times) > 0).all()
    assert [one for one in past.requests if one[0] == "write_rate"] == asked


def test_pointer_highlights_row_and_dragging_pans(
    qtbot: QtBot, made: Callable[..., ChartsSection], output: Path
) -> None:
    section = made(nodes(200))
    wait_until_rendered(qtbot, section)
    chart = section.charts["cpu_percent"]
    view = section.time_view
    plot = chart.plot_rect().toRect()
    qtbot.mouseMove(chart, plot.center())
    assert chart._hovered_row == pytest.approx(100, abs=1)
    save_screenshot(section, output, "pointer")
    since = view.since
    qtbot.mousePress(chart, Qt.MouseButton.LeftButton, pos=plot.center())
    qtbot.mouseMove(chart, plot.center() + QPoint(plot.width() // 4, 0))
    assert view.since == pytest.approx(since - 900, abs=10)
    assert not view.follows_newest
    qtbot.mouseRelease(chart, Qt.MouseButton.LeftButton, pos=plot.center())
    qtbot.mouseMove(chart, plot.center())
    assert view.since == pytest.approx(since - 900, abs=10)


@pytest.mark.extended
def test_live_samples_are_not_appended_to_past_range(
    qtbot: QtBot, book: SeriesStore, made: Callable[..., ChartsSection]
) -> None:
    """A view of yesterday must not be extended with today's live samples."""
    section = made(nodes(2))
    wait_until_rendered(qtbot, section)
    book.append("node1", "cpu_percent", time.time(), 50.0)
    section.time_view.pan(-DAY)
    qtbot.waitUntil(lambda: section.charts["cpu_percent"].series["node1"][0][0] < time.time() - DAY)
    wait_until_rendered(qtbot, section)
    times, _values = section.charts["cpu_percent"].series["node1"]
    assert np.diff(times).max() < 60


def test_subsystem_charts_share_the_time_axis(
    qtbot: QtBot, past: SyntheticHistory, book: SeriesStore, output: Path
) -> None:
    """Only groups with data are offered, and they use the time range selected for the nodes."""
    jobs = JobRunner()
    now = time.time()
    heal = Chart("gluster.heal", "Files pending heal", "", lambda _state: {})
    size = Chart("etcd.size", "Database size", "MiB", lambda _state: {})
    errors = Chart("etcd.errors", "Errors per second", "/s", lambda _state: {}, is_counter=True)
    groups = {"Volumes": (heal,), "etcd": (size, errors), "Load balancers": (heal._replace(id="balancer.rate"),)}
    section = ChartsSection(BackgroundReader(jobs, lambda: past), jobs, subsystem_charts=groups)
    qtbot.addWidget(section)
    for ago in range(900, 0, -3):
        book.append("member", "etcd.size", now - ago, 20.0)
        book.append("member", "etcd.errors", now - ago, 6.0 * (900 - ago))
    past.empty = True
    section.show_cluster(nodes(3), book, ())
    section.resize(1180, 760)
    section.show()
    section.time_view.show_newest(600)
    groups_offered = [section.group_combo.itemText(index) for index in range(section.group_combo.count())]
    assert groups_offered == ["Nodes", "etcd"]
    section.group_combo.setCurrentIndex(1)
    wait_until_rendered(qtbot, section)
    assert section.charts["etcd.size"].isVisible()
    assert not section.charts["cpu_percent"].isVisible()
    assert section.time_view.span_seconds == 600
    times, speed = section.charts["etcd.errors"].series["member"]
    assert len(times) > 100
    assert np.allclose(speed, 6.0, atol=0.1)
    save_screenshot(section, output, "etcd")
    section.group_combo.setCurrentIndex(0)
    qtbot.waitUntil(lambda: section.charts["cpu_percent"].isVisible())
    qtbot.waitUntil(lambda: list(section.charts["cpu_percent"].series) == ["node1", "node2", "node3"])
