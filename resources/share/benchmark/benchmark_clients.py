"""The SMB 2.1 and NFS 3 clients of the share benchmark. They extend those of the probes, and cache nothing."""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator

import probe_nfs as nfs
import probe_smb_login as smb
from probe_network import connect
from probe_runner import BAD_RESPONSE, Deadline, ProbeFailure
from probe_smb import HEADER

BLOCK_BYTES = 512 * 1024
LISTING_BYTES = 65536  # What Windows asks for at a time.

SMB_QUERY_DIRECTORY = 14
SMB_FILE_OPEN_IF = 3
SMB_BATCH_OPLOCK = 9
SMB_FILE_ID_BOTH_DIRECTORY_INFORMATION = 37
SMB_STATUS_NO_MORE_FILES = 0x80000006

NFS_LOOKUP = 3
NFS_READDIRPLUS = 17
NFS_COMMIT = 21
NFS_UNSTABLE = 0


def blocks(size: int) -> Iterator[tuple[int, int]]:
    """Yield the offset and the length of each request for a file of this size."""
    for offset in range(0, size, BLOCK_BYTES):
        yield offset, min(BLOCK_BYTES, size - offset)


class SmbBenchmarkClient:
    """Like most clients, it asks for oplocks, and signs its requests only if the server requires that."""

    def __init__(self, deadline: Deadline, host: str, port: int, share: str, account: str) -> None:
        password_hash = smb.read_password_hash(deadline, account)
        self.connection = connect(deadline, host, port)
        self._client = smb.open_share(self.connection, deadline, share, account, password_hash)
        if not self._client.server_requires_signing:
            self._client.session_key = b""

    def write(self, folder: str, name: str, content: Iterable[tuple[int, bytes]], flush: bool) -> None:
        client = self._client
        client.open(
            f"{folder}\\{name}", smb.GENERIC_READ | smb.GENERIC_WRITE, SMB_FILE_OPEN_IF, oplock=SMB_BATCH_OPLOCK
        )
        for offset, block in content:
            client.write_block(offset, block)
        if flush:
            client.flush()
        client.close_file()

    def read(self, folder: str, name: str, size: int) -> Iterator[bytes]:
        client = self._client
        client.open(f"{folder}\\{name}", smb.GENERIC_READ, smb.FILE_OPEN, oplock=SMB_BATCH_OPLOCK)
        for offset, length in blocks(size):
            yield client.read_block(offset, length)
        client.close_file()

    def list(self, folder: str) -> Iterator[str]:
        client = self._client
        client.open(folder, smb.GENERIC_READ, smb.FILE_OPEN)
        pattern = smb.utf16("*")
        fields = (SMB_FILE_ID_BOTH_DIRECTORY_INFORMATION, client.file_id, HEADER.size + 32, len(pattern), LISTING_BYTES)
        request = struct.pack("<HB5x16sHHI", 33, *fields) + pattern
        while True:
            status, response = client.request(SMB_QUERY_DIRECTORY, request)
            if status == SMB_STATUS_NO_MORE_FILES:
                break
            if status:
                raise ProbeFailure(BAD_RESPONSE, f"list: NT status {status:#010x}")
            yield from _smb_names(response)
        client.close_file()


def _smb_names(response: bytes) -> Iterator[str]:
    offset = struct.unpack_from("<H", response, 2)[0] - HEADER.size
    entry_bytes = None
    while entry_bytes != 0:
        entry_bytes, name_bytes = struct.unpack_from("<I56xI", response, offset)
        yield response[offset + 104 : offset + 104 + name_bytes].decode("utf-16-le")
        offset += entry_bytes


class NfsBenchmarkClient:
    """Like the kernel's client, it commits every file before it counts as closed."""

    def __init__(self, deadline: Deadline, host: str, port: int, mount_port: int, export: str, directory: str) -> None:
        self._deadline = deadline
        root = nfs.mount(deadline, host, mount_port, export)
        self.connection = nfs.connect_as_root(deadline, host, host, port)
        self._top = self._look_up(root, directory)
        self._folders: dict[str, bytes] = {}

    def _call(self, procedure: int, handle: bytes, arguments: bytes) -> bytes:
        return nfs.call(self.connection, self._deadline, nfs.NFS_PROGRAM, procedure, nfs.opaque(handle) + arguments)

    def _look_up(self, parent: bytes, name: str) -> bytes:
        return nfs.opaque_at(self._call(NFS_LOOKUP, parent, nfs.opaque(name.encode())), 0)

    def _folder(self, name: str) -> bytes:
        if name not in self._folders:
            self._folders[name] = self._look_up(self._top, name)
        return self._folders[name]

    def write(self, folder: str, name: str, content: Iterable[tuple[int, bytes]], flush: bool) -> None:
        created = self._call(nfs.CREATE, self._folder(folder), nfs.opaque(name.encode()) + nfs.UNCHECKED_WITH_MODE)
        handle = nfs.opaque_at(created, 4)
        stability = NFS_UNSTABLE if flush else nfs.FILE_SYNC
        for offset, block in content:
            self._call(nfs.WRITE, handle, struct.pack(">QII", offset, len(block), stability) + nfs.opaque(block))
        if flush:
            self._call(NFS_COMMIT, handle, struct.pack(">QI", 0, 0))

    def read(self, folder: str, name: str, size: int) -> Iterator[bytes]:
        handle = self._look_up(self._folder(folder), name)
        for offset, length in blocks(size):
            yield nfs.read_file(self.connection, self._deadline, handle, offset, length)

    def list(self, folder: str) -> Iterator[str]:
        cookie = verifier = bytes(8)
        is_complete = False
        while not is_complete:
            limits = struct.pack(">II", LISTING_BYTES, LISTING_BYTES)
            reply = _XdrReader(self._call(NFS_READDIRPLUS, self._folder(folder), cookie + verifier + limits))
            reply.skip_attributes()
            verifier = reply.take(8)
            while reply.flag():
                reply.take(8)  # The file ID
                yield reply.opaque().decode()
                cookie = reply.take(8)
                reply.skip_attributes()
                if reply.flag():
                    reply.opaque()  # The file handle
            is_complete = reply.flag()


class _XdrReader:
    def __init__(self, data: bytes) -> None:
        self._data = data
        self._offset = 0

    def take(self, count: int) -> bytes:
        start = self._offset
        self._offset += count + -count % 4
        return self._data[start : start + count]

    def flag(self) -> bool:
        return bool(struct.unpack(">I", self.take(4))[0])

    def opaque(self) -> bytes:
        return self.take(struct.unpack(">I", self.take(4))[0])

    def skip_attributes(self) -> None:
        if self.flag():
            self.take(nfs.ATTRIBUTES_BYTES)
