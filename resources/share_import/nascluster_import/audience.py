"""Compare who may read and write a file or folder with who may do so in another folder."""

from __future__ import annotations

import operator
from collections import defaultdict
from functools import reduce
from typing import NamedTuple

from nascluster_import.derived_acl import AclRules
from nascluster_import.permissions import (
    MASK,
    NAMED_GROUP,
    NAMED_USER,
    OTHER,
    OWNER,
    OWNING_GROUP,
    Permissions,
    access_entries,
)
from nascluster_import.windows_acl import (
    DENY,
    EVERYBODY,
    EVERYONE,
    FULL_CONTROL,
    READ,
    TRAVERSE,
    UNIX_GROUP,
    UNIX_USER,
    WRITE,
    WindowsAcl,
    effective_entries,
    rights_of_bits,
    unpack_acl,
)

# root, SYSTEM, BUILTIN\Administrators, Backup Operators and the placeholders for a file's owner and group
_NO_AUDIENCE = (
    f"{UNIX_USER}0",
    f"{UNIX_GROUP}0",
    "S-1-5-18",
    "S-1-5-32-544",
    "S-1-5-32-551",
    "S-1-3-0",
    "S-1-3-1",
    "S-1-3-4",
)
_DOMAIN_ADMINISTRATORS = ("-500", "-512", "-519")


class Audience(NamedTuple):
    """The Windows rights that one ACL gives and denies, by SID."""

    owner: str
    group: str
    allowed: dict[str, int]
    denied: dict[str, int]
    rules: AclRules

    @property
    def members(self) -> set[str]:
        """Return those who may read or write, apart from the administrators."""
        return {sid for sid, rights in self.allowed.items() if rights & (READ | WRITE) and not _is_administrator(sid)}

    def rights_of(self, sid: str) -> int:
        if self.rules is AclRules.POSIX and sid in self.allowed:
            return self.allowed[sid]
        return self.allowed.get(sid, 0) | self.allowed.get(EVERYONE, 0)


class Comparison(NamedTuple):
    """What some of the folder's people lack in the other file or folder, and what all of them have there."""

    lost: int
    common: int


def _is_administrator(sid: str) -> bool:
    return sid in _NO_AUDIENCE or (sid.startswith("S-1-5-21-") and sid.endswith(_DOMAIN_ADMINISTRATORS))


def windows_audience(acl: WindowsAcl, rules: AclRules) -> Audience:
    allowed: dict[str, int] = defaultdict(int)
    denied: dict[str, int] = defaultdict(int)
    for entry in effective_entries(acl):
        table = denied if entry.kind == DENY else allowed
        table[EVERYONE if entry.sid in EVERYBODY else entry.sid] |= entry.rights
    return Audience(acl.owner, acl.group, dict(allowed), dict(denied), rules)


def posix_audience(permissions: Permissions) -> Audience:
    owner = f"{UNIX_USER}{permissions.uid}"
    group = f"{UNIX_GROUP}{permissions.gid}"
    entries = access_entries(permissions)
    mask = next((entry.rights for entry in entries if entry.tag == MASK), 7)
    allowed: dict[str, int] = defaultdict(int)
    for tag, bits, number in entries:
        masked = {NAMED_USER: f"{UNIX_USER}{number}", OWNING_GROUP: group, NAMED_GROUP: f"{UNIX_GROUP}{number}"}
        if tag in masked:
            allowed[masked[tag]] |= rights_of_bits(bits & mask)
        elif tag != MASK:
            allowed[{OWNER: owner, OTHER: EVERYONE}[tag]] |= rights_of_bits(bits)
    return Audience(owner, group, dict(allowed), {}, AclRules.POSIX)


def compare_audiences(folder: Audience, other: Audience, *, is_folder: bool) -> Comparison:
    # Windows lets people pass through any folder.
    relevant = READ | WRITE | (TRAVERSE if is_folder and other.rules is AclRules.POSIX else 0)
    people = folder.members - {folder.owner}
    limits = [rights & ~folder.denied.get(sid, 0) for sid, rights in other.denied.items()]
    if not people:  # Such as the top of the home folders
        is_somebody_elses = other.members and not other.rights_of(folder.owner) & READ
        is_anothers_own = _is_administrator(folder.owner) and other.members and not other.rights_of(EVERYONE) & READ
        return Comparison(relevant if is_somebody_elses or is_anothers_own else _union(limits) & relevant, common=0)
    if other.rules is AclRules.POSIX:  # An entry there replaces what its user or group would otherwise have.
        widest = _union([folder.allowed[sid] for sid in people])
        for sid in other.allowed.keys() - folder.allowed.keys() - {other.owner, EVERYONE}:
            is_group = sid == other.group or sid.startswith(UNIX_GROUP)
            if not _is_administrator(sid):
                limits.append((folder.rights_of(EVERYONE) if is_group else widest) & ~other.allowed[sid])
    missing = [folder.rights_of(sid) & ~other.rights_of(sid) for sid in people]
    common = reduce(operator.and_, map(other.rights_of, people))
    withheld = _union(limits) & relevant
    return Comparison(lost=withheld | _union(missing) & relevant, common=_without(common, withheld))


def _union(rights: list[int]) -> int:
    return reduce(operator.or_, rights, 0)


def _without(rights: int, withheld: int) -> int:
    """Whoever may not write must not get the right to delete or to change the ACL either."""
    if withheld & (READ | TRAVERSE):
        return 0
    return rights & rights_of_bits(0o5) if withheld else rights


def compare_permissions(folder: Permissions, other: Permissions, rules: AclRules, *, is_folder: bool) -> Comparison:
    """Samba checks the Windows ACL and the kernel the POSIX one, so either can keep somebody out."""
    pairs = []
    if not (folder.has_only_windows_acl or other.has_only_windows_acl):
        pairs.append((posix_audience(folder), posix_audience(other)))
    if other.windows:
        pairs.append((_shown_audience(folder, rules), _shown_audience(other, rules)))
    results = [compare_audiences(*pair, is_folder=is_folder) for pair in pairs]
    common = reduce(operator.and_, (result.common for result in results), FULL_CONTROL)
    return Comparison(_union([result.lost for result in results]), common)


def _shown_audience(permissions: Permissions, rules: AclRules) -> Audience:
    if permissions.windows:
        return windows_audience(unpack_acl(bytes.fromhex(permissions.windows)), rules)
    return posix_audience(permissions)
