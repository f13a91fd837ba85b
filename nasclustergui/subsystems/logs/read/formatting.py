"""Format log entries as text and JSON."""

import time
from typing import Any

from nasclustergui.core.units import to_local_time
from nasclustergui.subsystems.logs.model import LogEntry


def format_entry(entry: LogEntry) -> str:
    """Format an entry for terminals, files and the clipboard. Continuation lines are indented."""
    seconds, microseconds = divmod(entry.at, 1_000_000)
    timestamp = time.strftime("%Y-%m-%dT%H:%M:%S", to_local_time(seconds)) + f".{microseconds:06}"
    timestamp += time.strftime("%z", to_local_time(seconds))
    process = f"{entry.unit}[{entry.pid}]" if entry.pid else entry.unit
    text = "\n    ".join(map(_escape_controls, entry.text.split("\n")))
    return (
        f"{timestamp} {entry.node} {entry.severity.name.lower()} {_escape_controls(entry.source)} "
        f"{_escape_controls(process)}: {text}"
    )


def _escape_controls(text: str) -> str:
    """Escape terminal control characters. Anyone who can reach a service can get text written to its log."""
    if text.isprintable():
        return text
    return "".join(
        char if char.isprintable() or char == "\t" else char.encode("unicode_escape").decode() for char in text
    )


def entry_json(entry: LogEntry) -> dict[str, Any]:
    """Return an entry for JSON. `at` is in seconds since the epoch, by the node's clock."""
    data = {
        "at": entry.at / 1e6,
        "node": entry.node,
        "source": entry.source,
        "severity": entry.severity.name.lower(),
        "unit": entry.unit,
        "pid": entry.pid,
        "message_id": entry.message_id,
        "origin": entry.origin,
        "text": entry.text,
    }
    return {name: value for name, value in data.items() if value != ""}
