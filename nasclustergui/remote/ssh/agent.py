"""A client for the SSH agent protocol, for listing keys and signing (draft-ietf-sshm-ssh-agent)."""

from __future__ import annotations

import os
import socket
import sys
from pathlib import Path
from typing import Any

from paramiko.message import Message

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_duration
from nasclustergui.remote.ssh.keys import KeyProblem

REPLY_TIMEOUT = 5.0
SIGN_TIMEOUT = 110.0  # Signing may wait for a touch or a confirmation; sshd's LoginGraceTime is 120 s.
MAX_REPLY_BYTES = 1 << 20

_AGENTC_REQUEST_IDENTITIES = 11
_AGENT_IDENTITIES_ANSWER = 12
_AGENTC_SIGN_REQUEST = 13
_AGENT_SIGN_RESPONSE = 14
_SIGNATURE_FLAGS = {"rsa-sha2-256": 2, "rsa-sha2-512": 4}


class SshAgent:
    """A connection to an SSH agent, used for one login. Raises KeyProblem if a configured agent does not respond.

    Args:
        path: The agent's socket, or a named pipe on Windows. "" uses SSH_AUTH_SOCK, and on Windows also Pageant.

    Attributes:
        keys: The agent's public keys and certificates with their comments. Empty if no agent is configured.
    """

    def __init__(self, path: str = "") -> None:
        self.path = path or os.environ.get("SSH_AUTH_SOCK", "")
        self.keys: dict[bytes, str] = {}
        self._connection: Any = None
        try:
            self._connection = self._connect()
            if self._connection is not None:
                kind, reply = self._request(Message().add_byte(bytes([_AGENTC_REQUEST_IDENTITIES])))
                if kind != _AGENT_IDENTITIES_ANSWER:
                    raise ValueError(kind)
                self.keys = {reply.get_binary(): _text(reply.get_binary()) for _key in range(reply.get_int())}
        except BaseException as error:
            self.close()
            if isinstance(error, (OSError, ValueError)):
                raise self._problem(error) from error
            raise

    @property
    def is_configured(self) -> bool:
        """Whether an agent is configured."""
        return self._connection is not None

    def _connect(self) -> Any:
        if sys.platform == "win32":
            from paramiko.agent import get_agent_connection

            return _Pipe(self.path) if self.path else get_agent_connection()
        if not self.path:
            return None
        connection = socket.socket(socket.AF_UNIX)
        try:
            connection.settimeout(REPLY_TIMEOUT)
            connection.connect(self.path)
        except BaseException:
            connection.close()
            raise
        return connection

    def _request(self, request: Message) -> tuple[int, Message]:
        """Send a request and return the reply's type and body. Raises OSError or ValueError."""
        self._connection.send(Message().add_string(request.asbytes()).asbytes())
        size = int.from_bytes(self._read(4), "big")
        if not 0 < size <= MAX_REPLY_BYTES:
            raise ValueError(size)
        reply = self._read(size)
        return reply[0], Message(reply[1:])

    def _read(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            chunk: bytes = self._connection.recv(size - len(data))
            if not chunk:
                raise ConnectionResetError
            data += chunk
        return data

    def sign(self, key: bytes, data: bytes, algorithm: str) -> bytes:
        """Have the agent sign the data, which may wait for the user. Raises KeyProblem."""
        request = Message().add_byte(bytes([_AGENTC_SIGN_REQUEST])).add_string(key).add_string(data)
        request.add_int(_SIGNATURE_FLAGS.get(algorithm.removesuffix("-cert-v01@openssh.com"), 0))
        try:
            if isinstance(self._connection, socket.socket):
                self._connection.settimeout(SIGN_TIMEOUT)
            kind, reply = self._request(request)
        except (OSError, ValueError) as error:
            raise self._problem(error, SIGN_TIMEOUT) from error
        if kind != _AGENT_SIGN_RESPONSE:
            hint = _("The agent may be locked, or waiting for a touch or a confirmation. Reconnect when it is ready.")
            message = _("the SSH agent refused to sign with the key “{key}”")
            raise KeyProblem(message, hint, secret_refused=True, key=self.keys.get(key, ""))
        return reply.get_binary()

    def _problem(self, error: Exception, waited: float = REPLY_TIMEOUT) -> KeyProblem:
        hint = _("Restart the agent, or correct IdentityAgent in your ssh_config or the variable SSH_AUTH_SOCK.")
        message = _("no SSH agent is reachable at {socket}")
        if isinstance(error, TimeoutError):
            message = _("the SSH agent at {socket} did not respond within {time}")
        elif isinstance(error, ValueError):
            message = _("the service at {socket} is not an SSH agent")
        return KeyProblem(message, hint, socket=self.path, time=format_duration(waited))

    def close(self) -> None:
        if self._connection is not None:
            self._connection.close()


class _Pipe:
    """A Windows named pipe with the interface of a socket."""

    def __init__(self, path: str) -> None:
        self._file = Path(path).open("r+b", buffering=0)  # noqa: SIM115

    def send(self, data: bytes) -> int:
        return self._file.write(data)

    def recv(self, size: int) -> bytes:
        return self._file.read(size)

    def close(self) -> None:
        self._file.close()


def _text(comment: bytes) -> str:
    return comment.decode("utf-8", "replace")
