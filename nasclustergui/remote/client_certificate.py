"""Load a TLS client certificate from memory."""

import secrets
import ssl
import tempfile
from pathlib import Path

from cryptography.hazmat.primitives import serialization


def load_client_certificate(context: ssl.SSLContext, certificate: bytes, key: bytes) -> None:
    """`ssl` reads keys only from files, so it gets a temporary one, encrypted with a password that is never stored."""
    password = secrets.token_hex(32).encode()
    encrypted_key = serialization.load_pem_private_key(key, password=None).private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.BestAvailableEncryption(password)
    )
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder:  # A virus scanner may have it open.
        path = Path(folder, "client.pem")
        path.write_bytes(certificate + b"\n" + encrypted_key)
        context.load_cert_chain(path, password=password)
