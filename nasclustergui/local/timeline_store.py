"""The timeline on disk: the events that windows saw, and the periods in which they were watching.

Each window writes files of its own, so several windows on one cluster need no lock. A file holds one segment and is
replaced atomically while the segment grows.
"""

import json
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.events import Event, Severity, parse_event_kind
from nasclustergui.core.masking import mask_secrets
from nasclustergui.local.files import read_limited, write_private

FORMAT_VERSION = 1
RETENTION_DAYS = 30
MAX_FILES = 1000  # per cluster
MAX_TOTAL_BYTES = 4 * 2**20  # per cluster
MAX_TEXT_LENGTH = 1000  # characters; longer titles and texts are cut
_LATEST_TIME = 4e9  # Unix time; anything later is damage


class TimelineSegment(NamedTuple):
    """An uninterrupted period in which one window watched the cluster, with its events, oldest first.

    Attributes:
        window: Identifies the window among all that ever opened the cluster.
        number: Counts the window's segments.
        since: The Unix time at which the period began.
        until: The last Unix time at which the window is known to have been open.
    """

    window: str
    number: int
    since: float
    until: float
    events: tuple[Event, ...] = ()


def write_segment(folder: Path, segment: TimelineSegment) -> None:
    """Create or replace the segment's file. Raises OSError."""
    events = [
        {
            "at": event.at,
            "severity": event.severity.name,
            "title": mask_secrets(event.title)[:MAX_TEXT_LENGTH],
            "text": mask_secrets(event.text)[:MAX_TEXT_LENGTH],
            "subject": event.subject[:MAX_TEXT_LENGTH],
            "kind": event.kind,
        }
        for event in segment.events
    ]
    data = {"version": FORMAT_VERSION, **segment._asdict(), "events": events}
    write_private(folder / f"{segment.window}-{segment.number}.json", json.dumps(data))


def read_segments(folder: Path) -> tuple[TimelineSegment, ...]:
    """Return the stored segments, oldest first. Damaged and unreadable files are skipped."""
    segments = []
    for path in folder.glob("*.json"):
        with suppress(OSError, ValueError, KeyError, TypeError, OverflowError, RecursionError):
            segments.append(_parse_segment(read_limited(path, MAX_TOTAL_BYTES)))
    return tuple(sorted(segments, key=lambda segment: segment.since))


def delete_old_segments(folder: Path, now: float) -> None:
    """Delete the oldest files that exceed the limits on age, number and size. Never raises."""
    files = []
    for path in folder.glob("*"):
        with suppress(OSError):
            status = path.stat()
            files.append((status.st_mtime, status.st_size, path))
    total_bytes = 0
    for position, (modified_at, size, path) in enumerate(sorted(files, reverse=True)):
        total_bytes += size
        if position >= MAX_FILES or total_bytes > MAX_TOTAL_BYTES or now - modified_at > RETENTION_DAYS * 86400:
            with suppress(OSError):
                path.unlink()


def _parse_segment(content: bytes) -> TimelineSegment:
    data = json.loads(content)
    events = tuple(
        Event(
            at=_parse_time(item["at"]),
            severity=Severity[item["severity"]],
            title=str(item["title"]),
            text=str(item["text"]),
            subject=str(item["subject"]),
            kind=parse_event_kind(item.get("kind"), item["title"]),
        )
        for item in data["events"]
    )
    return TimelineSegment(
        window=str(data["window"]),
        number=int(data["number"]),
        since=_parse_time(data["since"]),
        until=_parse_time(data["until"]),
        events=events,
    )


def _parse_time(value: float) -> float:
    if not 0 <= value < _LATEST_TIME:
        raise ValueError(value)
    return float(value)
