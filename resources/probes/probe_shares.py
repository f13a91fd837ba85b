"""The access probes for the directory of an SMB share or an NFS export."""

from __future__ import annotations

import itertools
import os
import stat
from typing import Any

from probe_runner import CANNOT_RUN, DENIED, NO_INODES, NO_SPACE, PERMISSION, READ_ONLY, Deadline, ProbeFailure

MAX_SUBDIRECTORIES = 100
NOBODY = 65534


def access(
    deadline: Deadline,
    path: str,
    users: list[list[int]],
    write: bool,
    checks_parents: bool = False,
    has_other_users: bool = False,
    allows_subdirectories: bool = False,
) -> None:
    """Check that at least one user can enter the directory and, with `write`, could create a file. Changes nothing.

    Args:
        users: For each, the user ID and then the group IDs. If there are none, permissions are not checked.
        checks_parents: Whether the server looks up the whole path as the user.
        has_other_users: Whether clients may also act as any other user but root, such as the directory's owner.
        allows_subdirectories: Whether it is enough that one of its subdirectories is writable.
    """
    try:
        usage = os.statvfs(path)
        os.chdir(path)
    except PermissionError:
        raise ProbeFailure(CANNOT_RUN, "Root is squashed and cannot enter the directory") from None
    if write:
        require_space(usage)
    if not users:
        return

    def is_usable(directory: str, write: bool = write) -> bool:
        deadline.remaining()
        os.chdir(directory)  # As root, like the server. GlusterFS checks no parent whose lookup is then cached.
        name = directory if checks_parents else "."
        if any(user_has_access(user, name, write) for user in users):
            return True
        return has_other_users and (has_acl(directory) or user_has_access(owner(directory), name, write))

    # On GlusterFS, a closed parent turns clients away only whenever a cached lookup expires. So check each by itself.
    for parent in parents(path) if checks_parents else ():
        if not is_usable(parent, write=False):
            raise ProbeFailure(PERMISSION, f"No allowed user can enter {parent} ({permissions(parent)})")
    if not is_usable(path) and not (write and allows_subdirectories and any(map(is_usable, subdirectories(path)))):
        action = "write to" if write else "enter"
        raise ProbeFailure(PERMISSION, f"No allowed user can {action} {path} ({permissions(path)})")


def holder_access(deadline: Deadline, holder_mount: str, **arguments: Any) -> None:
    """Run `access` if this node has a failover volume mounted at `holder_mount`. It may leave at any moment."""
    elsewhere = ProbeFailure(CANNOT_RUN, "The node does not hold the volume")
    if not is_mounted(holder_mount):
        raise elsewhere
    try:
        access(deadline, **arguments)
    except (OSError, ProbeFailure):
        if not is_mounted(holder_mount):
            raise elsewhere from None
        raise


def is_mounted(path: str) -> bool:
    with open("/proc/mounts", "rb") as table:
        return f" {path} ".encode() in table.read()


def can_enter(deadline: Deadline, path: str, user: list[int]) -> None:
    """Check that the user can enter the directory. Other faults of the directory are left to `access`."""
    try:
        os.chdir(path)
    except OSError as error:
        raise ProbeFailure(CANNOT_RUN, error.strerror or "") from None
    if not user_has_access(user, ".", write=False):
        raise ProbeFailure(DENIED, f"User {user[0]} cannot enter {path} ({permissions(path)})")


def is_open_to_users(deadline: Deadline, path: str) -> None:
    """Fail if the directory is as it was created for the user nobody, and no subdirectory is another user's."""
    try:
        if permissions(path) != f"owner {NOBODY}:{NOBODY}, mode 775" or has_acl(path):
            return
        for directory in subdirectories(path):
            deadline.remaining()
            if owner(directory) != [NOBODY, NOBODY] or os.stat(directory).st_mode & stat.S_IWOTH:
                return
    except OSError as error:  # Faults of the directory are left to `access`.
        raise ProbeFailure(CANNOT_RUN, error.strerror or "") from None
    raise ProbeFailure(PERMISSION, f"Ordinary users cannot write to {path} ({permissions(path)})")


def can_list(deadline: Deadline, path: str) -> None:
    os.listdir(path)


def require_space(usage: os.statvfs_result) -> None:
    if usage.f_flag & os.ST_RDONLY:
        raise ProbeFailure(READ_ONLY)
    if usage.f_blocks and not usage.f_bavail:
        raise ProbeFailure(NO_SPACE)
    if usage.f_files and not usage.f_favail:
        raise ProbeFailure(NO_INODES)


def user_has_access(user: list[int], path: str, write: bool) -> bool:
    uid, *groups = user
    os.setgroups(groups)
    os.setresgid(groups[0], groups[0], 0)
    os.setresuid(uid, uid, 0)
    try:
        return os.access(path, os.X_OK | os.W_OK if write else os.X_OK)
    finally:
        os.setresuid(0, 0, 0)


def owner(path: str) -> list[int]:
    """Return the directory's owner and group, with nobody in the place of root."""
    status = os.stat(path)
    return [status.st_uid or NOBODY, status.st_gid or NOBODY]


def has_acl(path: str) -> bool:
    try:
        return bool(os.getxattr(path, "system.posix_acl_access"))
    except OSError:
        return False


def parents(path: str) -> list[str]:
    """Return the directories above this one, from the top."""
    parent = os.path.dirname(path)
    return [] if parent == path else [*parents(parent), parent]


def subdirectories(path: str) -> list[str]:
    with os.scandir(path) as entries:
        visible = (entry for entry in itertools.islice(entries, MAX_SUBDIRECTORIES) if not entry.name.startswith("."))
        return [entry.path for entry in visible if entry.is_dir(follow_symlinks=False)]


def permissions(path: str) -> str:
    status = os.stat(path)
    return f"owner {status.st_uid}:{status.st_gid}, mode {status.st_mode & 0o7777:o}"
