"""Plays back recordings: a settable clock, and the responses that were current at its time.

A recording stores each response under a source (a node, etcd or a subsystem) and a request (a key for what was read).
"""

import math
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, suppress
from dataclasses import replace
from operator import itemgetter
from pathlib import Path

from nasclustergui.core.errors import InvalidInput, NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_date
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.recording import GAP_SECONDS
from nasclustergui.recording.file import (
    InvalidRecording,
    RecordedAnswer,
    RecordingFile,
    StreamEntry,
    TimeSpan,
    unreadable_error,
)

TICK_INTERVAL = 0.5  # Seconds between checks for new data as playback advances.
Gaps = tuple[tuple[float, float], ...]
SETTLE_SECONDS = 5.0  # Skipped after a gap, since the restarted application needed that long to read the cluster.
FRESH_SECONDS = 60.0  # A response counts as current for this many seconds after it was last seen.


class PlaybackClock:
    """The playback position, which only changes when it is set. Thread-safe.

    `gaps` are the periods without data, which the position never enters.
    """

    def __init__(self, start_time: float, end_time: float, at: float | None = None) -> None:
        self.start_time = start_time
        self.end_time = end_time
        self.gaps: Gaps = ()
        self._at = start_time if at is None else at

    def now(self) -> float:
        return self._at

    def seek(self, at: float) -> None:
        """Move to a Unix time within the recording. A time in a gap moves to the far side of the gap."""
        for since, until in self.gaps:
            if since < at < until:
                at = until + SETTLE_SECONDS if self._at <= since else since
        self._at = min(max(at, self.start_time), self.end_time)


class Playback:
    """A sequence of recordings of one cluster. Thread-safe.

    Attributes:
        profile: The recorded profile, marked as read-only.
        clock: The playback position.
        exit_stack: Callbacks to run on `close`.
    """

    def __init__(
        self, paths: Sequence[Path], at: float | None = None, find_files: Callable[[], Iterable[Path]] = tuple
    ) -> None:
        """Open the files, skipping unreadable ones. Raises InvalidRecording if none remain.

        `find_files` lists the files again, including any that were created since.
        """
        if not paths:
            raise InvalidRecording(_("Nothing has been recorded yet."))
        self.files = open_files(paths)
        self._find_files = find_files
        self.exit_stack = ExitStack()
        try:
            self._read_clock_and_profile(at)
        except BaseException:
            self.close()  # Windows could not delete or replace the files.
            raise

    def _read_clock_and_profile(self, at: float | None) -> None:
        spans = [span for file in self.files if (span := file.time_span()).until]
        if not spans:
            raise InvalidRecording(_("{file} is empty.").format(file=self.files[-1].path))
        try:
            profile = parse_profile(str(self.files[-1].metadata["profile"]), str(self.files[-1].path))
        except (InvalidInput, KeyError) as error:
            raise unreadable_error(self.files[-1].path, str(error)) from error
        self._file_starts = [first for first, _last in spans]
        self.clock = PlaybackClock(min(self._file_starts), max(last for _first, last in spans), at)
        self.clock.gaps = _gaps(span for file in self.files for span in file.data_time_spans())
        title = _("This is a recording from {day}.").format(day=format_date(self.clock.end_time))
        self.profile: Profile = replace(profile, read_only=True, playback_mode_message=title)

    def close(self) -> None:
        self.exit_stack.close()
        for file in self.files:
            file.close()

    def latest_answer(self, source: str, request: str, at: float | None = None) -> RecordedAnswer | None:
        """Return the latest response at `at` or the playback position, or None if none had been recorded by then."""
        now = self.clock.now() if at is None else at
        for file in reversed(self.files):
            if (recorded := file.answer_at(source, request, now)) is not None:
                return recorded._replace(until=min(recorded.until, now))
        return None

    def next_change_after(self, source: str, request: str, at: float) -> float | None:
        """Return the time after `at` at which the response next changed."""
        return min((time for file in self.files for time in file.change_times(source, request, at)[:1]), default=None)

    def answer_history(self, source: str, request: str) -> Iterator[RecordedAnswer]:
        """Yield every distinct response, oldest first, regardless of the playback position."""
        for file in self.files:
            for at in file.change_times(source, request):
                if (recorded := file.answer_at(source, request, at)) is not None:
                    yield recorded

    def node_answer(self, node: str, request: str, any_node: bool) -> RecordedAnswer:
        """Return a node's response, like `latest_answer`. Raises NotRecorded, so that the caller tries the next node.

        `any_node` means that all nodes would respond alike, so a stale response counts as not recorded if another
        node has a newer one.
        """
        recorded = self.latest_answer(node, request)
        if recorded is None:
            raise NotRecorded(node)
        if any_node and self.clock.now() - recorded.until > FRESH_SECONDS:
            others = (self.latest_answer(other.name, request) for other in self.profile.nodes if other.name != node)
            if any(other is not None and other.until > recorded.until for other in others):
                raise NotRecorded(node)
        return recorded

    def load_new_data(self) -> bool:
        """Load what has been recorded since the files were opened. Return whether there was anything new."""
        before = self.clock.end_time
        known = {file.path for file in self.files}
        new: list[RecordingFile] = []
        with suppress(InvalidRecording):  # There is no new file, or it is still empty.
            for file in open_files(set(self._find_files()) - known):
                if file.time_span().since >= before:
                    new.append(file)
                else:
                    file.close()
        grown = [self.files[-1], *new]
        self.files = [*self.files, *new]
        self._file_starts = [*self._file_starts, *(file.time_span().since for file in new)]
        self.clock.end_time = max(before, *(file.time_span().until for file in grown))
        self.clock.gaps += _gaps((span for file in grown for span in file.data_time_spans(before)), before)
        return self.clock.end_time > before

    def read_stream(self, name: str, since: float, until: float) -> Iterator[StreamEntry]:
        """Yield a stream's entries after `since` and up to `until`."""
        for file in self.files:
            yield from file.read_stream(name, since, until)

    def file_start_time(self, at: float) -> float:
        """Return the start of the file that contains the time. That file alone is enough to reconstruct the state."""
        return max((begin for begin in self._file_starts if begin <= at), default=self.clock.start_time)


def _gaps(spans: Iterable[tuple[float, float]], reached: float = math.inf) -> Gaps:
    """Return the gaps between time ranges that are sorted by start. `reached` is the end of the data seen earlier."""
    gaps = []
    for since, until in spans:
        if since - reached > GAP_SECONDS:
            gaps.append((reached, since))
        reached = until if math.isinf(reached) else max(reached, until)
    return tuple(gaps)


def open_files(paths: Iterable[Path]) -> list[RecordingFile]:
    """Open all readable files, earliest first. A damaged one becomes a gap.

    Raises InvalidRecording if none is readable.
    """
    opened: list[tuple[TimeSpan, RecordingFile]] = []
    last_error: InvalidRecording | None = None
    for path in paths:
        try:
            with ExitStack() as on_failure:
                file = RecordingFile(path)
                on_failure.callback(file.close)
                opened.append((file.time_span(), file))
                on_failure.pop_all()
        except InvalidRecording as error:
            last_error = error
    if last_error is not None and not opened:
        raise last_error
    return [file for _span, file in sorted(opened, key=itemgetter(0))]
