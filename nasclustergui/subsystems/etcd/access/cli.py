"""Handlers for `etcd user`, `etcd role`, `etcd auth` and `etcd certificate`."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.objects import print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_json, print_line, read_password_file
from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count
from nasclustergui.local.certificates import Certificate
from nasclustergui.remote.etcd.certs import EndpointTls, ProfileCertificate
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.remote.keyvalue.types import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.access import model, plans
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState, EtcdRole, build_permission
from nasclustergui.subsystems.etcd.access.read import read_access, read_tls_state
from nasclustergui.subsystems.etcd.cli.helpers import plan_handler, read_etcd
from nasclustergui.subsystems.etcd.cli.login import read_new_password
from nasclustergui.subsystems.etcd.health import EXPIRY_CRITICAL_DAYS, days_until_expiry


def _read_users_and_roles(session: Session) -> AccessState:
    """Read the users and roles, raising the error if they are not readable."""
    access = read_etcd(session, _("Read etcd users"), read_access)
    if access.error is not None:
        raise access.error
    return access


def user_list(session: Session, options: Namespace) -> Exit:
    access = _read_users_and_roles(session)
    users = select_objects(options, access.users, lambda user: user.name)
    data = [
        {"user": user.name, "roles": list(user.roles), "may": model.effective_permissions_text(user, access)}
        for user in users
    ]
    rows = [
        (user.name, ", ".join(user.roles) or DASH, model.effective_permissions_text(user, access)) for user in users
    ]
    return print_objects(options, data, [(_("User"), _("Roles"), _("Permissions")), *rows])


def user_add(session: Session, options: Namespace) -> Exit:
    access = _read_users_and_roles(session)
    password = None if options.no_password else read_new_password(options.user, options.password_file)
    plan = plans.plan_add_user(access, session.profile.name, options.user, password, tuple(options.role))
    return run_plan_command(session, plan, options)


def user_passwd(session: Session, options: Namespace) -> Exit:
    access = _read_users_and_roles(session)
    password = read_new_password(options.user, options.password_file)
    return run_plan_command(
        session, plans.plan_change_password(access, session.profile.name, options.user, password), options
    )


user_delete = plan_handler(_read_users_and_roles, plans.plan_delete_user, "user")
user_grant_role = plan_handler(_read_users_and_roles, plans.plan_grant_role, "user", "role")
user_revoke_role = plan_handler(_read_users_and_roles, plans.plan_revoke_role, "user", "role")


def role_list(session: Session, options: Namespace) -> Exit:
    access = _read_users_and_roles(session)
    roles = select_objects(options, access.roles, lambda role: role.name)
    rows = []
    for role in roles:
        texts = [_("do everything, including etcd administration")] if role.name == ROOT else []
        texts += [model.permission_text(granted) for granted in role.permissions]
        users = ", ".join(access.users_with_role(role.name)) or DASH
        rows += [(role.name, text, users) for text in texts or [_("nothing")]]
    return print_objects(
        options, [_role_data(role, access) for role in roles], [(_("Role"), _("Permissions"), _("Users")), *rows]
    )


def _role_data(role: EtcdRole, access: AccessState) -> dict[str, Any]:
    permissions = [
        {
            "permission": permission.kind,
            "key": printable(permission.key),
            "range_end": printable(permission.range_end),
            "text": model.permission_text(permission),
        }
        for permission in role.permissions
    ]
    return {"role": role.name, "users": list(access.users_with_role(role.name)), "permissions": permissions}


role_add = plan_handler(_read_users_and_roles, plans.plan_add_role, "role")
role_delete = plan_handler(_read_users_and_roles, plans.plan_delete_role, "role")


def role_grant(session: Session, options: Namespace) -> Exit:
    permission = _permission_from_options(options, kind=options.permission)
    plan = plans.plan_grant_permission(_read_users_and_roles(session), session.profile.name, options.role, permission)
    return run_plan_command(session, plan, options)


def role_revoke(session: Session, options: Namespace) -> Exit:
    permission = _permission_from_options(options, kind="readwrite")  # Only the key range matters for revoking.
    plan = plans.plan_revoke_permission(_read_users_and_roles(session), session.profile.name, options.role, permission)
    return run_plan_command(session, plan, options)


def _permission_from_options(options: Namespace, kind: str) -> Permission:
    if options.prefix:
        return build_permission(kind, "prefix" if options.key else "all", options.key)
    return build_permission(kind, "range" if options.end else "key", options.key, options.end)


def auth_status(session: Session, options: Namespace) -> Exit:
    access = read_etcd(session, _("Read etcd users"), read_access)
    if options.json:
        print_json(
            {
                "enabled": access.auth_enabled,
                "user": access.profile_user or None,
                "by_certificate": access.uses_certificate_login,
            }
        )
        return Exit.OK
    disabled_text = _("Authentication is disabled: anyone who can reach etcd has full access.")
    print_line(_("Authentication is enabled.") if access.auth_enabled else disabled_text)
    method = _("by certificate") if access.uses_certificate_login else _("by password")
    if access.profile_user:
        print_line(_("The application logs in as {user} ({method}).").format(user=access.profile_user, method=method))
    return Exit.OK


def auth_enable(session: Session, options: Namespace) -> Exit:
    """Enable authentication, creating the missing users and roles first."""
    access = _read_users_and_roles(session)
    profile_password = read_password_file(options.password_file) if options.password_file else None
    needs_password = bool(access.profile_user) and not access.auth_enabled  # otherwise the plan is rejected anyway
    root_password = read_new_password(ROOT, options.root_password_file) if needs_password else Secret()
    plan = plans.plan_enable_auth(access, session.profile.name, plans.AuthPasswords(root_password, profile_password))
    return run_plan_command(session, plan, options)


auth_disable = plan_handler(_read_users_and_roles, plans.plan_disable_auth)


def certs(session: Session, options: Namespace) -> Exit:
    """List the certificates of the endpoints and files. Exit with FAILED if one needs attention now."""
    tls = read_etcd(session, _("Read certificates"), read_tls_state)
    now = wall_time()

    def certificate_data(certificate: Certificate | None) -> dict[str, Any] | None:
        if certificate is None:
            return None
        days_left = round(days_until_expiry(certificate, now), 1)
        # "ends" is the JSON name of the expiry time
        return pick_by_json_names(certificate, "subject issuer ends") | {
            "names": list(certificate.alt_names),
            "days_left": days_left,
        }

    def subject_and_days(certificate: Certificate | None) -> tuple[str, str]:
        return (
            (certificate.subject, format_count(int(days_until_expiry(certificate, now))))
            if certificate
            else (DASH, DASH)
        )

    def source_data(source: EndpointTls | ProfileCertificate) -> dict[str, Any]:
        return {"fault": source.read_error or None, "certificate": certificate_data(source.certificate)}

    endpoints = [
        pick_by_json_names(endpoint, "url encrypted")
        | {"client_certificate": endpoint.requires_client_cert}
        | source_data(endpoint)
        for endpoint in tls.endpoints
    ]
    files = [pick_by_json_names(file, "kind path") | source_data(file) for file in tls.files]
    yes_no = {True: _("yes"), False: _("no"), None: DASH}
    rows = [(_("Location"), _("Encrypted"), _("Subject"), _("Days left"), _("Client certificate"), _("Problem"))]
    rows += [
        (
            endpoint.url,
            yes_no[endpoint.encrypted],
            *subject_and_days(endpoint.certificate),
            yes_no[endpoint.requires_client_cert],
            endpoint.read_error or DASH,
        )
        for endpoint in tls.endpoints
    ]
    rows += [
        (file.path, DASH, *subject_and_days(file.certificate), DASH, file.read_error or DASH) for file in tls.files
    ]
    print_result(options, {"endpoints": endpoints, "files": files}, rows)
    certificates = [(endpoint.certificate, endpoint.read_error) for endpoint in tls.endpoints] + [
        (file.certificate, file.read_error) for file in tls.files
    ]
    needs_attention = any(
        fault or (certificate is not None and days_until_expiry(certificate, now) <= EXPIRY_CRITICAL_DAYS)
        for certificate, fault in certificates
    )
    return Exit.FAILED if needs_attention else Exit.OK
