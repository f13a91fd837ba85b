"""HTTP requests to a service on a node's loopback interface, through an in-process SSH server."""

import json
import socket
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from nasclustergui.core.errors import Cancelled, CommandFailed, CommandTimeout, NasError, NodeError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.remote.http import NodeHttpClient
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.support.ssh_server import FakeCredentials, FakeSshd, profile_of

ERRORS = {
    "/prometheus": b'{"status":"error","errorType":"bad_data","error":"parse error"}',
    "/loki": b"parse error\n",
    "/alertmanager": b'"parse error"',
}


class EchoHandler(BaseHTTPRequestHandler):
    """Echoes the request, or returns an error for the paths in ERRORS."""

    release = threading.Event()

    def do_GET(self) -> None:
        if self.path == "/slow":
            self.release.wait(20)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        answer = ERRORS.get(self.path) or json.dumps([self.command, self.path, body]).encode()
        self.send_response(400 if self.path in ERRORS else 200)
        self.end_headers()
        self.wfile.write(answer + b" " * (300_000 if self.path == "/large" else 0))

    do_POST = do_DELETE = do_GET  # noqa: N815

    def log_message(self, *_words: object) -> None:
        """Nothing."""


@pytest.fixture
def sshd() -> Iterator[FakeSshd]:
    server = FakeSshd()
    yield server
    server.stop()


@pytest.fixture
def nodes(sshd: FakeSshd, tmp_path: Path) -> Iterator[SshNodes]:
    (tmp_path / "known").write_text(sshd.known_hosts())
    made = SshNodes(profile_of(tmp_path / "known", sshd.node()), FakeCredentials(password="right"))
    yield made
    made.close()


@pytest.fixture
def service(nodes: SshNodes) -> Iterator[NodeHttpClient]:
    EchoHandler.release.clear()
    with ThreadingHTTPServer(("127.0.0.1", 0), EchoHandler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield NodeHttpClient(nodes["nas-1"], server.server_port)
        EchoHandler.release.set()
        server.shutdown()


def test_requests_and_responses(service: NodeHttpClient) -> None:
    job = Job("test")
    asked = json.loads(service.request("/x", job, {"query": "a{b='ü'}", "match[]": ["1", "2"]}))
    assert asked == ["GET", "/x?query=a%7Bb%3D%27%C3%BC%27%7D&match%5B%5D=1&match%5B%5D=2", ""]
    assert json.loads(service.request("/x", job, body=b"{}")) == ["POST", "/x", "{}"]
    assert json.loads(service.request("/x", job, method="DELETE")) == ["DELETE", "/x", ""]
    assert len(service.request("/large", job)) > 300_000


@pytest.mark.parametrize("path", ERRORS)
def test_error_has_message_from_service(service: NodeHttpClient, path: str) -> None:
    with pytest.raises(CommandFailed, match=r"^nas-1: parse error$") as caught:
        service.request(path, Job("test"))
    assert caught.value.status == 400


def test_hanging_service_times_out_or_is_cancelled(service: NodeHttpClient) -> None:
    with pytest.raises(CommandTimeout, match="no response within"):
        service.request("/slow", Job("test"), timeout_seconds=0.3)
    job = Job("test")
    threading.Timer(0.2, job.cancel).start()
    with pytest.raises(Cancelled):
        service.request("/slow", job)


def failure(node: NodeHttpClient) -> NasError:
    with pytest.raises(NasError) as caught:
        node.request("/", Job("test"))
    return caught.value


def test_closed_port_wrong_protocol_and_forbidden_forwarding(sshd: FakeSshd, nodes: SshNodes) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]

        def talk(answer: bytes) -> None:
            line, _address = other.accept()
            with line:
                line.recv(1000)
                line.sendall(answer)

        for answer, said in (
            (b"SSH-2.0-no\r\n", "could not be parsed"),
            (b"", "closed the connection during the request"),
        ):
            threading.Thread(target=talk, args=(answer,), daemon=True).start()
            assert said in str(failure(NodeHttpClient(nodes["nas-1"], port)))
    error = failure(NodeHttpClient(nodes["nas-1"], port))
    assert isinstance(error, ServiceDown)
    assert str(error) == f"Nothing is listening on 127.0.0.1:{port} on nas-1."

    sshd.refuse_forwarding = True
    error = failure(NodeHttpClient(nodes["nas-1"], port))
    assert isinstance(error, NodeError)
    assert "AllowTcpForwarding" in error.hint
