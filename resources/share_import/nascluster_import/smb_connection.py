"""A connection to an SMB share through Samba's client library. Its calls block, so only `smb_reader` uses it."""

from __future__ import annotations

import ctypes
import os
import re
import struct
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, NamedTuple

import samba
from samba import NTSTATUSError, credentials, ntstatus
from samba.samba3 import libsmb_samba_cwrapper, libsmb_samba_internal, param

from nascluster_import.model import Cause, RunFailed

READ_DATA = 0x1  # For a folder, the right to list it
READ_ATTRIBUTES = 0x80
READ_ACL = 0x20000
OPEN_LINK_ITSELF = 0x200000
NOT_FOUND = (
    ntstatus.NT_STATUS_OBJECT_NAME_NOT_FOUND,
    ntstatus.NT_STATUS_OBJECT_PATH_NOT_FOUND,
    ntstatus.NT_STATUS_NO_SUCH_FILE,
    ntstatus.NT_STATUS_NOT_A_DIRECTORY,
)
BLOCK_BYTES = 1 << 20
_HAS_NO_STREAMS = (
    ntstatus.NT_STATUS_INVALID_INFO_CLASS,
    ntstatus.NT_STATUS_INVALID_PARAMETER,
    ntstatus.NT_STATUS_NOT_IMPLEMENTED,
    ntstatus.NT_STATUS_NOT_SUPPORTED,
)
_KNOWN_RELEASES = [(4, minor) for minor in range(15, 23)]
_ONLY_FOLDER = 0x1
_NO_FOLDER = 0x40
_UNUSED_NAME = "nascluster-lookup"
_SHARE_WITH_ALL = 0x7
_SMALLEST_BLOCK_BYTES = 1 << 16  # Every server reads and answers this much at once.
_UNIX_EPOCH = 116444736000000000  # In Windows' units of 100 nanoseconds
_LISTED_ENTRY_BYTES = 112  # Without its name
_SETTINGS = b"[global]\nclient min protocol = SMB2_02\nname resolve order = host\ndisable netbios = yes\n"
# The library would take the first for a stream of another file, and the second for a snapshot of the folder above.
_MISREAD_NAME = re.compile(r":|(^|/)@GMT-\d{4}\.\d\d\.\d\d-\d\d\.\d\d\.\d\d(/|$)")
# The types and classes of information of MS-SMB2 2.2.37 and MS-FSCC 2.4
_FILE_INFO = 1
_SECURITY_INFO = 3
_FILE_ID = 6
_STREAMS = 22
_NETWORK_OPEN = 34
_ATTRIBUTE_TAG = 35
_OWNER_GROUP_AND_ACL = 0x7


class _Blob(ctypes.Structure):
    _fields_ = (("data", ctypes.c_void_p), ("length", ctypes.c_size_t))


def _load_library() -> ctypes.CDLL:
    """Return the library below the binding, for two functions that are the same from Samba 4.15 to 4.22.

    The binding of 4.17 shows no streams, creation times or fractions of seconds, and none lists with backup intent.
    They are private, so calling those of another release could corrupt the memory. Raises RunFailed for that.
    """
    if tuple(map(int, re.findall(r"\d+", samba.version)[:2])) not in _KNOWN_RELEASES:
        raise RunFailed(Cause.UNSUPPORTED_SAMBA, f"Samba {samba.version}")
    library = ctypes.CDLL(libsmb_samba_cwrapper.__file__)
    library.cli_set_backup_intent.restype = ctypes.c_bool
    library.cli_set_backup_intent.argtypes = (ctypes.c_void_p, ctypes.c_bool)
    library.cli_smb2_query_info_fnum.restype = ctypes.c_uint32
    library.cli_smb2_query_info_fnum.argtypes = (
        ctypes.c_void_p,  # The connection
        ctypes.c_uint16,  # The handle
        ctypes.c_uint8,  # The type of information
        ctypes.c_uint8,  # Its class
        ctypes.c_uint32,  # The most bytes
        ctypes.c_void_p,  # The input
        ctypes.c_uint32,  # The parts of a security descriptor
        ctypes.c_uint32,  # Flags
        ctypes.c_void_p,  # The owner of the answer's memory
        ctypes.POINTER(_Blob),
    )
    library.talloc_named_const.restype = ctypes.c_void_p
    return library


class FileInfo(NamedTuple):
    """`created` is in Windows' units, and `mtime` in nanoseconds of Unix time."""

    created: int
    mtime: int
    size: int
    flags: int


def status_name(error: NTSTATUSError) -> str:
    names = (name for name, status in vars(ntstatus).items() if status == error.args[0])
    return next(names, f"NT status {error.args[0]:#x}")


def load_settings() -> Any:
    """Return Samba's defaults. The node's smb.conf is that of a cluster's server."""
    settings = param.get_context()
    with os.fdopen(os.memfd_create("smb.conf"), "wb", buffering=0) as file:
        file.write(_SETTINGS)
        settings.load(f"/proc/self/fd/{file.fileno()}")
    return settings


def build_login(settings: Any, user: str, password: str) -> Any:
    domain, _backslash, name = user.rpartition("\\")
    login = credentials.Credentials()
    login.guess(settings)
    login.set_kerberos_state(credentials.DONT_USE_KERBEROS)
    login.set_domain(domain or ("" if "@" in name else "WORKGROUP"))
    login.set_username(name)
    login.set_password(password)
    return login


def speaks_smb1(host: str, settings: Any) -> bool:
    """Ask as nobody, so that the password is never used with that protocol."""
    try:
        libsmb_samba_internal.Conn(host, "IPC$", settings, force_smb1=True)
    except NTSTATUSError as error:
        return error.args[0] in (ntstatus.NT_STATUS_ACCESS_DENIED, ntstatus.NT_STATUS_LOGON_FAILURE)
    return True


class SmbConnection:
    """Paths are relative to the folder `top`, and separated by slashes. All methods raise NTSTATUSError."""

    def __init__(self, host: str, share: str, top: str, settings: Any, login: Any) -> None:
        self._top = ""
        self._library = _load_library()
        self._memory = ctypes.c_void_p(self._library.talloc_named_const(None, ctypes.c_size_t(0), b"answers"))
        self._block_bytes = BLOCK_BYTES
        self._connection = libsmb_samba_internal.Conn(host, share, settings, login)
        self._connection.settimeout(0)  # The library would take a listing that times out for a complete one.
        # It is the first member of the binding's `struct py_cli_state`.
        self._state = ctypes.c_void_p.from_address(id(self._connection) + object.__basicsize__)
        self._library.cli_set_backup_intent(self._state, True)
        self._top = f"{host}/{share}/{top}".rstrip("/") if self._needs_dfs_paths(share) else top

    def _needs_dfs_paths(self, share: str) -> bool:
        """In a DFS root, servers skip the first two names of a path, which Samba 4.17 does not put there."""
        try:
            with self.open(f"{_UNUSED_NAME}/{share}", READ_ATTRIBUTES):
                return True
        except NTSTATUSError:
            return False

    def _full_path(self, path: str) -> str:
        if _MISREAD_NAME.search(path):
            raise NTSTATUSError(ntstatus.NT_STATUS_OBJECT_NAME_INVALID, path)
        return f"{self._top}/{path}".strip("/").replace("/", "\\")

    @contextmanager
    def open(self, path: str, access: int, *, options: int = 0, stream: str = "") -> Iterator[int]:
        """Open it without keeping any user from writing or deleting."""
        name = self._full_path(path) + (stream and f":{stream}")
        handle = self._create(name, access, options | (_NO_FOLDER if stream else 0))
        try:
            yield handle
        finally:
            self._connection.close(handle)

    def _create(self, name: str, access: int, options: int) -> int:
        try:
            return int(
                self._connection.create(name, DesiredAccess=access, ShareAccess=_SHARE_WITH_ALL, CreateOptions=options)
            )
        except NTSTATUSError as error:
            if error.args[0] != ntstatus.NT_STATUS_NOT_SUPPORTED:
                raise
            # Samba 4.22 opens no stream with backup intent.
            had_backup_intent = self._library.cli_set_backup_intent(self._state, False)
            if not had_backup_intent:
                raise
        return self._create(name, access, options)

    def require_listable(self, path: str) -> None:
        """Samba opens a folder that may be read but not entered. Only a lookup in it shows the refusal."""
        with self.open(path, READ_DATA, options=_ONLY_FOLDER):
            try:
                with self.open(os.path.join(path, _UNUSED_NAME), READ_ATTRIBUTES):
                    pass
            except NTSTATUSError as error:
                if error.args[0] not in NOT_FOUND:
                    raise

    def list(self, path: str) -> dict[str, int]:
        """Return the flags of each name in the folder.

        The library reports a lost connection, but it takes any error that the server sends for the end of the list.
        So an empty folder is examined, and one that may need several answers is listed twice.
        """
        entries = self._list_once(path)
        if not entries:
            self.require_listable(path)
        elif sum(_LISTED_ENTRY_BYTES + 2 * len(name) for name in entries) > _SMALLEST_BLOCK_BYTES * 0.75:
            entries.update(self._list_once(path))
        return entries

    def _list_once(self, path: str) -> dict[str, int]:
        return {entry["name"]: entry["attrib"] for entry in self._connection.list(self._full_path(path))}

    def read(self, handle: int, start: int, end: int, most_bytes: int = BLOCK_BYTES) -> Iterator[bytes]:
        """Yield blocks until `end`, or until the file ends."""
        while start < end:
            size = min(end - start, most_bytes, self._block_bytes)
            try:
                block = self._connection.read(handle, start, size)
            except NTSTATUSError as error:
                if error.args[0] == ntstatus.NT_STATUS_INVALID_PARAMETER and size > _SMALLEST_BLOCK_BYTES:
                    self._block_bytes = _SMALLEST_BLOCK_BYTES
                    continue
                if error.args[0] != ntstatus.NT_STATUS_END_OF_FILE:
                    raise
                return
            if not block:
                return
            start += len(block)
            yield block

    def _query(self, handle: int, info_type: int, info_class: int = 0, parts: int = 0) -> bytes:
        answer = _Blob()
        status = self._library.cli_smb2_query_info_fnum(
            self._state,
            handle,
            info_type,
            info_class,
            _SMALLEST_BLOCK_BYTES,
            None,
            parts,
            0,
            self._memory,
            answer,
        )
        if status:
            raise NTSTATUSError(status, "")
        data = ctypes.string_at(answer.data, answer.length)
        self._library.talloc_free_children(self._memory)
        return data

    def info(self, handle: int) -> FileInfo:
        answer = self._query(handle, _FILE_INFO, _NETWORK_OPEN)
        created, written, size, flags = struct.unpack_from("<Q8xQ16xQI", answer)
        return FileInfo(created, written and (written - _UNIX_EPOCH) * 100, size, flags)

    def file_id(self, handle: int) -> int:
        """Return the server's counterpart of an inode number, or 0 if it has none."""
        with suppress(NTSTATUSError):
            return int.from_bytes(self._query(handle, _FILE_INFO, _FILE_ID), "little")
        return 0

    def reparse_tag(self, handle: int) -> int:
        return int.from_bytes(self._query(handle, _FILE_INFO, _ATTRIBUTE_TAG)[4:8], "little")

    def security_descriptor(self, handle: int) -> bytes:
        return self._query(handle, _SECURITY_INFO, parts=_OWNER_GROUP_AND_ACL)

    def stream_sizes(self, handle: int) -> dict[str, int]:
        """Return them by names such as "Zone.Identifier:$DATA", without the file's own contents."""
        try:
            answer = self._query(handle, _FILE_INFO, _STREAMS)
        except NTSTATUSError as error:
            if error.args[0] not in _HAS_NO_STREAMS:
                raise
            return {}
        sizes = {}
        while answer:
            next_offset, name_bytes, size = struct.unpack_from("<IIQ", answer)
            name = answer[24 : 24 + name_bytes].decode("utf-16-le", "replace").removeprefix(":")
            if not name.startswith(":"):
                sizes[name] = size
            answer = answer[next_offset:] if next_offset else b""
        return sizes
