"""Forward a port of this workstation to a service on a node, like `ssh -L`."""

import socket
import threading
from contextlib import closing, suppress
from typing import TYPE_CHECKING

from nasclustergui.core.errors import NasError
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.http import LOOPBACK_HOST, NodeHttpClient
from nasclustergui.remote.ssh.tunnel import CHUNK_BYTES, request_deadline

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.transport import SshChannel

CONNECT_TIMEOUT = 20.0  # seconds
CLOSE_CHECK_INTERVAL = 0.5


class PortForward:
    """Listens on a free loopback port until it is closed. It outlasts reconnections of the node."""

    def __init__(self, service: NodeHttpClient) -> None:
        self._service = service
        self._closed = threading.Event()
        self._listener = socket.create_server((LOOPBACK_HOST, 0))
        self._listener.settimeout(CLOSE_CHECK_INTERVAL)
        self.url = f"http://{LOOPBACK_HOST}:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, name=f"forward {service.name}", daemon=True).start()

    def close(self) -> None:
        """Stop accepting connections, without waiting. Open ones end with the SSH connection."""
        self._closed.set()

    def _accept(self) -> None:
        with self._listener:
            while not self._closed.is_set():
                with suppress(TimeoutError, ConnectionError):
                    client, _address = self._listener.accept()
                    threading.Thread(target=self._relay, args=(client,), daemon=True).start()

    def _relay(self, client: socket.socket) -> None:
        # The browser reports the closed connection.
        with client, suppress(NasError, DeadlineExceeded, OSError):
            with request_deadline(CONNECT_TIMEOUT, job=None):
                channel = self._service.open_tunnel().detach()
            threading.Thread(target=_send_requests, args=(client, channel), daemon=True).start()
            try:
                while data := channel.recv(CHUNK_BYTES):
                    client.sendall(data)
            finally:
                client.shutdown(socket.SHUT_RDWR)  # Ends the other thread


def _send_requests(client: socket.socket, channel: SshChannel) -> None:
    with suppress(OSError, EOFError), closing(channel):
        while data := client.recv(CHUNK_BYTES):
            channel.sendall(data)
