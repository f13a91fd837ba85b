"""Run test parts, each in its own process and several at once.

A part's output is shown when it ends, or live if it is the only one.
"""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from dataclasses import replace
from pathlib import Path

from tests.tools.forked import ForkedPytest
from tests.tools.history import History
from tests.tools.idle_check import IdleCheck
from tests.tools.parts import LAB_PYTEST, ROOT, Part
from tests.tools.progress import Progress
from tests.tools.results import (
    SKIPPED,
    PartResult,
    count_logged_failures,
    failure_log,
    result_of_exit_status,
    result_of_report,
    tests_with_outcome,
)
from tests.tools.screen import NoScreen, virtual_screen
from tests.tools.time_limit import MIN_PARALLEL, TimeLimit

OUTPUT_LOGS = ROOT / "tests" / "output" / "printed"
TESTS_FAILED = 1  # pytest's exit status if it ran to the end
STOP_TIMEOUT = 60.0  # seconds that a stopped part gets to remove its labs
MAX_CPU_BOUND = 2  # CPU-bound parts that may run in parallel; they use the time that the labs spend waiting
MAX_PARALLEL = 8  # parts that run in parallel while the machine is idle enough
NICENESS = 2  # the nice value of CPU-bound parts; low enough that they still finish before the others
POLL_INTERVAL = 0.1  # seconds
UNLIMITED = TimeLimit()


class RunningPart:
    """A running part. Creating it raises NoScreen if it needs a display and none can be started."""

    def __init__(self, part: Part, *, shown: bool) -> None:
        """With `shown`, its output appears live instead of at the end."""
        self.part = part
        self._started_at = time.monotonic()
        self._is_interrupted = False
        self._failures_before_interruption = 0
        self._stack = ExitStack()
        for folder in (part.report.parent, OUTPUT_LOGS):
            folder.mkdir(parents=True, exist_ok=True)
        part.report.unlink(missing_ok=True)
        failure_log(part.report).unlink(missing_ok=True)
        replace(part, is_retry=True).report.unlink(missing_ok=True)
        with ExitStack() as stack:
            environment = stack.enter_context(virtual_screen()) if part.x11 else _offscreen()
            self._output_log = None if shown else OUTPUT_LOGS / f"{part.report.stem}.txt"
            print(f"── {part.name}" if shown else f"   {part.name} started", flush=True)
            self._process = _start_process(part.argv, _with_byte_code(environment), self._output_log)
            self._stack = stack.pop_all()
            if part.cpu_bound:
                _lower_priority(self._process.pid)

    @property
    def seconds(self) -> float:
        """The time since its start."""
        return time.monotonic() - self._started_at

    @property
    def timed_out(self) -> bool:
        """Whether it has exceeded its time limit."""
        return self.seconds > self.part.limit

    @property
    def is_finished(self) -> bool:
        """Whether it has exited or must be stopped."""
        return self._process.poll() is not None or self.timed_out

    def interrupt(self) -> None:
        """Ask the part to end, once: a second signal would keep its pytest fixtures from removing their labs."""
        if self._process.poll() is None and not self._is_interrupted:
            self._is_interrupted = True
            self._failures_before_interruption = count_logged_failures(self.part.report)
            os.killpg(self._process.pid, signal.SIGINT)

    def stop(self) -> None:
        """Stop the part if it is still running."""
        self.interrupt()
        if self._process.poll() is None:
            try:
                self._process.wait(STOP_TIMEOUT)
            except subprocess.TimeoutExpired:
                os.killpg(self._process.pid, signal.SIGKILL)
                self._process.wait()
        self._stack.close()

    def finish(self) -> PartResult:
        """Print its output and duration, and return its results."""
        part = self.part
        was_interrupted = self._is_interrupted
        timed_out = self._process.poll() is None
        self.stop()
        if self._output_log is not None:
            print(f"── {part.name}", flush=True)
            sys.stdout.buffer.write(self._output_log.read_bytes())
        count = self._result_so_far() if was_interrupted else self._result(timed_out=timed_out)
        for name in clean_up():
            print(f"   Removed the leftover lab {name}.")
        print(f"── {part.name}: {count}, {self.seconds:.0f} s", flush=True)
        return count

    def _result_so_far(self) -> PartResult:
        """The signal itself can make a test fail, for example inside a Qt slot, so the report does not count."""
        print("   Stopped at the end of the time budget.")
        return PartResult(failed=self._failures_before_interruption, is_unfinished=True)

    def _result(self, *, timed_out: bool) -> PartResult:
        part = self.part
        if timed_out:
            print(f"   Timed out after {part.limit:.0f} s.")
        code = 1 if timed_out else self._process.returncode
        count = result_of_report(part.report, code) if part.tests else result_of_exit_status(code)
        lacks_report = bool(part.tests) and not part.report.exists()
        count = replace(count, crashed=timed_out or lacks_report or code not in (0, TESTS_FAILED, SKIPPED))
        if count.crashed and not timed_out:
            print(f"   Ended abnormally, with exit status {code}.")
        return count


def _start_process(
    command: tuple[str, ...], environment: dict[str, str], output_log: Path | None
) -> ForkedPytest | subprocess.Popen:
    if command[: len(LAB_PYTEST)] == LAB_PYTEST and sys.platform == "linux":
        return ForkedPytest(command[command.index("pytest") + 1 :], ROOT, environment, output_log)
    with _interruptible(), output_log.open("wb") if output_log else nullcontext() as out:
        return subprocess.Popen(
            command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=out, stderr=out, start_new_session=True
        )


def _lower_priority(pid: int) -> None:
    """Lower a part's priority, including its autogroup, since Linux divides CPU time among sessions first."""
    with suppress(OSError, AttributeError):  # not available on Windows
        os.setpriority(os.PRIO_PROCESS, pid, NICENESS)
        Path(f"/proc/{pid}/autogroup").write_text(str(NICENESS))


@contextmanager
def _interruptible() -> Iterator[None]:
    """Let child processes receive SIGINT even if this process ignores it, as shell background jobs do."""
    ours = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, ours)


def _offscreen() -> dict[str, str]:
    return {**os.environ, "QT_QPA_PLATFORM": "offscreen"}


def _with_byte_code(environment: dict[str, str]) -> dict[str, str]:
    """Allow writing bytecode. Otherwise pytest would recompile each test file in every part."""
    return {name: value for name, value in environment.items() if name != "PYTHONDONTWRITEBYTECODE"}


def run_all(
    wanted: Sequence[Part], history: History, *, at_once: int = MIN_PARALLEL, limit: TimeLimit = UNLIMITED
) -> dict[str, PartResult]:
    """Run the parts roughly in order, `at_once` at a time and more while the machine is idle.

    Each result is recorded as soon as it is known, and a failing part does not stop the others. A part that the
    limit keeps from starting has no result.
    """
    waiting = list(wanted)
    running: list[RunningPart] = []
    counts: dict[str, PartResult] = {}
    is_idle = IdleCheck()
    is_live = at_once == 1 or len(wanted) == 1
    expected_seconds = {part.name: history.expected_seconds(part) for part in wanted}
    progress = Progress(expected_seconds, limit.deadline)

    def record(part: Part, result: PartResult, seconds: float) -> None:
        counts[part.name] = result
        history.record(part, result, seconds)
        progress.finish(part.name, seconds)
        if _deserves_retry(part, result):
            limit.reserve_retry(seconds)

    try:
        while waiting or running:
            waiting = [part for part in waiting if limit.allows_start(expected_seconds[part.name])]
            part = next_part(waiting, [process.part for process in running])
            if part is not None and (
                len(running) < at_once or (at_once > 1 and len(running) < MAX_PARALLEL and is_idle())
            ):
                waiting.remove(part)
                try:
                    running.append(RunningPart(part, shown=is_live))
                except NoScreen as error:
                    print(f"── {part.name}: {error}", flush=True)
                    record(part, PartResult(failed=1), seconds=0)
                continue
            if not is_live:
                progress.print_if_due({process.part.name: process.seconds for process in running})
            time.sleep(POLL_INTERVAL)
            ending = [process for process in running if process.is_finished]
            if limit.stops_running_parts():
                ending = list(running)
                for process in running:
                    process.interrupt()
            for process in ending:
                running.remove(process)
                record(process.part, process.finish(), process.seconds)
    finally:
        for process in running:
            process.stop()
    return counts


def next_part(waiting: Sequence[Part], running: Sequence[Part]) -> Part | None:
    """Return the first waiting part that may run beside the running ones."""
    is_cpu_saturated = sum(part.cpu_bound for part in running) >= MAX_CPU_BOUND
    taken = {part.exclusive_use for part in running if part.exclusive_use}
    for part in waiting:
        if not (part.cpu_bound and is_cpu_saturated) and part.exclusive_use not in taken:
            return part
    return None


def _deserves_retry(part: Part, result: PartResult) -> bool:
    return part.uses_lab and result.failed > 0 and not result.crashed


def run_with_retry(wanted: Sequence[Part], history: History, *, limit: TimeLimit = UNLIMITED) -> dict[str, PartResult]:
    """Run the parts, then rerun each lab part with failed tests once on its own, as load can cause spurious timeouts.

    A crash is never retried, and neither is any other part: its failure may depend on the order of its tests.
    """
    counts = run_all(wanted, history, at_once=limit.parts_at_once, limit=limit)
    for part in wanted:
        if part.name in counts and _deserves_retry(part, counts[part.name]) and limit.allows_retry():
            print(f"── {part.name} failed and is run again; its first report is kept", flush=True)
            retry = replace(part, is_retry=True)
            second = run_all([retry], history)[part.name]
            failed_at_first = tests_with_outcome(part.report, passed=False)
            flaky = sorted(failed_at_first & tests_with_outcome(retry.report, passed=True))
            if not flaky and not second.failed:  # not a pytest run
                flaky = [part.name]
            counts[part.name] = replace(second, flaky=tuple(flaky))
    return counts


def clean_up() -> list[str]:
    """Remove the labs of test processes that no longer exist."""
    if sys.platform != "linux" or os.geteuid() != 0:
        return []
    from tests.tools.stale_labs import take_down_stale  # the lab modules only import on Linux

    return take_down_stale()
