"""Plan changes to SMB users and groups."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Risk, Step, as_stage, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.access.bins import membership_bin_steps
from nasclustergui.subsystems.share.access.consequences import (
    access_consequences,
    login_consequences,
    membership_consequences,
)
from nasclustergui.subsystems.share.access.prediction import with_accounts, with_login, without_login
from nasclustergui.subsystems.share.config.accounts import (
    NON_SYSTEM_ID_RANGE,
    AccountState,
    ClusterAccount,
    account_nodes,
    id_reservation,
    is_limiting_group,
    shares_referencing_account,
    smb_groups,
    smb_users,
)
from nasclustergui.subsystems.share.config.affected import endpoints_admitting_others
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.account_steps import (
    account_postcondition,
    account_state_step,
    copy_accounts_steps,
    delete_group_step,
    ensure_accounts_steps,
    find_unix_user,
    full_names_steps,
    membership_step,
    password_step,
    reserve_id_step,
)
from nasclustergui.subsystems.share.sessions.revocation import kept_session_consequences, revoke_users
from nasclustergui.subsystems.share.users import effects
from nasclustergui.subsystems.share.users.files import file_consequences, transfer_steps
from nasclustergui.subsystems.share.users.namesakes import release_names
from nasclustergui.subsystems.share.users.validation import (
    choose_id,
    parse_full_name,
    validate_account_name,
    validate_password,
)


def require_account(accounts: Iterable[ClusterAccount], name: str) -> ClusterAccount:
    for account in accounts:
        if account.name == name:
            return account
    raise NotFound(_("There is no SMB user or group named “{name}”.").format(name=name))


def choose_unix_user(
    nodes: Sequence[ShareNode], name: str, uid: int | None, *, avoided_ids: Collection[int] = ()
) -> tuple[LocalUser, LocalGroup]:
    """Return the Unix user and the primary group for a new SMB user. Raises InvalidInput."""
    existing = find_unix_user(nodes, name)
    new_id = choose_id(nodes, uid, avoided=avoided_ids)
    user, primary_group = existing or (LocalUser(name, uid=new_id, gid=new_id), LocalGroup(name, new_id))
    has_group_name = existing is None and any(node.group(name) for node in nodes)
    if user.uid not in NON_SYSTEM_ID_RANGE or uid not in (None, user.uid) or has_group_name:
        raise name_taken_error(name)
    return user, primary_group


@rebuildable_from_fresh_state
def plan_add_user(
    state: ShareState,
    name: str,
    password: Secret,
    cluster: str,
    *,
    groups: tuple[str, ...] = (),
    uid: int | None = None,
    full_name: str = "",
    is_same_person: bool = False,
) -> Plan:
    """Plan a new SMB user. Only with `is_same_person`, or its `uid`, is a Unix user of that name reused."""
    admin_node = require_admin_node(state)
    validate_account_name(name)
    validate_password(password)
    is_newcomer = not (is_same_person or admin_node.samba_account(name))
    release = release_names(state, {name: uid} if is_newcomer else {})
    state = release.state
    nodes = require_all_members(state)
    user, primary_group = choose_unix_user(nodes, name, uid)
    joined = [_with_members(require_account(smb_groups(state), group), [name]) for group in dict.fromkeys(groups)]
    steps = [step for node in nodes for step in ensure_accounts_steps(node, [user], [primary_group, *joined])]
    if admin_node.samba_account(name):
        raise name_taken_error(name) if steps else _already_exists(name)
    after = with_login(with_accounts(state, [primary_group, *joined], users=[user]), name)
    consequences = [
        *release.consequences,
        *unix_user_consequences(state, user),
        *login_consequences(state, after, name),
        *membership_consequences([name], groups),
    ]
    title = _("Add SMB user {name}").format(name=name)
    creation = as_stage(_("Create the account on all nodes"), in_parallel(title, steps))
    naming = full_names_steps(admin_node, {name: full_name}) if (full_name := parse_full_name(full_name)) else []
    all_steps = (*release.steps, *creation, password_step(admin_node.name, name, password), *naming)
    effect = effects.new_user_effect(name, groups)
    plan = account_plan(title, cluster, all_steps, consequences, effect=effect, undo=_("Delete the user."))
    return replace(plan, affected_endpoints=endpoints_admitting_others(state, after))


@rebuildable_from_fresh_state
def plan_edit_user(
    state: ShareState,
    name: str,
    cluster: str,
    *,
    join: tuple[str, ...] = (),
    leave: tuple[str, ...] = (),
    is_enabled: bool | None = None,
    full_name: str | None = None,
    keep_sessions: bool = False,
) -> Plan:
    """Plan to change a user's groups, full name, and whether the user can log in."""
    user = _require_user(state, name)
    groups = {group: require_account(smb_groups(state), group) for group in (*join, *leave)}
    joined = [_with_members(group, [name]) for group in groups.values() if group.name not in leave]
    left = [_with_members(group, ()) for group in groups.values() if group.name in leave and name in group.memberships]
    title = _("Edit SMB user {name}").format(name=name)
    nodes = require_all_members(state) if groups else ()
    steps = list(in_parallel(title, (step for node in nodes for step in _regroup_steps(node, name, joined, leave))))
    after = with_accounts(with_accounts(state, joined), left, removed=[name])
    gains = access_consequences(state, after)
    undo_gains = access_consequences(after, state)
    disables = is_enabled is False and not user.is_disabled
    login_effect = ""
    if disables:
        login_effect = effects.disabling_effect(name, keep_sessions=keep_sessions)
        undo_gains = login_consequences(without_login(after, name), state, name)
        steps.insert(0, account_state_step(require_admin_node(state).name, name, AccountState.DISABLED))
    elif is_enabled and user.is_disabled:
        steps.append(account_state_step(require_admin_node(state).name, name, AccountState.ENABLED))
        login_effect = effects.enabling_effect(name)
        gains = login_consequences(state, with_login(after, name), name)
    if full_name is not None and (full_name := parse_full_name(full_name)) != user.full_name:
        steps += full_names_steps(require_admin_node(state), {name: full_name})
    if not steps:
        raise AlreadyInEffect(_("The user already has these settings."))
    new_groups = [group.name for group in joined if group.name not in user.memberships]
    loses_access = disables or bool(left) or any(is_limiting_group(state, group) for group in new_groups)
    affected = [name] if groups or is_enabled is not None else []
    revocation = revoke_users(state, affected, keep_sessions=keep_sessions or not loses_access)
    consequences = [*revocation.consequences, *gains, *membership_consequences([name], new_groups)]
    left_groups = [group.name for group in left]
    effect = join_sentences(login_effect, effects.regrouping_effect([name], joined=new_groups, left=left_groups))
    bin_steps = membership_bin_steps(state, losing=[name] if left else [], gaining=[name] if new_groups else [])
    plan = account_plan(
        title,
        cluster,
        [*steps, *revocation.steps, *bin_steps],
        consequences,
        effect=effect or (effects.repair_effect() if groups else effects.naming_effect()),
        undo=_("Undo it in the audit log."),
    )
    rejoined = membership_consequences([name], left_groups)
    return replace(plan, rollback_on_failure=not disables, undo_gains=(*undo_gains, *rejoined))


def _regroup_steps(node: ShareNode, user: str, joined: Sequence[LocalGroup], left: Sequence[str]) -> Iterator[Step]:
    yield from ensure_accounts_steps(node, users=[], groups=joined)
    for group in node.groups:
        if group.name in left and user in group.members:
            yield membership_step(node.name, group.name, user, is_member=False)


@rebuildable_from_fresh_state
def plan_change_password(state: ShareState, name: str, password: Secret, cluster: str) -> Plan:
    node = require_admin_node(state)
    user = require_account(smb_users(state), name)
    validate_password(password)
    consequences = list(remaining_sessions(state, [name]))
    admits_user = bool(user.is_disabled or user.login_refusal)
    if admits_user:
        consequences += login_consequences(state, with_login(state, name), name)
    if user.is_disabled:
        consequences.append(Consequence(Severity.WARN, _("A new password also enables the user")))
    step = password_step(node.name, name, password)
    undo = _("Set the previous password again.")
    plan = account_plan(step.title, cluster, [step], consequences, effect=effects.password_effect(name), undo=undo)
    # No probe and no rule knows a password, only who can log in.
    return replace(plan, checks_side_effects=admits_user, has_closing_steps=admits_user)


@rebuildable_from_fresh_state
def plan_set_user_state(
    state: ShareState, name: str, wanted: AccountState, cluster: str, *, keep_sessions: bool = False
) -> Plan:
    """Plan to enable or disable a user."""
    current = AccountState.DISABLED if _require_user(state, name).is_disabled else AccountState.ENABLED
    if current is wanted:
        raise AlreadyInEffect(f"{wanted.describe(name)}.")
    step = account_state_step(require_admin_node(state).name, name, wanted)
    undo = _("Undo it in the audit log.")
    if wanted is AccountState.ENABLED:
        gains = login_consequences(state, with_login(state, name), name)
        return account_plan(step.title, cluster, [step], gains, effect=effects.enabling_effect(name), undo=undo)
    revocation = revoke_users(state, [name], keep_sessions=keep_sessions)
    effect = effects.disabling_effect(name, keep_sessions=keep_sessions)
    plan = account_plan(
        step.title, cluster, [step, *revocation.steps], revocation.consequences, effect=effect, undo=undo
    )
    return replace(
        plan,
        rollback_on_failure=False,  # A session that stays open is no reason to allow new ones.
        undo_gains=tuple(login_consequences(without_login(state, name), state, name)),
        affected_endpoints=endpoints_admitting_others(state, without_login(state, name)),
    )


@rebuildable_from_fresh_state
def plan_delete_user(state: ShareState, name: str, cluster: str, *, new_owner: str = "") -> Plan:
    """The account is disabled first and deleted last, so that a plan that has failed can be run again."""
    node = require_admin_node(state).name
    user = _require_user(state, name)
    if new_owner and _require_user(state, new_owner) == user:
        raise InvalidInput(_("Choose another user as the new owner."), field="new_owner")
    title = _("Delete SMB user {name}").format(name=name)
    revocation = revoke_users(state, [name], keep_sessions=False)
    deletion = Step(title, node, Command(("smbpasswd", "-x", "--", name)), DRIVER, risk=Risk.CAUTION)
    memberships = (
        membership_step(member.name, group.name, name, is_member=False)
        for member in account_nodes(state)
        for group in member.groups
        if name in group.members and group.gid in NON_SYSTEM_ID_RANGE
    )
    # smbpasswd cannot disable an account that has lost its Unix user.
    can_disable = not user.is_disabled and node in user.ids_by_node
    steps = (
        *([account_state_step(node, name, AccountState.DISABLED)] if can_disable else ()),
        *revocation.steps,
        *in_parallel(title, memberships),
        *(transfer_steps(state, name, new_owner) if new_owner else ()),
        deletion.with_postconditions(account_postcondition(AccountState.ABSENT, node, name)),
    )
    consequences = [*revocation.consequences, *file_consequences(state, name, new_owner)]
    if shares := shares_referencing_account(state, user):
        consequences.append(Consequence(Severity.INFO, _still_named_text(user, shares)))
    if user.memberships and (offline := [member.name for member in state.clustered_nodes if member.error]):
        warning = _("The memberships remain on {nodes}").format(nodes=summarize_names(offline))
        consequences.append(
            Consequence(Severity.WARN, warning, _("Remove them later with “share group set --remove”."))
        )
    undo = _("Add the user again as the same person, with a new password and the same groups.")
    if new_owner:
        undo = _(
            "The transfer of the files cannot be undone: they stay with {owner}, even if you add {name} again. "
            "Only a snapshot or backup has their earlier owner."
        ).format(owner=new_owner, name=name)
    plan = account_plan(title, cluster, steps, consequences, effect=effects.deletion_effect(name, new_owner), undo=undo)
    return replace(plan, confirmation_name=name, rollback_on_failure=False)


@rebuildable_from_fresh_state
def plan_sync_accounts(state: ShareState, cluster: str) -> Plan:
    require_admin_node(state)
    steps = [step for node in account_nodes(state) for step in copy_accounts_steps(state, node)]
    if not steps:
        raise AlreadyInEffect(_("No reachable node lacks a user or group."))
    title = _("Create missing users and groups")
    undo = _("Undo it in the audit log.")
    return account_plan(title, cluster, in_parallel(title, steps), effect=effects.repair_effect(), undo=undo)


@rebuildable_from_fresh_state
def plan_add_group(
    state: ShareState, name: str, members: tuple[str, ...], cluster: str, *, gid: int | None = None
) -> Plan:
    nodes = require_all_members(state)
    validate_account_name(name)
    _require_users(state, members)
    existing = [node.group(name) for node in nodes]
    if all(group and set(group.members) == set(members) and gid in (None, group.gid) for group in existing):
        raise _already_exists(name)
    if any(existing) or find_unix_user(nodes, name):
        raise name_taken_error(name)
    new_group = LocalGroup(name, choose_id(nodes, gid), tuple(dict.fromkeys(members)))
    steps = [step for node in nodes for step in ensure_accounts_steps(node, users=[], groups=[new_group])]
    title = _("Create group {name}").format(name=name)
    consequences = [
        *_reused_id_consequences(state, f"@{name}", new_group.gid),
        *access_consequences(state, with_accounts(state, [new_group])),
    ]
    effect = effects.new_group_effect(name, new_group.members)
    return account_plan(
        title, cluster, in_parallel(title, steps), consequences, effect=effect, undo=_("Delete the group.")
    )


@rebuildable_from_fresh_state
def plan_edit_group(
    state: ShareState,
    name: str,
    cluster: str,
    *,
    add: tuple[str, ...] = (),
    remove: tuple[str, ...] = (),
    keep_sessions: bool = False,
) -> Plan:
    nodes = require_all_members(state)
    group = _with_members(require_account(smb_groups(state), name), (user for user in add if user not in remove))
    members = {member for node in nodes if (present := node.group(name)) for member in present.members}
    _require_users(state, (*add, *(user for user in remove if user not in members)))
    steps: list[Step] = []
    for node in nodes:
        steps += ensure_accounts_steps(node, users=[], groups=[group])
        if present := node.group(name):
            steps += (
                membership_step(node.name, name, user, is_member=False) for user in present.members if user in remove
            )
    if not steps:
        raise AlreadyInEffect(_("The group already has these members."))
    title = _("Change the members of {name}").format(name=name)
    joining = [user for user in group.members if user not in members]
    leaving = [user for user in remove if user in members]
    after = with_accounts(state, [group], removed=remove)
    losing = [*leaving, *(joining if is_limiting_group(state, name) else ())]
    revocation = revoke_users(state, losing, keep_sessions=keep_sessions)
    consequences = [
        *revocation.consequences,
        *remaining_sessions(state, [user for user in joining if user not in losing]),
        *access_consequences(state, after),
        *membership_consequences(joining, [name]),
    ]
    bin_steps = membership_bin_steps(state, losing=losing, gaining=joining)
    all_steps = (*in_parallel(title, steps), *revocation.steps, *bin_steps)
    effect = join_sentences(
        effects.regrouping_effect(joining, joined=[name]), effects.regrouping_effect(leaving, left=[name])
    )
    undo = _("Undo it in the audit log.")
    plan = account_plan(title, cluster, all_steps, consequences, effect=effect or effects.repair_effect(), undo=undo)
    return replace(plan, undo_gains=(*access_consequences(after, state), *membership_consequences(leaving, [name])))


@rebuildable_from_fresh_state
def plan_delete_group(state: ShareState, name: str, cluster: str) -> Plan:
    nodes = require_all_members(state)
    group = require_account(smb_groups(state), name)
    if shares := shares_referencing_account(state, group):
        raise InvalidInput(f"{_still_named_text(group, shares)}.", hint=_("Remove the group from these shares first."))
    if users := [user.name for node in nodes for user in node.users if user.gid == group.ids_by_node.get(node.name)]:
        raise InvalidInput(_("This group is the primary group of {users}.").format(users=summarize_names(users)))
    steps = []
    for node, number in group.ids_by_node.items():
        steps += [replace(delete_group_step(node, name), risk=Risk.CAUTION), reserve_id_step(node, number)]
    revocation = revoke_users(state, group.memberships, keep_sessions=False)
    after = with_accounts(state, [_with_members(group, ())], removed=group.memberships)
    title = _("Files keep the group ID {id}, which stays reserved").format(id=group.ids_text)
    consequences = [*revocation.consequences, *access_consequences(state, after), Consequence(Severity.INFO, title)]
    undo = _("Create the group again with the same ID.")
    effect = effects.group_deletion_effect(name, group.memberships)
    steps += (*revocation.steps, *membership_bin_steps(state, losing=group.memberships))
    plan = account_plan(steps[0].title, cluster, steps, consequences, effect=effect, undo=undo)
    return replace(plan, confirmation_name=name)


def account_plan(
    title: str, cluster: str, steps: Sequence[Step], consequences: Iterable[Consequence] = (), *, effect: str, undo: str
) -> Plan:
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        locked_resources=("share/users",),
        icon="users",
        effect=effect,
        rollback_on_failure=steps[0].undo_command is not None,
    )


def _require_user(state: ShareState, name: str) -> ClusterAccount:
    require_admin_node(state)  # Without one, a missing user may only be unreadable.
    return require_account(smb_users(state), name)


def _require_users(state: ShareState, names: Iterable[str]) -> None:
    users = smb_users(state)
    for name in names:
        require_account(users, name)


def _with_members(group: ClusterAccount, members: Iterable[str]) -> LocalGroup:
    return LocalGroup(group.name, next(iter(group.ids_by_node.values())), tuple(dict.fromkeys(members)))


def name_taken_error(name: str) -> NameTaken:
    return NameTaken(
        _("The nodes already have a different user or group named {name}.").format(name=name), field="name"
    )


def _already_exists(name: str) -> AlreadyInEffect:
    return AlreadyInEffect(_("{name} already exists.").format(name=name), field="name")


def _still_named_text(account: ClusterAccount, shares: Sequence[str]) -> str:
    return _("These shares still refer to {name}: {shares}").format(
        name=account.samba_name, shares=summarize_names(shares)
    )


def remaining_sessions(state: ShareState, users: Sequence[str]) -> tuple[Consequence, ...]:
    return kept_session_consequences([session for session in state.sessions if session.user in users])


def unix_user_consequences(state: ShareState, user: LocalUser) -> Iterator[Consequence]:
    """Say what a new SMB user inherits with its name or ID."""
    if find_unix_user(account_nodes(state), user.name):
        yield _inheritance_consequence(state, user.name)
    else:
        yield from _reused_id_consequences(state, user.name, user.uid)


def _inheritance_consequence(state: ShareState, name: str) -> Consequence:
    sentences = [_("The SMB user gets the Unix user's files and groups. The Unix password does not change.")]
    if groups := sorted({group.name for node in state.nodes for group in node.groups if name in group.members}):
        sentences.append(_("Groups: {names}").format(names=", ".join(groups)))
    if homes := [f"{share.name}/{name}" for share in state.shares if share.has_user_directories]:
        sentences.append(_("Private directories, if they exist: {paths}").format(paths=", ".join(homes)))
    text = join_sentences(*sentences)
    title = _("The Unix user {name} already exists").format(name=name)
    return Consequence(Severity.WARN, title, text, access_effect=AccessEffect.WIDENS)


def _reused_id_consequences(state: ShareState, name: str, number: int) -> Iterator[Consequence]:
    if any(node.group(id_reservation(number).name) for node in state.nodes):
        title = _("{name} gets the files and rights of the former ID {id}").format(name=name, id=number)
        yield Consequence(Severity.WARN, title, access_effect=AccessEffect.WIDENS)
