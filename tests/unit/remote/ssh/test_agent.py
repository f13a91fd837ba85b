"""Finding and asking SSH agents: on sockets, and on Windows on named pipes."""

import os
import socket
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from types import SimpleNamespace
from typing import BinaryIO

import pytest
from paramiko.message import Message

from nasclustergui.remote.ssh import agent
from nasclustergui.remote.ssh.agent import SshAgent
from nasclustergui.remote.ssh.keys import KeyProblem
from nasclustergui.remote.ssh.pageant import Pageant
from tests.support.platforms import IS_WINDOWS, needs_windows

StartAgent = Callable[[bytes | None], str]
_numbers = count()


def answer(request: bytes, key: bytes) -> bytes:
    """Return the reply of an agent with one key, whose signatures name the key."""
    if request[0] == 11:
        reply = Message().add_byte(b"\x0c").add_int(1).add_string(key).add_string("comment")
    else:
        reply = Message().add_byte(b"\x0e").add_string(b"signed by " + key)
    return Message().add_string(reply.asbytes()).asbytes()


def serve(accept: Callable[[], BinaryIO], key: bytes | None) -> None:
    with suppress(OSError), accept() as stream:
        while size := stream.read(4):
            request = stream.read(int.from_bytes(size))
            if key is not None:
                stream.write(answer(request, key))


def listen_on_pipe() -> tuple[str, Callable[[], BinaryIO]]:
    import _winapi
    import msvcrt

    name = f"{agent.PIPE_PREFIX}test-agent.{os.getpid()}.{next(_numbers)}"
    handle = _winapi.CreateNamedPipe(name, _winapi.PIPE_ACCESS_DUPLEX, 0, 1, 4096, 4096, 0, 0)

    def accept() -> BinaryIO:
        with suppress(OSError):  # The client may have connected already.
            _winapi.ConnectNamedPipe(handle, False)
        return os.fdopen(msvcrt.open_osfhandle(handle, os.O_RDWR), "r+b", buffering=0)

    return name, accept


def listen_on_socket(stack: ExitStack) -> tuple[str, Callable[[], BinaryIO]]:
    name = os.path.join(stack.enter_context(TemporaryDirectory()), "agent")  # pytest's paths can be too long
    listener = stack.enter_context(socket.create_server(name, family=socket.AF_UNIX))

    def accept() -> BinaryIO:
        with listener.accept()[0] as connection:
            return connection.makefile("rwb", buffering=0)

    return name, accept


@pytest.fixture
def start_agent(monkeypatch: pytest.MonkeyPatch) -> Iterator[StartAgent]:
    """Starts an agent with this key, or for None one that never replies, and returns its address."""
    monkeypatch.setattr(agent, "WELL_KNOWN_AGENTS", ())
    with ExitStack() as stack:

        def start(key: bytes | None) -> str:
            address, accept = listen_on_pipe() if IS_WINDOWS else listen_on_socket(stack)
            threading.Thread(target=serve, args=(accept, key), daemon=True).start()
            return address

        yield start


def test_each_key_is_used_through_its_own_agent(start_agent: StartAgent, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SSH_AUTH_SOCK", start_agent(b"first"))
    monkeypatch.setattr(agent, "WELL_KNOWN_AGENTS", ("not running", start_agent(b"second")))
    with closing(SshAgent()) as agents:
        assert list(agents.keys) == [b"first", b"second"]
        for key in agents.keys:
            assert agents.sign(key, b"data", "ssh-ed25519") == b"signed by " + key


def test_unusable_variable_does_not_hide_other_agents(
    start_agent: StartAgent, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    socket_of_git_bash = tmp_path / "agent.1234"
    socket_of_git_bash.write_text("!<socket >")
    monkeypatch.setenv("SSH_AUTH_SOCK", str(socket_of_git_bash))
    with pytest.raises(KeyProblem, match="no SSH agent is reachable"):
        SshAgent()
    monkeypatch.setattr(agent, "WELL_KNOWN_AGENTS", (start_agent(b"key"),))
    with closing(SshAgent()) as agents:
        assert list(agents.keys) == [b"key"]
    assert socket_of_git_bash.read_text() == "!<socket >"


def test_configured_agent_is_the_only_one(start_agent: StartAgent, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(agent, "WELL_KNOWN_AGENTS", ("not running",))
    assert not SshAgent().is_configured
    monkeypatch.setattr(agent, "WELL_KNOWN_AGENTS", (start_agent(b"other"),))
    with closing(SshAgent(start_agent(b"configured"))) as agents:
        assert list(agents.keys) == [b"configured"]


def test_silent_agent_times_out(start_agent: StartAgent, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(agent, "REPLY_TIMEOUT", 0.05)
    with pytest.raises(KeyProblem, match="did not respond"):
        SshAgent(start_agent(None))


@needs_windows
def test_busy_pipe_times_out(start_agent: StartAgent, monkeypatch: pytest.MonkeyPatch) -> None:
    address = start_agent(b"key")
    with closing(SshAgent(address)):
        monkeypatch.setattr(agent, "REPLY_TIMEOUT", 0.05)
        with pytest.raises(KeyProblem, match="did not respond"):
            SshAgent(address)


def test_silent_pageant_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    finished = threading.Event()
    connection = SimpleNamespace(send=lambda _data: finished.wait())
    module = SimpleNamespace(can_talk_to_agent=lambda: True, PageantConnection=lambda: connection)
    monkeypatch.setitem(sys.modules, "paramiko.win_pageant", module)
    with pytest.raises(TimeoutError):
        Pageant(timeout=0.05).sendall(b"request")
    finished.set()
