"""Read and replace state files. A reader sees the old content or the new one, also after a power cut."""

from __future__ import annotations

import fcntl
import json
import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any


def replace_file(path: Path, content: str | Iterable[str], *, mode: int = 0o644, sync: bool = True) -> None:
    """Replace a file by a text or by lines. After an error, the old file is unchanged.

    Args:
        sync: Write the content to the disk before it replaces the old one, and the directory afterwards. Turn it off
            only for a file that is rewritten soon after a boot anyway.
    """
    temporary = path.with_name(f".{path.name}.new")
    with _locked_file(temporary, mode) as descriptor:
        try:
            os.fchmod(descriptor, mode)
            os.ftruncate(descriptor, 0)
            with open(descriptor, "w", encoding="utf-8", errors="replace", closefd=False) as file:
                file.writelines([content] if isinstance(content, str) else content)
            if sync:
                os.fsync(descriptor)
        except BaseException:
            temporary.unlink()
            raise
        temporary.replace(path)
    if sync:
        sync_directory(path.parent)


@contextmanager
def _locked_file(path: Path, mode: int) -> Iterator[int]:
    """Open a file for one writer at a time. With its fixed name, killed writers leave at most one file behind."""
    while True:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW, mode)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX)
            if _is_open_as(path, descriptor):  # The writer before may have renamed it.
                yield descriptor
                return
        finally:
            os.close(descriptor)


def _is_open_as(path: Path, descriptor: int) -> bool:
    with suppress(FileNotFoundError):
        return os.path.samestat(path.lstat(), os.fstat(descriptor))
    return False


def sync_directory(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def write_json(path: Path, value: object, *, mode: int = 0o644, sync: bool = True) -> None:
    replace_file(path, json.dumps(value) + "\n", mode=mode, sync=sync)


def read_json(path: Path) -> dict[str, Any] | None:
    """Return the object in a file: None if the file is missing, and {} if it is damaged. Raises OSError."""
    try:
        value = json.loads(path.read_bytes())
    except FileNotFoundError:
        return None
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}
