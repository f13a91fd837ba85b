"""File locks."""

from __future__ import annotations

import fcntl
from typing import IO, AnyStr


def try_to_lock(file: IO[AnyStr], mode: int) -> bool:
    """Take the lock in this mode of `flock` without waiting, and return whether that worked."""
    try:
        fcntl.flock(file, mode | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
