"""Decide whether the machine can run one more test part. Many parts spend most of their time waiting for a service."""

import time
from typing import Any

import psutil

MIN_IDLE_FRACTION = 0.1  # of CPU time; a waiting lab uses a tenth of one core
CHECK_INTERVAL = 8.0  # seconds between starts, because a part is busiest when it starts


class IdleCheck:
    """Measures how idle the CPUs have been since the last check."""

    def __init__(self) -> None:
        self._since = time.monotonic()
        self._times = psutil.cpu_times()

    def __call__(self) -> bool:
        """Return whether the CPUs are idle enough; True at most once every `CHECK_INTERVAL` seconds."""
        if time.monotonic() - self._since < CHECK_INTERVAL:
            return False
        before = self._times
        now = psutil.cpu_times()
        self._since = time.monotonic()
        self._times = now
        return (_idle(now) - _idle(before)) / max(0.01, sum(now) - sum(before)) >= MIN_IDLE_FRACTION


def _idle(times: Any) -> float:
    """Return the idle time, including I/O wait where the system reports it."""
    return float(times.idle + getattr(times, "iowait", 0.0))
