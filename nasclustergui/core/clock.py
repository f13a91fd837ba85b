"""The clock for displayed data: the system clock, or the recording's clock during playback."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime

from nasclustergui.core.i18n import _

_playback_clock: Callable[[], float] | None = None
_response_times: ContextVar[list[float] | None] = ContextVar("response_times", default=None)
# Overrides the clock for a thread that reads another point in time than the one on screen.
_thread_local = threading.local()


def wall_time() -> float:
    """Return the Unix time that the age of cluster data is measured against. Do not use it to time work."""
    clock: Callable[[], float] = getattr(_thread_local, "clock", None) or _playback_clock or time.time
    return clock()


def parse_timestamp(text: str | None) -> float:
    """Parse an ISO timestamp into Unix time. Return 0 if it is empty or Go's zero time (year 1)."""
    return datetime.fromisoformat(text).timestamp() if text and not text.startswith("0001") else 0.0


def monotonic_time() -> float:
    """Return monotonic seconds for displayed data. The value stands still while playback is paused."""
    return time.monotonic() if _playback_clock is None else _playback_clock()


@contextmanager
def use_clock_in_thread(clock: Callable[[], float]) -> Iterator[None]:
    """Use the given clock in this thread for the duration of the block."""
    _thread_local.clock = clock
    try:
        yield
    finally:
        del _thread_local.clock


def set_playback_clock(clock: Callable[[], float] | None) -> None:
    """Use a recording's clock, or the system clock again if `clock` is None."""
    global _playback_clock
    _playback_clock = clock


def note_response_timestamp(at: float) -> None:
    """During playback, tell `collect_response_timestamps` when the current response was recorded."""
    if (times := _response_times.get()) is not None:
        times.append(at)


@contextmanager
def collect_response_timestamps() -> Iterator[list[float]]:
    """Collect the timestamps of all recorded responses returned within the block, also in parallel tasks."""
    times: list[float] = []
    token = _response_times.set(times)
    try:
        yield times
    finally:
        _response_times.reset(token)


def oldest_response_timestamp() -> float:
    """Return when the data just read was current: now, or during playback, when its oldest part was recorded."""
    return min(_response_times.get() or (), default=wall_time())


def is_playback() -> bool:
    return _playback_clock is not None


def live_label() -> str:
    """Return the label for continuously updated data, so that a recording is never labelled as live."""
    return _("Live") if not is_playback() else _("Recorded")
