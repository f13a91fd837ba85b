"""Group related events into incidents, and fold events that repeat."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from typing import NamedTuple

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.verdict import STANDALONE_NUMBER
from nasclustergui.core.events import Event, Severity, TimelineEventKind
from nasclustergui.core.i18n import ngettext

RELATED_SECONDS = 300.0  # events about the same node or object belong together if they are at most this far apart
CASCADE_SECONDS = 15.0  # a critical fault that follows another one later than this is an incident of its own
REPEAT_SECONDS = 1800.0  # a fault that returns within this time is flapping
MAX_RECOVERY_DELAY_SECONDS = 86400.0  # a recovery that comes later than this is not grouped with its fault


@dataclass(frozen=True)
class Incident:
    """Events that belong together, oldest first. An event that is related to no other is an incident by itself."""

    events: tuple[Event, ...]

    @cached_property
    def _occurrences(self) -> tuple[Event, ...]:
        """The first of the most severe events, and its repetitions."""
        signature = _signature(max(self.events, key=lambda event: event.severity))
        return tuple(event for event in self.events if _signature(event) == signature)

    @property
    def headline(self) -> Event:
        """The event that stands for the incident: the latest occurrence of its most severe one."""
        return self._occurrences[-1]

    @property
    def summary(self) -> str:
        """What is folded below the headline, such as "3 times · 12 related events". Empty if nothing is."""
        times = len(self._occurrences)
        related = len(self.events) - times
        parts = []
        if times > 1:
            parts.append(ngettext("{n} time", "{n} times", times).format(n=times))
        if related:
            parts.append(ngettext("{n} related event", "{n} related events", related).format(n=related))
        return " · ".join(parts)


class _RepetitionKey(NamedTuple):
    """What an event shares with its repetitions. A fault on other nodes, or after planned work, is a new one."""

    signature: tuple[str, str]
    nodes: frozenset[str] = frozenset()
    is_planned: bool = False


@dataclass
class _GrowingIncident:
    """An incident while its events are collected.

    Attributes:
        nodes: The nodes that its faults affect.
        unresolved_subjects: The subjects of its faults for which no recovery has been seen.
        critical_since: The Unix time of its first critical event; infinite if there is none.
    """

    events: list[Event] = field(default_factory=list)
    nodes: set[str] = field(default_factory=set)
    subjects: set[str] = field(default_factory=set)
    unresolved_subjects: set[str] = field(default_factory=set)
    repetition_keys: set[_RepetitionKey] = field(default_factory=set)
    critical_since: float = math.inf


def group_events(events: Sequence[Event], nodes: EventNodeMatcher) -> tuple[Incident, ...]:
    """Group events, given newest first, into incidents, ordered by their headlines, newest first."""
    incidents: list[_GrowingIncident] = []
    latest_by_topic: dict[object, _GrowingIncident] = {}  # by node, subject and repetition key
    unresolved: list[_GrowingIncident] = []  # those that have had a fault since the cluster was last healthy
    for event in reversed(events):
        if event.kind is TimelineEventKind.ALL_RESOLVED:
            while unresolved:
                unresolved.pop().unresolved_subjects.clear()
        event_nodes = nodes.affected_nodes(event) if _is_fault(event) else nodes.mentioned_nodes(event)
        key = _repetition_key(event, event_nodes)
        topics = (*sorted(event_nodes), event.subject, key)
        candidates = (latest_by_topic[topic] for topic in topics if topic in latest_by_topic)
        incident = next((item for item in candidates if _belongs_to(event, key, event_nodes, item)), None)
        if incident is None:
            incident = _GrowingIncident()
            incidents.append(incident)
        if _is_fault(event) and event.subject:
            incident.nodes |= event_nodes
            incident.subjects.add(event.subject)
            incident.unresolved_subjects.add(event.subject)
            unresolved.append(incident)
            latest_by_topic |= dict.fromkeys(topics, incident)
        elif event.severity is Severity.OK:
            incident.unresolved_subjects.discard(event.subject)
        if _is_fault(event) or not incident.events:
            incident.repetition_keys.add(key)
            latest_by_topic[key] = incident
        if event.severity is Severity.CRITICAL:
            incident.critical_since = min(incident.critical_since, event.at)
        incident.events.append(event)
    result = [Incident(tuple(incident.events)) for incident in reversed(incidents)]
    return tuple(sorted(result, key=lambda incident: -incident.headline.at))


def summarize_incidents(events: Sequence[Event], nodes: EventNodeMatcher) -> tuple[Event, ...]:
    """Return one event for each incident. Its text says what was folded, if anything."""
    return tuple(
        replace(incident.headline, text=incident.summary) if incident.summary else incident.headline
        for incident in group_events(events, nodes)
    )


def _belongs_to(event: Event, key: _RepetitionKey, event_nodes: frozenset[str], incident: _GrowingIncident) -> bool:
    pause = event.at - incident.events[-1].at
    if key in incident.repetition_keys:
        return pause <= REPEAT_SECONDS
    if not event.subject:  # about the whole cluster, or the outcome of a plan, which must stay in sight
        return False
    if _is_fault(event) and not incident.unresolved_subjects:  # a new fault must not hide below one that is over
        return False
    if event.severity is Severity.CRITICAL and event.at - incident.critical_since > CASCADE_SECONDS:
        return False
    if event_nodes and incident.nodes:
        is_related = not event_nodes.isdisjoint(incident.nodes)
    else:
        is_related = event.subject in incident.subjects
    is_recovery = event.severity is Severity.OK and event.subject in incident.unresolved_subjects
    return is_related and pause <= (MAX_RECOVERY_DELAY_SECONDS if is_recovery else RELATED_SECONDS)


def _is_fault(event: Event) -> bool:
    """Return whether the event reports a fault. Work in progress, such as a rebalance, counts as one."""
    return event.severity >= Severity.BUSY


def _repetition_key(event: Event, event_nodes: frozenset[str]) -> _RepetitionKey:
    if not _is_fault(event):
        return _RepetitionKey(_signature(event))
    return _RepetitionKey(_signature(event), event_nodes, is_planned=event.severity is Severity.BUSY)


@lru_cache(maxsize=8192)  # the whole timeline is grouped again after each new event
def _signature(event: Event) -> tuple[str, str]:
    """Return an event's subject and the wording of its title. The numbers in a fault's title may differ."""
    return event.subject, STANDALONE_NUMBER.sub("#", event.title) if _is_fault(event) else event.title
