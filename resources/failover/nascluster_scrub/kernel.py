"""One run of the kernel's scrub (<linux/btrfs.h>). `btrfs scrub resume` works only on the node that began it."""

from __future__ import annotations

import ctypes
import errno
import os
import struct
import threading
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple
from uuid import UUID

MAX_BYTES_PER_SECOND = 50 << 20
_SCRUB = 0xC400941B
_SCRUB_CANCEL = 0x941C
_SCRUB_PROGRESS = 0xC400941D
_SYNC = 0x9408
_FS_INFO = 0x8400941F
_DEVICE_ID = 1
_REQUEST = struct.Struct("=QQQ")
_PROGRESS = struct.Struct("=32x80xQQ8xQ")
_BUFFER_BYTES = 1024
_LIBC = ctypes.CDLL(None, use_errno=True)


class Progress(NamedTuple):
    """`position` is a byte of the device. `skipped` counts what the kernel had no memory for."""

    skipped: int
    bad_blocks: int
    position: int


class KernelScrub:
    """It starts at once, with the whole chunk that contains `start`. `error` is None once it has reached the end."""

    def __init__(self, descriptor: int, start: int) -> None:
        self._descriptor = descriptor
        self._result = _arguments(start)
        self.error: OSError | None = OSError(errno.ECANCELED, "not finished")
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self) -> None:
        try:
            _ioctl(self._descriptor, _SYNC)  # It reads the last commit, which may still have a deleted file.
            _ioctl(self._descriptor, _SCRUB, self._result)
            self.error = None
        except OSError as error:
            self.error = error

    def wait(self, seconds: float) -> bool:
        """Return whether it has ended."""
        self._thread.join(seconds)
        return not self._thread.is_alive()

    def cancel(self) -> None:
        """Linux 6.12 ignores signals during a scrub."""
        while self._thread.is_alive():
            with suppress(OSError):  # It has not begun yet, or has just ended.
                _ioctl(self._descriptor, _SCRUB_CANCEL)
            self._thread.join(0.05)

    def progress(self) -> Progress:
        buffer = self._result
        if self._thread.is_alive():
            buffer = _arguments(0)
            with suppress(OSError):
                _ioctl(self._descriptor, _SCRUB_PROGRESS, buffer)
        return Progress(*_PROGRESS.unpack_from(buffer))


def _ioctl(descriptor: int, request: int, buffer: bytearray | None = None) -> None:
    """Unlike `fcntl.ioctl`, it fills the buffer in place, also if it fails, while other threads go on."""
    argument = None if buffer is None else (ctypes.c_char * len(buffer)).from_buffer(buffer)
    if _LIBC.ioctl(descriptor, ctypes.c_ulong(request), argument) < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def _arguments(start: int) -> bytearray:
    return bytearray(_REQUEST.pack(_DEVICE_ID, start, 2**64 - 1).ljust(_BUFFER_BYTES, b"\0"))


def limit_speed(descriptor: int) -> None:
    """Leave room for the clients, since I/O priorities mean nothing to Ceph. An administrator's own limit stays."""
    info = bytearray(_BUFFER_BYTES)
    _ioctl(descriptor, _FS_INFO, info)
    path = Path(f"/sys/fs/btrfs/{UUID(bytes=bytes(info[16:32]))}/devinfo/{_DEVICE_ID}/scrub_speed_max")
    with suppress(OSError):
        if not int(path.read_text()):
            path.write_text(str(MAX_BYTES_PER_SECOND))
