"""Mounts and child processes that end with this process."""

from __future__ import annotations

import ctypes
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import IO

_LIBC = ctypes.CDLL(None, use_errno=True)
_CLONE_NEWNS = 0x20000
_MS_REC_SLAVE = 0x4000 | 0x80000
_MNT_DETACH = 2
_PR_SET_PDEATHSIG = 1
_LAST_OUTPUT_BYTES = 2000


@cache
def enter_private_namespace(directory: Path) -> None:
    """Give this process its own mounts, and a tmpfs at `directory`."""
    directory.mkdir(parents=True, exist_ok=True)
    if (
        _LIBC.unshare(_CLONE_NEWNS)
        or _LIBC.mount(b"none", b"/", None, _MS_REC_SLAVE, None)
        or _LIBC.mount(b"tmpfs", bytes(directory), b"tmpfs", 0, b"mode=700")
    ):
        raise OSError(ctypes.get_errno(), "cannot create a mount namespace")


def detach_mount(directory: Path) -> None:
    _LIBC.umount2(bytes(directory), _MNT_DETACH)


@contextmanager
def child_process(
    argv: list[str], *, stdout: int, stderr: IO[bytes], stop: int, env: dict[str, str] | None = None
) -> Iterator[subprocess.Popen[bytes]]:
    """Run a program that gets the signal `stop` when the block or this process ends, and no signal before that."""
    with subprocess.Popen(
        argv,
        stdin=subprocess.DEVNULL,
        stdout=stdout,
        stderr=stderr,
        env=env,
        start_new_session=True,
        preexec_fn=lambda: _LIBC.prctl(_PR_SET_PDEATHSIG, stop),
    ) as process:
        try:
            yield process
        finally:
            process.send_signal(stop)


def last_output(file: IO[bytes]) -> str:
    file.seek(max(0, file.seek(0, os.SEEK_END) - _LAST_OUTPUT_BYTES))
    return file.read().decode(errors="replace").strip()
