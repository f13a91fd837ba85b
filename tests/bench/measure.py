"""Helpers shared by benchmarks: report lines, CPU time per round and event loop latency."""

import statistics
import time
from collections.abc import Callable
from dataclasses import dataclass, replace

from PySide6.QtCore import QEventLoop, Qt, QTimer
from PySide6.QtWidgets import QApplication


@dataclass(frozen=True)
class Figure:
    """One line of the report.

    Attributes:
        title: What was compared.
        value: The resulting ratio or pair.
        goal: The goal in the same terms, or "".
        met: Whether the goal was met; None if there is no goal or no measurement.
        detail: The absolute numbers behind the value.
    """

    title: str
    value: str
    goal: str = ""
    met: bool | None = None
    detail: str = ""

    def without_goal(self) -> Figure:
        return replace(self, goal="", met=None)

    def line(self) -> str:
        """Format the line for printing."""
        verdict = {True: "met", False: "MISSED", None: ""}[self.met]
        goal = f"goal {self.goal}" if self.goal else ""
        return "  ".join(part for part in (f"{self.title:58}", f"{self.value:24}", f"{goal:34}", verdict) if part) + (
            f"\n{'':6}{self.detail}" if self.detail else ""
        )


def fraction(title: str, ours: float, peer: float, at_most: float, detail: str = "") -> Figure:
    """Report `ours` as a fraction of `peer`. The goal is at most 1/`at_most`."""
    share = peer / ours if ours else float("inf")
    return Figure(title, f"1/{share:.1f}", f"≤ 1/{at_most:g}", ours * at_most <= peer, detail)


def multiple(title: str, ours: float, peer: float, at_most: float, detail: str = "") -> Figure:
    """Report `ours` as a multiple of `peer`."""
    times = ours / peer if peer else float("inf")
    return Figure(title, f"{times:.2f} ×", f"≤ {at_most:g} ×", times <= at_most, detail)


def application() -> QApplication:
    """Return the process's QApplication, with the application's theme."""
    from nasclustergui.ui.theme import style

    app = QApplication.instance()
    if not isinstance(app, QApplication):
        app = QApplication([])
        style.install_style(app)
    return app


def cpu_ms(step: Callable[[], object], rounds: int, warm_up: int = 2) -> float:
    """Return this thread's median CPU time for `step` and the resulting painting, in milliseconds."""
    app = application()
    times = []
    for i in range(rounds + warm_up):
        began = time.thread_time()
        step()
        app.processEvents()
        if i >= warm_up:
            times.append(time.thread_time() - began)
    return 1000 * statistics.median(times)


@dataclass(frozen=True)
class Lateness:
    """How late a 1 ms timer fired, in milliseconds.

    `own` is the process's CPU time during the longest delay. If it is much smaller, the machine was busy with something
    else.
    """

    p50: float
    p99: float
    max: float
    own: float

    def __str__(self) -> str:
        return f"p50 {self.p50:.2f}, p99 {self.p99:.2f}, max {self.max:.1f} ms ({self.own:.1f} ms of it our own CPU)"


def lateness(seconds: float) -> Lateness:
    """Run the event loop for this long and measure its latency."""
    late: list[tuple[float, float]] = []
    last = time.perf_counter()
    last_cpu = time.process_time()

    def tick() -> None:
        nonlocal last, last_cpu
        now = time.perf_counter()
        cpu = time.process_time()
        late.append((max(0.0, 1000 * (now - last) - 1.0), 1000 * (cpu - last_cpu)))
        last = now
        last_cpu = cpu

    probe = QTimer()
    loop = QEventLoop()
    probe.setTimerType(Qt.TimerType.PreciseTimer)
    probe.timeout.connect(tick)
    probe.start(1)
    QTimer.singleShot(round(1000 * seconds), loop.quit)
    loop.exec()
    probe.stop()
    late.sort()
    longest, own = late[-1]
    return Lateness(late[len(late) // 2][0], late[int(len(late) * 0.99)][0], longest, own)
