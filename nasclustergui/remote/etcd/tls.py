"""Loads the certificates of an etcd profile and diagnoses failed TLS connections."""

import os
import socket
import ssl
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.text import printable
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_limited
from nasclustergui.local.system_trust import system_ca_certificates
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.remote.tls_probe import unverified_context

MAX_PEM_BYTES = 1 << 20  # In bytes; five times the size of a bundle of all public CAs.
# OpenSSL's X509_V_ERR_… codes.
_VERIFY_EXPIRED = 10
_VERIFY_NOT_YET = 9
_VERIFY_HOST = 62
_VERIFY_ADDRESS = 64


@dataclass(frozen=True)
class TlsFiles:
    """The profile's PEM data (None where it names no file), and an equivalent OpenSSL context."""

    ca: bytes | None
    cert: bytes | None
    key: bytes | None
    _context: ssl.SSLContext
    ca_path: str = ""
    cert_path: str = ""

    @cached_property
    def context(self) -> ssl.SSLContext:
        """The context, with the system's CAs if the profile names none. Profiles without TLS never load those.

        They are loaded as a list that gRPC gets too, so that a diagnosis with it applies to gRPC's connection.
        """
        for certificate in system_ca_certificates() if self.ca is None else ():
            with suppress(ssl.SSLError):  # One that OpenSSL cannot read must not lock out the others.
                self._context.load_verify_locations(cadata=certificate)
        return self._context

    def grpc_roots(self) -> bytes | None:
        """Return the CAs for gRPC, which cannot use a context. With None, it uses its own setting or its own list."""
        if self.ca is not None or os.environ.get("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH"):
            return self.ca
        return "".join(map(ssl.DER_cert_to_PEM_cert, self.context.get_ca_certs(binary_form=True))).encode() or None


def load_tls(profile: EtcdProfile) -> TlsFiles:
    """Read and validate the profile's files. Raises InvalidInput, which names the file and the problem."""
    if bool(profile.cert) != bool(profile.key):
        text = _("The etcd profile has a client certificate without a key, or a key without a certificate.")
        raise InvalidInput(text, field="key" if profile.cert else "cert", hint=_("Specify both files or neither."))
    ca = _read_pem(profile.ca, "ca", b"CERTIFICATE")
    cert = _read_pem(profile.cert, "cert", b"CERTIFICATE")
    key = _read_pem(profile.key, "key", b"PRIVATE KEY")
    if key is not None and b"ENCRYPTED" in key:
        raise _file_error(profile.key, "key", _("it is protected by a passphrase, which etcd clients do not support"))
    return TlsFiles(
        ca=ca, cert=cert, key=key, _context=_create_context(profile, ca), ca_path=profile.ca, cert_path=profile.cert
    )


def _create_context(profile: EtcdProfile, ca: bytes | None) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.set_alpn_protocols(["h2"])
    try:
        if ca is not None:
            # `cadata` must be ASCII, but a bundle may have accented names in its comments.
            context.load_verify_locations(cadata=ca.decode("ascii", "ignore"))
    except ssl.SSLError as error:
        raise _file_error(profile.ca, "ca", _("its certificate cannot be read"), str(error)) from error
    if profile.cert:
        try:
            context.load_cert_chain(_path(profile.cert), _path(profile.key), password=lambda: "")
        except ssl.SSLError as error:
            if error.reason == "KEY_VALUES_MISMATCH":
                reason = _("it does not match the certificate {cert}").format(cert=profile.cert)
                raise _file_error(profile.key, "key", reason, str(error)) from error
            reason = _("it or the key {key} cannot be read").format(key=profile.key)
            raise _file_error(profile.cert, "cert", reason, str(error)) from error
    return context


def _path(text: str) -> Path:
    return Path(text).expanduser()


def _read_pem(text: str, field: str, kind: bytes) -> bytes | None:
    if not text:
        return None
    try:
        path = _path(text)
        if path.exists() and not path.is_file():
            raise _file_error(text, field, _("it is not a file"))
        content = read_limited(path, MAX_PEM_BYTES)
    except OSError as error:
        raise _file_error(text, field, os_error_text(error)) from error
    except (ValueError, RuntimeError) as error:  # A NUL in the name, or an unknown ~user.
        raise _file_error(text, field, str(error)) from error
    if "-----BEGIN ".encode("utf-16-le")[:-1] in content:  # OpenSSL and etcdctl open these files themselves.
        raise _file_error(text, field, _("it is saved as UTF-16, but must be UTF-8"))
    if b"-----BEGIN " not in content or kind + b"-----" not in content:
        reason = _("it contains no certificate in PEM format")
        raise _file_error(text, field, _("it contains no private key in PEM format") if field == "key" else reason)
    # OpenSSL skips the byte order marks of joined files, but gRPC does not.
    return decode_text(content, errors="replace").replace("\N{BYTE ORDER MARK}", "").encode()


def _file_error(path: str, field: str, reason: str, details: str = "") -> InvalidInput:
    text = _("The file {path} in the etcd profile cannot be used: {reason}.").format(
        path=printable(path), reason=reason
    )
    hint = _("Correct the file's path in the cluster's profile, or replace the file.")
    return InvalidInput(text, field=field, hint=hint, details=details).with_settings_section("etcd")


def probe_tls_error(endpoint: Endpoint, tls: TlsFiles, timeout: float = 1.5) -> str:
    """Connect once with OpenSSL and return a sentence on the TLS problem, or "" if TLS is not the cause.

    gRPC itself only reports "Unwrap failed" or "Socket closed". Blocks for up to `timeout` seconds per stage.
    """
    try:
        with socket.create_connection((endpoint.host, endpoint.port), timeout) as plain:
            if not endpoint.tls:
                return _diagnose_plain_endpoint(endpoint, plain)
            with tls.context.wrap_socket(plain, server_hostname=endpoint.host) as secure:
                return _diagnose_after_handshake(endpoint, secure, tls)
    except ssl.SSLCertVerificationError as error:
        return _describe_verify_error(endpoint, tls, error)
    except ssl.SSLError as error:
        return _describe_handshake_error(endpoint, tls, error)
    except OSError:
        return ""


def accepts_client_certificate(endpoint: Endpoint, files: EtcdProfile, timeout: float = 5.0) -> bool | None:
    """Return whether the member answers a client with this certificate, or None if it neither does nor refuses it."""
    context = load_tls(files).context
    context.set_alpn_protocols(["http/1.1"])
    try:
        with (
            socket.create_connection((endpoint.host, endpoint.port), timeout) as plain,
            context.wrap_socket(plain, server_hostname=endpoint.host) as secure,
        ):
            with suppress(OSError):  # The refusal may have arrived already.
                secure.sendall(b"GET /version HTTP/1.0\r\n\r\n")
            return True if secure.recv(1) else None
    except ssl.SSLError as error:
        return False if (error.reason or "").endswith(("ALERT_BAD_CERTIFICATE", "ALERT_UNKNOWN_CA")) else None
    except OSError:
        return None


def _diagnose_plain_endpoint(endpoint: Endpoint, plain: socket.socket) -> str:
    try:
        with unverified_context().wrap_socket(plain):
            pass
    except ssl.SSLError as error:
        if "ALERT" not in (error.reason or ""):
            return ""
    except OSError:
        return ""
    return _("{endpoint} uses TLS. Change the endpoint to https://.").format(endpoint=endpoint.url)


def _diagnose_after_handshake(endpoint: Endpoint, secure: ssl.SSLSocket, tls: TlsFiles) -> str:
    """Read from the connection, since a TLS 1.3 server rejects a client certificate only after the handshake."""
    try:
        secure.recv(1)
    except ssl.SSLError as error:
        return _describe_handshake_error(endpoint, tls, error)
    except OSError:
        pass
    return ""


def _describe_handshake_error(endpoint: Endpoint, tls: TlsFiles, error: ssl.SSLError) -> str:
    reason = error.reason or ""
    if reason in ("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "RECORD_LAYER_FAILURE"):
        return _("{endpoint} does not use TLS. If it is etcd, change the endpoint to http://.").format(
            endpoint=endpoint.url
        )
    if "ALERT" not in reason:
        return ""
    if "INTERNAL_ERROR" in reason:  # etcd reads its certificate and key again for each connection.
        text = _("{endpoint} cannot complete a TLS handshake. Check etcd's certificate and key files on that node.")
        return text.format(endpoint=endpoint.url)
    if tls.cert is None:
        return _("{endpoint} requires a client certificate, but the profile has none.").format(endpoint=endpoint.url)
    return _("{endpoint} rejected the client certificate {cert}.").format(endpoint=endpoint.url, cert=tls.cert_path)


def _describe_verify_error(endpoint: Endpoint, tls: TlsFiles, error: ssl.SSLCertVerificationError) -> str:
    wrong_host = _("The certificate of {endpoint} was issued for a different host name.")
    messages = {
        _VERIFY_EXPIRED: _("The certificate of {endpoint} has expired."),
        _VERIFY_NOT_YET: _("The certificate of {endpoint} is not valid yet. One of the clocks is wrong."),
        _VERIFY_HOST: wrong_host,
        _VERIFY_ADDRESS: wrong_host,
    }
    unsigned = _("The certificate of {endpoint} is not signed by the CA in {ca}.")
    if tls.ca is None:
        unsigned = _(
            "The certificate of {endpoint} is not signed by a public CA, and the profile has no CA certificate."
        )
    return messages.get(error.verify_code, unsigned).format(endpoint=endpoint.url, ca=tls.ca_path)
