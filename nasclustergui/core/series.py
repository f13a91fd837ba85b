"""Time series in ring buffers, and a store for them."""

import math
from collections.abc import Iterator

import numpy as np
import numpy.typing as npt

from nasclustergui.core.metrics import NodeMetricsSample

TimeArray = npt.NDArray[np.float64]
ValueArray = npt.NDArray[np.float32]
FloatArray = npt.NDArray[np.floating]  # values of either precision

# The `NodeMetricsSample` fields and properties that a SeriesStore keeps.
METRICS = (
    "cpu_percent",
    "memory_percent",
    "disk_percent",
    "fullest_percent",
    "read_rate",
    "write_rate",
    "receive_rate",
    "send_rate",
)
_INITIAL_SIZE = 64


class Series:
    """The last `capacity` values of one metric, oldest first, with NaN for failed readings.

    Memory grows with use. The values are contiguous, so any range is a view rather than a copy: the buffer is a quarter
    longer than `capacity`, and the newest values move to the front when it is full. Values are stored as float32, which
    is more precise than any chart.

    Attributes:
        appended_count: The number of values ever appended. Readers use it to draw only what is new.
        generation: Changes when stored values are dropped because the clock was set back.
    """

    def __init__(self, capacity: int = 3600) -> None:
        if capacity < 1:
            raise ValueError(capacity)
        self.capacity = capacity
        self.appended_count = 0
        self.generation = 0
        self._start = self._end = 0
        size = min(_INITIAL_SIZE, self._full_size)
        self._times: TimeArray = np.empty(size, np.float64)
        self._values: ValueArray = np.empty(size, np.float32)

    @property
    def _full_size(self) -> int:
        return self.capacity + max(self.capacity // 4, 1)

    def __len__(self) -> int:
        return self._end - self._start

    def append(self, at: float, value: float) -> None:
        """Append the value for Unix time `at`, or NaN for a failed reading.

        If `at` is not later than the last time, the clock was set back, and all values from `at` on are dropped first.
        """
        if self._end > self._start and at <= self._times[self._end - 1]:
            self._end = self._start + int(np.searchsorted(self.times, at))
            self.generation += 1
        if self._end == len(self._times):
            self._make_room()
        self._times[self._end] = at
        self._values[self._end] = value
        self._end += 1
        self.appended_count += 1
        if self._end - self._start > self.capacity:
            self._start += 1

    def truncate_after(self, at: float) -> None:
        """Drop all values after Unix time `at`."""
        end = self._start + int(np.searchsorted(self.times, at, side="right"))
        if end != self._end:
            self._end = end
            self.generation += 1

    def _make_room(self) -> None:
        live_range = slice(self._start, self._end)
        n = self._end - self._start
        if len(self._times) < self._full_size:
            size = min(2 * len(self._times), self._full_size)
            times = np.empty(size, np.float64)
            values = np.empty(size, np.float32)
            times[:n] = self._times[live_range]
            values[:n] = self._values[live_range]
            self._times = times
            self._values = values
        else:
            self._times[:n] = self._times[live_range]
            self._values[:n] = self._values[live_range]
        self._start = 0
        self._end = n

    @property
    def times(self) -> TimeArray:
        """The Unix times in increasing order, as a view that is valid until the next append."""
        return self._times[self._start : self._end]

    @property
    def values(self) -> ValueArray:
        """The values, as a view that is valid until the next append."""
        return self._values[self._start : self._end]

    def points_since(self, start: float) -> tuple[TimeArray, ValueArray]:
        """Return the times and values from Unix time `start` on, as views that are valid until the next append."""
        first = self._start + int(np.searchsorted(self.times, start))
        return self._times[first : self._end], self._values[first : self._end]

    def newest_points(self, count: int) -> tuple[TimeArray, ValueArray]:
        """Return up to `count` of the newest times and values, as views that are valid until the next append."""
        first = max(self._start, self._end - count) if count > 0 else self._end
        return self._times[first : self._end], self._values[first : self._end]

    @property
    def last_value(self) -> float:
        """The newest value, or NaN if there is none or the last reading failed."""
        return float(self._values[self._end - 1]) if self._end > self._start else math.nan

    @property
    def last_time(self) -> float:
        """The Unix time of the newest entry, even a failed one, or NaN if the series is empty."""
        return float(self._times[self._end - 1]) if self._end > self._start else math.nan

    @property
    def last_valid_time(self) -> float | None:
        """The Unix time of the last successful reading, or None."""
        valid = np.flatnonzero(~np.isnan(self.values))
        return float(self.times[valid[-1]]) if len(valid) else None


def min_max_per_bucket(
    times: TimeArray, values: ValueArray, start: float, end: float, bucket_count: int
) -> tuple[ValueArray, ValueArray]:
    """Return the minimum and maximum in each of `bucket_count` equal intervals of [start, end).

    Unlike averaging, this preserves peaks. An interval without valid values gives NaN. `times` must be increasing. Both
    results have the shape (count,).
    """
    low: ValueArray = np.full(bucket_count, np.nan, np.float32)
    high: ValueArray = low.copy()
    cuts = np.searchsorted(times, np.linspace(start, end, bucket_count + 1))
    filled = cuts[1:] > cuts[:-1]
    if filled.any():
        # Empty intervals have no elements, so each non-empty one ends where the next one begins.
        bucket_starts = cuts[:-1][filled]
        used = values[: cuts[-1]]
        low[filled] = np.fmin.reduceat(used, bucket_starts)
        high[filled] = np.fmax.reduceat(used, bucket_starts)
    return low, high


class SeriesStore:
    """All series of a cluster, by (node, metric). Not thread-safe."""

    def __init__(self, capacity: int = 3600) -> None:
        self.capacity = capacity
        self._series: dict[tuple[str, str], Series] = {}

    def series(self, node: str, metric: str) -> Series:
        """Return the series, creating an empty one if needed so that a chart can be shown before there is data."""
        key = (node, metric)
        series = self._series.get(key)
        if series is None:
            series = self._series[key] = Series(self.capacity)
        return series

    def append(self, node: str, metric: str, at: float, value: float) -> None:
        self.series(node, metric).append(at, value)

    def record(self, node: str, sample: NodeMetricsSample) -> None:
        """Store each of the sample's `METRICS` at the time it arrived."""
        for metric in METRICS:
            self.append(node, metric, sample.at, getattr(sample, metric))

    def record_gap(self, node: str, at: float) -> None:
        """Record a failed reading of the node at Unix time `at` as NaN in all its metrics."""
        for (name, metric), series in self._series.items():
            if name == node and metric in METRICS:
                series.append(at, math.nan)

    def truncate_after(self, at: float) -> None:
        for series in self._series.values():
            series.truncate_after(at)

    def __iter__(self) -> Iterator[tuple[str, str]]:
        return iter(tuple(self._series))

    def __len__(self) -> int:
        return len(self._series)
