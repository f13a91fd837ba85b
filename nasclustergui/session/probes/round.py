"""One round of probes: a first attempt, a second one for each miss, and meanwhile the search for causes."""

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import chain
from typing import Any, Protocol

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes, time_limited_job
from nasclustergui.core.probes import Endpoint, EndpointStatus, Probe, ProbeOutcome, ProbeResult
from nasclustergui.session.probes.endpoints import failing_with_dependencies
from nasclustergui.session.probes.findings import NETWORK_CAUSES, ProbeFindings
from nasclustergui.session.probes.large_packets import has_timeouts, large_packet_problems
from nasclustergui.session.probes.vantage_points import VantagePoints
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Cluster, Manager, Subsystem

# In seconds
FIRST_TIMEOUT = 4.0
RETRY_TIMEOUT = 10.0
DIAGNOSIS_TIMEOUT = 9.0


class ProbedCluster(Cluster, Protocol):
    """The parts of a session that probing needs."""

    def manager(self, subsystem: Subsystem[Any, Any]) -> Manager[Any] | None: ...


class ProbeRound:
    """Runs in a worker thread and stores what it finds. `on_finished` gets the keys of the probes that are done."""

    def __init__(
        self,
        cluster: ProbedCluster,
        state: ClusterState,
        endpoints: Sequence[Endpoint],
        vantage_points: VantagePoints,
        findings: ProbeFindings,
        on_finished: Callable[[set[str]], None],
    ) -> None:
        self._cluster = cluster
        self._state = state
        self._endpoints = endpoints
        self._vantage_points = vantage_points
        self._findings = findings
        self._on_finished = on_finished

    def run(self, probes: Sequence[Probe], retry_delay: float, job: Job) -> None:
        """Run the probes, and those that miss again, at least `retry_delay` seconds after the start."""
        retry_at = time.monotonic() + retry_delay
        results = self._attempt(probes, FIRST_TIMEOUT, job)
        misses = {result.probe.key: result for result in results if self._needs_second_attempt(result)}
        # A vantage point that reaches a service at the second attempt is in its network, so its other misses count.
        retried_services = {result.probe.service for result in misses.values() if result.probe.service}
        for result in results:
            if result.probe.service in retried_services and any(seen.failure for seen in result.observations):
                misses[result.probe.key] = result
        self._finish([result for result in results if result.probe.key not in misses])
        if not misses:
            return
        if any(result.failures for result in misses.values()):
            job.sleep(max(0.0, retry_at - time.monotonic()))
        self.confirm([result.probe for result in misses.values()], misses, job)

    def confirm(self, probes: Sequence[Probe], misses: Mapping[str, ProbeResult], job: Job) -> None:
        """Run probes that have missed or are failing, with more time and from more vantage points."""

        def retry(inner: Job) -> None:
            self._finish(self._attempt(probes, RETRY_TIMEOUT, inner, thorough=True))

        tasks: dict[str, Callable[[Job], None]] = {"retry": retry, "diagnosis": partial(self._diagnose, misses)}
        gather_outcomes(tasks, job)
        self._diagnose({}, job)  # For failures that only the serving node has revealed.

    def diagnose_network(self, job: Job) -> None:
        """Look for a fault of the network that could explain any timeout."""
        hosts = {node.name: node.host for node in self._state.profile.nodes}
        self._findings.store_causes(NETWORK_CAUSES, list(large_packet_problems(self._vantage_points, hosts, job)))

    def _attempt(
        self, probes: Sequence[Probe], timeout: float, job: Job, *, thorough: bool = False
    ) -> list[ProbeResult]:
        started_at = wall_time()
        observations = self._vantage_points.observe(probes, timeout, job, thorough=thorough)
        results = []
        for probe in probes:
            seen = tuple(observations[probe.key])
            has_failed = any(item.outcome is ProbeOutcome.FAILED for item in seen)
            results.append(ProbeResult(probe, wall_time(), seen, failing_since=started_at if has_failed else None))
        return results

    def _needs_second_attempt(self, result: ProbeResult) -> bool:
        is_unreached = result.outcome is ProbeOutcome.NOT_CHECKED
        return result.has_missed or (is_unreached and self._vantage_points.can_ask_serving_node(result.probe))

    def _finish(self, results: Sequence[ProbeResult]) -> None:
        self._on_finished({result.probe.key for result in results})
        self._findings.store_results(results)

    def _diagnose(self, misses: Mapping[str, ProbeResult], job: Job) -> None:
        """Ask each subsystem with a failing endpoint for causes, unless it was asked about the same ones lately."""
        suspects = failing_with_dependencies(self._findings.statuses(self._endpoints, misses))
        tasks: dict[str, Callable[[Job], None]] = {}
        for subsystem, state in self._state.subsystem_states:
            statuses = suspects.get(subsystem.id, [])
            if self._findings.claim_diagnosis([status.endpoint.key for status in statuses]):
                tasks[subsystem.id] = partial(self._diagnose_subsystem, subsystem, state, statuses)
        if has_timeouts(chain.from_iterable(suspects.values())) and self._findings.claim_diagnosis([NETWORK_CAUSES]):
            tasks[NETWORK_CAUSES] = self.diagnose_network
        gather_outcomes(tasks, job)

    def _diagnose_subsystem(
        self, subsystem: Subsystem[Any, Any], state: object, statuses: Sequence[EndpointStatus], job: Job
    ) -> None:
        causes: list[Problem] = []

        def collect(inner: Job) -> None:
            manager = self._cluster.manager(subsystem)
            causes.extend(subsystem.diagnose(state, manager, self._cluster, statuses, inner))

        with time_limited_job(job, DIAGNOSIS_TIMEOUT) as limited, suppress(NasError, Cancelled):
            gather_outcomes({subsystem.id: collect}, limited)
        self._findings.store_causes(subsystem.id, causes)
