"""The state as a plan would leave it, as far as access is concerned."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.access.native_mounts import MOUNT_ACCESS_OPTIONS
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, SambaAccount
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsState
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import Acl
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume


def with_share(state: ShareState, share: SmbShare) -> ShareState:
    return replace(state, shares=(*(other for other in state.shares if other.name != share.name), share))


def with_folder_acl(state: ShareState, volume: str, directory: str, acl: Acl) -> ShareState:
    shares = (
        replace(share, folder_acl=acl) if (share.volume, share.directory) == (volume, directory) else share
        for share in state.shares
    )
    return replace(state, shares=tuple(shares))


def with_nfs_config(state: ShareState, config: NfsConfig) -> ShareState:
    servers = (replace(server, config=config, edited_export_ids=()) for server in state.nfs.servers)
    return replace(state, nfs=NfsState(tuple(servers)))


def with_login(state: ShareState, name: str) -> ShareState:
    """Return the state in which the user has a working SMB account."""
    nodes = []
    for node in state.nodes:
        account = replace(node.samba_account(name) or SambaAccount(name), is_disabled=False, login_refusal=None)
        others = (other for other in node.samba_accounts if other.name != name)
        nodes.append(replace(node, samba_accounts=(*others, account)))
    return replace(state, nodes=tuple(nodes))


def without_login(state: ShareState, name: str) -> ShareState:
    """Return the state in which the user cannot log in to SMB."""
    nodes = (
        replace(node, samba_accounts=tuple(account for account in node.samba_accounts if account.name != name))
        for node in state.nodes
    )
    return replace(state, nodes=tuple(nodes))


def with_accounts(
    state: ShareState, groups: Sequence[LocalGroup], *, users: Sequence[LocalUser] = (), removed: Sequence[str] = ()
) -> ShareState:
    """Add the users, and the groups with their members, to every node. The `removed` members leave these groups."""

    def changed(node: ShareNode) -> ShareNode:
        by_name = {group.name: group for group in node.groups}
        for group in groups:
            members = (*by_name.get(group.name, group).members, *group.members)
            by_name[group.name] = replace(group, members=tuple(name for name in members if name not in removed))
        new_users = (user for user in users if not node.user(user.name))
        return replace(node, users=(*node.users, *new_users), groups=tuple(by_name.values()))

    return replace(state, nodes=tuple(map(changed, state.nodes)))


def users_with_changes(before: ShareState, after: ShareState) -> frozenset[str] | None:
    """Return the users whose accounts or groups differ, or None if the access of others may differ too."""
    if len(after.nodes) != len(before.nodes) or replace(after, nodes=before.nodes) != before:
        return None
    names: set[str] = set()
    for old, new in zip(before.nodes, after.nodes, strict=True):
        if replace(new, users=old.users, groups=old.groups, samba_accounts=old.samba_accounts) != old:
            return None
        names.update(account.name for account in set(old.samba_accounts) ^ set(new.samba_accounts))
        names.update(name for name, *_group in _memberships(old) ^ _memberships(new))
    is_forced = any(share.parameter_value("force user") in names for share in after.shares)
    return None if is_forced else frozenset(names)


def _memberships(node: ShareNode) -> set[tuple[str, str, int]]:
    """Return each user's name with the name and ID of each group, including the primary one."""
    group_names = {group.gid: group.name for group in node.groups}
    primary = {(user.name, group_names.get(user.gid, ""), user.gid) for user in node.users}
    return primary | {(member, group.name, group.gid) for group in node.groups for member in group.members}


def with_volume_options(state: ShareState, plan: Plan) -> ShareState:
    """Apply the plan's changes to who can mount a volume. Without any, return the same state."""
    for step in plan.steps:
        match [word for word in step.command.argv if not word.startswith("--")]:
            case ["gluster", "volume", "set" | "reset", volume, option, *values] if option in MOUNT_ACCESS_OPTIONS:
                state = _with_volume_option(state, volume, option, value=next(iter(values), ""))
    return state


def _with_volume_option(state: ShareState, name: str, option: str, *, value: str) -> ShareState:
    def changed(volume: PoolVolume) -> PoolVolume:
        if volume.name != name or volume.access_options is None:
            return volume
        options = {**volume.access_options, option: value}
        return replace(volume, access_options={key: text for key, text in options.items() if text})

    return replace(state, nodes=tuple(replace(node, volumes=tuple(map(changed, node.volumes))) for node in state.nodes))
