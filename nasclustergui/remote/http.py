"""HTTP requests to services on a node, tunnelled through the node's SSH connection."""

import json
from collections.abc import Mapping
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import TYPE_CHECKING, Protocol
from urllib.parse import urlencode

from nasclustergui.core.errors import CommandFailed, NodeError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.ssh.tunnel import ForwardedTunnel, current_deadline, open_forwarded, request_deadline

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.channel import ChannelRefused
    from nasclustergui.remote.ssh.node import SshNode

DEFAULT_TIMEOUT = 5.0
LOOPBACK_HOST = "127.0.0.1"
NO_TENANT_MESSAGE = "no org id"  # the response of Loki and Mimir
_HEADERS = {"Connection": "close"}  # A new channel costs one round trip, and none stays open on the node.


class HttpService(Protocol):
    """An HTTP API, wherever it runs. `name` is its node or host, for messages."""

    port: int

    @property
    def name(self) -> str: ...

    def request(
        self,
        path: str,
        job: Job | None,
        query: Mapping[str, object] | None = None,
        *,
        timeout_seconds: float = DEFAULT_TIMEOUT,
    ) -> bytes:
        """Send a GET request and return the response body. Raises NasError or Cancelled."""


class NodeHttpClient:
    """An HTTP client for one port on a node. Thread-safe."""

    def __init__(self, node: SshNode, port: int, host: str = LOOPBACK_HOST) -> None:
        self.node = node
        self.port = port
        self.host = host

    @property
    def name(self) -> str:
        return self.node.name

    def request(
        self,
        path: str,
        job: Job | None,
        query: Mapping[str, object] | None = None,
        body: bytes = b"",
        method: str = "",
        timeout_seconds: float = DEFAULT_TIMEOUT,
    ) -> bytes:
        """Send a request and return the whole response body.

        A list in `query` repeats the parameter. A JSON `body` makes the request a POST. Raises CommandFailed with the
        service's message for an error status, ServiceDown if nothing is listening, UnexpectedOutput, NodeError or
        Cancelled.
        """
        path += f"?{urlencode(query, doseq=True)}" if query else ""
        request_line = f"{method or ('POST' if body else 'GET')} http://{self.host}:{self.port}{path}"
        try:
            with request_deadline(timeout_seconds, job):
                status, response = self._exchange(request_line, path, body)
        except DeadlineExceeded:
            raise self.node.timeout_error(timeout_seconds, request_line) from None
        except (HTTPException, OSError) as error:
            raise self._translate_error(error, request_line) from error
        if status // 100 != 2:
            message = error_message(response)
            raise CommandFailed(self.node.name, request_line, status, message, hint=status_hint(status, message))
        return response

    def open_tunnel(self) -> ForwardedTunnel:
        """Connect to the port within the current request's deadline."""
        from nasclustergui.remote.ssh.channel import ChannelRefused

        try:
            return open_forwarded(
                self.node, "direct-tcpip", (self.host, self.port, LOOPBACK_HOST, 0), current_deadline.get()
            )
        except ChannelRefused as error:
            raise self._refusal_error(error) from error

    def _exchange(self, request: str, path: str, body: bytes) -> tuple[int, bytes]:
        connection = HTTPConnection(self.host, self.port)
        try:
            connection.sock = self.open_tunnel()
            content_type = {"Content-Type": "application/json"} if body else {}
            connection.request(request.split()[0], path, body or None, _HEADERS | content_type)
            with connection.getresponse() as response:
                return response.status, response.read()
        finally:
            connection.close()

    def _refusal_error(self, error: ChannelRefused) -> NodeError | ServiceDown:
        name = self.node.name
        if error.forbidden:
            hint = _("Allow it in the node's sshd_config: AllowTcpForwarding local")
            return NodeError(name, _("the SSH server does not allow port forwarding"), hint=hint, details=str(error))
        message = _("Nothing is listening on {host}:{port} on {node}.").format(
            node=name, host=self.host, port=self.port
        )
        return ServiceDown(message, details=str(error))

    def _translate_error(self, error: Exception, request: str) -> ServiceDown | UnexpectedOutput:
        if isinstance(error, OSError):
            message = _("The service on port {port} of {node} closed the connection during the request.")
            return ServiceDown(message.format(port=self.port, node=self.node.name), details=f"{request}\n{error}")
        message = _("The response from port {port} of {node} could not be parsed.").format(
            port=self.port, node=self.node.name
        )
        return UnexpectedOutput(message, details=f"{request}\n{error!r}")


def status_hint(status: int, message: str) -> str:
    """Name the connection setting that an error response points to, or return ""."""
    if NO_TENANT_MESSAGE in message:
        return _("The server requires a tenant. Enter it with the server's URL in the profile.")
    if status == HTTPStatus.UNAUTHORIZED:
        return _("The server requires a login. Enter it with the server's URL in the profile.")
    if status == HTTPStatus.FORBIDDEN:
        return _("This login is not allowed to read from the server.")
    if status == HTTPStatus.BAD_REQUEST and "HTTPS" in message:
        return _("The server requires TLS. Enter its URL with https:// in the profile.")
    if status == HTTPStatus.NOT_FOUND or "unsupported path" in message:
        return _("The API is not at this path. Enter the server's URL with the right sub-path in the profile.")
    if status // 100 == 3:
        return _("The server redirects the request. Enter the final URL in the profile.")
    if status in (HTTPStatus.BAD_GATEWAY, HTTPStatus.GATEWAY_TIMEOUT):
        return _("A proxy responded, but the server behind it did not.")
    return ""


def error_message(response: bytes) -> str:
    """Extract the error message from a response. Prometheus wraps it in JSON, Alertmanager sometimes, Loki never."""
    text = response.decode("utf-8", "replace")
    try:
        data = json.loads(text)
    except ValueError:
        return text
    if isinstance(data, dict):
        data = data.get("error") or data.get("message")
    return data if isinstance(data, str) else text
