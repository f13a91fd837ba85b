"""The contact probe for SMB, and the SMB 2 connection that the round trip builds on. See [MS-SMB2]."""

from __future__ import annotations

import os
import socket
import struct
import sys

from probe_network import PADDING_BYTES, connect, receive
from probe_runner import BAD_RESPONSE, DENIED, Deadline, ProbeFailure

HEADER = struct.Struct("<4sHHIHHIIQIIQ16s")
PROTOCOL_ID = b"\xfeSMB"
NEGOTIATE = 0
DIALECT_2_1 = 0x0210
DIALECTS = (0x0202, DIALECT_2_1, 0x0300, 0x0302)
SIGNING_ENABLED = 1
SIGNING_REQUIRED = 2
CREDIT_BYTES = 65536
CREDITS_REQUESTED = 16
FLAG_ASYNC = 2
FLAG_SIGNED = 8
STATUS_PENDING = 0x103
NEGATIVE_SESSION_RESPONSE = 0x83  # Samba's answer to a client that `hosts deny` or `hosts allow` excludes.
MAX_RESPONSE_BYTES = 1 << 20


class SmbConnection:
    """Sends one request at a time. Requests are signed once there is a `session_key`."""

    def __init__(self, connection: socket.socket, deadline: Deadline) -> None:
        self.connection = connection
        self.deadline = deadline
        self.message_id = 0
        self.session_id = 0
        self.session_key = b""
        self.tree_id = 0
        self.server_requires_signing = False

    def request(self, command: int, body: bytes, data_bytes: int = 1) -> tuple[int, bytes]:
        """Return the status and the body of the response. Raises ProbeFailure or OSError.

        `data_bytes` is the length of a read or write.
        """
        flags = FLAG_SIGNED if self.session_key else 0
        identifiers = (self.message_id, 0, self.tree_id, self.session_id)
        credits = (data_bytes - 1) // CREDIT_BYTES + 1
        credit_charge = 0 if command == NEGOTIATE else credits
        options = (credit_charge, 0, command, CREDITS_REQUESTED, flags, 0)
        message = HEADER.pack(PROTOCOL_ID, HEADER.size, *options, *identifiers, b"") + body
        self.message_id += credits
        if self.session_key:
            import hmac

            signature = hmac.digest(self.session_key, message, "sha256")[:16]
            message = message[: HEADER.size - 16] + signature + body
        self.connection.settimeout(self.deadline.remaining())
        self.connection.sendall(struct.pack(">I", len(message)) + message)
        status = STATUS_PENDING
        while status == STATUS_PENDING:
            response = self.receive_message()
            fields = HEADER.unpack_from(response)
            status = fields[3]
        if not fields[6] & FLAG_ASYNC:
            self.tree_id = fields[10]
        self.session_id = fields[11]
        return status, response[HEADER.size :]

    def receive_message(self) -> bytes:
        prefix = receive(self.connection, self.deadline, 4)
        if prefix[0] == NEGATIVE_SESSION_RESPONSE:
            raise ProbeFailure(DENIED, "Samba's hosts allow or hosts deny excludes this client")
        (length,) = struct.unpack(">I", prefix)
        message = (
            receive(self.connection, self.deadline, length) if HEADER.size <= length <= MAX_RESPONSE_BYTES else b""
        )
        if not message.startswith(PROTOCOL_ID):
            raise ProbeFailure(BAD_RESPONSE, "The response is not SMB 2")
        return message

    def negotiate(self, dialects: tuple[int, ...], padding: int = 0) -> int:
        """Offer the dialects and return the status of the response."""
        fixed = struct.pack("<HHHHI16sQ", 36, len(dialects), SIGNING_ENABLED, 0, 0, os.urandom(16), 0)
        status, response = self.request(
            NEGOTIATE, fixed + struct.pack(f"<{len(dialects)}H", *dialects) + bytes(padding)
        )
        self.server_requires_signing = bool(int.from_bytes(response[2:4], "little") & SIGNING_REQUIRED)
        return status


def negotiate(deadline: Deadline, host: str, port: int) -> None:
    """Negotiate a dialect, without a session. A server that insists on another dialect has responded too."""
    with connect(deadline, host, port) as connection:
        try:
            SmbConnection(connection, deadline).negotiate(DIALECTS, PADDING_BYTES)
        except ConnectionError as error:
            if sys.platform != "linux":  # Elsewhere, the reset that follows Samba's refusal discards that refusal.
                raise ProbeFailure(DENIED, error.strerror or "") from None
            raise
