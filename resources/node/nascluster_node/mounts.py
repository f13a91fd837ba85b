"""Read the mount table. Unlike `os.path.ismount`, that never waits for a file system that hangs."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from pathlib import Path, PurePosixPath
from typing import NamedTuple

MOUNT_TABLE = Path("/proc/self/mountinfo")
GLUSTERFS = "fuse.glusterfs"


class Mount(NamedTuple):
    path: str
    source: str
    file_system: str
    device_number: str  # MAJOR:MINOR
    root: str  # The directory of the file system that appears at `path`; "/" unless it is a bind mount
    options: tuple[str, ...]  # Those of the mount, then those of the file system


def read_mounts() -> list[Mount]:
    """Return this process's mounts in the kernel's order, in which a later one hides an earlier one."""
    return [_parse_mount(line) for line in MOUNT_TABLE.read_bytes().split(b"\n") if line]


def _parse_mount(line: bytes) -> Mount:
    fields = [_unescape(field) for field in line.split(b" ")]
    _id, _parent, device_number, root, path, mount_options, *_optional, file_system, source, own_options = fields
    options = (*mount_options.split(","), *own_options.split(","))
    return Mount(path, source, file_system, device_number, root, options)


def _unescape(field: bytes) -> str:
    return os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda match: bytes([int(match[1], 8)]), field))


def mount_at(path: str | os.PathLike[str]) -> Mount | None:
    """Return what is mounted at an absolute path without symbolic links."""
    return next((mount for mount in reversed(read_mounts()) if mount.path == os.fspath(path)), None)


def mount_containing(path: str, mounts: Sequence[Mount]) -> Mount | None:
    """Return the mount that holds an absolute path without symbolic links."""
    by_path = {mount.path: mount for mount in mounts}
    folders = map(str, (PurePosixPath(path), *PurePosixPath(path).parents))
    return next((by_path[folder] for folder in folders if folder in by_path), None)
