"""The part of the kernel's FUSE protocol (linux/fuse.h, version 7.31) that a read-only file system needs.

The kernel caches no name and no attribute, so it asks again for every process.
"""

from __future__ import annotations

import ctypes
import errno
import os
import struct
import traceback
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from enum import IntEnum
from pathlib import Path
from typing import NamedTuple

ROOT_NODE = 1
_REQUEST_HEADER = struct.Struct("=IIQQIII4x")
_REPLY_HEADER = struct.Struct("=IiQ")
_REQUEST_BYTES = 65536
_READ_ONLY_NOSUID_NODEV = 1 | 2 | 4
_ASYNC_READ_PARALLEL_DIROPS_MAX_PAGES = 1 | 1 << 18 | 1 << 22
_PAGES_PER_READ = 256


class Operation(IntEnum):
    LOOKUP = 1
    FORGET = 2
    GETATTR = 3
    READLINK = 5
    OPEN = 14
    READ = 15
    STATFS = 17
    RELEASE = 18
    GETXATTR = 22
    LISTXATTR = 23
    INIT = 26
    OPENDIR = 27
    READDIR = 28
    RELEASEDIR = 29
    BATCH_FORGET = 42


class Request(NamedTuple):
    node: int
    uid: int
    gid: int
    thread: int
    body: bytes

    def name(self, offset: int = 0) -> str:
        return os.fsdecode(self.body[offset:].partition(b"\0")[0])

    @property
    def handle(self) -> int:
        return int(struct.unpack_from("=Q", self.body)[0])

    @property
    def offset_and_size(self) -> tuple[int, int]:
        offset, size = struct.unpack_from("=8xQI", self.body)
        return offset, size

    @property
    def forgotten(self) -> list[tuple[int, int]]:
        """The nodes of a FORGET or BATCH_FORGET, each with a number of lookups."""
        if self.node:
            return [(self.node, self.handle)]
        return list(struct.iter_unpack("=QQ", self.body[8:]))


def mount(directory: Path) -> int:
    """Return the descriptor from which the requests are read."""
    device = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={device},rootmode=40000,user_id=0,group_id=0,allow_other".encode()
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(b"nascluster-versions", bytes(directory), b"fuse.versions", _READ_ONLY_NOSUID_NODEV, options):
        raise OSError(ctypes.get_errno(), f"{directory} cannot be mounted")
    return device


def serve(device: int, handlers: Mapping[int, Callable[[Request], bytes | None]]) -> None:
    """Answer requests until the file system is unmounted. A handler returns None if no reply is expected."""
    handlers = {Operation.INIT: _negotiate, Operation.STATFS: _describe_file_system, **handlers}
    while True:
        try:
            message = os.read(device, _REQUEST_BYTES)
        except FileNotFoundError:  # The request was interrupted.
            continue
        except OSError:
            return
        _length, operation, unique, *origin = _REQUEST_HEADER.unpack_from(message)
        error = 0
        reply: bytes | None = b""
        try:
            reply = handlers.get(operation, _refuse)(Request._make((*origin, message[_REQUEST_HEADER.size :])))
        except OSError as failure:
            error = failure.errno or errno.EIO
        except Exception:
            traceback.print_exc()
            error = errno.EIO
        if reply is not None:
            with suppress(FileNotFoundError):
                os.writev(device, (_REPLY_HEADER.pack(_REPLY_HEADER.size + len(reply), -error, unique), reply))


def _refuse(_request: Request) -> bytes:
    raise OSError(errno.ENOSYS, "not supported")


def _negotiate(request: Request) -> bytes:
    read_ahead, offered = struct.unpack_from("=8xII", request.body)
    flags = offered & _ASYNC_READ_PARALLEL_DIROPS_MAX_PAGES
    return struct.pack("=IIIIHHIIH34x", 7, 31, read_ahead, flags, 0, 0, 4096, 1, _PAGES_PER_READ)


def _describe_file_system(_request: Request) -> bytes:
    return struct.pack("=40xIII28x", 4096, 255, 4096)


def _pack_attributes(node: int, content: os.stat_result, permissions: os.stat_result) -> bytes:
    times = (content.st_atime_ns, content.st_mtime_ns, content.st_ctime_ns)
    seconds, nanoseconds = zip(*(divmod(time, 10**9) for time in times))
    owners = (permissions.st_uid, permissions.st_gid)
    sizes = (content.st_size, content.st_blocks)
    return struct.pack("=3Q3q7I4xI4x", node, *sizes, *seconds, *nanoseconds, permissions.st_mode, 1, *owners, 4096)


def attributes_reply(node: int, content: os.stat_result, permissions: os.stat_result) -> bytes:
    return bytes(16) + _pack_attributes(node, content, permissions)


def lookup_reply(node: int, content: os.stat_result, permissions: os.stat_result) -> bytes:
    return struct.pack("=Q32x", node) + _pack_attributes(node, content, permissions)


def open_reply(handle: int) -> bytes:
    return struct.pack("=Q8x", handle)


def xattr_reply(request: Request, value: bytes) -> bytes:
    (size,) = struct.unpack_from("=I", request.body)
    if not size:
        return struct.pack("=I4x", len(value))
    if len(value) > size:
        raise OSError(errno.ERANGE, "the buffer is too small")
    return value


def listing_reply(entries: Iterable[tuple[int, str]], offset: int, size: int) -> bytes:
    """`entries` are the nodes and names from `offset` on."""
    reply = bytearray()
    for next_offset, (node, name) in enumerate(entries, start=offset + 1):
        encoded = os.fsencode(name)
        entry = struct.pack("=QQI4x", node, next_offset, len(encoded)) + encoded + bytes(-len(encoded) % 8)
        if len(reply) + len(entry) > size:
            break
        reply += entry
    return bytes(reply)
