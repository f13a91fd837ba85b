"""Decide which of the source's permissions a file or folder keeps, so that it does not become more open.

With the share's permissions, the people of the share take the place of those of the source's top folder. Whatever
is more restricted than that folder keeps its own permissions.
"""

from __future__ import annotations

import os
import stat
import struct
from contextlib import suppress
from functools import lru_cache
from typing import Any, NamedTuple

from nascluster_import.audience import Comparison, compare_permissions, windows_audience
from nascluster_import.derived_acl import AclRules, inheritable_by_everyone
from nascluster_import.model import FOLDER, SYMLINK, Finding, Settings, Skipped, path_and_parents
from nascluster_import.permissions import (
    ACL_ATTRIBUTES,
    NO_ID,
    OTHER,
    OWNER,
    OWNING_GROUP,
    WINDOWS_ACL,
    Permissions,
    access_entries,
    build_permissions,
    with_access_entries,
)
from nascluster_import.windows_acl import (
    ALLOW,
    DELETE,
    EVERYONE,
    FOR_CONTENTS,
    READ,
    UNIX_GROUP,
    WRITE,
    WindowsEntry,
    bits_of_rights,
    effective_entries,
    inherit_acl,
    pack_acl,
    unpack_acl,
)

CLOSED = Permissions(uid=0, gid=0, mode=0o700)
_OPEN_TO_ALL = Permissions(uid=0, gid=0, mode=0o777)
_MOST_NAMED_FOLDERS = 1000
_NFS4_ACL = "system.nfs4_acl"
_NFS4_MODE_NAMES = (b"OWNER@", b"GROUP@", b"EVERYONE@")


class KeptPermissions(NamedTuple):
    """The source's permissions, before their accounts are mapped.

    Attributes:
        original: None if they are unknown.
        common: The Windows rights that all people of the share get in addition.
        common_in_contents: The same for the files that are created in the folder.
    """

    original: Permissions | None
    is_folder: bool
    common: int = 0
    common_in_contents: int = 0


class Restrictions:
    """Takes the items of a listing, each after its parent. `rules` are those of the source's Windows ACLs."""

    def __init__(self, settings: Settings, rules: AclRules) -> None:
        self._settings = settings
        self._rules = rules
        self._top = _OPEN_TO_ALL
        self._restricted_folders: set[bytes] = set()  # Only the topmost
        self._unreadable_folders: set[bytes] = set()

    @property
    def private_folders(self) -> list[str]:
        """Return the first of the topmost folders that some people of the source's top folder cannot read."""
        return sorted(map(os.fsdecode, self._unreadable_folders))[:_MOST_NAMED_FOLDERS]

    def examine(self, path: bytes, item: dict[str, Any]) -> tuple[KeptPermissions | None, Finding | None]:
        """Return None for the share's own permissions, and what to report. Raises Skipped."""
        if self._settings.maps_permissions:
            return self._keep_all(item)
        if self._settings.allows_wider_access:
            return None, None
        permissions = _read_permissions(item)
        if not path:
            self._top = permissions or _OPEN_TO_ALL
            return None, None
        is_folder = item["kind"] == FOLDER
        parents = set(path_and_parents(path))
        is_topmost = self._restricted_folders.isdisjoint(parents)
        comparison = Comparison(lost=READ, common=0)
        if permissions and self._unreadable_folders.isdisjoint(parents):
            comparison = _compare(self._top, permissions, self._rules, is_folder)
        if is_topmost and (item["kind"] == SYMLINK or not comparison.lost):
            return None, None
        if is_folder and is_topmost:
            self._restricted_folders.add(path)
        if is_folder and not comparison.common & READ and self._unreadable_folders.isdisjoint(parents):
            self._unreadable_folders.add(path)
        if permissions is None:
            return KeptPermissions(_for_owner_only(item), is_folder), Finding.CLOSED if is_topmost else None
        in_contents = self._common_in_contents(permissions) if is_folder and comparison.common & READ else 0
        kept = KeptPermissions(self._storable(permissions), is_folder, comparison.common, in_contents)
        return kept, Finding.RESTRICTED if is_topmost else None

    def _keep_all(self, item: dict[str, Any]) -> tuple[KeptPermissions, Finding | None]:
        is_folder = item["kind"] == FOLDER
        attributes = item.get("attributes", {})
        if not self._settings.destination["has_windows_acls"]:
            attributes = {**attributes, WINDOWS_ACL: ""}
        carried = build_permissions(item["uid"], item["gid"], item["mode"], attributes)
        if self._settings.allows_wider_access:
            return KeptPermissions(carried, is_folder), None
        permissions = _read_permissions(item)
        safe = self._storable(permissions) if permissions else _for_owner_only(item)
        return KeptPermissions(safe, is_folder), None if safe == carried else Finding.CLOSED

    def _storable(self, permissions: Permissions) -> Permissions:
        if self._settings.destination["has_windows_acls"] or permissions.has_only_windows_acl:
            return permissions
        return _limited_to_windows_acl(permissions) if permissions.windows else permissions

    def _common_in_contents(self, folder: Permissions) -> int:
        acl = inherit_acl(unpack_acl(bytes.fromhex(folder.windows)), is_folder=False) if folder.windows else None
        if acl is None:
            return 0
        return _compare(self._top, Permissions(NO_ID, NO_ID, 0, windows=pack_acl(acl).hex()), self._rules, False).common


@lru_cache(maxsize=1024)
def _compare(top: Permissions, other: Permissions, rules: AclRules, is_folder: bool) -> Comparison:
    return compare_permissions(top, other, rules, is_folder=is_folder)


def _read_permissions(item: dict[str, Any]) -> Permissions | None:
    """Return None if they are hidden, or of a kind that is not understood."""
    attributes = item.get("attributes", {})
    if has_other_acl(attributes) or (item["uid"] == NO_ID and WINDOWS_ACL not in attributes):
        return None
    with suppress(Skipped):
        return build_permissions(item["uid"], item["gid"], item["mode"], attributes)
    return None


def _for_owner_only(item: dict[str, Any]) -> Permissions | None:
    return None if item["uid"] == NO_ID else Permissions(item["uid"], item["gid"], item["mode"] & stat.S_IRWXU)


def has_other_acl(attributes: dict[str, str]) -> bool:
    """Return whether there is an ACL that is neither a POSIX nor a Windows one, and may say more than the mode."""
    names = (name for name in attributes if name.startswith("system.") and "acl" in name and name not in ACL_ATTRIBUTES)
    return any(name != _NFS4_ACL or not _only_repeats_mode(bytes.fromhex(attributes[name])) for name in names)


def _only_repeats_mode(nfs4_acl: bytes) -> bool:
    """An NFS 4 mount shows an ACL for every file. After their number, each entry has three numbers and a name."""
    offset = 4
    while offset + 16 <= len(nfs4_acl):
        (length,) = struct.unpack_from(">I", nfs4_acl, offset + 12)
        if nfs4_acl[offset + 16 : offset + 16 + length] not in _NFS4_MODE_NAMES:
            return False
        offset += 16 + (length + 3) // 4 * 4
    return offset >= len(nfs4_acl)


def _limited_to_windows_acl(permissions: Permissions) -> Permissions:
    """Drop the Windows ACL, and the POSIX rights that it does not give. A denial applies to all but the owner."""
    audience = windows_audience(unpack_acl(bytes.fromhex(permissions.windows)), AclRules.WINDOWS)
    undenied = 7
    for rights in audience.denied.values():
        undenied &= ~bits_of_rights(rights)
    of_group = audience.rights_of(audience.group) | audience.rights_of(f"{UNIX_GROUP}{permissions.gid}")
    limits = {
        OWNER: 7,
        OWNING_GROUP: bits_of_rights(of_group) & undenied,
        OTHER: bits_of_rights(audience.rights_of(EVERYONE)) & undenied,
    }
    entries = [
        entry._replace(rights=entry.rights & limits.get(entry.tag, undenied)) for entry in access_entries(permissions)
    ]
    limited = with_access_entries(permissions, entries)
    return limited._replace(windows="", default=permissions.default if limited == permissions else "")


def complete_permissions(mapped: Permissions, kept: KeptPermissions, destination: dict[str, Any]) -> Permissions:
    """Add the rights of the share's people to the mapped permissions, in a form that the share can store."""
    if bits := bits_of_rights(kept.common):
        entries = [entry._replace(rights=entry.rights | bits) for entry in access_entries(mapped)]
        mapped = with_access_entries(mapped, entries)
    if not mapped.windows:
        return mapped
    acl = unpack_acl(bytes.fromhex(mapped.windows))
    common = ((0, kept.common), (FOR_CONTENTS, kept.common_in_contents))
    added = (WindowsEntry(ALLOW, flags, rights, EVERYONE) for flags, rights in common if bits_of_rights(rights))
    acl = acl._replace(entries=(*acl.entries, *added))
    if not destination.get("admits_guests"):
        acl = inheritable_by_everyone(acl)
    if destination["has_windows_acls"]:
        return mapped._replace(windows=pack_acl(acl).hex())
    # Without the sticky bit, whoever may add files could delete all others.
    only_adds = any(entry.rights & WRITE and not entry.rights & DELETE for entry in effective_entries(acl))
    return mapped._replace(windows="", mode=mapped.mode | (stat.S_ISVTX if kept.is_folder and only_adds else 0))
