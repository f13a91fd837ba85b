"""The `etcdctl user`, `role` and `auth` commands. Passwords go to standard input, never into the arguments.

A permission's keys are written as etcdctl expects them: KEY, KEY END, `--prefix=true KEY` or `--from-key=true KEY`.
Bytes that are not valid UTF-8 are preserved (surrogateescape).
"""

from functools import partial

from nasclustergui.core.command import Command, Secret
from nasclustergui.remote.etcd.users import Permission
from nasclustergui.remote.keyvalue.types import prefix_end, to_bytes
from nasclustergui.subsystems.etcd.access.model import UNBOUNDED
from nasclustergui.subsystems.etcd.commands import etcdctl

_PREFIX_FLAG = "--prefix=true"
_FROM_KEY_FLAG = "--from-key=true"
_ALL_KEYS = (UNBOUNDED, UNBOUNDED)


# These take the role name, the user name, or both.
role_add = partial(etcdctl, "role", "add")
role_delete = partial(etcdctl, "role", "delete")
user_add_without_password = partial(etcdctl, "user", "add", "--no-password")  # for login by client certificate
user_grant_role = partial(etcdctl, "user", "grant-role")
user_revoke_role = partial(etcdctl, "user", "revoke-role")
user_delete = partial(etcdctl, "user", "delete")
auth_disable = partial(etcdctl, "auth", "disable")


def role_grant_prefix(role: str, prefix: str) -> Command:
    """Build the command that grants a role read and write access to a prefix."""
    return etcdctl("role", "grant-permission", _PREFIX_FLAG, role, "readwrite", prefix)


def role_grant_permission(role: str, permission: Permission) -> Command:
    flags, keys = _range_arguments(permission)
    return etcdctl("role", "grant-permission", *flags, role, permission.kind, *keys)


def role_revoke_permission(role: str, permission: Permission) -> Command:
    flags, keys = _range_arguments(permission)
    return etcdctl("role", "revoke-permission", *flags, role, *keys)


def user_add(user: str, password: Secret) -> Command:
    return etcdctl("user", "add", "--interactive=false", user, secret=password)


def user_change_password(user: str, password: Secret) -> Command:
    return etcdctl("user", "passwd", "--interactive=false", user, secret=password)


def auth_enable(root_password: Secret) -> Command:
    """Build the command that enables authentication. The password is used to verify the result and to roll back."""
    return etcdctl("auth", "enable", secret=root_password)


def parse_permission(argv: tuple[str, ...]) -> tuple[str, Permission]:
    """Parse the role and permission of a `grant-permission` or `revoke-permission` command.

    The latter has no kind, so "readwrite" is returned.
    """
    flags = {word for word in argv[3:] if word in (_PREFIX_FLAG, _FROM_KEY_FLAG)}
    words = [word for word in argv[3:] if word not in (_PREFIX_FLAG, _FROM_KEY_FLAG)]
    role = words[0]
    rest = words[1:]
    kind, keys = (rest[0], rest[1:]) if argv[2] == "grant-permission" else ("readwrite", rest)
    key = to_bytes(keys[0])
    if _PREFIX_FLAG in flags:
        start = key or UNBOUNDED
        return role, Permission(kind, start, prefix_end(key) if key else UNBOUNDED)
    if _FROM_KEY_FLAG in flags:
        return role, Permission(kind, key or UNBOUNDED, UNBOUNDED)
    return role, Permission(kind, key, to_bytes(keys[1]) if len(keys) > 1 else b"")


def _range_arguments(permission: Permission) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the etcdctl flags and key arguments for the permission's range."""
    key = permission.key.decode("utf-8", "surrogateescape")
    end = permission.range_end
    if (permission.key, end) == _ALL_KEYS:
        return (_PREFIX_FLAG,), ("",)
    if end == prefix_end(permission.key) and end != UNBOUNDED:
        return (_PREFIX_FLAG,), (key,)
    if end == UNBOUNDED:
        return (_FROM_KEY_FLAG,), (key,)
    return (), (key, end.decode("utf-8", "surrogateescape")) if end else (key,)
