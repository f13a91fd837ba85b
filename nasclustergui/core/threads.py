"""Threading primitives for blocking calls that wake up as soon as their job is cancelled."""

import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Self

from nasclustergui.core.job import Job


@contextmanager
def wake_on_cancel(job: Job | None, wake: Callable[[], None]) -> Iterator[None]:
    """Call `wake` from the cancelling thread if the job is cancelled during the block."""
    unregister = job.on_cancel(wake) if job is not None else lambda: None
    try:
        yield
    finally:
        unregister()


class DeadlineExceeded(Exception):
    """A `Deadline` has passed.

    `remote/` turns this into CommandTimeout.
    """

    command_was_sent = False


class WakeupEvent(threading.Event):
    """An auto-reset event for a single waiting thread. Several `set` calls before a `wait` count as one.

    It also replaces the Event of a paramiko buffer, which clears it when the buffer is empty. That must not lose a
    wakeup from another source, so only `wait` resets it. Check your condition after `wait`, not before.
    """

    def clear(self) -> None:
        """Do nothing: only `wait` resets the event."""

    def wait(self, timeout: float | None = None) -> bool:
        """Wait up to `timeout` seconds, reset the event and return whether it was set."""
        was_set = super().wait(timeout)
        super().clear()
        return was_set


class Deadline:
    """Ends a blocking call when its time is up or its job is cancelled. A context manager for use by one thread.

    Set `wakeup` whenever something changes that the caller may be waiting for.
    """

    def __init__(self, seconds: float | None = None, job: Job | None = None, wakeup: WakeupEvent | None = None) -> None:
        """`seconds` is the time limit, or None for no limit."""
        self.wakeup = wakeup or WakeupEvent()
        self._end = None if seconds is None else time.monotonic() + seconds
        self.job = job
        self._unregister: Callable[[], None] | None = None

    def __enter__(self) -> Self:
        if self.job is not None:
            self._unregister = self.job.on_cancel(self.wakeup.set)
        return self

    def __exit__(self, *_exc_info: object) -> None:
        if self._unregister is not None:
            self._unregister()

    def raise_if_expired_or_cancelled(self) -> None:
        if self.job is not None:
            self.job.raise_if_cancelled()
        if self._end is not None and time.monotonic() >= self._end:
            raise DeadlineExceeded

    def wait_until(self, condition: Callable[[], bool]) -> None:
        """Wait until `condition()` is true, checking it after every wakeup. Raises Cancelled or DeadlineExceeded."""
        while not condition():
            self.raise_if_expired_or_cancelled()
            self.wakeup.wait(None if self._end is None else max(0.0, self._end - time.monotonic()))

    def extend(self, seconds: float) -> None:
        """Postpone the deadline, so that time spent prompting the user does not count."""
        if self._end is not None:
            self._end += seconds

    def renew(self, seconds: float) -> None:
        """Set the deadline to `seconds` from now."""
        self._end = time.monotonic() + seconds


class AdaptiveSemaphore:
    """A semaphore with cancellable waits, whose limit can shrink temporarily."""

    REGROW_DELAY = 60.0  # Seconds before a reduced limit is raised again.

    def __init__(self, limit: int) -> None:
        self._limit = self._max_limit = limit
        self._used = 0
        self._grow_at = 0.0
        self._lock = threading.Lock()
        self._waiting: set[WakeupEvent] = set()

    @property
    def free_count(self) -> int:
        return max(0, self._limit - self._used)

    def acquire(self, deadline: Deadline) -> None:
        """Wait for a slot and take it. Raises Cancelled or DeadlineExceeded without taking one."""
        try:
            deadline.wait_until(lambda: self.try_acquire(deadline.wakeup))
        finally:
            with self._lock:
                self._waiting.discard(deadline.wakeup)

    @contextmanager
    def hold_slot(self, job: Job) -> Iterator[None]:
        """Hold a slot for the duration of the block, waiting as long as necessary. Raises Cancelled."""
        with Deadline(job=job) as deadline:
            self.acquire(deadline)
        try:
            yield
        finally:
            self.release()

    def try_acquire(self, wakeup: WakeupEvent | None = None) -> bool:
        """Take a slot if one is free. Otherwise `wakeup` is set when one may have become free."""
        with self._lock:
            if self._limit < self._max_limit and time.monotonic() >= self._grow_at:
                self._limit += 1
                self._grow_at = time.monotonic() + self.REGROW_DELAY
            if self._used >= self._limit:
                if wakeup is not None:
                    self._waiting.add(wakeup)
                return False
            self._used += 1
            return True

    def release(self) -> None:
        with self._lock:
            self._used -= 1
            waiting = tuple(self._waiting)
        for wakeup in waiting:
            wakeup.set()

    def try_lower_limit(self) -> bool:
        """Lower the limit for a while because the peer refused a request. Return False if only one slot was in use."""
        with self._lock:
            if self._used <= 1:
                return False
            self._limit = min(self._limit, self._used - 1)
            self._grow_at = time.monotonic() + self.REGROW_DELAY
            return True


class DaemonPool:
    """A pool of daemon threads for work that may block for a long time. It never delays the application's exit."""

    IDLE_TIMEOUT = 20.0

    def __init__(self, name: str, size: int) -> None:
        self._name = name
        self._size = size
        self._ready = threading.Condition()
        self._work: deque[Callable[[], None]] = deque()
        self._thread_count = self._idle_count = self._started_count = 0

    def submit(self, work: Callable[[], None]) -> None:
        """Run `work` in a pool thread. It must not raise."""
        with self._ready:
            self._work.append(work)
            if self._idle_count >= len(self._work):
                self._ready.notify()
            elif self._thread_count < self._size:
                self._thread_count += 1
                self._started_count += 1
                threading.Thread(target=self._serve, name=f"{self._name}-{self._started_count}", daemon=True).start()

    def _serve(self) -> None:
        try:
            while (work := self._next_work()) is not None:
                work()
        except BaseException:
            with self._ready:
                self._thread_count -= 1
            raise

    def _next_work(self) -> Callable[[], None] | None:
        """Wait for work. Without any, give up the thread's place before `submit` can count on it again."""
        with self._ready:
            self._idle_count += 1
            try:
                self._ready.wait_for(lambda: bool(self._work), self.IDLE_TIMEOUT)
            finally:
                self._idle_count -= 1
            if self._work:
                return self._work.popleft()
            self._thread_count -= 1
            return None
