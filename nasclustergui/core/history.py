"""The recent history of metrics that are polled for many objects at once."""

import math
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from itertools import chain, pairwise
from typing import NamedTuple

import numpy as np
import numpy.typing as npt

from nasclustergui.core.series import Series, TimeArray

MAX_READINGS = 600  # Half an hour at one reading every three seconds.


class MetricReading(NamedTuple):
    """The metrics of all objects at one time.

    `source` identifies the process or node that the counters come from; `rows` maps each object to its row in `values`.
    """

    at: float
    source: object = None
    rows: Mapping[str, int] = {}
    values: TimeArray = np.empty((0, 0))

    def values_of(self, name: str) -> TimeArray | float:
        return self.values[self.rows[name]] if name in self.rows else math.nan


class MetricHistory:
    """A history of `counters`, which are converted to rates, and `gauges`, which are kept as read.

    Not thread-safe.
    """

    def __init__(self, counters: Sequence[str], gauges: Sequence[str]) -> None:
        self._names = (*counters, *gauges)
        self._counter_count = len(counters)
        self._readings = deque([MetricReading(at=0.0)], MAX_READINGS)
        self._series: dict[str, dict[str, Series]] = {}

    def add_reading(self, at: float, objects: Mapping[str, Sequence[float]], source: object = None) -> None:
        """Add the counters and gauges of each object at a Unix time. Pass no objects if the reading failed.

        Counters from different sources are not compared. A second reading for the same time is ignored. If the clock
        was set back, later readings are discarded.
        """
        while self._readings and at < self._readings[-1].at:
            self._readings.pop()
        previous = self._readings[-1] if self._readings else MetricReading(at=0.0)
        if at == previous.at:
            return
        # Share the mapping if possible: names take more memory than values.
        same_objects = [*objects] == [*previous.rows]
        rows = previous.rows if same_objects else {name: row for row, name in enumerate(objects)}
        values = np.fromiter(chain.from_iterable(objects.values()), np.float64).reshape(-1, len(self._names))
        # `recent_values_getter` reads whole columns.
        current = MetricReading(at, source, rows, np.asfortranarray(values))
        self._readings.append(current)
        for name, series_by_metric in self._series.items():
            self._append_points(series_by_metric, name, previous, current)

    def series(self, name: str) -> Mapping[str, Series]:
        """Return the series of each metric of an object. From now on, every reading extends them."""
        if name not in self._series:
            series_by_metric = self._series[name] = {metric: Series() for metric in self._names}
            for previous, current in pairwise(self._readings):
                self._append_points(series_by_metric, name, previous, current)
        return self._series[name]

    def recent_values_getter(self, metric: str, count: int) -> Callable[[str], tuple[float, ...]]:
        """Return a function that gives an object's last `count` values of a gauge, with NaN where it was not read."""
        readings = [reading for reading in list(self._readings)[-count:] if reading.at]
        rows = next((reading.rows for reading in reversed(readings) if reading.rows), {})
        column = self._names.index(metric)
        table = np.full((len(readings), len(rows)), np.nan)
        positions: dict[int, npt.NDArray[np.intp]] = {}  # Where each object is in a reading, by the ID of its `rows`.
        for line, reading in zip(table, readings, strict=True):
            if reading.rows is rows:
                line[:] = reading.values[:, column]
                continue
            if id(reading.rows) not in positions:
                positions[id(reading.rows)] = np.array([reading.rows.get(name, -1) for name in rows], np.intp)
            # The position -1 selects the appended NaN.
            line[:] = np.append(reading.values[:, column], np.nan)[positions[id(reading.rows)]]
        return lambda name: tuple(table[:, rows[name]].tolist()) if name in rows else ()

    def replace_readings(self, other: MetricHistory) -> None:
        """Take over the readings of a history with the same metrics. `series` returns new objects afterwards."""
        self._readings = other._readings
        self._series = {}

    def _append_points(
        self, series_by_metric: Mapping[str, Series], name: str, previous: MetricReading, current: MetricReading
    ) -> None:
        """Append one point per metric: NaN if nothing was read, or if a counter was reset or its source changed."""
        values = np.full(len(self._names), current.values_of(name))
        rates = (values - previous.values_of(name))[: self._counter_count] / (current.at - previous.at)
        rates[(rates < 0) | (previous.source != current.source)] = np.nan
        values[: self._counter_count] = rates
        for series, value in zip(series_by_metric.values(), values.tolist(), strict=True):
            if len(series) or not math.isnan(value):  # A chart must not show a gap before its first value.
                series.append(current.at, value)
