"""Chart data: loaded once from the history, then extended with live samples."""

import math
from collections.abc import Iterable, Sequence
from typing import NamedTuple, Protocol

import numpy as np

from nasclustergui.core.job import Job
from nasclustergui.core.series import SeriesStore, TimeArray, ValueArray
from nasclustergui.ui.charts.rendering import SeriesByName

POINTS = 2000  # Per request, which covers the visible range plus half of it on each side
UPDATES_PER_VISIBLE_RANGE = 500  # The charts are updated once 1/N of the visible range has passed
_MAX_ZOOM_FACTOR = 4.0  # Finer data is loaded when less than 1/N of the loaded range is visible
# Reload after this many seconds and 1/N of the range, because the history is more accurate
_MIN_RELOAD_INTERVAL = 60.0
_RELOAD_DIVISOR = 8


class HistorySource(Protocol):
    """The interface of `monitoring.history.MetricHistory`."""

    def load(
        self, metric: str, nodes: Sequence[str], since: float, until: float, points: int, job: Job
    ) -> SeriesByName: ...


class ChartRequest(NamedTuple):
    """The data that the visible charts need. `follows_latest` means that they track the latest values."""

    metrics: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    since: float = 0.0
    until: float = 0.0
    follows_latest: bool = True


class LoadedHistory(NamedTuple):
    """The history of one metric, as loaded at the Unix time `loaded_at`."""

    nodes: tuple[str, ...]
    since: float
    until: float
    loaded_at: float
    series: SeriesByName

    def satisfies(self, request: ChartRequest, now: float) -> bool:
        seconds = request.until - request.since
        if (
            self.nodes != request.nodes
            or self.since > request.since
            or self.until - self.since > seconds * _MAX_ZOOM_FACTOR
        ):
            return False
        return (
            0 <= now - self.loaded_at < max(_MIN_RELOAD_INTERVAL, seconds / _RELOAD_DIVISOR)
            if request.follows_latest
            else self.until >= request.until
        )


def load_history(
    history: HistorySource, request: ChartRequest, cached: dict[str, LoadedHistory], now: float, job: Job
) -> dict[str, LoadedHistory]:
    """Load whatever part of the request is missing or stale. Runs in a worker thread."""
    half = (request.until - request.since) / 2
    since = request.since - half
    until = now if request.follows_latest else min(request.until + half, now)
    return {
        metric: LoadedHistory(
            nodes=request.nodes,
            since=since,
            until=until,
            loaded_at=now,
            series=history.load(metric, request.nodes, since, until, POINTS, job),
        )
        for metric in (request.metrics if request.nodes else ())
        if metric not in cached or not cached[metric].satisfies(request, now)
    }


def extend_with_live(
    metric: str, request: ChartRequest, loaded: LoadedHistory | None, series_store: SeriesStore
) -> SeriesByName:
    """Return each node's loaded series, extended with live samples at about the same resolution."""
    series = loaded.series if loaded is not None else {}
    longest = max((times for times, _values in series.values()), key=len, default=np.empty(0))[-50:]
    step = float(np.median(np.diff(longest))) if len(longest) > 1 else 2 * (request.until - request.since) / POINTS
    # Append live samples only if the history reaches up to its load time; otherwise there would be a gap between them.
    is_contiguous = loaded is None or loaded.until == loaded.loaded_at
    result = {}
    for node in request.nodes:
        times, values = series.get(node, (np.empty(0), np.empty(0, np.float32)))
        live_times, live_values = series_store.series(node, metric).points_since(
            times[-1] + step if len(times) else request.since - step
        )
        if is_contiguous and len(live_times):
            indexes = np.unique(np.searchsorted(live_times, np.arange(live_times[0], live_times[-1] + step, step)))
            indexes = indexes[indexes < len(live_times)]
            times = np.concatenate((times, live_times[indexes]))
            values = np.concatenate((values, live_values[indexes]))
        result[node] = times, values
    return result


def first_value_time(series: Iterable[tuple[TimeArray, ValueArray]]) -> float:
    """Return the Unix time of the oldest known value, or inf if there is none."""
    oldest = math.inf
    for times, values in series:
        if len(times) and times[0] < oldest:
            known = np.flatnonzero(~np.isnan(values))
            oldest = min(oldest, float(times[known[0]])) if len(known) else oldest
    return oldest


def counters_to_rates(series: SeriesByName) -> SeriesByName:
    """Convert counters to rates, with NaN where a counter was reset."""
    result = {}
    for name, (times, values) in series.items():
        rates: ValueArray = np.asarray(np.diff(values) / np.diff(times), np.float32)
        rates[rates < 0] = np.nan
        result[name] = times[1:], rates
    return result
