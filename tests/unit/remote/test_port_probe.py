"""The probe for unknown protocols, against servers on the loopback interface."""

import contextlib
import socket
import threading
import time
from collections.abc import Callable

import pytest

from nasclustergui.core.port_probes import UNKNOWN_PROTOCOL_PROBE, reason_not_to_probe
from nasclustergui.core.probes import FailureKind, Probe
from nasclustergui.remote.probes import probe_from_workstation


def failure_of(handle: Callable[[socket.socket], object] | None, timeout: float = 20.0) -> FailureKind | None:
    """Probe a server that handles each connection so. With None, it listens but never accepts, like a hung one."""

    def serve() -> None:
        with contextlib.suppress(OSError):
            while handle:
                with listener.accept()[0] as connection:
                    handle(connection)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        probe = Probe(UNKNOWN_PROTOCOL_PROBE, "Port", {"host": "127.0.0.1", "port": listener.getsockname()[1]})
        return probe_from_workstation([probe], timeout)[0].failure


def test_silent_server_passes_and_is_sent_nothing() -> None:
    received: list[bytes] = []
    assert failure_of(lambda connection: received.append(connection.recv(100))) is None
    assert not any(received)


def test_server_that_is_slow_to_close_passes() -> None:
    assert failure_of(lambda connection: (connection.recv(100), time.sleep(0.3))) is None


def test_greeting_passes() -> None:
    assert failure_of(lambda connection: connection.sendall(b"220 ready\r\n")) is None


def test_hung_server_fails() -> None:
    assert failure_of(None, timeout=1.0) is FailureKind.NO_RESPONSE


@pytest.mark.parametrize("delay", [0.0, 0.8])
def test_proxy_without_a_backend_fails(delay: float) -> None:
    assert failure_of(lambda _connection: time.sleep(delay)) is FailureKind.UNREACHABLE


def test_mysql_handshake_is_finished() -> None:
    received: list[bytes] = []

    def greet(connection: socket.socket) -> None:
        connection.sendall(b"\x07\0\0\0\x0a8.0.1\0")
        received.append(connection.recv(100))

    assert failure_of(greet) is None
    assert b"nascluster-probe" in received[0]


def test_servers_that_block_hosts_are_not_probed() -> None:
    assert reason_not_to_probe(2222, 22).startswith("SSH is not probed")
    assert reason_not_to_probe(8080, 80) == ""
