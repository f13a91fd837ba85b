"""Reads the state of something every few seconds, politely."""

from __future__ import annotations

import time
from collections.abc import Callable

from PySide6.QtCore import QObject, Signal, Slot

from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import duration
from nasclustergui.ui.jobs import Jobs
from nasclustergui.ui.timers import later

HIDDEN_FACTOR = 5  # what nobody looks at is read that much less often
LONGEST_MS = 30_000  # how far backing off goes
PATIENCE_MS = 20_000  # after which a read is asked to stop
_BUSY_SHARE = 0.5  # of the time that reading may take before it is done less often


class Poller(QObject):
    """Calls `read` again and again: never two at once, less often while it is slow, fails or nobody looks.

    It never opens a dialog: who shows the state says how old it is and why (`lost`).

    Attributes:
        job: the read under way, None while there is none.
        failures: reads that failed since the last good one.
        deadline_ms: how long a read may take.

    Signals:
        state: what `read` returned.
        lost: the error that kept us from getting it. A read that hangs past the deadline says so once, as
            ServiceDown, and is asked to stop; the next one starts when it has really ended.
    """

    state = Signal(object)
    lost = Signal(object)

    def __init__(
        self,
        jobs: Jobs,
        read: Callable[[Job], object],
        every_ms: int,
        *,
        name: str = "poll",
        deadline_ms: int = PATIENCE_MS,
        parent: QObject | None = None,
    ) -> None:
        super().__init__(parent)
        self.failures, self.deadline_ms = 0, deadline_ms
        self._allowed_ms = deadline_ms  # of the read under way
        self._jobs, self._read, self._every_ms = jobs, read, every_ms
        self._name = name
        self.job: Job | None = None
        self._running = self._again = self._overdue = False
        self._visible = True
        self._took_ms = self._began = 0.0  # milliseconds; monotonic time at which the last read began
        self._next = later(self, 0, self._begin)
        self._deadline = later(self, deadline_ms, self._on_deadline)

    def start(self) -> None:
        if not self._running:
            self._running = True
            self.poke()

    def stop(self) -> None:
        """Read no more; a read under way is cancelled and its outcome ignored."""
        self._running = self._again = False
        self._next.stop()
        self._deadline.stop()
        if self.job is not None:
            self.job.cancel()

    @Slot()
    def poke(self) -> None:
        """Read now, for instance because something was changed; if a read is under way, once more after it."""
        if not self._running:
            return
        if self.job is not None:
            self._again = True
        else:
            self._begin()

    def hurry(self, within_ms: int) -> None:
        """An answer is unlikely: the read under way has at most so long left."""
        if self._deadline.remainingTime() > within_ms:
            self._allowed_ms = round(1000 * (time.monotonic() - self._began)) + within_ms
            self._deadline.start(within_ms)

    def set_visible(self, visible: bool) -> None:
        """Hidden, it reads `HIDDEN_FACTOR` times less often; shown again, at once if the state is old."""
        if visible == self._visible:
            return
        self._visible = visible
        if self.job is None and self._running:
            self._wait()

    def interval_ms(self) -> int:
        """Time from the beginning of a read to that of the next one, as things stand."""
        every = self._every_ms * (1 if self._visible else HIDDEN_FACTOR)
        backed_off = min(every << min(self.failures, 10), LONGEST_MS)
        return max(every, backed_off, round(self._took_ms / _BUSY_SHARE))

    def _wait(self) -> None:
        """The rhythm goes by the beginnings: how long a read took does not delay the next one."""
        since_ms = 1000 * (time.monotonic() - self._began)
        self._next.start(max(0, round(self.interval_ms() - since_ms)))

    @Slot()
    def _begin(self) -> None:
        self._next.stop()
        self._again = self._overdue = False
        self._began = time.monotonic()
        self._allowed_ms = self.deadline_ms
        self._deadline.start(self.deadline_ms)
        self.job = Job(self._name, quiet=True)
        self._jobs.submit(self, self.job, self._read, self._on_state, self._on_error, self._on_stopped)

    def _end(self) -> bool:
        """A read ended; True if somebody still wants to know."""
        self._deadline.stop()
        self._took_ms = 1000 * (time.monotonic() - self._began)
        self.job = None
        return self._running

    def _plan_next(self) -> None:
        if self._running and self.job is None:
            if self._again:
                self._begin()
            else:
                self._wait()

    def _on_state(self, state: object) -> None:
        if self._end():
            self.failures = 0
            self.state.emit(state)
            self._plan_next()

    def _on_error(self, error: Exception) -> None:
        if self._end():
            self._fail(error)
            self._plan_next()

    def _on_stopped(self) -> None:
        if self._end():
            self._plan_next()

    def _fail(self, error: Exception) -> None:
        if self._overdue:  # told already
            return
        self.failures += 1
        self.lost.emit(error)

    @Slot()
    def _on_deadline(self) -> None:
        if self.job is None:
            return
        self._fail(self._no_answer())
        self._overdue = True
        self.job.cancel()

    def _no_answer(self) -> NasError:
        waited = duration(self._allowed_ms / 1000)
        return ServiceDown(
            _("No answer within {time}").format(time=waited),
            hint=_("It is read again as soon as the cluster answers."),
        )
