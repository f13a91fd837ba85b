"""The certificate authorities that the operating system trusts."""

import re
import ssl
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

MACOS_ROOTS_KEYCHAIN = "/System/Library/Keychains/SystemRootCertificates.keychain"
LIST_MACOS_ROOTS = ("/usr/bin/security", "find-certificate", "-a", "-p", MACOS_ROOTS_KEYCHAIN)
_KEYCHAIN_TIMEOUT = 10.0  # seconds
_HASHED_NAMES = "????????.[0-9]"  # the files that OpenSSL reads from a directory of CAs
_PEM_CERTIFICATE = re.compile(rf"{ssl.PEM_HEADER}[\w\s+/=]+{ssl.PEM_FOOTER}")


def system_tls_context() -> ssl.SSLContext:
    """Return a client context that verifies servers against the system's certificate store.

    Do not add a profile's own CA to it: the system's CAs would stay trusted as well.
    """
    import truststore  # Loads the system's security libraries.

    context = truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if sys.platform in ("win32", "darwin"):
        return context
    # Here truststore only loads the distribution's CA bundle into an OpenSSL context, but again for each connection,
    # which takes 0.1 s. Have it do so once, and use that context.
    return context.wrap_bio(ssl.MemoryBIO(), ssl.MemoryBIO(), server_hostname="localhost").context


def system_ca_certificates() -> list[bytes]:
    """List the system's CAs in DER format, for code that cannot have the system verify a connection.

    On macOS these are Apple's roots only: the other keychains also hold certificates that nobody trusts.
    """
    if sys.platform == "darwin":
        found = _read_macos_roots()
    elif sys.platform == "win32":
        found = ssl.create_default_context().get_ca_certs(binary_form=True)
    else:
        found = system_tls_context().get_ca_certs(binary_form=True) + _read_ca_directory()
    return list(dict.fromkeys(found))


def _read_macos_roots() -> list[bytes]:
    try:
        listing = subprocess.run(LIST_MACOS_ROOTS, capture_output=True, timeout=_KEYCHAIN_TIMEOUT, check=True)
    except OSError, subprocess.SubprocessError:
        return []
    return _parse_bundle(listing.stdout)


def _read_ca_directory() -> list[bytes]:
    """Read OpenSSL's directory of CAs, which a context loads only on demand and therefore does not list."""
    directory = ssl.get_default_verify_paths().capath
    found: list[bytes] = []
    for path in sorted(Path(directory).glob(_HASHED_NAMES)) if directory else ():
        with suppress(OSError, ValueError):  # a dangling link or a damaged file
            found += _parse_bundle(path.read_bytes())
    return found


def _parse_bundle(bundle: bytes) -> list[bytes]:
    return [ssl.PEM_cert_to_DER_cert(pem) for pem in _PEM_CERTIFICATE.findall(bundle.decode("ascii", "ignore"))]
