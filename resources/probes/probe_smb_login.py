"""The round trip for SMB: a minimal SMB 2.1 client with NTLMv2 and signing. See [MS-SMB2] and [MS-NLMP]."""

from __future__ import annotations

import contextlib
import hmac
import os
import pwd
import re
import socket
import struct

from probe_files import ROUND_TRIP_BYTES, directory_is_absent
from probe_network import connect
from probe_programs import last_line, run_program
from probe_runner import (
    BAD_RESPONSE,
    CANNOT_RUN,
    LOGIN,
    MISSING,
    NO_SPACE,
    NOT_SET_UP,
    PERMISSION,
    QUOTA,
    READ_ONLY,
    UNREACHABLE,
    Deadline,
    ProbeFailure,
)
from probe_smb import CREDIT_BYTES, DIALECT_2_1, HEADER, SIGNING_ENABLED, SmbConnection

SESSION_SETUP = 1
LOGOFF = 2
TREE_CONNECT = 3
CREATE = 5
CLOSE = 6
FLUSH = 7
READ = 8
WRITE = 9
FILE_OPEN = 1
FILE_OVERWRITE_IF = 5
GENERIC_READ = 0x80000000
GENERIC_WRITE = 0x40000000
DELETE = 0x10000
SHARE_ALL = 7
DELETE_ON_CLOSE = 0x1000
NTLM_SIGNATURE = b"NTLMSSP\0"
NTLM_FLAGS = 0x20888215  # Unicode, target, signing, NTLM, extended session security, target information, 128 bits
NTLM_COMPUTER_NAME = 1
STATUS_MORE_PROCESSING_REQUIRED = 0xC0000016
FAILURES_BY_STATUS = {
    0xC0000022: (PERMISSION, "NT_STATUS_ACCESS_DENIED"),
    0xC0000034: (MISSING, "NT_STATUS_OBJECT_NAME_NOT_FOUND"),
    0xC000003A: (MISSING, "NT_STATUS_OBJECT_PATH_NOT_FOUND"),
    0xC0000044: (QUOTA, "NT_STATUS_QUOTA_EXCEEDED"),
    0xC000006D: (LOGIN, "NT_STATUS_LOGON_FAILURE"),
    0xC0000071: (NOT_SET_UP, "NT_STATUS_PASSWORD_EXPIRED"),
    0xC000007F: (NO_SPACE, "NT_STATUS_DISK_FULL"),
    0xC00000A2: (READ_ONLY, "NT_STATUS_MEDIA_WRITE_PROTECTED"),
    0xC00000CC: (BAD_RESPONSE, "NT_STATUS_BAD_NETWORK_NAME"),
    0xC0000224: (NOT_SET_UP, "NT_STATUS_PASSWORD_MUST_CHANGE"),
}


def utf16(text: str) -> bytes:
    return text.encode("utf-16-le")


def read_password_hash(deadline: Deadline, account: str) -> bytes:
    """Return the account's NT hash from Samba's own database. It is never wrong, so a login cannot lock the account."""
    try:
        pwd.getpwnam(account)
    except KeyError:
        raise ProbeFailure(NOT_SET_UP) from None
    result = run_program(deadline, ["pdbedit", "--smbpasswd-style", f"--user={account}"])
    entry = re.search(rb":([0-9A-F]{32}):\[([A-Z ]*)\]", result.stdout)
    if entry and b"D" not in entry[2]:
        return bytes.fromhex(entry[1].decode())
    if entry or b"Username not found" in result.stderr:
        raise ProbeFailure(NOT_SET_UP)
    raise ProbeFailure(CANNOT_RUN, f"pdbedit: {last_line(result) if result.stderr else 'no password hash'}")


def server_name(target_information: bytes) -> bytes:
    """Return the server's own name. As the domain of a login, it selects the local account on a domain member too."""
    offset = 0
    while offset < len(target_information):
        identifier, length = struct.unpack_from("<HH", target_information, offset)
        if identifier == NTLM_COMPUTER_NAME:
            return target_information[offset + 4 : offset + 4 + length]
        offset += 4 + length
    return b""


def answer_challenge(challenge: bytes, account: str, password_hash: bytes) -> tuple[bytes, bytes]:
    """Return NTLM's AUTHENTICATE message and the session key."""
    length, _maximum, offset = struct.unpack_from("<HHI", challenge, 40)
    domain = server_name(challenge[offset : offset + length])
    key = hmac.digest(password_hash, utf16(account.upper()) + domain, "md5")
    blob = b"\1\1" + bytes(14) + os.urandom(8) + bytes(4) + challenge[offset : offset + length] + bytes(4)
    proof = hmac.digest(key, challenge[24:32] + blob, "md5")
    header = NTLM_SIGNATURE + struct.pack("<I", 3)
    payload = b""
    for field in (bytes(24), proof + blob, domain, utf16(account), utf16(account), b""):
        header += struct.pack("<HHI", len(field), len(field), 64 + len(payload))
        payload += field
    return header + struct.pack("<I", NTLM_FLAGS) + payload, hmac.digest(key, proof, "md5")


class SmbClient(SmbConnection):
    """Uses one share, and one file at a time."""

    file_id = b""

    def call(self, step: str, command: int, body: bytes, expected: int = 0, data_bytes: int = 1) -> bytes:
        status, response = self.request(command, body, data_bytes)
        if status != expected:
            default = LOGIN if command == SESSION_SETUP else BAD_RESPONSE
            kind, name = FAILURES_BY_STATUS.get(status, (default, f"NT status {status:#010x}"))
            raise ProbeFailure(kind, f"{step}: {name}")
        return response

    def send_token(self, token: bytes, expected: int) -> bytes:
        fixed = struct.pack("<HBBIIHHQ", 25, 0, SIGNING_ENABLED, 0, 0, HEADER.size + 24, len(token), 0)
        return self.call("login", SESSION_SETUP, fixed + token, expected)[8:]

    def log_in(self, account: str, password_hash: bytes) -> None:
        try:
            status = self.negotiate((DIALECT_2_1,))
        except (ProbeFailure, OSError):  # The contact probe reports that.
            raise ProbeFailure(CANNOT_RUN, "The server does not negotiate") from None
        if status:
            raise ProbeFailure(CANNOT_RUN, "The server does not offer SMB 2.1")
        first = NTLM_SIGNATURE + struct.pack("<II", 1, NTLM_FLAGS) + bytes(16)
        challenge = self.send_token(first, STATUS_MORE_PROCESSING_REQUIRED)
        answer, session_key = answer_challenge(challenge, account, password_hash)
        self.send_token(answer, 0)
        self.session_key = session_key

    def connect_share(self, host: str, share: str) -> None:
        path = utf16(f"\\\\{host}\\{share}")
        self.call("tree connect", TREE_CONNECT, struct.pack("<4H", 9, 0, HEADER.size + 8, len(path)) + path)

    def open(self, name: str, access: int, disposition: int, options: int = 0, oplock: int = 0) -> None:
        path = utf16(name)
        fields = (access, 0, SHARE_ALL, disposition, options, HEADER.size + 56, len(path), 0, 0)
        self.file_id = self.call("open", CREATE, struct.pack("<HxBI16x5I2H2I", 57, oplock, 2, *fields) + path)[64:80]

    def write_block(self, offset: int, block: bytes) -> None:
        fixed = struct.pack("<HHIQ16s16x", 49, HEADER.size + 48, len(block), offset, self.file_id)
        self.call("write", WRITE, fixed + block, data_bytes=len(block))

    def flush(self) -> None:
        self.call("flush", FLUSH, struct.pack("<H6x16s", 24, self.file_id))

    def write(self, content: bytes) -> None:
        for offset in range(0, len(content), CREDIT_BYTES):
            self.write_block(offset, content[offset : offset + CREDIT_BYTES])
        self.flush()

    def read_block(self, offset: int, length: int) -> bytes:
        request = struct.pack("<H2xIQ16s17x", 49, length, offset, self.file_id)
        response = self.call("read", READ, request, data_bytes=length)
        start, count = struct.unpack_from("<BxI", response, 2)
        return response[start - HEADER.size :][:count]

    def read(self, length: int) -> bytes:
        return b"".join(self.read_block(offset, CREDIT_BYTES) for offset in range(0, length, CREDIT_BYTES))

    def close_file(self) -> None:
        self.call("close", CLOSE, struct.pack("<H6x16s", 24, self.file_id))

    def close(self) -> None:
        self.close_file()
        self.call("logoff", LOGOFF, struct.pack("<H2x", 4))


def open_share(
    connection: socket.socket, deadline: Deadline, share: str, account: str, password_hash: bytes
) -> SmbClient:
    client = SmbClient(connection, deadline)
    client.log_in(account, password_hash)
    client.connect_share(connection.getpeername()[0], share)
    return client


def round_trip(deadline: Deadline, host: str, reader: str, port: int, share: str, account: str, directory: str) -> None:
    """Log in, write a file through this node's address `host`, and read it through `reader`.

    Samba deletes the file when it is closed, even if the probe dies. If `reader` fails, the file is read through
    `host`, since the other node's own probes report that.
    """
    password_hash = read_password_hash(deadline, account)
    name = f"smb-{os.uname().nodename}-{os.urandom(4).hex()}"
    content = os.urandom(ROUND_TRIP_BYTES)
    try:
        with connect(deadline, host, port) as connection:
            writer = open_share(connection, deadline, share, account, password_hash)
            writer.open(name, GENERIC_READ | GENERIC_WRITE | DELETE, FILE_OVERWRITE_IF, DELETE_ON_CLOSE)
            writer.write(content)
            stored = None
            reader_deadline = Deadline(deadline.remaining() / 3)
            with contextlib.suppress(ProbeFailure, OSError), connect(reader_deadline, reader, port) as second:
                other = open_share(second, reader_deadline, share, account, password_hash)
                other.open(name, GENERIC_READ, FILE_OPEN)
                stored = other.read(len(content))
                other.close()
            if stored is None:
                stored = writer.read(len(content))
            writer.close()
    except ProbeFailure as failure:
        if failure.kind == UNREACHABLE:  # The contact probe decides whether clients are affected too.
            raise ProbeFailure(CANNOT_RUN, failure.detail) from None
        if failure.detail.startswith("tree connect") and not is_set_up(deadline, share, directory):
            raise ProbeFailure(NOT_SET_UP) from None
        raise
    if stored != content:
        raise ProbeFailure(BAD_RESPONSE, f"The file that was read back through {reader} differs")


def is_set_up(deadline: Deadline, share: str, directory: str) -> bool:
    is_registered = run_program(deadline, ["net", "conf", "showshare", share]).returncode == 0
    return is_registered and not directory_is_absent(directory)
