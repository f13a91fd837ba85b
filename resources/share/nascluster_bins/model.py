"""What the guard passes to a rescue."""

from __future__ import annotations

from typing import NamedTuple

BIN_PREFIX = ".recycle-"
FOLDER_MODE = 0o700  # Samba's default for `recycle:directory_mode`


class Identity(NamedTuple):
    uid: int
    gid: int
    groups: list[int]


class UserBin(NamedTuple):
    """The bin `name` in the directory `share`."""

    share: str
    name: str
    owner: Identity


class DeletedFile(NamedTuple):
    """A file that Samba could not move to the bin.

    Attributes:
        directory: A link to its folder in /proc.
        folders: Those in which it belongs within the bin.
        streams: The extended attributes that smbd has already removed.
        deleted_by: The bin's owner, or root where Samba overrides the permissions.
    """

    directory: str
    name: str
    folders: tuple[str, ...]
    streams: dict[str, bytes]
    deleted_by: Identity
