"""Which users a share admits, and as whom they access its files."""

import re
from collections.abc import Iterable, Set
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.access.model import Rights
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.config.parameters import parse_list
from nasclustergui.subsystems.share.config.share_acl import has_own_share_acl, share_acl_rights
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.share_cache import cached_per_share

ROOT_IDENTITY = (0, 0)
# Variables, domain accounts, names of Windows groups, SIDs and netgroups
_NOT_A_UNIX_NAME = re.compile(r"[%\\ ]|^S-1-|&")
_NOT_A_NAME = re.compile(r"[%&]|^S-1-")

Identity = tuple[int, ...]  # A user ID, and then the group IDs with the primary one first.


class FileAccess(NamedTuple):
    """The identities with which clients use a share. There are none if they are unknown."""

    identities: tuple[Identity, ...]
    is_writable: bool


def list_entries(share: SmbShare, parameter: str) -> tuple[str, ...]:
    return parse_list(share.parameter_value(parameter))


def listed_users(node: ShareNode, users: Iterable[LocalUser], entries: Iterable[str]) -> list[LocalUser]:
    """Return those of the users that one of Samba's user lists names. Like Samba, ignore case."""
    names = {entry.lower() for entry in entries}
    if not names:
        return []
    group_names = {name.lstrip(GROUP_PREFIXES) for name in names if name.startswith(tuple(GROUP_PREFIXES))}
    groups = [group for name in group_names for group in node.groups_by_lowercase_name.get(name, ())]
    names.update(member.lower() for group in groups for member in group.members)
    group_ids = {group.gid for group in groups}
    return [user for user in users if user.name.lower() in names or user.gid in group_ids]


def _login_users(node: ShareNode, share: SmbShare, only_users: Set[str] | None = None) -> list[LocalUser]:
    users = (
        list(node.login_users) if only_users is None else [user for user in node.login_users if user.name in only_users]
    )
    guest = node.user(node.global_parameters.get("guest account", "nobody"))
    return [*users, guest] if guest and parse_smb_bool(share.parameter_value("guest ok")) else users


def admitted_users(node: ShareNode, share: SmbShare, *, only_users: Set[str] | None = None) -> list[LocalUser] | None:
    """Return the users who can connect to the share on this node, or None if the local accounts do not tell.

    `only_users` leaves out all other SMB users, which is much faster.
    """
    valid = list_entries(share, "valid users")
    if not node.has_current_accounts or node.domain or any(map(_NOT_A_UNIX_NAME.search, valid)):
        return None
    if node.has_directory_service:
        groups = (entry.lstrip(GROUP_PREFIXES) for entry in valid if entry.startswith(tuple(GROUP_PREFIXES)))
        if not all(map(node.group, groups)) or not node.has_only_local_accounts:
            return None
    users = _login_users(node, share, only_users)
    if valid:
        users = listed_users(node, users, valid)
    if excluded := set(listed_users(node, users, list_entries(share, "invalid users"))):
        users = [user for user in users if user not in excluded]
    if has_own_share_acl(node, share):
        users = [user for user in users if share_acl_rights(node, share, user) is not Rights.NONE]
    return users


def has_directory_users(node: ShareNode, share: SmbShare) -> bool:
    """Return whether users of a domain or LDAP, who cannot be listed, access the files under their own IDs."""
    if share.parameter_value("force user") or not (node.domain or node.has_directory_service):
        return False
    return admitted_users(node, share) is None


def may_act_as_root(node: ShareNode, share: SmbShare) -> bool:
    """Return whether some client may have root's user or group."""
    return bool(
        share.parameter_value("admin users")
        or share.parameter_value("force group").removeprefix("+") == "root"
        or node.samba_account("root")
        or any(map(node.global_parameters.get, ("username map", "username map script")))
    )


def decisive_windows_names(node: ShareNode, share: SmbShare) -> list[str]:
    """Return the Windows names in `valid users` if, on a server without a domain, nothing else admits anybody."""
    valid = list_entries(share, "valid users")
    if node.domain or node.has_directory_service or node.accounts_error or any(map(_NOT_A_NAME.search, valid)):
        return []
    if listed_users(node, _login_users(node, share), valid):
        return []
    return [entry.lstrip(GROUP_PREFIXES) for entry in valid if _NOT_A_UNIX_NAME.search(entry)]


def needs_domain_lookup(node: ShareNode, entry: str) -> bool:
    """Return whether an entry of a user list is a name that only winbind can confirm."""
    name = entry.lstrip(GROUP_PREFIXES)
    if not node.is_domain_member or not name or _NOT_A_NAME.search(entry):
        return False
    return not (node.user(name) if name == entry else node.group(name))


def unknown_forced_names(node: ShareNode, share: SmbShare) -> dict[str, str]:
    """Return the `force user` and `force group` that are no local accounts, on a server without a domain."""
    user = share.parameter_value("force user")
    group = share.parameter_value("force group").removeprefix("+")
    unknown = {"force user": "" if node.user(user) else user, "force group": "" if node.group(group) else group}
    if node.domain or node.error or node.config_error:
        return {}
    return {parameter: name for parameter, name in unknown.items() if name and not _NOT_A_NAME.search(name)}


def file_access(node: ShareNode, share: SmbShare) -> FileAccess:
    """Return the identities of the users who may write or, if nobody may, of those who may read."""
    is_read_only = parse_smb_bool(share.parameter_value("read only", "yes"))
    users = admitted_users(node, share)
    if not users:
        return FileAccess((), is_writable=not is_read_only)
    writers = writing_users(node, share, users)
    users = [user for user in users if user in writers] or users
    if listed_users(node, users, list_entries(share, "admin users")):
        return FileAccess((ROOT_IDENTITY,), is_writable=bool(writers))
    return FileAccess(file_identities(node, share, users), is_writable=bool(writers))


def writing_users(node: ShareNode, share: SmbShare, users: list[LocalUser]) -> set[LocalUser]:
    writers = set(listed_users(node, users, list_entries(share, "write list")))
    if not parse_smb_bool(share.parameter_value("read only", "yes")):
        writers |= set(users) - set(listed_users(node, users, list_entries(share, "read list")))
    return writers


def file_identities(node: ShareNode, share: SmbShare, users: list[LocalUser]) -> tuple[Identity, ...]:
    """Apply `force user` and `force group`. Return nothing if they name no local account."""
    if forced_name := share.parameter_value("force user"):
        users = list(filter(None, [node.user(forced_name)]))
    group_name = share.parameter_value("force group")
    forced_group = node.group(group_name.removeprefix("+"))
    if group_name and forced_group is None:
        return ()
    forced_ids = [forced_group.gid] if forced_group and not group_name.startswith("+") else []
    return tuple((uid, *forced_ids, *group_ids) for uid, *group_ids in unix_identities(node, users))


def unix_identities(node: ShareNode, users: Iterable[LocalUser]) -> tuple[Identity, ...]:
    return tuple((user.uid, user.gid, *node.group_ids_by_member.get(user.name, ())) for user in users)


@cached_per_share
def nobody_admitted_reason(state: ShareState, share: SmbShare) -> str:
    """Return why no user can connect to a clustered share on any node, or "" if one can or that is unknown."""
    nodes = [node for node in state.nodes if node.name in share.nodes and node.has_current_accounts]
    if not share.is_cluster_wide or not nodes:
        return ""
    acl_reason = _("The share permissions (sharesec) refuse all of its users.")
    if not parse_smb_bool(share.parameter_value("guest ok")) and share_acl_rights(nodes[0], share) is Rights.NONE:
        return acl_reason
    if any(admitted_users(node, share) != [] for node in nodes):
        return ""
    if admitted_users(nodes[0], replace(share, share_acl=None)):
        return acl_reason
    if refusals := _login_refusals(nodes[0], share):
        return _("The users cannot log in: {users}.").format(users=summarize_names(refusals))
    if parse_smb_bool(share.parameter_value("guest ok")) and not share.parameter_value("valid users"):
        return ""
    if not any(_login_users(node, share) for node in nodes):
        return _("A login is required, but there is no enabled SMB user.")
    parameter = "valid users" if share.parameter_value("valid users") else "invalid users"
    setting = f"{parameter} = {share.parameter_value(parameter)}"
    return _("“{setting}” admits no enabled SMB user.").format(setting=setting)


def _login_refusals(node: ShareNode, share: SmbShare) -> list[str]:
    """Name the users whom the share would admit if their enabled accounts worked."""
    labels = {account.name: account.login_refusal.label for account in node.samba_accounts if account.login_refusal}
    working = tuple(replace(account, login_refusal=None) for account in node.samba_accounts)
    users = admitted_users(replace(node, samba_accounts=working), share) or ()
    return [f"{user.name} ({labels[user.name]})" for user in users if user.name in labels]


def refused_users(share: SmbShare, node: ShareNode, reference: ShareNode) -> list[str]:
    """Return the users who can connect to the share on the `reference` node, but not on this one."""
    admitted = admitted_users(node, share)
    if admitted is None:
        return []
    # The other node may have been read a moment later.
    known = {account.name for account in node.samba_accounts if account.login_refusal is None}
    expected = {user.name for user in admitted_users(reference, share) or ()} & known
    return sorted(expected - {user.name for user in admitted})


def reached_connection_limit(state: ShareState, share: SmbShare) -> int:
    """Return the share's `max connections` if its sessions have reached it, or else 0."""
    limit = share.parameter_value("max connections")
    if not limit.isdecimal():
        return 0
    sessions = state.sessions_of(share)
    if state.ctdb:
        count = len(sessions)
    else:
        count = max((sum(session.node == node for session in sessions) for node in share.nodes), default=0)
    return int(limit) if count >= int(limit) else 0
