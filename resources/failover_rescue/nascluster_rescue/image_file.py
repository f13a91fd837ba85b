"""Show an image as one file, for a loop device. This speaks FUSE itself, since nothing can be installed in a rescue."""

from __future__ import annotations

import ctypes
import errno
import os
import stat
import struct
from contextlib import suppress
from enum import IntEnum
from pathlib import Path

from nascluster_rescue.image import Overlay

# The structures and constants of <linux/fuse.h>, version 7.31
_REQUEST_HEADER = struct.Struct("<IIQ24x")
_REPLY_HEADER = struct.Struct("<IiQ")
_TRANSFER = struct.Struct("<8xQI20x")
_INIT_REPLY = struct.Struct("<IIIIHHIIH34x")
_ATTRIBUTES_REPLY = struct.Struct("<Q8xQQ44xII20x")
_OPEN_REPLY = struct.Struct("<8xI4x")
_WRITE_REPLY = struct.Struct("<I4x")
_BIG_WRITES = 1 << 5
_MAX_PAGES = 1 << 22
_DIRECT_IO = 1
_MAX_BYTES = 1 << 20


class _Operation(IntEnum):
    FORGET = 2
    GETATTR = 3
    OPEN = 14
    READ = 15
    WRITE = 16
    RELEASE = 18
    FSYNC = 20
    INIT = 26
    INTERRUPT = 36
    BATCH_FORGET = 42


_UNANSWERED = (_Operation.FORGET, _Operation.INTERRUPT, _Operation.BATCH_FORGET)


def serve_as_file(image: Overlay, path: Path) -> None:
    """Return when the file has been unmounted."""
    channel = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={channel},rootmode={stat.S_IFREG:o},user_id=0,group_id=0,allow_other,default_permissions"
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(b"nascluster-rescue", bytes(path), b"fuse", ctypes.c_ulong(0), options.encode()):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), str(path))
    while True:
        try:
            request = os.read(channel, _MAX_BYTES + 8192)
        except FileNotFoundError:  # The request was withdrawn.
            continue
        except OSError as error:
            if error.errno == errno.ENODEV:
                return
            raise
        _length, operation, request_id = _REQUEST_HEADER.unpack_from(request)
        if operation in _UNANSWERED:
            continue
        try:
            status, reply = 0, _answer(image, operation, request[_REQUEST_HEADER.size :])
        except OSError as error:
            status, reply = -errno.ENOSYS if error.errno == errno.ENOSYS else -errno.EIO, b""
        with suppress(FileNotFoundError):
            os.writev(channel, (_REPLY_HEADER.pack(_REPLY_HEADER.size + len(reply), status, request_id), reply))


def _answer(image: Overlay, operation: int, arguments: bytes) -> bytes:
    if operation == _Operation.READ:
        return image.read(*_TRANSFER.unpack_from(arguments))
    if operation == _Operation.WRITE:
        offset, size = _TRANSFER.unpack_from(arguments)
        image.write(offset, arguments[_TRANSFER.size :])
        return _WRITE_REPLY.pack(size)
    if operation == _Operation.INIT:
        return _INIT_REPLY.pack(7, 31, 0, _BIG_WRITES | _MAX_PAGES, 16, 16, _MAX_BYTES, 1, _MAX_BYTES // 4096)
    if operation == _Operation.GETATTR:
        return _ATTRIBUTES_REPLY.pack(86400, 1, image.size, stat.S_IFREG | 0o600, 1)
    if operation == _Operation.OPEN:
        return _OPEN_REPLY.pack(_DIRECT_IO)
    if operation in (_Operation.FSYNC, _Operation.RELEASE):
        return b""
    raise OSError(errno.ENOSYS, "not implemented")
