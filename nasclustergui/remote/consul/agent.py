"""One HTTP exchange with one Consul agent."""

import gzip
import json
import ssl
import zlib
from collections.abc import Callable, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPResponse, IncompleteRead
from typing import IO, Any

from nasclustergui.core.errors import NasError, NodeError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.secret import Secret
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.consul.errors import AgentUnavailable, unknown_outcome_text
from nasclustergui.remote.http import LOOPBACK_HOST
from nasclustergui.remote.ssh.tunnel import CHUNK_BYTES, Tunnel, current_deadline, request_deadline

CONNECT_TIMEOUT = 8.0
MAX_RESPONSE_BYTES = 2**28
_CONNECTION_ERRORS = (DeadlineExceeded, NodeError, ServiceDown, HTTPException, OSError, EOFError, zlib.error)


@dataclass(frozen=True)
class ConsulRequest:
    """A request. `timeout_seconds` limits the wait for each part of the response, and `sink` takes a successful one."""

    method: str
    target: str
    timeout_seconds: float
    is_write: bool = False
    token: Secret | None = None
    body: bytes | IO[bytes] | None = None
    sink: Callable[[bytes], object] | None = None

    @property
    def request_line(self) -> str:
        return f"{self.method} {self.target}"


@dataclass(frozen=True)
class ConsulResponse:
    """The response of one node's agent. Header names are in lower case."""

    agent_node: str
    status: int
    headers: Mapping[str, str]
    body: bytes = field(repr=False)

    def json(self) -> Any:
        try:
            return json.loads(self.body)
        except (ValueError, RecursionError) as error:
            raise unexpected_response_error(error) from None

    @property
    def index(self) -> int:
        """The index for the next blocking query, or 0. Restoring a snapshot can lower it."""
        text = self.headers.get("x-consul-index", "")
        return int(text) if text.isdecimal() else 0

    @property
    def known_leader(self) -> bool:
        """False if a stale read was served without a leader. Streamed responses do not tell."""
        return self.headers.get("x-consul-knownleader") != "false"

    @property
    def filtered_by_acls(self) -> bool:
        """Whether entries were left out. Only Consul 1.11 and later tell, and only to a valid token."""
        return self.headers.get("x-consul-results-filtered-by-acls") == "true"


def unexpected_response_error(error: Exception) -> UnexpectedOutput:
    return UnexpectedOutput(_("Consul returned an unexpected response."), details=f"{type(error).__name__}: {error}")


@dataclass(frozen=True)
class Agent:
    """The agent on the node `name`. `connect` opens a connection within the current request's deadline."""

    name: str
    connect: Callable[[], Tunnel]

    def send_request(self, request: ConsulRequest, job: Job | None) -> ConsulResponse:
        """Return the response, whatever its status. Raises AgentUnavailable or Cancelled."""
        is_sent = False
        try:
            with request_deadline(CONNECT_TIMEOUT, job), closing(HTTPConnection(LOOPBACK_HOST)) as connection:
                connection.sock = self.connect()
                current_deadline.get().renew(request.timeout_seconds)
                current_deadline.get().raise_if_expired_or_cancelled()
                is_sent = True
                encoding = "identity" if request.sink else "gzip"
                headers = {"Connection": "close", "Accept-Encoding": encoding}
                if request.token:
                    headers["X-Consul-Token"] = request.token.reveal()
                connection.request(request.method, request.target, request.body, headers)
                with connection.getresponse() as response:
                    headers = {name.lower(): value for name, value in response.getheaders()}
                    return ConsulResponse(self.name, response.status, headers, _read_body(response, request))
        except _CONNECTION_ERRORS as error:
            raise self._unavailable(request, error, outcome_unknown=is_sent and request.is_write) from error

    def _unavailable(self, request: ConsulRequest, error: Exception, *, outcome_unknown: bool) -> AgentUnavailable:
        hint = _("Check “systemctl status consul” on the node, and the port in the cluster settings.")
        settings_section = ""
        if isinstance(error, NasError):
            message = str(error)
            hint = error.hint or hint
            settings_section = error.settings_section
        elif isinstance(error, DeadlineExceeded):
            message = _("The Consul agent on {node} did not respond in time.").format(node=self.name)
        elif isinstance(error, ssl.SSLError):
            reason = error.verify_message if isinstance(error, ssl.SSLCertVerificationError) else error.reason
            message = _("The TLS handshake with {server} failed: {reason}.").format(server=self.name, reason=reason)
            hint = _("Check Consul's CA certificate, client certificate and server name in the cluster settings.")
            settings_section = "consul"
        else:
            message = _("The connection to the Consul agent on {node} failed.").format(node=self.name)
        if outcome_unknown:
            message = join_sentences(message, unknown_outcome_text())
        return AgentUnavailable(
            message, hint=hint, details=f"{request.request_line}\n{error!r}", outcome_unknown=outcome_unknown
        ).with_settings_section(settings_section)


def _read_body(response: HTTPResponse, request: ConsulRequest) -> bytes:
    source = gzip.GzipFile(fileobj=response) if response.getheader("Content-Encoding") == "gzip" else response
    body = bytearray()
    write = request.sink if request.sink and response.status == HTTPStatus.OK else body.extend
    deadline = current_deadline.get()
    while chunk := source.read(CHUNK_BYTES):
        try:
            write(chunk)
        except OSError as error:  # A full disk on this workstation is not the agent's fault.
            raise NasError(_("The download cannot be saved: {reason}.").format(reason=os_error_text(error))) from error
        if len(body) > MAX_RESPONSE_BYTES:
            raise unexpected_response_error(ValueError(f"more than {MAX_RESPONSE_BYTES} bytes"))
        deadline.renew(request.timeout_seconds)
        deadline.raise_if_expired_or_cancelled()
    if response.length:
        raise IncompleteRead(b"", response.length)
    return bytes(body)
