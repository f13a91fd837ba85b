"""Users and groups as they are across all nodes."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from operator import attrgetter

from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.share.config.parameters import USER_LISTS, parse_list
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, LoginRefusal
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import GROUP_PREFIXES
from nasclustergui.subsystems.share.model.state import ShareState

NON_SYSTEM_ID_RANGE = range(1000, 60000)  # All others belong to the system.
_ACCOUNT_FIELDS = attrgetter(
    *("name", "error", "has_current_accounts", "is_clustered", "samba_version", "global_parameters"),
    *("users", "groups", "samba_accounts", "has_directory_service"),
)


@stored_as(missing_on_nodes="missing_on", ids_by_node="ids")
@dataclass(frozen=True)
class ClusterAccount:
    """A user or a group.

    Attributes:
        ids_by_node: Its UID or GID on each node that has it.
        memberships: A user's groups or a group's members, on any node.
        missing_on_nodes: The nodes that lack it.
        memberships_differ: Whether the nodes disagree on a group's SMB users, or on the ID of a user's primary group.
    """

    name: str
    ids_by_node: Mapping[str, int]
    is_group: bool = False
    memberships: tuple[str, ...] = ()
    missing_on_nodes: tuple[str, ...] = ()
    memberships_differ: bool = False
    is_disabled: bool = False
    login_refusal: LoginRefusal | None = None
    full_name: str = ""

    @property
    def samba_name(self) -> str:
        """Its name as Samba writes it, with "@" for a group."""
        return f"@{self.name}" if self.is_group else self.name

    @property
    def ids_differ(self) -> bool:
        return len(set(self.ids_by_node.values())) > 1

    @property
    def ids_text(self) -> str:
        if self.ids_differ:
            return ", ".join(f"{node}: {number}" for node, number in self.ids_by_node.items())
        return str(next(iter(self.ids_by_node.values()), ""))


def id_reservation(number: int) -> LocalGroup:
    """Return the empty group that keeps a UID or GID, which files may still have, from being given out again."""
    return LocalGroup(f"reserved-id-{number}", number)


def is_id_reservation(group: LocalGroup) -> bool:
    return group.name == id_reservation(group.gid).name


def is_deleted_user(node: ShareNode, user: LocalUser) -> bool:
    """Return whether the Unix user is what a deleted SMB user leaves: without a login, and with a private group."""
    group = node.group(user.name)
    has_private_group = group is not None and group.gid == user.gid
    is_regular = user.uid in NON_SYSTEM_ID_RANGE and not user.has_shell
    return is_regular and has_private_group and not node.samba_account(user.name)


def is_being_imported(node: ShareNode, user: LocalUser) -> bool:
    """Until an import has set the passwords, it lists its users as members of their private groups."""
    group = node.group(user.name)
    return group is not None and group.gid == user.gid and user.name in group.members and not user.has_shell


def account_inputs(state: ShareState) -> object:
    """Return what the accounts and their access depend on. It is cheap to compare while only the activity changes."""
    return [_ACCOUNT_FIELDS(node) for node in state.nodes], state.shares


def account_nodes(state: ShareState) -> list[ShareNode]:
    """Return the readable nodes that should have the same accounts."""
    return [node for node in state.clustered_nodes or state.samba_nodes if not node.error]


def smb_users(state: ShareState) -> list[ClusterAccount]:
    nodes = account_nodes(state)
    current = [node for node in nodes if node.has_current_accounts] or nodes
    accounts = {account.name: account for node in current for account in node.samba_accounts}
    memberships: dict[str, set[str]] = {}
    for group in {group for node in nodes for group in node.groups if group.members}:
        for member in group.members:
            memberships.setdefault(member, set()).add(group.name)
    users = []
    for name, account in sorted(accounts.items()):
        entries = {node.name: user for node in nodes if (user := node.user(name))}
        merged = ClusterAccount(
            name,
            ids_by_node={node: user.uid for node, user in entries.items()},
            memberships=tuple(sorted(memberships.get(name, ()))),
            # A user that no node has locally comes from a directory service.
            missing_on_nodes=tuple(node.name for node in nodes if entries and node.name not in entries),
            memberships_differ=len({user.gid for user in entries.values()}) > 1,
            is_disabled=account.is_disabled,
            login_refusal=account.login_refusal,
            full_name=account.full_name,
        )
        users.append(merged)
    return users


def smb_groups(state: ShareState) -> list[ClusterAccount]:
    """Return the regular groups, except the private groups of users."""
    nodes = account_nodes(state)
    user_names = {account.name for node in nodes for account in node.samba_accounts}
    names = {
        group.name
        for node in nodes
        for group in node.groups
        if group.gid in NON_SYSTEM_ID_RANGE and not node.user(group.name) and not is_id_reservation(group)
    }
    groups = []
    for name in sorted(names):
        entries = {node.name: group for node in nodes if (group := node.group(name))}
        member_sets = {frozenset(user_names.intersection(group.members)) for group in entries.values()}
        merged = ClusterAccount(
            name,
            ids_by_node={node: group.gid for node, group in entries.items()},
            is_group=True,
            memberships=tuple(sorted({member for members in member_sets for member in members})),
            missing_on_nodes=tuple(node.name for node in nodes if node.name not in entries),
            memberships_differ=len(member_sets) > 1,
        )
        groups.append(merged)
    return groups


def groups_in_use(state: ShareState) -> list[ClusterAccount]:
    index = ShareIndex(state)
    return [group for group in smb_groups(state) if group.memberships or index.shares_naming(group)]


class ShareIndex:
    """The shares by the entries of their user lists, for looking up many accounts."""

    def __init__(self, state: ShareState) -> None:
        self._shares: dict[tuple[str, bool], dict[str, None]] = {}
        for share in state.shares:
            for entry in parse_list(" ".join(map(share.parameter_value, USER_LISTS))):
                name = entry.lstrip(GROUP_PREFIXES)
                self._shares.setdefault((name.lower(), name != entry), {})[share.name] = None

    def shares_naming(self, account: ClusterAccount) -> list[str]:
        """Like Samba, ignore case."""
        return list(self._shares.get((account.name.lower(), account.is_group), ()))


def shares_referencing_account(state: ShareState, account: ClusterAccount) -> list[str]:
    """Return the shares whose access lists name the user or group."""
    return ShareIndex(state).shares_naming(account)


def is_limiting_group(state: ShareState, name: str) -> bool:
    """Return whether a share refuses the group's members, or lets them only read."""
    limits = (share.parameter_value(key) for share in state.shares for key in ("invalid users", "read list"))
    return any(entry.lstrip(GROUP_PREFIXES).lower() == name for value in limits for entry in parse_list(value))


class AccountState(StrEnum):
    ENABLED = "enabled"
    DISABLED = "disabled"
    ABSENT = "absent"

    def describe(self, name: str) -> str:
        texts = {
            AccountState.ENABLED: _("SMB user {name} is enabled"),
            AccountState.DISABLED: _("SMB user {name} is disabled"),
            AccountState.ABSENT: _("SMB user {name} does not exist"),
        }
        return texts[self].format(name=name)


def align_ids_advice() -> str:
    return _("Align the IDs with usermod or groupmod, and correct the owners of the affected files.")
