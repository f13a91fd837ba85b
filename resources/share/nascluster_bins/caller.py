"""Look into the thread whose system call waits. Nothing here touches a volume. The functions raise OSError."""

from __future__ import annotations

import errno
import os
import struct
from pathlib import Path

from nascluster_bins.model import Identity
from nascluster_bins.seccomp import AT_FDCWD, SystemCall

_LONGEST_TEXT = 8192  # Samba may try a path that is too long for the kernel.
_SA_FLAGS = struct.Struct("Q")
_SA_FLAGS_OFFSET = 8
_SA_RESTART = 0x10000000


def read_identity(call: SystemCall) -> Identity:
    """Return the IDs that the file system sees."""
    lines = Path(f"/proc/{call.thread}/status").read_bytes().splitlines()
    fields = {name: values.split() for name, _colon, values in (line.partition(b":") for line in lines)}
    return Identity(int(fields[b"Uid"][-1]), int(fields[b"Gid"][-1]), list(map(int, fields[b"Groups"])))


def read_text(call: SystemCall, index: int) -> str:
    """Return the string that an argument points to."""
    with open(f"/proc/{call.thread}/mem", "rb", buffering=0) as memory:
        return os.fsdecode(os.pread(memory.fileno(), _LONGEST_TEXT, call.arguments[index]).partition(b"\0")[0])


def descriptor_link(call: SystemCall, descriptor: int) -> str:
    """Return a path that leads to the caller's open file while the call waits."""
    return f"/proc/{call.thread}/" + ("cwd" if descriptor == AT_FDCWD else f"fd/{descriptor}")


def read_link(link: str) -> str:
    """Return where such a path leads, or "" if that is too long to be told."""
    try:
        return os.readlink(link)
    except OSError as error:
        if error.errno != errno.ENAMETOOLONG:
            raise
        return ""


def restart_calls_after_signal(call: SystemCall) -> None:
    """Add SA_RESTART to the handler that smbd installs with this `rt_sigaction`."""
    if not call.arguments[1] or not Path(f"/proc/{call.thread}/comm").read_bytes().startswith(b"smbd"):
        return
    address = call.arguments[1] + _SA_FLAGS_OFFSET
    with open(f"/proc/{call.thread}/mem", "r+b", buffering=0) as memory:
        (flags,) = _SA_FLAGS.unpack(os.pread(memory.fileno(), _SA_FLAGS.size, address))
        os.pwrite(memory.fileno(), _SA_FLAGS.pack(flags | _SA_RESTART), address)
