"""Who asks, and what a file's mode and POSIX ACL allow them."""

from __future__ import annotations

import errno
import os
import re
import struct
from pathlib import Path
from typing import NamedTuple

READ = 4
SEARCH = 1
ACCESS_ACL = "system.posix_acl_access"
_USER = 0x02
_OWNING_GROUP = 0x04
_GROUP = 0x08


class Reader(NamedTuple):
    uid: int
    groups: frozenset[int]

    @property
    def is_root(self) -> bool:
        return self.uid == 0


def read_reader(uid: int, gid: int, thread: int) -> Reader:
    """FUSE does not pass the supplementary groups. The thread waits for the reply, so they cannot change."""
    (groups,) = re.findall(rb"^Groups:(.*)$", Path(f"/proc/{thread}/status").read_bytes(), re.MULTILINE)
    return Reader(uid, frozenset((gid, *map(int, groups.split()))))


class Rights(NamedTuple):
    """`acl` has the tag, the bits and the ID of each entry."""

    uid: int
    gid: int
    mode: int
    acl: tuple[tuple[int, int, int], ...] = ()

    def allow(self, reader: Reader, wanted: int) -> bool:
        """Decide as acl(5) describes. With an ACL, the mode's group bits are its mask."""
        if reader.uid == self.uid:
            return self.mode >> 6 & wanted == wanted
        mask = self.mode >> 3 & 7
        acl = self.acl or ((_OWNING_GROUP, mask, 0),)
        as_user = [bits for tag, bits, number in acl if tag == _USER and number == reader.uid]
        as_member = [
            bits
            for tag, bits, number in acl
            if (tag == _GROUP and number in reader.groups) or (tag == _OWNING_GROUP and self.gid in reader.groups)
        ]
        if matching := as_user or as_member:
            return any(bits & mask & wanted == wanted for bits in matching)
        return self.mode & wanted == wanted


def read_rights(path: str, status: os.stat_result) -> Rights:
    acl = read_attribute(path, ACCESS_ACL) or b""
    return Rights(status.st_uid, status.st_gid, status.st_mode, tuple(struct.iter_unpack("<HHI", acl[4:])))


def read_attribute(path: str, name: str) -> bytes | None:
    try:
        return os.getxattr(path, name, follow_symlinks=False)
    except OSError as error:
        if error.errno in (errno.ENODATA, errno.EOPNOTSUPP):
            return None
        raise
