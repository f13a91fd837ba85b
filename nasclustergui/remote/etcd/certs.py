"""Inspects the TLS setup of etcd's endpoints: encryption, server certificate and client certificate requirement."""

import socket
import ssl
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cryptography import x509
from cryptography.x509.oid import NameOID

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.stored import stored_as
from nasclustergui.local.certificates import Certificate, parse_certificate
from nasclustergui.local.files import read_limited
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.endpoint import Endpoint, parse_endpoint
from nasclustergui.remote.etcd.recorded import record_and_replay
from nasclustergui.remote.etcd.tls import MAX_PEM_BYTES, TlsFiles, load_tls, probe_tls_error
from nasclustergui.remote.tls_probe import server_certificate, unverified_context

_PROBE_TIMEOUT = 2.0  # Seconds for each stage of probing one endpoint.
# TLS 1.3 rejects a client only after the handshake, so send a request.
_PROBE_REQUEST = b"GET /version HTTP/1.0\r\n\r\n"


@stored_as(read_error="fault", requires_client_cert="demands")
@dataclass(frozen=True)
class EndpointTls:
    """The TLS properties of an endpoint."""

    url: str
    encrypted: bool | None = None  # Whether it uses TLS; None if it is unreachable.
    requires_client_cert: bool | None = None  # Whether it requires a client certificate; None if unknown.
    certificate: Certificate | None = None
    read_error: str = ""  # A sentence on why the TLS handshake fails, or "".


@stored_as(read_error="fault")
@dataclass(frozen=True)
class ProfileCertificate:
    """A certificate file named in the profile. `kind` is "ca" or "cert"; `read_error` says why it is unreadable."""

    kind: str
    path: str
    certificate: Certificate | None = None
    read_error: str = ""


@record_and_replay
def own_files(client: EtcdClient) -> tuple[ProfileCertificate, ...]:
    """Read the CA and client certificates that the profile names."""
    named = (("cert", client.profile.cert), ("ca", client.profile.ca))
    return tuple(_read_profile_certificate(kind, path) for kind, path in named if path)


def common_name(profile: EtcdProfile) -> str:
    """Return the user name in the profile's client certificate, or "" if there is none."""
    try:
        subject = x509.load_pem_x509_certificate(read_limited(Path(profile.cert).expanduser(), MAX_PEM_BYTES)).subject
    except OSError, ValueError:
        return ""  # The connection attempt will report the problem.
    names = subject.get_attributes_for_oid(NameOID.COMMON_NAME)
    return str(names[0].value) if names else ""


@record_and_replay
def endpoint_states(client: EtcdClient) -> tuple[EndpointTls, ...]:
    """Probe all of the profile's endpoints in parallel.

    Blocks for up to four times `_PROBE_TIMEOUT`. Raises InvalidInput.
    """
    tls = load_tls(client.profile)
    endpoints = client.endpoints
    with ThreadPoolExecutor(len(endpoints), "etcd-certs") as pool:
        return tuple(pool.map(lambda endpoint: endpoint_state(endpoint, tls), endpoints))


def endpoint_state(endpoint: Endpoint, tls: TlsFiles, timeout: float = _PROBE_TIMEOUT) -> EndpointTls:
    """Probe one endpoint. Blocks."""
    fault = probe_tls_error(endpoint, tls, timeout)
    try:
        if not endpoint.tls:
            with socket.create_connection((endpoint.host, endpoint.port), timeout):
                return EndpointTls(endpoint.url, encrypted=bool(fault), read_error=fault)
        certificate = _fetch_certificate(endpoint, timeout)
    except ssl.SSLError:
        return EndpointTls(endpoint.url, read_error=fault)
    except OSError as error:
        return EndpointTls(endpoint.url, read_error=fault or os_error_text(error))
    return EndpointTls(
        url=endpoint.url,
        encrypted=True,
        requires_client_cert=_requires_client_certificate(endpoint, timeout),
        certificate=certificate,
        read_error=fault,
    )


def fetch_served_certificate(url: str) -> Certificate | None:
    """Return the certificate that an endpoint presents, valid or not, or None if there is no TLS handshake."""
    try:
        return _fetch_certificate(parse_endpoint(url), _PROBE_TIMEOUT)
    except OSError:
        return None


def _fetch_certificate(endpoint: Endpoint, timeout: float) -> Certificate | None:
    with _connect(endpoint, timeout) as plain:
        der = server_certificate(plain, endpoint.host)
    return parse_certificate(ssl.DER_cert_to_PEM_cert(der).encode("ascii")) if der else None


def _requires_client_certificate(endpoint: Endpoint, timeout: float) -> bool | None:
    try:
        with _connect(endpoint, timeout) as plain, unverified_context().wrap_socket(plain) as secure:
            secure.sendall(_PROBE_REQUEST)
            return not secure.recv(1)
    except ssl.SSLError, ConnectionError:
        return True
    except OSError:
        return None


def _connect(endpoint: Endpoint, timeout: float) -> socket.socket:
    return socket.create_connection((endpoint.host, endpoint.port), timeout)


def _read_profile_certificate(kind: str, path: str) -> ProfileCertificate:
    try:
        return ProfileCertificate(kind, path, parse_certificate(read_limited(Path(path).expanduser(), MAX_PEM_BYTES)))
    except InvalidInput as error:
        return ProfileCertificate(kind, path, read_error=str(error))
    except OSError as error:
        return ProfileCertificate(kind, path, read_error=os_error_text(error))
