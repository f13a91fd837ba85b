"""Plan the import of a list of users. It only adds: existing users keep their passwords, names and other groups."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import starmap

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, as_stage, bullet_list, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.access.consequences import (
    access_consequences,
    login_consequences,
    membership_consequences,
)
from nasclustergui.subsystems.share.access.prediction import with_accounts, with_login
from nasclustergui.subsystems.share.config.accounts import (
    NON_SYSTEM_ID_RANGE,
    ClusterAccount,
    account_nodes,
    is_being_imported,
    is_id_reservation,
    is_limiting_group,
    shares_referencing_account,
)
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model.accounts import LocalGroup
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.account_steps import (
    end_import_step,
    ensure_accounts_steps,
    find_unix_user,
    full_names_steps,
    password_step,
)
from nasclustergui.subsystems.share.sessions.revocation import revoke_users
from nasclustergui.subsystems.share.users import effects, plans
from nasclustergui.subsystems.share.users.namesakes import find_former_name, release_names, with_renamed_users
from nasclustergui.subsystems.share.users.user_list import ListedUser, UserList
from nasclustergui.subsystems.share.users.validation import choose_id, validate_password


@dataclass(frozen=True)
class ImportRow:
    """What the import does with one row of the list."""

    user: ListedUser
    is_new: bool = False
    joined_groups: tuple[str, ...] = ()
    error: str = ""
    gets_full_name: bool = False
    has_deleted_namesake: bool = False

    @property
    def is_changed(self) -> bool:
        return self.is_new or bool(self.joined_groups) or self.gets_full_name


class _Import:
    """Applies the rows to a predicted state, so that each sees the names and IDs that the others take."""

    def __init__(self, state: ShareState, user_list: UserList, *, are_same_people: bool) -> None:
        users = user_list.users
        require_all_members(state)
        self.admin_node = require_admin_node(state)
        self.state = state
        self.steps: list[Step] = []
        self.consequences: list[Consequence] = []
        self.new_groups: list[str] = []
        self._renamed: set[str] = set()
        self.unfinished: dict[str, list[str]] = {}  # By node, the users that `is_being_imported` marks
        self._has_password_column = user_list.has_password_column
        self._are_same_people = are_same_people
        self._requested_ids = {user.uid for user in users if user.uid is not None}
        self._first_lines = {user.name: user.line for user in reversed(users)}
        self.rows = [self._apply(user) for user in users]

    def _apply(self, user: ListedUser) -> ImportRow:
        if user.error:
            return ImportRow(user, error=user.error)
        if (first_line := self._first_lines[user.name]) != user.line:
            return ImportRow(user, error=_("This user is already in line {line}.").format(line=first_line))
        account = self.admin_node.samba_account(user.name)
        is_new = account is None
        for node in account_nodes(self.state):
            if (present := node.user(user.name)) and not is_new and is_being_imported(node, present):
                self.unfinished.setdefault(node.name, []).append(user.name)
        try:
            if is_new:
                self._add_user(user)
            else:
                self._require_same_id(user)
            joined = tuple(group for group in user.groups if self._join(user.name, group))
        except InvalidInput as error:
            return ImportRow(user, error=error.message_with_hint)
        gets_full_name = bool(user.full_name) and not (account and account.full_name)
        return ImportRow(
            user,
            is_new=is_new,
            joined_groups=joined,
            gets_full_name=gets_full_name,
            has_deleted_namesake=user.name in self._renamed,
        )

    def _require_same_id(self, listed: ListedUser) -> None:
        user = self.admin_node.user(listed.name)
        if user and listed.uid not in (None, user.uid):
            raise plans.name_taken_error(listed.name)

    def _add_user(self, listed: ListedUser) -> None:
        if listed.password is None:
            hint = "" if self._has_password_column else _("The list has no column Password. Add one.")
            raise InvalidInput(_("A new user needs a password."), hint=hint)
        validate_password(listed.password)
        if not self._are_same_people:
            self._release_name(listed)
        nodes = account_nodes(self.state)
        user, group = plans.choose_unix_user(nodes, listed.name, listed.uid, avoided_ids=self._requested_ids)
        is_marked = group.name == user.name
        for node in nodes:
            self.steps += ensure_accounts_steps(node, [user], [group], is_imported=is_marked)
            present = node.user(user.name)
            if is_being_imported(node, present) if present else is_marked:
                self.unfinished.setdefault(node.name, []).append(user.name)
        self.consequences += plans.unix_user_consequences(self.state, user)
        self.state = with_login(with_accounts(self.state, [group], users=[user]), user.name)

    def _release_name(self, listed: ListedUser) -> None:
        nodes = account_nodes(self.state)
        if former_name := find_former_name(nodes, listed.name, listed.uid):
            self._renamed.add(listed.name)
            self.state = with_renamed_users(self.state, {listed.name: former_name})

    def _join(self, user: str, name: str) -> bool:
        """Add the user to the group, which is created if necessary. Return whether that changes anything."""
        nodes = account_nodes(self.state)
        group = next((group for node in nodes if (group := node.group(name))), None)
        if group is None:
            group = LocalGroup(name, choose_id(nodes, requested=None, avoided=self._requested_ids))
            self.new_groups.append(name)
        if group.gid not in NON_SYSTEM_ID_RANGE or is_id_reservation(group) or find_unix_user(nodes, name):
            raise InvalidInput(_("The group name {name} belongs to the system or to a user.").format(name=name))
        group = replace(group, members=(user,))
        steps = [step for node in nodes for step in ensure_accounts_steps(node, users=[], groups=[group])]
        self.steps += steps
        self.state = with_accounts(self.state, [group])
        return bool(steps)


def preview_import(state: ShareState, user_list: UserList, *, are_same_people: bool = False) -> list[ImportRow]:
    return _Import(state, user_list, are_same_people=are_same_people).rows


@rebuildable_from_fresh_state
def plan_import_users(state: ShareState, user_list: UserList, cluster: str, *, are_same_people: bool = False) -> Plan:
    """Plan the import. With `are_same_people`, new users get the Unix users of their names, such as deleted ones.

    Raises InvalidInput, whose details name every bad row, or AlreadyInEffect.
    """
    result = _Import(state, user_list, are_same_people=are_same_people)
    _reject_bad_rows(result.rows)
    changed = [row for row in result.rows if row.is_changed]
    if not changed:
        raise AlreadyInEffect(_("All these users and memberships already exist."))
    new_users = [row.user for row in changed if row.is_new]
    existing = [row for row in changed if row.joined_groups and not row.is_new]
    limited = [row.user.name for row in existing if any(is_limiting_group(state, name) for name in row.joined_groups)]
    revocation = revoke_users(state, limited, keep_sessions=False)
    title = ngettext("Import {n} user", "Import {n} users", len(changed)).format(n=len(changed))
    passwords = (password_step(result.admin_node.name, user.name, user.password) for user in new_users if user.password)
    release = release_names(state, {} if are_same_people else {user.name: user.uid for user in new_users})
    completion = in_parallel(title, starmap(end_import_step, result.unfinished.items()))
    steps = (
        *release.steps,
        *as_stage(_("Create the accounts and memberships on all nodes"), in_parallel(title, result.steps)),
        *revocation.steps,
        *as_stage(_("Set the passwords"), (*passwords, *completion)),
        *full_names_steps(
            result.admin_node, {row.user.name: row.user.full_name for row in changed if row.gets_full_name}
        ),
    )
    consequences = (
        *_list_consequences(user_list, result),
        *release.consequences,
        *result.consequences,
        *revocation.consequences,
        *plans.remaining_sessions(state, [row.user.name for row in existing if row.user.name not in limited]),
        *_gain_consequences(release.state, result.state, [user.name for user in new_users]),
        *_group_consequences(result),
    )
    undo = _("Delete the new users and groups, and remove the new memberships.")
    effect = effects.import_effect(len(new_users), len(existing)) if new_users or existing else effects.naming_effect()
    return replace(
        plans.account_plan(title, cluster, steps, dict.fromkeys(consequences), effect=effect, undo=undo),
        rollback_on_failure=False,  # It would take the Unix users from the SMB accounts that are complete.
        cancel_effect_text=_("What has been created stays. Import the file again for the rest."),
    )


def _reject_bad_rows(rows: Sequence[ImportRow]) -> None:
    if bad := [row for row in rows if row.error]:
        text = ngettext(
            "Nothing is imported, because line {lines} is invalid.",
            "Nothing is imported, because lines {lines} are invalid.",
            len(bad),
        )
        details = "\n".join(_("Line {line}: {reason}").format(line=row.user.line, reason=row.error) for row in bad)
        raise InvalidInput(text.format(lines=summarize_names(str(row.user.line) for row in bad)), details=details)


def _list_consequences(user_list: UserList, result: _Import) -> Iterator[Consequence]:
    if user_list.has_guessed_passwords:
        text = _("If the file has another encoding, those with special characters will not work. Save it as UTF-8.")
        yield Consequence(Severity.WARN, _("The passwords are read as Windows-1252"), text)
    if user_list.has_formed_logins:
        text = _("To choose them yourself, add a column User.")
        yield Consequence(Severity.WARN, _("The user names are formed from the first and last names"), text)
    if user_list.ignored_columns:
        yield Consequence(Severity.WARN, _("Ignored columns"), printable(", ".join(user_list.ignored_columns)))
    if created := [row.user.name for row in result.rows if row.is_new]:
        yield Consequence(Severity.INFO, _("New users"), ", ".join(created))
    if named := [
        f"{row.user.name}: {row.user.full_name}" for row in result.rows if row.gets_full_name and not row.is_new
    ]:
        yield Consequence(Severity.INFO, _("Existing users get a full name"), bullet_list(named))
    if kept := [row.user.name for row in result.rows if row.user.password and not row.is_new]:
        yield Consequence(Severity.INFO, _("Existing users keep their passwords"), ", ".join(kept))


def _group_consequences(result: _Import) -> Iterator[Consequence]:
    members: dict[str, list[str]] = {}
    for row in result.rows:
        for group in row.joined_groups:
            members.setdefault(group, []).append(row.user.name)
    if created := [f"@{group}: {', '.join(members.pop(group))}" for group in result.new_groups]:
        yield Consequence(Severity.INFO, _("New groups"), bullet_list(created))
    for group, users in members.items():
        yield from membership_consequences(users, [group])


def _gain_consequences(before: ShareState, after: ShareState, new_users: Sequence[str]) -> Iterator[Consequence]:
    if not new_users:
        yield from access_consequences(before, after)
        return
    yield from login_consequences(before, after, summarize_names(new_users))
    for name in new_users:  # In a domain, a share's entry of this name may mean the local user or the domain's.
        if after.domain and shares_referencing_account(after, ClusterAccount(name, ids_by_node={})):
            yield from login_consequences(before, after, name)
