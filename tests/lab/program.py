"""Run the application's command line on the workstation through a fork server.

Importing the application takes more CPU time than most commands, and a test module runs a dozen of them. Only the first
call starts a new interpreter. Later calls are forked from a process that has preloaded what earlier calls needed.
"""

import gc
import json
import os
import select
import signal
import socket
import subprocess
import sys
import threading
import traceback
import weakref
from collections.abc import Sequence
from contextlib import suppress
from importlib import import_module
from tempfile import TemporaryFile
from typing import NoReturn

from tests.lab.inside import hub_command
from tests.lab.paths import LabError, LabPaths
from tests.lab.shell import Completed, run

PROGRAM = (sys.executable, "-m", "nasclustergui")
MAX_REQUEST_BYTES = 1 << 17  # maximum size of a request


class Program:
    """Runs the command line, each call in its own process. Thread-safe."""

    def __init__(self, paths: LabPaths) -> None:
        self._paths = paths
        self._lock = threading.Lock()
        self._calls = 0
        self._parent: socket.socket | None = None

    def run(self, words: Sequence[str], timeout: float) -> Completed:
        """Run the command line and return its result, whatever the exit status. Raises LabError on timeout."""
        with self._lock:
            self._calls += 1
            parent = self._connect() if self._calls > 1 else None
        if parent is None:
            return run(*hub_command(self._paths, (*PROGRAM, *words)), check=False, timeout=timeout)
        request = json.dumps({"words": words, "environment": dict(os.environ), "folder": os.getcwd()}).encode()
        read, write = os.pipe()
        with TemporaryFile("w+", errors="replace") as out, TemporaryFile("w+", errors="replace") as err:
            with open(read, "rb") as status_pipe:
                socket.send_fds(parent, [request], [out.fileno(), err.fileno(), write])
                os.close(write)
                pid = int(status_pipe.readline())
                if not select.select([status_pipe], [], [], timeout)[0]:
                    os.kill(pid, signal.SIGKILL)
                    raise LabError(f"no answer within {timeout:g} s from: nasclustergui {' '.join(words)}")
                status = int(status_pipe.read())
            out.seek(0)
            err.seek(0)
            return Completed((*PROGRAM, *words), status, out.read(), err.read())

    def _connect(self) -> socket.socket:
        """Return the connection to the fork server, starting it if needed. It exits with this process or the lab."""
        if self._parent is None:
            self._parent, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
            weakref.finalize(self, self._parent.close)  # In a reference cycle, __del__ may run after the socket's own
            with theirs:
                number = theirs.fileno()
                words = ("setsid", "--fork", sys.executable, "-m", "tests.lab.program", str(number))
                subprocess.run(hub_command(self._paths, words), stdin=subprocess.DEVNULL, pass_fds=[number], check=True)
        return self._parent


def serve(requests: socket.socket) -> None:
    """Fork for each request, and preload the modules that earlier children had to import."""
    imported, import_reports = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    import_module("nasclustergui.remote.ssh.lean_paramiko")  # before anything else imports paramiko
    import_module("nasclustergui.__main__")
    while True:
        ready = select.select([requests, imported], [], [])[0]
        if imported in ready:
            for name in json.loads(imported.recv(MAX_REQUEST_BYTES)):
                with suppress(Exception):  # a module that can't be imported on its own is imported later, when needed
                    import_module(name)
            gc.freeze()
            continue
        request, files, _flags, _address = socket.recv_fds(requests, MAX_REQUEST_BYTES, 3)
        if not request:
            return
        watcher = os.fork()
        if not watcher:
            requests.close()
            _supervise(json.loads(request), files, import_reports)
        for file in files:
            os.close(file)
        with suppress(ChildProcessError):  # reap finished children
            while os.waitpid(-1, os.WNOHANG)[0]:
                pass


def _supervise(request: dict[str, object], files: list[int], import_reports: socket.socket) -> NoReturn:
    """Fork the command, and report its PID when it starts and its exit status when it ends."""
    out, err, status_fd = files
    pid = os.fork()
    if not pid:
        os.close(status_fd)
        os.dup2(out, 1)
        os.dup2(err, 2)
        _run_application(request, import_reports)
    os.write(status_fd, b"%d\n" % pid)
    os.write(status_fd, b"%d" % os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
    os._exit(0)


def _run_application(request: dict[str, object], import_reports: socket.socket) -> NoReturn:
    """Run the application in this process, as `python -m nasclustergui` would."""
    from nasclustergui import __main__ as program

    known = set(sys.modules)
    leave = program.exit_immediately

    def leave_and_tell(status: int) -> NoReturn:
        new = [name for name in sys.modules if name not in known and name.startswith("nasclustergui.")]
        if new:
            import_reports.send(json.dumps(new).encode())
        leave(status)

    try:
        os.chdir(str(request["folder"]))
        os.environ.clear()
        os.environ.update(request["environment"])  # type: ignore[call-overload]
        sys.argv = [str(program.__file__), *request["words"]]  # type: ignore[misc]
        program.exit_immediately = leave_and_tell
        program.main()
    except BaseException:
        traceback.print_exc()
    os._exit(1)


if __name__ == "__main__":
    serve(socket.socket(fileno=int(sys.argv[1])))
