"""Interruptible waiting: deadlines, cancellation, the adaptive semaphore and the daemon thread pool."""

import threading

import pytest

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.threads import AdaptiveSemaphore, DaemonPool, Deadline, DeadlineExceeded, WakeupEvent


def test_wakeup_event_ignores_clear() -> None:
    wakeup = WakeupEvent()
    wakeup.set()
    wakeup.clear()
    assert wakeup.wait(0)
    assert not wakeup.wait(0)


def test_until_checks_at_start_and_after_every_wakeup() -> None:
    with Deadline(30) as deadline:
        deadline.wait_until(lambda: True)
        seen: list[int] = []

        def true() -> bool:
            seen.append(1)
            deadline.wakeup.set()
            return len(seen) == 3

        deadline.wait_until(true)
    assert len(seen) == 3


def test_deadline_expires() -> None:
    with Deadline(0.01) as deadline, pytest.raises(DeadlineExceeded):
        deadline.wait_until(lambda: False)


def test_deadline_can_be_extended() -> None:
    with Deadline(0.0) as deadline:
        with pytest.raises(DeadlineExceeded):
            deadline.raise_if_expired_or_cancelled()
        deadline.extend(60)
        deadline.raise_if_expired_or_cancelled()


def test_cancel_wakes_waiter_and_unregisters() -> None:
    job = Job("t")
    threading.Timer(0.02, job.cancel).start()
    with Deadline(None, job) as deadline, pytest.raises(Cancelled):
        deadline.wait_until(lambda: False)
    assert job._cancel_callbacks == []


def test_semaphore_blocks_when_exhausted() -> None:
    semaphore = AdaptiveSemaphore(2)
    with Deadline(0.01) as deadline:
        semaphore.acquire(deadline)
        semaphore.acquire(deadline)
        with pytest.raises(DeadlineExceeded):
            semaphore.acquire(deadline)
    semaphore.release()
    with Deadline(30) as deadline:
        semaphore.acquire(deadline)


def test_semaphore_shrinks_and_grows_back(monkeypatch: pytest.MonkeyPatch) -> None:
    semaphore = AdaptiveSemaphore(3)
    with Deadline(0.01) as deadline:
        semaphore.acquire(deadline)
        assert not semaphore.try_lower_limit()
        semaphore.acquire(deadline)
        assert semaphore.try_lower_limit()
        semaphore.release()
        with pytest.raises(DeadlineExceeded):
            semaphore.acquire(deadline)
        monkeypatch.setattr(semaphore, "_grow_at", 0.0)
        semaphore.acquire(deadline)


def test_pool_runs_all_work_in_limited_daemon_threads() -> None:
    pool = DaemonPool("test", 3)
    names: set[str] = set()
    done = threading.Semaphore(0)
    gate = threading.Event()

    def work() -> None:
        gate.wait(10)
        names.add(threading.current_thread().name)
        assert threading.current_thread().daemon
        done.release()

    for _number in range(20):
        pool.submit(work)
    gate.set()
    for _number in range(20):
        assert done.acquire(timeout=10)
    assert len(names) <= 3


def test_pool_runs_work_that_arrives_while_its_thread_retires() -> None:
    ran = threading.Event()

    class RetiringPool(DaemonPool):
        IDLE_TIMEOUT = 0.0

        def _next_work(self):
            work = super()._next_work()
            if work is None and not ran.is_set():
                self.submit(ran.set)
            return work

    RetiringPool("test", size=1).submit(lambda: None)
    assert ran.wait(30)
