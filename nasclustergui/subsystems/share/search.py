"""What the search finds on the Shares page."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.users.model import smb_users

_action = partial(SearchItem, kind=SearchKind.ACTION)


def search_items(state: ShareState) -> Iterator[SearchItem]:
    general = partial(_action, parent_name="SMB")
    yield general(_("Create share…"), "share.smb.create", icon="plus", keywords="create new share samba")
    yield general(_("Add user…"), "share.users.create", icon="user-plus", keywords="add new user samba")
    yield general(
        pgettext("SMB", "Sessions"), "share.sessions", icon="users", keywords="sessions clients connected smbstatus"
    )
    yield general(_("Open files"), "share.files", icon="file-text", keywords="open files locks locked")
    for share in state.shares:
        category = _("SMB share")
        yield SearchItem(share.name, f"share.smb:{share.name}", icon="folder", category=category, keywords=share.path)
        yield _action(
            _("Edit…"), f"share.smb.edit:{share.name}", icon="pencil", parent_name=share.name, category=category
        )
    yield _action(_("Create export…"), "share.nfs.create", icon="plus", parent_name="NFS", keywords="create new export")
    yield _action(
        _("Set up NFS…"), "share.nfs.setup", icon="wrench", parent_name="NFS", keywords="set up install ganesha"
    )
    for export in state.nfs.exports:
        yield SearchItem(export.path, f"share.nfs:{export.path}", icon="folder", category=_("NFS export"))
    for user in smb_users(state):
        category = _("SMB user")
        yield SearchItem(user.name, f"share.users:{user.name}", icon="user", category=category)
        yield _action(
            _("Change password…"), f"share.users.edit:{user.name}", icon="key", parent_name=user.name, category=category
        )
    for address in state.public_addresses:
        yield SearchItem(address.address, f"share.nodes:{address.node}", icon="globe", category=_("Floating address"))
