"""Socket-like tunnels through a node's SSH connection, for use with `http.client`.

All waits use the thread's `current_deadline`, so a timeout or a cancelled job ends them immediately.
"""

import io
import threading
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.threads import Deadline
from nasclustergui.remote.ssh.sessions import connection_lost_error

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.node import SshNode
    from nasclustergui.remote.ssh.transport import SshChannel

CHUNK_BYTES = 1 << 16
# Runs "$@" with an input that stays open after the request, since a server may take its end for a client that has left.
_HOLD_INPUT_OPEN = (
    'sh -c \'echo $$; cat; exec sleep 600\' | { read -r holder; "$@"; status=$?; kill -KILL "$holder"; exit $status; }'
)

current_deadline: ContextVar[Deadline] = ContextVar("current_deadline")  # The deadline of this thread's request.


@contextmanager
def request_deadline(timeout_seconds: float | None, job: Job | None) -> Iterator[None]:
    """Set the deadline for this thread's requests in the block; None means no limit.

    Raises DeadlineExceeded or Cancelled.
    """
    with Deadline(timeout_seconds, job) as deadline:
        token = current_deadline.set(deadline)
        try:
            yield
        finally:
            current_deadline.reset(token)


class Tunnel(ABC):
    """A socket-like connection to a service on a node. `idle` says whether it can take another request."""

    _ref_count = 1  # Like a socket, it stays open until its last file object is closed too.

    @property
    def idle(self) -> bool:
        return False

    @abstractmethod
    def sendall(self, data: bytes) -> None: ...

    @abstractmethod
    def receive(self, max_bytes: int) -> bytes:
        """Wait for data, or return b"" at the end of the stream."""

    @abstractmethod
    def close_underlying(self) -> None: ...

    def makefile(self, *_args: object) -> io.BufferedReader:
        self._ref_count += 1
        return io.BufferedReader(_TunnelReader(self), CHUNK_BYTES)

    def settimeout(self, _seconds: float | None) -> None:  # noqa: B027
        """Do nothing: the current deadline applies."""

    def close(self) -> None:
        self._ref_count -= 1
        if not self._ref_count:
            self.close_underlying()


class _TunnelReader(io.RawIOBase):
    def __init__(self, tunnel: Tunnel) -> None:
        self._tunnel = tunnel

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: memoryview) -> int:  # type: ignore[override]
        data = self._tunnel.receive(len(buffer))
        buffer[: len(data)] = data
        return len(data)

    def close(self) -> None:
        if not self.closed:
            super().close()
            self._tunnel.close()


class ForwardedTunnel(Tunnel):
    """A tunnel that sshd forwards directly to the service."""

    def __init__(self, channel: SshChannel) -> None:
        self._channel = channel
        channel.settimeout(0.0)

    @property
    def idle(self) -> bool:
        return not (self._channel.closed or self._channel.eof_received or self._channel.recv_ready())

    def sendall(self, data: bytes) -> None:
        deadline = current_deadline.get()
        remaining = memoryview(data)
        self._channel.set_wakeup_event(deadline.wakeup)
        while remaining:
            deadline.wait_until(self._channel.send_ready)
            remaining = remaining[self._channel.send(bytes(remaining[:CHUNK_BYTES])) :]

    def receive(self, max_bytes: int) -> bytes:
        channel = self._channel
        current_deadline.get().wait_until(lambda: channel.recv_ready() or bool(channel.eof_received) or channel.closed)
        return channel.recv(max_bytes)

    def close_underlying(self) -> None:
        self._channel.close()

    def detach(self) -> SshChannel:
        """Return the channel in blocking mode, for use without deadlines."""
        self._channel.settimeout(None)
        return self._channel


class CommandTunnel(Tunnel):
    """A tunnel through a remote command's input and output, good for one request."""

    def __init__(self, node: SshNode, command: Command) -> None:
        self._node = node
        self._command = command
        self._job = Job("pipe", unlisted=True)
        self._deadline = current_deadline.get()
        self._request = b""
        self._response = bytearray()
        self._outcome: Result | NasError | None = None

    def sendall(self, data: bytes) -> None:
        self._request += data

    def makefile(self, *args: object) -> io.BufferedReader:
        threading.Thread(target=self._run, name=f"pipe {self._node.name}", daemon=True).start()
        return super().makefile(*args)

    def receive(self, max_bytes: int) -> bytes:
        self._deadline.wait_until(lambda: bool(self._response) or self._outcome is not None)
        if not self._response and isinstance(self._outcome, NasError):
            raise self._outcome
        data = bytes(self._response[:max_bytes])
        del self._response[: len(data)]
        return data

    def close_underlying(self) -> None:
        self._job.cancel()

    # The following methods run in the command's thread; see `channel.StreamHandler`.

    def _run(self) -> None:
        try:
            self._outcome = self._exchange()
        except Cancelled:
            self._outcome = Result(0, stdout="")
        except NasError as error:
            self._outcome = error
        self._deadline.wakeup.set()

    def _exchange(self) -> Result:
        return self._node.stream(self._command, self, self._job)

    def received(self, data: bytes) -> None:
        self._response += data
        self._deadline.wakeup.set()

    def to_send(self) -> bytes:
        request = self._request
        self._request = b""
        return request.replace(b"Connection: keep-alive", b"Connection: close", 1)


class PollingTunnel(CommandTunnel):
    """A command tunnel for a request of a poll. It needs no sudo call of its own, and delivers the response at once."""

    def _exchange(self) -> Result:
        argv = ("sh", "-c", _HOLD_INPUT_OPEN, "sh", *self._command.argv)
        # The command ends only when the server closes the connection.
        request = self.to_send().replace(b"\r\n", b"\r\nConnection: close\r\n", 1)
        command = replace(self._command, argv=argv, stdin=request, timeout=None, read_only=True)
        result = self._node.run(command, self._job)
        self.received(result.stdout.encode("utf-8", "surrogateescape"))
        return result


def open_forwarded(node: SshNode, kind: str, target: tuple[str | int, ...], deadline: Deadline) -> ForwardedTunnel:
    """Have sshd forward a channel to a port or socket on the node.

    Raises ChannelRefused, NodeError, Cancelled or DeadlineExceeded.
    """
    import paramiko  # Only worker threads import it.

    from nasclustergui.remote.ssh.channel import open_channel

    transport = node.link.wait_for_transport(deadline)
    try:
        return ForwardedTunnel(open_channel(transport, kind, target, deadline))
    except (paramiko.SSHException, EOFError) as error:
        raise connection_lost_error(node.name, transport, error, command_sent=False) from error
