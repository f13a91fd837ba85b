"""The Charts tab: current cluster totals, per-node history over any time range, and the disk space forecast.

The first group of charts shows node metrics such as "cpu_percent". The others come from subsystems, and their IDs
contain a dot, such as "gluster.used".
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from itertools import chain
from types import MappingProxyType
from typing import Any

from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QComboBox

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event
from nasclustergui.core.forecast import Forecast, forecast_time_until_full
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.series import SeriesStore
from nasclustergui.core.units import format_duration, format_percent, format_size
from nasclustergui.machines.model import NodesState
from nasclustergui.subsystem import Chart
from nasclustergui.subsystems.monitoring.metrics import NodeMetric, is_subsystem_chart, node_metrics
from nasclustergui.subsystems.monitoring.model import AlertRule
from nasclustergui.subsystems.monitoring.page.chart_data import (
    UPDATES_PER_VISIBLE_RANGE,
    ChartRequest,
    HistorySource,
    LoadedHistory,
    counters_to_rates,
    extend_with_live,
    first_value_time,
    load_history,
)
from nasclustergui.subsystems.monitoring.page.totals import (
    CARD_METRICS,
    TREND_POINTS,
    TREND_SECONDS,
    TotalsRow,
    Trends,
    compute_trends,
)
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, COUNT_QUANTITY, MILLISECONDS, PER_SECOND, PERCENT, Quantity
from nasclustergui.ui.charts.chart_grid import ChartGrid
from nasclustergui.ui.charts.rendering import SeriesByName
from nasclustergui.ui.charts.time_chart import ChartRenderer, TimeChart
from nasclustergui.ui.charts.time_view import TimeViewport
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.tables.cell import natural_sort_key
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import ContentStack, as_widget, button, col, combo, stretched
from nasclustergui.ui.widgets.scrolling import PlainScrollArea

FULLEST_METRIC = "fullest_percent"
# The axis of each unit. "%+" is a percentage whose axis scales with the values, and "" is a plain count.
UNITS = {
    "%": PERCENT,
    "%+": Quantity(format_percent, smallest_axis_max=10.0),
    "B/s": BYTE_RATE_QUANTITY,
    "/s": PER_SECOND,
    "ms": MILLISECONDS,
    "MiB": Quantity(format_size, factor=2**20, base=1024),
    "": COUNT_QUANTITY,
}
NO_CHARTS: Mapping[str, Sequence[Chart]] = MappingProxyType({})
_NODE_GROUP = 0  # The index of the group with the node metrics
_REFRESH_INTERVAL_MS = 5_000
_FORECAST_INTERVAL_MS = 3_600_000
_FORECAST_HISTORY_SECONDS = 60 * 86400.0
_FORECAST_POINTS = 500
_TIME_RANGES = (900, 3600, 86400, 7 * 86400, 30 * 86400)
_DEBOUNCE_MS = 150
_STALE_AFTER = 15.0  # Seconds after which the latest value is stale
_EDGE_FRACTION = 0.1  # Data that begins this close to the start of what was loaded may well begin earlier
_MAX_TOOLTIP_NODES = 10


class ChartsSection(Section):
    """The Charts tab. Its reader queries a `MetricHistory`."""

    def __init__(
        self,
        reader: BackgroundReader[Any],
        jobs: JobRunner,
        shown: Iterable[NodeMetric] | None = None,
        subsystem_charts: Mapping[str, Sequence[Chart]] = NO_CHARTS,
    ) -> None:
        """`shown` restricts the node metrics (default: all); `subsystem_charts` comes from `Subsystem.charts`."""
        super().__init__(reader)
        self.time_view = TimeViewport(self)
        self.totals = TotalsRow()
        self.renderer = ChartRenderer(jobs)
        groups: dict[str, Sequence[NodeMetric | Chart]] = {
            _("Nodes"): tuple(node_metrics().values() if shown is None else shown),
            **subsystem_charts,
        }
        self.charts = {
            item.id: TimeChart(item.title, UNITS[item.unit], self.time_view, self.renderer)
            for item in chain(*groups.values())
        }
        self._groups = [[item.id for item in group] for group in groups.values()]
        self._counters = {item.id for item in chain(*subsystem_charts.values()) if item.is_counter}
        self._series_names: dict[str, list[str]] = {}  # Subsystem chart ID → names of its series
        self._group_titles = list(groups)
        self.group_combo = combo([(self._group_titles[_NODE_GROUP], _NODE_GROUP)], _("Chart group"))
        self.group_combo.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToContents)
        self._nodes = NodesState()
        self._request = ChartRequest()
        self._series_store = SeriesStore()
        self._events: Sequence[Event] = ()
        self._loaded: dict[str, LoadedHistory] = {}
        self._shown_at = 0.0
        self.grid = ChartGrid(self.charts.values())
        self.scroll_area = PlainScrollArea(
            as_widget(col(self.totals, stretched(self.grid), gap=12, margins=(12, 12, 12, 4)))
        )
        self._stack = ContentStack(self.scroll_area, _("Loading metrics…"))
        self._stack.show_content()
        self.action_bar = self._build_toolbar()
        self.setLayout(col(self.action_bar, stretched(self._stack), gap=0))
        self.setFocusProxy(self.group_combo)
        self._history_query = self.add_polled_query(
            self._read_history, self._on_history, self._stack, _REFRESH_INTERVAL_MS
        )
        self._trends_query = self.add_polled_query(self._read_trends, self._on_trends)
        self._forecast_query = self.add_polled_query(
            self._read_forecasts, self._on_forecasts, interval_ms=_FORECAST_INTERVAL_MS
        )
        self._debounce = single_shot_timer(self, _DEBOUNCE_MS, self._request_visible_data)
        self.time_view.moved.connect(self._debounce.start)
        self.scroll_area.verticalScrollBar().valueChanged.connect(lambda _value: self._debounce.start())
        self.group_combo.currentIndexChanged.connect(lambda _index: self._update_visible_charts())
        self._update_visible_charts()

    def _build_toolbar(self) -> ActionBar:
        view = self.time_view
        tip = _("Fit the time range to the available data, up to one hour")
        self.fit_button = button(_("Auto"), "quiet", small=True, tip=tip, on_click=self._fit_to_data)
        self.range_buttons = {
            seconds: button(format_duration(seconds), "quiet", small=True, on_click=partial(self._show_last, seconds))
            for seconds in _TIME_RANGES
        }
        choices = (self.fit_button, *self.range_buttons.values())
        for choice in choices:
            choice.setCheckable(True)
        view.moved.connect(self._update_range_buttons)
        self._update_range_buttons()
        zoom_in = button("", "quiet", "zoom-in", small=True, tip=_("Zoom in (+)"), on_click=partial(view.zoom, 0.5))
        zoom_out = button("", "quiet", "zoom-out", small=True, tip=_("Zoom out (−)"), on_click=partial(view.zoom, 2.0))
        return ActionBar([*choices, zoom_in, zoom_out], left_widgets=[self.group_combo])

    def _update_visible_charts(self) -> None:
        """Offer the groups that have data, and show those charts of the selected group that have data."""
        self._series_names = {}
        for name, chart in self._series_store:
            if is_subsystem_chart(chart) and len(self._series_store.series(name, chart)):
                self._series_names.setdefault(chart, []).append(name)
        position = 0
        for index, group in enumerate(self._groups):
            if self.group_combo.itemData(position) != index:
                if not any(chart in self._series_names for chart in group):
                    continue
                self.group_combo.insertItem(position, self._group_titles[index], index)
            position += 1
        selected = self.group_combo.currentData()
        available = [
            chart for chart in self._groups[selected] if selected == _NODE_GROUP or chart in self._series_names
        ]
        self.grid.show_charts([self.charts[chart] for chart in available])
        self.totals.setVisible(selected == _NODE_GROUP)
        if self._visible_series() != self._request.nodes or not set(self._request.metrics) <= set(available):
            self._debounce.start()

    def _visible_series(self) -> tuple[str, ...]:
        """Return the names of the series in the selected group of charts."""
        if (selected := self.group_combo.currentData()) == _NODE_GROUP:
            return tuple(node.name for node in self._nodes.nodes)
        return tuple(sorted({name for chart in self._groups[selected] for name in self._series_names.get(chart, ())}))

    def _show_last(self, seconds: float) -> None:
        self.time_view.show_newest(seconds)
        self._update_range_buttons()  # The click has toggled the button

    def _fit_to_data(self) -> None:
        self.time_view.fit_to_data()
        self._update_charts(self._request.metrics)
        self._update_range_buttons()

    def _update_range_buttons(self) -> None:
        """Check the button that matches the visible time range."""
        view = self.time_view
        self.fit_button.setChecked(view.fits_data)
        for seconds, range_button in self.range_buttons.items():
            range_button.setChecked(not view.fits_data and view.follows_newest and abs(view.span_seconds - seconds) < 1)

    # ---- Called by the page

    def show_cluster(self, nodes: NodesState, series_store: SeriesStore, events: Sequence[Event]) -> None:
        """Update the charts after a reading of the nodes; see `ServicePage.set_cluster`."""
        nodes_changed = [node.name for node in nodes.nodes] != [node.name for node in self._nodes.nodes]
        has_new_samples = _sampled_count(nodes) > _sampled_count(self._nodes)
        self._nodes = nodes
        self._series_store = series_store
        self._events = events
        if nodes_changed:
            for chart in self._groups[_NODE_GROUP]:
                self.charts[chart].reserve_rows(len(nodes.nodes))
            self._debounce.start()
            self._forecast_query.refresh()
        if nodes_changed or has_new_samples:  # The samples give the nodes their weight in the trends
            self._trends_query.refresh()
        if self.isVisible():
            self._show_newest()

    def show_thresholds(self, rules: Iterable[AlertRule]) -> None:
        """Draw the threshold of each enabled rule that applies to all nodes."""
        limits = {rule.metric: rule.threshold for rule in rules if rule.enabled and not rule.nodes}
        for metric, chart in self.charts.items():
            chart.set_threshold(limits.get(metric))

    def _show_newest(self) -> None:
        self._update_visible_charts()
        self.time_view.set_events(tuple(sorted(self._events, key=lambda event: event.at)))
        self.totals.show_nodes(self._nodes)
        if self.time_view.follows_newest and abs(wall_time() - self._shown_at) > max(
            1.0, self.time_view.span_seconds / UPDATES_PER_VISIBLE_RANGE
        ):
            self._update_charts(self._request.metrics)

    # ---- Loading

    def on_shown(self) -> None:
        self._show_newest()
        self._debounce.start()

    def resizeEvent(self, _event: QResizeEvent) -> None:
        self._debounce.start()

    def _request_visible_data(self) -> None:
        """Work out what data the visible charts need, and start loading it."""
        visible = tuple(metric for metric, chart in self.charts.items() if not chart.visibleRegion().isEmpty())
        view = self.time_view
        request = ChartRequest(
            metrics=visible,
            nodes=self._visible_series(),
            since=view.since,
            until=view.until,
            follows_latest=view.follows_newest,
        )
        if not visible and self.isVisible():
            self._debounce.start()  # Not laid out yet
        elif request != self._request:
            self._request = request
            self._history_query.refresh()
            # Show live samples until the history arrives.
            self._update_charts([item for item in visible if is_subsystem_chart(item) and item not in self._loaded])

    def _read_history(self, history: HistorySource, job: Job) -> dict[str, LoadedHistory]:
        return load_history(history, self._request, cached=self._loaded, now=wall_time(), job=job)

    def _on_history(self) -> None:
        self._debounce.start()  # Other charts may have become visible
        if self._history_query.error is None:
            self._stack.show_content()
            results = self._history_query.value or {}
            self._loaded = {**self._loaded, **results}
            self._update_charts(results)
        else:
            self._update_charts(self._request.metrics)

    def _update_charts(self, metrics: Iterable[str]) -> None:
        """Show the data available so far. The latest value becomes the right edge, unless it is stale."""
        now = wall_time()
        newest = 0.0
        for metric in metrics:
            loaded = self._loaded.get(metric)
            # The selection may have changed since
            request = self._request._replace(nodes=loaded.nodes) if loaded else self._request
            series = extend_with_live(metric, request, loaded, self._series_store)
            if is_subsystem_chart(metric):
                known = sorted(self._series_names.get(metric, ()), key=natural_sort_key)
                series = {name: series[name] for name in known if name in series}
            if metric in self._counters:
                series = counters_to_rates(series)
            self.charts[metric].set_series(series)
            newest = max(newest, *(float(times[-1]) for times, _values in series.values() if len(times)), 0.0)
        if newest:
            self._shown_at = now
            is_fresh = now - newest < max(_STALE_AFTER, self.time_view.span_seconds / UPDATES_PER_VISIBLE_RANGE)
            self.time_view.set_data_span(self._data_start(), newest if is_fresh else now)

    def _data_start(self) -> float:
        """Return the Unix time of the visible charts' first value, or -inf if there may be earlier ones."""
        metrics = self._request.metrics
        loaded = [self._loaded[metric] for metric in metrics if metric in self._loaded]
        if not self.time_view.fits_data or not (loaded or self._history_query.error):
            return -math.inf
        charted = (values for metric in metrics for values in self.charts[metric].series.values())
        live = (self._series_store.series(name, metric) for metric in metrics for name in self._request.nodes)
        first = first_value_time(chain(charted, ((series.times, series.values) for series in live)))
        loaded_since = max((history.since for history in loaded), default=-math.inf)
        return first if loaded_since + _EDGE_FRACTION * self.time_view.span_seconds < first < math.inf else -math.inf

    def _read_trends(self, history: HistorySource, job: Job) -> Trends | None:
        """Load the last hour, or at a finer resolution the part of it that has data."""
        nodes = self._nodes
        names = [node.name for node in nodes.nodes]
        if not names:
            return None
        now = wall_time()

        def load(since: float) -> dict[str, SeriesByName]:
            metrics = chain(*CARD_METRICS.values())
            return {metric: history.load(metric, names, since, now, TREND_POINTS, job) for metric in metrics}

        since = now - TREND_SECONDS
        series = load(since)
        first = first_value_time(values for by_node in series.values() for values in by_node.values())
        if since + TREND_SECONDS / 2 < first < now:
            since = first
            series = load(since)
        return compute_trends(series, nodes, since, now)

    def _on_trends(self) -> None:
        if self._trends_query.value is not None:
            self.totals.show_trends(self._trends_query.value)

    def _read_forecasts(self, history: HistorySource, job: Job) -> Sequence[tuple[str, Forecast]]:
        """Return the nodes whose disks are forecast to fill up, soonest first."""
        names = [node.name for node in self._nodes.nodes]
        now = wall_time()
        series = (
            history.load(
                FULLEST_METRIC, names, now - _FORECAST_HISTORY_SECONDS, until=now, points=_FORECAST_POINTS, job=job
            )
            if names
            else {}
        )
        results = [
            (name, prediction)
            for name, values in series.items()
            if (prediction := forecast_time_until_full(*values)) is not None
        ]
        return sorted(results, key=lambda item: item[1].likely_seconds)

    def _on_forecasts(self) -> None:
        lines = [
            _("{node}: {text}").format(node=node, text=prediction.text())
            for node, prediction in self._forecast_query.value or ()
        ]
        self.totals.show_forecast(lines[0] if lines else "", "\n".join(lines[:_MAX_TOOLTIP_NODES]))


def _sampled_count(nodes: NodesState) -> int:
    return sum(node.last_sample is not None for node in nodes.nodes)
