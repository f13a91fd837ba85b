"""Tell the import's own changes from those of users, also after a crash."""

from __future__ import annotations

import os
import stat
import threading

from nascluster_import.destination import Folder, clear_staging
from nascluster_import.model import Finding, Record, Skipped, digest
from nascluster_import.names import fold_case
from nascluster_import.run import Run
from nascluster_import.source_reader import read_attributes

_CACHED_FOLDERS = 64


def file_identity(info: os.stat_result) -> str:
    """Return what a rename leaves as it is."""
    return f"{info.st_ino}:{info.st_size}:{info.st_mtime_ns}"


def read_stamp(parent: Folder, name: str, info: os.stat_result) -> str:
    """On GlusterFS, a new stream or Windows ACL leaves the change time as it is."""
    attributes = read_attributes(f"/proc/self/fd/{parent.live}/{name}") if stat.S_ISREG(info.st_mode) else {}
    return digest(info.st_ctime_ns, attributes)


def is_as_imported(record: Record, parent: Folder, name: str, info: os.stat_result) -> bool:
    return record.identity == file_identity(info) and record.stamp == read_stamp(parent, name, info)


class TakenNames:
    """The names in the folders that were used last, so that a large folder is not listed for every batch."""

    def __init__(self) -> None:
        self._names: dict[str, set[str]] = {}
        self._lock = threading.Lock()

    def includes(self, parent: Folder, target: str) -> bool:
        """Return whether the folder has this name in any case, which is the same name to an SMB client."""
        path, name = os.path.split(target)
        with self._lock:
            names = self._names.pop(path, None)
            if names is None:
                names = set(map(fold_case, os.listdir(parent.live)))
            self._names[path] = names
            if len(self._names) > _CACHED_FOLDERS:
                del self._names[next(iter(self._names))]
        return fold_case(name) in names

    def require_free(self, parent: Folder, target: str) -> None:
        if self.includes(parent, target):
            raise Skipped(Finding.CONFLICT)


class Changes:
    """Some changes of files. Each is announced before it is made, and recorded once it is observed."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._announced: list[Record] = []
        self._claimed_identities: set[str] = set()

    def announce(self, *records: Record) -> None:
        self._run.index.store(*records, table="announced")
        self._announced += records

    def claim(self, parent: Folder, name: str, record: Record | None) -> bool:
        """Return whether the name exists. Raises Skipped unless the import may change what it names."""
        if record:
            self._run.destination.require_closed(record.target)
        info = parent.look_up(name)
        if info is None:
            return False
        if record is None or record.identity != file_identity(info):
            raise Skipped(Finding.CONFLICT)
        if record.identity not in self._claimed_identities:
            if not is_as_imported(record, parent, name, info):
                raise Skipped(Finding.CONFLICT)
            if info.st_nlink > 1:  # The change time of its other names is about to change too.
                rows = self._run.index.execute("SELECT * FROM imported WHERE identity = ?", record.identity)
                self.announce(*map(Record._make, rows))
                self._claimed_identities.add(record.identity)
        return True

    def settle(self) -> None:
        observed = []

        def observe(parent: Folder, name: str, record: Record) -> None:
            info = parent.look_up(name)
            if info and file_identity(info) == record.identity:
                try:
                    if stat.S_ISREG(info.st_mode):
                        self._run.destination.sync_file(parent, name)
                except OSError:  # The error is reported only once, so the next pass must copy the file again.
                    self._run.index.store(record._replace(version="", stamp=read_stamp(parent, name, info)))
                    raise
                observed.append(record._replace(stamp=read_stamp(parent, name, info)))

        self._run.visit(self._announced, observe)
        if observed:
            self._run.destination.sync()
        self._run.index.store(*observed)
        keys = [(record.path, record.identity) for record in self._announced]
        self._run.index.execute_many("DELETE FROM announced WHERE path = ? AND identity = ?", keys)
        self._announced.clear()
        self._claimed_identities.clear()


def settle_interrupted_changes(run: Run) -> None:
    if rows := run.index.execute("SELECT * FROM announced ORDER BY path"):
        with run.destination.open_staging(run.directory.name) as staging:
            clear_staging(staging)  # Deleting a hard link there later would look like a user's change.
        changes = Changes(run)
        changes.announce(*map(Record._make, rows))
        changes.settle()
