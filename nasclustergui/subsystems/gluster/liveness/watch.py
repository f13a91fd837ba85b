"""Repeat the liveness probes in the background, so that a poll never waits for a hung brick."""

import threading
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.liveness.ports import BrickPortWatch
from nasclustergui.subsystems.gluster.liveness.read import (
    RECONNECT_SECONDS,
    BrickSurvey,
    find_partial_clients,
    listening_bricks,
    partial_clients_from_tcp,
    survey_bricks,
    with_liveness,
)
from nasclustergui.subsystems.gluster.model import PartlyConnectedClient, Volume
from nasclustergui.subsystems.gluster.pool import Pool

PROBE_INTERVAL = 30.0  # seconds
PROBE_INTERVAL_WHILE_FAILING = 3.0

ConnectionCounts = Mapping[str, Mapping[str, int]]  # see `BrickSurvey.connection_counts`


@dataclass(frozen=True)
class LivenessFindings:
    """The result of one round of liveness probes.

    Attributes:
        hung_bricks: The name and process ID of each brick that did not respond.
        partial_clients: The clients that are missing a brick, by volume name.
        investigated_counts: The irregular connection counts for which `partial_clients` was determined, by volume name.
        responding_bricks: The names of the bricks that answered on their own node.
    """

    hung_bricks: frozenset[tuple[str, int | None]] = frozenset()
    partial_clients: Mapping[str, tuple[PartlyConnectedClient, ...]] = field(default_factory=dict)
    investigated_counts: Mapping[str, ConnectionCounts] = field(default_factory=dict)
    responding_bricks: frozenset[str] = field(default=frozenset(), compare=False)

    @property
    def failing(self) -> bool:
        return bool(self.hung_bricks) or any(self.partial_clients.values())

    def apply(self, volume: Volume) -> Volume:
        if not self.failing:
            return volume
        hung = {brick.name for brick in volume.bricks if (brick.name, brick.pid) in self.hung_bricks}
        return with_liveness(volume, hung, self.partial_clients.get(volume.name, ()))


def irregular_counts(volumes: Sequence[Volume], survey: BrickSurvey) -> dict[str, ConnectionCounts]:
    """Return, by volume name, the connection counts that suggest a client is missing a brick.

    With brick multiplexing, several volumes share a port, so all their counts are treated as irregular.
    """
    ports = Counter((brick.node, brick.port) for brick in listening_bricks(volumes))
    by_volume: dict[str, ConnectionCounts] = {}
    for volume in volumes:
        multiplexed = any(ports[brick.node, brick.port] > 1 for brick in volume.bricks)
        irregular = {
            machine: counts
            for machine, counts in survey.connection_counts(volume).items()
            if multiplexed or len(set(counts.values())) > 1
        }
        if irregular:
            by_volume[volume.name] = irregular
    return by_volume


def probe_liveness_initially(pool: Pool, volumes: Sequence[Volume], job: Job) -> LivenessFindings:
    """Run the first round, for which a caller may be waiting.

    Unlike `probe_liveness`, it waits for clients to reconnect only if a real client is missing a brick. Counts that are
    irregular only because a daemon uses just its local brick cause no delay.
    """
    findings = probe_liveness(pool, volumes, LivenessFindings(), job, settle=False)
    return (
        probe_liveness(pool, volumes, LivenessFindings(), job) if any(findings.partial_clients.values()) else findings
    )


def probe_liveness(
    pool: Pool, volumes: Sequence[Volume], previous: LivenessFindings, job: Job, *, settle: bool = True
) -> LivenessFindings:
    """Probe all bricks. Gluster's lock is only taken for connection counts that are irregular and new.

    With `settle`, the counts must also persist for longer than clients take to reconnect.
    """
    survey = survey_bricks(pool, volumes, job)
    irregular = irregular_counts(volumes, survey)
    if settle and any(previous.investigated_counts.get(name) != counts for name, counts in irregular.items()):
        job.sleep(RECONNECT_SECONDS)
        survey = survey_bricks(pool, volumes, job)
        irregular = {name: counts for name, counts in irregular_counts(volumes, survey).items() if name in irregular}

    explained = {name: counts for name, counts in irregular.items() if previous.investigated_counts.get(name) == counts}
    clients = {name: previous.partial_clients[name] for name in explained}
    suspects = [volume for volume in volumes if volume.name in irregular and volume.name not in explained]
    fallback_node = next(iter(pool.nodes.online_names()), "")
    if not all(survey.all_responded(volume) for volume in suspects):
        survey = survey_bricks(pool, volumes, job, fallback_node=fallback_node)
    try:
        clients |= find_partial_clients(pool, suspects, survey, job)
        explained |= {volume.name: irregular[volume.name] for volume in suspects}
    except NasError:
        clients |= {volume.name: partial_clients_from_tcp(volume, survey) for volume in suspects}

    hung = frozenset((brick.name, brick.pid) for volume in volumes for brick in survey.hung_bricks(volume))
    return LivenessFindings(hung, clients, explained, responding_bricks=frozenset(survey.connections))


class LivenessWatch:
    """Holds the latest liveness findings. At most one round of probes runs at a time. Thread-safe."""

    def __init__(self, pool: Pool) -> None:
        self._pool = pool
        self._job = Job("brick liveness", unlisted=True, is_poll=True)
        self._lock = threading.Lock()
        self._idle = threading.Event()
        self._idle.set()
        self._ended_at: float | None = None
        self._has_run = False
        self.findings = LivenessFindings()
        self.ports = BrickPortWatch(pool)

    def start_if_due(self, volumes: Sequence[Volume]) -> None:
        """Start a round in the background if one is due."""
        with self._lock:
            interval = PROBE_INTERVAL_WHILE_FAILING if self.findings.failing else PROBE_INTERVAL
            due = self._ended_at is None or time.monotonic() - self._ended_at >= interval
            if not due or not self._idle.is_set() or self._job.cancelled or not listening_bricks(volumes):
                return
            self._idle.clear()
        threading.Thread(target=self._run, args=(tuple(volumes),), daemon=True, name="gluster-liveness").start()

    def wait(self, job: Job) -> None:
        """Wait for the current round to finish; each of its commands has a timeout. Raises Cancelled."""
        while not self._idle.wait(0.1):
            job.raise_if_cancelled()

    def mark_due(self) -> None:
        """Make the next round due at once."""
        self.ports.mark_due()
        with self._lock:
            self._ended_at = None

    def close(self) -> None:
        self._job.cancel()

    def _run(self, volumes: Sequence[Volume]) -> None:
        try:
            if self._has_run:
                self.findings = probe_liveness(self._pool, volumes, self.findings, self._job)
            else:
                self.findings = probe_liveness_initially(self._pool, volumes, self._job)
            self._has_run = True
            self.ports.test_due_ports(volumes, self.findings.responding_bricks, self._job)
        except Cancelled:
            pass
        finally:
            with self._lock:
                self._ended_at = time.monotonic()
                self._idle.set()
