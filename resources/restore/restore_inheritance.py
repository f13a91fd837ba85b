"""Give a restored file or folder the changes that the permissions of its folder have had since the restore point."""

from __future__ import annotations

from typing import NamedTuple

from restore_posix_acls import (
    DEFAULT_ACL,
    ENTER,
    GROUP,
    OTHERS,
    READ,
    USER,
    WINDOWS_ACL,
    Permissions,
    Rights,
    Trustee,
    lost_rights,
    readers,
    rights_of,
)
from restore_windows_acls import (
    CREATOR_GROUP,
    CREATOR_OWNER,
    DENY,
    READ_DATA,
    Ace,
    Descriptor,
    exceeding,
    parse_descriptor,
    rights_by_sid,
    without_lost_rights,
)


class FolderChange(NamedTuple):
    """A folder's permissions in the restore point, and after the restore.

    Attributes:
        replaced: The saved permissions of those folders on the path that have another owner now. Anyone may have
            created them with the former names, so they must not open the old contents.
    """

    saved: Permissions
    present: Permissions
    replaced: tuple[Permissions, ...] = ()

    @property
    def is_empty(self) -> bool:
        return self.saved == self.present and not self.replaced


def descriptor_of(permissions: Permissions) -> Descriptor | None:
    return parse_descriptor(permissions.acls.get(WINDOWS_ACL, b""))


def follow_folder(item: Permissions, change: FolderChange, *, may_gain: bool = True) -> Permissions:
    """Take away what trustees have lost in the folder. Add what they have gained, unless the item was private."""
    if change.is_empty:
        return item
    gains = may_gain and not change.replaced and _was_as_open_as(item, change.saved)
    access = _followed_rights(item.access_rights(), change, item, gains=gains)
    default = None
    if DEFAULT_ACL in item.acls or (gains and item.is_folder and DEFAULT_ACL in change.present.acls):
        default = _followed_rights(item.content_rights(), change, item, gains=gains)
    result = item._replace(gid=change.present.gid) if gains and item.gid == change.saved.gid else item
    if result != item or access != item.access_rights() or default not in (None, _default_rights(item)):
        result = result.with_rights(access, default)
    own = descriptor_of(item)
    if own is None or descriptor_of(change.present) is None:
        return result
    return _with_aces(result, item, own, _followed_aces(own, change, is_folder=item.is_folder, gains=gains))


def limit_to(item: Permissions, limit: Permissions) -> Permissions:
    """Let no trustee do more than with `limit`. The item's owner is exempt."""

    def limited(rights: Rights, allowed: Rights) -> Rights:
        exempt = {(USER, item.uid), (GROUP, item.uid)}
        barred = {trustee: 0 for trustee, bits in allowed.items() if trustee[0] == USER and not bits & READ}
        kept = {each: bits if each in exempt else bits & rights_of(allowed, each) for each, bits in rights.items()}
        return barred | kept

    access = limited(item.access_rights(), limit.access_rights())
    default = limited(item.content_rights(), limit.content_rights()) if DEFAULT_ACL in item.acls else None
    is_same = (access, default) == (item.access_rights(), _default_rights(item))
    result = item if is_same else item.with_rights(access, default)
    own = descriptor_of(item)
    other = descriptor_of(limit)
    if own is None or other is None:
        return result
    of_owner = [ace for ace in own.aces if ace.sid == own.owner]
    return _with_aces(result, item, own, without_lost_rights(own.aces, own.aces, [*other.aces, *of_owner]))


def _default_rights(item: Permissions) -> Rights | None:
    return item.content_rights() if DEFAULT_ACL in item.acls else None


def _with_aces(result: Permissions, item: Permissions, descriptor: Descriptor, aces: list[Ace]) -> Permissions:
    """Samba would ignore the stored descriptor after any change of the POSIX permissions, so it is written anew."""
    if result == item and tuple(aces) == descriptor.aces:
        return item
    return result._replace(acls=result.acls | {WINDOWS_ACL: descriptor._replace(aces=tuple(aces)).pack()})


def _was_as_open_as(item: Permissions, folder: Permissions) -> bool:
    """Return whether everybody to whom the folder offered its contents could read the item."""
    own = descriptor_of(item)
    parent = descriptor_of(folder)
    if own and parent:
        inherited = parent.inherited_by(own, is_folder=item.is_folder)
        offered = _reading_sids(inherited) - {own.owner, CREATOR_OWNER, CREATOR_GROUP}
        has_own_rules = own.is_protected or bool(exceeding(own.aces, inherited, DENY))
        return offered <= _reading_sids(own.aces) and not has_own_rules
    rights = item.access_rights()
    offered_to = _offered_to(item, folder)
    barred = (trustee for trustee, bits in rights.items() if trustee[0] == USER and not bits & READ)
    if any(trustee not in folder.content_rights() for trustee in barred):
        return False
    return bool(offered_to) and all(rights_of(rights, each) & READ for each in offered_to)


def _offered_to(item: Permissions, folder: Permissions) -> set[Trustee]:
    """Return the folder's intended readers. Others count only if there is no team, and the owners last."""
    rights = folder.content_rights()
    found = readers(rights, owners={0, item.uid, folder.uid})
    return found - {OTHERS} or found or {trustee for trustee in readers(rights, owners={0}) if trustee[0] == USER}


def _reading_sids(aces: list[Ace] | tuple[Ace, ...]) -> set[bytes]:
    return {sid for sid, rights in rights_by_sid(aces).items() if rights & READ_DATA}


def _followed_rights(rights: Rights, change: FolderChange, item: Permissions, *, gains: bool) -> Rights:
    before = change.saved.content_rights()
    after = change.present.content_rights()
    result = dict(rights)
    for lost in (lost_rights(change.saved.access_rights(), change.present.access_rights()), lost_rights(before, after)):
        for trustee in (trustee for trustee in result if lost.get(trustee)):
            result[trustee] &= ~lost[trustee]
        if any(lost.values()):  # Whoever loses an entry falls back on this one.
            result[OTHERS] &= after[OTHERS]
    for folder in change.replaced:
        result = {each: bits if rights_of(folder.access_rights(), each) & ENTER else 0 for each, bits in result.items()}
    result = {each: bits for each, bits in result.items() if bits or not rights[each] or each in (*after, OTHERS)}
    if gains:
        withheld = 0  # Such as the right to write a file that was read-only
        for trustee in _offered_to(item, change.saved):
            # Samba gives the owner no entry of its own.
            own_rights = item.mode >> 6 if trustee == (USER, item.uid) else rights_of(rights, trustee)
            withheld |= before[trustee] & ~own_rights
        for trustee, bits in after.items():
            if gained := bits & ~before.get(trustee, 0) & ~withheld:
                result[trustee] = result.get(trustee, 0) | gained
            elif trustee not in before:
                result.setdefault(trustee, 0)
    return result


def _followed_aces(own: Descriptor, change: FolderChange, *, is_folder: bool, gains: bool) -> list[Ace]:
    saved = descriptor_of(change.saved)
    present = descriptor_of(change.present)
    before = saved.inherited_by(own, is_folder=is_folder) if saved else []
    after = present.inherited_by(own, is_folder=is_folder) if present else []
    aces = without_lost_rights(own.aces, before, after)
    if not gains:
        return aces
    lifted = {ace.sid for ace in exceeding(before, after, DENY)} - rights_by_sid(after, DENY).keys()
    allowed = rights_by_sid(own.aces)
    withheld = 0
    for sid in _reading_sids(before) - {own.owner, CREATOR_OWNER, CREATOR_GROUP}:
        withheld |= rights_by_sid(before)[sid] & ~allowed.get(sid, 0)
    gained = [ace._replace(rights=ace.rights & ~withheld) for ace in exceeding(after, before)]
    return [*(ace for ace in aces if not (ace.kind == DENY and ace.sid in lifted)), *gained]
