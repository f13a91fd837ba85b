"""The poller: one read at a time, backoff when slow, failing or hidden, and timeouts."""

import re
import threading
import time
from collections.abc import Iterator

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.poller import HIDDEN_FACTOR, MAX_BACKOFF_MS, Poller
from nasclustergui.ui.jobs.runner import JobRunner


@pytest.fixture
def jobs(qtbot: QtBot) -> Iterator[JobRunner]:
    jobs = JobRunner()
    yield jobs
    jobs.close()


class FakeSource:
    """A fake data source that counts reads, blocks while `gate` is closed, and raises `error` if set."""

    def __init__(self) -> None:
        self.reads = self.inside = self.peak = 0
        self.gate = threading.Event()
        self.gate.set()
        self.error: Exception | None = None
        self.heeds_cancel = False

    def read(self, job: Job) -> int:
        self.inside += 1
        self.peak = max(self.peak, self.inside)
        try:
            while self.heeds_cancel:
                job.sleep(30)
            self.gate.wait(30)
            if self.error:
                raise self.error
            self.reads += 1
            return self.reads
        finally:
            self.inside -= 1


class SignalLog:
    """Collects a poller's signals."""

    def __init__(self, poller: Poller) -> None:
        self.states: list[object] = []
        self.errors: list[Exception] = []
        poller.result_ready.connect(self.states.append)
        poller.failed.connect(self.errors.append)


@pytest.fixture
def source() -> Iterator[FakeSource]:
    source = FakeSource()
    yield source
    source.heeds_cancel = False
    source.gate.set()


def test_polls_repeatedly(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 1)
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: len(signals.states) >= 5)
    poller.stop()
    assert signals.states[:5] == [1, 2, 3, 4, 5]
    assert source.peak == 1


def test_starting_twice_polls_once(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000)
    signals = SignalLog(poller)
    poller.start()
    poller.start()
    qtbot.waitUntil(lambda: poller.job is None and signals.states == [1])
    poller.stop()


def test_pokes_during_read_cause_one_more_read(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000)
    signals = SignalLog(poller)
    source.gate.clear()
    poller.start()
    for _ in range(10):
        poller.poll_now()
    assert poller.job is not None
    source.gate.set()
    qtbot.waitUntil(lambda: signals.states == [1, 2] and poller.job is None)
    assert source.peak == 1
    poller.stop()


def test_poke_reads_immediately(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000)
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: signals.states == [1])
    poller.poll_now()
    qtbot.waitUntil(lambda: signals.states == [1, 2])
    poller.stop()


def test_failures_are_reported_with_backoff_until_recovery(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 10)
    signals = SignalLog(poller)
    source.error = NasError("unreachable")
    poller.start()
    qtbot.waitUntil(lambda: poller.failures == 3)
    assert {str(error) for error in signals.errors} == {"unreachable"}
    assert poller.interval_ms() >= 80
    source.error = None
    poller.poll_now()
    qtbot.waitUntil(lambda: poller.failures == 0 and len(signals.states) > 0)
    poller._last_duration_ms = 0.0
    assert poller.interval_ms() == 10
    poller.stop()


def test_backoff_is_capped(jobs: JobRunner, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 1000)
    poller.failures = 50
    assert poller.interval_ms() == MAX_BACKOFF_MS


def test_backoff_never_shortens_interval(jobs: JobRunner, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 2 * MAX_BACKOFF_MS)
    poller.failures = 5
    assert poller.interval_ms() == 2 * MAX_BACKOFF_MS


def test_slow_reads_take_at_most_half_the_time(jobs: JobRunner, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 1000)
    poller._last_duration_ms = 400.0
    assert poller.interval_ms() == 1000
    poller._last_duration_ms = 4000.0
    assert poller.interval_ms() == 8000


def test_interval_is_measured_from_start_of_read(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    """Otherwise "every 5 s" would be every 6.5 s if a read takes 1.5 s."""
    poller = Poller(jobs, source.read, 100_000)
    signals = SignalLog(poller)
    source.gate.clear()
    poller.start()
    qtbot.waitUntil(lambda: source.inside == 1)
    poller._started_at -= 30.0  # Pretend that the read took 30 s.
    source.gate.set()
    qtbot.waitUntil(lambda: signals.states == [1])
    assert poller.interval_ms() == 100_000
    assert 60_000 < poller._next_timer.interval() <= 70_000
    poller.stop()


def test_hidden_reads_less_often(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 100_000)
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: signals.states == [1])
    poller.set_visible(False)
    assert poller.interval_ms() == HIDDEN_FACTOR * 100_000
    assert poller._next_timer.interval() > 100_000
    poller.set_visible(True)
    assert poller.interval_ms() == 100_000
    assert poller._next_timer.interval() <= 100_000
    poller.stop()


def test_showing_window_refreshes_stale_state_immediately(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 100_000)
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: signals.states == [1])
    poller.set_visible(False)
    poller._started_at -= 200.0  # Pretend that 200 s have passed.
    poller.set_visible(True)
    qtbot.waitUntil(lambda: signals.states == [1, 2])
    poller.stop()


def test_hiding_before_the_start_changes_nothing(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 1000)
    poller.set_visible(False)
    poller.poll_now()
    assert poller.job is None
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: signals.states == [1])
    poller.stop()


def test_hanging_read_is_reported_once_and_cancelled(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000, deadline_ms=10)
    signals = SignalLog(poller)
    source.heeds_cancel = True
    poller.start()
    qtbot.waitUntil(lambda: poller.job is None and len(signals.errors) == 1)
    assert isinstance(signals.errors[0], ServiceDown)
    assert "Timed out after" in str(signals.errors[0])
    assert signals.errors[0].hint
    assert poller.failures == 1
    poller.stop()


def test_hurry_shortens_only_running_read(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000, deadline_ms=3_600_000)
    signals = SignalLog(poller)
    poller.shorten_deadline(1)  # No read is running.
    assert not poller._deadline_timer.isActive()
    source.heeds_cancel = True
    poller.start()
    poller.shorten_deadline(10)
    poller.shorten_deadline(600_000)  # Does not extend the deadline.
    qtbot.waitUntil(lambda: poller.job is None and len(signals.errors) == 1)
    assert re.fullmatch(r"Timed out after [\d.]+\ss", str(signals.errors[0]))
    poller.poll_now()
    assert poller._deadline_timer.remainingTime() > 3_000_000
    poller.stop()


def test_uncancellable_read_does_not_pile_up(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000, deadline_ms=500)  # Long enough for the read to start.
    signals = SignalLog(poller)
    source.gate.clear()
    poller.start()
    qtbot.waitUntil(lambda: len(signals.errors) == 1)
    poller.poll_now()
    poller.deadline_ms = 60_000  # for the second read
    assert poller.job is not None  # Still the first read: a second one would pile up.
    source.gate.set()
    qtbot.waitUntil(lambda: len(signals.states) == 2)  # The late result counts, then the poke.
    assert source.peak == 1
    assert len(signals.errors) == 1
    assert poller.failures == 0
    poller.stop()


def test_error_after_deadline_is_not_reported_twice(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000, deadline_ms=10)
    signals = SignalLog(poller)
    source.gate.clear()
    source.error = NasError("channel closed")
    poller.start()
    qtbot.waitUntil(lambda: len(signals.errors) == 1)
    source.gate.set()
    qtbot.waitUntil(lambda: poller.job is None)
    assert len(signals.errors) == 1
    poller.stop()


def test_stop_during_a_read_ignores_its_outcome(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 1)
    signals = SignalLog(poller)
    source.gate.clear()
    poller.start()
    poller.stop()
    source.gate.set()
    qtbot.waitUntil(lambda: poller.job is None)
    assert signals.states == []
    assert not poller._next_timer.isActive()


def test_start_again_after_stop(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000)
    signals = SignalLog(poller)
    source.heeds_cancel = True
    poller.start()
    poller.stop()
    source.heeds_cancel = False
    poller.start()  # the cancelled read has not ended yet
    qtbot.waitUntil(lambda: len(signals.states) == 1)
    assert source.peak == 1
    poller.stop()


def test_polls_are_not_listed_as_jobs(jobs: JobRunner, qtbot: QtBot, source: FakeSource) -> None:
    poller = Poller(jobs, source.read, 3_600_000)
    signals = SignalLog(poller)
    poller.start()
    qtbot.waitUntil(lambda: signals.states == [1])
    assert jobs.listed_jobs == []
    poller.stop()


def test_aligned_poller_reaches_the_common_times_without_ever_waiting_longer(
    jobs: JobRunner, source: FakeSource
) -> None:
    poller = Poller(jobs, source.read, 100_000, align_to_interval=True)
    first_start = poller._started_at = (time.monotonic() // 100 + 1) * 100 + 73
    for _round in range(5):
        poller._schedule_next()
        next_start = time.monotonic() + poller._next_timer.interval() / 1000
        assert 79 < next_start - poller._started_at < 101
        poller._started_at = round(next_start)
    assert poller._started_at == first_start + 500 - 73
    poller.stop()
