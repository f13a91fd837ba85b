"""Create the folders of bins, and find free names in them. Clients can change them, so no link is followed."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from itertools import count
from pathlib import PurePosixPath

from nascluster_bins.model import FOLDER_MODE, Identity

NAME_MAX = 255  # bytes
_LONGEST_EXTENSION = 16


@contextmanager
def open_path(path: str, parent: int | None = None) -> Iterator[int]:
    """Open a directory without following any link."""
    with ExitStack() as stack:
        directory = parent
        for part in PurePosixPath(path).parts:
            directory = os.open(part, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=directory)
            stack.callback(os.close, directory)
        assert directory is not None
        yield directory


def provide_bin(top: int, name: str, owner: Identity) -> None:
    """Make sure that the bin is a folder of its user's. What else has its name is renamed, such as a namesake's bin."""
    with suppress(NotADirectoryError):
        _create_bin(top, name, owner)
    if not _is_folder_of(os.lstat(name, dir_fd=top), owner):
        other_name = _first_unused((f"{name} ({number})" for number in count(1)), top)
        os.rename(name, other_name, src_dir_fd=top, dst_dir_fd=top)
        _create_bin(top, name, owner)


def _create_bin(top: int, name: str, owner: Identity) -> None:
    """Create the bin, or repair one that an interrupted run has left to root or that its user cannot write to."""
    with suppress(FileExistsError):
        os.mkdir(name, FOLDER_MODE, dir_fd=top)
    with open_path(name, top) as directory:
        # A client may have moved another directory here, which must not become the user's.
        if os.fstat(directory).st_uid == 0 and not os.listdir(directory):
            os.fchown(directory, owner.uid, owner.gid)
            os.fsync(directory)
        status = os.fstat(directory)
        if status.st_uid == owner.uid and ~status.st_mode & stat.S_IRWXU:
            os.fchmod(directory, stat.S_IMODE(status.st_mode) | stat.S_IRWXU)


def provide_folder(parent: int, name: str, owner: Identity) -> str:
    """Return the name of a folder of the owner's, which is another if a deleted file has taken `name`."""
    for variant in _name_variants(name):
        with suppress(FileExistsError):
            if _status_of(variant, parent) is None:
                os.mkdir(variant, FOLDER_MODE, dir_fd=parent)
                break
        if _is_folder_of(os.lstat(variant, dir_fd=parent), owner):
            break
    return variant


def unused_name(directory: int, name: str) -> str:
    return _first_unused(_name_variants(name), directory)


def _first_unused(names: Iterator[str], directory: int) -> str:
    return next(name for name in names if _status_of(name, directory) is None)


def _status_of(name: str, directory: int) -> os.stat_result | None:
    try:
        return os.lstat(name, dir_fd=directory)
    except FileNotFoundError:
        return None


def _is_folder_of(status: os.stat_result, owner: Identity) -> bool:
    """Root, as whom a share's administrators work, can use any folder."""
    return stat.S_ISDIR(status.st_mode) and owner.uid in (0, status.st_uid)


def _name_variants(name: str) -> Iterator[str]:
    """Yield the name, and then Samba's names for further copies, shortened before the extension where necessary."""
    yield name
    stem, extension = os.path.splitext(name)
    if len(extension) > _LONGEST_EXTENSION:
        stem = name
        extension = ""
    for number in count(1):
        while len(os.fsencode(variant := f"Copy #{number} of {stem}{extension}")) > NAME_MAX:
            stem = stem[:-1].rstrip(" .")  # Windows cannot open a name that ends with one of these.
        yield variant
