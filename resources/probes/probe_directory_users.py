"""Probes for a share whose users come from a domain or LDAP. They cannot be listed, so the folders must tell."""

from __future__ import annotations

import os

from probe_runner import CANNOT_RUN, PERMISSION, Deadline, ProbeFailure
from probe_shares import has_acl, parents, permissions, subdirectories

WRITE = os.W_OK | os.X_OK


def anyone_has_access(deadline: Deadline, path: str, write: bool) -> None:
    """Check that neither the directory nor a parent is closed to everybody but root."""
    try:
        for directory in (*parents(path), path):
            if is_only_for_root(directory, os.X_OK):
                raise ProbeFailure(PERMISSION, f"Only root can enter {directory} ({permissions(directory)})")
        if write and is_only_for_root(path, WRITE) and not has_writable_subdirectory(path):
            raise ProbeFailure(PERMISSION, f"Only root can write to {path} ({permissions(path)})")
    except OSError as error:  # Faults of the directory are left to `shares.access`.
        raise ProbeFailure(CANNOT_RUN, error.strerror or "") from None


def is_only_for_root(path: str, rights: int) -> bool:
    """With an ACL, the group's bits are its mask."""
    status = os.stat(path)
    granted = [status.st_mode]
    if status.st_gid or has_acl(path):
        granted.append(status.st_mode >> 3)
    if status.st_uid:
        granted.append(status.st_mode >> 6)
    return all(bits & rights != rights for bits in granted)


def has_writable_subdirectory(path: str) -> bool:
    return not all(is_only_for_root(directory, WRITE) for directory in subdirectories(path))
