"""Forecast when volumes will be full, from the usage that this workstation has recorded. No Qt."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

import numpy as np

from nasclustergui.core.forecast import Forecast, forecast_time_until_full
from nasclustergui.core.job import Job
from nasclustergui.core.series import FloatArray, TimeArray
from nasclustergui.session.session import Session
from nasclustergui.subsystem import Capacity

# Loads a chart's history. Arguments: chart ID, series names, since, until, number of points, job.
HistoryLoader = Callable[[str, Sequence[str], float, float, int, Job], Mapping[str, tuple[TimeArray, FloatArray]]]
# A forecast holds for one size of a volume, so it is stored by chart, name and total.
ForecastKey = tuple[str, str, int | None]

_RANGES = (30 * 86400.0, 3 * 86400.0, 6 * 3600.0)  # Seconds. The longest one with enough readings is used.
_POINTS = 100
_MIN_READINGS = 16


def forecast_key(capacity: Capacity) -> ForecastKey:
    return capacity.usage_chart_id, capacity.name, capacity.total


def history_loader(session: Session) -> HistoryLoader:
    """Return the loader of a cluster's chart history. Call it in a worker thread."""
    from nasclustergui.subsystems.monitoring.subsystem import MONITORING

    return session.require_manager(MONITORING).history.load


def read_forecasts(
    load: HistoryLoader, capacities: Sequence[Capacity], now: float, job: Job
) -> dict[ForecastKey, Forecast]:
    """Return a forecast for each capacity whose history shows steady growth."""
    forecasts = {}
    for chart in {capacity.usage_chart_id for capacity in capacities} - {""}:
        current = {
            capacity.name: (capacity, capacity.used_fraction)
            for capacity in capacities
            if capacity.usage_chart_id == chart and capacity.used_fraction is not None and not capacity.stale
        }
        for name, times, values in read_histories(load, chart, current, now, job):
            capacity, used_fraction = current[name]
            # The forecast counts from the last value, which must therefore be the current one.
            past = times < now
            percent = np.float32(100 * used_fraction)
            if prediction := forecast_time_until_full(np.append(times[past], now), np.append(values[past], percent)):
                forecasts[forecast_key(capacity)] = prediction
    return forecasts


def read_histories(
    load: HistoryLoader, chart: str, names: Iterable[str], now: float, job: Job
) -> Iterator[tuple[str, TimeArray, FloatArray]]:
    """Yield each series that has enough readings for a forecast, over the longest range in which it has them."""
    pending = list(names)
    for seconds in _RANGES:
        history = load(chart, list(pending), now - seconds, now, _POINTS, job) if pending else {}
        for name, (times, values) in history.items():
            if np.count_nonzero(~np.isnan(values)) >= _MIN_READINGS:
                pending.remove(name)
                yield name, times, values
