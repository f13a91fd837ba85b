"""The security descriptors that Samba stores in `security.NTACL`, as its xattr.idl and MS-DTYP describe them.

Samba's bindings are not used, because the node that restores need not have Samba.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable
from typing import NamedTuple

from nascluster_node.windows_inheritance import INHERITED, inherit_entry

ALLOW = 0
DENY = 1
READ_DATA = 1
_PROTECTED = 0x1000
_GENERIC_RIGHTS = {0x10000000: 0x1F01FF, 0x20000000: 0x1200A0, 0x40000000: 0x120116, 0x80000000: 0x120089}
CREATOR_OWNER = bytes.fromhex("010100000000000300000000")
CREATOR_GROUP = bytes.fromhex("010100000000000301000000")
_HEADER = struct.Struct("<BxHIIII")  # The revision, the control flags, and the offsets of the four parts
_VERSION_1 = struct.pack("<HHI", 1, 1, 0x20000)  # It has no hash of the POSIX ACL, which only Samba can calculate.
_HEADER_OFFSETS = {1: 8, 2: 28, 3: 80}
_VERSION_4_TEXT_OFFSET = 78


class Ace(NamedTuple):
    kind: int
    flags: int
    rights: int
    sid: bytes


class Descriptor(NamedTuple):
    control: int
    owner: bytes
    group: bytes
    audit_list: bytes
    aces: tuple[Ace, ...]

    @property
    def is_protected(self) -> bool:
        return bool(self.control & _PROTECTED)

    def pack(self) -> bytes:
        aces = b"".join(struct.pack("<BBHI", *ace[:2], 8 + len(ace.sid), ace.rights) + ace.sid for ace in self.aces)
        access_list = struct.pack("<HHI", 2, 8 + len(aces), len(self.aces)) + aces
        parts = (self.owner, self.group, self.audit_list, access_list)
        offsets = []
        end = len(_VERSION_1) + _HEADER.size
        for part in parts:
            offsets.append(end if part else 0)
            end += len(part)
        return _VERSION_1 + _HEADER.pack(1, self.control, *offsets) + b"".join(parts)

    def inherited_by(self, child: Descriptor, *, is_folder: bool) -> list[Ace]:
        creators = {CREATOR_OWNER: child.owner, CREATOR_GROUP: child.group}
        return [
            ace._replace(flags=flags, sid=sid)
            for ace in self.aces
            for flags, sid in inherit_entry(ace.flags, ace.sid, creators, is_folder=is_folder)
        ]


def parse_descriptor(data: bytes) -> Descriptor | None:
    """Return None if there is no list of entries that Samba could use. Offsets count from the start of `data`."""
    try:
        _revision, control, owner, group, audit_list, access_list = _HEADER.unpack_from(data, _header_offset(data))
        if not access_list:
            return None
        audit_size = struct.unpack_from("<H", data, audit_list + 2)[0] if audit_list else 0
        audit_data = data[audit_list : audit_list + audit_size]
        return Descriptor(control, _sid(data, owner), _sid(data, group), audit_data, _aces(data, access_list))
    except (struct.error, LookupError, ValueError):
        return None


def _header_offset(data: bytes) -> int:
    (version,) = struct.unpack_from("<H", data)
    if version != 4:
        return _HEADER_OFFSETS[version]
    text_end = data.index(0, _VERSION_4_TEXT_OFFSET) + 1
    return (text_end + 3) // 4 * 4 + 8 + 64  # A time and a hash follow.


def _sid(data: bytes, offset: int) -> bytes:
    return data[offset : offset + 8 + 4 * data[offset + 1]] if offset else b""


def _aces(data: bytes, offset: int) -> tuple[Ace, ...]:
    (count,) = struct.unpack_from("<I", data, offset + 4)
    offset += 8
    aces = []
    for _number in range(count):
        kind, flags, size, rights = struct.unpack_from("<BBHI", data, offset)
        if size < 8:
            raise ValueError("The entry is too short.")
        for generic, specific in _GENERIC_RIGHTS.items():
            if rights & generic:
                rights = rights & ~generic | specific
        aces.append(Ace(kind, flags, rights, data[offset + 8 : offset + size]))
        offset += size
    return tuple(aces)


def rights_by_sid(aces: Iterable[Ace], kind: int = ALLOW) -> dict[bytes, int]:
    rights: dict[bytes, int] = {}
    for ace in aces:
        if ace.kind == kind:
            rights[ace.sid] = rights.get(ace.sid, 0) | ace.rights
    return rights


def exceeding(aces: Iterable[Ace], others: Iterable[Ace], kind: int = ALLOW) -> list[Ace]:
    """Return the entries of this kind that have rights which the others lack for the same SID."""
    known = rights_by_sid(others, kind)
    return [ace for ace in aces if ace.kind == kind and ace.rights & ~known.get(ace.sid, 0)]


def without_lost_rights(aces: Iterable[Ace], before: Iterable[Ace], after: list[Ace]) -> list[Ace]:
    """Take away what a SID has lost between two other lists, and put the new denials first."""
    aces = list(aces)
    before = list(before)
    remaining = rights_by_sid(after)
    lost = {sid: rights & ~remaining.get(sid, 0) for sid, rights in rights_by_sid(before).items()}
    denials = exceeding(exceeding(after, before, DENY), aces, DENY)
    kept = (ace._replace(rights=ace.rights & ~lost.get(ace.sid, 0)) if ace.kind == ALLOW else ace for ace in aces)
    return [*(ace._replace(flags=ace.flags & ~INHERITED) for ace in denials), *(ace for ace in kept if ace.rights)]
