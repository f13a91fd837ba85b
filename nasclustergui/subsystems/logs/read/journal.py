"""Parse journal entries as written by `journalctl -o json` (see systemd.io/JOURNAL_EXPORT_FORMATS)."""

import json
from typing import Any

from nasclustergui.subsystems.logs.model import JOURNAL_SOURCE_ID, LogEntry, LogPosition, LogSeverity
from nasclustergui.subsystems.logs.read.files import MAX_ENTRY_LENGTH, EntryHeader

_NEVER_FETCHED = ("MESSAGE", "COREDUMP")


def field_text(value: Any) -> str:
    """Return a field value as text.

    The value is a string, a list of bytes if it is not printable UTF-8, a list of either if the field is repeated, or
    null if it is too large.
    """
    if isinstance(value, str):
        return value
    if isinstance(value, list):
        if value and all(isinstance(n, int) and 0 <= n < 256 for n in value):
            return bytes(value).decode("utf-8", "backslashreplace")
        return "\n".join(field_text(item) for item in value)
    return "" if value is None else str(value)


def _first_text(value: Any) -> str:
    """Return the text of a field, or of its first value if it is repeated."""
    repeated = isinstance(value, list) and value and not isinstance(value[0], int)
    return field_text(value[0] if repeated else value)


def _parse_fields(line: str) -> dict[str, Any]:
    try:
        fields = json.loads(line)
    except ValueError, RecursionError:
        return {}
    return fields if isinstance(fields, dict) else {}


def parse_journal(node: str, line: str) -> LogEntry | None:
    """Parse one line, truncating a very long message. Return None if it is not a journal entry."""
    fields = _parse_fields(line)
    try:
        at = int(fields["__REALTIME_TIMESTAMP"])
    except KeyError, TypeError, ValueError:
        return None
    priority = _first_text(fields.get("PRIORITY"))
    severity = LogSeverity.from_syslog_priority(int(priority)) if priority in tuple("01234567") else LogSeverity.INFO
    # systemd's own messages about a unit name it in UNIT, while _SYSTEMD_UNIT is init.scope
    unit = _first_text(fields.get("UNIT") or fields.get("_SYSTEMD_UNIT") or fields.get("SYSLOG_IDENTIFIER"))
    cursor = field_text(fields.get("__CURSOR"))
    text = field_text(fields.get("MESSAGE")).rstrip("\n")
    if len(text) > MAX_ENTRY_LENGTH:
        text = text[:MAX_ENTRY_LENGTH] + "…"
    return LogEntry(
        node=node,
        source=JOURNAL_SOURCE_ID,
        at=at,
        severity=severity,
        unit=unit,
        text=text,
        position=LogPosition(cursor),
        pid=field_text(fields.get("_PID")),
    )


def parse_collected_journal_header(line: str) -> EntryHeader | None:
    """Parse a line of another node's journal as stored by the log collector."""
    entry = parse_journal("", line)
    if entry is None:
        return None
    return EntryHeader(timestamp_us=entry.at, severity=entry.severity, unit=entry.unit, text=entry.text, pid=entry.pid)


def oversized_field_names(line: str) -> tuple[str, ...]:
    """Return the fields omitted for their size, except the message (already known) and a core dump (not text)."""
    return tuple(name for name, value in _parse_fields(line).items() if value is None and name not in _NEVER_FETCHED)


def parse_all_fields(line: str, large: str = "") -> tuple[tuple[str, str], ...]:
    """Return all fields of an entry, with the message first and the journal's own last; none if it is invalid.

    `large` is a second line with the fields that are null in the first.
    """
    fields = {**_parse_fields(line), **_parse_fields(large)}
    names = sorted(fields, key=lambda name: (name != "MESSAGE", name.startswith("__"), name.startswith("_"), name))
    return tuple((name, field_text(fields[name])) for name in names)
