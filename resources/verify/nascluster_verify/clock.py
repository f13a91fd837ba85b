"""Compare times that other nodes, or a wrong clock, may have recorded."""

from __future__ import annotations

import time

CLOCK_MARGIN_SECONDS = 600


def is_in_future(timestamp: float) -> bool:
    return timestamp > time.time() + CLOCK_MARGIN_SECONDS


def earliest_possible(timestamp: float) -> float:
    """Return the time, or 0 if the clock was ahead, since the event may then have happened at any time."""
    return 0.0 if is_in_future(timestamp) else timestamp
