"""Make one file, link or folder equal to its original. Both sides are on this cluster, so nothing is translated."""

from __future__ import annotations

import os
import shutil
import stat
from collections.abc import Callable
from typing import NamedTuple

from nascluster_import.destination import opened
from nascluster_import.model import Finding, Skipped
from nascluster_import.permissions import ACL_ATTRIBUTES, write_attribute
from nascluster_import.source_reader import READ_FLAGS

_BLOCK_BYTES = 1 << 20
_ZEROS = bytes(_BLOCK_BYTES)
_CREATE_FLAGS = os.O_WRONLY | os.O_CREAT | os.O_EXCL


class Folders(NamedTuple):
    """The descriptors of a folder and of its copy."""

    source: int
    target: int


def look_up(folder: int, name: str) -> os.stat_result | None:
    try:
        return os.lstat(name, dir_fd=folder)
    except FileNotFoundError:
        return None


def remove(folder: int, name: str) -> None:
    info = look_up(folder, name)
    if info and stat.S_ISDIR(info.st_mode):
        shutil.rmtree(f"/proc/self/fd/{folder}/{name}")
    elif info:
        os.unlink(name, dir_fd=folder)


def read_copied_attributes(file: str | int) -> dict[str, str]:
    """Return the ACLs, streams and DOS attributes in hexadecimal. Samba's hashes stay valid, since nothing differs."""
    follow = isinstance(file, int)
    names = sorted(filter(_is_copied, os.listxattr(file, follow_symlinks=follow)))
    return {name: os.getxattr(file, name, follow_symlinks=follow).hex() for name in names}


def _is_copied(attribute: str) -> bool:
    return attribute in ACL_ATTRIBUTES or (attribute.startswith("user.") and not attribute.startswith("user.glusterfs"))


def write_metadata(fd: int, original: os.stat_result, attributes: dict[str, str]) -> None:
    """Give a file or folder the original's owner, attributes, mode and times, unless it has them."""
    info = os.fstat(fd)
    present = read_copied_attributes(fd)
    has_other_owner = (info.st_uid, info.st_gid) != (original.st_uid, original.st_gid)
    has_other_rights = has_other_owner or info.st_mode != original.st_mode or present != attributes
    if not has_other_rights and info.st_mtime_ns == original.st_mtime_ns:
        return
    if has_other_owner:
        os.chown(fd, original.st_uid, original.st_gid)
    for name in present.keys() - attributes.keys():
        os.removexattr(fd, name)
    for name, value in attributes.items():
        if present.get(name) != value:
            write_attribute(fd, name, value)
    if has_other_rights:
        os.chmod(fd, stat.S_IMODE(original.st_mode))
    os.utime(fd, ns=(original.st_atime_ns, original.st_mtime_ns))


def has_equal_content(folders: Folders, name: str, on_block: Callable[[int], None]) -> bool:
    with (
        open(os.open(name, READ_FLAGS | os.O_NOATIME, dir_fd=folders.source), "rb") as source,
        open(os.open(name, READ_FLAGS | os.O_NOATIME, dir_fd=folders.target), "rb") as target,
    ):
        while (block := source.read(_BLOCK_BYTES)) == target.read(_BLOCK_BYTES):
            if not block:
                return True
            on_block(0)
    return False


def copy_content(folders: Folders, name: str, original: os.stat_result, on_block: Callable[[int], None]) -> None:
    """Replace the copy by a new file, which only root can read so far. Blocks of zeros become holes."""
    remove(folders.target, name)
    with (
        open(os.open(name, READ_FLAGS | os.O_NOATIME, dir_fd=folders.source), "rb") as source,
        open(os.open(name, _CREATE_FLAGS, 0o600, dir_fd=folders.target), "wb") as target,
    ):
        if os.fstat(source.fileno()).st_ino != original.st_ino:
            raise Skipped(Finding.OUTDATED)
        has_holes = False
        while block := source.read(_BLOCK_BYTES):
            if block == _ZEROS:
                target.seek(len(block), os.SEEK_CUR)
                has_holes = True
            else:
                target.write(block)
            on_block(len(block))
        if has_holes:
            target.truncate()


def mirror_special_file(folders: Folders, name: str, original: os.stat_result) -> None:
    """Copy a symbolic link, or what NFS clients can create: a pipe, socket or device."""

    def describe(folder: int, info: os.stat_result) -> tuple[object, ...]:
        link = os.readlink(name, dir_fd=folder) if stat.S_ISLNK(info.st_mode) else ""
        return info.st_mode, info.st_uid, info.st_gid, info.st_rdev, info.st_mtime_ns, link

    existing = look_up(folders.target, name)
    if existing and describe(folders.target, existing) == describe(folders.source, original):
        return
    remove(folders.target, name)
    if stat.S_ISLNK(original.st_mode):
        os.symlink(os.readlink(name, dir_fd=folders.source), name, dir_fd=folders.target)
    else:
        os.mknod(name, stat.S_IFMT(original.st_mode), original.st_rdev, dir_fd=folders.target)
        with opened(name, os.O_PATH | os.O_NOFOLLOW, folders.target) as fd:
            os.chmod(f"/proc/self/fd/{fd}", stat.S_IMODE(original.st_mode))
    os.chown(name, original.st_uid, original.st_gid, dir_fd=folders.target, follow_symlinks=False)
    os.utime(name, ns=(original.st_atime_ns, original.st_mtime_ns), dir_fd=folders.target, follow_symlinks=False)
