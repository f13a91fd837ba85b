"""Save the events of an open window, and the fact that it is watching, in the background.

A segment is one file: an uninterrupted period in which the window was open, with its events. It is rewritten as it
grows.
"""

import secrets
from collections.abc import Iterable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.local.timeline_store import TimelineSegment, delete_old_segments, write_segment
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer, single_shot_timer

HEARTBEAT_SECONDS = 30
SUSPENDED_SECONDS = 120.0  # a longer pause between two heartbeats means that the workstation was asleep
MAX_SEGMENT_EVENTS = 200  # a full segment is closed, so that the file to rewrite stays small
MAX_UNSAVED_SEGMENTS = 25  # kept in memory while writing fails


class TimelineWriter(QObject):
    """Writes events as soon as they happen, so that a crash loses none. A failed write is repeated.

    Attributes:
        window_id: The ID under which this window's segments are stored.
        watched_periods: The periods in which this window has watched, as Unix times, oldest first.
        error: Why the last write failed, or "".

    Signals:
        changed: `error` has changed, or a new period has begun.
    """

    changed = Signal()

    def __init__(self, folder: Path, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._folder = folder
        self._jobs = jobs
        now = wall_time()
        self.window_id = secrets.token_hex(6)
        self.watched_periods = [(now, now)]
        self.error = ""
        self._segment = TimelineSegment(self.window_id, number=0, since=now, until=now)
        self._unsaved: dict[int, TimelineSegment] = {}  # by number
        self._heartbeat_timer = repeating_timer(self, HEARTBEAT_SECONDS * 1000, self.add)
        self._save_timer = single_shot_timer(self, 0, self._save)

    def start(self) -> None:
        self._heartbeat_timer.start()
        self.add()

    def stop(self) -> None:
        if self._heartbeat_timer.isActive():
            self.add()
            self._save()
            self._heartbeat_timer.stop()

    def add(self, events: Iterable[Event] = ()) -> None:
        """Note that the window is still watching, and has seen these events."""
        if not self._heartbeat_timer.isActive():
            return
        now = wall_time()
        segment = self._segment
        was_suspended = not 0 <= now - segment.until <= SUSPENDED_SECONDS
        if was_suspended or len(segment.events) >= MAX_SEGMENT_EVENTS:
            since = now if was_suspended else segment.until
            segment = TimelineSegment(self.window_id, number=segment.number + 1, since=since, until=now)
        self._segment = segment._replace(until=now, events=(*segment.events, *events))
        self._unsaved[segment.number] = self._segment
        self._unsaved.pop(segment.number - MAX_UNSAVED_SEGMENTS, None)
        self._save_timer.start()
        if was_suspended:
            self.watched_periods.append((now, now))
            self.changed.emit()
        else:
            self.watched_periods[-1] = (self.watched_periods[-1][0], now)

    def _save(self) -> None:
        self._save_timer.stop()
        segments = tuple(self._unsaved.values())
        self._jobs.submit_unlisted(
            self,
            partial(_write, self._folder, segments),
            on_done=lambda _result: self._on_saved(segments),
            on_failed=self._on_failed,
            locked_resources=(resource_path("timeline", self.window_id),),  # jobs with the same path run in order
        )

    def _on_saved(self, segments: Iterable[TimelineSegment]) -> None:
        for segment in segments:
            if self._unsaved.get(segment.number) is segment:
                del self._unsaved[segment.number]
        self._set_error("")

    def _on_failed(self, error: Exception) -> None:
        self._set_error(str(error))

    def _set_error(self, error: str) -> None:
        if error != self.error:
            self.error = error
            self.changed.emit()


def _write(folder: Path, segments: Iterable[TimelineSegment]) -> None:
    """Write the segments and keep the folder within its limits. Raises NasError."""
    try:
        delete_old_segments(folder, wall_time())
        for segment in segments:
            write_segment(folder, segment)
    except OSError as error:
        raise NasError(os_error_text(error)) from error
