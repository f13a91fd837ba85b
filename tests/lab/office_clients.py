"""The few operations of an office worker, over SMB or NFS. None of them asks for a flush. Failures raise OSError."""

import socket
import struct
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from ctypes import c_long
from pathlib import Path

from tests.lab.nfs_client import NfsClient
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER

sys.path.append(str(Path(__file__).parents[2] / "resources/probes"))
import probe_smb_login as smb
from probe_runner import Deadline, ProbeFailure

ANSWER_SECONDS = 60  # as on a desktop
SET_INFO = 17
FILE_CREATE = 2
DIRECTORY = 1
WRITE_ATTRIBUTES = 0x100
WRITE_DAC = 0x40000
BASIC_INFORMATION = 4
RENAME_INFORMATION = 10
EVERYONE = bytes.fromhex("010100000000000100000000")
SECONDS_FROM_1601_TO_1970 = 11_644_473_600


class SmbOfficeClient:
    def __init__(self, address: str, share: str) -> None:
        digest = ["openssl", "dgst", "-provider", "legacy", "-md4", "-binary"]
        password_hash = subprocess.check_output(digest, input=smb.utf16(SMB_PASSWORD))
        connection = socket.create_connection((address, 445), timeout=1)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with _as_os_error():
            self._client = smb.open_share(connection, Deadline(10), share, SMB_USER, password_hash)

    def mkdir(self, path: str) -> None:
        with self._opened(path, smb.GENERIC_READ, FILE_CREATE, DIRECTORY):
            pass

    def write(self, path: str, content: bytes) -> None:
        with self._opened(path, smb.GENERIC_WRITE, FILE_CREATE):
            if content:
                self._client.write_block(0, content)

    def rename(self, old: str, new: str) -> None:
        name = smb.utf16(new.replace("/", "\\"))
        with self._opened(old, smb.DELETE):
            self._set_information(struct.pack("<16xI", len(name)) + name, file_class=RENAME_INFORMATION)

    def delete(self, path: str) -> None:
        with self._opened(path, smb.DELETE, options=smb.DELETE_ON_CLOSE):
            pass

    def set_time(self, path: str, seconds: int) -> None:
        ticks = (seconds + SECONDS_FROM_1601_TO_1970) * 10**7
        with self._opened(path, WRITE_ATTRIBUTES):
            self._set_information(struct.pack("<16xQ16x", ticks), file_class=BASIC_INFORMATION)

    def open_to_everyone(self, path: str) -> None:
        entry = struct.pack("<BBHI", 0, 0, 8 + len(EVERYONE), 0x1F01FF) + EVERYONE
        acl = struct.pack("<BxHH2x", 2, 8 + len(entry), 1) + entry
        with self._opened(path, WRITE_DAC):
            self._set_information(struct.pack("<BxH12xI", 1, 0x8004, 20) + acl)

    def _set_information(self, data: bytes, file_class: int = 0) -> None:
        """Without a class, `data` is a security descriptor with a DACL."""
        kind, parts = (1, 0) if file_class else (3, 4)
        fields = (33, kind, file_class, len(data), smb.HEADER.size + 32, parts, self._client.file_id)
        self._client.call("set information", SET_INFO, struct.pack("<HBBIH2xI16s", *fields) + data)

    @contextmanager
    def _opened(self, path: str, access: int, disposition: int = smb.FILE_OPEN, options: int = 0) -> Iterator[None]:
        self._client.deadline = Deadline(ANSWER_SECONDS)
        with _as_os_error():
            self._client.open(path.replace("/", "\\"), access, disposition, options)
            yield
            self._client.close_file()


@contextmanager
def _as_os_error() -> Iterator[None]:
    try:
        yield
    except ProbeFailure as failure:
        raise OSError(repr(failure)) from failure


class NfsOfficeClient(NfsClient):
    def set_time(self, path: str, seconds: int) -> None:
        self._call("utimes", path.encode(), (c_long * 4)(seconds, 0, seconds, 0))

    def open_to_everyone(self, path: str) -> None:
        self._call("chmod", path.encode(), 0o777)
