"""Have the kernel ask another process before it runs certain system calls. See seccomp_unotify(2)."""

from __future__ import annotations

import ctypes
import errno
import fcntl
import os
import select
import struct
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple

AT_FDCWD = -100

# From linux/audit.h and asm/unistd.h
_ARCHITECTURES = {"x86_64": 0xC000003E, "aarch64": 0xC00000B7}
_CALL_NUMBERS = {
    "fremovexattr": {"x86_64": 199, "aarch64": 16},
    "mkdirat": {"x86_64": 258, "aarch64": 34},
    "removexattr": {"x86_64": 197, "aarch64": 14},
    "renameat": {"x86_64": 264, "aarch64": 38},
    "renameat2": {"x86_64": 316, "aarch64": 276},
    "rt_sigaction": {"x86_64": 13, "aarch64": 134},
    "seccomp": {"x86_64": 317, "aarch64": 277},
    "unlinkat": {"x86_64": 263, "aarch64": 35},
}
# From linux/filter.h and linux/seccomp.h
_LOAD = 0x20
_JUMP_IF_EQUAL = 0x15
_RETURN = 0x06
_NUMBER_OFFSET = 0
_ARCHITECTURE_OFFSET = 4
_ARGUMENTS_OFFSET = 16
_ALLOW = 0x7FFF0000
_NOTIFY = 0x7FC00000
_SET_MODE_FILTER = 1
_NEW_LISTENER = 1 << 3
_WAIT_KILLABLE_RECV = 1 << 5
_RECEIVE = 0xC0502100
_SEND = 0xC0182101
_CONTINUE = 1
_NOTIFICATION = struct.Struct("QI4xi12x6Q")
_RESPONSE = struct.Struct("QqiI")


class CallPattern(NamedTuple):
    """A system call. With the index of an `argument`, it matches only if that has the `value`."""

    name: str
    argument: int | None = None
    value: int = 0


class SystemCall(NamedTuple):
    """A call whose thread waits for an answer."""

    id: int
    thread: int
    name: str
    arguments: tuple[int, ...]

    def integer(self, index: int) -> int:
        return ctypes.c_int(self.arguments[index]).value


def install_filter(patterns: Sequence[CallPattern]) -> int:
    """Make these calls wait in this process and its future children, and return their listener. Raises OSError."""
    machine = os.uname().machine
    if machine not in _ARCHITECTURES:
        raise OSError(errno.ENOSYS, f"The system calls of {machine} are not known")
    instructions = list(_compile(patterns, machine))
    code = ctypes.create_string_buffer(b"".join(instructions))
    program = struct.pack("HP", len(instructions), ctypes.addressof(code))
    libc = ctypes.CDLL(None, use_errno=True)
    for flags in (_NEW_LISTENER | _WAIT_KILLABLE_RECV, _NEW_LISTENER):  # The first needs Linux 5.19.
        arguments = map(ctypes.c_long, (_CALL_NUMBERS["seccomp"][machine], _SET_MODE_FILTER, flags))
        if (listener := libc.syscall(*arguments, program)) >= 0:
            return int(listener)
    raise OSError(ctypes.get_errno(), f"seccomp: {os.strerror(ctypes.get_errno())}")


def _compile(patterns: Sequence[CallPattern], machine: str) -> Iterator[bytes]:
    yield _instruction(_LOAD, _ARCHITECTURE_OFFSET)
    yield _instruction(_JUMP_IF_EQUAL, _ARCHITECTURES[machine], skip_if_true=1)
    yield _instruction(_RETURN, _ALLOW)
    for pattern in patterns:
        body = [_instruction(_RETURN, _NOTIFY)]
        if pattern.argument is not None:
            load = _instruction(_LOAD, _ARGUMENTS_OFFSET + 8 * pattern.argument)
            body = [load, _instruction(_JUMP_IF_EQUAL, pattern.value, skip_if_false=1), *body]
        yield _instruction(_LOAD, _NUMBER_OFFSET)
        yield _instruction(_JUMP_IF_EQUAL, _CALL_NUMBERS[pattern.name][machine], skip_if_false=len(body))
        yield from body
    yield _instruction(_RETURN, _ALLOW)


def _instruction(code: int, operand: int, *, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return struct.pack("HBBI", code, skip_if_true, skip_if_false, ctypes.c_uint32(operand).value)


def receive_calls(listener: int) -> Iterator[SystemCall]:
    """Yield the waiting calls, until the last process with the filter has ended."""
    names = {numbers[os.uname().machine]: name for name, numbers in _CALL_NUMBERS.items()}
    poller = select.poll()
    poller.register(listener, select.POLLIN)
    while not poller.poll()[0][1] & select.POLLHUP:
        buffer = bytearray(_NOTIFICATION.size)
        try:
            fcntl.ioctl(listener, _RECEIVE, buffer)
        except FileNotFoundError:  # A signal has interrupted the call.
            continue
        call_id, thread, number, *arguments = _NOTIFICATION.unpack(buffer)
        yield SystemCall(call_id, thread, names[number], tuple(arguments))


def answer(listener: int, call: SystemCall, error: int | None) -> None:
    """Let the kernel run the call if `error` is None. Otherwise it ends with that number, where 0 is success."""
    response = _RESPONSE.pack(call.id, 0, -(error or 0), _CONTINUE if error is None else 0)
    with suppress(FileNotFoundError):  # Its process was killed.
        fcntl.ioctl(listener, _SEND, bytearray(response))
