"""Runs an ssh_config ProxyCommand: a local program whose input and output carry the SSH connection."""

import atexit
import os
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress

from nasclustergui.local.processes import signal_group

CHUNK_BYTES = 1 << 16
STDERR_KEPT = 2000  # Bytes of stderr that are kept.
EXIT_TIMEOUT = 0.3  # Seconds for it to exit after its connection is closed. `ssh -W` does; `nc` may not.
HANGUP_TIMEOUT = 1.0  # Seconds for it to exit after SIGHUP.

_running: set[ProxyCommand] = set()


class ProxyCommand(socket.socket):
    """Our end of a socket pair whose other end belongs to the program. Raises OSError if that cannot be started.

    The program is stopped when this socket is closed or the application exits.

    Args:
        line: The command from ssh_config, with its tokens (%h, %p) expanded.
        piped: Use pipes and relay the data. Required on Windows, where a socket cannot be standard input.
    """

    def __init__(self, line: str, piped: bool = sys.platform == "win32") -> None:
        local_end, relay_end = socket.socketpair()
        super().__init__(local_end.family, local_end.type, local_end.proto, local_end.detach())
        self._stderr = b""
        self._hung_up = False
        try:
            self._process = _start(line, subprocess.PIPE if piped else relay_end.fileno())
        except BaseException:
            super().close()
            relay_end.close()
            raise
        _running.add(self)
        self._stderr_reader = threading.Thread(target=self._read_stderr, name="proxy-command", daemon=True)
        self._stderr_reader.start()
        if piped:
            for relay in (_relay_input, _relay_output):
                threading.Thread(target=relay, args=(relay_end, self._process), daemon=True).start()
        else:
            relay_end.close()

    def getpeername(self) -> tuple[str, int]:
        """Return a placeholder, since the real peer is unknown."""
        return "", 0

    def _read_stderr(self) -> None:
        """Keep the end of the program's stderr for error reports, then reap it."""
        assert self._process.stderr is not None
        with self._process.stderr as stream:
            while data := stream.read(CHUNK_BYTES):
                self._stderr = (self._stderr + data)[-STDERR_KEPT:]
        self._process.wait()
        _running.discard(self)

    def failure(self) -> tuple[int, str] | None:
        """Return the exit status and stderr if the program failed.

        Return None if it is still running, was stopped by the application, or exited silently.
        """
        self._stderr_reader.join(EXIT_TIMEOUT)
        status = self._process.poll()
        stderr = self._stderr.decode("utf-8", "replace").strip()
        return None if status is None or self._hung_up or not (status or stderr) else (status, stderr)

    def close(self) -> None:
        """Close the connection and give the program a moment to exit, without waiting for it."""
        if self.fileno() < 0:
            return
        super().close()
        with suppress(RuntimeError):  # The interpreter is shutting down; `_stop_all` stops the program.
            threading.Thread(target=self._stop, daemon=True).start()

    def _stop(self) -> None:
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(EXIT_TIMEOUT)
            return
        self.hang_up()
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(HANGUP_TIMEOUT)
            return
        self.kill()

    def hang_up(self) -> None:
        """Send SIGHUP to the program, as ssh does, and to its children."""
        self._signal("SIGHUP")

    def kill(self) -> None:
        self._signal("SIGKILL")
        with suppress(subprocess.TimeoutExpired):  # It is stuck in the kernel.
            self._process.wait(HANGUP_TIMEOUT)

    def _signal(self, name: str) -> None:
        if self._process.poll() is None:
            self._hung_up = True
            signal_group(self._process, name)


def _start(line: str, channel: int) -> subprocess.Popen[bytes]:
    """Start the user's command as ssh does (ssh_config(5), ProxyCommand), which involves a shell.

    It gets its own session, so that it does not receive Ctrl-C and cannot hang on a terminal prompt while we run in the
    background.
    """
    windows = sys.platform == "win32"  # OpenSSH for Windows does not use a shell.
    return subprocess.Popen(
        line if windows else [os.environ.get("SHELL") or "/bin/sh", "-c", f"exec {line}"],
        bufsize=0,
        stdin=channel,
        stdout=channel,
        stderr=subprocess.PIPE,
        start_new_session=not windows,
        creationflags=getattr(subprocess, "CREATE_NO_WINDOW", 0),
    )


def _relay_input(relay_end: socket.socket, process: subprocess.Popen[bytes]) -> None:
    assert process.stdin is not None
    with suppress(OSError), process.stdin as stream:
        while data := relay_end.recv(CHUNK_BYTES):
            while data:
                data = data[stream.write(data) :]


def _relay_output(relay_end: socket.socket, process: subprocess.Popen[bytes]) -> None:
    assert process.stdout is not None
    with suppress(OSError), process.stdout as stream:
        while data := stream.read(CHUNK_BYTES):
            relay_end.sendall(data)
    with suppress(OSError):
        relay_end.shutdown(socket.SHUT_RDWR)  # Also wakes the other relay thread.
    relay_end.close()


@atexit.register
def _stop_all() -> None:
    """At exit, send SIGHUP to all programs and kill those that do not exit soon."""
    commands = tuple(_running)
    for command in commands:
        command.hang_up()
    end = time.monotonic() + HANGUP_TIMEOUT
    while time.monotonic() < end and any(command in _running for command in commands):
        time.sleep(0.01)
    for command in commands:
        command.kill()
