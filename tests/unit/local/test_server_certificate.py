"""Load the certificates that users supply, and probe a server that has one."""

import codecs
import datetime
import ssl
import threading
from collections.abc import Iterator
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from nasclustergui.cluster.s3_setup.plans import plan_set_up_s3
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.probes import Probe
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.local import certificates, server_certificate
from nasclustergui.local.server_certificate import ServerCertificate, load_server_certificate
from nasclustergui.remote.probes import probe_from_workstation
from nasclustergui.subsystems.ceph.gateways.endpoints import certificate_probe, request_probe
from nasclustergui.subsystems.ceph.gateways.record import parse_chain
from tests.recorded.ceph_troubles.gateways import SETTINGS
from tests.support.s3_setup_states import SPEC, fresh_facts

NAME = "s3.example.org"


class Issued(NamedTuple):
    certificate: bytes
    key: bytes


def issue(name: str, issuer: Issued | None = None, *, days: tuple[int, int] = (-1, 90), is_ca: bool = False) -> Issued:
    key = certificates.create_key()
    private, signer = (serialization.load_pem_private_key(pem, None) for pem in (key, issuer.key if issuer else key))
    assert isinstance(private, ec.EllipticCurvePrivateKey)
    assert isinstance(signer, ec.EllipticCurvePrivateKey)
    subject = x509.Name.from_rfc4514_string(f"CN={name}")
    start, end = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=count) for count in days)
    issuer_name = x509.load_pem_x509_certificate(issuer.certificate).subject if issuer else subject
    builder = x509.CertificateBuilder(
        issuer_name, subject, private.public_key(), x509.random_serial_number(), start, end
    )
    builder = builder.add_extension(x509.BasicConstraints(is_ca, path_length=None), critical=True)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
    return Issued(builder.sign(signer, hashes.SHA256()).public_bytes(serialization.Encoding.PEM), key)


ROOT = issue("root", is_ca=True)
INTERMEDIATE = issue("intermediate", ROOT, is_ca=True)
LEAF = issue(NAME, INTERMEDIATE)
CHAIN = LEAF.certificate + INTERMEDIATE.certificate + ROOT.certificate


def load(folder: Path, *contents: bytes) -> ServerCertificate:
    paths = [folder / f"{number}.pem" for number in range(len(contents))]
    for path, content in zip(paths, contents, strict=True):
        path.write_bytes(content)
    return load_server_certificate(*map(str, paths))


@pytest.mark.parametrize(
    "contents",
    [
        (CHAIN + LEAF.key,),
        (LEAF.certificate + INTERMEDIATE.certificate, LEAF.key, ROOT.certificate),
        (ROOT.certificate + LEAF.certificate + INTERMEDIATE.certificate, LEAF.key),
        (codecs.BOM_UTF8 + CHAIN.replace(b"\n", b"\r\n"), codecs.BOM_UTF8 + LEAF.key.replace(b"\n", b"\r\n")),
        (CHAIN.decode().encode("utf-16"), LEAF.key),
    ],
    ids=["one file", "three files", "wrong order", "Windows", "UTF-16"],
)
def test_files_are_normalised(tmp_path: Path, contents: tuple[bytes, ...]) -> None:
    loaded = load(tmp_path, *contents)
    assert loaded.chain_pem == CHAIN
    assert loaded.key.reveal() == LEAF.key.decode().strip()
    assert not loaded.is_publicly_trusted


def test_root_comes_from_the_operating_system(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    roots = [ssl.PEM_cert_to_DER_cert(ROOT.certificate.decode())]
    monkeypatch.setattr(server_certificate, "system_ca_certificates", lambda: roots)
    loaded = load(tmp_path, LEAF.certificate + INTERMEDIATE.certificate, LEAF.key)
    assert loaded.chain_pem == CHAIN
    assert loaded.is_publicly_trusted


@pytest.mark.parametrize(
    ("contents", "field", "message"),
    [
        ((b"\x30\x82", LEAF.key), "certificate", "not a certificate"),
        ((CHAIN,), "key", "no private key"),
        ((CHAIN, certificates.create_key()), "key", "does not belong"),
        ((CHAIN, certificates.encrypt_key(LEAF.key, Secret("passphrase"))), "key", "passphrase"),
        ((LEAF.certificate, LEAF.key, ROOT.certificate), "ca", "“intermediate” is missing"),
        (issue(NAME, days=(-9, -1)), "certificate", "expired"),
        (issue(NAME, days=(1, 9)), "certificate", "not valid before"),
    ],
    ids=["DER", "no key", "other key", "encrypted key", "gap in the chain", "expired", "not yet valid"],
)
def test_unusable_files_are_refused(tmp_path: Path, contents: tuple[bytes, ...], field: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message) as refusal:
        load(tmp_path, *contents)
    assert refusal.value.field == field


def test_plan_needs_a_matching_name_and_hides_the_key(tmp_path: Path) -> None:
    spec = replace(SPEC, uses_cluster_ca=False, certificate=load(tmp_path, CHAIN, LEAF.key))
    with pytest.raises(InvalidInput, match=r"not valid for 10\.0\.0\.100"):
        plan_set_up_s3(fresh_facts(), spec)
    steps = with_steps_of_chained_plans(plan_set_up_s3(fresh_facts(), replace(spec, dns_name=NAME))).steps
    key_line = LEAF.key.decode().splitlines()[1]
    assert sum(key_line.encode() in step.command.stdin_with_secret() for step in steps) == 1
    assert not any(key_line in f"{step!r}{step.command_text}{step.command.stdin!r}" for step in steps)


class GatewayStub(BaseHTTPRequestHandler):
    status = 404
    header = "x-amz-request-id"
    bucket = "nascluster-probe-0"

    def do_GET(self) -> None:
        self.send_response(self.status)
        self.send_header(self.header, "1")
        self.end_headers()
        self.wfile.write(f"<Error><Code>NoSuchBucket</Code><BucketName>{self.bucket}</BucketName></Error>".encode())

    def log_message(self, *_arguments: Any) -> None:
        """Keep the test's output clean."""


@pytest.fixture
def port(tmp_path: Path) -> Iterator[int]:
    (tmp_path / "server.pem").write_bytes(CHAIN + LEAF.key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "server.pem")
    with HTTPServer(("127.0.0.1", 0), GatewayStub) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server.server_port
        server.shutdown()


def failure_of(probe: Probe) -> str:
    (observation,) = probe_from_workstation([probe], timeout=60)
    return "" if observation.succeeded else observation.detail


def test_probe_accepts_only_s3_with_a_valid_certificate(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    settings = replace(SETTINGS, dns_name=NAME)
    certificate = parse_chain(CHAIN)
    other = parse_chain(issue(NAME).certificate)
    probe = request_probe("127.0.0.1", port, settings, certificate)
    assert failure_of(probe) == ""
    assert "mismatch" in failure_of(request_probe("127.0.0.1", port, SETTINGS, certificate))
    assert "Certificate:" in failure_of(request_probe("127.0.0.1", port, settings, other))
    assert failure_of(certificate_probe("127.0.0.1", port, certificate)) == ""
    assert "earlier certificate" in failure_of(certificate_probe("127.0.0.1", port, other))
    monkeypatch.setattr(GatewayStub, "bucket", NAME)
    assert "rgw_dns_name" in failure_of(probe)
    monkeypatch.setattr(GatewayStub, "header", "x-other")
    assert "not from an S3 server" in failure_of(probe)
    monkeypatch.setattr(GatewayStub, "status", 503)
    assert failure_of(probe) == "HTTP 503"
