"""What the permissions of a share itself (`sharesec`) leave to its users."""

from collections.abc import Sequence, Set

from nasclustergui.core.access.model import Rights
from nasclustergui.subsystems.share.config.acl_evaluation import check_windows_acl
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import LEVELS, AclEntry, AclKind
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT

_EVERYONE = "S-1-1-0"
_NETWORK = "S-1-5-2"
_AUTHENTICATED_USERS = "S-1-5-11"
_UNIX_ID = "S-1-22-"
_READ_DATA = 0x1
_WRITE_DATA = 0x2
DEFAULT_SHARE_ACL = (AclEntry(_EVERYONE, LEVELS[AclKind.WINDOWS]["full"]),)


def share_acl_rights(node: ShareNode, share: SmbShare, user: LocalUser | None = None) -> Rights:
    """Return the rights of a local user, or those that all users have alike.

    They are NOT_CHECKED if they depend on a SID whose members are unknown, such as that of a Windows group.
    """
    if share.share_acl is None:
        return Rights.NOT_CHECKED
    entries = _entries_for_users(node, share)
    if entries == DEFAULT_SHARE_ACL:
        return Rights.READ_WRITE
    own = {_EVERYONE, _NETWORK} | (_user_sids(node, user) if user else {_AUTHENTICATED_USERS})
    unknown = {entry.trustee for entry in entries} - own
    if user:
        unknown -= {_AUTHENTICATED_USERS, *(account.sid for account in node.samba_accounts)}
        unknown = {sid for sid in unknown if not sid.startswith(_UNIX_ID)}
    most = _evaluate([entry for entry in entries if entry.trustee in own or not entry.is_denial], own | unknown)
    least = _evaluate([entry for entry in entries if entry.trustee in own or entry.is_denial], own | unknown)
    return most if most is least else Rights.NOT_CHECKED


def has_own_share_acl(node: ShareNode, share: SmbShare) -> bool:
    """Return whether the share's permissions are known to differ from the default, which admits everyone."""
    return share.share_acl is not None and _entries_for_users(node, share) != DEFAULT_SHARE_ACL


def _entries_for_users(node: ShareNode, share: SmbShare) -> tuple[AclEntry, ...]:
    probe = node.user(PROBE_ACCOUNT)
    entries = share.share_acl or ()
    return tuple(entry for entry in entries if not probe or entry.trustee != f"{_UNIX_ID}1-{probe.uid}")


def _user_sids(node: ShareNode, user: LocalUser) -> set[str]:
    group_ids = {user.gid, *node.group_ids_by_member.get(user.name, ())}
    sids = {f"{_UNIX_ID}1-{user.uid}", *(f"{_UNIX_ID}2-{number}" for number in group_ids)}
    if account := node.samba_account(user.name):
        sids |= {account.sid, _AUTHENTICATED_USERS}
    return sids


def _evaluate(entries: Sequence[AclEntry], trustees: Set[str]) -> Rights:
    def allows(right: int) -> bool:
        return check_windows_acl(entries, trustees, right, names={}, source="").is_allowed

    return Rights.of(read=allows(_READ_DATA), write=allows(_WRITE_DATA))
