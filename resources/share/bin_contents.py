"""Measure or empty the recycle bins of SMB shares.

    measure SECONDS DEPTH PATH [DEPTH PATH]...   Print "BYTES IS_COMPLETE PATH" for each share.
    empty DEPTH PATH MOUNT_POINT

DEPTH is 0 if the bins are at the top of PATH, and 1 if they are in the users' directories.
Clients can change the bins at any time, so no link is ever followed.
"""

from __future__ import annotations

import errno
import hashlib
import os
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

BIN_PREFIX = ".recycle-"
ANCHOR = ".nascluster-keep"  # Earlier releases have put this folder into bins.
MAX_DEPTH = 200
CHANGED_MEANWHILE = (errno.ENOENT, errno.ENOTEMPTY, errno.ESTALE)
CACHE_DIRECTORY = Path("/run/nascluster-bin-sizes")
CACHE_SECONDS = 120
SLOW_SECONDS = 1.0

Entry = tuple[int, str, os.stat_result]  # The directory that has it, its name and its status


@contextmanager
def unless_changed_meanwhile() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        if error.errno not in CHANGED_MEANWHILE:
            raise


@contextmanager
def open_directory(name: str, parent: int | None) -> Iterator[int]:
    flags = os.O_RDONLY | os.O_DIRECTORY | (0 if parent is None else os.O_NOFOLLOW)
    descriptor = os.open(name, flags, dir_fd=parent)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def bin_entries(directory: int, depth: int = 0) -> Iterator[Entry]:
    """Yield the contents of a bin, each directory after its own.

    Directories of other owners are left out, because the bin's user may not be allowed to empty them.
    """
    own = os.fstat(directory)
    with os.scandir(directory) as entries:
        for entry in entries:
            with unless_changed_meanwhile():
                status = entry.stat(follow_symlinks=False)
                if stat.S_ISDIR(status.st_mode):
                    if entry.name == ANCHOR or depth > MAX_DEPTH:
                        continue
                    with open_directory(entry.name, directory) as child:
                        opened = os.fstat(child)
                        if (opened.st_uid, opened.st_dev) != (own.st_uid, own.st_dev):
                            continue
                        yield from bin_entries(child, depth + 1)
                yield directory, entry.name, status


def share_entries(directory: int, depth: int) -> Iterator[Entry]:
    for name in os.listdir(directory):
        if depth == 0 and not name.startswith(BIN_PREFIX):
            continue
        with unless_changed_meanwhile():
            if stat.S_ISDIR(os.lstat(name, dir_fd=directory).st_mode):
                with open_directory(name, directory) as child:
                    yield from share_entries(child, depth - 1) if depth else bin_entries(child)


def measure(path: str, depth: int, seconds: float) -> tuple[int, bool]:
    """Return the bytes in the bins, and whether there was time to count all."""
    deadline = time.monotonic() + seconds
    total = 0
    with open_directory(path, None) as share:
        for _directory, _name, status in share_entries(share, depth):
            if not stat.S_ISDIR(status.st_mode):
                total += min(status.st_size, status.st_blocks * 512)
            if time.monotonic() > deadline:
                return total, False
    return total, True


def cache_file(path: str) -> Path:
    return CACHE_DIRECTORY / hashlib.sha256(os.fsencode(path)).hexdigest()


def measure_with_cache(path: str, depth: int, seconds: float) -> str:
    """Keep a result that took long, so that large bins are not read in every poll."""
    cache = cache_file(path)
    with suppress(OSError):
        if 0 <= time.time() - cache.stat().st_mtime < CACHE_SECONDS and (cached := cache.read_text()):
            return cached
    started = time.monotonic()
    size, is_complete = measure(path, depth, seconds)
    result = f"{size} {int(is_complete)}"
    if not is_complete or time.monotonic() - started > SLOW_SECONDS:
        with suppress(OSError):
            CACHE_DIRECTORY.mkdir(mode=0o700, exist_ok=True)
            cache.write_text(result)
    return result


def empty(path: str, depth: int) -> int:
    """Return the exit status. One entry that cannot be deleted does not keep the others."""
    deleted_count = 0
    errors = []
    with open_directory(path, None) as share:
        for directory, name, status in share_entries(share, depth):
            try:
                with unless_changed_meanwhile():
                    if stat.S_ISDIR(status.st_mode):
                        os.rmdir(name, dir_fd=directory)
                    else:
                        os.unlink(name, dir_fd=directory)
                        deleted_count += 1
            except OSError as error:
                errors.append(error)
    cache_file(path).unlink(missing_ok=True)
    sys.stdout.write(f"Deleted {deleted_count} files\n")
    if errors:
        sys.stderr.write(f"{len(errors)} errors, first: {errors[0]}\n")
    return int(bool(errors))


def main(action: str, *arguments: str) -> int:
    if action == "empty":
        os.chdir(arguments[2])  # A failover volume cannot leave unnoticed from now on.
        if not os.path.ismount(arguments[2]):
            sys.exit(f"{arguments[2]} is not mounted.")
        return empty(arguments[1], int(arguments[0]))
    paths = arguments[2::2]
    for index, path in enumerate(paths):
        with suppress(OSError):
            result = measure_with_cache(path, int(arguments[1 + 2 * index]), float(arguments[0]) / len(paths))
            sys.stdout.buffer.write(os.fsencode(f"{result} {path}\n"))
            sys.stdout.buffer.flush()
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(*sys.argv[1:]))
    except OSError as failure:
        sys.exit(str(failure))
