"""Past metric values, from Prometheus where available and otherwise from this workstation's recordings."""

import math
import threading
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import date, timedelta
from functools import partial

import numpy as np
import numpy.typing as npt

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.series import TimeArray, ValueArray
from nasclustergui.recording.file import InvalidRecording, RecordingFile
from nasclustergui.recording.playback import open_files
from nasclustergui.recording.recorder import DF_MARKER, METRICS_INTERVAL, METRICS_STREAM
from nasclustergui.recording.retention import cluster_recordings
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.procfs import parse_reading, to_sample
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.metrics import is_subsystem_chart, node_metrics
from nasclustergui.subsystems.monitoring.parse import QuerySeries, node_of
from nasclustergui.subsystems.monitoring.recorded_charts import load_recorded_charts

SeriesByNode = Mapping[str, tuple[TimeArray, ValueArray]]  # Node → ascending times and their values; NaN marks a gap
MIN_RATE_INTERVAL = 60.0  # Seconds; four samples at the usual scrape interval
RECORDING_BLOCK_SECONDS = 1800.0  # Approximate duration of one compressed block in a recording
MAX_READINGS = 30_000  # Per request; parsing them takes about 5 s
CACHED_RANGES = 3  # Time ranges whose samples stay in memory
MIN_READINGS = 100  # Per node

# Runs a range query. Arguments: the node whose Prometheus is queried, PromQL, since, until, step in seconds, job.
RangeQuery = Callable[[str, str, float, float, float, Job], Sequence[QuerySeries]]


class MetricHistory:
    """Loads metric history; call it from worker threads.

    `servers` returns the nodes that run Prometheus. The first one may hold the metrics of the others.
    """

    def __init__(self, cluster: Cluster, servers: Callable[[Job], Sequence[str]], query: RangeQuery) -> None:
        self._cluster = cluster
        self._servers = servers
        self._query = query
        self._lock = threading.Lock()
        self._sample_cache: dict[object, dict[str, tuple[NodeMetricsSample, ...]]] = {}
        self._chart_cache: dict[object, dict[str, dict[str, tuple[TimeArray, ValueArray]]]] = {}

    def load(
        self, metric: str, nodes: Sequence[str], since: float, until: float, points: int, job: Job
    ) -> SeriesByNode:
        """Return about `points` values per node, omitting nodes without data.

        `metric` is an ID from `node_metrics`, or the ID of a subsystem's chart, in which case `nodes` are that chart's
        series.
        If Prometheus cannot be queried and there is no other data, its NasError is raised.
        """
        if is_subsystem_chart(metric):
            return self._from_recorded_states(
                chart=metric, names=nodes, since=since, until=until, points=points, job=job
            )
        step = max((until - since) / max(points, 1), 1.0)
        series, error = self._from_prometheus(metric, nodes, since, until, step=step, job=job)
        latest_start = since + max(2 * step, MIN_RATE_INTERVAL)
        complete = {node for node, (times, _values) in series.items() if times[0] <= latest_start}
        incomplete = [node for node in nodes if node not in complete]
        for node, recorded in self._from_recordings(
            metric, nodes=incomplete, since=since, until=until, step=step, job=job
        ).items():
            series[node] = concatenate_series(recorded, series[node]) if node in series else recorded
        if error is not None and not series:
            raise error
        return series

    def _from_prometheus(
        self, metric: str, nodes: Sequence[str], since: float, until: float, step: float, job: Job
    ) -> tuple[dict[str, tuple[TimeArray, ValueArray]], NasError | None]:
        """Query the first Prometheus for all nodes, then each node's own Prometheus to fill the gaps."""
        query = node_metrics()[metric].query_with_interval(f"{math.ceil(max(step, MIN_RATE_INTERVAL))}s")
        hosts = self._cluster.profile.node_names_by_host
        servers = () if self._cluster.playback else self._servers(job)
        series: dict[str, tuple[TimeArray, ValueArray]] = {}
        error: NasError | None = None
        for batch in (servers[:1], servers[1:]):
            nodes_to_fetch = [
                node for node in nodes if node not in series or _has_gaps(series[node], since, until, step)
            ]
            batch = [server_node for server_node in batch if server_node in nodes_to_fetch or server_node == servers[0]]
            queries = {
                server_node: partial(self._query, server_node, query, since, until, step) for server_node in batch
            }
            for server, result in gather_outcomes(queries, job).items():
                if isinstance(result, NasError):
                    error = result
                    continue
                for query_series in result:
                    if (node := node_of(query_series.labels, hosts, server)) in nodes_to_fetch:
                        resampled = to_grid(query_series, step)
                        series[node] = _fill_gaps(series[node], resampled, step) if node in series else resampled
        return series, error

    def _from_recordings(
        self, metric: str, nodes: Sequence[str], since: float, until: float, step: float, job: Job
    ) -> dict[str, tuple[TimeArray, ValueArray]]:
        if not nodes:
            return {}
        step = max(step, METRICS_INTERVAL, (until - since) / max(MIN_READINGS, MAX_READINGS // len(nodes)))
        key = tuple(nodes), since, until, step
        with self._lock:  # Charts request one metric after another, for a few time ranges at once
            if key not in self._sample_cache:
                self._sample_cache[key] = dict(self._samples_by_node(nodes, since, until, step, job=job))
                if len(self._sample_cache) > CACHED_RANGES:
                    oldest_key = next(iter(self._sample_cache))
                    del self._sample_cache[oldest_key]
            samples = self._sample_cache[key]
        value_of = node_metrics()[metric].value_of
        return {
            node: (
                np.array([sample.at for sample in node_samples]),
                np.array([value_of(sample) for sample in node_samples], np.float32),
            )
            for node, node_samples in samples.items()
        }

    def _from_recorded_states(
        self, chart: str, names: Collection[str], since: float, until: float, points: int, job: Job
    ) -> dict[str, tuple[TimeArray, ValueArray]]:
        subsystem_id = chart.partition(".")[0]
        key = subsystem_id, since, until, points
        with self._lock:
            if key not in self._chart_cache:
                subsystem = next(
                    candidate
                    for candidate in configured_subsystems(self._cluster.profile)
                    if candidate.id == subsystem_id
                )
                with self._open_recordings(since) as files:
                    self._chart_cache = {
                        key: load_recorded_charts(files, subsystem, since, until, points=points, job=job)
                    }
            series = self._chart_cache[key][chart]
        return {name: values for name, values in series.items() if name in names and len(values[0])}

    @contextmanager
    def _open_recordings(self, since: float) -> Iterator[Sequence[RecordingFile]]:
        """Open the recordings that cover the time from `since` on."""
        if self._cluster.playback is not None:
            yield self._cluster.playback.files
            return
        # A recording can run past midnight
        first = str(date.fromtimestamp(since) - timedelta(1))
        files = []
        with suppress(InvalidRecording):
            files = open_files(path for path in cluster_recordings(self._cluster.profile.name) if path.name >= first)
        with ExitStack() as opened:
            for file in files:
                opened.enter_context(closing(file))
            yield files

    def _samples_by_node(
        self, nodes: Collection[str], since: float, until: float, step: float, job: Job
    ) -> Iterator[tuple[str, tuple[NodeMetricsSample, ...]]]:
        with self._open_recordings(since) as files:
            for node in nodes:
                job.raise_if_cancelled()
                if node_samples := tuple(recorded_samples(files, node, since, until, step=step)):
                    yield node, node_samples


def recorded_samples(
    files: Sequence[RecordingFile], node: str, since: float, until: float, step: float
) -> Iterator[NodeMetricsSample]:
    """Yield a node's samples about every `step` seconds.

    Rates are averaged since the previous sample. A sample of NaNs marks the start of a gap.
    """
    previous = None
    last_sample_at = -math.inf
    disks = b""
    # With a step longer than a compressed block, whole blocks can be skipped.
    block_step = step if step > RECORDING_BLOCK_SECONDS else 0.0
    gap = (2 * step if block_step else step) + 3 * METRICS_INTERVAL
    for file in files:
        for item in file.read_stream(f"{METRICS_STREAM} {node}", since, until, block_step):
            data, mark, df = item.data.partition(DF_MARKER)
            disks = mark + df if df else disks  # Not every item has `df` output, so the latest one is reused
            if item.at < last_sample_at + step - 1:
                continue
            with suppress(NasError):
                reading = parse_reading(data + disks)
                if previous is not None and item.at > last_sample_at + gap:
                    nan = math.nan
                    previous = None
                    yield NodeMetricsSample(
                        at=last_sample_at + step,
                        uptime=nan,
                        load=nan,
                        cpu_percent=nan,
                        memory_total=0,
                        memory_available=0,
                        read_rate=nan,
                        write_rate=nan,
                        receive_rate=nan,
                        send_rate=nan,
                    )
                yield to_sample(reading, previous, item.at)
                previous = reading
                last_sample_at = item.at


def to_exact_grid(query_series: QuerySeries, step: float) -> tuple[TimeArray, npt.NDArray[np.float64]]:
    """Place a series on an evenly spaced grid, with NaN where Prometheus omitted a value."""
    indexes = np.rint((query_series.times - query_series.times[0]) / step).astype(int)
    values = np.full(indexes[-1] + 1, np.nan, np.float64)
    values[indexes] = query_series.values
    return query_series.times[0] + step * np.arange(len(values)), values


def to_grid(query_series: QuerySeries, step: float) -> tuple[TimeArray, ValueArray]:
    """Like `to_exact_grid`, but with the float32 precision of charts."""
    times, values = to_exact_grid(query_series, step)
    return times, values.astype(np.float32)


def _has_gaps(series: tuple[TimeArray, ValueArray], since: float, until: float, step: float) -> bool:
    times, values = series
    slack = max(2 * step, MIN_RATE_INTERVAL)
    return bool(times[0] > since + slack or times[-1] < until - slack or np.isnan(values).any())


def _fill_gaps(
    primary: tuple[TimeArray, ValueArray], other: tuple[TimeArray, ValueArray], step: float
) -> tuple[TimeArray, ValueArray]:
    """Fill the gaps in `primary` with values from `other`. Both are results of the same query."""
    start = min(times[0] for times, _values in (primary, other))
    end = max(times[-1] for times, _values in (primary, other))
    merged: ValueArray = np.full(int(np.rint((end - start) / step)) + 1, np.nan, np.float32)
    for times, values in (other, primary):
        known = ~np.isnan(values)
        merged[np.rint((times[known] - start) / step).astype(int)] = values[known]
    return start + step * np.arange(len(merged)), merged


def concatenate_series(
    before: tuple[TimeArray, ValueArray], after: tuple[TimeArray, ValueArray]
) -> tuple[TimeArray, ValueArray]:
    """Concatenate two series, cutting off the first where the second begins."""
    earlier_times, earlier_values = before
    later_times, later_values = after
    count = int(np.searchsorted(earlier_times, later_times[0])) if len(later_times) else len(earlier_times)
    return np.concatenate([earlier_times[:count], later_times]), np.concatenate([earlier_values[:count], later_values])
