"""A pool of daemon threads, so that a stuck task cannot keep the process from exiting."""

import queue
import threading
import time
from collections.abc import Callable

WorkerTask = Callable[[], None]


class WorkerPool:
    """Runs tasks in threads that are created on demand and reused.

    ThreadPoolExecutor is unsuitable because the interpreter joins its threads at exit, so a read that hangs in the
    kernel would keep the process alive.

    Args:
        limit: The maximum number of threads; further tasks wait for a free one.
    """

    def __init__(self, limit: int = 64) -> None:
        self._max_threads = limit
        self._tasks: queue.SimpleQueue[WorkerTask | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._idle_threads = 0
        self._threads: list[threading.Thread] = []

    def start(self, task: WorkerTask) -> None:
        """Schedule `task`, which must not raise."""
        with self._lock:
            if self._idle_threads > 0:
                self._idle_threads -= 1
            elif len(self._threads) < self._max_threads:
                thread = threading.Thread(target=self._run_tasks, name=f"job-{len(self._threads)}", daemon=True)
                self._threads.append(thread)
                thread.start()
            else:
                self._idle_threads -= 1  # Goes negative: the next thread to finish takes this task
        self._tasks.put(task)

    def _run_tasks(self) -> None:
        while (task := self._tasks.get()) is not None:
            task()
            del task  # Release its references while waiting for the next one
            with self._lock:
                self._idle_threads += 1

    def close(self, seconds: float) -> bool:
        """Tell the threads to exit and wait at most `seconds`. Return whether all of them did."""
        deadline = time.monotonic() + seconds
        with self._lock:
            threads = tuple(self._threads)
        for _thread in threads:
            self._tasks.put(None)
        for thread in threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        return not any(thread.is_alive() for thread in threads)
