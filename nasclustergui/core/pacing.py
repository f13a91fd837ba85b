"""Keep a long computation in a worker thread from slowing down the window."""

import time

from nasclustergui.core.job import Job

SLICE_SECONDS = 0.001


class Pacer:
    """Alternates short slices of work and sleep.

    Python hands over the global interpreter lock only every 5 ms, and the GUI thread needs it again for each of the
    hundreds of callbacks in one repaint. A thread that computes without pause therefore freezes the window.
    """

    def __init__(self, job: Job) -> None:
        self._job = job
        self._slice_end = time.perf_counter() + SLICE_SECONDS

    def pause_if_due(self) -> None:
        """Call this between small units of work. Raises Cancelled."""
        if time.perf_counter() >= self._slice_end:
            time.sleep(SLICE_SECONDS)
            self._job.raise_if_cancelled()
            self._slice_end = time.perf_counter() + SLICE_SECONDS
