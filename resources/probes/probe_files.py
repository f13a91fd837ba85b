"""Probes of directories on a node. They run in a process of their own, so they may hang and may change its user."""

from __future__ import annotations

import contextlib
import os

from probe_runner import (
    BAD_RESPONSE,
    NO_INODES,
    NO_SPACE,
    NOT_SET_UP,
    PERMISSION,
    READ_ONLY,
    Deadline,
    ProbeFailure,
)

ROUND_TRIP_BYTES = 200_000  # More than one packet, also with jumbo frames.


def become_user(uid: int, groups: list[int]) -> None:
    """Give up root's privileges. The first group is the primary one."""
    if uid != os.getuid():
        os.setgroups(groups)
        os.setgid(groups[0] if groups else uid)
        os.setuid(uid)


def access(deadline: Deadline, path: str, uid: int = 0, groups: list[int] | None = None, write: bool = True) -> None:
    """Check that the user can list the directory and, with `write`, could create a file in it. Changes nothing."""
    become_user(uid, groups or [])
    with os.scandir(path) as entries:
        next(entries, None)
    usage = os.statvfs(path)
    if not write:
        return
    if usage.f_flag & os.ST_RDONLY:
        raise ProbeFailure(READ_ONLY)
    if not os.access(path, os.W_OK | os.X_OK):
        raise ProbeFailure(PERMISSION)
    if usage.f_blocks and not usage.f_bavail:
        raise ProbeFailure(NO_SPACE)
    if usage.f_files and not usage.f_favail:
        raise ProbeFailure(NO_INODES)


def round_trip(deadline: Deadline, directory: str, uid: int = 0, groups: list[int] | None = None) -> None:
    """Write, sync, read back and delete a file in a reserved directory.

    Each node uses one fixed name, so a file that a crash has left is removed by the next run.
    """
    become_user(uid, groups or [])
    if directory_is_absent(directory):
        raise ProbeFailure(NOT_SET_UP)
    path = os.path.join(directory, f"probe-{os.uname().nodename}")
    content = os.urandom(ROUND_TRIP_BYTES)
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    try:
        with open(descriptor, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(descriptor)
            os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
        with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW), "rb") as stored:
            if stored.read(ROUND_TRIP_BYTES + 1) != content:
                raise ProbeFailure(BAD_RESPONSE, "The file that was read back differs")
    finally:
        os.unlink(path)


def directory_is_absent(directory: str) -> bool:
    """Return whether there is no such directory. A symbolic link does not count. Other errors are raised."""
    import stat

    try:
        return not stat.S_ISDIR(os.lstat(directory).st_mode)
    except FileNotFoundError:
        return True
