"""Since when a folder of a failover volume has had its path.

btrfs does not record when a folder was moved, so each backup notes which folders it finds at the shares' paths.
"""

from __future__ import annotations

import fcntl
import os
import struct
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from nascluster_node.failover import mount_point
from nascluster_node.files import read_json, write_json
from nascluster_node.names import SNAPSHOTS

_FS_IOC_GETVERSION = 0x80087601


class FolderAge(NamedTuple):
    identity: str
    since: float  # At the latest


def backup_directory(volume: str) -> Path:
    """Return where backups keep their temporary snapshots and their notes."""
    return mount_point(volume) / SNAPSHOTS / "backup"


def folder_age(volume: str, folder: str) -> FolderAge | None:
    """Return None if the folder is missing or behind a symbolic link."""
    flags = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW
    descriptor = os.open(mount_point(volume), flags)
    try:
        status = os.fstat(descriptor)
        since = 0.0 if folder else status.st_ctime
        for name in filter(None, folder.split("/")):
            parent = descriptor
            parent_changed = status.st_ctime
            descriptor = os.open(name, flags, dir_fd=parent)
            os.close(parent)
            status = os.fstat(descriptor)
            since = max(since, min(parent_changed, status.st_ctime))  # A move changes both.
        (generation,) = struct.unpack_from("=I", fcntl.ioctl(descriptor, _FS_IOC_GETVERSION, bytes(8)))
    except OSError:
        return None
    finally:
        os.close(descriptor)
    identity = f"{status.st_ino}:{generation}"
    noted = FolderAge(*_read_notes(volume).get(folder, ("", 0)))
    return noted if noted.identity == identity else FolderAge(identity, since)


def note_folders(volume: str, folders: Iterable[str], since: float) -> None:
    """Note that these folders have had their paths since that time, or longer. Other notes are checked again."""
    noted = _read_notes(volume)
    ages = {folder: folder_age(volume, folder) for folder in {*noted, *folders}}
    notes = {folder: [age.identity, min(age.since, since)] for folder, age in ages.items() if age}
    if notes != noted:
        write_json(backup_directory(volume) / "folders.json", notes, mode=0o600)


def _read_notes(volume: str) -> dict[str, Any]:
    with suppress(OSError):
        return read_json(backup_directory(volume) / "folders.json") or {}
    return {}
