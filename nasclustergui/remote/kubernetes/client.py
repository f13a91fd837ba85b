"""Requests to the API server of one node, with TLS inside a channel of its SSH connection.

Responses are not saved in recordings for playback.
"""

import gzip
import json
import ssl
import threading
import time
import zlib
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from email.utils import mktime_tz, parsedate_tz
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPResponse
from typing import Any, NamedTuple
from urllib.parse import urlencode

from nasclustergui.core.errors import CommandFailed, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.remote.http import NodeHttpClient, error_message
from nasclustergui.remote.http_transport import TlsConnection
from nasclustergui.remote.kubernetes.kubeconfig import ApiAccess, read_access
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.tunnel import CHUNK_BYTES, Tunnel, current_deadline, request_deadline

DEFAULT_TIMEOUT = 15.0
MAX_IDLE_SECONDS = 30.0  # The API server closes an idle connection after 90 s.
MAX_RESPONSE_BYTES = 2**27
MAX_LINE_BYTES = 2**23  # Kubernetes limits an object to 3 MiB.
JSON_MEDIA_TYPE = "application/json"

QueryParameters = Mapping[str, object]


class ApiError(CommandFailed):
    """The API server rejected a request. `status` is the HTTP status, and `body` the `Status` object as JSON."""

    body = b""


class ApiResponse(NamedTuple):
    status: int
    body: bytes
    warnings: tuple[str, ...] = ()
    date: str = ""

    @property
    def server_time(self) -> float | None:
        """The Unix time on the server's clock, to the second."""
        parts = parsedate_tz(self.date)
        return mktime_tz(parts) if parts else None

    def json(self) -> Any:
        return parse_json(self.body)


def parse_json(document: bytes) -> Any:
    try:
        return json.loads(document)
    except (ValueError, RecursionError) as error:
        raise unexpected_response_error(error) from None


def unexpected_response_error(error: Exception) -> UnexpectedOutput:
    details = f"{type(error).__name__}: {error}"
    return UnexpectedOutput(_("The Kubernetes API returned an unexpected response."), details=details)


class KubernetesClient:
    """The API server on one node. Thread-safe.

    Requests raise ApiError, ServiceDown, UnexpectedOutput, NodeError or Cancelled.
    """

    def __init__(self, node: Node) -> None:
        self.node = node
        self.name = node.name
        self._access: ApiAccess | None = None
        self._lock = threading.Lock()
        self._idle_connection: HTTPConnection | None = None
        self._idle_since = 0.0

    def get(
        self, path: str, job: Job | None, query: QueryParameters | None = None, *, accept: str = JSON_MEDIA_TYPE
    ) -> Any:
        """Return the parsed response to a GET request."""
        return self.request("GET", path, job, query=query, accept=accept).json()

    def request(
        self,
        method: str,
        path: str,
        job: Job | None,
        *,
        query: QueryParameters | None = None,
        body: object = None,
        content_type: str = JSON_MEDIA_TYPE,
        accept: str = JSON_MEDIA_TYPE,
        timeout_seconds: float = DEFAULT_TIMEOUT,
    ) -> ApiResponse:
        """Send a request. A `body` other than bytes is encoded as JSON."""
        headers = {"Accept": accept, "Content-Type": content_type, "Accept-Encoding": "gzip"}
        # Server-side apply parses JSON as YAML, which rejects escaped surrogate pairs.
        data = body if body is None or isinstance(body, bytes) else json.dumps(body, ensure_ascii=False).encode()
        with self._open(
            method, _with_query(path, query), job, headers=headers, body=data, timeout_seconds=timeout_seconds
        ) as response:
            warnings = tuple(response.headers.get_all("Warning", ()))
            return ApiResponse(response.status, _read_body(response), warnings, response.headers.get("Date", ""))

    def stream_lines(
        self,
        path: str,
        job: Job,
        on_lines: Callable[[list[bytes]], None],
        *,
        query: QueryParameters,
        idle_seconds: float,
        accept: str = JSON_MEDIA_TYPE,
    ) -> None:
        """Deliver the lines of a watch or log until it ends. Silence for `idle_seconds` is a CommandTimeout."""
        with self._open("GET", _with_query(path, query), job, headers={"Accept": accept}) as response:
            deadline = current_deadline.get()
            deadline.renew(idle_seconds)
            partial_line = b""
            while chunk := response.read1(CHUNK_BYTES):
                job.raise_if_cancelled()
                *lines, partial_line = (partial_line + chunk).split(b"\n")
                partial_line = partial_line[:MAX_LINE_BYTES]
                on_lines(lines)
                deadline.renew(idle_seconds)
            if partial_line:
                on_lines([partial_line])

    @contextmanager
    def _open(
        self,
        method: str,
        target: str,
        job: Job | None,
        *,
        headers: Mapping[str, str],
        body: bytes | None = None,
        timeout_seconds: float = DEFAULT_TIMEOUT,
    ) -> Iterator[HTTPResponse]:
        request_line = f"{method} {target}"
        try:
            with request_deadline(timeout_seconds, job), self._connection(job, may_reuse=method == "GET") as connection:
                connection.request(method, target, body, {"User-Agent": "nasclustergui", **headers})
                with connection.getresponse() as response:
                    if response.status // 100 != 2:
                        raise self._api_error(request_line, response.status, _read_body(response))
                    yield response
        except DeadlineExceeded:
            raise self.node.timeout_error(timeout_seconds, request_line) from None
        except ServiceDown:
            self._access = None  # K3s may come back with another port or other certificates.
            raise
        except (HTTPException, OSError, EOFError, zlib.error) as error:
            self._access = None
            raise self._connection_error(request_line, error) from error

    @contextmanager
    def _connection(self, job: Job | None, *, may_reuse: bool) -> Iterator[HTTPConnection]:
        """Lend a connection. One is kept for the next query, as a handshake costs ten times a readiness check."""
        connection = (self._take_idle_connection() if may_reuse else None) or self._connect(job)
        try:
            yield connection
        except BaseException:
            connection.close()
            raise
        with self._lock:
            surplus = self._idle_connection
            self._idle_connection = connection
            self._idle_since = time.monotonic()
        if surplus is not None:
            surplus.close()

    def _take_idle_connection(self) -> HTTPConnection | None:
        with self._lock:
            connection = self._idle_connection
            self._idle_connection = None
            is_recent = time.monotonic() - self._idle_since < MAX_IDLE_SECONDS
        if connection is None:
            return None
        # Without its tunnel, `http.client` would connect to that port on this workstation.
        if is_recent and isinstance(connection.sock, Tunnel) and connection.sock.idle:
            return connection
        connection.close()
        return None

    def _connect(self, job: Job | None) -> HTTPConnection:
        started_at = time.monotonic()
        access = self._access or read_access(self.node, job)
        self._access = access
        current_deadline.get().extend(time.monotonic() - started_at)  # sudo may have asked for a password.
        tunnel = NodeHttpClient(self.node, access.port, access.host).open_tunnel()
        connection = HTTPConnection(access.host, access.port)
        try:
            connection.sock = TlsConnection(tunnel, access.context, access.host)
        except BaseException:
            tunnel.close()
            raise
        return connection

    def _api_error(self, request_line: str, status: int, body: bytes) -> ApiError:
        hint = ""
        if status == HTTPStatus.UNAUTHORIZED:
            self._access = None
            hint = _certificate_hint()
        error = ApiError(self.name, request_line, status, error_message(body), hint=hint)
        error.body = body
        return error

    def _connection_error(self, request_line: str, error: Exception) -> ServiceDown:
        details = f"{request_line}\n{error}"
        if isinstance(error, ssl.SSLCertVerificationError):
            message = _("The certificate of the API server on {node} is not valid: {reason}.")
            message = message.format(node=self.name, reason=error.verify_message)
            return ServiceDown(message, hint=_certificate_hint(), details=details)
        return ServiceDown(_("The API server on {node} closed the connection.").format(node=self.name), details=details)


def _certificate_hint() -> str:
    return _("K3s certificates expire after a year. Restarting K3s renews them.")


def _with_query(path: str, query: QueryParameters | None) -> str:
    return f"{path}?{urlencode(query, doseq=True)}" if query else path


def _read_body(response: HTTPResponse) -> bytes:
    source = gzip.GzipFile(fileobj=response) if response.getheader("Content-Encoding") == "gzip" else response
    body = bytearray()
    while chunk := source.read(CHUNK_BYTES):
        body += chunk
        if len(body) > MAX_RESPONSE_BYTES:
            raise unexpected_response_error(ValueError(f"more than {MAX_RESPONSE_BYTES} bytes"))
    return bytes(body)
