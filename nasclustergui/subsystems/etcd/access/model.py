"""etcd's users and roles, and descriptions of their permissions."""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum, auto
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.remote.keyvalue.types import prefix_end, printable

UNBOUNDED = b"\0"  # etcd's notation for a key range without a start or without an end
ROOT = "root"  # the name of both etcd's superuser and its role


class PasswordStrength(Enum):
    WEAK = auto()
    FAIR = auto()
    STRONG = auto()


@dataclass(frozen=True)
class EtcdUser:
    name: str
    roles: tuple[str, ...] = ()


@dataclass(frozen=True)
class EtcdRole:
    """A role and its permissions. The root role has full access without any permissions."""

    name: str
    permissions: tuple[Permission, ...] = ()


@dataclass(frozen=True)
class AccessState:
    """The authentication settings, users and roles at one point in time."""

    auth_enabled: bool
    users: tuple[EtcdUser, ...] = ()  # empty if `error` is set
    roles: tuple[EtcdRole, ...] = ()  # empty if `error` is set
    profile_user: str = ""  # the profile's user, or the common name of its certificate; "" if there is neither
    admin_user: str = ""  # the user logged in for administration, or ""
    uses_certificate_login: bool = False  # the profile has no user, so the certificate's common name applies
    error: StoreError | None = None
    read_at: float = 0.0  # Unix time

    def user(self, name: str) -> EtcdUser | None:
        return next((user for user in self.users if user.name == name), None)

    def role(self, name: str) -> EtcdRole | None:
        return next((role for role in self.roles if role.name == name), None)

    def users_with_role(self, role: str) -> tuple[str, ...]:
        return tuple(user.name for user in self.users if role in user.roles)

    @property
    def acting_user(self) -> str:
        return self.admin_user or self.profile_user

    def has_root_user(self) -> bool:
        """Return whether user root exists and has the root role, which etcd requires to enable authentication."""
        user = self.user(ROOT)
        return user is not None and ROOT in user.roles


class RoleRow(NamedTuple):
    """A row of the role table: a role, or one of its permissions."""

    role: str
    permission: Permission | None = None


def build_permission(kind: str, scope: str, key: str, end: str = "") -> Permission:
    """Build a permission from user input. `scope` is "key", "prefix", "range" or "all". Raises InvalidInput."""
    if scope == "all":
        return Permission(kind, UNBOUNDED, UNBOUNDED)
    if not key:
        raise InvalidInput(_("Enter a key."), field="key")
    start = key.encode("utf-8", "surrogateescape")
    if scope == "prefix":
        return Permission(kind, start, prefix_end(start))
    if scope == "range":
        stop = end.encode("utf-8", "surrogateescape")
        if stop <= start:
            raise InvalidInput(_("The end of the range must sort after its start."), field="end")
        return Permission(kind, start, stop)
    return Permission(kind, start)


def key_range_text(permission: Permission) -> str:
    """Describe the key range, for example "everything under /cluster/"."""
    key = permission.key
    end = permission.range_end
    if (key, end) == (UNBOUNDED, UNBOUNDED):
        return _("all keys")
    if not end:
        return _("the key {key}").format(key=printable(key))
    if end == UNBOUNDED:
        return _("all keys from {key} onwards").format(key=printable(key))
    if end == prefix_end(key):
        text = _("everything under {key}") if key.endswith(b"/") else _("all keys with the prefix {key}")
        return text.format(key=printable(key))
    return _("the keys from {key} up to but excluding {end}").format(key=printable(key), end=printable(end))


def kind_text(kind: str) -> str:
    return {"read": _("read"), "write": _("write"), "readwrite": _("read and write")}[kind]


def permission_text(permission: Permission) -> str:
    """Describe the permission, for example "read and write everything under /cluster/"."""
    return _("{kind} {range}").format(kind=kind_text(permission.kind), range=key_range_text(permission))


def effective_permissions(roles: Iterable[EtcdRole | None]) -> tuple[Permission, ...]:
    """Return the combined permissions of the roles, omitting those that another one includes."""
    permissions = list(
        dict.fromkeys(permission for role in roles if role is not None for permission in role.permissions)
    )
    return tuple(
        permission
        for permission in permissions
        if not any(other != permission and _includes(other, permission) for other in permissions)
    )


def effective_permissions_text(user: EtcdUser, access: AccessState) -> str:
    if ROOT in user.roles:
        return _("do everything, including etcd administration")
    permissions = effective_permissions(access.role(name) for name in user.roles)
    return "; ".join(permission_text(permission) for permission in permissions) or _("nothing")


def _includes(outer: Permission, inner: Permission) -> bool:
    if outer.kind not in ("readwrite", inner.kind):
        return False
    return outer.key <= inner.key and (
        outer.range_end == UNBOUNDED or (_range_end(inner) <= _range_end(outer) and inner.range_end != UNBOUNDED)
    )


def _range_end(permission: Permission) -> bytes:
    return permission.range_end or permission.key + b"\0"


def password_strength(password: str) -> PasswordStrength:
    """Estimate the password strength from its length and variety. Only a hint."""
    kinds = sum((any(map(str.islower, password)), any(map(str.isupper, password)), any(map(str.isdigit, password))))
    kinds += any(not char.isalnum() for char in password)
    if len(password) < 8 or len(set(password)) < 5:
        return PasswordStrength.WEAK
    is_strong = len(password) >= 16 or (len(password) >= 12 and kinds >= 3)
    return PasswordStrength.STRONG if is_strong else PasswordStrength.FAIR
