"""Rebuild a recording's events from its states, if it has none or they are in another language."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.compare import events_between
from nasclustergui.cluster.verdict import FirstSeenTracker, HeadlineTracker, compute_verdict, find_problems
from nasclustergui.core.clock import use_clock_in_thread, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import language
from nasclustergui.core.job import Job
from nasclustergui.recording.event_stream import EventBatch
from nasclustergui.recording.playback import Playback
from nasclustergui.session.discovery import DISCOVERY_UNAVAILABLE
from nasclustergui.session.playback import playback_session
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

SAMPLE_COUNT = 300  # points in time to sample in a recording that has no events
METRICS_WINDOW = 30.0  # seconds of metrics needed to judge a node


def rebuild_events(playback: Playback, entries: Sequence[EventBatch], job: Job) -> tuple[EventBatch, ...]:
    """Return the recording's entries with rebuilt events, oldest first.

    Runs in a worker thread and leaves the displayed playback clock unchanged.
    """
    first = playback.clock.start_time
    last = playback.clock.end_time
    step = (last - first) / SAMPLE_COUNT
    moments = entries or [EventBatch(first + n * step) for n in range(SAMPLE_COUNT + 1)]
    private_playback = Playback([file.path for file in playback.files])
    session = playback_session(private_playback, METRICS_WINDOW)
    try:
        with use_clock_in_thread(private_playback.clock.now):
            return tuple(_replay(private_playback, session, moments, job))
    finally:
        session.close()
        private_playback.close()


def _replay(playback: Playback, session: Session, moments: Sequence[EventBatch], job: Job) -> Iterator[EventBatch]:
    tracker = FirstSeenTracker()
    headlines = HeadlineTracker()
    before: ClusterState | None = None
    for entry in moments:
        job.raise_if_cancelled()
        playback.clock.seek(entry.at)
        state = _read_state(session, job)
        current_problems = tracker.record_first_seen(find_problems(state))
        events = (
            *(events_between(before, state) if before else ()),
            *headlines.update(compute_verdict(state, current_problems), entry.at),
        )
        first_seen_by_key = {problem.key: problem.since or entry.at for problem in current_problems}
        yield EventBatch(
            at=entry.at,
            events=events,
            problem_start_times=first_seen_by_key,
            plan_events=entry.plan_events,
            language=language(),
        )
        before = state


def _read_state(session: Session, job: Job) -> ClusterState:
    """Read the whole cluster state in the current thread."""
    states = {}
    errors = {}
    for name, manager in session.managers().items():
        try:
            states[name] = manager.read(job)
        except NasError as error:
            errors[name] = error
    nodes = session.nodes_manager.sample_once(job, sample_interval=0.0, connect_timeout=0.0)
    try:
        discovery = session.discovery_reader.read(job)
    except NasError:
        discovery = DISCOVERY_UNAVAILABLE
    read_at = dict.fromkeys(states, wall_time())
    return ClusterState(
        profile=session.profile,
        nodes=nodes,
        states_by_subsystem=states,
        read_errors=errors,
        read_at=read_at,
        discovery=discovery,
    )
