"""A Docker client for one node, using docker-py over the node's SSH connection."""

import json
import re
import sys
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from http.client import HTTPException, HTTPResponse
from typing import TYPE_CHECKING
from urllib.parse import urlencode

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed, CommandTimeout, ServiceDown, Unreachable
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.core.threads import AdaptiveSemaphore, Deadline, DeadlineExceeded
from nasclustergui.core.units import format_duration
from nasclustergui.remote.ssh.tunnel import (
    CHUNK_BYTES,
    CommandTunnel,
    PollingTunnel,
    Tunnel,
    current_deadline,
    open_forwarded,
    request_deadline,
)

if TYPE_CHECKING:
    from nasclustergui.remote.docker.api_client import TunnelledClient
    from nasclustergui.remote.ssh.node import SshNode

SOCKET = "/var/run/docker.sock"
# Connects its stdin and stdout to the Docker socket.
DIAL_STDIO = Command(("docker", "system", "dial-stdio"), include_in_recording=False)
DEFAULT_TIMEOUT = 5.0  # Seconds to wait for a response.
# Used instead if the last request timed out. Requests with a longer timeout, such as a join, keep theirs.
SHORT_TIMEOUT = 1.5
MAX_CONCURRENT_REQUESTS = 16
# Seconds before retrying a socket that sshd could not open, since it logs an error each time.
SOCKET_RETRY_DELAY = 600.0
_LOG_HINT = N_("Check the Docker log on the node: journalctl -u docker")
_NOT_INSTALLED_MESSAGE = re.compile(r"docker: (?:command )?not found")
_NOT_RUNNING_MESSAGE = re.compile(r"connection refused|no such file|Is the docker daemon running", re.IGNORECASE)


_IMPORT_LOCK = threading.Lock()  # docker-py has circular imports, so another thread could see half-initialized modules.


def load_client_class() -> type[TunnelledClient]:
    """Import docker-py.

    After a failure (out of memory or file descriptors), unload it so that a later import starts afresh.
    """
    with _IMPORT_LOCK:
        try:
            from nasclustergui.remote.docker.api_client import TunnelledClient
        except BaseException:
            for name in [name for name in sys.modules if name.partition(".")[0] in ("docker", "requests")]:
                del sys.modules[name]
            raise
        return TunnelledClient


class DockerNotInstalled(ServiceDown):
    """Docker is not installed on the node."""


class PodmanInsteadOfDocker(DockerNotInstalled):
    """The node runs Podman in place of Docker."""

    def __init__(self, node: str) -> None:
        super().__init__(_("{node} runs Podman instead of Docker and cannot join a swarm.").format(node=node))


class NodeDockerClient:
    """The Docker API of one node. Thread-safe; requests end when their job is cancelled."""

    def __init__(self, node: SshNode) -> None:
        self.node = node
        self._slots = AdaptiveSemaphore(MAX_CONCURRENT_REQUESTS)
        self._client: TunnelledClient | None = None
        self._use_dial_stdio_until = self._not_installed_until = 0.0  # Monotonic times.
        self._timed_out = False
        self._is_installed = False  # Whether Docker has ever been found on the node.

    def request(
        self, path: str, job: Job, timeout_seconds: float = DEFAULT_TIMEOUT, body: Mapping[str, object] | None = None
    ) -> bytes:
        """Send a request and return the raw response body. A JSON `body` makes it a POST.

        Raises CommandFailed if Docker rejects it, ServiceDown if Docker does not respond in time, DockerNotInstalled,
        NodeError or Cancelled.
        """
        with self._call(job, timeout_seconds) as client:
            response = client.send_versioned(path, body)
            if "Libpod-API-Version" in response.headers:
                raise PodmanInsteadOfDocker(self.node.name)
            client._raise_for_status(response)
            return bytes(response.content)

    def stream(self, path: str, job: Job, params: Mapping[str, object]) -> Iterator[bytes]:
        """Yield a long response as it arrives.

        It never ends if `params` contains "follow". Raises the same errors as `request`.

        Docker 20.10 sometimes fails to end a finite stream, so ServiceDown is raised after a period of silence.
        """
        with self._call(job, None if "follow" in params else DEFAULT_TIMEOUT) as client:
            path = client.versioned_path(path)
            connection = self._open(for_stream=True)
            try:
                # HTTP/1.0 avoids chunked encoding, which would send one chunk per line.
                connection.sendall(f"GET {path}?{urlencode(params)} HTTP/1.0\r\n\r\n".encode())
                response = HTTPResponse(connection)  # type: ignore[arg-type]
                response.begin()
                if response.status != 200:
                    message = json.loads(response.read())["message"]
                    raise CommandFailed(self.node.name, f"GET {path}", response.status, message)
                while data := response.read1(CHUNK_BYTES):
                    yield data
                    if "follow" not in params:
                        current_deadline.get().renew(DEFAULT_TIMEOUT)
            finally:
                connection.close_underlying()

    @contextmanager
    def _call(self, job: Job, timeout_seconds: float | None) -> Iterator[TunnelledClient]:
        """Provide the client for this thread's requests and translate their errors. None means no timeout."""
        if timeout_seconds is not None:
            timeout_seconds = (
                min(timeout_seconds, SHORT_TIMEOUT)
                if self._timed_out and timeout_seconds <= DEFAULT_TIMEOUT
                else timeout_seconds
            )
            with Deadline(job=job) as deadline:
                self._slots.acquire(deadline)
        try:
            with request_deadline(timeout_seconds, job):
                yield self._get_client()
            self._timed_out = False
        except DeadlineExceeded:
            self._timed_out = True
            if not self._is_installed:  # The node itself is slow; it may have no Docker at all.
                text = _("no response within {time}").format(time=format_duration(timeout_seconds or 0.0))
                raise CommandTimeout(self.node.name, text) from None
            message = _("Docker on {node} did not respond within {time}.")
            message = message.format(node=self.node.name, time=format_duration(timeout_seconds or 0.0))
            raise ServiceDown(message, hint=_(_LOG_HINT)) from None
        except (OSError, HTTPException) as error:  # The errors of requests and docker-py derive from these.
            job.raise_if_cancelled()
            if (response := getattr(error, "response", None)) is not None:
                request_line = f"{response.request.method} {response.request.path_url}"
                message = getattr(error, "explanation", None) or response.text
                raise CommandFailed(self.node.name, request_line, response.status_code, message) from error
            if self.node.link.current_transport() is None:
                raise Unreachable(self.node.name, _("the connection was lost"), details=str(error)) from error
            message = _("Docker on {node} closed the connection during the request.").format(node=self.node.name)
            raise ServiceDown(message, hint=_(_LOG_HINT), details=str(error)) from error
        finally:
            if timeout_seconds is not None:
                self._slots.release()

    def _get_client(self) -> TunnelledClient:
        if self._client is None:
            if "docker" not in sys.modules:
                self._open().close_underlying()  # Fails on a node without Docker, which saves the slow import.
            self._client = load_client_class()(self._open)
        return self._client

    def _open(self, *, for_stream: bool = False) -> Tunnel:
        """Open a connection to the daemon. The client calls this in the requesting thread."""
        from nasclustergui.remote.ssh.channel import ChannelRefused

        deadline = current_deadline.get()
        if time.monotonic() < self._not_installed_until:
            self._probe_dial_stdio(deadline)
            self._not_installed_until = self._use_dial_stdio_until = 0.0  # Docker has been installed in the meantime.
        if time.monotonic() >= self._use_dial_stdio_until:
            try:
                tunnel = open_forwarded(self.node, "direct-streamlocal@openssh.com", (SOCKET, "", 0), deadline)
            except ChannelRefused:
                try:
                    self._probe_dial_stdio(deadline)
                except DockerNotInstalled:
                    self._not_installed_until = time.monotonic() + SOCKET_RETRY_DELAY
                    raise
            else:
                self._is_installed = True
                return tunnel
        self._is_installed = True
        if deadline.job is not None and deadline.job.is_poll and not for_stream and self.node.uses_sudo:
            return PollingTunnel(self.node, DIAL_STDIO)
        return CommandTunnel(self.node, DIAL_STDIO)

    def _probe_dial_stdio(self, deadline: Deadline) -> None:
        """Check whether root can reach the socket, since sshd does not say why it cannot.

        May prompt for the sudo password.
        """
        started = time.monotonic()
        name = self.node.name
        result = self.node.run(DIAL_STDIO.as_side_effect_free(), deadline.job)
        deadline.extend(time.monotonic() - started)
        if not result.status:
            self._use_dial_stdio_until = time.monotonic() + SOCKET_RETRY_DELAY
        elif "podman" in result.stderr.lower():
            raise PodmanInsteadOfDocker(name)
        elif _NOT_INSTALLED_MESSAGE.search(result.stderr):
            raise DockerNotInstalled(_("Docker is not installed on {node}.").format(node=name), details=result.stderr)
        elif _NOT_RUNNING_MESSAGE.search(result.stderr):
            self._is_installed = True
            hint = _("Start it on the node: systemctl start docker")
            raise ServiceDown(_("Docker is not running on {node}.").format(node=name), hint=hint, details=result.stderr)
        else:
            raise CommandFailed(name, str(DIAL_STDIO), result.status, result.stderr)
