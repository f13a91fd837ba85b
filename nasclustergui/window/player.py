"""Play a recording in the window by moving its clock and refreshing all pages."""

import math
import time
from contextlib import ExitStack, closing
from functools import partial
from typing import NamedTuple

from PySide6.QtCore import QObject, Signal

from nasclustergui.cluster.compare import ClusterSnapshot
from nasclustergui.cluster.replay_events import rebuild_events
from nasclustergui.core.i18n import language
from nasclustergui.core.job import Job
from nasclustergui.recording.event_stream import EVENT_STREAM, EventBatch, deserialize_batches
from nasclustergui.recording.find import open_recording
from nasclustergui.recording.moments import story_moments
from nasclustergui.recording.playback import Playback
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.ui.charts.playback_bar import PlaybackBar
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.window.event_log import PlaybackEventLog
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.story import StoryButton
from nasclustergui.window.workspace import Workspace

STEP_MS = 250  # interval of the clock during playback
SEEK_POLL_MS = 30  # how often to check whether the pages are ready for the next seek
GROWTH_POLL_MS = 15_000  # how often to check whether the recording has grown
SEEK_TIMEOUT = 1.0  # seconds to wait for the pages before seeking anyway
REREAD_STRIDE = 5.0  # during playback, reread everything after this many recorded seconds …
MIN_REREAD_INTERVAL = 0.7  # … but at most once in this many real seconds


EventBatches = tuple[EventBatch, ...]


class OpenRecording(NamedTuple):
    """An open recording. `event_batches` holds its event entries, oldest first."""

    playback: Playback
    session: Session
    event_batches: EventBatches


def load_recording(name: str, at: str) -> OpenRecording:
    """Open a recording at the time `at`, as the user wrote it. Runs in a worker thread.

    Raises InvalidRecording or InvalidInput.
    """
    with ExitStack() as cleanup:
        playback = cleanup.enter_context(closing(open_recording(name, at)))
        session = cleanup.enter_context(closing(playback_session(playback)))
        batches = deserialize_batches(playback.read_stream(EVENT_STREAM, 0.0, math.inf))
        cleanup.pop_all()
    return OpenRecording(playback, session, batches)


class RecordingPlayer(QObject):
    """Plays one open recording. Lives in the GUI thread.

    The clock only moves between readings, because a reading that spans a jump would mix two points in time. While the
    user drags, the pages therefore follow as fast as they can be read. `settled` is emitted when they show the
    requested time.
    """

    settled = Signal()

    def __init__(self, window: MainWindow, workspace: Workspace, recording: OpenRecording, jobs: JobRunner) -> None:
        super().__init__(workspace)
        self._main_window = window
        self._workspace = workspace
        self._playback = recording.playback
        self._jobs = jobs
        self.bar = PlaybackBar()
        self.speed = 1
        self._is_comparison_pending = False
        self._rebuild_job: Job | None = None
        self._seek_target: float | None = None  # the time to show next
        # `_last_seek_at` and `_stepped_at` are monotonic times; `_read_at` is the playback time of the last reading
        self._last_seek_at = self._read_at = self._stepped_at = 0.0
        self._seek_timer = repeating_timer(self, SEEK_POLL_MS, self._continue_seek)
        self._play_timer = repeating_timer(self, STEP_MS, self._on_step)
        self._growth_timer = repeating_timer(self, GROWTH_POLL_MS, self._check_for_growth)
        self._growth_timer.start()
        self._connect()
        self.story: StoryButton | None = None
        if moments := story_moments(self._playback):
            self.story = StoryButton(moments, workspace, self.seek)
            self.settled.connect(self.story.show_scene)
            self.bar.add_button(self.story)
        window.set_playback_bar(self.bar)
        self.set_event_batches(recording.event_batches)

    def introduce(self) -> None:
        """Tell a newcomer about the demo's story. Other recordings have none."""
        if self.story is not None:
            self.story.introduce()

    def _connect(self) -> None:
        bar = self.bar
        bar.seek_requested.connect(self.seek)
        bar.stepped.connect(self.step)
        bar.play_requested.connect(self.set_playing)
        bar.compare_button.clicked.connect(self.compare)
        bar.speed_requested.connect(partial(setattr, self, "speed"))

    @property
    def event_batches(self) -> EventBatches:
        """The recording's event entries, oldest first."""
        assert isinstance(self._workspace.controller.event_log, PlaybackEventLog)
        return self._workspace.controller.event_log.batches

    def set_event_batches(self, batches: EventBatches) -> None:
        assert isinstance(self._workspace.controller.event_log, PlaybackEventLog)
        self._workspace.controller.event_log.batches = batches
        clock = self._playback.clock
        self.bar.slider.set_span(clock.start_time, clock.end_time, clock.gaps)
        self.bar.slider.set_events([event for entry in batches for event in (*entry.events, *entry.plan_events)])
        self.bar.show_time(clock.now())
        self._workspace.refresh()
        if self._rebuild_job is None and {entry.language for entry in batches} != {language()}:
            self._rebuild_events(batches)

    def _rebuild_events(self, batches: EventBatches) -> None:
        """Rebuild the events in the current language, once. Batches that are appended later are shown as recorded."""

        def show(rebuilt: EventBatches) -> None:
            self.set_event_batches((*rebuilt, *self.event_batches[len(batches) :]))

        job = self._rebuild_job = Job("rebuild-events", unlisted=True)
        self._jobs.submit(self, job, partial(rebuild_events, self._playback, batches), show)

    @property
    def is_settled(self) -> bool:
        """Whether the state and the overall status belong to the time on the clock."""
        return not self._seek_timer.isActive() and not self._workspace.controller.is_reading

    def snapshot(self) -> ClusterSnapshot:
        """Return the snapshot that is currently displayed."""
        controller = self._workspace.controller
        return ClusterSnapshot(self._playback.clock.now(), controller.state, controller.verdict, controller.problems)

    def compare(self) -> None:
        """Open the comparison, as soon as the pages show the time that is to be its reference."""
        self.set_playing(False)
        if self.is_settled:
            self._open_comparison()
        elif not self._is_comparison_pending:
            self._is_comparison_pending = True
            self._seek_timer.start()

    def _open_comparison(self) -> None:
        from nasclustergui.window.compare_dialog import CompareDialog

        self._is_comparison_pending = False
        dialog = CompareDialog(self, self._main_window)
        self.settled.connect(dialog.refresh)
        self._workspace.controller.changed.connect(dialog.refresh)
        self.destroyed.connect(dialog.close)  # the recording was closed
        self.seek_for_comparison(dialog.reference_snapshot.at)
        dialog.show()

    # ---- Seeking

    def seek(self, at: float) -> None:
        """Seek to the Unix time `at` as soon as the pages are ready."""
        self._seek_target = min(max(at, self._playback.clock.start_time), self._playback.clock.end_time)
        self.bar.show_time(self._seek_target)
        if not self._seek_timer.isActive():
            self._last_seek_at = time.monotonic()
            self._seek_timer.start()
            self._continue_seek()

    def _continue_seek(self) -> None:
        is_overdue = self._seek_target is not None and time.monotonic() - self._last_seek_at >= SEEK_TIMEOUT
        if self._workspace.controller.is_reading and not is_overdue:
            return
        if self._seek_target is None:
            self._seek_timer.stop()
            self.settled.emit()
            if self._is_comparison_pending:
                self._open_comparison()
        else:
            at = self._seek_target
            self._seek_target = None
            self._last_seek_at = time.monotonic()
            self._playback.clock.seek(at)
            self._read_at = self._playback.clock.now()  # differs from `at` if nothing was recorded at that time
            self.bar.show_time(self._read_at)
            self._workspace.on_playback_seek()

    def seek_for_comparison(self, at: float) -> None:
        """Seek to a useful time to compare `at` with: the end, or else just before the last event."""
        last = self._playback.clock.end_time
        before = next((event.at - 1 for event in reversed(self.bar.slider.events) if event.at < at - 1), None)
        self.seek(last if at < last - 1 or before is None else before)

    def step(self, direction: int) -> None:
        """Seek to the next event, or to the previous one if `direction` is negative."""
        now = self._playback.clock.now() if self._seek_target is None else self._seek_target
        events = self.bar.slider.events
        if direction > 0:
            at = next((event.at for event in events if event.at > now + 0.5), self._playback.clock.end_time)
        else:
            at = next((event.at for event in reversed(events) if event.at < now - 0.5), self._playback.clock.start_time)
        self.seek(at)

    def set_playing(self, running: bool) -> None:
        """Start or pause playback."""
        clock = self._playback.clock
        if running and clock.now() >= clock.end_time - 1:
            self.seek(clock.start_time)
        self._stepped_at = time.monotonic()
        if running:
            self._play_timer.start()
        else:
            self._play_timer.stop()
        self.bar.show_playing(running)

    def _on_step(self) -> None:
        now = time.monotonic()
        clock = self._playback.clock
        if self._seek_target is not None or self._workspace.controller.is_reading:
            return  # the next step makes up for it
        at = min(clock.now() + (now - self._stepped_at) * self.speed, clock.end_time)
        self._stepped_at = now
        if at - self._read_at >= REREAD_STRIDE and now - self._last_seek_at >= MIN_REREAD_INTERVAL:
            self.seek(at)
        else:
            clock.seek(at)
            self.bar.show_time(clock.now())
        if at >= clock.end_time:
            self.set_playing(False)
            self.seek(at)

    def _check_for_growth(self) -> None:
        """Load new data, since another window may still be writing the recording."""
        playback = self._playback
        last_entry_at = self.event_batches[-1].at if self.event_batches else 0.0

        def read() -> EventBatches | None:
            return (
                deserialize_batches(playback.read_stream(EVENT_STREAM, last_entry_at, math.inf))
                if playback.load_new_data()
                else None
            )

        def show(new_entries: EventBatches | None) -> None:
            if new_entries is not None:
                self.set_event_batches((*self.event_batches, *new_entries))

        self._jobs.submit_unlisted(self, read, on_done=show)

    def close(self) -> None:
        for timer in (self._seek_timer, self._play_timer, self._growth_timer):
            timer.stop()
        if self._rebuild_job is not None:
            self._rebuild_job.cancel()
        if self.story is not None:
            self.story.close_toast()
        self._main_window.set_playback_bar(None)
        self._jobs.submit_unlisted(self._main_window, self._playback.close)
