"""Four cards with cluster totals: current usage, the trend of the last hour, and the disk space forecast."""

import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

import numpy as np
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.series import Series, ValueArray, min_max_per_bucket
from nasclustergui.core.units import (
    DASH,
    format_byte_rate,
    format_count,
    format_duration,
    format_percent,
    format_size_pair,
)
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.ui.charts.rendering import SeriesByName, bucket_maxima
from nasclustergui.ui.charts.sparkline import Sparkline
from nasclustergui.ui.widgets.parts import ElidedLabel, Label, Meter, Panel, col, row, stretched

TREND_SECONDS = 3600.0  # Time range of the sparklines
NETWORK = "network"
CARD_METRICS = {  # Card → the metrics behind its sparkline
    "cpu": ("cpu_percent",),
    "memory": ("memory_percent",),
    "disk": ("disk_percent",),
    NETWORK: ("receive_rate", "send_rate"),
}
TREND_POINTS = 60
_NEARLY_FULL = 0.9
# The sparklines' scales reach at least this far
_MIN_TOP_PERCENT = 10.0
_FULL_PERCENT = 100.0  # A steady fill level would look nearly full on a scale of its own
_MIN_TOP_RATE = 10_000.0


class Trends(NamedTuple):
    """The past values of each card, evenly spaced between two Unix times."""

    since: float
    until: float
    values: Mapping[str, ValueArray]


class ClusterTotal(NamedTuple):
    """The content of a card.

    Attributes:
        value: The formatted value.
        number: The value for the sparkline.
        fraction: The fill level of the bar, from 0 to 1; NaN if there is no limit to compare with.
        detail: The text below the sparkline, such as "of 16 cores".
        can_fill_up: Whether a nearly full bar is a warning.
    """

    value: str
    number: float = math.nan
    fraction: float = math.nan
    detail: str = ""
    can_fill_up: bool = False


def _cpu_total(nodes: list[tuple[NodeState, NodeMetricsSample]]) -> ClusterTotal:
    usage_and_cores = [
        (sample.cpu_percent, node.cores or 1) for node, sample in nodes if not math.isnan(sample.cpu_percent)
    ]
    cores = sum(node_cores for _usage, node_cores in usage_and_cores)
    cpu_percent = sum(usage * node_cores for usage, node_cores in usage_and_cores) / cores if cores else math.nan
    return ClusterTotal(
        format_percent(cpu_percent),
        cpu_percent,
        cpu_percent / 100,
        _("of {n} cores").format(n=format_count(cores)) if cores else "",
    )


def _usage_total(used: float, capacity: float) -> ClusterTotal:
    if not capacity:
        return ClusterTotal(DASH)
    number, capacity_text = format_size_pair(used, capacity)
    fraction = used / capacity
    return ClusterTotal(
        value=format_percent(100 * fraction),
        number=100 * fraction,
        fraction=fraction,
        detail=_("{used} of {size}").format(used=number, size=capacity_text),
        can_fill_up=True,
    )


def _memory_total(nodes: list[tuple[NodeState, NodeMetricsSample]]) -> ClusterTotal:
    capacity = sum(sample.memory_total for _node, sample in nodes)
    return _usage_total(capacity - sum(sample.memory_available for _node, sample in nodes), capacity)


def _disk_total(nodes: list[tuple[NodeState, NodeMetricsSample]]) -> ClusterTotal:
    filesystems = [item for _node, sample in nodes for item in sample.filesystems]
    capacity = sum(item.size for item in filesystems)
    return _usage_total(capacity - sum(item.free for item in filesystems), capacity)


def _network_total(nodes: list[tuple[NodeState, NodeMetricsSample]]) -> ClusterTotal:
    """Sum up the network traffic. It has no bar, since the samples do not include the speed of the links."""
    if not nodes:
        return ClusterTotal(DASH)
    rates = [(sample.receive_rate, sample.send_rate) for _node, sample in nodes if not math.isnan(sample.receive_rate)]
    received = sum(receive_rate for receive_rate, _send_rate in rates)
    sent = sum(send_rate for _receive_rate, send_rate in rates)
    total = received + sent
    detail = _("in {received}, out {sent}").format(received=format_byte_rate(received), sent=format_byte_rate(sent))
    return ClusterTotal(format_byte_rate(total), number=total, detail=detail)


def _weight(card: str, node: NodeState) -> float:
    """Return the weight of a node's percentage in the cluster average."""
    sample = node.last_sample
    if sample is None:
        return 0.0
    sizes = {
        "cpu": node.cores or 1,
        "memory": sample.memory_total,
        "disk": sum(item.size for item in sample.filesystems),
    }
    return float(sizes.get(card, 1))


def compute_trends(history: Mapping[str, SeriesByName], nodes: NodesState, since: float, until: float) -> Trends:
    """Compute each card's sparkline from the history of `CARD_METRICS`. Safe in any thread."""
    weights = {card: {node.name: _weight(card, node) for node in nodes.nodes} for card in CARD_METRICS}
    mean = {
        card: _weighted_mean(history[metrics[0]], weights[card], since, until)
        for card, metrics in CARD_METRICS.items()
        if card != NETWORK
    }
    network = _sum([history[metric] for metric in CARD_METRICS[NETWORK]], since, until)
    return Trends(since, until, {**mean, NETWORK: network})


def _weighted_mean(series: SeriesByName, weights: Mapping[str, float], since: float, until: float) -> ValueArray:
    """Return the weighted mean of the nodes that have a value."""
    table = bucket_maxima(series, since, until, TREND_POINTS)
    weight = ~np.isnan(table) * np.array([weights.get(name, 0.0) for name in series]).reshape(-1, 1)
    total_weight = weight.sum(axis=0)
    mean = np.nansum(table * weight, axis=0) / np.where(total_weight > 0, total_weight, np.nan)
    return np.asarray(mean, np.float32)


def _sum(parts: Sequence[SeriesByName], since: float, until: float) -> ValueArray:
    """Sum the series. The result is NaN wherever a series with other values has a gap, since it would be too low."""
    table = np.concatenate([bucket_maxima(series, since, until, TREND_POINTS) for series in parts])
    known = table[~np.isnan(table).all(axis=1)]
    total: ValueArray = known.sum(axis=0) if len(known) else np.full(TREND_POINTS, np.nan, np.float32)
    return total


def _resample(series: Series, since: float, until: float) -> ValueArray:
    """Return `TREND_POINTS` evenly spaced values that preserve the peaks. A sample holds until the next one."""
    times = series.times
    values = series.values
    _lows, highs = min_max_per_bucket(times, values, since, until, TREND_POINTS)
    latest = np.searchsorted(times, np.linspace(since, until, TREND_POINTS + 1)[1:], side="right") - 1
    return np.where(np.isnan(highs), values[np.maximum(latest, 0)], highs)


class TotalCard(Panel):
    """A card with title, bar, value, sparkline, detail line and remark."""

    def __init__(self, title: str, format_value: Callable[[float], str], min_top: float) -> None:
        """`min_top` is the lowest top of the sparkline's scale."""
        self._title = title
        self._format_value = format_value
        self.value = Label("", "heading")
        self.meter = Meter()
        self.sparkline = Sparkline(min_top)
        self.detail = ElidedLabel("", "caption", "text_secondary")
        self.remark = ElidedLabel("", "caption", "text_muted")
        policy = self.meter.sizePolicy()
        policy.setRetainSizeWhenHidden(True)
        self.meter.setSizePolicy(policy)
        head = row(Label(title, "strong"), stretched(self.meter), self.value, gap=12)
        super().__init__(col(head, self.sparkline, self.detail, self.remark, gap=2, margins=(12, 8, 12, 6)))

    def show_trend(self, series: Series, until: float) -> None:
        """Show the part of the last hour that has data in the sparkline."""
        times, values = series.points_since(until - TREND_SECONDS)
        known = ~np.isnan(values)
        since = float(times[known][0]) if known.any() else until
        if since >= until:
            self.sparkline.show_values((), _("No values yet"))
            return
        description = _("Last {time}: {low} to {high}").format(
            time=format_duration(round(until - since)),
            low=self._format_value(float(values[known].min())),
            high=self._format_value(float(values[known].max())),
        )
        self.sparkline.show_values(_resample(series, since, until).tolist(), description)

    def show_total(self, total: ClusterTotal, missing_nodes: int, remark: str = "") -> None:
        missing = (
            ngettext("excluding {n} node", "excluding {n} nodes", missing_nodes).format(n=missing_nodes)
            if missing_nodes
            else ""
        )
        fraction = 0.0 if math.isnan(total.fraction) else total.fraction
        self.value.set_text(total.value)
        self.value.set_color_role("text_muted" if total.value == DASH else "text")
        self.meter.setVisible(not math.isnan(total.fraction))
        self.meter.set_value(fraction, "warn" if total.can_fill_up and fraction >= _NEARLY_FULL else "accent")
        self.detail.set_text(" · ".join(part for part in (missing, total.detail) if part))
        self.remark.set_text(remark)
        self.setAccessibleName(", ".join(filter(None, (f"{self._title}: {total.value}", self.detail.text(), remark))))


class TotalsRow(QWidget):
    """One card for each entry of `CARD_METRICS`."""

    def __init__(self) -> None:
        super().__init__()
        self.cards = {
            "cpu": TotalCard(_("CPU"), format_percent, _MIN_TOP_PERCENT),
            "memory": TotalCard(_("Memory"), format_percent, _FULL_PERCENT),
            "disk": TotalCard(_("Disk"), format_percent, _FULL_PERCENT),
            NETWORK: TotalCard(_("Network"), format_byte_rate, _MIN_TOP_RATE),
        }
        self._trend_series = {card: Series() for card in CARD_METRICS}
        self._nodes = NodesState()
        self._remarks: dict[str, str] = {}
        self.setLayout(row(*(stretched(card) for card in self.cards.values()), gap=12))
        self.show_nodes(self._nodes)

    def show_nodes(self, nodes: NodesState) -> None:
        """Show the totals of the latest samples. Unreachable nodes are left out, and the cards say how many."""
        self._nodes = nodes
        sampled = [(node, node.last_sample) for node in nodes.nodes if node.online and node.last_sample is not None]
        _times, traffic = self._trend_series[NETWORK].points_since(nodes.read_at - TREND_SECONDS)
        peak = float(np.fmax.reduce(traffic, initial=math.nan))
        if not math.isnan(peak):
            self._remarks[NETWORK] = _("peak of {rate}").format(rate=format_byte_rate(peak))
        totals = {
            "cpu": _cpu_total(sampled),
            "memory": _memory_total(sampled),
            "disk": _disk_total(sampled),
            NETWORK: _network_total(sampled),
        }
        for card, total in totals.items():
            self.cards[card].show_total(total, len(nodes.nodes) - len(sampled), self._remarks.get(card, ""))
            line = self._trend_series[card]
            # After seeking back in a recording, later values are dropped
            if sampled and nodes.read_at != line.last_time:
                line.append(nodes.read_at, total.number)
            self.cards[card].show_trend(line, nodes.read_at)

    def show_forecast(self, remark: str, tooltip: str) -> None:
        """Show the disk space forecast on the disk card, with further nodes in its tooltip."""
        self._remarks["disk"] = remark
        self.cards["disk"].setToolTip(tooltip)
        self.show_nodes(self._nodes)

    def show_trends(self, trends: Trends) -> None:
        """Prepend past values to the sparklines."""
        until = trends.until
        times = trends.since + (np.arange(TREND_POINTS) + 0.5) * (until - trends.since) / TREND_POINTS
        for card in self.cards.keys() & trends.values.keys():
            values = trends.values[card]
            live = self._trend_series[card]
            line = Series()
            before = times < (live.times[0] if len(live) else until)
            for segment in ((times[before], values[before]), (live.times, live.values)):
                for t, value in zip(*(part.tolist() for part in segment), strict=True):
                    line.append(t, value)
            self._trend_series[card] = line
        self.show_nodes(self._nodes)
