"""A server that requires client certificates is reported the same way with every TLS version."""

import socket
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.certs import endpoint_state
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.remote.etcd.tls import load_tls
from nasclustergui.remote.tls_probe import _plain_certificate
from tests.support.etcd_cluster import Pki

VERSIONS = (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3)


@pytest.fixture(scope="module")
def pki(tmp_path_factory: pytest.TempPathFactory) -> Pki:
    authority = Pki(tmp_path_factory.mktemp("tls") / "pki")
    authority.sign("root")
    return authority


@pytest.fixture(params=VERSIONS, ids=lambda version: version.name)
def server(pki: Pki, request: pytest.FixtureRequest) -> Iterator[Endpoint]:
    """A server that requires a client certificate and responds to any client that has one."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.maximum_version = request.param
    context.load_cert_chain(pki.path("server.crt"), pki.path("server.key"))
    context.load_verify_locations(pki.path("ca.crt"))
    context.verify_mode = ssl.CERT_REQUIRED
    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=_serve, args=(listener, context), daemon=True).start()
        yield Endpoint("127.0.0.1", listener.getsockname()[1], True)


def _serve(listener: socket.socket, context: ssl.SSLContext) -> None:
    while True:
        try:
            plain, _address = listener.accept()
        except OSError:
            return
        try:
            with plain, context.wrap_socket(plain, server_side=True) as secure:
                secure.settimeout(0.2)
                secure.recv(100)
                secure.sendall(b"x")
        except OSError:
            continue


def test_server_requiring_client_certificate_is_reachable(server: Endpoint, pki: Pki) -> None:
    tls = load_tls(EtcdProfile((server.url,), pki.path("ca.crt"), pki.path("root.crt"), pki.path("root.key")))
    state = endpoint_state(server, tls, 1.0)
    assert (state.encrypted, state.requires_client_cert, state.read_error) == (True, True, "")
    assert state.certificate is not None
    assert (state.certificate.subject, "127.0.0.1" in state.certificate.alt_names) == ("server", True)


@pytest.mark.parametrize("header", ["\ufeff", "# Issuer: Müller GmbH\n"])
def test_ca_file_may_contain_non_ascii_text(header: str, pki: Pki, tmp_path: Path) -> None:
    bundle = tmp_path / "bundle.crt"
    bundle.write_bytes(header.encode() + Path(pki.path("ca.crt")).read_bytes())
    tls = load_tls(EtcdProfile(("https://127.0.0.1:2379",), str(bundle)))
    assert tls.context.cert_store_stats()["x509"] == 1


def test_missing_client_certificate_is_reported(server: Endpoint, pki: Pki) -> None:
    state = endpoint_state(server, load_tls(EtcdProfile((server.url,), pki.path("ca.crt"))), 1.0)
    assert (state.encrypted, state.requires_client_cert) == (True, True)
    assert "requires a client certificate, but the profile has none" in state.read_error
    assert state.certificate is not None


@given(st.binary(max_size=60))
def test_arbitrary_bytes_yield_no_invented_certificate(records: bytes) -> None:
    found = _plain_certificate(records)
    assert found is None or found in records
