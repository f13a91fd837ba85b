"""Measure the traffic of volumes that already have profiling enabled. Profiling is never enabled for this."""

import threading
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeTraffic, is_profiled

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.performance.model import BrickProfile

SAMPLE_INTERVAL = 30.0  # seconds; each sample takes the volume lock


class TrafficMonitor:
    """Samples the profile counters of volumes in the background.

    Attributes:
        rates: The traffic of each volume between the last two samples.
    """

    def __init__(self, read_counters: Callable[[str, Job], Sequence[BrickProfile]]) -> None:
        self._read_counters = read_counters
        self._job = Job("profile", unlisted=True, is_poll=True)
        # By volume: the time of the last sample, and its counters by brick.
        self._previous: dict[str, tuple[float, dict[str, BrickProfile]]] = {}
        self._next_sample_at = 0.0
        self._thread: threading.Thread | None = None
        self.rates: Mapping[str, VolumeTraffic] = {}

    def sample_if_due(self, volumes: Sequence[Volume]) -> None:
        """Start a background sample if one is due."""
        profiled = [volume for volume in volumes if volume.status is VolumeStatus.STARTED and is_profiled(volume)]
        now = time.monotonic()
        first = not self._next_sample_at
        if not profiled:
            self._next_sample_at = 0.0
            self.rates = {}
        elif now >= self._next_sample_at and not (self._thread and self._thread.is_alive()) and not self._job.cancelled:
            self._next_sample_at = now + SAMPLE_INTERVAL
            if not first:  # skip the first poll, so that a one-off command-line query takes no sample
                self._thread = threading.Thread(
                    target=self.sample, args=(profiled,), daemon=True, name="gluster-traffic"
                )
                self._thread.start()

    def sample(self, volumes: Sequence[Volume]) -> None:
        """Sample the counters. A volume that cannot be read, or whose counters were reset, gets no rate."""
        rates = {}
        counters = {}
        for volume in volumes:
            try:
                bricks = {brick.brick: brick for brick in self._read_counters(volume.name, self._job)}
            except NasError, Cancelled:
                continue
            sampled_at = time.monotonic()
            counters[volume.name] = sampled_at, bricks
            if volume.name not in self._previous:
                continue
            previous_at, previous_bricks = self._previous[volume.name]
            rate = traffic_between(volume, previous_bricks, bricks, seconds=sampled_at - previous_at)
            if rate is not None:
                rates[volume.name] = rate
        self._previous = counters
        self.rates = rates

    def close(self) -> None:
        self._job.cancel()


def traffic_between(
    volume: Volume, before: Mapping[str, BrickProfile], after: Mapping[str, BrickProfile], seconds: float
) -> VolumeTraffic | None:
    """Return the traffic as clients see it: a write reaches every replica, while a read comes from only one."""
    from nasclustergui.subsystems.gluster.performance.model import profile_delta

    if before.keys() != after.keys() or not after:
        return None
    deltas = {name: profile_delta(before[name], brick) for name, brick in after.items()}
    if None in deltas.values():
        return None
    counted = {name: brick for name, brick in deltas.items() if brick is not None}
    sets = [[counted[brick.name] for brick in brick_set if brick.name in counted] for brick_set in volume.brick_sets]
    written = (
        sum(max((brick.written for brick in brick_set), default=0) for brick_set in sets) * volume.data_bricks_per_set
    )
    fops = [fop for brick in counted.values() for fop in brick.fops if fop.name in ("READ", "WRITE")]
    calls = sum(fop.calls for fop in fops)
    latency = sum(fop.total_time_ns for fop in fops) / calls / 1e6 if calls else None  # milliseconds
    return VolumeTraffic(sum(brick.read for brick in counted.values()) / seconds, written / seconds, latency)
