"""Collects the endpoints of all subsystems. No I/O."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.probes import Endpoint, EndpointStatus, Probe, ProbeLevel, ProbeResult
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.session.state import ClusterState


def find_endpoints(state: ClusterState, *, with_standby: bool = False) -> tuple[Endpoint, ...]:
    """Return the endpoints, each with the probes that may run. A stale state still names what clients use."""
    may_write = state.profile.round_trips and not state.profile.read_only
    declared = [
        endpoint
        for subsystem, subsystem_state in state.subsystem_states
        for endpoint in subsystem.endpoints(subsystem_state, state.profile)
    ]
    return _allowed_here(declared, may_write=may_write, with_standby=with_standby)


def _with_allowed_probes(
    endpoints: Sequence[Endpoint], *, may_write: bool, with_standby: bool = False
) -> tuple[Endpoint, ...]:
    def may_run(probe: Probe) -> bool:
        return (may_write or probe.level is not ProbeLevel.ROUND_TRIP) and (with_standby or not probe.is_standby)

    return tuple(replace(endpoint, probes=tuple(filter(may_run, endpoint.probes))) for endpoint in endpoints)


_allowed_here = reuse_last_result(_with_allowed_probes)
_allowed_on_nodes = reuse_last_result(_with_allowed_probes)


def find_lasting_endpoints(state: ClusterState) -> tuple[Endpoint, ...] | None:
    """Return the endpoints for the nodes to probe, or None unless all are known. A failover does not change them."""
    has_unread = any(subsystem.has_endpoints for subsystem in state.never_read_subsystems)
    return None if has_unread else _lasting_endpoints_of_read_subsystems(state)


def have_same_lasting_probes(before: ClusterState, after: ClusterState) -> bool:
    """Compare two readings of the same subsystems. If a fault hides some probes, they are not known to be the same."""
    keys = []
    for state in (before, after):
        if (endpoints := _lasting_endpoints_of_read_subsystems(state)) is None:
            return False
        keys.append({(item.key, probe.key) for item in endpoints for probe in item.probes if probe.is_lasting})
    return keys[0] == keys[1] and before.profile == after.profile


def _lasting_endpoints_of_read_subsystems(state: ClusterState) -> tuple[Endpoint, ...] | None:
    if state.read_errors:
        return None
    found: list[Endpoint] = []
    for subsystem, subsystem_state in state.subsystem_states:
        if (endpoints := subsystem.lasting_endpoints(subsystem_state, state.profile)) is None:
            return None
        found += endpoints
    return _allowed_on_nodes(found, may_write=state.profile.round_trips)


def subsystems_by_probe(endpoints: Iterable[Endpoint]) -> dict[str, tuple[Probe, str]]:
    """Return each distinct probe by its key, with the ID of the subsystem that declares it."""
    return {probe.key: (probe, endpoint.subsystem_id) for endpoint in endpoints for probe in endpoint.probes}


def with_results(endpoints: Iterable[Endpoint], results: Mapping[str, ProbeResult]) -> tuple[EndpointStatus, ...]:
    """Pair the endpoints with the results of their probes, which are given by key."""

    def results_of(endpoint: Endpoint) -> Iterator[ProbeResult]:
        for probe in endpoint.probes:
            if (result := results.get(probe.key)) is not None:
                yield _as_result_of(probe, result)

    return tuple(EndpointStatus(endpoint, tuple(results_of(endpoint))) for endpoint in endpoints)


def _as_result_of(probe: Probe, result: ProbeResult) -> ProbeResult:
    """Return the result with the probe as one endpoint declares it, since those that share it may differ in details."""
    if result.probe is probe or result.probe == probe:
        return result
    if probe.node != result.probe.node:  # A failure stays with the node that had it, also if the address has moved.
        probe = replace(probe, node=result.probe.node)
    return ProbeResult(probe, result.at, result.observations, result.failing_since)


def failing_with_dependencies(statuses: Sequence[EndpointStatus]) -> dict[str, list[EndpointStatus]]:
    """Return the endpoints that fail and those on which they depend, by subsystem ID."""
    dependencies = {key for status in statuses if status.failed_results for key in status.endpoint.depends_on}
    by_subsystem: dict[str, list[EndpointStatus]] = {}
    for status in statuses:
        if status.failed_results or status.endpoint.key in dependencies:
            by_subsystem.setdefault(status.endpoint.subsystem_id, []).append(status)
    return by_subsystem
