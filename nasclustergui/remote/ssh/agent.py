"""A client for the SSH agent protocol, for listing keys and signing (draft-ietf-sshm-ssh-agent)."""

import os
import socket
import sys
from typing import Protocol

from paramiko.message import Message

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration
from nasclustergui.local import windows
from nasclustergui.remote.ssh.keys import KeyProblem
from nasclustergui.remote.ssh.pageant import Pageant

REPLY_TIMEOUT = 5.0
SIGN_TIMEOUT = 110.0  # Signing may wait for a touch or a confirmation; sshd's LoginGraceTime is 120 s.
MAX_REPLY_BYTES = 1 << 20
PAGEANT = "Pageant"
PIPE_PREFIX = "\\\\.\\pipe\\"
# The agents that are found without being configured
WELL_KNOWN_AGENTS = (PAGEANT, f"{PIPE_PREFIX}openssh-ssh-agent") if sys.platform == "win32" else ()

_AGENTC_REQUEST_IDENTITIES = 11
_AGENT_IDENTITIES_ANSWER = 12
_AGENTC_SIGN_REQUEST = 13
_AGENT_SIGN_RESPONSE = 14
_SIGNATURE_FLAGS = {"rsa-sha2-256": 2, "rsa-sha2-512": 4}


class SshAgent:
    """The connections to the user's SSH agents, used for one login.

    Raises KeyProblem if a configured or running agent does not respond, unless another one has keys.

    Args:
        path: The agent's socket, or a named pipe on Windows. "" uses SSH_AUTH_SOCK, and on Windows also Pageant and
            the agent of OpenSSH.

    Attributes:
        keys: The agents' public keys and certificates with their comments. Empty if no agent is configured.
    """

    def __init__(self, path: str = "") -> None:
        self.keys: dict[bytes, str] = {}
        self._connections: list[_AgentConnection] = []
        self._key_holders: dict[bytes, _AgentConnection] = {}
        try:
            self._read_agents(path)
        except BaseException:
            self.close()
            raise

    @property
    def is_configured(self) -> bool:
        """Whether an agent is configured."""
        return bool(self._connections)

    def _read_agents(self, path: str) -> None:
        configured = path or os.environ.get("SSH_AUTH_SOCK", "")
        addresses = (path,) if path else (configured, *WELL_KNOWN_AGENTS)
        problems: list[KeyProblem] = []
        for address in dict.fromkeys(filter(None, addresses)):
            try:
                self._read_keys(address)
            except (OSError, ValueError) as error:
                if address == configured or not isinstance(error, FileNotFoundError):
                    problems.append(_problem(address, error, waited=REPLY_TIMEOUT))
        if problems and not self.keys:
            raise problems[0]

    def _read_keys(self, address: str) -> None:
        connection = _AgentConnection(address)
        self._connections.append(connection)
        kind, reply = connection.request(Message().add_byte(bytes([_AGENTC_REQUEST_IDENTITIES])), REPLY_TIMEOUT)
        if kind != _AGENT_IDENTITIES_ANSWER:
            raise ValueError(kind)
        for _index in range(reply.get_int()):
            key = reply.get_binary()
            self.keys.setdefault(key, reply.get_binary().decode("utf-8", "replace"))
            self._key_holders.setdefault(key, connection)

    def sign(self, key: bytes, data: bytes, algorithm: str) -> bytes:
        """Have the agent that holds one of `keys` sign the data, which may wait for the user. Raises KeyProblem."""
        request = Message().add_byte(bytes([_AGENTC_SIGN_REQUEST])).add_string(key).add_string(data)
        request.add_int(_SIGNATURE_FLAGS.get(algorithm.removesuffix("-cert-v01@openssh.com"), 0))
        connection = self._key_holders[key]
        try:
            kind, reply = connection.request(request, SIGN_TIMEOUT)
        except (OSError, ValueError) as error:
            raise _problem(connection.address, error, waited=SIGN_TIMEOUT) from error
        if kind != _AGENT_SIGN_RESPONSE:
            hint = _("The agent may be locked, or waiting for a touch or a confirmation. Reconnect when it is ready.")
            message = _("the SSH agent refused to sign with the key “{key}”")
            raise KeyProblem(message, hint, secret_refused=True, key=self.keys[key])
        return reply.get_binary()

    def close(self) -> None:
        for connection in self._connections:
            connection.close()


class _AgentStream(Protocol):
    def settimeout(self, seconds: float, /) -> None: ...
    def sendall(self, data: bytes, /) -> None: ...
    def recv(self, size: int, /) -> bytes: ...
    def close(self) -> None: ...


class _AgentConnection:
    """The connection to one agent. Raises OSError."""

    def __init__(self, address: str) -> None:
        self.address = address
        self._stream = _connect(address)

    def request(self, request: Message, timeout: float) -> tuple[int, Message]:
        """Send a request and return the reply's type and body. Raises OSError or ValueError."""
        self._stream.settimeout(timeout)
        self._stream.sendall(Message().add_string(request.asbytes()).asbytes())
        size = int.from_bytes(self._read(4), "big")
        if not 0 < size <= MAX_REPLY_BYTES:
            raise ValueError(size)
        reply = self._read(size)
        return reply[0], Message(reply[1:])

    def _read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            chunk = self._stream.recv(size - len(data))
            if not chunk:
                raise ConnectionResetError
            data += chunk
        return data

    def close(self) -> None:
        self._stream.close()


def _connect(address: str) -> _AgentStream:
    if sys.platform == "win32":
        if address == PAGEANT:
            return Pageant(REPLY_TIMEOUT)
        pipe = address.replace("/", "\\")
        if not pipe.lower().startswith(PIPE_PREFIX):  # Git Bash and Cygwin name a file that only they can use.
            raise FileNotFoundError(address)
        return windows.NamedPipe(pipe, REPLY_TIMEOUT)
    connection = socket.socket(socket.AF_UNIX)
    try:
        connection.settimeout(REPLY_TIMEOUT)
        connection.connect(address)
    except BaseException:
        connection.close()
        raise
    return connection


def _problem(address: str, error: Exception, waited: float) -> KeyProblem:
    hint = _("Restart the agent, or correct IdentityAgent in your ssh_config or the variable SSH_AUTH_SOCK.")
    message = _("no SSH agent is reachable at {socket}")
    if isinstance(error, TimeoutError):
        message = _("the SSH agent at {socket} did not respond within {time}")
    elif isinstance(error, ValueError):
        message = _("the service at {socket} is not an SSH agent")
    return KeyProblem(message, hint, socket=address, time=format_duration(waited))
