"""Runs a job in a worker thread and turns Ctrl-C into a cancellation, so that the step is still rolled back."""

import signal
import sys
import threading
from _thread import interrupt_main
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from types import FrameType
from typing import TYPE_CHECKING, Protocol

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import estimate_text, format_percent

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.nodes import SshNodes

POLL_INTERVAL = 0.1  # Seconds between checks for progress and signals.
CANCEL_TIMEOUT = 1.0  # Seconds to wait for a query after Ctrl-C; an unresponsive node could block it for much longer.
IMPORTLIB_PREFIX = "<frozen importlib"  # The file name prefix of Python's import machinery.
INTERRUPT_RETRY_DELAY = 0.02  # Seconds before a Ctrl-C that arrived during an import is delivered again.
_SIGNAL_EXIT_CODES = {signal.SIGINT: Exit.INTERRUPTED, signal.SIGTERM: Exit.TERMINATED}


class Interrupted(Exception):
    """The job was cancelled by a signal."""

    def __init__(self, code: Exit) -> None:
        super().__init__(code)
        self.exit_code = code


def run_job[T](job: Job, task: Callable[[Job], T], *, read_only: bool = False) -> T:
    """Run the task in a worker thread, wait for it, and return its result or re-raise its error.

    The first Ctrl-C or SIGTERM cancels the job and waits for it to end, including any rollback; the second exits
    immediately. Raises Interrupted if a signal ended the job.

    A read-only or quiet job has nothing to roll back, so the wait is limited to `CANCEL_TIMEOUT`. Its result is
    discarded, so that a change based on it cannot start after Ctrl-C.
    """
    read_only = read_only or job.unlisted
    thread = _Worker(job, task)
    progress = ProgressPrinter(job)
    with _collect_signals() as signals:
        thread.start()
        while not thread.ended.wait(POLL_INTERVAL):
            progress.show()
            if signals and not job.cancelled:
                print_stderr(_("Cancelling…"))
                job.cancel()
                if read_only:
                    thread.ended.wait(CANCEL_TIMEOUT)
                    break
            if len(signals) > 1:
                print_stderr(_("Interrupted before completion. Check the state of the cluster before you continue."))
                raise Interrupted(_SIGNAL_EXIT_CODES[signals[0]])
        progress.show()
        progress.clear()
    if signals and (read_only or isinstance(thread.error, Cancelled)):
        if not job.cancelled:  # It ended before the loop above saw the signal.
            print_stderr(_("Cancelled."))
        raise Interrupted(_SIGNAL_EXIT_CODES[signals[0]]) from thread.error
    if thread.error is not None:
        raise thread.error
    return thread.result  # type: ignore[return-value]  # Always set if there is no error.


class ConnectedSession(Protocol):
    """The part of an open cluster that is needed to run a query."""

    nodes: SshNodes


def run_query[T](session: ConnectedSession, title: str, task: Callable[[Job], T]) -> T:
    """Connect to the nodes and run a read-only task with `run_job`."""
    session.nodes.connect_all()
    return run_without_progress(title, task)


def run_without_progress[T](title: str, task: Callable[[Job], T]) -> T:
    """Run a task with `run_job`, without printing its progress."""
    return run_job(Job(title, unlisted=True), task)


class _Worker(threading.Thread):
    def __init__(self, job: Job, task: Callable[[Job], object]) -> None:
        super().__init__(daemon=True, name="work")
        self._job = job
        self._task = task
        self.ended = threading.Event()
        self.result: object = None
        self.error: BaseException | None = None

    def run(self) -> None:
        try:
            self.result = self._task(self._job)
        except BaseException as error:  # Re-raised in the main thread.
            self.error = error
        finally:
            self.ended.set()


class ProgressPrinter:
    """Prints a job's steps to standard error and, on a terminal, a progress line that updates in place."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._step = ""
        self._node_steps: dict[str, str] = {}
        self._remarks_printed = 0
        self._updates_in_place = sys.stderr.isatty() and not job.unlisted
        self._progress_line = ""

    def show(self) -> None:
        job = self._job
        if job.unlisted:
            return
        self._show_remarks()
        if not job.activity_text:
            return
        if job.activity_text != self._step:
            self.clear()
            self._step = job.activity_text
            if job.step_count:
                text = _("Step {number} of {count}: {title}")
                print_stderr(text.format(number=job.step_number, count=job.step_count, title=job.activity_text))
            else:
                print_stderr(job.activity_text)
        self._show_node_progress()
        if self._updates_in_place:
            parts = [format_percent(job.progress * 100)] if job.progress is not None else []
            parts += [estimate_text(*job.seconds_left_range)] if job.seconds_left_range else []
            self._write(" · ".join(parts))

    def _show_node_progress(self) -> None:
        for node, progress in self._job.node_progress.items():
            if self._node_steps.get(node) != progress.title:
                self._node_steps[node] = progress.title
                self.clear()
                number = min(progress.done + 1, progress.total)
                print_stderr(f"  {node or _('this workstation')} [{number}/{progress.total}] {progress.title}")

    def _show_remarks(self) -> None:
        for remark in self._job.notices[self._remarks_printed :]:
            self.clear()
            print_stderr(remark)
            self._remarks_printed += 1

    def clear(self) -> None:
        self._write("")

    def _write(self, text: str) -> None:
        if self._updates_in_place and text != self._progress_line:
            sys.stderr.write("\r" + text.ljust(len(self._progress_line)) + ("\r" if not text else ""))
            sys.stderr.flush()
            self._progress_line = text


@contextmanager
def _collect_signals() -> Iterator[list[signal.Signals]]:
    """Collect SIGINT and SIGTERM in a list instead of raising an exception at an arbitrary point. Main thread only."""
    received: list[signal.Signals] = []
    if threading.current_thread() is not threading.main_thread():
        yield received
        return

    def on_signal(number: int, frame: FrameType | None) -> None:
        received.append(signal.Signals(number))

    previous = {number: signal.signal(number, on_signal) for number in _SIGNAL_EXIT_CODES}
    try:
        yield received
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)


def _interrupt() -> None:
    """Simulate Ctrl-C from another thread. Except on Windows, only a real signal wakes the main thread."""
    if sys.platform == "win32":
        interrupt_main()
    else:
        signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)


@contextmanager
def defer_interrupts_during_imports() -> Iterator[None]:
    """Delay Ctrl-C until the current import has finished.

    An interrupt during an import can leave the import lock held. Other importing threads would then hang forever, and
    the Ctrl-C would be lost.
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return

    def on_signal(_number: int, frame: FrameType | None) -> None:
        while frame is not None:
            if frame.f_code.co_filename.startswith(IMPORTLIB_PREFIX):
                threading.Timer(INTERRUPT_RETRY_DELAY, _interrupt).start()
                return
            frame = frame.f_back
        raise KeyboardInterrupt

    previous = signal.signal(signal.SIGINT, on_signal)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, previous)
