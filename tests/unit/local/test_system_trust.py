"""Every TLS client trusts the system's CAs, unless the profile names a CA: then it trusts only that one."""

import ssl
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.core.profile import ConsulProfile, EtcdProfile, Profile, ServerKind, ServerProfile
from nasclustergui.local import system_trust
from nasclustergui.local.authority import UnlockedAuthority
from nasclustergui.remote import updates
from nasclustergui.remote.consul import connect
from nasclustergui.remote.etcd import metrics
from nasclustergui.remote.etcd.connection import MemberConnection
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.remote.etcd.errors import RpcFailed
from nasclustergui.remote.etcd.rpc import etcd_protos, grpc_module
from nasclustergui.remote.etcd.tls import load_tls
from nasclustergui.remote.http_server import ExternalServerClient
from nasclustergui.remote.http_transport import DirectConnection, TlsConnection
from nasclustergui.remote.ssh.tunnel import request_deadline
from tests.support.authority import example_authority

HOST = "127.0.0.1"
BODY = b"etcd_server_has_leader 1\n"
TIMEOUT = 30.0
needs_replaceable_store = pytest.mark.skipif(sys.platform != "linux", reason="would have to change the system's store")
Connect = Callable[[int, str], object]


class _Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(BODY)))
        self.end_headers()
        self.wfile.write(BODY)

    def log_message(self, *_arguments: object) -> None:
        pass


@contextmanager
def https_server(authority: UnlockedAuthority, folder: Path, host: str = HOST) -> Iterator[int]:
    issued = authority.issue(host, [host])
    (folder / "server.pem").write_bytes(issued.certificate + issued.key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "server.pem")
    with ThreadingHTTPServer((HOST, 0), _Handler) as server:
        server.handle_error = lambda *_arguments: None  # A client that rejects the certificate just disconnects.
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


@contextmanager
def grpc_server(authority: UnlockedAuthority, _folder: Path, host: str = HOST) -> Iterator[int]:
    issued = authority.issue(host, [host])
    grpc = grpc_module()
    status = grpc.unary_unary_rpc_method_handler(lambda _request, _context: b"")
    with ThreadPoolExecutor(1) as pool:
        server = grpc.server(
            pool, [grpc.method_handlers_generic_handler("etcdserverpb.Maintenance", {"Status": status})]
        )
        port = server.add_secure_port(f"{HOST}:0", grpc.ssl_server_credentials([(issued.key, issued.certificate)]))
        server.start()
        try:
            yield port
        finally:
            server.stop(None).wait()


def query_prometheus(port: int, ca: str) -> None:
    no_nodes: Any = None
    settings = ServerProfile(url=f"https://{HOST}:{port}", ca=ca)
    ExternalServerClient(Profile("test", ()), ServerKind.PROMETHEUS, no_nodes, settings).request("/", None)


def check_for_updates(port: int, _ca: str) -> None:
    updates._fetch(f"https://{HOST}:{port}/manifest.json")


def connect_to_consul(port: int, ca: str) -> None:
    node: Any = SimpleNamespace(
        run=lambda _command, _job: SimpleNamespace(status=0, stdout=Path(ca).read_text("utf-8"))
    )
    context = connect._read_tls_context(node, ConsulProfile(tls=True, ca_file=ca), None)
    with request_deadline(TIMEOUT, None), closing(DirectConnection(HOST, port)) as connection:
        TlsConnection(connection, context, HOST)


def read_etcd_metrics(port: int, ca: str) -> None:
    metrics._read_metrics(EtcdProfile(ca=ca), f"https://{HOST}:{port}")


def call_etcd(port: int, ca: str) -> None:
    with closing(MemberConnection(Endpoint(HOST, port, True), load_tls(EtcdProfile(ca=ca)), "", None)) as member:
        member.wait_for_reply(member.start_call("Maintenance.Status", etcd_protos().StatusRequest(), TIMEOUT, ()), None)


CLIENTS_WITH_CA_SETTING = [query_prometheus, connect_to_consul, read_etcd_metrics, call_etcd]
CLIENTS = [*CLIENTS_WITH_CA_SETTING, check_for_updates]


def is_accepted(client: Connect, issuer: str, folder: Path, *, profile_ca: str = "", host: str = HOST) -> bool:
    """Return whether the client accepts a server whose certificate for `host` comes from the CA called `issuer`."""
    ca_file = folder / "profile-ca.pem"
    if profile_ca:
        ca_file.write_bytes(example_authority(profile_ca).certificate)
    server = grpc_server if client is call_etcd else https_server
    with server(example_authority(issuer), folder, host) as port:
        try:
            client(port, str(ca_file) if profile_ca else "")
        except NasError, RpcFailed, ssl.SSLCertVerificationError:
            return False
    return True


@pytest.fixture(autouse=True)
def _system_store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Make "system" the only CA of a Linux system."""
    (tmp_path / "bundle.pem").write_bytes(example_authority("system").certificate)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "bundle.pem"))
    monkeypatch.setenv("SSL_CERT_DIR", str(tmp_path / "certs"))
    monkeypatch.delenv("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", raising=False)


@needs_replaceable_store
@pytest.mark.parametrize("client", CLIENTS)
def test_system_ca_is_trusted_for_the_right_host(client: Connect, tmp_path: Path) -> None:
    assert is_accepted(client, "system", tmp_path)
    assert not is_accepted(client, "system", tmp_path, host="other.example.org")


@pytest.mark.parametrize("client", CLIENTS)
def test_unknown_ca_is_rejected(client: Connect, tmp_path: Path) -> None:
    assert not is_accepted(client, "own", tmp_path)


@pytest.mark.parametrize("client", CLIENTS_WITH_CA_SETTING)
def test_ca_of_the_profile_is_the_only_trusted_one(client: Connect, tmp_path: Path) -> None:
    assert is_accepted(client, "own", tmp_path, profile_ca="own")
    assert not is_accepted(client, "system", tmp_path, profile_ca="own")


@pytest.mark.parametrize("client", CLIENTS_WITH_CA_SETTING)
def test_ca_file_may_have_a_byte_order_mark(client: Connect, tmp_path: Path) -> None:
    ca_file = tmp_path / "saved in Notepad.pem"
    ca_file.write_text(example_authority("own").certificate.decode(), encoding="utf-8-sig", newline="\r\n")
    server = grpc_server if client is call_etcd else https_server
    with server(example_authority("own"), tmp_path, HOST) as port:
        client(port, str(ca_file))


def test_grpc_keeps_its_own_setting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", "roots.pem")
    assert load_tls(EtcdProfile()).grpc_roots() is None


def der_of(name: str) -> bytes:
    return ssl.PEM_cert_to_DER_cert(example_authority(name).certificate.decode())


@needs_replaceable_store
def test_bundle_and_directory_are_listed(tmp_path: Path) -> None:
    directory = tmp_path / "certs"
    directory.mkdir()
    (directory / "0123abcd.0").write_bytes(example_authority("own").certificate)
    (directory / "1123abcd.0").write_bytes(example_authority("system").certificate)
    (directory / "2123abcd.0").symlink_to("removed.pem")
    (directory / "not-installed.pem").write_bytes(example_authority().certificate)
    assert system_trust.system_ca_certificates() == [der_of("system"), der_of("own")]


@pytest.mark.parametrize(("status", "expected"), [(0, ["system", "own"]), (1, [])])
def test_keychain_listing_is_parsed(status: int, expected: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    listing = (example_authority("system").certificate + example_authority("own").certificate).decode()
    command = (sys.executable, "-c", f"print({listing!r}); raise SystemExit({status})")
    monkeypatch.setattr(system_trust, "LIST_MACOS_ROOTS", command)
    assert system_trust._read_macos_roots() == [der_of(name) for name in expected]


@pytest.mark.skipif(sys.platform == "linux", reason="a Linux system need not have any CAs")
def test_real_store_has_authorities(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("SSL_CERT_FILE")
    assert system_trust.system_ca_certificates()
