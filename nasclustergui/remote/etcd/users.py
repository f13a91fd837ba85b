"""etcd's users, roles and authentication, and a second login for operations that require root."""

import threading
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import Cancelled, InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.stored import stored_as
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.connection import MemberConnection
from nasclustergui.remote.etcd.recorded import record_and_replay
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import DEFAULT_TIMEOUT, CallKind, EtcdSession

_KINDS = ("read", "write", "readwrite")  # Indexed by authpb.Permission.Type (auth.proto).
# AuthUserAddRequest.options (field 3) = UserAddOptions{no_password (field 1): true}. The stubs predate this etcd 3.4
# field.
_NO_PASSWORD = b"\x1a\x02\x08\x01"
_OPEN_END = b"\0"  # As range_end, means no upper bound (rpc.proto).
_AUTH_DISABLED_TEXT = "authentication is not enabled"


@stored_as(range_end="end")
@dataclass(frozen=True)
class Permission:
    """A role's permission for a range of keys."""

    kind: str  # "read", "write" or "readwrite"
    key: bytes  # The start of the range.
    range_end: bytes = b""  # The exclusive end; b"" means only `key`, and b"\0" all keys from `key` on.


@record_and_replay
def user_names(client: EtcdClient, job: Job | None = None) -> frozenset[str]:
    """Return all user names. Raises StoreError if the current user may not list them."""
    return frozenset(client._call("Auth.UserList", etcd_protos().AuthUserListRequest(), CallKind.READ, job=job).users)


@record_and_replay
def user_roles(client: EtcdClient, user: str, job: Job | None = None) -> tuple[str, ...]:
    """Return a user's roles. Every user may query their own."""
    return tuple(
        client._call("Auth.UserGet", etcd_protos().AuthUserGetRequest(name=user), CallKind.READ, job=job).roles
    )


@record_and_replay
def role_names(client: EtcdClient, job: Job | None = None) -> frozenset[str]:
    """Return all role names. Raises StoreError if the current user may not list them."""
    return frozenset(client._call("Auth.RoleList", etcd_protos().AuthRoleListRequest(), CallKind.READ, job=job).roles)


@record_and_replay
def role_permissions(client: EtcdClient, role: str, job: Job | None = None) -> tuple[Permission, ...]:
    """Return a role's permissions. Every user may query the roles they have."""
    reply = client._call("Auth.RoleGet", etcd_protos().AuthRoleGetRequest(role=role), CallKind.READ, job=job)
    return tuple(Permission(_KINDS[int(p.permType)], bytes(p.key), bytes(p.range_end)) for p in reply.perm)


def call_auth_method(client: EtcdClient, operation: str, job: Job | None = None, **fields: str) -> None:
    """Call an auth method whose request has only string fields, such as "RoleAdd", "UserGrantRole" or "Enable".

    "Enable" is refused unless the user root has the role root.
    """
    request = getattr(etcd_protos(), f"Auth{operation}Request")(**fields)
    method = f"Auth.Auth{operation}" if operation in ("Enable", "Disable") else f"Auth.{operation}"
    client._call(method, request, CallKind.WRITE_NO_RETRY, job=job)


def role_grant(client: EtcdClient, role: str, permission: Permission, job: Job | None = None) -> None:
    """Grant a permission to a role, replacing any existing permission for exactly that range."""
    perm = {"permType": _KINDS.index(permission.kind), "key": permission.key, "range_end": permission.range_end}
    request = etcd_protos().AuthRoleGrantPermissionRequest(name=role, perm=perm)
    client._call("Auth.RoleGrantPermission", request, CallKind.WRITE_NO_RETRY, job=job)


def role_revoke(client: EtcdClient, role: str, permission: Permission, job: Job | None = None) -> None:
    """Revoke a role's permission for exactly this range.

    Raises InvalidInput for non-UTF-8 keys, because the stubs predate the change from strings to bytes.
    """
    try:
        start = permission.key.decode()
        stop = permission.range_end.decode()
    except UnicodeDecodeError as error:
        text = _("This range contains binary keys, so the application cannot revoke its permission.")
        raise InvalidInput(text, hint=_("Use etcdctl role revoke-permission, or delete the role.")) from error
    request = etcd_protos().AuthRoleRevokePermissionRequest(role=role, key=start, range_end=stop)
    client._call("Auth.RoleRevokePermission", request, CallKind.WRITE_NO_RETRY, job=job)


def user_add(client: EtcdClient, user: str, password: Secret | None, job: Job | None = None) -> None:
    """Add a user without roles. Without a password, the user logs in with a client certificate (etcd 3.4 or later)."""
    request = etcd_protos().AuthUserAddRequest(name=user, password=password.reveal() if password else "")
    if password is None:
        request = type(request).FromString(request.SerializeToString() + _NO_PASSWORD)
    client._call("Auth.UserAdd", request, CallKind.WRITE_NO_RETRY, job=job)


@record_and_replay
def auth_enabled(client: EtcdClient, job: Job | None = None) -> bool:
    """Return whether authentication is enabled.

    Auth.AuthStatus only exists since etcd 3.5, so this tries an invalid login and looks at the kind of error. That
    works with every version and without credentials.
    """
    try:
        _authenticate(client, user="", password=Secret(), job=job)
    except StoreError as error:
        if _AUTH_DISABLED_TEXT in error.details:
            return False
        if error.login_failed:
            return True
        raise
    return True


def verify_login(client: EtcdClient, user: str, password: Secret, job: Job | None = None) -> None:
    """Test a login. Raises StoreError, with `login_failed` set if etcd rejects it."""
    try:
        _authenticate(client, user, password, job)
    except StoreError as error:
        if _AUTH_DISABLED_TEXT in error.details:
            text = _("Authentication is disabled in etcd, so there is no need to log in.")
            hint = _("Anyone who can reach etcd has full access.")
            raise StoreError(text, hint=hint, details=error.details) from error
        if error.login_failed:
            text = _("etcd rejected the user {user} with this password.").format(user=user)
            hint = _("Check the user name and the password.")
            raise StoreError(text, hint=hint, details=error.details, login_failed=True) from error
        raise


def _authenticate(client: EtcdClient, user: str, password: Secret, job: Job | None) -> None:
    request = etcd_protos().AuthenticateRequest(name=user, password=password.reveal())

    def attempt(link: MemberConnection, timeout: float) -> Any:
        return link.unary("Auth.Authenticate", request, timeout, login=False, job=job)

    client._call_with_failover(
        attempt, call_kind=CallKind.READ, key_for_errors="", timeout_seconds=DEFAULT_TIMEOUT, job=job
    )


@record_and_replay
def own_name(client: EtcdSession) -> str:
    """Return our etcd user: the one in the profile, else the client certificate's common name, else "".

    Reads the certificate file. etcd uses the common name for calls without a token (auth/store.go).
    """
    # Imports cryptography, which the window does not need at startup.
    from nasclustergui.remote.etcd.certs import common_name

    return client.profile.user or common_name(client.profile)


@record_and_replay
def by_certificate(client: EtcdSession) -> bool:
    """Return whether the user is identified by the client certificate alone."""
    return not client.profile.user and bool(own_name(client))


def readable_ranges(client: EtcdClient, *, job: Job | None = None) -> frozenset[tuple[bytes, bytes | None]]:
    """Return the (start, end) ranges that our roles may read, where an end of None means no upper bound.

    Every user may query this (server/apply_auth.go). A user with full access has no entries.
    """
    user = own_name(client)
    roles = user_roles(client, user, job) if user else ()
    allowed = [
        permission for role in roles for permission in role_permissions(client, role, job) if permission.kind != "write"
    ]
    return frozenset(_key_range(permission.key, permission.range_end) for permission in allowed)


def _key_range(key: bytes, end: bytes) -> tuple[bytes, bytes | None]:
    if end == _OPEN_END:
        return key, None
    return key, end or key + b"\0"  # Without an end, the range is the single key.


class SecondaryLogin:
    """An optional second etcd login, initially logged out. Thread-safe.

    `create_client` builds a client from a profile and its user's password.
    """

    def __init__(self, create_client: Callable[[EtcdProfile, Secret], EtcdClient] = EtcdClient) -> None:
        self._create_client = create_client
        self._lock = threading.Lock()
        self._client: EtcdClient | None = None
        self._closed = False

    @property
    def user(self) -> str:
        """The logged-in user, or ""."""
        client = self._client
        return client.profile.user if client is not None else ""

    def client(self, endpoints: Sequence[str]) -> EtcdClient | None:
        """Return the logged-in user's client, set to these endpoints, or None if logged out."""
        client = self._client
        if client is not None and tuple(endpoints) != client.profile.endpoints:
            client.use_endpoints(endpoints)
        return client

    def log_in(self, profile: EtcdProfile, user: str, password: Secret, job: Job | None = None) -> None:
        """Test the login and replace the current one with it. If StoreError is raised, the current one remains."""
        client = self._create_client(replace(profile, user=user), password)
        try:
            verify_login(client, user, password, job)
        except BaseException:
            client.close()
            raise
        self._replace_client(client)

    def log_out(self) -> None:
        """Log out, cancelling running calls."""
        self._replace_client(None)

    def use_password(self, user: str, password: Secret) -> None:
        client = self._client
        if client is not None and client.profile.user == user:
            client.use_password(password)

    def close(self) -> None:
        self._closed = True
        self._replace_client(None)

    def _replace_client(self, client: EtcdClient | None) -> None:
        with self._lock:
            if client is not None and self._closed:
                client.close()
                raise Cancelled
            previous = self._client
            self._client = client
        if previous is not None:
            previous.close()
