"""Direct and TLS connections for `http.client` that obey the request's deadline, like the SSH tunnels."""

import socket
import ssl
from collections.abc import Callable
from contextlib import suppress

from nasclustergui.remote.ssh.tunnel import CHUNK_BYTES, Tunnel, current_deadline

CONNECT_TIMEOUT = 5.0  # seconds
CANCEL_CHECK_INTERVAL = 0.2


class DirectConnection(Tunnel):
    """A TCP connection from this workstation."""

    def __init__(self, host: str, port: int) -> None:
        self._socket = socket.create_connection((host, port), CONNECT_TIMEOUT)

    def sendall(self, data: bytes) -> None:
        self._socket.settimeout(CONNECT_TIMEOUT)
        self._socket.sendall(data)

    def receive(self, max_bytes: int) -> bytes:
        self._socket.settimeout(CANCEL_CHECK_INTERVAL)
        while True:
            current_deadline.get().raise_if_expired_or_cancelled()
            with suppress(TimeoutError):
                return self._socket.recv(max_bytes)

    def close_underlying(self) -> None:
        self._socket.close()


class TlsConnection(Tunnel):
    """TLS on top of another connection. `ssl` cannot wrap an SSH channel, which is not a socket."""

    def __init__(self, transport: Tunnel, context: ssl.SSLContext, host: str) -> None:
        self._transport = transport
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)
        self._complete(self._tls.do_handshake)

    @property
    def idle(self) -> bool:
        return self._transport.idle and not self._incoming.pending

    def sendall(self, data: bytes) -> None:
        self._complete(lambda: self._tls.write(data))
        self._flush()

    def receive(self, max_bytes: int) -> bytes:
        try:
            return self._complete(lambda: self._tls.read(max_bytes))
        except ssl.SSLEOFError, ssl.SSLZeroReturnError:
            return b""  # HTTP detects a truncated body

    def close_underlying(self) -> None:
        self._transport.close()

    def _flush(self) -> None:
        if self._outgoing.pending:
            self._transport.sendall(self._outgoing.read())

    def _complete[T](self, operation: Callable[[], T]) -> T:
        """Exchange TLS records until the operation succeeds."""
        while True:
            with suppress(ssl.SSLWantReadError):
                return operation()
            self._flush()
            if data := self._transport.receive(CHUNK_BYTES):
                self._incoming.write(data)
            else:
                self._incoming.write_eof()
