"""With the real SSH client, a command that was never sent counts as "not run" rather than "unknown"."""

import socket

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NodeError
from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.remote.ssh.nodes import SshNodes


def test_refused_connection_is_marked_as_not_sent() -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))  # Bound but not listening, so connections are refused.
        port = closed.getsockname()[1]
        nodes = SshNodes(Profile("x", (NodeProfile("node1", "127.0.0.1", port=port),), ssh=SshDefaults(config="")))
        try:
            with pytest.raises(NodeError) as error:
                nodes["node1"].run(Command(("true",)))
        finally:
            nodes.close()
    assert not error.value.may_have_been_sent


def test_unresponsive_host_is_marked_as_not_sent() -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:  # Accepts connections but never responds.
        port = silent.getsockname()[1]
        nodes = SshNodes(Profile("x", (NodeProfile("node1", "127.0.0.1", port=port),), ssh=SshDefaults(config="")))
        try:
            with pytest.raises(NodeError) as error:
                nodes["node1"].run(Command(("true",), timeout=0.2))
        finally:
            nodes.close()
    assert not error.value.may_have_been_sent
