"""The steps that change Unix accounts and Samba's password database."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.checks import AccountHasState, AccountsHaveFullNames
from nasclustergui.subsystems.share.config.accounts import (
    NON_SYSTEM_ID_RANGE,
    AccountState,
    account_nodes,
    align_ids_advice,
    groups_in_use,
    id_reservation,
    is_deleted_user,
    is_id_reservation,
    smb_groups,
    smb_users,
)
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT

# printf is built into the shell, so the password is never the argument of a process.
_SET_PASSWORD = """IFS= read -r line
printf '%s\\n' "$line" "$line" | smbpasswd -s -a -- "$1"
"""
_SET_FULL_NAMES = 'while [ $# -gt 0 ]; do pdbedit --user="$1" --fullname="$2" >/dev/null || exit; shift 2; done'
_REMOVE_GROUP = '! getent group -- "$1" || groupdel -- "$1"'  # userdel may have removed it already.
_END_IMPORT = 'for user; do gpasswd --delete "$user" -- "$user" >/dev/null || exit; done'
_GROUP_ID = 'getent group -- "$1" | cut -d: -f3'
_MEMBERSHIP_COUNT = 'getent group -- "$1" | cut -d: -f4 | tr , "\\n" | grep -Fx -- "$2" | wc -l'


def account_postcondition(expected: AccountState, node: str, name: str) -> Postcondition:
    return AccountHasState(node, name, expected).as_postcondition(expected.describe(name))


def account_state_step(node: str, name: str, wanted: AccountState) -> Step:
    enable = Command(("smbpasswd", "-e", "--", name))
    disable = Command(("smbpasswd", "-d", "--", name))
    if wanted is AccountState.DISABLED:
        step = Step(_("Disable SMB user {name}").format(name=name), node, disable, DRIVER, undo_command=enable)
        previous = AccountState.ENABLED
    else:
        step = Step(_("Enable SMB user {name}").format(name=name), node, enable, DRIVER, undo_command=disable)
        previous = AccountState.DISABLED
    return step.with_postconditions(
        account_postcondition(wanted, node, name), after_undo=[account_postcondition(previous, node, name)]
    )


def password_step(node: str, name: str, password: Secret) -> Step:
    title = _("Set the SMB password of {name}").format(name=name)
    command = shell(_SET_PASSWORD, name, secret=password, timeout=90.0)
    step = Step(title, node, command, DRIVER, unverified_reason=_("The password is not tested with a login."))
    return step.with_postconditions(account_postcondition(AccountState.ENABLED, node, name))


def full_names_steps(node: ShareNode, full_names: Mapping[str, str]) -> list[Step]:
    """Return one step that stores the users' full names in Samba's database, or none if there are no names."""
    if not full_names:
        return []

    def command(names: Mapping[str, str]) -> Command:
        return shell(_SET_FULL_NAMES, *chain.from_iterable(names.items()), timeout=60.0 + len(names))

    before = {name: account.full_name if (account := node.samba_account(name)) else "" for name in full_names}
    step = Step(_("Store the full names"), node.name, command(full_names), DRIVER, undo_command=command(before))
    are_stored = AccountsHaveFullNames(dict(full_names)).as_postcondition(_("The users have their full names"))
    return [step.with_postconditions(are_stored)]


def _add_group_step(node: str, group: LocalGroup) -> Step:
    title = _("Create group {name}").format(name=group.name)
    text = _("{name} has the ID {id}").format(name=f"@{group.name}", id=group.gid)
    command = Command(("groupadd", "--gid", str(group.gid), "--", group.name))
    step = Step(title, node, command, DRIVER, undo_command=shell(_REMOVE_GROUP, group.name))
    return step.with_postconditions(
        command_succeeds(text, shell(_GROUP_ID, group.name), expected_output=str(group.gid))
    )


def delete_group_step(node: str, name: str) -> Step:
    is_gone = command_succeeds(
        _("Group {name} does not exist").format(name=name), shell(_GROUP_ID, name), expected_output=""
    )
    title = _("Delete group {name}").format(name=name)
    return Step(title, node, Command(("groupdel", "--", name)), DRIVER).with_postconditions(is_gone)


def reserve_id_step(node: str, number: int) -> Step:
    return replace(_add_group_step(node, id_reservation(number)), title=_("Reserve the ID {id}").format(id=number))


def reserve_ids_steps(nodes: Iterable[ShareNode], ids: Iterable[int]) -> tuple[Step, ...]:
    """Return the steps that keep new users and groups from getting these IDs, unless they ask for one."""
    wanted = {number for number in ids if number in NON_SYSTEM_ID_RANGE}
    steps = (step for node in nodes for step in _reservation_steps(node, wanted))
    return in_parallel(_("Reserve the IDs that files still use"), steps)


def _reservation_steps(node: ShareNode, ids: set[int]) -> Iterator[Step]:
    free = ids - {user.uid for user in node.users} - {group.gid for group in node.groups}
    return (reserve_id_step(node.name, number) for number in sorted(free))


def _release_id_step(node: str, number: int) -> Step:
    step = delete_group_step(node, id_reservation(number).name)
    return replace(step, undo_command=reserve_id_step(node, number).command)


def _add_user_step(node: str, user: LocalUser, *, is_imported: bool) -> Step:
    title = _("Create Unix user {name} without a login").format(name=user.name)
    no_login = ("--no-create-home", "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin")
    groups = ("--gid", str(user.gid), *(("--groups", user.name) if is_imported else ()))
    command = Command(("useradd", "--uid", str(user.uid), *groups, *no_login, "--", user.name))
    text = _("{name} has the ID {id}").format(name=user.name, id=user.uid)
    step = Step(title, node, command, DRIVER, undo_command=Command(("userdel", "--", user.name)))
    return step.with_postconditions(
        command_succeeds(text, Command(("id", "-u", "--", user.name)), expected_output=str(user.uid))
    )


def end_import_step(node: str, names: Sequence[str]) -> Step:
    """Return the step that removes the mark of `is_being_imported`."""
    command = shell(_END_IMPORT, *names, timeout=60.0 + len(names))
    reason = _("gpasswd fails if it cannot change a group.")
    return Step(_("Mark the new users as complete"), node, command, DRIVER, unverified_reason=reason)


def rename_user_steps(node: ShareNode, name: str, new_name: str) -> Iterator[Step]:
    """Yield the steps that rename a Unix user and its private group. Both keep their ID."""
    names = {"name": name, "new_name": new_name}
    if user := node.user(name):
        title = _("Rename Unix user {name} to {new_name}").format(**names)
        rename = Command(("usermod", "--login", new_name, "--", name))
        undo = Command(("usermod", "--login", name, "--", new_name))
        text = _("{name} has the ID {id}").format(name=new_name, id=user.uid)
        has_id = command_succeeds(text, Command(("id", "-u", "--", new_name)), expected_output=str(user.uid))
        yield Step(title, node.name, rename, DRIVER, undo_command=undo).with_postconditions(has_id)
    if group := node.group(name):
        title = _("Rename group {name} to {new_name}").format(**names)
        rename = Command(("groupmod", "--new-name", new_name, "--", name))
        undo = Command(("groupmod", "--new-name", name, "--", new_name))
        text = _("{name} has the ID {id}").format(name=f"@{new_name}", id=group.gid)
        has_id = command_succeeds(text, shell(_GROUP_ID, new_name), expected_output=str(group.gid))
        yield Step(title, node.name, rename, DRIVER, undo_command=undo).with_postconditions(has_id)


def membership_step(node: str, group: str, user: str, *, is_member: bool) -> Step:
    add = Command(("gpasswd", "--add", user, "--", group))
    remove = Command(("gpasswd", "--delete", user, "--", group))
    names = {"user": user, "group": group}
    if is_member:
        step = Step(_("Add {user} to group {group}").format(**names), node, add, DRIVER, undo_command=remove)
        text = _("{user} is a member of {group}")
    else:
        step = Step(_("Remove {user} from group {group}").format(**names), node, remove, DRIVER, undo_command=add)
        text = _("{user} is not a member of {group}")
    count = shell(_MEMBERSHIP_COUNT, group, user)
    return step.with_postconditions(
        command_succeeds(text.format(**names), count, expected_output="1" if is_member else "0")
    )


def ensure_accounts_steps(
    node: ShareNode, users: Iterable[LocalUser], groups: Sequence[LocalGroup], *, is_imported: bool = False
) -> Iterator[Step]:
    """Yield the steps that create what the node lacks. Raises InvalidInput if a name or ID is used otherwise there."""
    group_ids = {group.name: group.gid for group in node.groups}
    user_ids = {user.name: user.uid for user in node.users}
    for group in {group.name: group for group in groups}.values():
        reservation = id_reservation(group.gid).name
        if reservation in group_ids and reservation != group.name:
            del group_ids[reservation]
            yield _release_id_step(node.name, group.gid)
        if _is_missing(node.name, group.name, group.gid, existing=group_ids):
            yield _add_group_step(node.name, group)
    for user in users:
        if _is_missing(node.name, user.name, user.uid, existing=user_ids):
            yield _add_user_step(node.name, user, is_imported=is_imported)
    for group in groups:
        present = node.group(group.name)
        for member in group.members:
            if present is None or member not in present.members:
                yield membership_step(node.name, group.name, member, is_member=True)


def _is_missing(node: str, name: str, number: int, *, existing: dict[str, int]) -> bool:
    if existing.get(name) == number:
        return False
    for other, other_number in existing.items():
        if other == name or other_number == number:
            text = _("{name} needs the ID {id}, but on {node}, {other} has the ID {other_id}.")
            message = text.format(name=name, id=number, node=node, other=other, other_id=other_number)
            raise InvalidInput(message, hint=align_ids_advice())
    return True


def find_unix_user(nodes: Iterable[ShareNode], name: str) -> tuple[LocalUser, LocalGroup] | None:
    """Return a user and its primary group, from the first node that has the user."""
    for node in nodes:
        if user := node.user(name):
            group_name = next((group.name for group in node.groups if group.gid == user.gid), name)
            return user, LocalGroup(group_name, user.gid)
    return None


def copy_accounts_steps(state: ShareState, node: ShareNode, *, with_unused: bool = False) -> tuple[Step, ...]:
    """Return the steps that give a node the SMB users and groups that it lacks, with their IDs and memberships.

    Deleted users are included, so that their IDs and names stay known after every node has been replaced.
    `with_unused` adds the other regular groups that all nodes share, and the users that shares act as.
    """
    nodes = account_nodes(state)
    names = [*(user.name for user in smb_users(state)), PROBE_ACCOUNT]
    wanted_groups = groups_in_use(state)
    if with_unused:
        acting = (share.parameter_value(key) for share in state.shares for key in ("force user", "guest account"))
        names += (name for name in acting if not node.user(name))
        taken_ids = {group.gid for group in node.groups}
        wanted_groups += [
            group
            for group in smb_groups(state)
            if not (group in wanted_groups or group.missing_on_nodes or group.ids_differ or node.group(group.name))
            and taken_ids.isdisjoint(group.ids_by_node.values())
        ]
    entries = [entry for name in dict.fromkeys(names) if (entry := find_unix_user(nodes, name))]
    entries += _missing_deleted_users(nodes, node, other_names=names)
    groups = [group for _user, group in entries]
    for group in wanted_groups:
        # If the node has both the group and the user, the membership may have been revoked on purpose.
        members = tuple(name for name in group.memberships if not (node.group(group.name) and node.user(name)))
        groups.append(LocalGroup(group.name, next(iter(group.ids_by_node.values())), members))
    reserved = {group.gid for other in nodes for group in other.groups if is_id_reservation(group)}
    return (
        *ensure_accounts_steps(node, [user for user, _group in entries], groups),
        *_reservation_steps(node, reserved - {group.gid for group in groups}),
    )


def _missing_deleted_users(
    sources: Sequence[ShareNode], node: ShareNode, *, other_names: Collection[str]
) -> Iterator[tuple[LocalUser, LocalGroup]]:
    """Leave out those whose name or ID is used otherwise on any node, such as a node's own service account."""
    deleted = {user for source in sources for user in source.users if is_deleted_user(source, user)}
    users = {user for other in (*sources, node) for user in other.users}
    groups = {(group.name, group.gid) for other in (*sources, node) for group in other.groups}
    for user in sorted(deleted, key=lambda user: user.uid):
        if user.name in other_names or node.user(user.name):
            continue
        has_rival_user = any((other.name == user.name or other.uid == user.uid) and other != user for other in users)
        has_rival_group = any((name == user.name) != (gid == user.gid) for name, gid in groups)
        if not (has_rival_user or has_rival_group):
            yield user, LocalGroup(user.name, user.gid)
