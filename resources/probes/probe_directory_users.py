"""Probes for a share whose users come from a domain or LDAP. They cannot be listed, so the folders must tell."""

from __future__ import annotations

import itertools
import os
import pwd

from probe_runner import CANNOT_RUN, PERMISSION, Deadline, ProbeFailure
from probe_shares import has_acl, parents, permissions, recycle_bins, subdirectories

BIN_PREFIX = ".recycle-"
WRITE = os.W_OK | os.X_OK
MAX_SAMPLED_FOLDERS = 10
MAX_SAMPLED_ENTRIES = 10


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


def have_recycle_bins(deadline: Deadline, path: str, forced_groups: list[int], preparer: str = "") -> None:
    """Check that bins can be created at all, and by the owners of a sample of the files."""
    try:
        with os.scandir(path) as entries:
            bin_owners = {owner_id(entry) for entry in entries if entry.name.startswith(BIN_PREFIX)} - {0}
        has_bins = bin_owners or os.path.isfile(preparer)
        if not has_bins and is_only_for_root(path, WRITE) and has_writable_subdirectory(path):
            raise ProbeFailure(PERMISSION, f"Deleted files are lost, because only root can create a bin in {path}")
        owners = sampled_owners(path) - bin_owners - {0}
    except OSError as error:
        raise ProbeFailure(CANNOT_RUN, error.strerror or "") from None
    bins = {}
    for uid in sorted(owners):
        deadline.remaining()
        try:
            user = pwd.getpwuid(uid)
        except KeyError:
            continue
        name = user.pw_name.rpartition("\\")[2].lower()
        bins[BIN_PREFIX + name] = [uid, *forced_groups, *os.getgrouplist(user.pw_name, user.pw_gid)]
    recycle_bins(deadline, path, bins, preparer)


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


def owner_id(entry: os.DirEntry[str]) -> int:
    return entry.stat(follow_symlinks=False).st_uid


def sampled_owners(path: str) -> set[int]:
    owners = set()
    for directory in subdirectories(path)[:MAX_SAMPLED_FOLDERS]:
        owners.add(os.stat(directory).st_uid)
        with os.scandir(directory) as entries:
            owners.update(map(owner_id, itertools.islice(entries, MAX_SAMPLED_ENTRIES)))
    return owners
