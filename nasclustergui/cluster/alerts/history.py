"""The whole timeline of a cluster: live events, stored ones, and those from the audit log, journals and services."""

import math
from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, Signal

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.alerts.incidents import summarize_incidents
from nasclustergui.cluster.alerts.sources import (
    HISTORY_HOURS,
    MAX_EVENTS,
    Events,
    event_sources,
    read_stored_events,
    timeline_folder,
)
from nasclustergui.cluster.alerts.timeline import UnwatchedPeriod, merge_events, unwatched_periods
from nasclustergui.cluster.alerts.timeline_writer import TimelineWriter
from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import exact_time
from nasclustergui.local.timeline_store import RETENTION_DAYS, TimelineSegment
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner

RECENT_EVENT_COUNT = 300  # how many events are grouped for the Overview


class EventHistory(QObject):
    """The event history of one open cluster.

    Every application window saves the events that it sees on this workstation. Those of other windows are read at the
    start and whenever the timeline is shown. Each other source is read once, when the timeline is shown, and again if
    it failed. Nothing is saved during the playback of a recording, which has its own events.

    Attributes:
        events: The events that this window did not see itself, newest first.
        unwatched_periods: The periods in which no window was open.
        recent_incidents: One event for each of the latest incidents, as of the last call of `with_live_events`.
        writer: Stores this window's events.
        coverage_text: A description of how far back the events go and which sources are missing.
    """

    changed = Signal()

    def __init__(self, session: Session, audit: Path, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._session = session
        self._audit_path = audit
        self._jobs = jobs
        self.opened_at = wall_time() if session.playback is None else session.playback.clock.start_time
        self.events: Events = ()
        self.coverage_text = _("Since this window was opened")
        self._events_by_source: dict[str, Events] = {}
        self._pending: dict[str, Job] = {}  # running reads, by source
        self._failed: set[str] = set()
        self.unwatched_periods: tuple[UnwatchedPeriod, ...] = ()
        self.recent_incidents: Events = ()
        self._is_live = session.playback is None
        self._folder = timeline_folder(session.profile.name)
        self._other_windows: tuple[TimelineSegment, ...] = ()
        self._stored_events: Events = ()
        self._merged_from: tuple[Events, Events] = ((), ())  # the last inputs of `with_live_events`
        self._merged: Events = ()
        self.writer = TimelineWriter(self._folder, jobs, self)
        self.writer.changed.connect(self._publish)

    def start(self) -> None:
        """Begin to store events, and read those that earlier windows stored."""
        if self._is_live:
            self.writer.start()
        self._read_stored()

    def with_live_events(self, live: Events) -> Events:
        """Return the whole timeline, newest first. The same object is returned for as long as nothing changes."""
        if (live, self.events) != self._merged_from:
            merged = merge_events((live, self.events))[:MAX_EVENTS]
            self._merged_from = (live, self.events)
            self._merged = merged
            self.recent_incidents = summarize_incidents(
                merged[:RECENT_EVENT_COUNT], EventNodeMatcher(self._session.profile)
            )
        return self._merged

    def _read_stored(self) -> None:
        if self._is_live:
            read = partial(read_stored_events, self._folder, self.writer.window_id)
            self._jobs.submit_unlisted(self, read, self._on_stored_read)

    def _on_stored_read(self, result: tuple[tuple[TimelineSegment, ...], Events]) -> None:
        self._other_windows, self._stored_events = result
        self._merge_sources()
        self._publish()

    def _merge_sources(self) -> None:
        self.events = merge_events((self._stored_events, *self._events_by_source.values()))[:MAX_EVENTS]

    def read(self) -> None:
        """Read the missing sources in the background, and publish each one as soon as it arrives."""
        self._read_stored()
        for name, work in self._sources().items():
            if name not in self._events_by_source and name not in self._pending:
                job = self._pending[name] = Job(f"past of {name}", unlisted=True)
                self._jobs.submit(self, job, work, partial(self._on_read, name), partial(self._on_failed, name))
        self._publish()

    def stop(self) -> None:
        self.writer.stop()
        for job in self._pending.values():
            job.cancel()

    def _sources(self) -> dict[str, Callable[[Job], Events]]:
        return event_sources(self._session, self._audit_path)

    def _on_read(self, name: str, events: Events) -> None:
        earliest = self.opened_at - HISTORY_HOURS * 3600
        self._events_by_source[name] = tuple(event for event in events if earliest <= event.at < self.opened_at)
        self._merge_sources()
        self._failed.discard(name)
        self._finish_source(name)

    def _on_failed(self, name: str, _error: Exception) -> None:
        self._failed.add(name)
        self._finish_source(name)

    def _finish_source(self, name: str) -> None:
        del self._pending[name]
        self._publish()

    def _publish(self) -> None:
        if self._is_live:
            other_periods = ((segment.since, segment.until) for segment in self._other_windows)
            *earlier_periods, (watching_since, _heartbeat) = self.writer.watched_periods
            self.unwatched_periods = unwatched_periods((*other_periods, *earlier_periods, (watching_since, math.inf)))
        kept = ngettext("Events are kept for {n} day", "Events are kept for {n} days", RETENTION_DAYS)
        parts = [kept.format(n=RETENTION_DAYS) if self._is_live else _("Events up to the playback position")]
        if len(self.events) == MAX_EVENTS:
            parts = [_("Since {time}").format(time=exact_time(self.events[-1].at))]
        if self.writer.error:
            parts.append(_("new events cannot be saved: {reason}").format(reason=self.writer.error))
        if self._pending:
            parts.append(_("loading more…"))
        if failed := [name for name in self._sources() if name in self._failed and name not in self._pending]:
            parts.append(_("unavailable: {names}").format(names=", ".join(failed)))
        self.coverage_text = " · ".join(parts)
        self.changed.emit()
