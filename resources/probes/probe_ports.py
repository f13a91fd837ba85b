"""A contact probe for TCP ports whose protocol is unknown.

It sends no request, since that could be taken for data or for an attack. Instead it ends its half of the connection.
A working server notices that and closes the other half, while the kernel of a hung server leaves it open.
"""

from __future__ import annotations

import contextlib
import socket
import struct
import time

from probe_network import connect, start_tls
from probe_runner import UNREACHABLE, Deadline, ProbeFailure

MIN_WAIT = 0.1  # Seconds for a server to greet, or for a proxy to give up.
MYSQL_PROTOCOL_VERSION = 10
MYSQL_CAPABILITIES = 0x8200  # CLIENT_PROTOCOL_41 and CLIENT_SECURE_CONNECTION
MYSQL_USER = b"nascluster-probe"


def responds(deadline: Deadline, host: str, port: int, try_tls: bool = False) -> None:
    """Check that a process serves the port: it greets, or it keeps a connection open until the client ends it."""
    if try_tls and completes_tls_handshake(deadline, host, port):
        return
    started_at = time.monotonic()
    with connect(deadline, host, port) as connection:
        wait = MIN_WAIT + 2 * (time.monotonic() - started_at)
        if receives_greeting(connection, deadline, wait):
            return
        ended_at = time.monotonic()
        connection.settimeout(deadline.remaining())
        with contextlib.suppress(ConnectionError):
            connection.shutdown(socket.SHUT_WR)
            if connection.recv(1):
                return
    if time.monotonic() - ended_at > wait:
        # Either the server is slow, or a proxy has tried this long to reach it. Only a proxy closes unasked.
        wait = 1.25 * (time.monotonic() - started_at)
        with connect(deadline, host, port) as connection:
            receives_greeting(connection, deadline, wait)


def completes_tls_handshake(deadline: Deadline, host: str, port: int) -> bool:
    """Try a handshake, since many TLS servers log each connection that ends without one."""
    with connect(deadline, host, port) as connection:
        try:
            start_tls(connection, deadline).close()
        except (ProbeFailure, ConnectionError):
            return False
    return True


def receives_greeting(connection: socket.socket, deadline: Deadline, seconds: float) -> bool:
    """Return whether the server speaks first. Raises ProbeFailure if it closes the connection without a word."""
    connection.settimeout(min(seconds, deadline.remaining()))
    try:
        greeting = connection.recv(1024)
    except socket.timeout:  # noqa: UP041 (not a TimeoutError before Python 3.10)
        deadline.remaining()
        return False
    except ConnectionError:
        greeting = b""
    if not greeting:  # Like a refusal, this may also come from an allow list.
        raise ProbeFailure(UNREACHABLE, "The connection is accepted and then closed")
    if is_mysql_greeting(greeting):
        finish_mysql_handshake(connection)
    return True


def is_mysql_greeting(data: bytes) -> bool:
    return len(data) > 4 and int.from_bytes(data[:4], "little") == len(data) - 4 and data[4] == MYSQL_PROTOCOL_VERSION


def finish_mysql_handshake(connection: socket.socket) -> None:
    """Reply as HAProxy's `mysql-check` does. MySQL blocks a host after `max_connect_errors` unfinished handshakes."""
    response = struct.pack("<IIB23x", MYSQL_CAPABILITIES, 1 << 24, 33) + MYSQL_USER + b"\0\0"
    quit_command = b"\x01\0\0\0\x01"
    with contextlib.suppress(OSError):
        connection.sendall(struct.pack("<HBB", len(response), 0, 1) + response + quit_command)
        connection.recv(1024)
