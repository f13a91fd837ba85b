"""Retrieves a TLS server's certificate, even if the server requires a client certificate.

With TLS 1.2 such a server aborts the handshake before OpenSSL exposes the certificate, but it was sent unencrypted.
With TLS 1.3 it is encrypted, but the client is only rejected after the handshake (RFC 5246 7.4, RFC 8446 4.4).
"""

import socket
import ssl

from nasclustergui.core.i18n import _

# ContentType, HandshakeType
_HANDSHAKE = 22
_CERTIFICATE_MESSAGE_TYPE = 11
_CHUNK_SIZE = 1 << 16


def server_certificate(sock: socket.socket, host: str) -> bytes | None:
    """Return the server's certificate in DER format, or None if it sends none. Raises OSError, including ssl.SSLError.

    Nothing is verified, so nothing sensitive is sent over this connection.
    """
    incoming = ssl.MemoryBIO()
    outgoing = ssl.MemoryBIO()
    secure = unverified_context().wrap_bio(incoming, outgoing, server_hostname=host)
    received = bytearray()
    while True:
        try:
            secure.do_handshake()
            return secure.getpeercert(binary_form=True)
        except ssl.SSLWantReadError:
            sock.sendall(outgoing.read())
            chunk = sock.recv(_CHUNK_SIZE)
            if not chunk:
                raise ConnectionResetError(_("the connection was closed during the handshake")) from None
            received += chunk
            incoming.write(chunk)
        except ssl.SSLError:
            der = _plain_certificate(bytes(received))
            if der is None:
                raise
            return der


def unverified_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def _plain_certificate(records: bytes) -> bytes | None:
    """Extract the first certificate from a TLS 1.2 handshake, or return None if none is in plain text."""
    messages = b"".join(_handshakes(records))
    offset = 0
    while offset + 4 <= len(messages):
        kind = messages[offset]
        size = int.from_bytes(messages[offset + 1 : offset + 4])
        body = messages[offset + 4 : offset + 4 + size]
        if kind == _CERTIFICATE_MESSAGE_TYPE and len(body) == size > 6:
            # List length, first certificate's length, first certificate.
            return body[6 : 6 + int.from_bytes(body[3:6])]
        offset += 4 + size
    return None


def _handshakes(records: bytes) -> list[bytes]:
    """Return the payloads of the handshake records. A message may span several."""
    payloads = []
    offset = 0
    while offset + 5 <= len(records):
        size = int.from_bytes(records[offset + 3 : offset + 5])
        if records[offset] == _HANDSHAKE:
            payloads.append(records[offset + 5 : offset + 5 + size])
        offset += 5 + size
    return payloads
