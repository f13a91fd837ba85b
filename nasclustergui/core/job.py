"""The handle through which a running operation reports progress and is cancelled."""

import itertools
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping
from enum import StrEnum
from typing import NamedTuple

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.side_effects import SideEffects

_job_numbers = itertools.count(1)
OUTPUT_LINES = 2000


class JobState(StrEnum):
    WAITING = "waiting"
    RUNNING = "running"
    DONE = "done"
    FAILED = "failed"
    CANCELLED = "cancelled"


class NodeProgress(NamedTuple):
    """How many of its parallel steps a node has done. `title` names the step that it runs or ran last."""

    title: str
    done: int
    total: int
    failed: bool = False


class Job:
    """The progress and cancellation state of one operation.

    The worker thread writes it and the GUI thread polls it ten times a second, so reporting progress is a plain
    assignment and cannot flood the event loop.

    Attributes:
        number: Unique within this process.
        locked_resources: The resource paths that it changes. Jobs with overlapping paths run one after another.
        started_by: The user who started it.
        unlisted: True for background polling, which is not shown in the job list.
        is_poll: True for a reading that is repeated while a cluster is watched. sudo does not log each of its commands.
        activity_text: The current activity.
        step_number: The current step, or 0 if unknown.
        step_count: The number of steps, or 0 if unknown.
        progress: From 0 to 1, or None if unknown.
        node_progress: The progress of each node while steps run in parallel. It is replaced, never modified.
        seconds_left_range: An estimate as (low, likely, high), or None.
        cancel_effect_text: A sentence on what cancelling leaves behind, shown when asking for confirmation.
        result: What the task returned.
        error: What the task raised.
        waiting_for_text: A description of the earlier job or the cluster lock that it is waiting for.
        notices: Notices for the user that are not errors. They are also part of the output.
        result_text: For a job that checks or measures something, the result as text.
        result_data: The same result for scripts, with stable keys.
        side_effects: For a plan whose steps are done, what has become worse meanwhile.
    """

    def __init__(
        self,
        title: str,
        locked_resources: tuple[str, ...] = (),
        *,
        started_by: str = "",
        unlisted: bool = False,
        is_poll: bool = False,
        icon: str = "list-checks",
    ) -> None:
        self.number = next(_job_numbers)
        self.title = title
        self.locked_resources = locked_resources
        self.started_by = started_by
        self.unlisted = unlisted
        self.is_poll = is_poll
        self.icon = icon
        self.state = JobState.WAITING
        self.created_at = time.time()
        self.started_at: float | None = None
        self.ended_at: float | None = None
        self.activity_text = ""
        self.step_number = self.step_count = 0
        self.progress: float | None = None
        self.node_progress: Mapping[str, NodeProgress] = {}
        self.seconds_left_range: tuple[float, float, float] | None = None
        self.waiting_for_text = ""
        self.cancel_effect_text = ""
        self.error: BaseException | None = None
        self.result: object = None
        self.notices: list[str] = []
        self.result_text = ""
        self.result_data: dict[str, object] = {}
        self.side_effects = SideEffects()
        self._stop = threading.Event()
        self._cancel_callbacks: list[Callable[[], None]] = []
        self._callbacks_lock = threading.Lock()
        self._output: deque[tuple[float, str, str]] = deque(maxlen=OUTPUT_LINES)

    def report_progress(self, step: str, progress: float | None = None) -> None:
        """Set the current activity and its progress (0 to 1, or None if unknown)."""
        self.activity_text = step
        self.progress = progress

    def write_output(self, node: str, line: str) -> None:
        """Add a line to the output. `node` is where it comes from, or "" for this workstation."""
        self._output.append((time.time(), node, line))

    def add_notice(self, text: str) -> None:
        """Add a notice for the user, unless it was already added."""
        if text not in self.notices:
            self.notices.append(text)
            self.write_output("", text)

    def set_result_summary(self, text: str, facts: dict[str, object]) -> None:
        self.result_text = text
        self.result_data = facts
        self.write_output("", text)

    @property
    def elapsed(self) -> float:
        """The seconds that the job has been running or, if it has not started, waiting."""
        return max(0.0, (self.ended_at or time.time()) - (self.started_at or self.created_at))

    @property
    def output(self) -> tuple[tuple[float, str, str], ...]:
        """The last `OUTPUT_LINES` lines as (Unix time, node, line), oldest first."""
        while True:
            try:
                return tuple(self._output)
            except RuntimeError:  # A worker appended during the copy.
                continue

    def cancel(self) -> None:
        """Request cancellation and wake any blocking calls. Does not wait."""
        self._stop.set()
        with self._callbacks_lock:
            callbacks = tuple(self._cancel_callbacks)
        for callback in callbacks:
            callback()

    @property
    def cancelled(self) -> bool:
        return self._stop.is_set()

    def raise_if_cancelled(self) -> None:
        """Raise Cancelled if the job has been cancelled."""
        if self._stop.is_set():
            raise Cancelled

    def sleep(self, seconds: float) -> None:
        """Sleep, but raise Cancelled as soon as the job is cancelled."""
        if self._stop.wait(seconds):
            raise Cancelled

    def on_cancel(self, callback: Callable[[], None]) -> Callable[[], None]:
        """Register a non-blocking callback that runs in the cancelling thread.

        Return a function that unregisters it.
        """
        with self._callbacks_lock:
            self._cancel_callbacks.append(callback)
        if self._stop.is_set():
            callback()

        def unregister() -> None:
            with self._callbacks_lock:
                if callback in self._cancel_callbacks:
                    self._cancel_callbacks.remove(callback)

        return unregister
