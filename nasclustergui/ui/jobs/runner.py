"""Run jobs in worker threads and deliver their results on the GUI thread."""

import contextlib
import sys
import threading
import time
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtCore import QObject, Qt, Signal, Slot
from shiboken6 import isValid

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.ui.jobs.workers import WorkerPool
from nasclustergui.ui.timers import repeating_timer

Work = Callable[[Job], Any]
DoneCallback = Callable[[Any], object]
FailedCallback = Callable[[Exception], object]
CancelledCallback = Callable[[], object]

MAX_LISTED_JOBS = 200  # Length of `JobRunner.listed_jobs`
PROGRESS_INTERVAL_MS = 100
_DELIVERY_BUDGET_SECONDS = 0.008  # Seconds spent delivering results before yielding to the event loop
_FINAL_STATES = (JobState.DONE, JobState.FAILED, JobState.CANCELLED)


def is_finished(job: Job) -> bool:
    return job.state in _FINAL_STATES


class _Task:
    """A job with its work function and callbacks."""

    def __init__(
        self,
        owner: QObject,
        job: Job,
        work: Work,
        done: DoneCallback,
        failed: FailedCallback,
        stopped: CancelledCallback,
    ) -> None:
        self.owner = owner
        self.job = job
        self.work = work
        self.done = done
        self.failed = failed
        self.cancelled = stopped
        self.remove_cancel_handler: Callable[[], None] = lambda: None
        self.has_started = False
        self.is_cancellable = True
        self._last_progress: tuple[object, ...] = ()

    def has_progressed(self) -> bool:
        """Return whether the job reported something, or ran for another second, since the last call."""
        job = self.job
        step = job.state, job.activity_text, job.step_number, job.step_count, job.progress, job.seconds_left_range
        before = self._last_progress
        self._last_progress = (*step, job.waiting_for_text, job.cancelled, job.output[-1:], int(job.elapsed))
        return before != self._last_progress

    def run(self) -> None:
        """Run the work in a worker thread and store the outcome in the job. Never raises."""
        job = self.job
        job.started_at = time.time()
        job.state = JobState.RUNNING
        try:
            job.raise_if_cancelled()
            job.result = self.work(job)
            state = JobState.DONE
        except Cancelled:
            state = JobState.CANCELLED
        except BaseException as error:  # Even a library's SystemExit must not end the worker
            job.error = error
            state = JobState.FAILED
            log_bug(error)
        job.ended_at = time.time()
        job.state = state

    def call_back(self) -> None:
        """Call the matching callback in the GUI thread, unless the owner was deleted."""
        if not isValid(self.owner):
            return
        if self.job.state is JobState.DONE:
            self.done(self.job.result)
        elif self.job.state is JobState.CANCELLED:
            self.cancelled()
        elif isinstance(self.job.error, Exception):
            self.failed(self.job.error)
        elif self.job.error is not None:
            self.failed(RuntimeError(repr(self.job.error)))


def _ignore(_outcome: object = None) -> None:
    pass


class JobRunner(QObject):
    """Runs all background work of the application. Call its methods from the GUI thread.

    `work` runs in a worker thread. Callbacks run in the GUI thread, unless their owner has been deleted. The worker
    sets a job's state, times, result and error before any callback runs. An exception in a callback goes to
    `sys.excepthook` and does not affect other jobs.

    A job's `locked_resources` are resource paths such as "gluster/data". Jobs with overlapping paths run
    one after the other.

    Attributes:
        listed_jobs: The jobs shown to the user, newest first. Finished ones are dropped beyond `MAX_LISTED_JOBS`.

    Signals, emitted in the GUI thread and only for listed jobs:
        added: A job was submitted.
        changed: Once a second while a job runs, and up to ten times a second if it reports progress.
        finished: A job has ended and its callbacks have run.
    """

    added = Signal(object)
    changed = Signal(object)
    finished = Signal(object)
    _job_ended = Signal()  # Emitted by workers; the only signal that crosses threads

    def __init__(self, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self.listed_jobs: list[Job] = []
        self._workers = WorkerPool()
        self._queued: list[_Task] = []  # Unfinished tasks whose job has `locked_resources`, in submission order
        self._tasks: dict[Job, _Task] = {}
        self._outcomes: deque[Job] = deque()
        self._signal_pending = threading.Event()  # Set while a `_job_ended` signal is pending
        self._closed = False
        self._cycle = self  # Only the garbage collector may free the runner, since it runs in the GUI thread.
        self._job_ended.connect(self._on_job_ended, Qt.ConnectionType.QueuedConnection)
        self._progress_timer = repeating_timer(self, PROGRESS_INTERVAL_MS, self._emit_progress)

    def submit(
        self,
        owner: QObject,
        job: Job,
        work: Work,
        on_done: DoneCallback = _ignore,
        on_failed: FailedCallback = _ignore,
        on_cancelled: CancelledCallback = _ignore,
    ) -> Job:
        """Run `work(job)` in a worker thread and return the job immediately.

        Args:
            owner: If it is deleted in the meantime, the job continues but no callback is called.
            on_done: Called with the result of `work`.
            on_failed: Called with the exception it raised.
            on_cancelled: Called if the job was cancelled.
        """
        task = _Task(owner=owner, job=job, work=work, done=on_done, failed=on_failed, stopped=on_cancelled)
        if self._closed:
            job.state = JobState.CANCELLED
            return job
        self._tasks[job] = task
        if not job.unlisted:
            self._add_to_list(job)
        if job.locked_resources:
            self._enqueue(task)
        else:
            self._start(task)
        return job

    def submit_unlisted(
        self,
        owner: QObject,
        work: Callable[[], Any],
        on_done: DoneCallback = _ignore,
        on_failed: FailedCallback = _ignore,
        locked_resources: tuple[str, ...] = (),
    ) -> None:
        """Like `submit`, for short work that cannot be cancelled and is not listed."""
        job = self.submit(owner, Job("", locked_resources, unlisted=True), lambda _job: work(), on_done, on_failed)
        if task := self._tasks.get(job):
            task.is_cancellable = False  # Otherwise `close` would skip it if its worker had not woken yet.

    def running(self) -> list[Job]:
        """Return the listed jobs that are waiting or running, newest first."""
        return [job for job in self.listed_jobs if not is_finished(job)]

    def close(self, seconds: float = 1.5) -> bool:
        """Cancel all jobs and wait at most `seconds` for the workers. Return whether all of them ended.

        The default leaves half a second for the rest of the shutdown, so that the process exits within two seconds of
        closing the window. No more callbacks are called. Jobs are cancelled in a separate thread, so that a cancel
        handler that blocks or raises cannot delay the exit.
        """
        self._closed = True
        self._progress_timer.stop()
        deadline = time.monotonic() + seconds
        jobs = [job for job, task in self._tasks.items() if task.is_cancellable and not is_finished(job)]
        canceller = threading.Thread(target=_cancel_all, args=(jobs,), name="cancel", daemon=True)
        canceller.start()
        canceller.join(seconds)
        return self._workers.close(deadline - time.monotonic())

    def _add_to_list(self, job: Job) -> None:
        self.listed_jobs.insert(0, job)
        if len(self.listed_jobs) > MAX_LISTED_JOBS:
            oldest = next((listed for listed in reversed(self.listed_jobs) if is_finished(listed)), None)
            if oldest is not None:
                self.listed_jobs.remove(oldest)
        self._progress_timer.start()
        self.added.emit(job)

    def _enqueue(self, task: _Task) -> None:
        self._queued.append(task)
        self._start_unblocked()
        if not task.has_started:
            task.remove_cancel_handler = task.job.on_cancel(partial(self._post_outcome, task.job))

    def _start_unblocked(self) -> None:
        """Start each task whose resources overlap with no earlier task, running or not. This preserves their order."""
        for position, task in enumerate(self._queued):
            if task.has_started:
                continue
            blockers = (
                earlier.job
                for earlier in self._queued[:position]
                if resources_overlap(earlier.job.locked_resources, task.job.locked_resources)
            )
            first = next(blockers, None)
            if first is None:
                self._start(task)
            else:
                task.job.waiting_for_text = first.title

    def _start(self, task: _Task) -> None:
        task.has_started = True
        task.remove_cancel_handler()
        task.job.waiting_for_text = ""
        self._workers.start(partial(self._run_in_worker, task.job))

    def _run_in_worker(self, job: Job) -> None:
        """Let go of the task before reporting its end, so that the GUI thread frees its owner and callbacks.

        A QObject's destructor takes a lock of Qt and then the GIL. In a worker, it can deadlock with the GUI thread.
        """
        self._tasks[job].run()
        self._post_outcome(job)

    def _post_outcome(self, job: Job) -> None:
        """Report, from any thread, that a job has ended or a waiting job was cancelled."""
        self._outcomes.append(job)
        if not self._closed and not self._signal_pending.is_set():
            self._signal_pending.set()
            with contextlib.suppress(RuntimeError):  # The application has already shut down
                self._job_ended.emit()

    @Slot()
    def _on_job_ended(self) -> None:
        self._signal_pending.clear()  # Clear first, so that anything posted from now on emits the signal again
        deadline = time.monotonic() + _DELIVERY_BUDGET_SECONDS
        while self._outcomes and not self._closed:
            self._finish(self._outcomes.popleft())
            if time.monotonic() > deadline and self._outcomes and not self._signal_pending.is_set():
                self._signal_pending.set()
                self._job_ended.emit()
                return

    def _finish(self, job: Job) -> None:
        task = self._tasks.get(job)
        if task is None:
            return
        if job.locked_resources and not self._dequeue(task):
            return
        del self._tasks[job]
        try:
            task.call_back()
        except Exception:
            sys.excepthook(*sys.exc_info())
        if not job.unlisted:
            self.finished.emit(job)

    def _dequeue(self, task: _Task) -> bool:
        """Remove the task from the queue and start those that waited for it. Return False if it is still running."""
        job = task.job
        if not task.has_started:  # Cancelled while waiting
            job.ended_at = time.time()
            job.state = JobState.CANCELLED
            job.waiting_for_text = ""
        elif not is_finished(job):
            return False
        self._queued.remove(task)
        self._start_unblocked()
        return True

    @Slot()
    def _emit_progress(self) -> None:
        listed = [task for task in self._tasks.values() if not task.job.unlisted]
        if not listed:
            self._progress_timer.stop()
        for task in listed:
            if task.job.state is not JobState.WAITING and task.has_progressed():
                self.changed.emit(task.job)


def _cancel_all(jobs: list[Job]) -> None:
    for job in jobs:
        try:
            job.cancel()
        except Exception as error:  # One failing cancel handler must not keep the other jobs running
            job.write_output("", _("The job could not be cancelled: {error}").format(error=error))
