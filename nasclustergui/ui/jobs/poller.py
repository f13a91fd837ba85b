"""Poll a state every few seconds, backing off when reads are slow or fail."""

import time
from collections.abc import Callable

from PySide6.QtCore import QObject, Qt, Signal, Slot

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_duration
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import single_shot_timer

HIDDEN_FACTOR = 5  # Multiplies the interval while the result is not visible
MAX_BACKOFF_MS = 30_000  # Upper limit of the backoff
READ_TIMEOUT_MS = 20_000  # A read is cancelled after this time
_MAX_BUSY_FRACTION = 0.5  # The interval grows if reading takes more than this fraction of the time
_TIMER_TOLERANCE_MS = 5  # Rounding can start a read this much too early
_MAX_ALIGNMENT_FRACTION = 0.2  # By how much of the interval a read may be brought forward


def _alignment_step(due_ms: float, interval_ms: int) -> float:
    """Return by how much to bring a read forward, so that it soon starts at a multiple of the interval."""
    late_ms = (due_ms + _TIMER_TOLERANCE_MS) % interval_ms - _TIMER_TOLERANCE_MS
    return min(max(late_ms, 0.0), _MAX_ALIGNMENT_FRACTION * interval_ms)


class Poller(QObject):
    """Calls `read` repeatedly, never twice at once, and less often while it is slow, failing or hidden.

    It never opens a dialog; the view shows the age of the state and the error.

    Attributes:
        job: The read in progress, or None.
        failures: The number of consecutive failed reads.
        deadline_ms: How long a read may take.
        align_to_interval: Whether reads start at multiples of the interval, together with other aligned pollers.
            This may shorten the time between two reads, but never lengthens it.

    Signals:
        result_ready: Carries the result of `read`.
        failed: Carries the error of a failed read. A read that exceeds the deadline is reported once as ServiceDown and
            cancelled; the next one starts only after it has ended.
    """

    result_ready = Signal(object)
    failed = Signal(object)

    def __init__(
        self,
        jobs: JobRunner,
        read: Callable[[Job], object],
        interval_ms: int,
        *,
        name: str = "poll",
        deadline_ms: int = READ_TIMEOUT_MS,
        parent: QObject | None = None,
        align_to_interval: bool = False,
    ) -> None:
        super().__init__(parent)
        self.align_to_interval = align_to_interval
        self.failures = 0
        self.deadline_ms = deadline_ms
        self._current_deadline_ms = deadline_ms  # For the read in progress
        self._jobs = jobs
        self._read = read
        self._base_interval_ms = interval_ms
        self._name = name
        self.job: Job | None = None
        self._running = self._read_again = self._overdue = False
        self._visible = True
        self._last_duration_ms = self._started_at = 0.0  # `_started_at` is the monotonic start time of the last read
        self._next_timer = single_shot_timer(self, 0, self._start_read)
        self._next_timer.setTimerType(Qt.TimerType.PreciseTimer)
        self._deadline_timer = single_shot_timer(self, deadline_ms, self._on_deadline)

    def start(self) -> None:
        if not self._running:
            self._running = True
            self.poll_now()

    def stop(self) -> None:
        """Stop polling. A read in progress is cancelled and its result ignored."""
        self._running = self._read_again = False
        self._next_timer.stop()
        self._deadline_timer.stop()
        if self.job is not None:
            self.job.cancel()

    @Slot()
    def poll_now(self) -> None:
        """Read now, for example after a change. If a read is in progress, read once more after it."""
        if not self._running:
            return
        if self.job is not None:
            self._read_again = True
        else:
            self._start_read()

    def shorten_deadline(self, within_ms: int) -> None:
        """Give the read in progress at most this much more time, because a response is unlikely."""
        if self._deadline_timer.remainingTime() > within_ms:
            self._current_deadline_ms = round(1000 * (time.monotonic() - self._started_at)) + within_ms
            self._deadline_timer.start(within_ms)

    def set_visible(self, visible: bool) -> None:
        """Poll `HIDDEN_FACTOR` times less often while hidden. When shown again, read at once if the state is old."""
        if visible == self._visible:
            return
        self._visible = visible
        if self.job is None and self._running:
            self._schedule_next()

    def interval_ms(self) -> int:
        """Return the current time between the starts of two reads."""
        base = self._base_interval_ms * (1 if self._visible else HIDDEN_FACTOR)
        backed_off = min(base << min(self.failures, 10), MAX_BACKOFF_MS)
        return max(base, backed_off, round(self._last_duration_ms / _MAX_BUSY_FRACTION))

    def _schedule_next(self) -> None:
        """Schedule the next read relative to the start of the last one, so that a read's duration does not
        delay it.
        """
        interval_ms = self.interval_ms()
        due_ms = 1000 * self._started_at + interval_ms
        if self.align_to_interval and interval_ms % self._base_interval_ms == 0 and not self.failures:
            due_ms -= _alignment_step(due_ms, self._base_interval_ms)
        self._next_timer.start(max(0, round(due_ms - 1000 * time.monotonic())))

    @Slot()
    def _start_read(self) -> None:
        self._next_timer.stop()
        self._read_again = self._overdue = False
        self._started_at = time.monotonic()
        self._current_deadline_ms = self.deadline_ms
        self._deadline_timer.start(self.deadline_ms)
        self.job = Job(self._name, unlisted=True, is_poll=True)
        self._jobs.submit(self, self.job, self._read, self._on_result, self._on_error, self._on_cancelled)

    def _finish_read(self) -> bool:
        """Record the end of a read, and return whether the poller is still running."""
        self._deadline_timer.stop()
        self._last_duration_ms = 1000 * (time.monotonic() - self._started_at)
        self.job = None
        return self._running

    def _continue_polling(self) -> None:
        if self._running and self.job is None:
            if self._read_again:
                self._start_read()
            else:
                self._schedule_next()

    def _on_result(self, state: object) -> None:
        if self._finish_read():
            self.failures = 0
            self.result_ready.emit(state)
            self._continue_polling()

    def _on_error(self, error: Exception) -> None:
        if self._finish_read():
            self._fail(error)
            self._continue_polling()

    def _on_cancelled(self) -> None:
        if self._finish_read():
            self._continue_polling()

    def _fail(self, error: Exception) -> None:
        if self._overdue:  # Already reported
            return
        self.failures += 1
        self.failed.emit(error)

    @Slot()
    def _on_deadline(self) -> None:
        if self.job is None:
            return
        self._fail(self._timeout_error())
        self._overdue = True
        self.job.cancel()

    def _timeout_error(self) -> NasError:
        waited = format_duration(self._current_deadline_ms / 1000)
        return ServiceDown(
            _("Timed out after {time}").format(time=waited),
            hint=_("The data is refreshed as soon as the cluster responds."),
        )
