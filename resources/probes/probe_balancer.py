"""Contact probes for HAProxy's frontends and for virtual IPs."""

from __future__ import annotations

import socket

from probe_network import connect, exchange_http
from probe_runner import BAD_RESPONSE, CANNOT_RUN, DENIED, NO_RESPONSE, UNREACHABLE, Deadline, ProbeFailure

PROXY_HEADER = b"PROXY UNKNOWN\r\n"  # Makes HAProxy use the connection's own addresses.
FIREWALL_TIMEOUT = 2.0


def http(
    deadline: Deadline,
    host: str,
    port: int,
    tls: bool = False,
    proxy_protocol: bool = False,
    expects_server: bool = True,
    may_refuse_tls: bool = False,
    may_drop: bool = False,
    may_ban: bool = False,
) -> None:
    """Send a request for "/".

    Args:
        expects_server: Whether the request goes to a backend server, so that a status of 5xx is a failure.
        may_refuse_tls: Whether the frontend needs a client certificate or a server name. Its alert then passes.
        may_drop: Whether it has rules that close or ignore the connections of some clients.
        may_ban: Whether those rules depend on what a client did before, so that they may hit the probe at any time.
    """
    try:
        with connect(deadline, host, port) as connection:
            if proxy_protocol:
                connection.sendall(PROXY_HEADER)
            status = exchange_http(connection, deadline, host, port, "/", tls)
    except (ProbeFailure, OSError) as error:
        kind = error.kind if isinstance(error, ProbeFailure) else ""
        is_refusal = kind in (DENIED, BAD_RESPONSE) or isinstance(error, ConnectionError)
        if may_refuse_tls and is_refusal:  # The reset that follows the alert may overtake it.
            return
        if may_drop and kind not in (UNREACHABLE, CANNOT_RUN):
            raise ProbeFailure(CANNOT_RUN if may_ban else DENIED, "The frontend drops the connection.") from None
        raise
    if expects_server and status >= 500 and status != 501:
        raise ProbeFailure(BAD_RESPONSE, f"HTTP {status}")


def accepts(deadline: Deadline, host: str, port: int) -> None:
    """Connect to a frontend that may reset the connection at once."""
    try:
        connect(deadline, host, port).close()
    except ProbeFailure as failure:
        if failure.kind != DENIED:
            raise


def is_answered(host: str, port: int, seconds: float) -> bool:
    """Return whether the host accepts or refuses a connection."""
    try:
        socket.create_connection((host, port), seconds).close()
    except ConnectionError:
        return True
    except OSError:
        return False
    return True


def address(deadline: Deadline, host: str, port: int) -> None:
    """Check that a machine has the address. Unlike a ping, this needs no privileges."""
    if not is_answered(host, port, deadline.remaining()):
        raise ProbeFailure(UNREACHABLE, "No machine answers at this address")


def firewall(deadline: Deadline, host: str, port: int, active_host: str) -> None:
    """Check that a standby node lets packets through to a port, if the active node does so at its own address."""
    if not is_answered(active_host, port, FIREWALL_TIMEOUT / 2):
        raise ProbeFailure(CANNOT_RUN, "The active node does not answer at its own address.")
    if not is_answered(host, port, min(FIREWALL_TIMEOUT, deadline.remaining())):
        raise ProbeFailure(NO_RESPONSE, "Packets to this port are dropped, unlike on the active node")
