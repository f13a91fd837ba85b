"""The database of an import. It keeps the lists on disk, so that memory does not grow with the number of files."""

from __future__ import annotations

import itertools
import json
import os
import sqlite3
import threading
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from nascluster_import.model import FOLDER, Entry, Finding, Record
from nascluster_import.permissions import Permissions

_PAGE_ROWS = 1000
_RECORD = ", ".join(Record._fields)
_RECORD_VALUES = ", ".join("?" * len(Record._fields))
_SCHEMA = f"""
PRAGMA journal_mode = WAL;
PRAGMA synchronous = NORMAL;
PRAGMA temp_store = FILE;
CREATE TABLE IF NOT EXISTS imported ({_RECORD}, PRIMARY KEY (path, kind)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS imported_identity ON imported (identity);
CREATE TABLE IF NOT EXISTS announced ({_RECORD}, PRIMARY KEY (path, identity));
CREATE TABLE IF NOT EXISTS compared (path PRIMARY KEY, stamp) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS facts (name PRIMARY KEY, value);
CREATE TABLE IF NOT EXISTS filled_folders (path PRIMARY KEY, link) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS reported_deletions (path PRIMARY KEY) WITHOUT ROWID;
CREATE TEMP TABLE shown_deletions (path PRIMARY KEY);
INSERT INTO shown_deletions SELECT path FROM reported_deletions;
DELETE FROM reported_deletions;
CREATE TEMP TABLE listed ({", ".join(Entry._fields)}, parent, depth, PRIMARY KEY (path));
CREATE INDEX listed_parent ON listed (parent);
CREATE TEMP TABLE permissions (number INTEGER PRIMARY KEY, original UNIQUE, translated, rights DEFAULT 'share');
CREATE TEMP TABLE findings (path, kind, detail, PRIMARY KEY (path, kind));
"""
_ENTRIES = "listed JOIN permissions ON number = listed.permissions LEFT JOIN imported USING (path, kind)"
IS_PENDING = "(imported.version IS NOT listed.version OR imported.rights IS NOT permissions.rights)"
IS_FOLDER = f"kind = '{FOLDER}'"


class Index:
    """Any thread may use it. The temporary tables belong to one run."""

    def __init__(self, file: Path) -> None:
        self._connection = sqlite3.connect(file, check_same_thread=False)
        self._connection.executescript(_SCHEMA)
        self._lock = threading.Lock()
        self._queue_numbers = itertools.count()

    def execute(self, statement: str, *values: object) -> list[Any]:
        with self._lock, self._connection:
            return self._connection.execute(statement, values).fetchall()

    def execute_many(self, statement: str, rows: Iterable[Sequence[object]]) -> None:
        with self._lock, self._connection:
            self._connection.executemany(statement, rows)

    def stream(self, query: str) -> Iterator[Any]:
        """Yield the rows that the query has now. The tables may change meanwhile."""
        queue = f"queue{next(self._queue_numbers)}"
        self.execute(f"CREATE TEMP TABLE {queue} AS {query}")
        done = 0
        while rows := self.execute(f"SELECT * FROM {queue} WHERE rowid > ? ORDER BY rowid LIMIT ?", done, _PAGE_ROWS):
            done += len(rows)
            yield from rows
        self.execute(f"DROP TABLE {queue}")

    def entries(self, condition: str, order: str = "parent, path") -> Iterator[Entry]:
        columns = ", ".join(f"listed.{name}" for name in Entry._fields)
        return map(Entry._make, self.stream(f"SELECT {columns} FROM {_ENTRIES} WHERE {condition} ORDER BY {order}"))

    def measure(self, condition: str) -> tuple[int, int]:
        """Return the number of such entries and their bytes."""
        count, size = self.execute(f"SELECT count(*), total(used) FROM {_ENTRIES} WHERE {condition}")[0]
        return count, int(size)

    def translated_permissions(self, entry: Entry) -> tuple[Permissions | None, str]:
        """Return the entry's permissions on the cluster, or None for the share's own, and their digest."""
        text, rights = self.execute("SELECT translated, rights FROM permissions WHERE number = ?", entry.permissions)[0]
        return Permissions(*json.loads(text)) if text else None, rights

    def record(self, path: bytes, kind: str) -> Record | None:
        rows = self.execute("SELECT * FROM imported WHERE path = ? AND kind = ?", path, kind)
        return Record(*rows[0]) if rows else None

    def store(self, *records: Record, table: str = "imported") -> None:
        self.execute_many(f"INSERT OR REPLACE INTO {table} VALUES ({_RECORD_VALUES})", records)

    def forget(self, path: bytes, kind: str) -> None:
        self.execute("DELETE FROM imported WHERE path = ? AND kind = ?", path, kind)

    def mark_parents_changed(self, *paths: bytes) -> None:
        parents = {(os.path.dirname(path),) for path in paths}
        self.execute_many(f"UPDATE imported SET stamp = '' WHERE path = ? AND {IS_FOLDER}", parents)

    def add_finding(self, path: bytes, finding: Finding, detail: str = "") -> None:
        self.execute("INSERT OR REPLACE INTO findings VALUES (?, ?, ?)", path, finding.value, os.fsencode(detail))

    def has_finding(self, finding: Finding, *paths: bytes) -> bool:
        query = f"SELECT 1 FROM findings WHERE kind = ? AND path IN ({', '.join('?' * len(paths))})"
        return bool(self.execute(query, finding.value, *paths))

    def keep_reported_deletions(self) -> None:
        """Let the next run, and no later one, delete what this run's report shows as deleted at the source."""
        statement = "INSERT OR IGNORE INTO reported_deletions SELECT path FROM findings WHERE kind IN (?, ?)"
        self.execute(statement, Finding.DELETED_AT_SOURCE.value, Finding.DELETION_NOT_SHOWN.value)

    def was_deletion_shown(self, path: bytes) -> bool:
        return bool(self.execute("SELECT 1 FROM shown_deletions WHERE path = ?", path))

    def sync(self) -> None:
        """Make what has been stored survive a power cut."""
        self.execute("PRAGMA main.wal_checkpoint")

    def fact(self, name: str, default: Any = None) -> Any:
        rows = self.execute("SELECT value FROM facts WHERE name = ?", name)
        return json.loads(rows[0][0]) if rows else default

    def store_fact(self, name: str, value: object) -> None:
        self.execute("INSERT OR REPLACE INTO facts VALUES (?, ?)", name, json.dumps(value))
