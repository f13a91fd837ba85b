"""Limits and checks for reading a recording, which is untrusted input. Each check raises ValueError with the cause."""

import sqlite3
import threading
import zlib
from collections.abc import Mapping
from contextlib import closing
from functools import cache
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.json_limits import LimitExceeded, check_json_limits
from nasclustergui.core.units import format_size

MAX_FILE_BYTES = 2**30  # In bytes.
MAX_ENTRY_BYTES = 64 * 2**20  # Uncompressed bytes of one response or stream block.
MAX_STREAM_BYTES = 256 * 2**20  # Uncompressed bytes read from one stream at a time.
MAX_ROWS = 2_000_000  # Rows per query, and entries read from one stream at a time.
MAX_METADATA = 4 * 2**20  # Bytes of metadata.
LATEST_TIME = 32_503_680_000  # The year 3000, which every platform can still format.

_UNPACK_LOCK = threading.Lock()  # Subsystems are read in parallel, and each could otherwise allocate `MAX_ENTRY_BYTES`.
_SELECT_SCHEMA_SQL = (
    "SELECT type, name, sql FROM sqlite_master WHERE name NOT LIKE 'sqlite_stat_' OR type != 'table' LIMIT 100"
)
# The table `said` holds the periods in which responses applied, and `question` what was asked of whom.
_INVALID_ROW = """
SELECT 1 FROM said WHERE NOT coalesce(since BETWEEN 0 AND :latest AND until BETWEEN 0 AND :latest, 0)
UNION ALL SELECT 1 FROM stream
    WHERE NOT coalesce(since BETWEEN 0 AND :latest AND until BETWEEN 0 AND :latest, 0) OR typeof(name) != 'text'
UNION ALL SELECT 1 FROM question WHERE typeof(source) != 'text' OR typeof(text) != 'text'
LIMIT 1
"""


def check_tables(database: sqlite3.Connection, definition: str) -> None:
    """Accept only the format's own tables. A view, a trigger or a computed column could run forever."""
    if _schema(database) != _expected_schema(definition):
        raise ValueError(_("The file's database tables do not match the recording format."))
    (about_size,) = database.execute("SELECT total(length(name) + length(value) + 100) FROM about").fetchone()
    if about_size > MAX_METADATA:
        raise too_large_error(MAX_METADATA)


def check_rows(database: sqlite3.Connection) -> None:
    """Check the types of the columns that are used without conversion, since SQLite allows any value in any column."""
    if database.execute(_INVALID_ROW, {"latest": LATEST_TIME}).fetchone():
        raise ValueError(_("An entry has an invalid time or name."))


def check_metadata(metadata: Mapping[str, Any]) -> None:
    span = metadata.get("span") or [0, 0]
    if not (isinstance(span, list) and len(span) == 2 and all(map(is_valid_timestamp, span)) and span[0] <= span[1]):
        raise ValueError(_("“{name}” is not a valid time.").format(name="span"))
    if not is_valid_timestamp(metadata.get("opens_at", 0)):
        raise ValueError(_("“{name}” is not a valid time.").format(name="opens_at"))
    moments = metadata.get("moments") or {}
    if not (isinstance(moments, dict) and all(map(is_valid_timestamp, moments.values()))):
        raise ValueError(_("“{name}” is not a valid time.").format(name="moments"))


def is_valid_timestamp(value: object) -> bool:
    return isinstance(value, int | float) and 0 <= value <= LATEST_TIME


def decompress(packed: bytes, dictionary: bytes = b"", *, complete: bool = True) -> bytes:
    """Decompress an entry. A stream block is never `complete`, since more may be appended to it."""
    unpacker = zlib.decompressobj(zdict=dictionary) if dictionary else zlib.decompressobj()
    with _UNPACK_LOCK:
        body = unpacker.decompress(packed, MAX_ENTRY_BYTES + 1)
        if len(body) > MAX_ENTRY_BYTES:
            del body  # The error's traceback would keep it in memory.
            raise too_large_error(MAX_ENTRY_BYTES)
    if complete and not unpacker.eof:
        raise ValueError(_("An entry is incomplete."))
    return body


def checked_body(body: bytes) -> bytes:
    """Return a response or stream entry after checking that, if it is JSON, it is within the parsing limits."""
    # `json` also accepts UTF-16 and byte order marks.
    if body.lstrip(b" \t\r\n\0\xef\xbb\xbf\xfe\xff")[:1] in (b"[", b"{"):
        check_json_limits(body)
    return body


def too_large_error(limit: int) -> LimitExceeded:
    return LimitExceeded(
        _("Part of the recording is larger than {size} when decompressed.").format(size=format_size(limit))
    )


def _schema(database: sqlite3.Connection) -> frozenset[tuple[str, str, str]]:
    return frozenset(
        (kind, name, "".join(str(sql).split())) for kind, name, sql in database.execute(_SELECT_SCHEMA_SQL)
    )


@cache
def _expected_schema(definition: str) -> frozenset[tuple[str, str, str]]:
    with closing(sqlite3.connect(":memory:")) as database:
        database.executescript(definition)
        return _schema(database)
