"""Run a page's queries in worker threads and deliver the results on the GUI thread."""

from __future__ import annotations

from collections.abc import Callable
from typing import Generic, TypeVar

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.errors import NasError, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.ui.jobs.poller import READ_TIMEOUT_MS, Poller
from nasclustergui.ui.jobs.runner import Jobs

T = TypeVar("T")
H = TypeVar("H")


class BackgroundReader(QObject, Generic[H]):
    """Runs background queries for one page. It lives in the GUI thread.

    `H` is the handle that each query receives in its worker thread, usually a subsystem's manager.

    Signals:
        changed: A plan has finished, so earlier results may be out of date.
    """

    changed = Signal()

    def __init__(self, jobs: Jobs | None = None, handle: Callable[[], H] | None = None) -> None:
        """`handle` is called in the worker thread and may block. Without `jobs` and `handle`, every query fails."""
        super().__init__()
        self._jobs = jobs
        self._handle = handle

    @property
    def connected(self) -> bool:
        return self._jobs is not None and self._handle is not None

    @property
    def connection(self) -> tuple[Jobs | None, Callable[[], H] | None]:
        """The arguments that it was created with, for deriving a reader with another handle."""
        return self._jobs, self._handle

    def read(
        self,
        owner: QObject,
        work: Callable[[H, Job], T],
        done: Callable[[T], object],
        failed: Callable[[NasError], object],
    ) -> Job:
        """Run `work` in a worker thread, then call `done` or `failed` in the GUI thread unless `owner` was deleted.

        Returns the job, which can be cancelled. Exceptions other than NasError are bugs and also go to `failed`.
        """
        job = Job("read", quiet=True)
        jobs = self._jobs
        handle = self._handle
        if jobs is None or handle is None:
            failed(ServiceDown(_("There is no connection to the cluster.")))
            return job
        return jobs.submit(owner, job, lambda j: work(handle(), j), done, lambda error: failed(as_nas_error(error)))

    def poller(
        self,
        owner: QObject,
        work: Callable[[H, Job], object],
        interval_ms: int,
        name: str,
        timeout_ms: int = READ_TIMEOUT_MS,
    ) -> Poller | None:
        """Create a poller that repeats `work` once started, or return None if there is no connection."""
        jobs = self._jobs
        handle = self._handle
        if jobs is None or handle is None:
            return None
        read = lambda job: work(handle(), job)  # noqa: E731
        return Poller(jobs, read, interval_ms, name=name, deadline_ms=timeout_ms, parent=owner)
