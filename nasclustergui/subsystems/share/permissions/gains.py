"""Who gains or loses access through a changed ACL."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace
from pathlib import PurePosixPath

from nasclustergui.core.access.changes import added_grants, gain_consequences
from nasclustergui.core.access.model import Grant, Resource, Route
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import AccessEffect, Consequence, bullet_list
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.access.grants import indirect_grants
from nasclustergui.subsystems.share.access.routes import EntryPoint, entry_points
from nasclustergui.subsystems.share.config.acl_texts import rights_text, scope_text, trustee_label
from nasclustergui.subsystems.share.model.permissions import (
    INHERITED,
    MASK,
    OWNER,
    OWNING_GROUP,
    Acl,
    AclEntry,
    AclKind,
    Permissions,
)
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def acl_gain_consequences(state: ShareState, share: SmbShare, folder: Permissions, acl: Acl) -> Iterator[Consequence]:
    if acl.kind is AclKind.POSIX:
        yield from gain_consequences(_folder_gains(state, share, folder.path, before=folder.acl, after=acl))
    lines = [_entry_text(acl, entry, folder) for entry in wider_entries(folder.acl, acl) if not entry.is_denial]
    lifted = [entry for entry in wider_entries(acl, folder.acl) if entry.is_denial]
    if acl.kind is AclKind.POSIX:  # Without its own entry, an account gets the rights of its groups or of others.
        lifted = [entry for entry in folder.acl.entries if entry.trustee not in (MASK, *acl.trustees)]
    lines += (
        _("No longer limited by: {entry}").format(entry=_entry_text(folder.acl, entry, folder)) for entry in lifted
    )
    if lines:
        title = _("These changes can give more access")
        yield Consequence(Severity.INFO, title, bullet_list(lines), access_effect=AccessEffect.WIDENS)


def acl_loss_consequences(folder: Permissions, acl: Acl) -> Iterator[Consequence]:
    if losing := [entry for entry in wider_entries(acl, folder.acl) if not entry.is_denial]:
        lines = (_entry_text(folder.acl, entry, folder) for entry in losing)
        yield Consequence(Severity.WARN, _("These entries lose some or all of their access"), bullet_list(lines))


def wider_entries(old: Acl, new: Acl) -> list[AclEntry]:
    """Return the entries that are new, or that allow or deny more than before."""
    earlier = {_entry_key(old, entry): old.masked_rights(entry) for entry in old.entries}
    return [
        entry
        for entry in new.entries
        if entry.trustee != MASK and new.masked_rights(entry) & ~earlier.get(_entry_key(new, entry), 0)
    ]


def _entry_key(acl: Acl, entry: AclEntry) -> tuple[str, int, bool]:
    trustee = {OWNER: acl.owner, OWNING_GROUP: acl.group}.get(entry.trustee, entry.trustee)
    return trustee, entry.flags & ~INHERITED, entry.is_denial


def _entry_text(acl: Acl, entry: AclEntry, folder: Permissions) -> str:
    return printable(
        " · ".join((trustee_label(acl, entry, folder.names), rights_text(acl, entry), scope_text(entry.flags)))
    )


def directory_gains(state: ShareState, volume: str, directory: str, *, before: Acl, after: Acl) -> list[Grant]:
    """Return who gains what in a directory of a volume. It is named after the innermost share that contains it."""
    path = PurePosixPath(directory)
    shares = [share for share in state.shares if share.volume == volume and path.is_relative_to(share.directory)]
    if not shares:
        return []
    share = max(shares, key=lambda each: len(each.directory))
    return _folder_gains(state, share, directory.removeprefix(share.directory).strip("/"), before=before, after=after)


def _folder_gains(state: ShareState, share: SmbShare, path: str, *, before: Acl, after: Acl) -> list[Grant]:
    return added_grants(_folder_grants(state, share, path, before), _folder_grants(state, share, path, after))


def _folder_grants(state: ShareState, share: SmbShare, path: str, acl: Acl) -> list[Grant]:
    """Treat the folder as a share of its own, which all the real ones lead to."""
    directory = posixpath.join(share.directory, path).rstrip("/")
    location = printable(posixpath.join(share.name, path).rstrip("/"))
    as_share = replace(share, name=location, folder_acl=acl)
    target = EntryPoint(state, Resource(Route.SMB, location), share.volume, directory, share=as_share)
    grants = indirect_grants(entry_points(state), target)
    return [replace(grant, rights=grant.folder_rights) for grant in grants if grant.folder_rights]
