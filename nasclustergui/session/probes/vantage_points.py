"""Chooses where each probe runs, runs it there, and decides which misses count as failures."""

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial
from ipaddress import ip_address, ip_network
from typing import Any, NamedTuple

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes, time_limited_job
from nasclustergui.core.probes import WORKSTATION, FailureKind, Observation, Probe, ProbeFailed, ProbeOutcome, ProbeSite
from nasclustergui.local.reached_services import Pair, ReachedServices, workstation_name
from nasclustergui.remote.probes import observation, probe_from_node, probe_from_workstation
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystem import Manager

# Seconds for a service that the workstation has never reached. It may be outside that network, and must not wait long.
UNKNOWN_NETWORK_TIMEOUT = 1.0
MANAGER_GRACE = 1.0  # Seconds for a manager to report its own timeout.
_CLOSED_NETWORK_FAILURES = (FailureKind.UNREACHABLE, FailureKind.DENIED)
_UNUSED_TARGET_FAILURES = (*_CLOSED_NETWORK_FAILURES, FailureKind.MISSING)

Observations = dict[str, list[Observation]]  # By the probe's key.


class _Batch(NamedTuple):
    """Probes that run together."""

    vantage: str
    timeout: float


class VantagePoints:
    """The places from which one round of probes runs. Create it in a worker thread.

    Args:
        managers: The manager for each probe whose site is MANAGER, by the probe's key.
        unable_nodes: The nodes that could not run probes lately, such as for lack of Python. It is updated.
    """

    def __init__(
        self, nodes: SshNodes, reached: ReachedServices, managers: Mapping[str, Manager[Any]], unable_nodes: set[str]
    ) -> None:
        self._nodes = nodes
        self._reached = reached
        self._managers = managers
        self._unable_nodes = unable_nodes
        self._source_address = nodes.direct_source_address()
        self.connected_nodes = [name for name in nodes if nodes.link_info(name).state is LinkState.ONLINE]

    def observe(self, probes: Sequence[Probe], timeout: float, job: Job, *, thorough: bool = False) -> Observations:
        """Run the probes once. With `thorough`, network probes also run on the node that serves them."""
        batches: dict[_Batch, list[Probe]] = {}
        tasks: dict[str, Callable[[Job], list[tuple[Probe, Observation]]]] = {}
        for probe in probes:
            if probe.site is ProbeSite.MANAGER:
                tasks[probe.key] = partial(self._run_in_manager, probe, timeout)
            for vantage in self._vantage_points(probe, thorough=thorough):
                is_unknown = vantage == WORKSTATION and not self._has_reached(vantage, probe)
                is_brief = (is_unknown and not thorough) or self._is_locked_out(vantage, probe)
                limit = UNKNOWN_NETWORK_TIMEOUT if is_brief else timeout
                batches.setdefault(_Batch(vantage, limit), []).append(probe)
        for batch, members in batches.items():
            tasks[f"probes {batch}"] = partial(self._run_batch, batch, members)
        pairs = [pair for result in gather_outcomes(tasks, job).values() if isinstance(result, list) for pair in result]
        self._remember(pairs)
        observations: Observations = {probe.key: [] for probe in probes}
        for probe, seen in pairs:
            observations[probe.key].append(self._judge(probe, seen))
        return observations

    def can_ask_serving_node(self, probe: Probe) -> bool:
        return probe.site is ProbeSite.NETWORK and probe.node in self.connected_nodes

    def _vantage_points(self, probe: Probe, *, thorough: bool) -> list[str]:
        if probe.site is ProbeSite.MANAGER:
            return []
        if probe.site is ProbeSite.NODE:
            return self._best_node(probe.runs_on or (probe.node,))
        vantage_points = [WORKSTATION] if self._source_address else []
        vantage_points += self._best_node(name for name in self.connected_nodes if name != probe.node)
        if thorough and self.can_ask_serving_node(probe):
            vantage_points.append(probe.node)
        return vantage_points

    def _best_node(self, names: Iterable[str]) -> list[str]:
        """Return a list with the first of the nodes that is likely to run probes, or an empty list."""
        connected = (name for name in names if name in self.connected_nodes)
        return sorted(connected, key=lambda name: name in self._unable_nodes)[:1]

    def _run_batch(self, batch: _Batch, probes: Sequence[Probe], job: Job) -> list[tuple[Probe, Observation]]:
        if batch.vantage == WORKSTATION:
            return list(zip(probes, probe_from_workstation(probes, batch.timeout), strict=True))
        observations = probe_from_node(self._nodes[batch.vantage], probes, batch.timeout, job)
        if all(item.failure is FailureKind.CANNOT_RUN for item in observations):
            self._unable_nodes.add(batch.vantage)
        else:
            self._unable_nodes.discard(batch.vantage)
        return list(zip(probes, observations, strict=True))

    def _run_in_manager(self, probe: Probe, timeout: float, job: Job) -> list[tuple[Probe, Observation]]:
        failure: FailureKind | None = None
        detail = ""
        started_at = time.monotonic()
        with time_limited_job(job, timeout + MANAGER_GRACE) as limited:
            try:
                self._managers[probe.key].run_probe(probe, timeout, limited)
            except ProbeFailed as error:
                failure = error.kind
                detail = str(error)
            except NasError as error:
                failure = FailureKind.CANNOT_RUN
                detail = str(error)
            except Cancelled:
                failure = FailureKind.NO_RESPONSE if limited.cancelled else FailureKind.CANNOT_RUN
                detail = "" if limited.cancelled else _("The login was cancelled.")
        return [(probe, observation(WORKSTATION, time.monotonic() - started_at, failure, detail))]

    def _judge(self, probe: Probe, seen: Observation) -> Observation:
        """Turn a miss into "not checked" if the vantage point may simply be outside the service's network."""
        if probe.may_be_unused and seen.failure in _UNUSED_TARGET_FAILURES:
            return seen if self._has_reached(seen.vantage, probe) else replace(seen, outcome=ProbeOutcome.NOT_CHECKED)
        if probe.site is not ProbeSite.NETWORK or seen.failure not in _CLOSED_NETWORK_FAILURES:
            return seen
        is_closed_locally = seen.failure is FailureKind.UNREACHABLE and seen.vantage == probe.node != WORKSTATION
        if is_closed_locally or self._has_reached(seen.vantage, probe):
            return seen
        return replace(seen, outcome=ProbeOutcome.NOT_CHECKED)

    def _remember(self, pairs: Sequence[tuple[Probe, Observation]]) -> None:
        """Note what each vantage point has reached, and which working services are closed to it altogether."""
        working = {probe.key for probe, seen in pairs if seen.succeeded}
        opened: set[Pair] = set()
        closed: set[Pair] = set()
        not_closed: set[Pair] = set()
        for probe, seen in pairs:
            key = self._memory_key(seen.vantage, probe)
            is_network = probe.site is ProbeSite.NETWORK
            if seen.succeeded and (is_network or probe.may_be_unused) and not self._is_locked_out(seen.vantage, probe):
                opened.add(key)
            if seen.failure not in _CLOSED_NETWORK_FAILURES:
                not_closed.add(key)
            elif is_network and probe.key in working and not probe.may_be_unused:
                closed.add(key)
        self._reached.note(opened=opened, closed=closed - not_closed)

    def _has_reached(self, vantage: str, probe: Probe) -> bool:
        return not self._is_locked_out(vantage, probe) and self._memory_key(vantage, probe) in self._reached

    def _is_locked_out(self, vantage: str, probe: Probe) -> bool:
        if vantage != WORKSTATION or not probe.allowed_clients:
            return False
        return not any(_admits(entry, self._source_address) for entry in probe.allowed_clients)

    def _memory_key(self, vantage: str, probe: Probe) -> Pair:
        """Name the vantage point and the service.

        A node's own addresses say nothing about whether it reaches those of other nodes, nor IPv4 about IPv6.
        """
        if vantage == WORKSTATION:
            place = workstation_name(self._source_address)
        else:
            place = f"{vantage} itself" if vantage == probe.node else vantage
        if ":" in str(probe.arguments.get("host", "")):
            place += " over IPv6"
        return place, probe.service or probe.key


def _admits(entry: str, address: str) -> bool:
    """Match an address with a network such as "10.0.4.0/24", or with a pattern."""
    try:
        return ip_address(address) in ip_network(entry, strict=False)
    except ValueError:
        return fnmatchcase(address, entry)
