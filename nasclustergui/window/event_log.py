"""The events of the open cluster and the start times of its problems, live or from a recording."""

from bisect import bisect_right
from collections.abc import Callable
from itertools import islice
from typing import TYPE_CHECKING

from nasclustergui.cluster.verdict import FirstSeenTracker
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Problem
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, serialize_batch

if TYPE_CHECKING:
    from nasclustergui.session.session import Session

MAX_EVENTS = 5000
Events = tuple[Event, ...]
Problems = tuple[Problem, ...]


class EventLog:
    """The event log of a live cluster. It is also written to the recording, if there is one.

    Attributes:
        on_added: Called with new events, oldest first.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self._events: Events = ()
        self.on_added: Callable[[Events], None] = lambda _events: None
        self._tracker = FirstSeenTracker()
        self._first_seen: dict[str, float] = {}

    @property
    def events(self) -> Events:
        """The events, newest first."""
        return self._events

    def add(self, events: Events = (), plan_events: Events = ()) -> None:
        """Add the cluster's events, and the events that report the progress of plans."""
        if new := (*events, *plan_events):
            self._events = (*reversed(new), *self._events)[:MAX_EVENTS]
            self._record(events, plan_events)
            self.on_added(new)

    def with_start_times(self, problems: Problems) -> Problems:
        """Return the problems with their start times filled in."""
        stamped = self._tracker.record_first_seen(problems)
        first_seen = {problem.key: problem.since or wall_time() for problem in stamped}
        if first_seen.keys() != self._first_seen.keys():
            self._first_seen = first_seen
            self._record()
        return stamped

    def _record(self, events: Events = (), plan_events: Events = ()) -> None:
        if self._session.recorder is not None:
            self._session.recorder.record_entry(
                EVENT_STREAM, serialize_batch(EventBatch(wall_time(), events, self._first_seen, plan_events))
            )


class PlaybackEventLog(EventLog):
    """The event log of a recording, up to the playback time.

    Attributes:
        batches: All recorded event batches, oldest first.
    """

    batches: tuple[EventBatch, ...] = ()

    @property
    def _past_batches(self) -> tuple[EventBatch, ...]:
        return self.batches[: bisect_right(self.batches, wall_time(), key=lambda batch: batch.at)]

    @property
    def events(self) -> Events:
        newest_first = (
            event for batch in reversed(self._past_batches) for event in reversed((*batch.events, *batch.plan_events))
        )
        return tuple(islice(newest_first, MAX_EVENTS))

    def add(self, events: Events = (), plan_events: Events = ()) -> None:
        """Ignore new events, because those derived during playback depend on how the user seeks."""

    def with_start_times(self, problems: Problems) -> Problems:
        batches = self._past_batches
        return FirstSeenTracker(batches[-1].problem_start_times if batches else {}).record_first_seen(problems)
