"""Read, inherit and write the owner, mode and ACLs of a file."""

from __future__ import annotations

import errno
import os
import stat
import struct
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from nascluster_import.model import Finding, Skipped
from nascluster_import.source_reader import read_attributes
from nascluster_import.windows_acl import inherit_acl, pack_acl, unpack_acl

ACCESS_ACL = "system.posix_acl_access"
DEFAULT_ACL = "system.posix_acl_default"
WINDOWS_ACL = "security.NTACL"
ACL_ATTRIBUTES = (ACCESS_ACL, DEFAULT_ACL, WINDOWS_ACL)
NO_ID = -1  # The owner and group of a file that has only a Windows ACL
# The tags of linux/posix_acl.h
OWNER = 1
NAMED_USER = 2
OWNING_GROUP = 4
NAMED_GROUP = 8
MASK = 16
OTHER = 32
UNDEFINED_ID = 0xFFFFFFFF


class PosixEntry(NamedTuple):
    tag: int
    rights: int
    number: int


class Permissions(NamedTuple):
    """The ACLs are their attributes in hexadecimal, or "" for none."""

    uid: int
    gid: int
    mode: int
    access: str = ""
    default: str = ""
    windows: str = ""

    @property
    def has_only_windows_acl(self) -> bool:
        return self.uid == NO_ID


def unpack_posix(acl: str) -> list[PosixEntry]:
    return [PosixEntry(*fields) for fields in struct.iter_unpack("<HHI", bytes.fromhex(acl)[4:])]


def pack_posix(entries: Iterable[PosixEntry]) -> str:
    ordered = sorted(entries, key=lambda entry: (entry.tag, entry.number))
    return (struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *entry) for entry in ordered)).hex() if ordered else ""


def access_entries(permissions: Permissions) -> list[PosixEntry]:
    """Return those of the ACL, or else of the mode."""
    shifts = {OWNER: 6, OWNING_GROUP: 3, OTHER: 0}
    from_mode = [PosixEntry(tag, permissions.mode >> shift & 7, UNDEFINED_ID) for tag, shift in shifts.items()]
    return unpack_posix(permissions.access) or from_mode


def with_access_entries(permissions: Permissions, entries: list[PosixEntry]) -> Permissions:
    mode = permissions.mode & ~0o777 | _mode_of(entries)
    return permissions._replace(mode=mode, access=permissions.access and pack_posix(entries))


def _mode_of(entries: list[PosixEntry]) -> int:
    rights = {entry.tag: entry.rights for entry in entries}
    return rights[OWNER] << 6 | rights.get(MASK, rights[OWNING_GROUP]) << 3 | rights[OTHER]


def build_permissions(uid: int, gid: int, mode: int, attributes: Mapping[str, str]) -> Permissions:
    """Raises Skipped for a Windows ACL that is not understood."""
    windows = attributes.get(WINDOWS_ACL, "")
    try:
        # Without Samba's hashes and time, equal ACLs have equal bytes.
        windows = windows and pack_acl(unpack_acl(bytes.fromhex(windows))).hex()
    except ValueError as error:
        raise Skipped(Finding.UNREADABLE, str(error)) from error
    return Permissions(uid, gid, mode, attributes.get(ACCESS_ACL, ""), attributes.get(DEFAULT_ACL, ""), windows)


def read_permissions(fd: int) -> Permissions:
    info = os.fstat(fd)
    return build_permissions(info.st_uid, info.st_gid, stat.S_IMODE(info.st_mode), read_attributes(fd))


def inherit_permissions(parent: Permissions, *, is_folder: bool) -> Permissions:
    """Return the share's own permissions for something new. Samba grants full access to a file only with all of rwx."""
    mode = parent.mode
    if parent.default:
        mode = mode & ~0o777 | _mode_of(unpack_posix(parent.default))
    windows = inherit_acl(unpack_acl(bytes.fromhex(parent.windows)), is_folder=is_folder) if parent.windows else None
    return parent._replace(
        mode=mode if is_folder else mode & 0o776,
        access=parent.default or parent.access,
        default=parent.default if is_folder else "",
        windows=pack_acl(windows).hex() if windows else "",
    )


def protects_as_well(existing: Permissions, wanted: Permissions) -> bool:
    """Return whether a folder is known to keep out everybody whom the wanted permissions would."""
    if wanted.mode & 0o55 == 0o55 and not (wanted.access or wanted.windows):
        return True
    if existing.uid not in (0, wanted.uid):
        return False
    has_same_entries = (existing.gid, existing.access, existing.windows) == (wanted.gid, wanted.access, wanted.windows)
    return not existing.mode & 0o77 & ~(wanted.mode if has_same_entries else 0)


def write_permissions(
    file: int | str, permissions: Permissions, attributes: Mapping[str, str], *, is_new: bool
) -> None:
    """Set the permissions and the other `attributes`. Unless the file `is_new`, it may have ACLs to remove.

    `file` may be a path only where no user can replace it with a symbolic link.
    """
    info = os.stat(file)
    # The Windows ACL comes first, since it may deny what the others allow.
    acls = {WINDOWS_ACL: permissions.windows, DEFAULT_ACL: permissions.default, ACCESS_ACL: permissions.access}
    if (info.st_uid, info.st_gid) != (permissions.uid, permissions.gid):
        os.chown(file, permissions.uid, permissions.gid)
    for name, value in attributes.items():
        write_attribute(file, name, value)
    present = () if is_new else os.listxattr(file)
    for name, value in acls.items():
        if value:
            write_attribute(file, name, value)
        elif name in present:
            os.removexattr(file, name)
    # No file becomes setuid, and GlusterFS marks its own files with the other two bits.
    mode = permissions.mode if stat.S_ISDIR(info.st_mode) else permissions.mode & 0o777
    if permissions.access or present or mode != stat.S_IMODE(info.st_mode):
        os.chmod(file, mode)


def write_attribute(file: int | str, name: str, value: str) -> None:
    try:
        os.setxattr(file, name, bytes.fromhex(value))
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.E2BIG, errno.ERANGE):  # Too large for the bricks' file system
            raise Skipped(Finding.FAILED, f"{name}: {error.strerror}") from error
        raise
