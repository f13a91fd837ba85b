"""The owner, mode and ACLs of a file, and what its POSIX ACLs let each trustee do."""

from __future__ import annotations

import os
import stat
import struct
from typing import NamedTuple

from nascluster_node.access_history import ACL_ATTRIBUTES
from restore_files import attribute_names

ACCESS_ACL, DEFAULT_ACL, WINDOWS_ACL = ACL_ATTRIBUTES
OWNER, USER, OWNING_GROUP, GROUP, MASK, OTHER = 0x01, 0x02, 0x04, 0x08, 0x10, 0x20  # The tags of the entries
OTHERS = (OTHER, 0)
READ = 4
ENTER = 1
_ENTRY = "<HHI"
_NO_ID = 0xFFFFFFFF

Trustee = tuple[int, int]  # USER or GROUP with an ID, or OTHERS
Rights = dict[Trustee, int]  # With the mask applied, and without the owner's entry


class Permissions(NamedTuple):
    """`mode` includes the type of the file, and `acls` are extended attributes."""

    uid: int
    gid: int
    mode: int
    acls: dict[str, bytes]

    @classmethod
    def read(cls, path: str) -> Permissions:
        status = os.lstat(path)
        names = () if stat.S_ISLNK(status.st_mode) else attribute_names(path) & set(ACL_ATTRIBUTES)
        acls = {name: os.getxattr(path, name, follow_symlinks=False) for name in names}
        return cls(status.st_uid, status.st_gid, status.st_mode, acls)

    def write(self, path: str, old: Permissions) -> None:
        os.lchown(path, self.uid, self.gid)
        if stat.S_ISLNK(self.mode):
            return
        for name in old.acls.keys() - self.acls.keys():
            os.removexattr(path, name)
        for name, value in self.acls.items():
            os.setxattr(path, name, value)
        os.chmod(path, stat.S_IMODE(self.mode))

    @property
    def is_folder(self) -> bool:
        return stat.S_ISDIR(self.mode)

    def entries(self, attribute: str) -> list[tuple[int, int, int]]:
        """Return the tag, rights and ID of each entry of an ACL."""
        return list(struct.iter_unpack(_ENTRY, self.acls.get(attribute, b"")[4:]))

    def access_rights(self) -> Rights:
        from_mode = [(OWNING_GROUP, self.mode >> 3 & 7, _NO_ID), (OTHER, self.mode & 7, _NO_ID)]
        return self._rights(self.entries(ACCESS_ACL) or from_mode)

    def content_rights(self) -> Rights:
        """Return what a folder means its contents to have."""
        return self._rights(self.entries(DEFAULT_ACL)) if DEFAULT_ACL in self.acls else self.access_rights()

    def _rights(self, entries: list[tuple[int, int, int]]) -> Rights:
        mask = next((bits for tag, bits, _number in entries if tag == MASK), 7)
        rights: Rights = {}
        for tag, bits, number in entries:
            if tag == OTHER:
                rights[OTHERS] = bits
            elif tag not in (OWNER, MASK):
                trustee = (GROUP, self.gid) if tag == OWNING_GROUP else (tag, number)
                rights[trustee] = rights.get(trustee, 0) | bits & mask
        return rights

    def with_rights(self, access: Rights, default: Rights | None) -> Permissions:
        acls = {name: value for name, value in self.acls.items() if name == WINDOWS_ACL}
        if access.keys() - {OTHERS, (GROUP, self.gid)}:
            acls[ACCESS_ACL] = self._pack(self.mode >> 6 & 7, access)
        if default is not None:
            owner_bits = next((bits for tag, bits, _number in self.entries(DEFAULT_ACL) if tag == OWNER), 7)
            acls[DEFAULT_ACL] = self._pack(owner_bits, default)
        return self._replace(mode=self.mode & ~0o77 | _mask(access) << 3 | access[OTHERS], acls=acls)

    def _pack(self, owner_bits: int, rights: Rights) -> bytes:
        own_group = (GROUP, self.gid)
        entries = {trustee: bits for trustee, bits in rights.items() if trustee not in (OTHERS, own_group)}
        entries[OWNER, _NO_ID] = owner_bits
        entries[OWNING_GROUP, _NO_ID] = rights.get(own_group, 0)
        entries[MASK, _NO_ID] = _mask(rights)
        entries[OTHER, _NO_ID] = rights[OTHERS]
        packed = (struct.pack(_ENTRY, tag, bits, number) for (tag, number), bits in sorted(entries.items()))
        return struct.pack("<I", 2) + b"".join(packed)


def _mask(rights: Rights) -> int:
    mask = 0
    for trustee in rights.keys() - {OTHERS}:
        mask |= rights[trustee]
    return mask


def rights_of(rights: Rights, trustee: Trustee) -> int:
    return rights.get(trustee, rights[OTHERS])


def lost_rights(before: Rights, after: Rights) -> Rights:
    return {trustee: bits & ~rights_of(after, trustee) for trustee, bits in before.items()}


def readers(rights: Rights, owners: set[int]) -> set[Trustee]:
    """Return who may read besides the owners. A user's private group has the user's ID."""
    reading = (trustee for trustee, bits in rights.items() if bits & READ)
    return {trustee for trustee in reading if trustee == OTHERS or trustee[1] not in owners}
