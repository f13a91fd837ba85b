"""Derive the POSIX permissions of a file that has only a Windows ACL.

Samba checks the Windows ACL, and then the kernel checks these. So they must allow what that ACL allows, and no more
than three bits require.
"""

from __future__ import annotations

import grp
import operator
import os
import pwd
from collections.abc import Collection, Mapping
from enum import Enum, auto
from functools import cache, reduce

from nascluster_import.permissions import (
    MASK,
    NAMED_GROUP,
    NAMED_USER,
    OTHER,
    OWNER,
    OWNING_GROUP,
    UNDEFINED_ID,
    Permissions,
    PosixEntry,
    access_entries,
    pack_posix,
    with_access_entries,
)
from nascluster_import.windows_acl import (
    DENY,
    EVERYBODY,
    EVERYONE,
    LOGGED_IN,
    WindowsAcl,
    bits_of_rights,
    effective_entries,
    only_for_contents,
    pack_acl,
)


class AclRules(Enum):
    """How the source decides on an ACL that it shows."""

    WINDOWS = auto()  # The rights of a user, of their groups and of everybody add up.
    POSIX = auto()  # A user's own entry replaces those of their groups, and a group's that of Everyone.


class _Rights:
    """The POSIX bits that the entries of one ACL give."""

    def __init__(self, acl: WindowsAcl, rules: AclRules) -> None:
        self._entries = effective_entries(acl)
        self.allowed_sids = {entry.sid for entry in self._entries if entry.kind != DENY}
        self.denied_sids = {entry.sid for entry in self._entries if entry.kind == DENY}
        self._exclusive_sids = self.allowed_sids if rules is AclRules.POSIX else set()

    def of_user(self, sid: str, groups: set[str]) -> int:
        token = {sid, *groups, *EVERYBODY}
        return self._walk(allowing={sid} if sid in self._exclusive_sids else token, denying=token)

    def of_group(self, sid: str) -> int:
        token = {sid, *EVERYBODY}
        return self._walk(allowing=token - {EVERYONE} if sid in self._exclusive_sids else token, denying=token)

    def of_others(self) -> int:
        return self._walk(allowing=EVERYBODY, denying=EVERYBODY)

    def of_owner(self, sid: str) -> int:
        """An owner can change the permissions anyway, and so need not depend on the groups of the moment."""
        return self._walk(allowing={sid} if sid in self._exclusive_sids else self.allowed_sids, denying=())

    def _walk(self, *, allowing: Collection[str], denying: Collection[str]) -> int:
        """The first entry that names a right decides on it."""
        allowed = 0
        denied = 0
        for entry in self._entries:
            if entry.kind == DENY and entry.sid in denying:
                denied |= entry.rights
            elif entry.kind != DENY and entry.sid in allowing:
                allowed |= entry.rights & ~denied
        return bits_of_rights(allowed)


def restricted_sids(acl: WindowsAcl, rules: AclRules) -> set[str]:
    """Return those whose entry gives them less than others have, as a mode such as 705 does to the group."""
    rights = _Rights(acl, rules)
    return {sid for sid in rights.allowed_sids if rights.of_others() & ~rights.of_group(sid)}


def inheritable_by_everyone(acl: WindowsAcl) -> WindowsAcl:
    """Let Everyone inherit what Authenticated Users do. In a share without guests, these are the same people.

    Without winbind, that SID has no ID, so Samba would leave it out of the POSIX ACL of a new file.
    """
    repeated = {only_for_contents(entry) for entry in acl.entries if entry.sid == EVERYONE}
    entries = []
    for entry in acl.entries:
        entries.append(entry)
        twin = only_for_contents(entry._replace(sid=EVERYONE))
        if twin and twin not in repeated and entry.sid in LOGGED_IN and entry.kind != DENY:
            entries.append(twin)
            repeated.add(twin)
    return acl._replace(entries=tuple(entries))


def with_passage(folder: Permissions) -> Permissions:
    """Let those who may list a folder or add to it also enter it. Windows asks for no right to do so."""
    entries = [entry._replace(rights=entry.rights and entry.rights | 1) for entry in access_entries(folder)]
    return with_access_entries(folder, entries)


def derive_permissions(
    acl: WindowsAcl, rules: AclRules, uids: Mapping[str, int], gids: Mapping[str, int]
) -> Permissions:
    """`uids` and `gids` have the IDs of the cluster's users and groups by their SIDs."""
    rights = _Rights(acl, rules)
    named = rights.allowed_sids | rights.denied_sids
    groups = {sid: gids[sid] for sid in named if sid in gids}
    users = {uids[sid]: sid for sid in named if sid in uids}
    # One entry of a POSIX ACL cannot take away what another group's gives, but a user's own entry comes first.
    for sid in rights.denied_sids.intersection(groups):
        users = dict.fromkeys(_members_of(groups[sid]), "") | users
    uid = uids.get(acl.owner, 0)
    gid = gids.get(acl.group, 0)
    group_rights = rights.of_group(acl.group) if acl.group in gids else rights.of_others()
    masked = [PosixEntry(OWNING_GROUP, group_rights, UNDEFINED_ID)]
    masked += (PosixEntry(NAMED_GROUP, rights.of_group(sid), number) for sid, number in groups.items() if number != gid)
    for number, user in users.items():
        if number != uid:
            own_groups = {sid for sid, group in groups.items() if group in _groups_of(number)}
            masked.append(PosixEntry(NAMED_USER, rights.of_user(user, own_groups), number))
    permissions = _pack(rights.of_owner(acl.owner), masked, rights.of_others())
    return permissions._replace(uid=uid, gid=gid, windows=pack_acl(acl).hex())


def _pack(owner: int, masked: list[PosixEntry], others: int) -> Permissions:
    """Return a plain mode if `masked` has only the owning group."""
    mask = reduce(operator.or_, (entry.rights for entry in masked))
    access = ""
    if len(masked) > 1:
        mask = mask or others  # The kernel ignores an ACL whose mask is empty.
        basic = {OWNER: owner, MASK: mask, OTHER: others}
        access = pack_posix([*masked, *(PosixEntry(tag, bits, UNDEFINED_ID) for tag, bits in basic.items())])
    return Permissions(uid=0, gid=0, mode=owner << 6 | mask << 3 | others, access=access)


@cache
def _groups_of(uid: int) -> set[int]:
    user = pwd.getpwuid(uid)
    return set(os.getgrouplist(user.pw_name, user.pw_gid))


@cache
def _members_of(gid: int) -> set[int]:
    """winbind lists no members of a domain's groups."""
    names = grp.getgrgid(gid).gr_mem
    return {user.pw_uid for user in pwd.getpwall() if user.pw_name in names or user.pw_gid == gid}
