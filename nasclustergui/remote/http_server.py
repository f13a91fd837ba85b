"""HTTP requests to a server of the profile, directly or through a node, with login, TLS and tenant."""

import base64
import os
import socket
import ssl
from collections.abc import Mapping
from functools import cached_property
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import TYPE_CHECKING
from urllib.parse import urlencode, urlsplit

from nasclustergui.core.errors import (
    CommandFailed,
    CommandTimeout,
    InvalidInput,
    LoginRefused,
    NasError,
    ServiceDown,
    UnexpectedOutput,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.profile import Profile, ServerKind, ServerProfile
from nasclustergui.core.prompts import PromptKind
from nasclustergui.core.threads import DeadlineExceeded
from nasclustergui.core.units import format_duration
from nasclustergui.local.system_trust import system_tls_context
from nasclustergui.remote.http import DEFAULT_TIMEOUT, NO_TENANT_MESSAGE, NodeHttpClient, error_message, status_hint
from nasclustergui.remote.http_transport import DirectConnection, TlsConnection
from nasclustergui.remote.ssh.tunnel import request_deadline

if TYPE_CHECKING:
    from nasclustergui.remote.ssh.nodes import SshNodes

SECRET_VARIABLES: Mapping[str, str] = {
    ServerKind.PROMETHEUS: "NASCLUSTERGUI_PROMETHEUS_SECRET",
    ServerKind.LOKI: "NASCLUSTERGUI_LOKI_SECRET",
    "grafana": "NASCLUSTERGUI_GRAFANA_SECRET",
}


class ExternalServerClient:
    """An `HttpService` for a Prometheus, Loki or Grafana. Thread-safe.

    Redirects are not followed, so the login is only ever sent to the configured URL.

    Attributes:
        name: "host:port", which no node can be called.
        hosting_node: The node on which the server itself runs, or "".
    """

    def __init__(self, profile: Profile, kind: str, nodes: SshNodes, settings: ServerProfile | None = None) -> None:
        """`settings` describes a server that is not in the profile. `kind` is a key of SECRET_VARIABLES."""
        self.settings = settings or profile.server(ServerKind(kind))
        self._accepted_paths: set[str] = set()
        self._nodes = nodes
        self._url = urlsplit(self.settings.url)
        self._host = self._url.hostname or ""
        self._uses_tls = self._url.scheme == "https"
        self._secret_variable = SECRET_VARIABLES[kind]
        self._secret_question = (PromptKind.SERVER_SECRET, self.settings.user, self.settings.url, profile.name)
        is_loopback = self._host in ("localhost", "127.0.0.1", "::1")
        self.hosting_node = self.settings.node if is_loopback else profile.node_names_by_host.get(self._host, "")
        self.port = self.settings.port
        self.name = f"{self.hosting_node or self._host}:{self.port}"

    def request(
        self,
        path: str,
        job: Job | None,
        query: Mapping[str, object] | None = None,
        *,
        timeout_seconds: float = DEFAULT_TIMEOUT,
        body: bytes = b"",
    ) -> bytes:
        """GET a path below the URL, or POST a JSON `body`. Return the response. Raises NasError or Cancelled."""
        target = self._url.path.rstrip("/") + path + (f"?{urlencode(query, doseq=True)}" if query else "")
        method = "POST" if body else "GET"
        request_line = f"{method} {self._url.scheme}://{self._url.netloc}{target}"
        headers = {"Host": self._url.netloc, "Connection": "close"}
        if body:
            headers["Content-Type"] = "application/json"
        if self.settings.tenant:
            headers["X-Scope-OrgID"] = self.settings.tenant
        if secret := self.read_secret():
            login = base64.b64encode(f"{self.settings.user}:{secret}".encode(errors="surrogateescape")).decode()
            headers["Authorization"] = f"Bearer {secret}" if self.settings.token else f"Basic {login}"
        try:
            with request_deadline(timeout_seconds, job):
                status, response = self._exchange(method, target, headers, body)
        except DeadlineExceeded:
            text = _("no response within {time}").format(time=format_duration(timeout_seconds))
            raise CommandTimeout(self.name, text, details=request_line) from None
        except HTTPException as error:
            text = _("{server} did not send a complete HTTP response.").format(server=self.name)
            hint = _("Check the port, and whether the URL must begin with http:// or https://.")
            raise UnexpectedOutput(text, hint=hint, details=f"{request_line}\n{type(error).__name__}") from None
        except OSError as error:
            raise self._connection_error(error) from error
        if status // 100 == 2:
            self._accepted_paths.add(path)
            return response
        message = error_message(response)
        if secret:  # Some proxies quote the request
            message = message.replace(login, "***").replace(secret, "***")
        if secret and status == HTTPStatus.FORBIDDEN and self._is_login_at_fault(path):
            self.forget_secret()
            hint = _("The password or token is wrong, has expired or lacks permission. Try again with another one.")
            raise LoginRefused(
                self.name, _("the password or token was rejected"), hint=hint, details=f"{request_line}\n{message}"
            )
        raise self._status_error(request_line, status, message)

    def _is_login_at_fault(self, forbidden_path: str) -> bool:
        """Tell a wrong or revoked login from a working one that a proxy keeps away from some paths."""
        return not self._accepted_paths or forbidden_path in self._accepted_paths

    def read_secret(self) -> str:
        """Return the password or token, or "" if the server needs none. May prompt."""
        if not (self.settings.user or self.settings.token):
            return ""
        secret = os.environ.get(self._secret_variable, "").rstrip("\r\n")
        if not secret and (answer := self._nodes.server_credentials.get_or_prompt(*self._secret_question)):
            secret = answer.reveal()
        secret = secret.strip() if self.settings.token else secret
        if not secret:
            hint = _("Enter it when prompted, or set the environment variable {name}.").format(
                name=self._secret_variable
            )
            raise LoginRefused(self.name, _("no password or token was given"), hint=hint)
        if self.settings.token and not (secret.isascii() and secret.isprintable()):
            self.forget_secret()
            raise LoginRefused(self.name, _("the token contains invalid characters"))
        return secret

    def forget_secret(self) -> None:
        if not os.environ.get(self._secret_variable):
            self._nodes.server_credentials.forget_rejected(*self._secret_question)

    @cached_property
    def _tls_context(self) -> ssl.SSLContext:
        if not self.settings.ca:
            return system_tls_context()
        try:
            context = ssl.create_default_context(cafile=os.path.expanduser(self.settings.ca))
        except OSError as error:
            text = _("{file} cannot be read as a CA certificate in PEM format.").format(file=self.settings.ca)
            raise InvalidInput(text, field="ca", details=str(error)) from error
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # Python 3.13 would reject CAs that earlier ones accept.
        return context

    def _exchange(self, method: str, target: str, headers: Mapping[str, str], body: bytes) -> tuple[int, bytes]:
        connection = HTTPConnection(self._host, self.port)
        try:
            if not self.settings.node:
                connection.sock = DirectConnection(self._host, self.port)
            elif self.settings.node in self._nodes:
                connection.sock = NodeHttpClient(self._nodes[self.settings.node], self.port, self._host).open_tunnel()
            else:
                raise InvalidInput(_("There is no node {node}.").format(node=self.settings.node), field="node")
            if self._uses_tls:
                connection.sock = TlsConnection(connection.sock, self._tls_context, self._host)
            connection.request(method, target, body or None, headers=headers)
            with connection.getresponse() as response:
                return response.status, response.read()
        finally:
            connection.close()

    def _connection_error(self, error: OSError) -> ServiceDown:
        reason = ""
        hint = _("Check the URL and the firewall. If only the nodes can reach the server, connect through a node.")
        if isinstance(error, ssl.SSLCertVerificationError):
            text = _("The certificate of {server} was not accepted: {reason}.")
            reason = error.verify_message.rstrip(".")
            hint = _("Select the CA certificate that signed it, and use a host name for which it is valid.")
        elif isinstance(error, ssl.SSLError):
            text = _("The TLS handshake with {server} failed: {reason}.")
            reason = error.reason
            hint = _("Check the port, and whether the URL must begin with http:// or https://.")
        elif isinstance(error, socket.gaierror):
            text = _("The host name of {server} cannot be resolved.")
        else:
            text = _("The connection to {server} failed: {reason}.")
            reason = os_error_text(error)
        return ServiceDown(text.format(server=self.name, reason=reason), hint=hint, details=str(error))

    def _status_error(self, request_line: str, status: int, message: str) -> NasError:
        has_login = self.settings.user or self.settings.token
        if status == HTTPStatus.UNAUTHORIZED and has_login and NO_TENANT_MESSAGE not in message:
            self.forget_secret()
            return LoginRefused(self.name, _("the password or token was rejected"), details=request_line)
        is_web_page = not message.strip() or message.lstrip().startswith("<")
        summary = f"HTTP {status}" if is_web_page else ""
        return CommandFailed(
            self.name, request_line, status, message, message=summary, hint=status_hint(status, message)
        )
