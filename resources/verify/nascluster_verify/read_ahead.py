"""Let the disk fetch several small files at once. Read one by one, each would wait for a seek."""

from __future__ import annotations

import os
import stat
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress

from nascluster_verify.directories import OPEN_FLAGS

_MAX_OPEN_FILES = 32
_MAX_FILE_BYTES = 1 << 17


def drop_from_cache(file: int, start: int = 0) -> None:
    """After a failed write-back, the page cache still has the data that the disk lacks."""
    os.posix_fadvise(file, start, 0, os.POSIX_FADV_DONTNEED)


def open_ahead(directory: int, names: Iterable[str], changed_since: float | None) -> Iterator[tuple[str, int | None]]:
    """Yield the names in order. A small file that has changed since then comes open, and is being fetched."""
    queue: deque[tuple[str, int | None]] = deque()

    def close_first() -> None:
        _name, file = queue.popleft()
        if file is not None:
            os.close(file)

    def drain() -> Iterator[tuple[str, int | None]]:
        while queue:
            yield queue[0]
            close_first()

    try:
        for name in names:
            file = None if changed_since is None else _start_reading(directory, name, changed_since)
            queue.append((name, file))
            if file is None or len(queue) == _MAX_OPEN_FILES:  # Nothing stays open while a subdirectory is read.
                yield from drain()
        yield from drain()
    finally:
        while queue:
            close_first()


def _start_reading(directory: int, name: str, changed_since: float) -> int | None:
    with suppress(OSError):  # The caller meets the error again.
        status = os.lstat(name, dir_fd=directory)
        if stat.S_ISREG(status.st_mode) and status.st_size <= _MAX_FILE_BYTES and status.st_ctime >= changed_since:
            file = os.open(name, OPEN_FLAGS, dir_fd=directory)
            try:
                drop_from_cache(file)
                os.posix_fadvise(file, 0, _MAX_FILE_BYTES, os.POSIX_FADV_WILLNEED)
            except OSError:
                os.close(file)
                raise
            return file
    return None
