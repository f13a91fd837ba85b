"""Runs the `etcdctl user`, `role` and `auth` commands as the user logged in for administration."""

from collections.abc import Callable

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.waiting import wait_for
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.users import SecondaryLogin, call_auth_method, role_grant, role_revoke, user_add
from nasclustergui.subsystems.etcd.access.commands import parse_permission
from nasclustergui.subsystems.etcd.access.model import ROOT
from nasclustergui.subsystems.etcd.store import CommandHandler, EtcdHandle

TEST_PREFIX = "/cluster/"  # the profile's user must be able to read this once authentication is enabled
# right after enabling, a member may still reject older tokens
_LOGIN_ATTEMPTS = 4
_RETRY_INTERVAL = 0.5


def _as_admin(action: Callable[[EtcdClient, Command, Job], object], output: str = "") -> CommandHandler:
    """Return a handler that runs `action` with the admin client and reports `output`."""

    def run(store: EtcdHandle, command: Command, job: Job) -> Result:
        action(store.admin_client(), command, job)
        return Result(0, output)

    return run


def _auth_call(method: str, *fields: str) -> CommandHandler:
    """Return a handler that calls an auth method, filling its request `fields` from the command's last arguments."""

    def call(admin: EtcdClient, command: Command, job: Job) -> None:
        values = command.argv[-len(fields) :]
        call_auth_method(admin, method, job, **dict(zip(fields, values, strict=True)))

    return _as_admin(call)


def _user_add(admin: EtcdClient, command: Command, job: Job) -> None:
    password = None if "--no-password" in command.argv else command.stdin_secret or Secret()
    user_add(admin, command.argv[-1], password, job)


def _user_password(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Change the password. The application's own logins as that user switch to the new one."""
    user = command.argv[-1]
    password = command.stdin_secret or Secret()
    call_auth_method(store.admin_client(), "UserChangePassword", job, name=user, password=password.reveal())
    if store.client.profile.user == user:
        store.client.use_password(password)
    store.admin_login.use_password(user, password)
    return Result(0, stdout="")


# ---- Authentication


def _auth_enable(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Enable authentication and verify that root and the profile's user can log in. Disable it again if not."""
    password = command.stdin_secret or Secret()
    call_auth_method(store.admin_client(), "Enable", job)
    root = SecondaryLogin()
    try:
        _log_in(root, store, password, job)
        try:
            _verify_profile_login(store, job)
        except NasError as error:
            admin = root.client(store.client.profile.endpoints)
            assert admin is not None
            call_auth_method(admin, "Disable", job)
            text = _("With authentication enabled, the application could not read {prefix}: {error}")
            hint = _("Authentication was disabled again immediately, so nobody is locked out.")
            raise StoreError(text.format(prefix=TEST_PREFIX, error=error), hint=hint, details=error.details) from error
    finally:
        root.close()
    return Result(0, "Authentication Enabled\n")


def _log_in(root: SecondaryLogin, store: EtcdHandle, password: Secret, job: Job) -> None:
    for attempts_left in range(_LOGIN_ATTEMPTS - 1, -1, -1):
        try:
            return root.log_in(store.client.profile, ROOT, password, job)
        except StoreError:
            if not attempts_left:
                raise
        job.sleep(_RETRY_INTERVAL)
    return None


def _verify_profile_login(store: EtcdHandle, job: Job) -> None:
    """Verify the profile's login. Its earlier tokens are invalid, so it logs in again."""

    def read_keys() -> str:
        store.client.discard_auth_tokens()
        store.client.count_and_revision(TEST_PREFIX, job=job)
        return ""

    wait_for(read_keys, job, timeout=_LOGIN_ATTEMPTS * _RETRY_INTERVAL, interval=_RETRY_INTERVAL, outages=StoreError)


# The functions that run a step's command, selected by its first arguments.
COMMAND_RUNNERS = {
    ("role", "add"): _auth_call("RoleAdd", "name"),
    ("role", "delete"): _auth_call("RoleDelete", "role"),
    ("role", "grant-permission"): _as_admin(
        lambda admin, command, job: role_grant(admin, *parse_permission(command.argv), job)
    ),
    ("role", "revoke-permission"): _as_admin(
        lambda admin, command, job: role_revoke(admin, *parse_permission(command.argv), job)
    ),
    ("user", "add"): _as_admin(_user_add),
    ("user", "passwd"): _user_password,
    ("user", "grant-role"): _auth_call("UserGrantRole", "user", "role"),
    ("user", "revoke-role"): _auth_call("UserRevokeRole", "name", "role"),
    ("user", "delete"): _auth_call("UserDelete", "name"),
    ("auth", "enable"): _auth_enable,
    ("auth", "disable"): _as_admin(
        lambda admin, _command, job: call_auth_method(admin, "Disable", job), "Authentication Disabled\n"
    ),
}
