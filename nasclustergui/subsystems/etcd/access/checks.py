"""Checks of users, roles and authentication."""

from dataclasses import dataclass

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.etcd import users
from nasclustergui.subsystems.etcd.access.commands import parse_permission
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState
from nasclustergui.subsystems.etcd.checks import EtcdCheck, ReportedByEtcd
from nasclustergui.subsystems.etcd.store import EtcdHandle


def _require_access(store: EtcdHandle, job: Job) -> AccessState:
    from nasclustergui.subsystems.etcd.access.read import read_access  # Imports cryptography.

    access = read_access(store, job)
    if access.error is not None:
        raise access.error
    return access


@dataclass(frozen=True)
class NoLockout(EtcdCheck, precondition="access.safe"):
    """Root and the profile's user could still log in without this user, or without its role if one is given."""

    user: str = ""
    role: str = ""

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        access = _require_access(store, job)
        if not access.auth_enabled:
            return ""
        if self.user == access.profile_user and not self.role:
            return _("The application now logs in as {user}.").format(user=self.user)
        if self.user == ROOT and self.role in ("", ROOT):
            return _("Authentication has been enabled in the meantime, so etcd requires the root user.")
        return ""


class ReadyForAuth(EtcdCheck, precondition="access.ready"):
    """Root exists, as etcd requires, and the profile's user exists and has a role."""

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        access = _require_access(store, job)
        if access.auth_enabled:
            return _("Authentication is already enabled.")
        if not access.has_root_user():
            return _("The user root with the role root is missing.")
        if (profile_user := access.user(access.profile_user)) is None or not profile_user.roles:
            if not access.profile_user:
                return _("The profile has no etcd user, so the application would lock itself out.")
            text = _("The application logs in as {user}, who has no role, so it would lock itself out.")
            return text.format(user=access.profile_user)
        return ""


class UserExists(ReportedByEtcd, postcondition="user.exists"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        return step.command.argv[-1] in users.user_names(store.admin_client(), job)


class UserDeleted(UserExists, postcondition="user.deleted"):
    expected = False


class PasswordAccepted(ReportedByEtcd, postcondition="user.password"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        if not users.auth_enabled(store.client, job):
            return UserExists().is_reported(store, step, job)
        try:
            users.verify_login(store.client, step.command.argv[-1], step.command.stdin_secret or Secret(), job)
        except StoreError as error:
            if error.login_failed:
                return False
            raise
        return True


class UserHasRole(ReportedByEtcd, postcondition="user.has_role"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        user, role = step.command.argv[-2:]
        return role in users.user_roles(store.admin_client(), user, job)


class UserLacksRole(UserHasRole, postcondition="user.lacks_role"):
    expected = False


class RoleExists(ReportedByEtcd, postcondition="role.exists"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        return step.command.argv[-1] in users.role_names(store.admin_client(), job)


class RoleDeleted(RoleExists, postcondition="role.deleted"):
    expected = False


class RoleHasPermission(ReportedByEtcd, postcondition="role.has_permission"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        role, permission = parse_permission(step.command.argv)
        return permission in users.role_permissions(store.admin_client(), role, job)


class RoleLacksPermission(ReportedByEtcd, postcondition="role.lacks_permission"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        role, permission = parse_permission(step.command.argv)
        granted = users.role_permissions(store.admin_client(), role, job)
        return all((grant.key, grant.range_end) != (permission.key, permission.range_end) for grant in granted)


class AuthEnabled(ReportedByEtcd, postcondition="auth.on"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        return users.auth_enabled(store.client, job)


class AuthDisabled(AuthEnabled, postcondition="auth.off"):
    expected = False
