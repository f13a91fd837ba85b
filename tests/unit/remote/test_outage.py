"""Measuring outages against a local test server."""

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from nasclustergui.core.job import Job
from nasclustergui.remote.outage import is_serving, measure_outage


class Server(ThreadingHTTPServer):
    """Responds with `status`, or closes the connection if that is 0."""

    status = 200
    request_queue_size = 50


class Handler(BaseHTTPRequestHandler):
    server: Server

    def do_GET(self) -> None:
        if self.server.status:
            self.send_response(self.server.status if self.path == "/" else 404)
            self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        """Quietly."""


@pytest.fixture
def server() -> Iterator[Server]:
    with Server(("127.0.0.1", 0), Handler) as made:
        threading.Thread(target=made.serve_forever, args=(0.05,), daemon=True).start()
        yield made
        made.shutdown()


def test_is_serving(server: Server) -> None:
    port = server.server_port
    assert is_serving("127.0.0.1", port)
    assert is_serving("127.0.0.1", port, "/")
    assert is_serving("127.0.0.1", port, "/gone")
    server.status = 0
    assert is_serving("127.0.0.1", port, "/")  # Like a server that expects TLS.
    server.status = 503
    assert not is_serving("127.0.0.1", port, "/")
    assert is_serving("127.0.0.1", port)


def test_longest_gap_is_measured(server: Server) -> None:
    breaks = threading.Timer(0.5, setattr, (server, "status", 503))
    mends = threading.Timer(1.5, setattr, (server, "status", 200))
    breaks.start()
    mends.start()
    job = Job("count")
    outage = measure_outage("127.0.0.1", server.server_port, "/", 2.5, job)
    assert 0.5 < outage.seconds < 2.5
    assert 0 < outage.failed < outage.tries
    assert 0.5 < (job.progress or 0) <= 1


def test_permanent_outage(server: Server) -> None:
    server.status = 503
    outage = measure_outage("127.0.0.1", server.server_port, "/", 0.3, Job("count"))
    assert outage.failed == outage.tries
    assert outage.seconds == pytest.approx(0.3)
