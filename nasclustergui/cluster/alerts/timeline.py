"""Combine the events of several sources into one timeline, and find the periods that nobody watched."""

from bisect import bisect_left
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from nasclustergui.core.events import Event

DUPLICATE_SECONDS = 60.0  # two sources notice the same event at most this far apart
MIN_UNWATCHED_SECONDS = 45.0  # shorter gaps are ignored: an open window records that it is open only every 30 s


class UnwatchedPeriod(NamedTuple):
    """A period in which no window on this workstation was open. `since` is None before the first known window."""

    since: float | None
    until: float


def merge_events(sources: Iterable[Sequence[Event]]) -> tuple[Event, ...]:
    """Return the events of all sources, newest first. Simultaneous events keep their order.

    An event that several sources report is taken from the first of them. Repetitions within one source are kept.
    """
    merged: list[Event] = []
    times_by_title: dict[str, list[float]] = {}
    for source in sources:
        matched: set[tuple[str, int]] = set()
        new_events = [event for event in source if not _match_duplicate(event, times_by_title, matched)]
        for event in new_events:
            times_by_title.setdefault(event.title, []).append(event.at)
        for title in {event.title for event in new_events}:
            times_by_title[title].sort()
        merged += new_events
    return tuple(sorted(merged, key=lambda event: -event.at))


def _match_duplicate(event: Event, times_by_title: dict[str, list[float]], matched: set[tuple[str, int]]) -> bool:
    """Return whether an earlier source has an event with the same title at nearly the same time.

    Each such event can be matched only once, so it is added to `matched` as (title, position in `times_by_title`).
    """
    times = times_by_title.get(event.title, [])
    first = bisect_left(times, event.at - DUPLICATE_SECONDS)
    end = bisect_left(times, event.at + DUPLICATE_SECONDS)
    for position in reversed(range(first, end)):
        if (event.title, position) not in matched:
            matched.add((event.title, position))
            return True
    return False


def unwatched_periods(watched: Iterable[tuple[float, float]]) -> tuple[UnwatchedPeriod, ...]:
    """Return the gaps before and between the watched periods, which may overlap, oldest first."""
    gaps = []
    watched_until: float | None = None
    for since, until in sorted(watched):
        if watched_until is None or since - watched_until > MIN_UNWATCHED_SECONDS:
            gaps.append(UnwatchedPeriod(watched_until, since))
        watched_until = max(until, watched_until or until)
    return tuple(gaps)
