"""Records each state of a subsystem as it is read, and replays it at the playback position.

Recording the individual responses would not be enough, because a state also depends on earlier polls.
"""

import json
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import wraps
from typing import TYPE_CHECKING, Any, Concatenate, Protocol, runtime_checkable

from nasclustergui.core.codec import from_json_data, type_hints
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.state_cache import READ_TIME_FIELDS
from nasclustergui.recording import GAP_SECONDS
from nasclustergui.recording.answers import deserialize_error, dump_masked, serialize_error
from nasclustergui.recording.file import translate_parse_errors

if TYPE_CHECKING:
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder

# The two keys under which a subsystem is recorded: its last good state, and the error of its latest refresh (an empty
# object if that succeeded).
STATE_REQUEST = "state"
ERROR = "error"
FRESH_SECONDS = 60.0  # Seconds. Timestamps this close to `read_at` advance with it while nothing else changes.
LARGE_STATE_BYTES = 100_000
ACTIVITY_BYTES_PER_SECOND = 1000  # Of JSON, of which about a twelfth remains after compression
MAX_ACTIVITY_PAUSE = 600.0


@runtime_checkable
class StateWithActivity(Protocol):
    """A state that changes whenever people work. If it is large, such changes are recorded less often."""

    def without_activity(self) -> object: ...


class RecordingSource(Protocol):
    """The part of a session that recording needs."""

    playback: Playback | None
    recorder: Recorder | None


class StateRecorder:
    """Records or replays the states of one subsystem.

    Args:
        subsystem: The subsystem's ID, under which its states are stored.
        name: The service's display name.
        read_method: The manager's `read` method, whose return annotation gives the state's type.
        fallback_state: The state for recordings that lack this subsystem, or None if every recording has it.

    Attributes:
        last_good_state_and_time: After a failed playback read: the last good state and its time, or (None, 0.0).
    """

    def __init__(
        self,
        subsystem: str,
        name: str,
        read_method: Callable[..., Any],
        source: RecordingSource,
        fallback_state: Any = None,
    ) -> None:
        self._id = subsystem
        self._name = name
        self._read_method = read_method
        self._source = source
        self._fallback_state = fallback_state
        self.last_good_state_and_time: tuple[Any, float] = (None, 0.0)
        self._last_recorded: Any = None  # Without its read times.
        self._activity_due_at = 0.0  # Monotonic
        self._decoded: tuple[float, Any] = (0.0, None)  # The last decoded state and its start time; decoding is slow.
        self._state_version = 0  # Increases whenever the state changes, so that the recorder can skip repeats.

    def read[T](self, read_live: Callable[[], T]) -> T:
        """Run `read_live` and record its result or error. During playback, replay the recorded one instead."""
        if (playback := self._source.playback) is not None:
            try:
                return self._replay(playback)  # type: ignore[no-any-return]
            except NasError:
                self.last_good_state_and_time = self._last_good(playback)
                raise
        if (recorder := self._source.recorder) is None:
            return read_live()
        try:
            state = read_live()
        except NasError as error:
            data = {"error": serialize_error(error)}
            recorder.record_answer(self._id, ERROR, hash((type(error), str(error))), lambda: dump_masked(data))
            raise
        without_times = _shift_times(state, new_read_at=None)
        if without_times != self._last_recorded and not self._can_wait(without_times):
            self._last_recorded = without_times
            self._state_version += 1
        recorder.record_answer(self._id, STATE_REQUEST, self._state_version, lambda: self._serialize(state))
        recorder.record_answer(self._id, ERROR, fingerprint=0, serialize=lambda: dump_masked({}))
        return state

    def _can_wait(self, state: object) -> bool:
        if time.monotonic() >= self._activity_due_at or not isinstance(state, StateWithActivity):
            return False
        return bool(state.without_activity() == self._last_recorded.without_activity())

    def _serialize(self, state: object) -> bytes:
        body = dump_masked(state)
        pause = len(body) / ACTIVITY_BYTES_PER_SECOND if len(body) > LARGE_STATE_BYTES else 0.0
        self._activity_due_at = time.monotonic() + min(pause, MAX_ACTIVITY_PAUSE)
        return body

    def past_states(self, count: int, step: float) -> Iterator[tuple[float, Any]]:
        """Yield the time and state at `count` moments, `step` seconds apart, that end at the playback position.

        The state is None where none was current. Yields nothing for a live cluster. Raises NasError.
        """
        if (playback := self._source.playback) is None:
            return
        now = playback.clock.now()
        for steps_back in reversed(range(count)):
            at = now - steps_back * step
            state, read_at = self._recorded_state(playback, at)
            if state is not None:
                yield (read_at, state) if at - read_at <= FRESH_SECONDS else (at, None)

    def _replay(self, playback: Playback) -> Any:
        now = playback.clock.now()
        last_refresh = playback.latest_answer(self._id, ERROR)
        # A recording starts shortly before the first state has been read, so look ahead for that state.
        if last_refresh is None or now - last_refresh.until > GAP_SECONDS:
            begin = playback.next_change_after(self._id, ERROR, now)
            if begin is None or begin - now > FRESH_SECONDS:
                if last_refresh is None and self._fallback_state is not None:
                    return self._fallback_state
                raise NasError(_("There is no recorded state of {service} at that time.").format(service=self._name))
            last_refresh = playback.latest_answer(self._id, ERROR, begin)
            now = begin
        with translate_parse_errors():
            if last_refresh is not None and (data := json.loads(last_refresh.body)):
                raise deserialize_error(data["error"])
        return self._recorded_state(playback, now, now if last_refresh is None else last_refresh.until)[0]

    def _last_good(self, playback: Playback) -> tuple[Any, float]:
        try:
            return self._recorded_state(playback, playback.clock.now())
        except NasError:
            return None, 0.0

    def _recorded_state(self, playback: Playback, at: float, until: float = 0.0) -> tuple[Any, float]:
        """Return the recorded state at `at` and when it was last current, which is at least `until`."""
        if (answer := playback.latest_answer(self._id, STATE_REQUEST, at)) is None:
            return None, 0.0
        until = max(answer.until, until)
        try:
            since, state = self._decoded
            if since != answer.since:
                state = from_json_data(type_hints(self._read_method)["return"], json.loads(answer.body))
                self._decoded = answer.since, state
            return _shift_times(state, until), until
        except (TypeError, KeyError, ValueError, AttributeError, OverflowError) as error:
            text = _("The {service} data in this recording comes from an incompatible version and cannot be shown.")
            raise NasError(text.format(service=self._name), details=str(error)) from error


def _shift_times(state: Any, new_read_at: float | None) -> Any:
    """Shift the state's read times so that it was read at `new_read_at`, or clear them if `new_read_at` is None."""
    read_at = getattr(state, "read_at", 0.0)
    times = {
        name: at for name in READ_TIME_FIELDS if (at := getattr(state, name, 0.0)) and read_at - at < FRESH_SECONDS
    }
    return replace(
        state, **{name: 0.0 if new_read_at is None else at + new_read_at - read_at for name, at in times.items()}
    )


class HasStateRecorder(Protocol):
    state_recorder: StateRecorder | None


def record_and_replay[K: HasStateRecorder, **P, T](
    read: Callable[Concatenate[K, P], T],
) -> Callable[Concatenate[K, P], T]:
    """Decorate a manager's `read` so that its states are recorded and replayed."""

    @wraps(read)
    def wrapper(manager: K, /, *args: P.args, **options: P.kwargs) -> T:
        def read_live() -> T:
            return read(manager, *args, **options)

        return read_live() if manager.state_recorder is None else manager.state_recorder.read(read_live)

    return wrapper
