"""Run the real application in a separate process, to measure how quickly it exits after its window is closed."""

import faulthandler
import runpy
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from PySide6.QtCore import QSocketNotifier, QTimer
from PySide6.QtWidgets import QApplication

from nasclustergui.app import BackgroundLoader
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.window.main_window import MainWindow

MAX_EXIT_SECONDS = 4.0  # seconds from closing the window to the end of the process
EXIT_TIMEOUT = 90.0


class WindowProcess:
    """A context manager for the application's process. Use it inside the lab's network namespace."""

    def __init__(self, profile: Path) -> None:
        command = (sys.executable, "-m", "tests.lab.window_process", str(profile))
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self) -> WindowProcess:
        return self

    def __exit__(self, *_error: object) -> None:
        self._process.kill()
        self._process.communicate()

    def wait_open(self) -> None:
        """Wait until the application has read the cluster."""
        assert self._process.stdout is not None
        assert self._process.stdout.readline() == "open\n"

    def close(self) -> float:
        """Close the window and return the seconds until the process exited, which it must do with status 0."""
        assert self._process.stdin is not None
        started_at = time.monotonic()
        self._process.stdin.write("close\n")
        self._process.stdin.flush()
        status = self._process.wait(EXIT_TIMEOUT)
        elapsed = time.monotonic() - started_at
        assert status == 0
        return elapsed


def _frame() -> MainWindow | None:
    return next((widget for widget in QApplication.topLevelWidgets() if isinstance(widget, MainWindow)), None)


def _is_open() -> bool:
    frame = _frame()
    starter = frame.findChild(BackgroundLoader) if frame is not None else None
    opener = starter.opener if starter is not None else None
    return (
        opener is not None
        and opener.workspace is not None
        and opener.workspace.controller.state.state_of(GLUSTER) is not None
    )


def _print_when(timer: QTimer, is_true: Callable[[], bool], text: str) -> None:
    if is_true():
        timer.stop()
        print(text, flush=True)


def _on_input() -> None:
    frame = _frame()
    if sys.stdin.readline() and frame is not None:
        faulthandler.dump_traceback_later(MAX_EXIT_SECONDS - 1)  # Shows what delays the exit.
        frame.close()


def main() -> None:
    """Run the application with the profile in argv[1]. Print "open" when ready, and close on a line of input."""
    app = QApplication([])
    notifier = QSocketNotifier(sys.stdin.fileno(), QSocketNotifier.Type.Read, app)
    notifier.activated.connect(lambda *_: _on_input())
    timer = QTimer(app)
    timer.timeout.connect(lambda: _print_when(timer, _is_open, "open"))
    timer.start(100)
    sys.argv = ["nasclustergui", "--cluster", sys.argv[1]]
    runpy.run_module("nasclustergui", run_name="__main__")


if __name__ == "__main__":
    main()
