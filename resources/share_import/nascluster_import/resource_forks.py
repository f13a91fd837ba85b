"""The AppleDouble file in which Samba's fruit module and Macs expect the resource fork of a file."""

from __future__ import annotations

import os
import struct

FORK_STREAM = "AFP_Resource:$DATA"
PREFIX = "._"
_HEADER = struct.Struct(">II16sH6I32x")
HEADER_BYTES = _HEADER.size
_FINDER_INFO = 9
_RESOURCE_FORK = 2
_FINDER_INFO_BYTES = 32


def fork_file_of(path: str) -> str:
    folder, name = os.path.split(path)
    return os.path.join(folder, PREFIX + name)


def file_of_fork(path: str) -> str:
    folder, name = os.path.split(path)
    return os.path.join(folder, name.removeprefix(PREFIX))


def pack_header(fork_bytes: int) -> bytes:
    """Return what precedes the fork. The Finder's information is empty, since it stays in its own stream."""
    finder_info = (_FINDER_INFO, HEADER_BYTES - _FINDER_INFO_BYTES, _FINDER_INFO_BYTES)
    fork = (_RESOURCE_FORK, HEADER_BYTES, fork_bytes)
    return _HEADER.pack(0x00051607, 0x00020000, b"Netatalk".ljust(16), 2, *finder_info, *fork)
