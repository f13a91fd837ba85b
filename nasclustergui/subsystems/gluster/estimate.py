"""Estimate rates, heal progress and remaining time from measurements."""

import math
from collections import deque
from dataclasses import dataclass
from typing import NamedTuple

MAX_SAMPLES = 60
WARM_UP_FRACTION = 0.05  # the time until this fraction of the work so far was done counts as preparation
# an estimate needs this many units done, or this fraction of the total
MIN_DONE = 10.0
MIN_DONE_FRACTION = 0.1
SLOWDOWN_FACTOR = 1.1  # heals slow down near the end; this is the median overrun of five recorded heals
MIN_MEASURING_SECONDS = 3.0  # seconds of samples before the first estimate


@dataclass(frozen=True)
class ProgressEstimate:
    """A progress estimate. `progress` is 0 to 1, `seconds_left_range` is (low, likely, high), `rate` is per second."""

    progress: float | None = None
    seconds_left_range: tuple[float, float, float] | None = None
    rate: float | None = None


class BacklogMeter:
    """Tracks heal progress as the fraction of the largest backlog (`peak`) that has been cleared.

    `estimate` is the latest estimate and `updated_at` is its time.
    """

    def __init__(self) -> None:
        self.peak = 0
        self.updated_at = -math.inf
        self.estimate = ProgressEstimate()
        self._rates = RateEstimator()

    def add(self, at: float, pending: int) -> ProgressEstimate:
        """Add a reading and return the new estimate. `at` is in seconds on any clock."""
        self.updated_at = at
        if pending > self.peak:  # new entries arrived, so the number healed since is unknown
            self.peak = pending
            self._rates = RateEstimator()
        self._rates.add(at, self.peak - pending)
        if self.peak:
            seconds_left = self._rates.estimate_seconds_range(SLOWDOWN_FACTOR * pending)
            self.estimate = ProgressEstimate(1 - pending / self.peak, seconds_left, self._rates.rate)
        return self.estimate


class _Sample(NamedTuple):
    at: float  # seconds on any clock
    done: float


class RateEstimator:
    """Estimates the rate of an increasing counter, with a range derived from its variation.

    The time before the first change is ignored, because preparation says nothing about the rate.
    """

    def __init__(self) -> None:
        self._samples: deque[_Sample] = deque(maxlen=MAX_SAMPLES)

    @property
    def empty(self) -> bool:
        return not self._samples

    def add(self, at: float, done: float) -> None:
        if self._samples and done < self._samples[-1].done:
            self._samples.clear()
        self._samples.append(_Sample(at, done))

    @property
    def rate(self) -> float | None:
        """The rate per second, or None until there are enough samples."""
        return _average_rate(self._relevant_samples(), MIN_MEASURING_SECONDS)

    def estimate_seconds_range(self, remaining: float) -> tuple[float, float, float] | None:
        """Return the seconds needed for the remaining work as (low, likely, high), or None if too little is done."""
        samples = self._relevant_samples()
        rate = _average_rate(samples, MIN_MEASURING_SECONDS)
        if not rate or samples[-1].done - samples[0].done < min(
            MIN_DONE, MIN_DONE_FRACTION * (remaining + samples[-1].done)
        ):
            return None
        likely = remaining / rate
        half = len(samples) // 2
        rates = [rate]
        if half >= 2:
            rates += [speed for part in (samples[:half], samples[half:]) if (speed := _average_rate(part))]
        spread = 1.0 + 1.0 / math.sqrt(len(samples))
        return min(likely, remaining / max(rates)) / spread, likely, max(likely, remaining / min(rates)) * spread

    def _relevant_samples(self) -> list[_Sample]:
        """Return the samples, starting with the last one taken during preparation."""
        samples = list(self._samples)
        if not samples:
            return []
        warm_up_end = samples[0].done + WARM_UP_FRACTION * (samples[-1].done - samples[0].done)
        first = max(index for index, (_at, done) in enumerate(samples) if done <= warm_up_end)
        return samples[first:]


def _average_rate(samples: list[_Sample], min_seconds: float = 0.0) -> float | None:
    """Return the average rate per second, or None if nothing changed or the samples span less than `min_seconds`."""
    if len(samples) < 2:
        return None
    first_time, start = samples[0]
    last_time, end = samples[-1]
    if last_time - first_time < min_seconds or last_time <= first_time or end <= start:
        return None
    return (end - start) / (last_time - first_time)
