"""Repair the permissions that imports of earlier releases have left in a share. It can be repeated."""

from __future__ import annotations

import errno
import os
import sqlite3
import stat
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Any

from nascluster_node.names import SNAPSHOTS, is_internal_name

from nascluster_import.account_map import ids_of_sids
from nascluster_import.audience import compare_permissions
from nascluster_import.changes import file_identity, read_stamp
from nascluster_import.derived_acl import AclRules, derive_permissions, inheritable_by_everyone
from nascluster_import.destination import Folder, open_below, opened
from nascluster_import.folders import folder_identity
from nascluster_import.model import FOLDER, Skipped
from nascluster_import.move_guards import Place, VolumeWatch
from nascluster_import.names import usable_name
from nascluster_import.permissions import (
    WINDOWS_ACL,
    Permissions,
    inherit_permissions,
    read_permissions,
    write_permissions,
)
from nascluster_import.restrictions import CLOSED
from nascluster_import.source_reader import READ_FLAGS
from nascluster_import.tools import run_in_parallel
from nascluster_import.windows_acl import (
    READ,
    WindowsAcl,
    effective_entries,
    replace_descriptor,
    unpack_acl,
    unpack_stored_acl,
)

_NOTHING_TO_REPAIR = (errno.ENODATA, errno.ENOENT, errno.ESTALE, errno.ELOOP)  # No ACL, or changed meanwhile


class _Records:
    """The list of imported files, if the import is unfinished. A pass must not take a repair for a user's change."""

    def __init__(self, connection: sqlite3.Connection | None) -> None:
        self._connection = connection
        self._lock = threading.Lock()

    @contextmanager
    def following(self, parent: int, name: str, fd: int) -> Iterator[None]:
        """The next pass gives it its permissions anew, unless a user had changed it before."""
        is_folder = stat.S_ISDIR(os.fstat(fd).st_mode)

        def mark() -> str:
            return folder_identity(fd) if is_folder else read_stamp(Folder(parent, parent), name, os.fstat(fd))

        before = mark()
        yield
        if self._connection is None:
            return
        with self._lock, self._connection:
            if is_folder:
                update = f"UPDATE imported SET rights = '', identity = ? WHERE identity = ? AND kind = '{FOLDER}'"
                self._connection.execute(update, (mark(), before))
            else:
                update = "UPDATE imported SET rights = '', stamp = ? WHERE stamp = ? AND identity = ?"
                self._connection.execute(update, (mark(), before, file_identity(os.fstat(fd))))


def repair(directory: Path, request: dict[str, Any]) -> None:
    """`request` has the share's `destination`, and the import's `folder` and `private_folders`. Raises RunFailed."""
    destination = request["destination"]
    place = Place(destination["volume"], destination["mount"], destination["directory"])
    place.require_available()
    index = directory / "index.sqlite"
    with ExitStack() as stack:
        connection = sqlite3.connect(index, check_same_thread=False) if index.exists() else None
        records = _Records(connection and stack.enter_context(closing(connection)))
        volume = stack.enter_context(opened(place.mount, os.O_DIRECTORY))
        top = stack.enter_context(open_below(volume, place.directory))
        watch = VolumeWatch(place)
        for path in request["private_folders"]:
            _close_folder(top, request["folder"], path, records)
        if destination["has_windows_acls"]:
            _AclRepair(top, records, watch, admits_guests=destination["admits_guests"]).run()
        watch.check_now()
        place.flush(top)


def _close_folder(top: int, import_folder: str, source_path: str, records: _Records) -> None:
    """Leave one alone that an administrator has restricted since."""
    path = "/".join(usable_name(name.encode(), "utf-8") for name in source_path.split("/"))
    with suppress(Skipped), open_below(top, import_folder) as imported, open_below(imported, path) as fd:
        above = read_permissions(imported)
        present = read_permissions(fd)
        is_restricted = compare_permissions(above, present, AclRules.WINDOWS, is_folder=True).lost & READ
        if not is_restricted or present == inherit_permissions(above, is_folder=True):
            with records.following(fd, ".", fd):
                write_permissions(fd, CLOSED, {}, is_new=False)


class _AclRepair:
    """Translates the generic rights in all Windows ACLs below a folder, also in those that Samba has passed on."""

    def __init__(self, top: int, records: _Records, watch: VolumeWatch, *, admits_guests: bool) -> None:
        self._top = top
        self._records = records
        self._watch = watch
        self._admits_guests = admits_guests
        self._subfolders = [""]

    def run(self) -> None:
        while level := self._subfolders:
            self._subfolders = []
            run_in_parallel(self._repair_folder, level)

    def _repair_folder(self, path: str) -> None:
        self._watch.check()
        with suppress(Skipped), open_below(self._top, path) as fd, os.scandir(fd) as entries:
            self._repair_entry(fd, ".")
            for entry in entries:
                if entry.name == SNAPSHOTS or (not path and is_internal_name(entry.name)):
                    continue
                if entry.is_dir(follow_symlinks=False):
                    self._subfolders.append(os.path.join(path, entry.name))
                elif entry.is_file(follow_symlinks=False):
                    self._repair_entry(fd, entry.name)

    def _repair_entry(self, parent: int, name: str) -> None:
        try:
            if self._repaired_acl(os.getxattr(f"/proc/self/fd/{parent}/{name}", WINDOWS_ACL, follow_symlinks=False)):
                with opened(name, READ_FLAGS, parent) as fd, self._records.following(parent, name, fd):
                    self._write_repaired_acl(fd)
        except OSError as error:
            if error.errno not in _NOTHING_TO_REPAIR:
                raise

    def _repaired_acl(self, attribute: bytes) -> WindowsAcl | None:
        """Return None if it needs no repair, or is of a kind that no import stores."""
        with suppress(ValueError):
            acl = unpack_acl(attribute) if self._admits_guests else inheritable_by_everyone(unpack_acl(attribute))
            if acl != unpack_stored_acl(attribute):
                return acl
        return None

    def _write_repaired_acl(self, fd: int) -> None:
        attribute = os.getxattr(fd, WINDOWS_ACL)
        acl = self._repaired_acl(attribute)
        if acl is None:
            return
        if effective_entries(acl) == effective_entries(unpack_stored_acl(attribute)):
            os.setxattr(fd, WINDOWS_ACL, replace_descriptor(attribute, acl))
        else:  # Nobody had these rights so far, so the POSIX ACL may lack them too.
            write_permissions(fd, _derive_again(read_permissions(fd), acl), {}, is_new=False)


def _derive_again(present: Permissions, acl: WindowsAcl) -> Permissions:
    uids, gids = ids_of_sids(frozenset(entry.sid for entry in acl.entries))
    derived = derive_permissions(
        acl, AclRules.WINDOWS, {**uids, acl.owner: present.uid}, {**gids, acl.group: present.gid}
    )
    return derived._replace(mode=derived.mode | present.mode & ~0o777, default=present.default)
