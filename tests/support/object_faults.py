"""Clusters with a fault, and the objects that it affects. These are found by name, not by the application's rules."""

from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from nasclustergui.cluster.objects import build_object_graph
from nasclustergui.cluster.verdict import HealthVerdict, compute_verdict, find_problems
from nasclustergui.core.events import Severity
from nasclustergui.core.objects import ClusterObject
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.session.probes.endpoints import find_endpoints
from nasclustergui.session.state import ClusterState
from tests.recorded.troubles import troubles
from tests.support.probe_states import fails, probes_state, result

HEALTHY_STATES = ("", "ok", "info")


class Fault(NamedTuple):
    description: str
    state: ClusterState
    verdict: HealthVerdict
    subsystem_id: str
    objects: list[ClusterObject]


def verdict_of(state: ClusterState) -> HealthVerdict:
    return compute_verdict(state, find_problems(state))


def with_probes(state: ClusterState, failing_endpoint: str = "", kind: str = "", node: str = "") -> ClusterState:
    """Let all probes succeed, except those of one endpoint, or only those of one kind or on one node."""
    statuses = []
    for endpoint in find_endpoints(state):
        own = endpoint.probes if endpoint.key == failing_endpoint else ()
        failing = [probe for probe in own if kind in ("", probe.kind) and node in ("", probe.node)]
        results = (result(probe, fails()) if probe in failing else result(probe) for probe in endpoint.probes)
        statuses.append(EndpointStatus(endpoint, tuple(results)))
    return replace(state, probes=probes_state(*statuses))


@cache
def faults() -> list[Fault]:
    """Return a fault for each problem, and for each kind of probe of each endpoint."""
    verdicts = [(state, verdict_of(state)) for _description, state in troubles()]
    return [*_problem_faults(verdicts), *_probe_faults(verdicts)]


def _problem_faults(verdicts: list[tuple[ClusterState, HealthVerdict]]) -> Iterator[Fault]:
    seen = set()
    for state, verdict in verdicts:
        for problem in (problem for alert in verdict.alerts for problem in alert.problems):
            if problem.severity >= Severity.UNKNOWN and (problem.key, problem.title) not in seen:
                seen.add((problem.key, problem.title))
                owner = problem.key.partition("/")[0]
                yield Fault(problem.key, state, verdict, owner, _named(state, owner, problem.subject, problem.key))


def _probe_faults(verdicts: list[tuple[ClusterState, HealthVerdict]]) -> Iterator[Fault]:
    seen = set()
    for state, _verdict in sorted(verdicts, key=lambda item: (item[1].severity, len(item[1].alerts))):
        for endpoint in find_endpoints(state):
            for probe in endpoint.probes:
                if (description := f"probe {probe.kind} of {endpoint.key}") not in seen:
                    seen.add(description)
                    failing = with_probes(state, endpoint.key, probe.kind)
                    objects = _named(state, endpoint.subsystem_id, endpoint.name.partition(":80")[0], endpoint.key)
                    yield Fault(description, failing, verdict_of(failing), endpoint.subsystem_id, objects)


def _named(state: ClusterState, subsystem_id: str, name: str, key: str) -> list[ClusterObject]:
    objects = build_object_graph(state).objects.values()
    if nodes := [item for item in objects if item.path == f"node/{name}"]:
        return nodes
    own = [item for item in objects if subsystem_id in item.path.split("/")[:2]]
    if subsystem_id == "k3s":  # Objects of different kinds have the same name.
        return [item for item in own if key.endswith(item.path.removeprefix("k3s"))]
    return [item for item in own if item.name == name or item.path.endswith(f"container/{name}")]
