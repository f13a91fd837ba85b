"""Say how many test parts are done, and estimate the time left."""

import math
import time
from collections.abc import Mapping

INTERVAL = 60.0  # seconds between two lines while no part ends
DAMPING = 300.0  # seconds of work assumed to have gone as expected, so that the first short parts count for little
MIN_REMAINDER = 0.1  # of the time that an overdue part has taken so far


def slowdown(taken: Mapping[str, float], expected: Mapping[str, float]) -> float:
    """Return how many times as long as expected these parts have taken, given their seconds by name."""
    return (sum(taken.values()) + DAMPING) / (sum(expected[name] for name in taken) + DAMPING)


class Progress:
    """Compares the parts' durations with the expected ones, since machines differ in speed."""

    def __init__(self, expected_seconds: Mapping[str, float], deadline: float = math.inf) -> None:
        self._expected = expected_seconds
        self._deadline = deadline
        self._finished: dict[str, float] = {}
        self._due_at = 0.0

    def finish(self, name: str, seconds: float) -> None:
        self._finished[name] = seconds
        self._due_at = 0.0

    def print_if_due(self, running: Mapping[str, float]) -> None:
        """Print the progress, given the seconds that each running part has taken so far."""
        if running and time.monotonic() >= self._due_at:
            self._due_at = time.monotonic() + INTERVAL
            minutes = math.ceil(self.seconds_left(running) / 60)
            print(f"   {len(self._finished)} of {len(self._expected)} parts done, about {minutes} min left", flush=True)

    def seconds_left(self, running: Mapping[str, float]) -> float:
        factor = slowdown(self._finished, self._expected)
        left = {name: seconds * factor for name, seconds in self._expected.items() if name not in self._finished}
        for name, seconds in running.items():
            left[name] = max(left[name] - seconds, seconds * MIN_REMAINDER)
        for_all = max(sum(left.values()) / len(running), *left.values())
        until_deadline = max(self._deadline - time.monotonic(), 0)
        return min(for_all, until_deadline + max(left[name] for name in running))
