"""An NFS client for lab tests, based on libnfs. It must be used in the hub's network namespace."""

import ctypes
import errno
import os
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from ctypes import byref, c_char_p, c_uint64, c_void_p
from ctypes.util import find_library

NFS4_F_TLOCK = 1
TIMEOUT_MS = 60_000
MAX_FILE_BYTES = 1 << 20
WRITE_BYTES = 3000  # libnfs 4.0 cannot encode larger NFS 4 requests


class NfsClient:
    """One mount of an export. Failed calls raise OSError."""

    def __init__(self, address: str, export: str, *, version: int = 4, uid: int = 0) -> None:
        self._library = ctypes.CDLL(find_library("nfs"))
        self._library.nfs_init_context.restype = c_void_p
        self._library.nfs_get_error.restype = c_char_p
        self._context = c_void_p(self._library.nfs_init_context())
        self._library.nfs4_set_client_name(self._context, os.urandom(8).hex().encode())
        self._library.nfs_set_timeout(self._context, TIMEOUT_MS)
        self._library.nfs_set_autoreconnect(self._context, 0)
        self._library.nfs_set_dircache(self._context, 0)
        self._library.nfs_set_uid(self._context, uid)
        self._library.nfs_set_gid(self._context, uid)
        self._call("set_version", version)
        self._call("mount", address.encode(), export.encode())

    def close(self) -> None:
        self._library.nfs_destroy_context(self._context)

    def write(self, path: str, content: bytes) -> None:
        """Create a file, and return when the server has committed it."""
        handle = c_void_p()
        self._call("create", path.encode(), os.O_WRONLY, 0o644, byref(handle))
        for offset in range(0, len(content), WRITE_BYTES):
            chunk = content[offset : offset + WRITE_BYTES]
            self._call("write", handle, c_uint64(len(chunk)), chunk)
        self._call("fsync", handle)
        self._call("close", handle)

    def read(self, path: str) -> bytes:
        buffer = ctypes.create_string_buffer(MAX_FILE_BYTES)
        with self._opened(path, os.O_RDONLY) as handle:
            size = self._call("read", handle, c_uint64(MAX_FILE_BYTES), buffer)
        return buffer.raw[:size]

    def list_directory(self, path: str) -> None:
        directory = c_void_p()
        self._call("opendir", path.encode(), byref(directory))
        self._library.nfs_closedir(self._context, directory)

    def rename(self, old: str, new: str) -> None:
        self._call("rename", old.encode(), new.encode())

    def delete(self, path: str) -> None:
        self._call("unlink", path.encode())

    def mkdir(self, path: str) -> None:
        self._call("mkdir", path.encode())

    def rmdir(self, path: str) -> None:
        self._call("rmdir", path.encode())

    def lock(self, path: str) -> None:
        """Lock the first byte of a file without waiting. The lock lasts until the client's lease ends."""
        handle = c_void_p()
        self._call("open", path.encode(), os.O_RDWR, byref(handle))
        self._call("lockf", handle, NFS4_F_TLOCK, c_uint64(1))

    def round_trip(self, path: str) -> None:
        """Write a file of several packets, read it back and delete it."""
        content = os.urandom(2 * WRITE_BYTES)
        self.write(path, content)
        if self.read(path) != content:
            raise OSError(errno.EIO, "read: wrong content")
        self.delete(path)

    def churn(self, name: str) -> None:
        """Create, list, rename, read and delete a file, which makes the server allocate and release its handles."""
        content = os.urandom(2 * WRITE_BYTES)
        self.write(f"/{name}.new", content)
        try:
            self.list_directory("/")
        except OSError as error:
            if error.errno != errno.EINVAL:  # A known limit of Ganesha while other clients change the directory
                raise
        self.rename(f"/{name}.new", f"/{name}")
        assert self.read(f"/{name}") == content
        self.delete(f"/{name}")

    @contextmanager
    def _opened(self, path: str, flags: int) -> Iterator[c_void_p]:
        handle = c_void_p()
        self._call("open", path.encode(), flags, byref(handle))
        yield handle
        self._call("close", handle)

    def _call(self, function: str, *args: object) -> int:
        status: int = getattr(self._library, f"nfs_{function}")(self._context, *args)
        if status < 0:
            reason = (self._library.nfs_get_error(self._context) or b"").decode(errors="replace")
            raise OSError(-status, f"{function}: {reason}")
        return status


def after_grace[T](request: Callable[[], T]) -> T:
    """Repeat a request while the server is in its grace period, as a kernel's client would."""
    deadline = time.monotonic() + 180
    while True:
        try:
            return request()
        except OSError as error:
            is_grace = "NFS4ERR_GRACE" in str(error) or "NFS3ERR_JUKEBOX" in str(error)
            if not is_grace or time.monotonic() > deadline:
                raise
        time.sleep(1)


def churn_concurrently(addresses: Sequence[str], export: str, rounds: int) -> None:
    """Let an NFS 3 and an NFS 4 client for each address work in the same directory. Raises their first error."""

    def work(address: str, version: int) -> None:
        with closing(NfsClient(address, export, version=version)) as client:
            for _round in range(rounds):
                after_grace(lambda: client.churn(os.urandom(8).hex()))

    with ThreadPoolExecutor(2 * len(addresses)) as pool:
        for future in [pool.submit(work, address, version) for address in addresses for version in (3, 4)]:
            future.result()
