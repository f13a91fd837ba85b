"""A second administrator: another window in a separate process, controlled through its standard input."""

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from PySide6.QtCore import QSocketNotifier
from PySide6.QtWidgets import QApplication

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.app import App

MARKS = "/var/lib/marks"  # on node1: records the beginning and end of each step
GATE = "/var/lib/gate"  # on node1: prefix of the files that block a gated plan


class SecondWindow:
    """A context manager for the second window's process. Use it inside the lab's network namespace."""

    def __init__(self, profile: Path, user: str) -> None:
        command = (sys.executable, "-m", "tests.lab.second_window", str(profile))
        settings = {**os.environ, "LOGNAME": user}
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=settings)

    def __enter__(self) -> SecondWindow:
        return self

    def __exit__(self, *_error: object) -> None:
        self.process.kill()
        self.process.communicate()

    def send(self, words: str) -> None:
        """Send it a command."""
        assert self.process.stdin is not None
        self.process.stdin.write(words + "\n")
        self.process.stdin.flush()

    def receive(self) -> str:
        """Return its next line of output."""
        assert self.process.stdout is not None
        return self.process.stdout.readline().strip()


def slow_plan(title: str, cluster: str, steps: int, seconds: float, **more: Any) -> Plan:
    """Return a plan whose steps only sleep on node1 and record their beginning and end there."""
    short = title.split()[0]
    script = f"echo {short} begin >> {MARKS}; sleep {seconds}; echo {short} end >> {MARKS}"
    step = Step(f"Take {seconds} s", "node1", Command(("sh", "-c", script), timeout=60.0), "nodes")
    return Plan(title, cluster, (step,) * steps, locked_resources=("test",), **more)


def gated_plan(title: str, cluster: str, gates: int, **more: Any) -> Plan:
    """Return a plan with one step per gate. Step k blocks while the file GATE-k exists on node1."""
    short = title.split()[0]

    def script(k: int) -> str:
        return (
            f"echo {short} begin >> {MARKS}; while [ -e {GATE}-{k} ]; do sleep 0.1; done; echo {short} end >> {MARKS}"
        )

    steps = (
        Step(f"Gate {k}", "node1", Command(("sh", "-c", script(k)), timeout=60.0), "nodes") for k in range(1, gates + 1)
    )
    return Plan(title, cluster, tuple(steps), locked_resources=("test",), **more)


class _ChildWindow:
    """The child process. It prints "open", then accepts "run TITLE|STEPS|SECONDS" and reports the job's progress."""

    def __init__(self, profile: Path) -> None:
        self.app = App(profile)
        self.app.wait_ready()
        self._report("open")
        notifier = QSocketNotifier(sys.stdin.fileno(), QSocketNotifier.Type.Read, self.app.frame)
        notifier.activated.connect(lambda *_: self._on_command())

    def _report(self, text: str) -> None:
        print(text, flush=True)

    def _on_command(self) -> None:
        verb, _blank, rest = sys.stdin.readline().strip().partition(" ")
        if verb == "run":
            title, steps, seconds = rest.split("|")
            plan = slow_plan(title, self.app.session.profile.name, int(steps), float(seconds))
            job = self.app.agree(self.app.workspace.show_plan(plan))
            self._when(lambda: job.step_number > 0 or is_finished(job), lambda: self._report("runs"))
            self._when(lambda: is_finished(job), lambda: self._report(_job_result(job)))
        elif not verb:
            QApplication.quit()

    def _when(self, condition: Callable[[], object], act: Callable[[], None]) -> None:
        """Wait until the condition holds, then run the action."""
        self.app.wait(condition, "the job")
        act()


def _job_result(job: Job) -> str:
    return f"{job.state.value}: {job.error or ''} {' '.join(job.notices)}".strip()


def main() -> None:
    """Open the window with the profile in argv[1]."""
    second = _ChildWindow(Path(sys.argv[1]))
    QApplication.exec()
    second.app.close()


if __name__ == "__main__":
    main()
