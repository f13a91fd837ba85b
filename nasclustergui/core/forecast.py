"""Forecasts when a disk or volume will be full from its past growth."""

import math
from typing import NamedTuple

import numpy as np

from nasclustergui.core.i18n import _
from nasclustergui.core.series import FloatArray, TimeArray

FULL_SOON_SECONDS = 14 * 86400.0  # A forecast within this time is a warning.
_BUCKETS = 12  # The history is split into this many buckets. Using each bucket's median ignores short-lived files.
_MIN_BUCKETS = 8  # The number of buckets that must have values.
_Z_SCORE = 1.645  # Standard deviations for a 90% confidence interval.
_MAX_HORIZON = 8  # No forecast is made beyond this multiple of the history's length.
_DAYS_PER_MONTH = 30.44


class Forecast(NamedTuple):
    """The seconds from the last value until the disk or volume is full, as a low, a likely and a high estimate.

    `history` is the length of the data, in seconds.
    """

    low_seconds: float
    likely_seconds: float
    high_seconds: float
    history: float

    def text(self) -> str:
        """Format the forecast, such as "full in about 5 weeks (4 to 7)"."""
        likely_days = self.likely_seconds / 86400
        if likely_days < 2 / 24:
            return _("full in less than 2 h")
        template, days_per_unit = _template_and_unit(likely_days)
        low, likely, high = (
            seconds / 86400 / days_per_unit for seconds in (self.low_seconds, self.likely_seconds, self.high_seconds)
        )
        return template.format(n=round(likely), low=math.floor(low), high=math.ceil(high))


def _template_and_unit(days: float) -> tuple[str, float]:
    """Return the text for a forecast of this many days, and the length of its unit in days."""
    if days >= 12 * 7:
        return _("full in about {n} months ({low} to {high})"), _DAYS_PER_MONTH
    if days >= 2 * 7:
        return _("full in about {n} weeks ({low} to {high})"), 7
    if days >= 2:
        return _("full in about {n} days ({low} to {high})"), 1
    return _("full in about {n} h ({low} to {high})"), 1 / 24


class Trend(NamedTuple):
    """The change of a value per second, as a low, a likely and a high estimate, over `history` seconds."""

    slow: float
    likely: float
    fast: float
    history: float

    @property
    def is_steady_growth(self) -> bool:
        return self.slow > 0

    def forecast(self, remaining: float) -> Forecast | None:
        """Forecast when the value has grown by `remaining`, unless growth is uncertain or that is too far away."""
        if not self.is_steady_growth or remaining / self.likely > _MAX_HORIZON * self.history:
            return None
        return Forecast(remaining / self.fast, remaining / self.likely, remaining / self.slow, self.history)


def forecast_time_until_full(times: TimeArray, values: FloatArray, full: float = 100.0) -> Forecast | None:
    """Forecast when the values reach `full`, or return None if growth is uncertain or that point is too far away."""
    trend = estimate_trend(times, values)
    return trend.forecast(max(full - float(values[~np.isnan(values)][-1]), 0.0)) if trend else None


def estimate_trend(times: TimeArray, values: FloatArray) -> Trend | None:
    """Return how fast the values change, or None if they are too few.

    Uses the Theil-Sen slope and its confidence interval, so that a short burst of writes does not count as growth.
    `times` must be increasing; NaN values are gaps.
    """
    valid = ~np.isnan(values)
    times = times[valid]
    values = values[valid]
    if len(times) < _MIN_BUCKETS:
        return None
    history = float(times[-1] - times[0])
    cuts = np.searchsorted(times, np.linspace(times[0], times[-1], _BUCKETS + 1)[1:-1])
    buckets = [
        (t.mean(), np.median(v)) for t, v in zip(np.split(times, cuts), np.split(values, cuts), strict=True) if len(t)
    ]
    if len(buckets) < _MIN_BUCKETS:
        return None
    bucket_times, levels = np.array(buckets).T
    first, second = np.triu_indices(len(buckets), 1)
    slopes = np.sort((levels[second] - levels[first]) / (bucket_times[second] - bucket_times[first]))
    n = len(buckets)
    margin = _Z_SCORE * math.sqrt(n * (n - 1) * (2 * n + 5) / 18)  # The variance of Kendall's S statistic.
    slow = slopes[int((len(slopes) - margin) / 2)]
    fast = slopes[min(math.ceil((len(slopes) + margin) / 2), len(slopes) - 1)]
    return Trend(float(slow), float(np.median(slopes)), float(fast), history)
