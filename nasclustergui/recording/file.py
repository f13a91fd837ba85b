"""The recording file, which stores responses with their validity periods, and streams.

It is an SQLite database. A response is stored under a source (a node, etcd or a subsystem) and a request (a key for
what was read, such as a command line). A stream is a named series of timestamped entries, such as metrics.

Tables: `about` holds the metadata, `question` the sources and requests, `answer` the response bodies, and `said`
which response applied to which request in which period. See docs/design/recordings.md.
"""

import errno
import json
import os
import sqlite3
import struct
import threading
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, suppress
from hashlib import blake2b
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.units import format_count
from nasclustergui.local.files import create_private_file, file_too_large_error, open_regular_file
from nasclustergui.recording import limits

FORMAT = 1  # PRAGMA user_version
APPLICATION_ID = 0x4E415352  # PRAGMA application_id: "NASR"
_BUSY_TIMEOUT = 30.0  # Seconds to wait for a concurrent reader or writer on a slow disk.
_DEFLATE_WINDOW = 32 * 1024  # The size of deflate's window, in bytes.
_MAX_COMPRESSED_BLOCK = 8 * 1024  # A stream starts a new block beyond this compressed size.
_ENTRY_HEADER = struct.Struct("<dI")  # Unix time, length
_MAX_UNCOMPRESSED_BLOCK = 4 * 2**20  # A stream starts a new block beyond this uncompressed size.
_MALFORMED_DATA_ERRORS = (TypeError, ValueError, LookupError, AttributeError, OverflowError, RecursionError)

_TABLES = f"""
PRAGMA application_id = {APPLICATION_ID};
PRAGMA user_version = {FORMAT};
CREATE TABLE about (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE question (id INTEGER PRIMARY KEY, source TEXT NOT NULL, text TEXT NOT NULL, UNIQUE (source, text));
CREATE TABLE answer (id INTEGER PRIMARY KEY, digest BLOB, base INTEGER, body BLOB NOT NULL);
CREATE UNIQUE INDEX digests ON answer (digest) WHERE digest IS NOT NULL;
CREATE TABLE said (question INTEGER, since REAL, until REAL, answer INTEGER, PRIMARY KEY (question, since))
    WITHOUT ROWID;
CREATE TABLE stream (name TEXT, since REAL, until REAL, body BLOB NOT NULL, PRIMARY KEY (name, since)) WITHOUT ROWID;
"""
_SELECT_SPANS_SQL = "SELECT since, until FROM said UNION ALL SELECT since, until FROM stream"


class _DeltaBase(NamedTuple):
    """A response that later ones are delta-compressed against. `compressed_size` is its own compressed size."""

    id: int
    body: bytes
    compressed_size: int


class _Block:
    """The stream entries that have been compressed into the current block so far."""

    def __init__(self, since: float) -> None:
        self.since = self.until = since
        self.compressed = b""
        self._uncompressed_size = 0
        self._compressor = zlib.compressobj(level=9)

    def add(self, frames: bytes, until: float) -> None:
        self.compressed += self._compressor.compress(frames) + self._compressor.flush(zlib.Z_SYNC_FLUSH)
        self._uncompressed_size += len(frames)
        self.until = until

    @property
    def is_full(self) -> bool:
        return len(self.compressed) > _MAX_COMPRESSED_BLOCK or self._uncompressed_size > _MAX_UNCOMPRESSED_BLOCK


class RecordedAnswer(NamedTuple):
    """A response that stayed the same from `since` to `until`, the Unix times of its first and last occurrence."""

    source: str
    request: str
    since: float
    until: float
    body: bytes


class StreamEntry(NamedTuple):
    """An entry of a stream, with its Unix time."""

    at: float  # Unix time.
    data: bytes


class TimeSpan(NamedTuple):
    since: float
    until: float


class InvalidRecording(NasError):
    """The file is not a recording, is damaged, or was written by a later release."""


class RecordingFile:
    """An open recording file. Thread-safe.

    Attributes:
        metadata: The metadata passed to `create`.
        damaged: Whether the file can no longer be written for a reason other than the disk.
    """

    def __init__(self, path: Path, *, write: bool = False) -> None:
        """Open an existing file. Raises InvalidRecording."""
        self.path = path
        self.damaged = self._closed = False
        self._lock = threading.Lock()
        self._request_ids: dict[tuple[str, str], int] = {}
        self._bases: dict[int, _DeltaBase] = {}  # By request ID.
        self._blocks: dict[str, _Block] = {}  # By stream name.
        try:
            with open_regular_file(path) as file:
                if not write and os.fstat(file.fileno()).st_size > limits.MAX_FILE_BYTES:
                    raise file_too_large_error(limits.MAX_FILE_BYTES)
            with self._parsing(), ExitStack() as on_failure:
                self._db = on_failure.enter_context(closing(_connect(path, write)))
                self._check_format()
                self.metadata: Mapping[str, Any] = self._read_metadata()
                if not write:
                    limits.check_rows(self._db)
                on_failure.pop_all()
        except OSError as error:
            text = _("{path} cannot be read: {reason}.").format(path=path, reason=os_error_text(error))
            raise InvalidRecording(text) from error

    def _read_metadata(self) -> dict[str, Any]:
        rows = self._db.execute("SELECT name, CAST(value AS BLOB) FROM about")
        metadata = {str(name): json.loads(limits.checked_body(value)) for name, value in rows}
        limits.check_metadata(metadata)
        return metadata

    def _check_format(self) -> None:
        kind, version = (
            self._db.execute(f"PRAGMA {name}").fetchone()[0] for name in ("application_id", "user_version")
        )
        if kind != APPLICATION_ID:
            raise InvalidRecording(_("{file} is not a recording.").format(file=self.path))
        if version > FORMAT:
            hint = _("Open it with the version that created it, or a newer one.")
            raise InvalidRecording(_("{file} was created by a newer version.").format(file=self.path), hint=hint)
        if self.path.stat().st_size % self._db.execute("PRAGMA page_size").fetchone()[0]:
            # SQLite would only notice when it reads that page.
            raise sqlite3.DatabaseError("the last page is truncated")
        limits.check_tables(self._db, _TABLES)

    @classmethod
    def create(cls, path: Path, metadata: Mapping[str, Any]) -> RecordingFile:
        """Create a file that only its owner can read. Raises OSError, including FileExistsError."""
        create_private_file(path).close()
        try:
            with closing(sqlite3.connect(path)) as db, db:
                db.executescript(_TABLES)
                db.executemany(
                    "INSERT INTO about VALUES (?, ?)", ((name, json.dumps(v)) for name, v in metadata.items())
                )
        except BaseException:
            path.unlink()  # On a full disk, leave nothing that looks like a recording.
            raise
        return cls(path, write=True)

    def close(self) -> None:
        """Close the file. Later reads return nothing."""
        with self._lock:
            self._closed = True
            self._db.close()

    # ---- Writing

    def add(self, answers: Iterable[RecordedAnswer], streams: Mapping[str, Iterable[StreamEntry]]) -> None:
        """Add responses and stream entries in one transaction.

        A response with a known request and `since` extends the existing one.
        """
        try:
            self._add(answers, streams)
        except BaseException as error:
            if isinstance(error, sqlite3.DatabaseError):
                # OperationalError means a full disk or a lock.
                self.damaged = not isinstance(error, sqlite3.OperationalError)
            self._request_ids.clear()  # The cached rows were rolled back.
            self._bases.clear()
            self._blocks.clear()
            raise

    def _add(self, answers: Iterable[RecordedAnswer], streams: Mapping[str, Iterable[StreamEntry]]) -> None:
        with self._lock, self._db:
            for answer in answers:
                request = self._request_id(answer.source, answer.request)
                row = (request, answer.since, answer.until, self._store_answer(request, answer.body))
                self._db.execute(
                    "INSERT INTO said VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET until = excluded.until", row
                )
            for name, entries in streams.items():
                for batch in _batches(entries):
                    self._append(name, batch)

    def _append(self, name: str, entries: list[StreamEntry]) -> None:
        """Append entries to the current block while it has room, since similar data compresses better together."""
        since = entries[0].at
        until = entries[-1].at
        block = self._blocks.get(name)
        if block is None or block.until > since or (block.is_full and block.since != since):
            block = self._blocks[name] = _Block(since)
        block.add(b"".join(_ENTRY_HEADER.pack(entry.at, len(entry.data)) + entry.data for entry in entries), until)
        row = (name, block.since, until, block.compressed)
        self._db.execute("INSERT OR REPLACE INTO stream VALUES (?, ?, ?, ?)", row)

    def _request_id(self, source: str, text: str) -> int:
        if (source, text) not in self._request_ids:
            self._db.execute("INSERT OR IGNORE INTO question (source, text) VALUES (?, ?)", (source, text))
            rows = self._db.execute("SELECT id FROM question WHERE (source, text) = (?, ?)", (source, text))
            self._request_ids[source, text] = int(rows.fetchone()[0])
        return self._request_ids[source, text]

    def _store_answer(self, request: int, body: bytes) -> int:
        """Store a response body and return its ID.

        It is stored as a delta against an earlier response to the same request if that delta is small.
        """
        digest = blake2b(body, digest_size=16).digest()
        if existing := self._db.execute("SELECT id FROM answer WHERE digest = ?", (digest,)).fetchone():
            return int(existing[0])
        insert = "INSERT INTO answer (digest, base, body) VALUES (?, ?, ?)"
        if (base := self._bases.get(request)) is not None:
            packer = zlib.compressobj(level=3, zdict=base.body[-_DEFLATE_WINDOW:])  # Higher levels gain almost nothing.
            packed = packer.compress(body) + packer.flush()
            if len(packed) < base.compressed_size // 2:
                return int(self._db.execute(insert, (None, base.id, packed)).lastrowid or 0)
        packed = zlib.compress(body, level=6)
        number = int(self._db.execute(insert, (digest, None, packed)).lastrowid or 0)
        self._bases[request] = _DeltaBase(number, body, len(packed))
        return number

    # ---- Reading; raises InvalidRecording if the file is damaged

    def answer_at(self, source: str, request: str, at: float) -> RecordedAnswer | None:
        """Return the latest response at that time, or None if the request had not been made yet."""
        rows = self._rows(
            "SELECT since, until, base, body, (SELECT body FROM answer WHERE id = a.base) FROM said"
            " JOIN question q ON q.id = said.question JOIN answer a ON a.id = said.answer"
            " WHERE q.source = ? AND q.text = ? AND since <= ? ORDER BY since DESC LIMIT 1",
            (source, request, at),
        )
        for since, until, base, body, earlier in rows:
            with self._parsing():
                dictionary = b"" if base is None else limits.decompress(earlier)[-_DEFLATE_WINDOW:]
                return RecordedAnswer(
                    source=source,
                    request=request,
                    since=since,
                    until=until,
                    body=limits.checked_body(limits.decompress(body, dictionary)),
                )
        return None

    def _rows(self, query: str, values: Sequence[object] | Mapping[str, object] = ()) -> list[Any]:
        with self._parsing(), self._lock:
            if self._closed:
                return []
            with closing(self._db.execute(query, values)) as cursor:
                return _at_most(cursor, limits.MAX_ROWS)

    def _parsing(self) -> AbstractContextManager[None]:
        return translate_parse_errors(self.path)

    def requests(self) -> list[tuple[str, str]]:
        """Return (source, request) for all recorded requests."""
        return self._rows("SELECT source, text FROM question")

    def answers_between(self, since: float, until: float) -> Iterator[RecordedAnswer]:
        """Yield the responses within the time range, and those that were current at its start."""
        query = (
            "SELECT source, text, since FROM said s JOIN question q ON q.id = s.question WHERE since <= :until AND NOT"
            " EXISTS (SELECT 1 FROM said WHERE question = s.question AND since > s.since AND since <= :since)"
            " ORDER BY s.question, since"
        )
        for source, request, at in self._rows(query, {"since": since, "until": until}):
            if (answer := self.answer_at(source, request, at)) is not None:
                yield answer

    def stream_names(self) -> list[str]:
        return [name for (name,) in self._rows("SELECT DISTINCT name FROM stream ORDER BY name")]

    def sizes(self, responses_key: str) -> list[tuple[str, int]]:
        """Return the bytes used by the responses and by each kind of stream.

        The responses are listed under the given key, and each stream under the first word of its name.
        """
        query = (
            "SELECT ?, sum(length(body)) FROM answer UNION ALL"
            " SELECT substr(name, 1, instr(name || ' ', ' ') - 1), sum(length(body)) FROM stream GROUP BY 1"
        )
        return self._rows(query, (responses_key,))

    def change_times(self, source: str, request: str, after: float = 0.0) -> list[float]:
        """Return the times at which the response changed, oldest first."""
        rows = self._rows(
            "SELECT since FROM said JOIN question q ON q.id = question"
            " WHERE (q.source, q.text) = (?, ?) AND since > ? ORDER BY since",
            (source, request, after),
        )
        return [since for (since,) in rows]

    def read_stream(self, name: str, since: float, until: float, every: float = 0.0) -> Iterator[StreamEntry]:
        """Yield a stream's entries after `since` and up to `until`, oldest first.

        With `every`, only one block per that many seconds is read, for callers that need few entries.
        """
        first, grouping = ("min(since)", "GROUP BY CAST(since / :every AS INTEGER)") if every else ("since", "")
        query = f"SELECT {first}, body FROM stream WHERE name = :name AND until > :since AND since <= :until {grouping}"
        parameters = {"name": name, "since": since, "until": until, "every": every}
        bytes_left = limits.MAX_STREAM_BYTES
        entries_left = limits.MAX_ROWS
        for _since, packed in self._rows(f"{query} ORDER BY 1", parameters):
            with self._parsing():
                body = limits.decompress(packed, complete=False)
                bytes_left -= len(body)
                if bytes_left < 0:
                    raise limits.too_large_error(limits.MAX_STREAM_BYTES)
                entries = _at_most(_unpack_entries(body), entries_left)
                entries_left -= len(entries)
            yield from (entry for entry in entries if since < entry.at <= until)

    def data_time_spans(self, after: float = 0.0) -> list[tuple[float, float]]:
        """Return (since, until) of all responses and stream blocks that end after the given time, in order."""
        return self._rows(f"SELECT since, until FROM ({_SELECT_SPANS_SQL}) WHERE until > ? ORDER BY since", (after,))

    def time_span(self) -> TimeSpan:
        """Return the time range from the metadata, else that of the contents, or (0, 0) if the file is empty."""
        if declared := self.metadata.get("span"):
            return TimeSpan(*map(float, declared))
        for first, last in self._rows(f"SELECT min(since), max(until) FROM ({_SELECT_SPANS_SQL})"):
            with self._parsing():
                return TimeSpan(float(first or 0.0), float(last or 0.0))
        return TimeSpan(since=0.0, until=0.0)


def _connect(path: Path, write: bool) -> sqlite3.Connection:
    if not write:
        if path.with_name(f"{path.name}-journal").exists():  # Left by a writer that was killed.
            with suppress(sqlite3.Error), closing(sqlite3.connect(path)) as db:
                db.execute("PRAGMA user_version")  # Rolls back the incomplete write, unless it is still in progress.
        address = f"{path.absolute().as_uri()}?mode=ro"
        db = sqlite3.connect(address, uri=True, timeout=_BUSY_TIMEOUT, check_same_thread=False)
        db.setlimit(sqlite3.SQLITE_LIMIT_LENGTH, limits.MAX_ENTRY_BYTES)
        return db
    # No WAL, so that a recording is a single file that can be copied or read at any time.
    db = sqlite3.connect(path, timeout=_BUSY_TIMEOUT, check_same_thread=False)
    try:
        db.execute("PRAGMA synchronous = NORMAL")
    except sqlite3.Error:  # a damaged file
        db.close()
        raise
    return db


def _batches(entries: Iterable[StreamEntry]) -> Iterator[list[StreamEntry]]:
    """Split entries so that no block comes near the size limit for reading."""
    batch: list[StreamEntry] = []
    length = 0
    for entry in entries:
        if length > _MAX_UNCOMPRESSED_BLOCK and entry.at > batch[-1].at:
            yield batch
            batch = []
            length = 0
        batch.append(entry)
        length += _ENTRY_HEADER.size + len(entry.data)
    if batch:
        yield batch


def _unpack_entries(body: bytes) -> Iterator[StreamEntry]:
    offset = 0
    while offset < len(body):
        at, length = _ENTRY_HEADER.unpack_from(body, offset)
        offset += _ENTRY_HEADER.size
        if offset + length > len(body):
            raise ValueError(_("An entry is incomplete."))
        if not limits.is_valid_timestamp(at):
            raise ValueError(_("An entry has an invalid time or name."))
        yield StreamEntry(at, limits.checked_body(body[offset : offset + length]))
        offset += length


def _at_most[T](entries: Iterable[T], limit: int) -> list[T]:
    items = list(islice(entries, limit + 1))
    if len(items) > limit:
        raise LimitExceeded(_("The recording has more than {n} entries.").format(n=format_count(limits.MAX_ROWS)))
    return items


@contextmanager
def translate_parse_errors(path: Path | None = None) -> Iterator[None]:
    """Convert errors from malformed data within the block into InvalidRecording."""
    try:
        yield
    except (sqlite3.Error, zlib.error, struct.error, *_MALFORMED_DATA_ERRORS) as error:
        invalid = unreadable_error(path, f"{error!s:.500}")
        if isinstance(error, LimitExceeded):
            invalid = InvalidRecording(f"{invalid} {error}")
        raise invalid from error


def unreadable_error(path: Path | None, details: str) -> InvalidRecording:
    hint = _("The file is damaged, incomplete or not a recording.")
    name = path or _("Part of this recording")
    return InvalidRecording(_("{file} cannot be read as a recording.").format(file=name), hint=hint, details=details)


def describe_write_error(error: Exception) -> str:
    """Describe a write error in the same words as for any other file."""
    if getattr(error, "sqlite_errorcode", 0) == sqlite3.SQLITE_FULL:
        error = OSError(errno.ENOSPC, str(error))
    return os_error_text(error) if isinstance(error, OSError) else str(error)
