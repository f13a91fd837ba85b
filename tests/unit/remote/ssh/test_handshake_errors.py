"""Connection failures before login: sshd penalties and oversized known_hosts files."""

import socket
import threading
from pathlib import Path

import pytest

from nasclustergui.core.errors import Unreachable
from nasclustergui.core.profile import NodeProfile, SshDefaults
from nasclustergui.remote.ssh.connect import handshake
from nasclustergui.remote.ssh.host_keys import MAX_SIZE, HostKeys
from nasclustergui.remote.ssh.route import SshConfig
from nasclustergui.remote.ssh.transport import SshTransport


def refusal(greeting: bytes, known_hosts: Path) -> Unreachable:
    """Connect to a fake sshd that sends one line and disconnects, and return the error."""

    def serve() -> None:
        with server.accept()[0] as connection:
            connection.sendall(greeting)

    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = threading.Thread(target=serve)
        thread.start()
        node = NodeProfile("node1", "127.0.0.1", port=server.getsockname()[1])
        hop = SshConfig(SshDefaults(config="")).route(node).target
        with socket.create_connection(server.getsockname()) as client, pytest.raises(Unreachable) as raised:
            handshake(SshTransport(client), "node1", hop, HostKeys((known_hosts,), known_hosts))
        thread.join()
    return raised.value


@pytest.mark.parametrize("notice", ["Not allowed at this time", "Exceeded MaxStartups"])
def test_sshd_penalty_is_reported_as_temporary_block(notice: str, tmp_path: Path) -> None:
    error = refusal(f"{notice}\r\n".encode(), tmp_path / "known_hosts")
    assert "is running, but is temporarily blocking this workstation" in str(error)
    assert "PerSourcePenalties" in error.hint
    assert "expires automatically" in error.hint
    assert error.details == notice


def test_other_banner_is_not_a_penalty(tmp_path: Path) -> None:
    assert "blocking" not in str(refusal(b"220 mail ready\r\n", tmp_path / "known_hosts"))


def test_oversized_known_hosts_is_an_error(tmp_path: Path) -> None:
    path = tmp_path / "known_hosts"
    with path.open("wb") as file:
        file.truncate(MAX_SIZE + 1)
    assert "exceeds the size limit of 16" in str(refusal(b"", path))
