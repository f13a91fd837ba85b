"""The attribute in which Samba stores a Windows ACL: librpc/idl/xattr.idl around a descriptor of MS-DTYP 2.4.6."""

from __future__ import annotations

import operator
import struct
from functools import reduce
from typing import NamedTuple

from nascluster_node.windows_inheritance import FILES, FOLDERS, INHERIT_ONLY, inherit_entry

EVERYONE = "S-1-1-0"
LOGGED_IN = frozenset(("S-1-5-2", "S-1-5-11"))  # Network and Authenticated Users
EVERYBODY = LOGGED_IN | {EVERYONE}
UNIX_USER = "S-1-22-1-"
UNIX_GROUP = "S-1-22-2-"
ALLOW = 0
DENY = 1
READ = 0x1  # Or list
WRITE = 0x6  # Or add
TRAVERSE = 0x20  # Or execute
DELETE = 0x10040  # Itself, or what it contains
FULL_CONTROL = 0x1F01FF
_POSIX_BITS = {4: READ, 2: WRITE, 1: TRAVERSE}
_RIGHTS_OF_BITS = {4: 0x120089, 2: 0x130156, 1: 0x1200A0}
# Read, write, execute and all. Windows translates them when an entry is inherited, Samba only when a client sets it.
_GENERIC_RIGHTS = {0x80000000: 0x120089, 0x40000000: 0x120116, 0x20000000: 0x1200A0, 0x10000000: FULL_CONTROL}
FOR_CONTENTS = FILES | FOLDERS | INHERIT_ONLY
_SELF_RELATIVE_WITH_DACL = 0x8004
_AUTO_INHERITED = 0x400
_PROTECTED = 0x1000
_HEADER = struct.Struct("<BxHIIII")
_DESCRIPTOR_OFFSETS = {1: 8, 2: 28, 3: 80}
_DESCRIPTION_OFFSET = 78  # In version 4, where a time and a second hash follow
_TIME_AND_HASH_BYTES = 72


class WindowsEntry(NamedTuple):
    kind: int
    flags: int
    rights: int
    sid: str


class WindowsAcl(NamedTuple):
    owner: str
    group: str
    control: int
    entries: tuple[WindowsEntry, ...]


_OPEN_TO_EVERYONE = (WindowsEntry(ALLOW, flags=0, rights=FULL_CONTROL, sid=EVERYONE),)


def unpack_acl(attribute: bytes) -> WindowsAcl:
    """Translate generic rights, and leave out the entries for auditing. Raises ValueError."""
    return _with_specific_rights(unpack_stored_acl(attribute))


def unpack_stored_acl(attribute: bytes) -> WindowsAcl:
    """Raises ValueError."""
    return unpack_descriptor(attribute, _descriptor_offset(attribute))


def _with_specific_rights(acl: WindowsAcl) -> WindowsAcl:
    entries = (
        entry._replace(rights=entry.rights & ~sum(_GENERIC_RIGHTS) | _translate(entry.rights, _GENERIC_RIGHTS))
        for entry in acl.entries
    )
    return acl._replace(entries=tuple(entries))


def _translate(bits: int, table: dict[int, int]) -> int:
    return reduce(operator.or_, (rights for bit, rights in table.items() if bits & bit), 0)


def _descriptor_offset(attribute: bytes) -> int:
    try:
        if attribute[0] == 4:
            return (attribute.index(b"\0", _DESCRIPTION_OFFSET) + 4) // 4 * 4 + _TIME_AND_HASH_BYTES
        return _DESCRIPTOR_OFFSETS[attribute[0]]
    except LookupError as error:
        raise ValueError("The Windows ACL has an unknown format.") from error


def unpack_descriptor(data: bytes, start: int = 0) -> WindowsAcl:
    """Raises ValueError. Its offsets count from the beginning of `data`."""
    try:
        revision, control, owner, group, _audit, entries = _HEADER.unpack_from(data, start)
        if revision != 1:
            raise ValueError("The Windows ACL has an unknown revision.")
        return WindowsAcl(
            owner=_unpack_sid(data, owner) if owner else f"{UNIX_USER}0",
            group=_unpack_sid(data, group) if group else f"{UNIX_GROUP}0",
            control=control & (_AUTO_INHERITED | _PROTECTED),
            entries=_unpack_entries(data, entries) if entries else _OPEN_TO_EVERYONE,
        )
    except (LookupError, struct.error) as error:
        raise ValueError("The Windows ACL has an unknown format.") from error


def _unpack_entries(data: bytes, offset: int) -> tuple[WindowsEntry, ...]:
    (count,) = struct.unpack_from("<H", data, offset + 4)
    offset += 8
    entries = []
    for _number in range(count):
        kind, flags, size, rights = struct.unpack_from("<BBHI", data, offset)
        if kind > DENY:
            raise ValueError("The Windows ACL has entries other than allow and deny.")
        entries.append(WindowsEntry(kind, flags, rights, _unpack_sid(data, offset + 8)))
        offset += size
    return tuple(entries)


def _unpack_sid(data: bytes, offset: int) -> str:
    authority = int.from_bytes(data[offset + 2 : offset + 8], "big")
    parts = struct.unpack_from(f"<{data[offset + 1]}I", data, offset + 8)
    return "-".join(map(str, ("S-1", authority, *parts)))


def _pack_sid(sid: str) -> bytes:
    authority, *parts = map(int, sid.split("-")[2:])
    return bytes((1, len(parts))) + authority.to_bytes(6, "big") + struct.pack(f"<{len(parts)}I", *parts)


def pack_acl(acl: WindowsAcl) -> bytes:
    """Return version 1 of the attribute, which Samba accepts without a hash of the POSIX ACL."""
    return replace_descriptor(struct.pack("<HHI", 1, 1, 0x20000), acl)


def replace_descriptor(attribute: bytes, acl: WindowsAcl) -> bytes:
    """Keep the attribute's version and its hashes, which cover only the POSIX permissions."""
    prefix = attribute[: _descriptor_offset(attribute)]
    entries = b""
    for entry in acl.entries:
        sid = _pack_sid(entry.sid)
        entries += struct.pack("<BBHI", entry.kind, entry.flags, 8 + len(sid), entry.rights) + sid
    owner = _pack_sid(acl.owner)
    group = _pack_sid(acl.group)
    start = len(prefix) + _HEADER.size
    control = acl.control | _SELF_RELATIVE_WITH_DACL
    header = _HEADER.pack(1, control, start, start + len(owner), 0, start + len(owner) + len(group))
    return prefix + header + owner + group + struct.pack("<HHI", 2, 8 + len(entries), len(acl.entries)) + entries


def effective_entries(acl: WindowsAcl) -> list[WindowsEntry]:
    """Return those that apply to the file or folder itself."""
    return [entry for entry in acl.entries if not entry.flags & INHERIT_ONLY]


def only_for_contents(entry: WindowsEntry) -> WindowsEntry | None:
    """Return the part of an entry that is inherited, if there is one."""
    return entry._replace(flags=entry.flags | INHERIT_ONLY) if entry.flags & (FILES | FOLDERS) else None


def bits_of_rights(rights: int) -> int:
    """Return the POSIX bits that these rights need."""
    return sum(bit for bit, needing in _POSIX_BITS.items() if rights & needing)


def rights_of_bits(bits: int) -> int:
    return _translate(bits, _RIGHTS_OF_BITS)


def inherit_acl(parent: WindowsAcl, *, is_folder: bool) -> WindowsAcl | None:
    """Return the ACL of something that the parent's owner creates, or None if no entry is inherited."""
    creators = {"S-1-3-0": parent.owner, "S-1-3-1": parent.group}
    entries = [
        entry._replace(flags=flags, sid=sid)
        for entry in parent.entries
        for flags, sid in inherit_entry(entry.flags, entry.sid, creators, is_folder=is_folder)
    ]
    return parent._replace(control=_AUTO_INHERITED, entries=tuple(entries)) if entries else None
