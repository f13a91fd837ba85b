"""Run the programs that read a source, and several tasks at once."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, as_completed, wait
from typing import IO, TypeVar

T = TypeVar("T")
WORKERS = 8  # By default, sshd starts to refuse at ten logins at once.
_running: set[subprocess.Popen[bytes]] = set()


class ToolFailed(Exception):
    def __init__(self, status: int, errors: str) -> None:
        super().__init__(f"{errors.strip()} (exit status {status})")
        self.status = status
        self.errors = errors


def tool_environment() -> dict[str, str]:
    return {**os.environ, "LC_ALL": "C.UTF-8"}


def _memory_file(content: bytes = b"") -> IO[bytes]:
    file = os.fdopen(os.memfd_create("tool"), "w+b")
    file.write(content)
    file.seek(0)
    return file


def tool_lines(argv: list[str], stdin: bytes = b"", environment: dict[str, str] | None = None) -> Iterator[bytes]:
    """Yield a program's output. Raises ToolFailed after the last line."""
    variables = tool_environment() | (environment or {})
    with _memory_file(stdin) as request, _memory_file() as errors:
        with subprocess.Popen(argv, stdin=request, stdout=subprocess.PIPE, stderr=errors, env=variables) as process:
            _running.add(process)
            try:
                yield from process.stdout or ()
                process.wait()
            finally:
                _running.discard(process)
                process.terminate()
        if process.returncode:
            errors.seek(0)
            raise ToolFailed(process.returncode, errors.read().decode(errors="replace"))


def run_in_parallel(task: Callable[[T], None], items: Iterable[T], workers: int = WORKERS) -> None:
    """Take an item only when a worker is free. The first error ends the other workers' programs, and is raised."""
    active: set[Future[None]] = set()
    with ThreadPoolExecutor(workers) as pool:
        try:
            for item in items:
                if len(active) == workers:
                    done, active = wait(active, return_when=FIRST_COMPLETED)
                    for future in done:
                        future.result()
                active.add(pool.submit(task, item))
            for future in as_completed(active):
                future.result()
        finally:
            while wait(active, timeout=0.2).not_done:
                for process in list(_running):
                    process.terminate()
