"""A docker-py client that connects through our SSH tunnel. Importing it takes 0.2 s, so only worker threads do."""

import re
from collections.abc import Callable
from http import HTTPStatus
from typing import Any

import docker
from docker.transport.basehttpadapter import BaseHTTPAdapter
from requests import PreparedRequest, Response, Session
from requests.structures import CaseInsensitiveDict
from urllib3.connection import HTTPConnection
from urllib3.connectionpool import HTTPConnectionPool

from nasclustergui.remote.ssh.tunnel import Tunnel

NEWEST_API = (1, 51)  # Docker 28: the newest version whose responses are known to parse.
POOL_SIZE = 16


class _Connection(HTTPConnection):
    def __init__(self, open_socket: Callable[[], Tunnel], **_options: object) -> None:
        super().__init__("docker")
        self._open_socket = open_socket

    def connect(self) -> None:
        self.sock = self._open_socket()

    @property
    def is_connected(self) -> bool:
        return isinstance(self.sock, Tunnel) and self.sock.idle


class _Pool(HTTPConnectionPool):
    ConnectionCls = _Connection


class _Adapter(BaseHTTPAdapter):  # type: ignore[misc]
    def __init__(self, open_socket: Callable[[], Tunnel]) -> None:
        super().__init__()
        self._pool = _Pool("docker", maxsize=POOL_SIZE, open_socket=open_socket)

    def get_connection(self, _url: str, _proxies: object = None) -> _Pool:
        return self._pool

    def request_url(self, request: Any, _proxies: object) -> str:
        return str(request.path_url)


class TunnelledClient(docker.APIClient):  # type: ignore[misc]
    """A docker-py client. `open_socket` connects to the daemon and is called in the requesting thread."""

    def __init__(self, open_socket: Callable[[], Tunnel]) -> None:
        # Skip docker-py's __init__, which reads the workstation's Docker config and credentials, and fails if they are
        # malformed.
        Session.__init__(self)
        self.trust_env = False  # Ignore the workstation's proxy and certificate settings.
        self.base_url = "http+docker://ssh"
        self._version = ""
        self.timeout = None
        self._daemon_version = ""
        self._general_configs: dict[str, Any] = {}
        self._custom_adapter = _Adapter(open_socket)
        self.mount(self.base_url, self._custom_adapter)

    def send_versioned(self, path: str, body: Any) -> Response:
        """Send a request with the negotiated API version, and retry once if the daemon rejects that version."""
        response = self._send(self.versioned_path(path), body)
        daemon_version = response.headers.get("Api-Version", "")
        if response.status_code == HTTPStatus.BAD_REQUEST and "client version" in response.text:
            self._version = daemon_version if "too old" in response.text else ""
            return self._send(self.versioned_path(path), body)
        if daemon_version and daemon_version != self._daemon_version:  # Docker has been upgraded.
            self._version = ""
        return response

    def versioned_path(self, path: str) -> str:
        """Prefix the path with the daemon's API version, or with `NEWEST_API` if the daemon is newer."""
        version = self._version
        if not version:
            ping = self._send("/_ping", body=None)
            ping.content  # noqa: B018  # Reading the body releases the connection.
            self._daemon_version = ping.headers.get("Api-Version", "")
            numbers = re.fullmatch(r"(\d+)\.(\d+)", self._daemon_version)
            if numbers is None:
                return path
            version = "{}.{}".format(*min((int(numbers[1]), int(numbers[2])), NEWEST_API))
            self._version = version
        return f"/v{version}{path}"

    def _send(self, path: str, body: Any) -> Response:
        """Send a GET or POST request, skipping the overhead of `get` and `post`."""
        request = PreparedRequest()
        request.method = "GET"
        request.url = f"{self.base_url}{path}"
        request.headers = CaseInsensitiveDict()
        if body is not None:
            request.method = "POST"
            request.prepare_body(data=None, files=None, json=body)
        return self._custom_adapter.send(request)  # type: ignore[no-any-return]
