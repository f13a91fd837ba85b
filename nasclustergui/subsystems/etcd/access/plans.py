"""Plans that change etcd's users, roles and authentication.

They raise InvalidInput for a change that would cause a lockout.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.subsystems.etcd.access import commands, model
from nasclustergui.subsystems.etcd.access.checks import NoLockout, ReadyForAuth
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState, EtcdRole, EtcdUser
from nasclustergui.subsystems.etcd.planning import etcd_plan, etcd_step

# In a plan's `locked_resources`, "etcd" covers all below it.
ACCESS_RESOURCE = "etcd/access"


@rebuildable_from_fresh_state
def plan_add_user(
    access: AccessState, cluster: str, user: str, password: Secret | None, roles: tuple[str, ...] = ()
) -> Plan:
    """Plan a new user with the given roles. Without a password, the user logs in by client certificate."""
    _validate_name(user)
    if (existing := access.user(user)) is not None:
        error_type = AlreadyInEffect if set(roles) <= set(existing.roles) else NameTaken  # passwords cannot be compared
        raise error_type(_("User {user} already exists.").format(user=user), field="name")
    for role in roles:
        _require_role(access, role)
    title = _("Add user {user}").format(user=user)
    command = (
        commands.user_add_without_password(user)
        if password is None
        else commands.user_add(user, _validate_password(password))
    )
    steps = [etcd_step(title, command, _("Undo: delete the user"), commands.user_delete(user))]
    steps += [_grant_role_step(user, role) for role in roles]
    consequences = [password_consequence(password)] if password is not None else [_certificate_consequence(user)]
    consequences.append(
        Consequence(
            Severity.INFO,
            _("Permissions: {permissions}").format(
                permissions=model.effective_permissions_text(EtcdUser(user, roles), access)
            ),
        )
    )
    return _access_plan(
        cluster, steps, consequences, undo_text=_("Delete the user."), icon="user-plus", rollback_on_failure=True
    )


@rebuildable_from_fresh_state
def plan_change_password(access: AccessState, cluster: str, user: str, password: Secret) -> Plan:
    _require_user(access, user)
    title = _("Change the password of {user}").format(user=user)
    warning = _("Clients that log in as {user} fail until they have the new password").format(user=user)
    consequences = [
        Consequence(Severity.WARN, warning, _("Existing sessions are logged out.")),
        password_consequence(password),
    ]
    if user == access.profile_user:
        text = _(
            "The application continues with the new password. "
            "If the old one is in the system keyring, you will be prompted again."
        )
        consequences.append(Consequence(Severity.INFO, _("This is the user in the cluster's profile"), text))
    main_step = etcd_step(
        title,
        commands.user_change_password(user, _validate_password(password)),
        _("The new password is kept"),
        risk=Risk.CAUTION,
    )
    return _access_plan(
        cluster,
        steps=main_step,
        consequences=consequences,
        undo_text=_("Set the previous password again."),
        icon="key-round",
    )


@rebuildable_from_fresh_state
def plan_delete_user(access: AccessState, cluster: str, user: str) -> Plan:
    account = _require_user(access, user)
    if access.auth_enabled and user == ROOT:
        raise _required_by_auth_error(_("The root user cannot be deleted while authentication is enabled."))
    if access.auth_enabled and user == access.profile_user:
        raise _lockout_error(user)
    title = _("Delete user {user}").format(user=user)
    undo_text = _("Undo: add the user with a new password")
    main_step = etcd_step(
        title,
        command=commands.user_delete(user),
        undo_text=undo_text,
        risk=Risk.CAUTION,
        preconditions=[NoLockout(user)],
    )
    loss_text = _("Current permissions: {permissions}. Clients that log in as this user stop working.").format(
        permissions=model.effective_permissions_text(account, access)
    )
    consequences = [Consequence(Severity.WARN, _("{user} can no longer log in").format(user=user), loss_text)]
    return _access_plan(
        cluster,
        steps=main_step,
        consequences=consequences,
        undo_text=_("Add the user again; the password cannot be recovered."),
        icon="trash-2",
    )


@rebuildable_from_fresh_state
def plan_grant_role(access: AccessState, cluster: str, user: str, role: str) -> Plan:
    account = _require_user(access, user)
    _require_role(access, role)
    if role in account.roles:
        raise AlreadyInEffect(_("{user} already has the role {role}.").format(user=user, role=role), field="role")
    after = model.effective_permissions_text(EtcdUser(user, (*account.roles, role)), access)
    severity = Severity.WARN if role == ROOT else Severity.INFO
    consequences = [
        Consequence(severity, _("New permissions of {user}: {permissions}").format(user=user, permissions=after))
    ]
    return _access_plan(
        cluster,
        steps=_grant_role_step(user, role),
        consequences=consequences,
        undo_text=_("Revoke the role."),
        icon="shield",
    )


@rebuildable_from_fresh_state
def plan_revoke_role(access: AccessState, cluster: str, user: str, role: str) -> Plan:
    account = _require_user(access, user)
    if role not in account.roles:
        raise AlreadyInEffect(_("{user} does not have the role {role}.").format(user=user, role=role), field="role")
    if access.auth_enabled and user == role == ROOT:
        raise _required_by_auth_error(_("The root role cannot be revoked from root while authentication is enabled."))
    remaining = tuple(name for name in account.roles if name != role)
    if access.auth_enabled and user == access.profile_user and not remaining:
        raise _lockout_error(user)
    title = _("Revoke role {role} from {user}").format(role=role, user=user)
    undo_command = commands.user_grant_role(user, role)
    main_step = etcd_step(
        title,
        command=commands.user_revoke_role(user, role),
        undo_text=_("Undo: grant it again"),
        undo_command=undo_command,
        risk=Risk.CAUTION,
        preconditions=[NoLockout(user, role)],
    )
    after = _("Remaining permissions: {permissions}").format(
        permissions=model.effective_permissions_text(EtcdUser(user, remaining), access)
    )
    consequences = [
        Consequence(Severity.WARN, _("Clients that log in as {user} may stop working").format(user=user), after)
    ]
    return _access_plan(
        cluster, steps=main_step, consequences=consequences, undo_text=_("Grant the role again."), icon="shield"
    )


@rebuildable_from_fresh_state
def plan_add_role(access: AccessState, cluster: str, role: str, permissions: tuple[Permission, ...] = ()) -> Plan:
    _validate_name(role)
    if (existing := access.role(role)) is not None:
        error_type = AlreadyInEffect if set(permissions) <= set(existing.permissions) else NameTaken
        raise error_type(_("Role {role} already exists.").format(role=role), field="name")
    title = _("Add role {role}").format(role=role)
    steps = [etcd_step(title, commands.role_add(role), _("Undo: delete the role"), commands.role_delete(role))]
    steps += [_grant_permission_step(role, permission) for permission in permissions]
    description = "; ".join(model.permission_text(permission) for permission in permissions) or _("nothing yet")
    consequences = [
        Consequence(Severity.INFO, _("Permissions of the role: {permissions}").format(permissions=description))
    ]
    if role == ROOT:
        consequences = [Consequence(Severity.WARN, _("Users with the root role have full access"))]
    return _access_plan(
        cluster, steps, consequences, undo_text=_("Delete the role."), icon="plus", rollback_on_failure=True
    )


@rebuildable_from_fresh_state
def plan_grant_permission(access: AccessState, cluster: str, role: str, permission: Permission) -> Plan:
    permissions = _require_role(access, role)
    before = next(
        (
            granted
            for granted in permissions
            if (granted.key, granted.range_end) == (permission.key, permission.range_end)
        ),
        None,
    )
    if before == permission:
        raise AlreadyInEffect(_("{role} already has this permission.").format(role=role), field="key")
    undo = commands.role_grant_permission(role, before) if before else commands.role_revoke_permission(role, permission)
    main_step = _grant_permission_step(role, permission, undo)
    users = ", ".join(access.users_with_role(role)) or _("none yet")
    consequences = [Consequence(Severity.INFO, main_step.title, _("Affected users: {users}.").format(users=users))]
    if before is not None:
        text = _("Previously: {permissions}.").format(permissions=model.permission_text(before))
        consequences.append(
            Consequence(Severity.WARN, _("This replaces the role's permission for the same keys"), text)
        )
    return _access_plan(
        cluster, steps=main_step, consequences=consequences, undo_text=_("Revoke the permission."), icon="shield"
    )


@rebuildable_from_fresh_state
def plan_revoke_permission(access: AccessState, cluster: str, role: str, permission: Permission) -> Plan:
    """Plan revoking the role's permission for exactly this key range."""
    permissions = _require_role(access, role)
    existing = next(
        (
            granted
            for granted in permissions
            if (granted.key, granted.range_end) == (permission.key, permission.range_end)
        ),
        None,
    )
    if existing is None:
        raise AlreadyInEffect(_("{role} has no permission for exactly these keys.").format(role=role), field="key")
    title = _("Revoke from {role}: {permission}").format(role=role, permission=model.permission_text(existing))
    undo_command = commands.role_grant_permission(role, existing)
    main_step = etcd_step(
        title,
        command=commands.role_revoke_permission(role, existing),
        undo_text=_("Undo: grant it again"),
        undo_command=undo_command,
        risk=Risk.CAUTION,
    )
    return _access_plan(
        cluster,
        steps=main_step,
        consequences=_lost_permission_consequences(access, role),
        undo_text=_("Grant the permission again."),
        icon="shield",
    )


@rebuildable_from_fresh_state
def plan_delete_role(access: AccessState, cluster: str, role: str) -> Plan:
    permissions = _require_role(access, role)
    if access.auth_enabled and role == ROOT:
        raise _required_by_auth_error(_("The root role cannot be deleted while authentication is enabled."))
    profile_user = access.user(access.profile_user)
    if access.auth_enabled and profile_user is not None and profile_user.roles == (role,):
        raise _lockout_error(profile_user.name)
    title = _("Delete role {role}").format(role=role)
    main_step = etcd_step(title, commands.role_delete(role), _("Undo: add it and grant it again"), risk=Risk.CAUTION)
    description = "; ".join(model.permission_text(permission) for permission in permissions) or _("nothing")
    consequences = [
        *_lost_permission_consequences(access, role),
        Consequence(Severity.INFO, _("Current permissions of the role: {permissions}").format(permissions=description)),
    ]
    return _access_plan(
        cluster,
        steps=main_step,
        consequences=consequences,
        undo_text=_("Add the role again, and grant it to its users."),
        icon="trash-2",
    )


# ---- Helpers


def _access_plan(
    cluster: str,
    steps: Step | Sequence[Step],
    consequences: Sequence[Consequence],
    undo_text: str,
    icon: str,
    rollback_on_failure: bool = False,
) -> Plan:
    """Build an access plan. With `rollback_on_failure`, it is applied completely or not at all."""
    cancel_effect = (
        _("If you cancel, completed steps are rolled back.")
        if rollback_on_failure
        else _("Even if you cancel, the change may already have been applied.")
    )
    estimated_seconds = 1.0 if isinstance(steps, Step) else 1.0 * len(steps)
    consequences = sort_by_severity(consequences)
    locked_resources = (ACCESS_RESOURCE,)
    return etcd_plan(
        cluster,
        steps,
        consequences,
        undo_text,
        cancel_effect=cancel_effect,
        icon=icon,
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
        rollback_on_failure=rollback_on_failure,
    )


def _grant_role_step(user: str, role: str) -> Step:
    title = _("Grant role {role} to {user}").format(user=user, role=role)
    return etcd_step(
        title, commands.user_grant_role(user, role), _("Undo: revoke it"), commands.user_revoke_role(user, role)
    )


def _grant_permission_step(role: str, permission: Permission, undo: Command | None = None) -> Step:
    title = _("Allow {role} to {permission}").format(role=role, permission=model.permission_text(permission))
    undo_command = undo or commands.role_revoke_permission(role, permission)
    return etcd_step(title, commands.role_grant_permission(role, permission), _("Undo: revoke it"), undo_command)


def _lost_permission_consequences(access: AccessState, role: str) -> list[Consequence]:
    users = access.users_with_role(role)
    if not users:
        return [Consequence(Severity.OK, _("No user has this role"))]
    consequences = [Consequence(Severity.WARN, _("Users who lose permissions: {users}").format(users=", ".join(users)))]
    if access.profile_user in users:
        text = _("The application will no longer be able to read or change these keys.")
        consequences.append(
            Consequence(
                Severity.CRITICAL, _("The application itself logs in as {user}").format(user=access.profile_user), text
            )
        )
    return consequences


def password_consequence(password: Secret) -> Consequence:
    strength = model.password_strength(password)
    if strength is model.PasswordStrength.WEAK:
        text = _("It is easy to guess. Use at least 12 characters of several kinds.")
        return Consequence(Severity.WARN, _("The password is weak"), text)
    title = _("The password is strong") if strength is model.PasswordStrength.STRONG else _("The password is fair")
    return Consequence(Severity.OK, title, _("The password is sent encrypted if etcd uses TLS, and is never logged."))


def _certificate_consequence(user: str) -> Consequence:
    title = _("The user logs in with a client certificate whose common name is {user}").format(user=user)
    text = _("etcd must be set to require client certificates. The user has no password; one can be set later.")
    return Consequence(Severity.INFO, title, text)


def _require_user(access: AccessState, name: str) -> EtcdUser:
    if (user := access.user(name)) is None:
        raise _not_found_error(_("etcd has no user {user}.").format(user=name), "user", access.users)
    return user


def _require_role(access: AccessState, name: str) -> tuple[Permission, ...]:
    """Return the role's permissions, or raise NotFound. The root role can be granted even if it does not exist."""
    if (role := access.role(name)) is None and name != ROOT:
        raise _not_found_error(_("etcd has no role {role}.").format(role=name), "role", access.roles)
    return role.permissions if role is not None else ()


def _not_found_error(text: str, field: str, existing: Sequence[EtcdUser | EtcdRole]) -> NotFound:
    names = ", ".join(entry.name for entry in existing)
    return NotFound(text, field=field, hint=_("Available: {names}.").format(names=names) if names else "")


def _required_by_auth_error(message: str) -> InvalidInput:
    return InvalidInput(message, hint=_("Disable authentication first."))


def _lockout_error(user: str) -> InvalidInput:
    text = _("The application logs in as {user}, so it would lock itself out.").format(user=user)
    return InvalidInput(text, hint=_("Set another user in the cluster's profile first."))


def _validate_name(name: str) -> None:
    if not name or name != name.strip() or not name.isprintable() or ":" in name or name.startswith("-"):
        message = _("A name must not begin with “-”, contain a colon, or begin or end with a space.")
        raise InvalidInput(message if name else _("Enter a name."), field="name")


def _validate_password(password: Secret) -> Secret:
    if not password:
        raise InvalidInput(_("Enter the password."), field="password")
    if "\n" in password:
        raise InvalidInput(_("A password must not contain line breaks."), field="password")
    return password


# granted to the profile's user if it has no role
DEFAULT_ROLE = "nasadmin"
DEFAULT_PREFIX = "/cluster/"


@dataclass(frozen=True)
class AuthPasswords:
    """The passwords for enabling authentication.

    `profile_password` is needed only if the profile's user must be created.
    """

    root_password: Secret
    profile_password: Secret | None = None


@rebuildable_from_fresh_state
def plan_enable_auth(access: AccessState, cluster: str, passwords: AuthPasswords) -> Plan:
    """Plan creating the missing users and roles, enabling authentication and verifying the logins."""
    if access.auth_enabled:
        raise AlreadyInEffect(_("Authentication is already enabled."))
    if not access.profile_user:
        text = _(
            "The cluster's profile has neither an etcd user nor a client certificate, so the application "
            "could not log in."
        )
        hint = _("Enter a user in the cluster settings first. The user does not have to exist yet.")
        raise InvalidInput(text, hint=hint)
    if not passwords.root_password:
        raise InvalidInput(_("Choose a password for root."), field="root")
    title = _("Enable authentication and verify that root and the application can log in")
    undo_command = commands.auth_disable()
    enable = commands.auth_enable(passwords.root_password)
    undo_text = _("Disabled again automatically on failure")
    enable_step = etcd_step(
        title,
        command=enable,
        undo_text=undo_text,
        undo_command=undo_command,
        risk=Risk.CAUTION,
        preconditions=[ReadyForAuth()],
    )
    steps = (*_root_steps(access, passwords), *_profile_user_steps(access, passwords), enable_step)
    title = _("Enable etcd authentication")
    plan_undo_text = _("Disable authentication. Users and roles are kept.")
    cancel_effect = _(
        "If you cancel, users and roles that were created are kept. Authentication may already be enabled."
    )
    consequences = sort_by_severity(_enable_consequences(access, passwords))
    return etcd_plan(
        cluster,
        steps,
        consequences,
        plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="shield",
        locked_resources=("etcd",),
        estimated_seconds=6.0,
    )


def _root_steps(access: AccessState, passwords: AuthPasswords) -> Iterator[Step]:
    password = passwords.root_password
    if access.user(ROOT) is None:
        yield etcd_step(
            _("Add user {user}").format(user=ROOT), commands.user_add(ROOT, password), _("The user is kept")
        )
    else:
        title = _("Change the password of {user}")
        command = commands.user_change_password(ROOT, password)
        yield etcd_step(title.format(user=ROOT), command, _("The new password is kept"), risk=Risk.CAUTION)
    if access.role(ROOT) is None:
        yield etcd_step(_("Add role {role}").format(role=ROOT), commands.role_add(ROOT), _("The role is kept"))
    if not access.has_root_user():
        yield _permanent_grant_step(ROOT, ROOT)


def _permanent_grant_step(user: str, role: str) -> Step:
    title = _("Grant role {role} to {user}").format(user=user, role=role)
    return etcd_step(title, commands.user_grant_role(user, role), _("The role is kept"))


def _profile_user_steps(access: AccessState, passwords: AuthPasswords) -> Iterator[Step]:
    """Yield the steps that create the profile's user and give it a role. An existing user keeps its password."""
    profile_user = access.profile_user
    if profile_user == ROOT:
        return
    if (account := access.user(profile_user)) is None:
        if not access.uses_certificate_login and not passwords.profile_password:
            raise InvalidInput(_("Enter the password of {user}.").format(user=profile_user), field="own")
        add_without_password = commands.user_add_without_password(profile_user)
        password = passwords.profile_password
        command = (
            add_without_password
            if access.uses_certificate_login or not password
            else commands.user_add(profile_user, password)
        )
        yield etcd_step(_("Add user {user}").format(user=profile_user), command, _("The user is kept"))
    elif account.roles:
        return
    if access.role(DEFAULT_ROLE) is None:
        yield etcd_step(
            _("Add role {role}").format(role=DEFAULT_ROLE), commands.role_add(DEFAULT_ROLE), _("The role is kept")
        )
    permission = model.build_permission("readwrite", "prefix", DEFAULT_PREFIX)
    title = _("Allow {role} to read and write everything under {prefix}").format(
        role=DEFAULT_ROLE, prefix=DEFAULT_PREFIX
    )
    yield etcd_step(title, commands.role_grant_permission(DEFAULT_ROLE, permission), _("The permission is kept"))
    yield _permanent_grant_step(profile_user, DEFAULT_ROLE)


def _enable_consequences(access: AccessState, passwords: AuthPasswords) -> Iterator[Consequence]:
    user_names = ", ".join(user.name for user in access.users) or _("none")
    text = _("Existing users: {users}. Heartbeat services that were installed without a user can no longer register.")
    title = _("Clients without a login will be rejected")
    yield Consequence(Severity.WARN, title, text.format(users=user_names))
    method = _("by certificate") if access.uses_certificate_login else _("by password")
    text = _("The login is tested right after the change. If it fails, authentication is disabled again immediately.")
    yield Consequence(
        Severity.INFO,
        _("The application logs in as {user}, {method}").format(user=access.profile_user, method=method),
        text,
    )
    yield Consequence(Severity.INFO, _("Keep the root password safe: users cannot be managed without it"))
    yield password_consequence(passwords.root_password)


@rebuildable_from_fresh_state
def plan_disable_auth(access: AccessState, cluster: str, *, requires_client_cert: bool | None = None) -> Plan:
    """Plan disabling authentication. `requires_client_cert` is None if it is unknown."""
    if not access.auth_enabled:
        raise AlreadyInEffect(_("Authentication is already disabled."))
    warning = _("Anyone who can reach etcd's client port can read, change and delete every key")
    if requires_client_cert:
        warning = _("Anyone with a certificate from etcd's CA can read, change and delete every key")
    main_step = etcd_step(
        _("Disable authentication"), commands.auth_disable(), _("Undo: enable it again"), risk=Risk.DESTRUCTIVE
    )
    all_keys = _(
        "This includes the configuration of the whole cluster, the node registrations and etcd's own membership."
    )
    kept_text = _("Users, roles and passwords are kept and apply again when authentication is enabled")
    consequences = (Consequence(Severity.CRITICAL, warning, all_keys), Consequence(Severity.INFO, kept_text))
    title = _("Disable etcd authentication")
    undo_text = _("Enable authentication again.")
    cancel_effect = _("Even if you cancel, authentication may already be disabled.")
    locked_resources = ("etcd",)
    return etcd_plan(
        cluster,
        main_step,
        consequences,
        undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="lock-open",
        locked_resources=locked_resources,
        estimated_seconds=2.0,
        confirmation_name=cluster,
    )
