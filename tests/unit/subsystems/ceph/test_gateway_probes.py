"""The contact probes of object gateways, against a local server that treats host names as radosgw does."""

import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from nasclustergui.core.probes import FailureKind, Observation, Probe
from nasclustergui.core.secret import Secret
from nasclustergui.local import certificates
from nasclustergui.remote.probes import probe_from_workstation

NAME = "s3.example.org"
PATIENT = 30.0
Start = Callable[..., int]


class Gateway(ThreadingHTTPServer):
    """`hangs_at` is the number of the request, from 1, that gets no response."""

    dns_name = NAME
    hangs_at = 0
    request_count = 0


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Gateway

    def do_GET(self) -> None:
        self.server.request_count += 1
        if self.server.request_count == self.server.hangs_at:
            return
        host = self.headers["Host"]
        bucket = self.path[1:] if host in (self.server.dns_name, "127.0.0.1") else host
        body = f"<Error><BucketName>{bucket}</BucketName></Error>".encode()
        self.send_response_only(404)
        self.send_header("x-amz-request-id", "tx1")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    with ExitStack() as stack:

        def start_gateway(*, certified: str = NAME, lifetime: float = 1e6, hangs_at: int = 0) -> int:
            passphrase = Secret("of the CA")
            key = certificates.create_encrypted_key(passphrase)
            ca = certificates.create_authority("CA", key, lifetime_seconds=1e7, passphrase=passphrase)
            issued = certificates.issue_certificate(
                ca, key, "s3", [certified], lifetime_seconds=lifetime, passphrase=passphrase
            )
            (tmp_path / "gateway.pem").write_bytes(issued.certificate + issued.key)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(tmp_path / "gateway.pem")
            server = stack.enter_context(Gateway(("127.0.0.1", 0), Handler))
            server.hangs_at = hangs_at
            server.socket = context.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            stack.callback(server.shutdown)
            return server.server_port

        yield start_gateway


def probe(kind: str, port: int, timeout: float = PATIENT, **arguments: object) -> Observation:
    return probe_from_workstation([Probe(kind, "S3", {"host": "127.0.0.1", "port": port, **arguments})], timeout)[0]


@pytest.mark.parametrize(
    ("gateway", "server_name", "detail"),
    [
        ({}, NAME, ""),
        ({}, "", ""),
        ({"certified": "127.0.0.1"}, "", ""),
        ({"lifetime": 1e-6}, "", "Certificate: certificate has expired"),
        ({"certified": "old.example.org"}, NAME, "Certificate: Hostname mismatch"),
        ({"certified": "old.example.org"}, "", "The gateway takes old.example.org for a bucket"),
    ],
)
def test_certificate_must_be_valid_for_a_served_name(
    start: Start, gateway: dict, server_name: str, detail: str
) -> None:
    seen = probe("ceph.gateway_certificate", start(**gateway), server_name=server_name)
    assert seen.failure is (FailureKind.BAD_RESPONSE if detail else None)
    assert seen.detail.startswith(detail)


def test_gateway_must_know_the_clients_name(start: Start) -> None:
    port = start()
    assert probe("ceph.gateway", port, tls=True).succeeded
    assert probe("ceph.gateway", port, tls=True, server_name=NAME).succeeded
    assert "for a bucket" in probe("ceph.gateway", port, tls=True, server_name="new.example.org").detail


def test_only_a_gateway_that_passes_the_load_balancer_s_check_can_lack_its_pools(start: Start) -> None:
    assert probe("ceph.s3_pools", start(), server_name=NAME).succeeded
    assert probe("ceph.s3_pools", start(hangs_at=1), timeout=3, server_name=NAME).failure is FailureKind.CANNOT_RUN
    assert probe("ceph.s3_pools", start(hangs_at=4), timeout=3, server_name=NAME).failure is FailureKind.NO_RESPONSE
