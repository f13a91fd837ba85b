"""Run pytest in a process forked from one that has already imported the application, saving 2 s per lab.

The unit and GUI tests and each lab's first CLI call still start from scratch, so import order bugs are still found.
"""

import atexit
import multiprocessing
import os
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path


class ForkedPytest:
    """Behaves like a `subprocess.Popen` in its own session. `printed` is its output file, or None to inherit ours."""

    def __init__(
        self, words: Sequence[str], folder: Path, environment: Mapping[str, str], printed: Path | None
    ) -> None:
        context = multiprocessing.get_context("forkserver")
        context.set_forkserver_preload(["tests.tools.preloaded"])
        begun = context.Event()
        self._process = context.Process(target=_pytest, args=(words, folder, environment, printed, begun.set))
        self._process.start()
        while self._process.is_alive() and not begun.wait(0.1):
            pass
        self.pid = self._process.pid

    @property
    def returncode(self) -> int | None:
        return self._process.exitcode

    def poll(self) -> int | None:
        return self.returncode

    def wait(self, timeout: float | None = None) -> None:
        self._process.join(timeout)
        if self._process.is_alive():
            raise subprocess.TimeoutExpired("pytest", timeout)


def _pytest(words, folder, environment, printed, begun) -> None:
    import pytest

    os.setsid()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    begun()
    if printed is not None:
        with printed.open("wb") as file:
            os.dup2(file.fileno(), 1)
            os.dup2(file.fileno(), 2)
    os.chdir(folder)
    os.environ.clear()
    os.environ.update(environment)
    sys.dont_write_bytecode = False
    status = pytest.main(list(words))
    atexit._run_exitfuncs()  # multiprocessing exits without running them
    sys.exit(int(status))
