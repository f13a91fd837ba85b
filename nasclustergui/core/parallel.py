"""Runs tasks concurrently in daemon threads. Cancellation applies to all of them and does not wait."""

import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import copy_context
from typing import Any, NoReturn

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.threads import wake_on_cancel


class _Outcomes(dict[str, Any]):
    def __init__(self, results: Mapping[str, Any]) -> None:
        super().__init__({name: result for name, result in results.items() if not isinstance(result, Cancelled)})
        self._cancelled = results.keys() - self.keys()

    def __missing__(self, name: str) -> NoReturn:
        raise Cancelled if name in self._cancelled else KeyError(name)


def gather_outcomes[T](tasks: Mapping[str, Callable[[Job], T]], job: Job | None = None) -> dict[str, T | NasError]:
    """Run each task in its own thread and return the results and NasErrors by name, in the order given.

    Each task receives a job that is cancelled along with `job`. In that case Cancelled is raised immediately and the
    threads finish on their own. A task that raises Cancelled by itself is left out of the result, and looking it up
    raises Cancelled. Any other exception that is not a NasError is re-raised.
    """
    inner = Job("gather", unlisted=True, is_poll=job is not None and job.is_poll)
    results: dict[str, Any] = {}
    changed = threading.Condition()

    def run_task(name: str, task: Callable[[Job], T]) -> None:
        result: T | Exception
        try:
            result = task(inner)
        except Exception as error:
            result = error
        with changed:
            results[name] = result
            changed.notify_all()

    def stop() -> None:
        inner.cancel()
        with changed:
            changed.notify_all()

    with wake_on_cancel(job, stop):
        for name, task in tasks.items():
            threading.Thread(
                target=copy_context().run, args=(run_task, name, task), name=f"gather {name}", daemon=True
            ).start()
        with changed:
            changed.wait_for(lambda: len(results) == len(tasks) or inner.cancelled)
    if job is not None:
        job.raise_if_cancelled()
    for result in results.values():
        if isinstance(result, Exception) and not isinstance(result, NasError | Cancelled):
            raise result
    return _Outcomes({name: results[name] for name in tasks})


def gather_or_raise[T](tasks: Mapping[str, Callable[[Job], T]], job: Job | None = None) -> dict[str, T]:
    """Like `gather_outcomes`, but raise the first NasError or Cancelled once all tasks have ended."""
    results = {}
    outcomes = gather_outcomes(tasks, job)
    for name in tasks:
        result = outcomes[name]
        if isinstance(result, NasError):
            raise result
        results[name] = result
    return results


@contextmanager
def time_limited_job(job: Job, seconds: float) -> Iterator[Job]:
    """Yield a job that is cancelled along with `job`, or after so many seconds."""
    limited = Job(job.title, unlisted=True, is_poll=job.is_poll)
    timer = threading.Timer(seconds, limited.cancel)
    timer.daemon = True
    timer.start()
    try:
        with wake_on_cancel(job, limited.cancel):
            yield limited
    finally:
        timer.cancel()
