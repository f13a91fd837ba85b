"""Run queries in parallel, in daemon threads that do not delay the application's exit."""

import threading
from collections.abc import Callable, Iterable, Mapping
from contextvars import copy_context

from nasclustergui.core.errors import Cancelled, NasError


def gather_results_or_errors[K, T](tasks: Mapping[K, Callable[[], T]]) -> dict[K, T | NasError]:
    """Run all tasks in parallel and return each one's result, or the NasError it raised.

    Every task must end on its own, which the timeout of its command ensures. Raises Cancelled if a task was cancelled.
    Any other exception is a bug in the task and is re-raised.
    """
    results: dict[K, T | NasError] = {}
    unexpected: list[BaseException] = []

    def run_task(key: K, task: Callable[[], T]) -> None:
        try:
            results[key] = task()
        except NasError as error:
            results[key] = error
        except Exception as error:  # re-raised in the calling thread
            unexpected.append(error)

    threads = [
        threading.Thread(target=copy_context().run, args=(run_task, *item), daemon=True, name="gluster-query")
        for item in tasks.items()
    ]
    for thread in threads[1:]:
        thread.start()
    if threads:
        run_task(*next(iter(tasks.items())))  # run the first task in this thread; it is often the only one
    for thread in threads[1:]:
        thread.join()
    if unexpected:
        raise next((error for error in unexpected if not isinstance(error, Cancelled)), unexpected[0])
    return {key: results[key] for key in tasks}


def group_by_key[K, T](pairs: Iterable[tuple[K, T]]) -> dict[K, list[T]]:
    """Group the values by key, keeping their order."""
    groups: dict[K, list[T]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return groups
