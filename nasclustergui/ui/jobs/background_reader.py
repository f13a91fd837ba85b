"""Run a page's queries in worker threads and deliver the results on the GUI thread."""

from collections.abc import Callable

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.poller import READ_TIMEOUT_MS, Poller
from nasclustergui.ui.jobs.runner import JobRunner


class BackgroundReader[H](QObject):
    """Runs background queries for one page. It lives in the GUI thread.

    `H` is the handle that each query receives in its worker thread, usually a subsystem's manager.

    Signals:
        invalidated: A plan has finished, so earlier results may be out of date.
    """

    invalidated = Signal()

    def __init__(self, jobs: JobRunner | None = None, handle: Callable[[], H] | None = None) -> None:
        """`handle` is called in the worker thread and may block. Without `jobs` and `handle`, every query fails."""
        super().__init__()
        self._jobs = jobs
        self._get_handle = handle

    @property
    def connected(self) -> bool:
        return self._jobs is not None and self._get_handle is not None

    @property
    def jobs_and_handle_getter(self) -> tuple[JobRunner | None, Callable[[], H] | None]:
        """The arguments that it was created with, for deriving a reader with another handle."""
        return self._jobs, self._get_handle

    def read[T](
        self,
        owner: QObject,
        work: Callable[[H, Job], T],
        on_done: Callable[[T], object],
        on_failed: Callable[[NasError], object],
    ) -> Job:
        """Run `work` in a worker, then call `on_done` or `on_failed` in the GUI thread unless `owner` was deleted.

        Returns the job, which can be cancelled. Exceptions other than NasError are bugs and also go to `on_failed`.
        """
        job = Job("read", unlisted=True)
        jobs = self._jobs
        handle = self._get_handle
        if jobs is None or handle is None:
            on_failed(ServiceDown(_("There is no connection to the cluster.")))
            return job
        return jobs.submit(
            owner, job, lambda j: work(handle(), j), on_done, lambda error: on_failed(as_nas_error(error))
        )

    def create_poller(
        self,
        owner: QObject,
        work: Callable[[H, Job], object],
        interval_ms: int,
        name: str,
        timeout_ms: int = READ_TIMEOUT_MS,
    ) -> Poller | None:
        """Create a poller that repeats `work` once started, or return None if there is no connection."""
        jobs = self._jobs
        handle = self._get_handle
        if jobs is None or handle is None:
            return None
        read = lambda job: work(handle(), job)  # noqa: E731
        return Poller(jobs, read, interval_ms, name=name, deadline_ms=timeout_ms, parent=owner)


class LatestQuery[H]:
    """Runs the queries of one widget through a `BackgroundReader`, and delivers only the answer to the latest."""

    def __init__(self, reader: BackgroundReader[H], owner: QObject) -> None:
        self._reader = reader
        self._owner = owner
        self._job: Job | None = None
        self._number = 0

    def start[T](
        self, work: Callable[[H, Job], T], on_done: Callable[[T], object], on_failed: Callable[[NasError], object]
    ) -> None:
        self.cancel()
        number = self._number
        self._job = self._reader.read(
            self._owner,
            work,
            on_done=lambda result: on_done(result) if number == self._number else None,
            on_failed=lambda error: on_failed(error) if number == self._number else None,
        )

    def cancel(self) -> None:
        """Cancel the running query, and drop an answer that is already on its way."""
        self._number += 1
        if self._job is not None:
            self._job.cancel()
