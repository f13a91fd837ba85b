"""How many parts a run starts, until when, and when it stops them. Deadlines are monotonic times."""

import math
import time

MIN_PARALLEL = 5  # parts that always run in parallel, regardless of load
SAFETY_FACTOR = 1.25  # on a part's expected duration, which depends on the parts beside it
SOLO_FACTOR = 0.6  # A part that runs alone takes about this much of its usual time.
RETRY_OVERTIME = 900.0  # seconds after the end of a budget in which a second attempt may still start


class TimeLimit:
    """No part starts after the deadline, and the running ones finish."""

    parts_at_once = MIN_PARALLEL

    def __init__(self, deadline: float = math.inf) -> None:
        self.deadline = deadline

    def allows_start(self, expected_seconds: float) -> bool:
        return time.monotonic() < self.deadline

    def allows_retry(self) -> bool:
        return time.monotonic() < self.deadline

    def stops_running_parts(self) -> bool:
        return False

    def reserve_retry(self, seconds: float) -> None:
        """Take note that a part failed after so long, and will be run again."""


class Budget(TimeLimit):
    """A part starts only if it is expected to end in time, and is stopped if it does not."""

    parts_at_once = 3  # With more, each takes so long that much of the time goes to parts that are stopped.

    def __init__(self, deadline: float) -> None:
        super().__init__(deadline)
        self._reserved_seconds = 0.0

    def allows_start(self, expected_seconds: float) -> bool:
        return time.monotonic() + expected_seconds * SAFETY_FACTOR + self._reserved_seconds < self.deadline

    def allows_retry(self) -> bool:
        """A late failure gets its second attempt too, or the result would depend on the order of the parts."""
        return time.monotonic() < self.deadline + RETRY_OVERTIME

    def stops_running_parts(self) -> bool:
        return time.monotonic() >= self.deadline

    def reserve_retry(self, seconds: float) -> None:
        self._reserved_seconds += seconds * SOLO_FACTOR
