"""The audit log within an exported recording, stored as a stream of entries."""

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any

from nasclustergui.local.audit import GENESIS_HASH, line_hash
from nasclustergui.local.audit_reader import read_latest_entries
from nasclustergui.local.paths import audit_file
from nasclustergui.recording.file import StreamEntry, translate_parse_errors
from nasclustergui.recording.playback import Playback
from nasclustergui.recording.temporary import TemporaryFolder

AUDIT_STREAM = "audit"
_MAX_ENTRIES = 100_000  # The number of audit entries that are searched.


def audit_entries_between(
    audit: Path, cluster: str, since: float, until: float
) -> Iterator[tuple[float, dict[str, Any]]]:
    """Yield the cluster's audit entries between two Unix times, each with its time. Raises AuditFailed."""
    for entry in read_latest_entries(audit, _MAX_ENTRIES, cluster):
        with suppress(KeyError, ValueError, TypeError):
            at = datetime.fromisoformat(entry["at"]).timestamp()
            if since <= at <= until:
                yield at, entry


def lock_holders_in(etcd_entries: Iterable[StreamEntry]) -> Iterator[str]:
    """Yield the holders of the cluster lock, such as "anna@desk-3", from the recorded etcd keys."""
    for stream_entry in etcd_entries:
        data = json.loads(stream_entry.data)
        for _key, value, *_rest in data["keys"] if isinstance(data, dict) else data:
            if value and '"who"' in value:
                with suppress(ValueError, AttributeError):
                    yield str(json.loads(value).get("who"))


def playback_audit_file(playback: Playback) -> Path:
    """Return the recording's audit log as a temporary file, or this workstation's audit log if it has none."""
    if not any(AUDIT_STREAM in file.stream_names() for file in playback.files):
        return audit_file()
    folder = TemporaryFolder()
    playback.exit_stack.callback(folder.remove)
    path = folder.path / "audit.jsonl"
    previous_hash = GENESIS_HASH
    with path.open("w", encoding="utf-8") as out, translate_parse_errors(playback.files[-1].path):
        for stream_entry in playback.read_stream(AUDIT_STREAM, since=0.0, until=float("inf")):
            entry = json.loads(stream_entry.data) | {"prev": previous_hash}  # The extract gets its own hash chain.
            entry.pop("hash", None)
            previous_hash = entry["hash"] = line_hash(previous_hash, entry)
            out.write(json.dumps(entry) + "\n")
    return path
