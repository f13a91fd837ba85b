"""The stream of events and ongoing problems that the window saw while recording."""

import json
from collections.abc import Iterable, Mapping
from itertools import zip_longest
from typing import NamedTuple

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.events import Event, Severity, parse_event_kind
from nasclustergui.core.i18n import language
from nasclustergui.core.masking import mask_secrets
from nasclustergui.recording.file import StreamEntry

EVENT_STREAM = "story"


class EventBatch(NamedTuple):
    """One entry of the event stream.

    Attributes:
        at: The Unix time.
        events: The changes detected between two polls of the cluster.
        problem_start_times: The start time of each ongoing problem, by key.
        plan_events: The outcomes of the plans that users ran.
        language: The language of the texts.
    """

    at: float
    events: tuple[Event, ...] = ()
    problem_start_times: Mapping[str, float] = {}
    plan_events: tuple[Event, ...] = ()
    language: str = ""


def serialize_batch(batch: EventBatch) -> bytes:
    """Serialize an entry. Times are stored as ages, so that a recording can be shifted or stretched in time."""
    ages = {key: round(batch.at - since, 1) for key, since in batch.problem_start_times.items()}
    data = {
        "language": language(),
        "events": _serialize_events(batch.events),
        "kinds": [event.kind for event in batch.events],  # Separate, since earlier releases reject longer events
        "plans": _serialize_events(batch.plan_events),
        "troubles": ages,
    }
    return json.dumps(data).encode()


def read_batch(entry: StreamEntry) -> EventBatch:
    data = json.loads(entry.data)
    with_kinds = zip_longest(data["events"], data.get("kinds", ()))
    events = tuple(_event(entry.at, *event, kind=kind) for event, kind in with_kinds)
    plans = tuple(_event(entry.at, *event) for event in data["plans"])
    problem_starts = {key: entry.at - age for key, age in data["troubles"].items()}
    return EventBatch(
        at=entry.at, events=events, problem_start_times=problem_starts, plan_events=plans, language=data["language"]
    )


def deserialize_batches(entries: Iterable[StreamEntry]) -> tuple[EventBatch, ...]:
    """Deserialize all entries, oldest first. Return none if the stream has an unknown format."""
    try:
        return tuple(map(read_batch, entries))
    except KeyError, TypeError, ValueError, AttributeError, OverflowError:
        return ()


def _serialize_events(events: tuple[Event, ...]) -> list[list[str]]:
    return [
        [event.severity.name, mask_secrets(event.title), mask_secrets(event.text), event.subject] for event in events
    ]


def _event(at: float, severity: str, title: str, text: str, subject: str, *, kind: object = None) -> Event:
    return Event(
        at=at,
        severity=Severity[severity],
        title=from_json_data(str, title),
        text=from_json_data(str, text),
        subject=from_json_data(str, subject),
        kind=parse_event_kind(kind, title),
    )
