"""Schedules the probes of one cluster, and records their results."""

import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial

from nasclustergui.core.bugs import as_nas_error, log_bug
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import time_limited_job
from nasclustergui.core.probes import (
    PROBES_UNAVAILABLE,
    WORKSTATION,
    Endpoint,
    FailureKind,
    Probe,
    ProbeOutcome,
    ProbeResult,
    ProbeSite,
    ProbesState,
)
from nasclustergui.recording.states import StateRecorder
from nasclustergui.remote.probes import observation
from nasclustergui.session.probes.endpoints import find_endpoints, find_lasting_endpoints, subsystems_by_probe
from nasclustergui.session.probes.findings import NETWORK_CAUSES, ProbeFindings
from nasclustergui.session.probes.round import ProbedCluster, ProbeRound
from nasclustergui.session.probes.vantage_points import VantagePoints
from nasclustergui.session.state import ClusterState

PROBES_ID = "probes"  # For `Cluster.request_refresh` and in recordings.
# In seconds. A failure is reported at most one interval and the two timeouts of a round after it began.
ROUND_INTERVAL = 12.0
FAILING_INTERVAL = 3.0  # So that a failure ends about when the rule's problem that explains it does.
RETRY_DELAY = 1.0  # From the start of the first attempt.
POLLING_RETRY_DELAY = 4.0  # Longer than a poll, which may explain the miss and withdraw the probe.
MAX_ROUND_SECONDS = 60.0  # Longer than all timeouts of a round together.
RECORDING_INTERVAL = 60.0  # For results that differ only in their times.
# Many results lengthen that interval. A probe that only turns slow then waits for it too.
_RECORDED_RESULTS_PER_SECOND = 3
_TIMER_TOLERANCE = 0.5
_SMALL_BATCH = 20  # Expensive probes of one node that need not be spread


class Prober:
    """Probes the endpoints of one cluster. Thread-safe.

    Attributes:
        known_endpoints: The lasting endpoints as of the latest state, or None unless all of them are known.
    """

    def __init__(self, cluster: ProbedCluster) -> None:
        self._cluster = cluster
        self.known_endpoints: tuple[Endpoint, ...] | None = None
        self._holder_count = 0  # See `holding_endpoints`.
        self._unable_nodes: set[str] = set()
        self._job = Job(PROBES_ID, unlisted=True, is_poll=True)
        self._lock = threading.Lock()
        self._findings = ProbeFindings(on_change=partial(cluster.request_refresh, PROBES_ID))
        self._running: set[str] = set()
        self._started_at: dict[str, float] = {}  # Monotonic, by the probe's key.
        self._round_started_at = float("-inf")
        self._is_complete = False
        self._settled: tuple[int, ProbesState] | None = None  # Results without failures, and their revision.
        self._recorded = PROBES_UNAVAILABLE
        self._state_recorder = StateRecorder(
            PROBES_ID, _("Probes"), Prober.poll, source=cluster, fallback_state=PROBES_UNAVAILABLE
        )

    def probe_once(
        self,
        state: ClusterState,
        job: Job,
        *,
        with_standby: bool = False,
        time_limit: float = MAX_ROUND_SECONDS,
        select: Callable[[Sequence[Endpoint]], Iterable[Endpoint]] = tuple,
    ) -> ProbesState:
        """Run all probes and wait for them. Those of offline nodes are left out, which saves their timeouts.

        After `time_limit` seconds, the results so far are returned. `select` limits the endpoints and probes.
        """
        if self._cluster.playback is not None:
            return self._replay()
        endpoints = tuple(select(find_endpoints(state, with_standby=with_standby)))
        findings = ProbeFindings()
        offline = {node.name for node in state.nodes.nodes if not node.online}
        probes = [probe for probe, _id in subsystems_by_probe(endpoints).values() if probe.node not in offline]
        if probes or state.read_errors:
            probe_round = self._create_round(state, endpoints, findings)
            with time_limited_job(job, time_limit) as limited, suppress(Cancelled):
                probe_round.run(probes, RETRY_DELAY, limited)
                if state.read_errors and findings.claim_diagnosis([NETWORK_CAUSES]):
                    probe_round.diagnose_network(limited)
            job.raise_if_cancelled()
        is_complete = findings.has_results_for(probes)
        return findings.snapshot(endpoints, is_complete=is_complete, has_read_errors=bool(state.read_errors))

    def poll(self, state: ClusterState, job: Job) -> ProbesState:
        """Start the probes that are due, and return the latest results without waiting.

        New results are announced through `Cluster.request_refresh`. A hung probe delays no other for more than one
        timeout.
        """
        if self._cluster.playback is not None:
            return self._replay()
        revision = self._findings.revision
        settled = self._settled
        if settled and settled[0] == revision and not state.read_errors and not self._is_round_due():
            return self._record(settled[1])  # Collecting the endpoints of a large cluster takes milliseconds.
        self._note_polled_endpoints(state)
        endpoints = find_endpoints(state)
        probes = [probe for probe, _id in subsystems_by_probe(endpoints).values()]
        self._findings.keep_only(probes)
        due = self._claim_due_probes(probes)
        failing = [probe for probe in due if self._findings.is_failing(probe)]
        others = [probe for probe in due if not self._findings.is_failing(probe)]
        if others:
            self._start(state, endpoints, others, lambda round_: round_.run(others, POLLING_RETRY_DELAY, self._job))
        if failing:
            self._start(state, endpoints, failing, lambda round_: round_.confirm(failing, {}, self._job))
        if state.read_errors and self._findings.claim_diagnosis([NETWORK_CAUSES]):
            self._start(state, endpoints, (), lambda round_: round_.diagnose_network(self._job))
        all_were_read = all(subsystem.id in state.read_errors for subsystem in state.never_read_subsystems)
        self._is_complete = self._is_complete or (all_were_read and self._findings.has_results_for(probes))
        results = self._findings.snapshot(
            endpoints, is_complete=self._is_complete, has_read_errors=bool(state.read_errors)
        )
        with self._lock:
            is_idle = not self._running and len(self._started_at) == len(probes)
            has_misses = bool(results.failed_results or results.overdue_nodes)
            is_read = not (state.read_errors or state.never_read_subsystems)
            is_served = results.is_complete and is_read and not has_misses
            self._settled = (revision, results) if is_idle and is_served else None
        return self._record(results)

    def note_endpoints(self, state: ClusterState) -> None:
        self.known_endpoints = find_lasting_endpoints(state)

    @contextmanager
    def holding_endpoints(self, state: ClusterState) -> Iterator[None]:
        """Note the endpoints of a fresh reading, and keep polls from replacing them with those of an older one."""
        with self._lock:
            self._holder_count += 1
        try:
            self.note_endpoints(state)
            yield
        finally:
            with self._lock:
                self._holder_count -= 1

    def _note_polled_endpoints(self, state: ClusterState) -> None:
        endpoints = find_lasting_endpoints(state)
        with self._lock:
            if not self._holder_count:
                self.known_endpoints = endpoints

    def probe_soon(self) -> None:
        """Make all probes due, such as after a change."""
        with self._lock:
            self._started_at.clear()
            self._settled = None
        self._findings.diagnosed_at.clear()

    def close(self) -> None:
        self._job.cancel()

    def _is_round_due(self) -> bool:
        return time.monotonic() - self._round_started_at >= ROUND_INTERVAL - _TIMER_TOLERANCE

    def _claim_due_probes(self, probes: Sequence[Probe]) -> list[Probe]:
        """Return the probes to start now. They run in common rounds, so that a node starts Python only once."""
        now = time.monotonic()
        with self._lock:
            is_round_due = self._is_round_due()
            if is_round_due:
                self._round_started_at = now

            def is_due(probe: Probe) -> bool:
                if probe.key not in self._started_at:
                    return True
                rested = now - self._started_at[probe.key] + _TIMER_TOLERANCE
                if self._findings.is_failing(probe):
                    return rested >= max(FAILING_INTERVAL, min(probe.interval, ROUND_INTERVAL))
                return is_round_due and rested >= probe.interval

            due = [probe for probe in probes if probe.key not in self._running and is_due(probe)]
            early = _head_starts(probes, [probe for probe in due if not self._findings.is_failing(probe)])
            known = {probe.key: self._started_at[probe.key] for probe in probes if probe.key in self._started_at}
            self._started_at = known | {probe.key: now - early.get(probe.key, 0.0) for probe in due}
            self._running |= {probe.key for probe in due}
        return due

    def _start(
        self,
        state: ClusterState,
        endpoints: Sequence[Endpoint],
        probes: Sequence[Probe],
        run: Callable[[ProbeRound], None],
    ) -> None:
        unreleased = {probe.key for probe in probes}

        def release(keys: set[str]) -> None:
            with self._lock:
                self._running -= keys & unreleased
                unreleased.difference_update(keys)

        def work() -> None:
            try:
                run(self._create_round(state, endpoints, self._findings, on_finished=release))
            except Cancelled:
                pass
            except Exception as error:
                log_bug(error)
                unknown = (observation(WORKSTATION, 0.0, FailureKind.CANNOT_RUN, str(as_nas_error(error))),)
                unfinished = (probe for probe in probes if probe.key in unreleased)
                self._findings.store_results(ProbeResult(probe, wall_time(), unknown) for probe in unfinished)
            finally:
                release(set(unreleased))

        threading.Thread(target=work, name="probe round", daemon=True).start()

    def _create_round(
        self,
        state: ClusterState,
        endpoints: Sequence[Endpoint],
        findings: ProbeFindings,
        on_finished: Callable[[set[str]], None] = lambda _keys: None,
    ) -> ProbeRound:
        by_id = {subsystem.id: self._cluster.manager(subsystem) for subsystem, _state in state.subsystem_states}
        managers = {
            key: manager
            for key, (probe, subsystem_id) in subsystems_by_probe(endpoints).items()
            if probe.site is ProbeSite.MANAGER and (manager := by_id.get(subsystem_id)) is not None
        }
        vantage_points = VantagePoints(self._cluster.nodes, self._cluster.reached, managers, self._unable_nodes)
        return ProbeRound(self._cluster, state, endpoints, vantage_points, findings=findings, on_finished=on_finished)

    def _record(self, state: ProbesState) -> ProbesState:
        if self._cluster.recorder is not None:
            interval = sum(len(status.results) for status in state.endpoints) / _RECORDED_RESULTS_PER_SECOND
            is_outdated = state.read_at - self._recorded.read_at >= max(RECORDING_INTERVAL, interval)
            compared = partial(_without_times, counts_slowness=interval <= RECORDING_INTERVAL)
            if is_outdated or compared(state) != compared(self._recorded):
                self._recorded = state
            self._state_recorder.read(lambda: self._recorded)
        return state

    def _replay(self) -> ProbesState:
        try:
            return self._state_recorder.read(lambda: PROBES_UNAVAILABLE)
        except NasError:
            return PROBES_UNAVAILABLE


def _head_starts(probes: Sequence[Probe], due: Sequence[Probe]) -> dict[str, float]:
    """Return by how much probes come early next time, so that those that ran together spread over their interval."""
    totals = Counter((probe.node, probe.interval) for probe in probes)
    batches: dict[tuple[str, float], list[str]] = {}
    for probe in due:
        if probe.site is ProbeSite.NODE and probe.interval > ROUND_INTERVAL:
            batches.setdefault((probe.node, probe.interval), []).append(probe.key)
    return {
        key: index * ROUND_INTERVAL % interval
        for (node, interval), keys in batches.items()
        if len(keys) > max(_SMALL_BATCH, totals[node, interval] / 2)
        for index, key in enumerate(keys)
    }


def _without_times(state: ProbesState, *, counts_slowness: bool) -> object:
    outcomes = [(status.endpoint, status.result_outcomes) for status in state.endpoints]
    if not counts_slowness:
        outcomes = [(endpoint, tuple(map(_slow_as_ok, results))) for endpoint, results in outcomes]
    return outcomes, state.causes, state.overdue_nodes, state.is_complete, state.available


def _slow_as_ok(outcome: ProbeOutcome) -> ProbeOutcome:
    return ProbeOutcome.OK if outcome is ProbeOutcome.SLOW else outcome
