"""Contact probes for TCP, HTTP and ONC RPC, and the connection that other protocols build on."""

from __future__ import annotations

import errno
import os
import socket
import struct

from probe_runner import BAD_RESPONSE, CANNOT_RUN, DENIED, UNREACHABLE, Deadline, ProbeFailure

CONNECT_FAILURES = {errno.EMFILE: CANNOT_RUN, errno.ECONNRESET: DENIED}  # A reset follows an accepted connection.
MAX_RPC_REPLY = 1 << 20
LAST_FRAGMENT = 1 << 31
AUTH_NONE = bytes(8)
PADDING_BYTES = 10_000  # Fills a packet, also with jumbo frames, so that a path that loses large packets shows.
RPC_ACCEPT_ERRORS = {1: "program unavailable", 2: "program version mismatch", 3: "procedure unavailable"}


def connect(deadline: Deadline, host: str, port: int) -> socket.socket:
    """Open a TCP connection. Raises ProbeFailure."""
    try:
        connection = socket.create_connection((host, port), deadline.remaining())
    except OSError as error:
        kind = CONNECT_FAILURES.get(error.errno or 0, UNREACHABLE)
        raise ProbeFailure(kind, error.strerror or "Connection timed out") from None
    return connection


def receive(connection: socket.socket, deadline: Deadline, count: int) -> bytes:
    """Read exactly `count` bytes. Raises ProbeFailure or OSError."""
    data = b""
    while len(data) < count:
        connection.settimeout(deadline.remaining())
        block = connection.recv(count - len(data))
        if not block:
            raise ProbeFailure(BAD_RESPONSE, "Connection closed by the server")
        data += block
    return data


def tcp(deadline: Deadline, host: str, port: int) -> None:
    """Connect to a port. A hung server passes this, so use it only where the protocol is unknown."""
    connect(deadline, host, port).close()


def start_tls(connection: socket.socket, deadline: Deadline) -> socket.socket:
    """Complete a TLS handshake. The certificate is not verified, since nothing confidential is sent or read."""
    import ssl

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    connection.settimeout(deadline.remaining())
    try:
        return context.wrap_socket(connection)
    except ssl.SSLError as error:
        raise tls_failure(error) from None


def tls_failure(error: OSError) -> ProbeFailure:
    """Return the failure for a TLS error. An alert is a working server's refusal, such as for a missing certificate."""
    reason = str(getattr(error, "reason", None) or error)
    is_alert = "ALERT" in reason or reason == "TLSV1_UNRECOGNIZED_NAME"
    return ProbeFailure(DENIED if is_alert else BAD_RESPONSE, reason)


def http_status(deadline: Deadline, host: str, port: int, path: str, tls: bool, method: str = "HEAD") -> int:
    """Send one request and return the status code of the response. Raises ProbeFailure or OSError."""
    with connect(deadline, host, port) as connection:
        return exchange_http(connection, deadline, host, port, path, tls, method)


def exchange_http(
    plain: socket.socket, deadline: Deadline, host: str, port: int, path: str, tls: bool, method: str = "HEAD"
) -> int:
    """Like `http_status`, on an open connection."""
    authority = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    lines = (f"{method} {path} HTTP/1.1", f"Host: {authority}", "User-Agent: nascluster-probe", "Connection: close")
    with start_tls(plain, deadline) if tls else plain as connection:
        try:
            connection.sendall("\r\n".join((*lines, "", "")).encode())
            status_line = receive(connection, deadline, len("HTTP/1.1 200"))
        except OSError as error:
            if hasattr(error, "reason"):  # In TLS 1.3, the server's alert arrives after the handshake.
                raise tls_failure(error) from None
            raise
    if not status_line.startswith(b"HTTP/") or not status_line[-3:].isdigit():
        raise ProbeFailure(BAD_RESPONSE, "The response is not HTTP")
    return int(status_line[-3:])


def http(deadline: Deadline, host: str, port: int, path: str = "/", tls: bool = False, method: str = "HEAD") -> None:
    """Send an HTTP request. Any status passes, except the server errors other than “Not Implemented”."""
    status = http_status(deadline, host, port, path, tls, method)
    if status >= 500 and status != 501:
        raise ProbeFailure(BAD_RESPONSE, f"HTTP {status}")


def rpc_call(
    connection: socket.socket,
    deadline: Deadline,
    program: int,
    version: int,
    procedure: int,
    body: bytes = b"",
    credential: bytes = AUTH_NONE,
) -> bytes:
    """Call a procedure (RFC 5531) and return its result. Raises ProbeFailure or OSError."""
    call_id = os.urandom(4)
    call = call_id + struct.pack(">5I", 0, 2, program, version, procedure) + credential + AUTH_NONE + body
    connection.sendall(struct.pack(">I", LAST_FRAGMENT | len(call)) + call)
    reply = b""
    marker = 0
    while not marker & LAST_FRAGMENT:
        (marker,) = struct.unpack(">I", receive(connection, deadline, 4))
        if len(reply) + marker % LAST_FRAGMENT > MAX_RPC_REPLY:
            raise ProbeFailure(BAD_RESPONSE, "The response is not RPC")
        reply += receive(connection, deadline, marker % LAST_FRAGMENT)
    try:
        reply_id, _message_type, is_denied = struct.unpack_from(">4sII", reply)
        if reply_id != call_id:
            raise ProbeFailure(BAD_RESPONSE, "The response is not RPC")
        if is_denied:
            raise ProbeFailure(DENIED, "RPC call denied")
        (verifier_length,) = struct.unpack_from(">I", reply, 16)
        offset = 20 + (verifier_length + 3) // 4 * 4
        (status,) = struct.unpack_from(">I", reply, offset)
    except struct.error:
        raise ProbeFailure(BAD_RESPONSE, "The response is not RPC") from None
    if status:
        raise ProbeFailure(BAD_RESPONSE, f"RPC: {RPC_ACCEPT_ERRORS.get(status, f'error {status}')}")
    return reply[offset + 4 :]


def rpc(deadline: Deadline, host: str, port: int, program: int, version: int, procedure: int = 0) -> None:
    """Call a procedure that takes no arguments, by default the null procedure."""
    with connect(deadline, host, port) as connection:
        rpc_call(connection, deadline, program, version, procedure)
