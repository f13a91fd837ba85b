"""Withhold what users have deleted from folders that they can no longer enter, and give it back once they can.

Usage: withhold_bins.py SHARES CHANGE
Both are JSON. Each share has a "path", a "forced_group" and "is_flat". The change has either "users", of whom some are
"losing" a group, or a "folder" with its POSIX ACL "before". An empty one concerns all users and folders.
Clients can change their bins, so no link is followed.
"""

from __future__ import annotations

import grp
import json
import os
import pwd
import stat
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import count
from pathlib import Path
from typing import Any

from nascluster_node.names import SNAPSHOTS
from nascluster_node.posix_rights import SEARCH, Reader, Rights, read_rights

BIN_PREFIX = ".recycle-"
WITHHELD_MARK = "trusted.nascluster.withheld"
SEARCH_SECONDS = 30
ACL_TAGS = {"user:N": 0x02, "group:": 0x04, "group:N": 0x08}


@contextmanager
def open_folder(name: str, parent: int | None = None) -> Iterator[int]:
    descriptor = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=parent)
    try:
        yield descriptor
    finally:
        os.close(descriptor)


def list_entries(folder: int, *, folders: bool) -> list[str]:
    with os.scandir(folder) as entries:
        return [entry.name for entry in entries if entry.is_dir(follow_symlinks=False) == folders]


def is_closed(path: Path, reader: Reader) -> bool | None:
    """Return None if there is no such folder."""
    with suppress(FileNotFoundError, NotADirectoryError):
        status = path.lstat()
        if stat.S_ISDIR(status.st_mode):
            return not read_rights(str(path), status).allow(reader, SEARCH)
    return None


def withhold(folder: int) -> None:
    os.setxattr(folder, WITHHELD_MARK, b"yes")
    os.fchown(folder, 0, -1)
    os.fchmod(folder, 0o700)


def follow_folders(in_bin: int, original: Path, reader: Reader, changed: Path) -> None:
    """Compare the folders of a bin with those that they stand for, as far as they concern the changed one."""
    for name in list_entries(in_bin, folders=True):
        path = original / name
        closed = is_closed(path, reader) if path.is_relative_to(changed) or changed.is_relative_to(path) else None
        if closed is None:
            continue
        with suppress(FileNotFoundError), open_folder(name, in_bin) as folder:
            if closed:
                withhold(folder)
                continue
            follow_folders(folder, path, reader, changed)
            if os.fstat(folder).st_uid == 0 and WITHHELD_MARK in os.listxattr(folder):
                os.fchown(folder, reader.uid, -1)
                os.removexattr(folder, WITHHELD_MARK)


def withhold_loose_files(user_bin: int) -> None:
    """Nothing tells from which folder the files of a flat bin are. Without space for a folder, root gets each."""
    files = list_entries(user_bin, folders=False)
    if not files:
        return
    taken = os.listdir(user_bin)
    name = next(name for number in count(1) if (name := f"Withheld {number}") not in taken)
    try:
        os.mkdir(name, 0o700, dir_fd=user_bin)
    except OSError:
        for file in files:
            close_file(file, user_bin)
        return
    with open_folder(name, user_bin) as folder:
        os.fchown(folder, 0, -1)
        os.fchmod(folder, 0o700)
        for file in files:
            with suppress(FileNotFoundError):
                os.rename(file, file, src_dir_fd=user_bin, dst_dir_fd=folder)


def close_file(name: str, folder: int) -> None:
    if not stat.S_ISREG(os.lstat(name, dir_fd=folder).st_mode):
        return
    descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=folder)
    try:
        if os.fstat(descriptor).st_nlink == 1:  # Otherwise, it is still in use elsewhere.
            os.fchown(descriptor, 0, -1)
            os.fchmod(descriptor, 0o600)
    finally:
        os.close(descriptor)


def may_have_closed_folder(share: Path, reader: Reader) -> bool:
    deadline = time.monotonic() + SEARCH_SECONDS
    for folder, names, _files in os.walk(share):
        names[:] = [name for name in names if not name.startswith((BIN_PREFIX, SNAPSHOTS))]
        if is_closed(Path(folder), reader) or time.monotonic() > deadline:
            return True
    return False


def parse_acl(acl: dict[str, Any]) -> Rights:
    """Convert the application's form, whose trustees are such as "user:" and "group:1001"."""
    bits = {entry["trustee"]: entry["rights"] for entry in acl["entries"]}
    entries = []
    for trustee, rights in bits.items():
        kind, _colon, number = trustee.partition(":")
        if tag := ACL_TAGS.get(f"{kind}:N" if number else trustee):
            entries.append((tag, rights, int(number or 0)))
    uid, gid = (int(acl[name].partition(":")[2]) for name in ("owner", "group"))
    return Rights(
        uid, gid, bits["user:"] << 6 | bits.get("mask:", bits["group:"]) << 3 | bits["other:"], tuple(entries)
    )


def has_lost_a_folder(share: Path, user: str, reader: Reader, change: dict[str, Any]) -> bool:
    if "folder" not in change:
        return user in change.get("losing", [user]) and may_have_closed_folder(share, reader)
    could_enter = change["before"] is None or parse_acl(change["before"]).allow(reader, SEARCH)
    return could_enter and bool(is_closed(Path(change["folder"]), reader))


def forced_groups(name: str) -> list[int]:
    """With "+", Samba forces the group only on its members."""
    with suppress(KeyError):
        return [grp.getgrnam(name).gr_gid]
    return []


def check_bin(share: dict[str, Any], user_bin: int, change: dict[str, Any]) -> None:
    try:
        user = pwd.getpwuid(os.fstat(user_bin).st_uid)
    except KeyError:  # Nobody can log in with this ID.
        return
    if user.pw_uid == 0 or user.pw_name not in change.get("users", [user.pw_name]):
        return
    groups = (*os.getgrouplist(user.pw_name, user.pw_gid), *forced_groups(share["forced_group"]))
    reader = Reader(user.pw_uid, frozenset(groups))
    top = Path(share["path"])
    follow_folders(user_bin, top, reader, changed=Path(change.get("folder", top)))
    if share["is_flat"] and has_lost_a_folder(top, user.pw_name, reader, change):
        withhold_loose_files(user_bin)


def main(shares: list[dict[str, Any]], change: dict[str, Any]) -> None:
    for share in shares:
        with suppress(FileNotFoundError), open_folder(f"{share['path']}/.") as top:
            for name in list_entries(top, folders=True):
                if name.startswith(BIN_PREFIX):
                    with suppress(FileNotFoundError), open_folder(name, top) as user_bin:
                        check_bin(share, user_bin, change)


if __name__ == "__main__":
    try:
        main(*map(json.loads, sys.argv[1:]))
    except OSError as failure:
        sys.exit(str(failure))
