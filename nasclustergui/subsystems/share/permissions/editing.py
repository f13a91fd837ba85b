"""Derive a changed ACL from another one. All functions raise InvalidInput for a change that is not possible."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import reduce
from operator import or_

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model.permissions import (
    AUTO_INHERITED,
    CREATOR_GROUP,
    CREATOR_OWNER,
    FOLDERS_INHERIT,
    INHERIT_ONLY,
    INHERITABLE,
    INHERITED,
    LEVELS,
    MASK,
    NO_PROPAGATE,
    OTHER,
    OWNER,
    OWNING_GROUP,
    POSIX_DEFAULT,
    PROTECTED,
    SYNCHRONIZE,
    Acl,
    AclEntry,
    AclKind,
)

_BASE_TRUSTEES = (OWNER, OWNING_GROUP, OTHER)


def parse_rights(kind: AclKind, text: str) -> int:
    if text in LEVELS[kind]:
        return LEVELS[kind][text]
    if kind is AclKind.POSIX and re.fullmatch(r"[r-][w-][x-]", text):
        return sum({"r": 4, "w": 2, "x": 1, "-": 0}[letter] for letter in text)
    if kind is AclKind.WINDOWS and re.fullmatch(r"0x[0-9a-fA-F]+", text) and not int(text, 16) & ~LEVELS[kind]["full"]:
        return int(text, 16)
    message = _("“{text}” is not a level of access for this folder. Choose from: {levels}.")
    raise InvalidInput(message.format(text=text, levels=", ".join(LEVELS[kind])))


def with_entry(acl: Acl, entry: AclEntry) -> Acl:
    """Add the entry. Within its scope, it replaces the trustee's other entries of that type, but no inherited ones."""
    if entry.is_denial:
        _require_kind(acl, AclKind.WINDOWS)
        entry = replace(entry, rights=entry.rights & ~SYNCHRONIZE)  # Windows asks for it whenever it opens a file.
    if acl.kind is AclKind.POSIX:
        return _with_posix_entry(acl, entry)
    if entry.trustee in (CREATOR_OWNER, CREATOR_GROUP) and entry.flags:
        entry = replace(entry, flags=entry.flags | INHERIT_ONLY)
    kept = [remainder for other in acl.entries for remainder in _outside_scope(other, entry)]
    if entry in acl.entries and set(acl.entries) == {*kept, entry}:
        return acl
    # The others keep their order, on which their effect depends.
    after_own = max((index + 1 for index, other in enumerate(kept) if not other.is_inherited), default=0)
    kept.insert(0 if entry.is_denial else after_own, entry)
    return replace(acl, entries=tuple(kept), control=acl.control | AUTO_INHERITED)


def _outside_scope(old: AclEntry, new: AclEntry) -> Iterator[AclEntry]:
    if old.is_inherited or (old.trustee, old.is_denial) != (new.trustee, new.is_denial):
        yield old
    elif old.is_effective and not new.is_effective:
        yield replace(old, flags=0)
    elif old.flags & INHERITABLE and not new.flags & INHERITABLE:
        yield replace(old, flags=old.flags | INHERIT_ONLY)


def _with_posix_entry(acl: Acl, entry: AclEntry) -> Acl:
    if entry.trustee == MASK:
        raise InvalidInput(_("The mask is calculated from the other entries."))
    access = _posix_rights(acl, flags=0)
    default = _posix_rights(acl, flags=POSIX_DEFAULT)
    if entry.is_effective:
        access[entry.trustee] = entry.rights
    if entry.flags & INHERITABLE:
        default = default or {trustee: access[trustee] for trustee in _BASE_TRUSTEES}
        default[entry.trustee] = entry.rights
    return _with_posix_rights(acl, access, default)


def without_entries(acl: Acl, entries: Iterable[AclEntry]) -> Acl:
    removed = set(entries)
    if any(entry.is_inherited for entry in removed):
        raise InvalidInput(_("An inherited entry can be removed only after inheritance is turned off."))
    if any(entry.trustee in (*_BASE_TRUSTEES, MASK) for entry in removed):
        raise InvalidInput(_("A POSIX ACL needs this entry. Change its access instead."))
    acl = replace(acl, entries=tuple(entry for entry in acl.entries if entry not in removed))
    if acl.kind is AclKind.WINDOWS or not removed:
        return acl
    return _with_posix_rights(acl, _posix_rights(acl, flags=0), _posix_rights(acl, flags=POSIX_DEFAULT))


def _posix_rights(acl: Acl, *, flags: int) -> dict[str, int]:
    """Return the rights with the mask applied, so that a wider mask gives nobody else more access."""
    entries = (entry for entry in acl.entries if entry.flags == flags and entry.trustee != MASK)
    return {entry.trustee: acl.masked_rights(entry) for entry in entries}


def _with_posix_rights(acl: Acl, access: dict[str, int], default: dict[str, int]) -> Acl:
    entries: list[AclEntry] = []
    for flags, rights in ((0, access), (POSIX_DEFAULT, default)):
        if rights.keys() - _BASE_TRUSTEES:
            union = reduce(or_, (bits for trustee, bits in rights.items() if trustee not in (OWNER, OTHER)))
            rights[MASK] = union or LEVELS[AclKind.POSIX]["read"]  # Linux ignores an ACL with an empty mask.
        entries += (AclEntry(trustee, rights[trustee], flags) for trustee in sorted(rights, key=_posix_order))
    return replace(acl, entries=tuple(entries))


def _posix_order(trustee: str) -> tuple[int, int]:
    kind, _colon, number = trustee.partition(":")
    return ("user", "group", "mask", "other").index(kind), int(number or -1)


def with_mode(acl: Acl, text: str) -> Acl:
    """Apply an octal mode. As with chmod, its group bits are the mask if there is one."""
    _require_kind(acl, AclKind.POSIX)
    if not re.fullmatch(r"[0-7]{3,4}", text):
        raise InvalidInput(_("Enter an octal mode, such as 2770."), field="mode")
    mode = int(text, 8)
    has_mask = any(entry.trustee == MASK and entry.is_effective for entry in acl.entries)
    rights = {OWNER: mode >> 6 & 7, MASK if has_mask else OWNING_GROUP: mode >> 3 & 7, OTHER: mode & 7}
    entries = (
        replace(entry, rights=rights.get(entry.trustee, entry.rights)) if entry.is_effective else entry
        for entry in acl.entries
    )
    return replace(acl, control=mode & 0o7000 if len(text) == 4 else acl.control, entries=tuple(entries))


def with_owner(acl: Acl, trustee: str) -> Acl:
    """Make a user the owner, or a group the owning group."""
    _require_kind(acl, AclKind.POSIX)
    if trustee in (*_BASE_TRUSTEES, MASK):
        raise InvalidInput(_("Enter the name of a user or group."))
    return replace(acl, owner=trustee) if trustee.startswith(OWNER) else replace(acl, group=trustee)


def with_inheritance(acl: Acl, parent: Acl | None, *, enabled: bool) -> Acl:
    """Take over the parent's entries, or else turn the inherited entries into the folder's own."""
    _require_kind(acl, AclKind.WINDOWS)
    if not enabled:
        entries = dict.fromkeys(replace(entry, flags=entry.flags & ~INHERITED) for entry in acl.entries)
        return replace(acl, control=acl.control | PROTECTED, entries=tuple(entries))
    if parent is None:
        raise InvalidInput(_("The top folder of a share inherits nothing."))
    own = (entry for entry in acl.entries if not entry.is_inherited)
    return replace(acl, control=AUTO_INHERITED, entries=(*own, *_inherited_entries(acl, parent)))


def _inherited_entries(acl: Acl, parent: Acl) -> Iterator[AclEntry]:
    creators = {CREATOR_OWNER: acl.owner, CREATOR_GROUP: acl.group}
    for entry in parent.entries:
        passed_on = 0 if entry.flags & NO_PROPAGATE else entry.flags & INHERITABLE
        if entry.flags & FOLDERS_INHERIT and entry.trustee not in creators:
            yield replace(entry, flags=INHERITED | passed_on)
            continue
        if entry.flags & FOLDERS_INHERIT:
            yield replace(entry, trustee=creators[entry.trustee], flags=INHERITED)
        if passed_on:
            yield replace(entry, flags=INHERITED | INHERIT_ONLY | passed_on)


def _require_kind(acl: Acl, kind: AclKind) -> None:
    if acl.kind is kind:
        return
    if kind is AclKind.WINDOWS:
        raise InvalidInput(_("This share has POSIX permissions, which have no denials and no inheritance setting."))
    raise InvalidInput(_("This share has Windows ACLs. The mode and the owner cannot be changed here."))
