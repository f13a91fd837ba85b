"""The accounts on the nodes that reach restricted shares through the common group, in which adduser puts them."""

from collections.abc import Iterator
from typing import NamedTuple

from nasclustergui.core.access.model import Rights
from nasclustergui.subsystems.share.access.grants import folder_rights, is_restricted
from nasclustergui.subsystems.share.config.accounts import NON_SYSTEM_ID_RANGE
from nasclustergui.subsystems.share.config.admission import admitted_users, unix_identities
from nasclustergui.subsystems.share.config.closing import has_common_group
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP
from nasclustergui.subsystems.share.model.state import ShareState

_ADMINISTRATOR_GROUPS = ("sudo", "wheel")  # Their members can become root anyway.


class BypassingLogin(NamedTuple):
    node: str
    user: str
    share: str
    is_primary_group: bool


def bypassing_logins(state: ShareState) -> Iterator[BypassingLogin]:
    for node in state.nodes:
        for user, is_primary_group in _logins_in_common_group(node):
            (identity,) = unix_identities(node, [user])
            for share in state.shares:
                acl = share.folder_acl
                if acl is None or not (node.name in share.nodes and is_restricted(share) and has_common_group(share)):
                    continue
                if folder_rights(acl, identity) is not Rights.NONE and user not in (admitted_users(node, share) or ()):
                    yield BypassingLogin(node.name, user.name, share.name, is_primary_group)


def _logins_in_common_group(node: ShareNode) -> Iterator[tuple[LocalUser, bool]]:
    """Yield each account, and whether it is its primary group."""
    common = next((group for group in node.groups if group.name == COMMON_GROUP), None)
    if common is None:
        return
    administrators = {name for group in node.groups if group.name in _ADMINISTRATOR_GROUPS for name in group.members}
    for user in node.users:
        is_ordinary = user.has_shell and user.uid in NON_SYSTEM_ID_RANGE and user.name not in administrators
        if is_ordinary and (user.gid == common.gid or user.name in common.members):
            yield user, user.gid == common.gid
