"""Limit how fast a brick is read."""

from __future__ import annotations

import time
from collections.abc import Callable

HEARTBEAT_SECONDS = 2.0
_BURST_SECONDS = 0.1


class Throttle:
    """`rate` is in bytes per second, or 0 for no limit. `heartbeat` is called regularly while work goes on."""

    def __init__(self, heartbeat: Callable[[], None]) -> None:
        self.rate = 0
        self.heartbeat = heartbeat
        self._paid_until = 0.0
        self._next_heartbeat = time.monotonic() + HEARTBEAT_SECONDS

    def spend(self, size: int) -> None:
        now = time.monotonic()
        if now >= self._next_heartbeat:
            self._next_heartbeat = now + HEARTBEAT_SECONDS
            self.heartbeat()
        if self.rate:
            self._paid_until = max(self._paid_until, now - _BURST_SECONDS) + size / self.rate
            if self._paid_until > now + _BURST_SECONDS:
                time.sleep(self._paid_until - now)
