"""The time from closing the application to process exit while jobs are stuck."""

import subprocess
import sys
import time
from collections.abc import Iterator

from tests.bench.measure import Figure

ROUNDS = 5
STUCK = 20
EXIT_TIMEOUT = 60
TINY = {"ROUNDS": 1, "STUCK": 2}


def child(stuck: int) -> None:
    """In the child process, start jobs that ignore cancellation, then close and exit."""
    import os
    import threading

    from PySide6.QtCore import QCoreApplication, QTimer

    from nasclustergui.core.job import Job
    from nasclustergui.ui.jobs.runner import JobRunner

    app = QCoreApplication([])
    jobs = JobRunner(app)
    never = threading.Event()
    nobody = os.pipe()[0]

    def leave() -> None:
        print("closing", flush=True)
        jobs.close()
        app.quit()

    for i in range(stuck):
        jobs.submit(app, Job(f"stuck {i}"), lambda job, i=i: never.wait() if i % 2 else os.read(nobody, 1))
    QTimer.singleShot(100, leave)
    app.exec()


def run() -> Iterator[Figure]:
    """Measure the slowest of several exits."""
    slowest = 0.0
    script = f"from tests.bench.bench_exit import child; child({STUCK})"
    for _ in range(ROUNDS):
        process = subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE, text=True)
        assert process.stdout is not None
        process.stdout.readline()
        began = time.perf_counter()
        try:
            code = process.wait(EXIT_TIMEOUT)
        except subprocess.TimeoutExpired:
            process.kill()
            code = process.wait()
        slowest = max(slowest, time.perf_counter() - began)
        process.stdout.close()
        if code:
            raise RuntimeError(f"the process ended with status {code}")
    yield Figure(f"exit with {STUCK} stuck jobs", f"{slowest:.2f} s", "≤ 2 s", slowest <= 2.0)
