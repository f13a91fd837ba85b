"""Extends paramiko's transport for many threads and unreliable networks.

paramiko's `open_channel` polls ten times a second and shares its error between threads, its reader wakes ten times a
second per connection, and its handshake timer outlives the application. Fixing that needs paramiko's private API, which
only this module uses.
"""

import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import paramiko
from paramiko.auth_handler import AuthHandler
from paramiko.common import (
    MSG_CHANNEL_CLOSE,
    MSG_CHANNEL_FAILURE,
    MSG_CHANNEL_REQUEST,
    MSG_CHANNEL_WINDOW_ADJUST,
    cMSG_CHANNEL_OPEN,
    cMSG_CHANNEL_REQUEST,
    cMSG_GLOBAL_REQUEST,
    cMSG_USERAUTH_REQUEST,
)
from paramiko.message import Message
from paramiko.packet import Packetizer

_FORBIDDEN = 1  # SSH_OPEN_ADMINISTRATIVELY_PROHIBITED, RFC 4254, 5.1
_UTF8_MODES = b"\x2a\x00\x00\x00\x01\x00"  # IUTF8 (42) on, then the end of the list; RFC 4254, 8, and RFC 8160
_SIGNALS = {"HUP": 1, "INT": 2, "QUIT": 3, "ILL": 4, "ABRT": 6, "FPE": 8, "KILL": 9, "SEGV": 11, "PIPE": 13, "TERM": 15}


class _Packetizer(Packetizer):
    """Records when the last packet was received, and closes the socket only while it holds `close_lock`."""

    def __init__(self, sock: socket.socket) -> None:
        super().__init__(sock)
        self.last_received_at = time.monotonic()
        self.last_line = ""  # The server's version banner, or whatever it sent instead.
        self.close_lock = threading.RLock()

    def close(self) -> None:
        with self.close_lock:
            super().close()

    def readline(self, timeout: float) -> str:
        self.last_line = super().readline(timeout)
        return self.last_line

    def start_handshake(self, timeout: float) -> None:
        """Start no timer thread; the caller has its own deadline."""

    def read_message(self) -> tuple[int, Message]:
        message = super().read_message()
        self.last_received_at = time.monotonic()
        return message


class SshChannel(paramiko.Channel):
    """A channel that sets an event whenever anything happens to it.

    Attributes:
        refusal_reason: The server's reason for refusing to open it.
        forbidden: Whether the server allows no channels of this type.
        exit_signal: The signal that killed its command, such as "KILL", or "".
        disconnected: Whether the connection ended while the channel was open.
        exits_on_close: Whether its command exits when the channel closes, so that no signal (which sshd logs as an
            error) is needed.
    """

    transport: SshTransport  # Private paramiko members that its type stubs lack.
    _set_transport: Callable[[SshTransport], None]
    _set_window: Callable[[int, int], None]

    def __init__(self, number: int, wakeup: threading.Event) -> None:
        super().__init__(number)
        self.refusal_reason: str | None = None
        self.forbidden = False
        self.exit_signal = ""
        self.disconnected = False
        self.exits_on_close = False
        self._opened = self._abandoned = False
        self.set_wakeup_event(wakeup)

    @property
    def open_request_finished(self) -> bool:
        """Whether the server has opened or refused the channel, or the connection has ended."""
        return self._opened or self.refusal_reason is not None or self.closed or not self.transport.is_active()

    def is_open(self) -> bool:
        return self._opened and self.refusal_reason is None and bool(self.active)

    def set_wakeup_event(self, wakeup: threading.Event) -> None:
        """Set this event on all future activity, and immediately if data is already waiting."""
        self._wakeup = wakeup
        self.in_buffer.set_event(wakeup)
        self.in_stderr_buffer.set_event(wakeup)

    def ended(self) -> bool:
        """Return whether the command has exited and both of its output streams are complete."""
        return self.closed or (bool(self.eof_received) and self.status_event.is_set())

    def refuse(self, text: str, forbidden: bool) -> None:
        """Record that the server refused the channel. Called by the connection's thread."""
        self.forbidden = forbidden
        self.refusal_reason = text
        self._wakeup.set()

    def request(self, kind: str, want_reply: bool, text: bytes | str) -> None:
        """Send a request with one string argument, without waiting for the reply. A refusal closes the channel."""
        self.transport.post(self._request(kind, want_reply).add_string(text))

    def request_shell(self, term: str, columns: int, lines: int, environment: dict[str, str]) -> None:
        """Request a pseudo-terminal and a login shell, without waiting. A refusal closes the channel.

        The server ignores variables that AcceptEnv does not allow. See RFC 4254, 6.2 to 6.5.
        """
        for name, value in environment.items():
            self.transport.post(self._request("env", want_reply=False).add_string(name).add_string(value))
        size = (
            self._request("pty-req", want_reply=True)
            .add_string(term)
            .add_int(columns)
            .add_int(lines)
            .add_int(0)  # Width and height in pixels: unknown.
            .add_int(0)
        )
        self.transport.post(size.add_string(_UTF8_MODES))
        self.transport.post(self._request("shell", want_reply=True))

    def _request(self, kind: str, want_reply: bool) -> Message:
        message = Message().add_byte(cMSG_CHANNEL_REQUEST).add_int(self.remote_chanid)
        return message.add_string(kind).add_boolean(want_reply)

    def close(self) -> None:
        """Close the channel, even on a dead connection, where paramiko would raise in the middle of its cleanup."""
        with suppress(paramiko.SSHException, EOFError, OSError):
            super().close()

    def try_send(self, data: bytes) -> bool:
        """Send a few bytes without blocking. Return False if the channel is closed or its window is full."""
        try:
            return self.send_ready() and self.send(data) == len(data)
        except paramiko.SSHException, EOFError, OSError:
            return False

    def terminate_and_close(self) -> None:
        """Send SIGTERM to the command's process group and close the channel, which is all that SSH can do.

        May block.
        """
        self._abandoned = True
        if self._opened and not self.closed:
            with suppress(paramiko.SSHException, EOFError, OSError):
                if not self.exits_on_close:
                    self.request("signal", want_reply=False, text="TERM")
                self.close()

    # The following methods are called by the connection's thread.

    def _set_remote_channel(self, number: int, window: int, packet: int) -> None:
        super()._set_remote_channel(number, window, packet)  # type: ignore[misc]
        self.transport.note_channel_opened(self)
        self._opened = True
        self._wakeup.set()
        if self._abandoned:
            self.close()

    def _unlink(self) -> None:
        self.disconnected = not self.closed
        super()._unlink()  # type: ignore[misc]

    def _window_adjust(self, message: Message) -> None:
        super()._window_adjust(message)  # type: ignore[misc]
        self._wakeup.set()

    def _handle_request(self, message: Message) -> None:
        kind = message.get_text()
        if kind == "exit-signal":
            message.get_boolean()
            self.exit_signal = message.get_text()
            self.exit_status = 128 + _SIGNALS.get(self.exit_signal, 127)
            self.status_event.set()
        else:
            message.rewind()
            message.get_int()  # Our channel number.
            super()._handle_request(message)  # type: ignore[misc]
        self._wakeup.set()


class _KeyLogin(AuthHandler):
    """Offers a public key, and signs only if the server would accept it (RFC 4252, 7).

    paramiko signs immediately, in the connection's thread, but signing may wait for a touch or a passphrase.
    """

    transport: Any  # Private paramiko members that its type stubs lack.
    auth_event: threading.Event
    _request_auth: Callable[[], None]
    _finalize_pubkey_algorithm: Callable[[str], str]

    def __init__(self, transport: SshTransport, user: str, blob: bytes) -> None:
        super().__init__(transport)
        self.username = user
        self.auth_method = "publickey"
        self.auth_event = threading.Event()
        self._user = user
        self._blob = blob
        self._algorithm = ""
        self.key_accepted = False

    def offer(self) -> None:
        """Offer the key. The exchange continues in the connection's thread."""
        with self.transport.lock:
            self._request_auth()

    @property
    def answered(self) -> bool:
        return self.auth_event.is_set()

    def sign(self, sign: Callable[[bytes, str], bytes]) -> None:
        request = self._request(signed=True)
        session = Message().add_string(self.transport.session_id)
        signature = sign(session.asbytes() + request.asbytes(), self._algorithm)
        self.auth_event = threading.Event()
        self.username = self._user
        self.transport._send_message(request.add_string(signature))

    def _request(self, signed: bool) -> Message:
        message = Message().add_byte(cMSG_USERAUTH_REQUEST)
        for text in (self._user, "ssh-connection", "publickey"):
            message.add_string(text)
        return message.add_boolean(signed).add_string(self._algorithm).add_string(self._blob)

    # The following methods are called by the connection's thread.

    def _parse_service_accept(self, message: Message) -> None:
        try:
            self._algorithm = self._finalize_pubkey_algorithm(Message(self._blob).get_text())
        except paramiko.SSHException:  # No common algorithm: treat it as a rejected key.
            self.auth_event.set()
        else:
            self.transport._send_message(self._request(signed=False))

    def _parse_userauth_info_request(self, message: Message) -> None:
        """Handle SSH_MSG_USERAUTH_PK_OK, which shares its number with INFO_REQUEST."""
        self.key_accepted = True
        self.auth_event.set()


class SshTransport(paramiko.Transport):
    """One SSH connection. `on_end` is called once, from its thread, when it ends.

    Attributes:
        user: The logged-in user.
        drop_reason: Why we closed it, if we did.
        disconnect_message: The server's disconnect message, or "".
        open_remote_channels: The server's numbers for the channels that we have not closed.
    """

    packetizer: _Packetizer  # Private paramiko members that its type stubs lack.
    _channels: Any
    _preferred_keys: tuple[str, ...]
    _next_channel: Callable[[], int]
    _send_user_message: Callable[[Message], None]

    # Waiting threads are woken explicitly, so the reader need not poll ten times a second.
    _active_check_timeout = 60.0
    _preferred_kex = (
        "curve25519-sha256@libssh.org",
        *(algorithm for algorithm in paramiko.Transport._preferred_kex if algorithm != "curve25519-sha256@libssh.org"),  # type: ignore[attr-defined]
    )
    # No CBC, 3DES or MD5. The CTR modes are for servers older than OpenSSH 6.2.
    _preferred_ciphers = ("aes128-gcm@openssh.com", "aes256-gcm@openssh.com", "aes128-ctr", "aes192-ctr", "aes256-ctr")
    _preferred_macs = (
        "hmac-sha2-256-etm@openssh.com",
        "hmac-sha2-512-etm@openssh.com",
        "hmac-sha2-256",
        "hmac-sha2-512",
        "hmac-sha1",
    )

    # paramiko's table refers to its own Channel's methods and would bypass our overrides.
    _channel_handler_table = {  # noqa: RUF012
        **paramiko.Transport._channel_handler_table,  # type: ignore[attr-defined]
        MSG_CHANNEL_WINDOW_ADJUST: SshChannel._window_adjust,
        MSG_CHANNEL_REQUEST: SshChannel._handle_request,
    }

    def __init__(self, sock: socket.socket | paramiko.Channel) -> None:
        super().__init__(sock, packetizer_class=_Packetizer)
        self.user = ""
        self.drop_reason = ""
        self.disconnect_message = ""
        self.open_remote_channels: set[int] = set()
        self.on_end: Callable[[SshTransport], None] | None = None
        # paramiko refers to channels only weakly. One that is abandoned before the server has opened it must stay alive
        # to be closed then, or it would occupy one of the server's sessions until the connection ends.
        self._opening_channels: dict[int, SshChannel] = {}

    @property
    def preferred_keys(self) -> tuple[str, ...]:
        """The host key algorithms, without certificates, since @cert-authority is not supported."""
        return tuple(self._preferred_keys)

    def prefer_host_key_types(self, types: tuple[str, ...]) -> None:
        """Prefer these host key types, because they are the ones in known_hosts."""
        preferred: list[str] = []
        for name in types:
            preferred += ["rsa-sha2-512", "rsa-sha2-256"] if name == "ssh-rsa" else [name]
        defaults = paramiko.Transport._preferred_keys  # type: ignore[attr-defined]
        self._preferred_keys = (
            *(key_type for key_type in preferred if key_type in defaults),
            *(key_type for key_type in defaults if key_type not in preferred),
        )

    @property
    def last_received_at(self) -> float:
        """The monotonic time of the last received packet."""
        return self.packetizer.last_received_at

    def run(self) -> None:
        try:
            super().run()
        finally:
            if self.on_end is not None:
                self.on_end(self)

    def drop(self, reason: str = "") -> None:
        """Close the connection immediately, without sending anything. Thread-safe."""
        self.drop_reason = self.drop_reason or reason
        if isinstance(self.sock, paramiko.Channel):
            self.sock.in_buffer.close()
        else:
            # This wakes the reader, which closes the socket. Winsock forbids that during another call on it.
            with self.packetizer.close_lock, suppress(OSError):
                self.sock.shutdown(socket.SHUT_RDWR)
        if not self.is_alive():
            self.packetizer.close()

    def auth_key(self, user: str, blob: bytes, sign: Callable[[bytes, str], bytes]) -> list[str] | None:
        """Authenticate with a public key or certificate.

        Return the methods that are still required, or None if the key is rejected.

        `sign(data, algorithm)` is only called if the server would accept the key, and its exceptions propagate.
        """
        self.auth_handler = handler = _KeyLogin(self, user, blob)
        for step in (handler.offer, lambda: handler.sign(sign)):
            step()
            try:
                return handler.wait_for_response(handler.auth_event)
            except paramiko.BadAuthenticationType:
                raise
            except paramiko.AuthenticationException:
                if not (self.is_active() and handler.answered):  # MaxAuthTries was exceeded.
                    raise
                if not handler.key_accepted:
                    return None
        return None

    def post(self, message: Message) -> None:
        """Send a packet. Blocks during key exchange and while the network is stalled."""
        self._send_user_message(message)

    def _send_message(self, data: Message) -> None:
        """Drop packets for channels that are already closed, because sshd would end the whole connection.

        paramiko checks that a channel is open before it waits for the send lock; here the lock is held.
        """
        packet = data.asbytes()
        if MSG_CHANNEL_WINDOW_ADJUST <= packet[0] <= MSG_CHANNEL_FAILURE:  # Channel messages; RFC 4254, 9
            number = int.from_bytes(packet[1:5], "big")
            if number not in self.open_remote_channels:
                return
            if packet[0] == MSG_CHANNEL_CLOSE:
                self.open_remote_channels.discard(number)
        super()._send_message(data)  # type: ignore[misc]

    def ping(self) -> None:
        """Send a keepalive. Any reply, even a refusal, updates `last_received_at`. May block."""
        with suppress(paramiko.SSHException, EOFError, OSError):
            self.post(Message().add_byte(cMSG_GLOBAL_REQUEST).add_string("keepalive@openssh.com").add_boolean(True))

    def begin_channel(
        self, kind: str, details: tuple[str | int, ...], wakeup: threading.Event, window: int = 0
    ) -> SshChannel:
        """Request a channel without waiting. `wakeup` is set once the server has replied.

        `window` is the receive window in bytes, or 0 for the connection's default.
        """
        window = window or self.default_window_size
        with self.lock:
            number = self._next_channel()
            channel = SshChannel(number, wakeup)
            self._channels.put(number, channel)
            self._opening_channels[number] = channel
            self.channels_seen[number] = True
            channel._set_transport(self)
            channel._set_window(window, self.default_max_packet_size)
        message = Message().add_byte(cMSG_CHANNEL_OPEN).add_string(kind).add_int(number)
        message.add_int(window).add_int(self.default_max_packet_size)
        for detail in details:
            if isinstance(detail, int):
                message.add_int(detail)
            else:
                message.add_string(detail.encode("utf-8", "surrogateescape"))
        self.post(message)
        return channel

    def note_channel_opened(self, channel: SshChannel) -> None:
        """Record that the server has opened the channel. Called by the connection's thread."""
        self.open_remote_channels.add(channel.remote_chanid)
        self._opening_channels.pop(channel.chanid, None)

    def _parse_disconnect(self, message: Message) -> None:
        message.get_int()
        self.disconnect_message = message.get_text()

    def _parse_channel_open_failure(self, message: Message) -> None:
        """Report the refusal on the channel itself, rather than in paramiko's shared attribute."""
        number = message.get_int()
        code = message.get_int()
        text = message.get_text()
        with self.lock:
            self._channels.delete(number)
        if channel := self._opening_channels.pop(number, None):
            channel.refuse(text, code == _FORBIDDEN)
