"""Finds what is worse after a plan than before it. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.object_status import derive_object_statuses
from nasclustergui.cluster.probes.health import endpoint_problems, probe_problems, reported_failures
from nasclustergui.cluster.side_effects.scope import has_warned_of, is_own_node, is_own_object, may_end_service
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem, Severity, Urgency
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.object_status import endpoint_path
from nasclustergui.core.plan import Plan
from nasclustergui.core.probes import PROBES_UNAVAILABLE, EndpointStatus, ProbeOutcome, ProbesState
from nasclustergui.core.side_effects import SideEffects
from nasclustergui.registry import subsystems
from nasclustergui.session.state import ClusterState


def find_side_effects(before: ClusterState, after: ClusterState, plans: Sequence[Plan]) -> SideEffects:
    """Compare two states of the same subsystems. `plans` are those that have run in between."""
    known_keys = {problem.key for problem in _critical_problems(before)}
    unread_prefixes = tuple(f"{name}/" for name in _read_errors(before))
    current = _critical_problems(after)
    problems = [
        problem for problem in current if problem.key not in known_keys and not problem.key.startswith(unread_prefixes)
    ]
    outages = [problem for problem in problems if _is_unannounced_outage(problem, before, after, plans)]
    others = [problem for problem in problems if problem not in outages]

    earlier = {status.endpoint.key: status for status in before.probes.endpoints}
    broken: list[EndpointStatus] = []
    announced_or_new: list[EndpointStatus] = []
    for status in after.probes.endpoints:
        if status.endpoint.key not in earlier:
            if not status.endpoint.key.startswith(unread_prefixes):
                announced_or_new.append(status)
        elif _has_stopped_serving(earlier[status.endpoint.key], status):
            (announced_or_new if _is_announced(status, plans) else broken).append(status)
    others += _failures(announced_or_new, explanations=problems)
    failed_keys: set[str] = set()
    # What a plan leaves unfinished for the next one in its chain cannot work yet.
    if plans[0].follow_up_recipe is None and not any(map(may_end_service, plans)):
        failed_keys.update(_own_outages(plans[0], others, after))
        failed_keys.update(_own_probe_failures(plans[0], announced_or_new, before, current))
    return SideEffects(
        outages=(*outages, *_failures(broken, explanations=outages)),
        problems=tuple(others),
        not_compared=tuple(_describe_gaps(before, after)),
        failed_checks=tuple(problem for problem in others if problem.key in failed_keys),
    )


def _own_outages(plan: Plan, problems: Sequence[Problem], after: ClusterState) -> Iterator[str]:
    """Yield the keys of the problems that say that the plan's own objects do not serve their clients."""
    for problem in problems:
        if problem.is_outage:
            endpoint_keys = (status.endpoint.key for status in _endpoints_failed_by(problem, after, after.probes))
            if is_own_object(plan, problem.key, *endpoint_keys):
                yield problem.key


def _own_probe_failures(
    plan: Plan, statuses: Sequence[EndpointStatus], before: ClusterState, explanations: Sequence[Problem]
) -> Iterator[str]:
    """Yield the keys of the problems that report why the plan's own endpoints fail for clients.

    A new share has probes in common with the others, so those that failed before are left out.
    """
    failed_before = {result.probe.key for result in before.probes.failed_results}
    own = ProbesState(
        tuple(
            replace(status, results=tuple(result for result in status.results if result.probe.key not in failed_before))
            for status in statuses
            if is_own_object(plan, status.endpoint.key)
        )
    )
    for failure in reported_failures(own, [*explanations, *probe_problems(own, explanations)]):
        if failure.affects_clients:
            yield failure.problem.key


def _endpoints_failed_by(problem: Problem, after: ClusterState, probes: ProbesState) -> list[EndpointStatus]:
    """Select the endpoints that a problem with `fails_clients` is about. It may have made their probes disappear."""
    if not problem.fails_clients:
        return []
    faults = derive_object_statuses(replace(after, probes=probes), [problem]).faults
    return [
        status
        for status in probes.endpoints
        if any(fault.problem_key == problem.key for fault in faults.get(endpoint_path(status.endpoint.key), ()))
    ]


def _critical_problems(state: ClusterState) -> list[Problem]:
    problems = find_problems(replace(state, probes=PROBES_UNAVAILABLE, read_errors={}))
    return [problem for problem in problems if problem.severity is Severity.CRITICAL]


def _failures(statuses: Sequence[EndpointStatus], explanations: Sequence[Problem]) -> list[Problem]:
    problems = probe_problems(ProbesState(tuple(statuses)), explanations)
    return [problem for problem in problems if problem.severity is Severity.CRITICAL]


def _is_announced(status: EndpointStatus, plans: Sequence[Plan]) -> bool:
    return any(has_warned_of(plan, status.endpoint) for plan in plans)


def _is_serving(status: EndpointStatus) -> bool:
    return status.outcome is not ProbeOutcome.NOT_CHECKED and not status.is_down


def _has_stopped_serving(before: EndpointStatus, after: EndpointStatus) -> bool:
    """Return whether clients that were served no longer are, even if others already were not."""
    succeeded = {result.probe.key for result in before.results if result.seconds is not None}
    # A probe that hung before has no result, and says nothing about the plan.
    unknown = {probe.key for probe in before.endpoint.probes} - succeeded
    return any(
        result.probe.key in succeeded or (_is_serving(before) and result.probe.key not in unknown)
        for result in after.failed_results
        if after.affects_clients(result)
    )


def _is_unannounced_outage(problem: Problem, before: ClusterState, after: ClusterState, plans: Sequence[Plan]) -> bool:
    if problem.unreachable_node:
        node = before.nodes.node(problem.unreachable_node)
        return node is not None and node.online and not any(is_own_node(plan, node.name) for plan in plans)
    if problem.urgency != Urgency.SERVICE_OUTAGE:
        failed = _endpoints_failed_by(problem, after, before.probes)
        return any(_is_serving(status) and not _is_announced(status, plans) for status in failed)
    affected = [status for status in before.probes.endpoints if endpoint_problems(ProbesState((status,)), [problem])]
    if affected:
        return any(_is_serving(status) and not _is_announced(status, plans) for status in affected)
    return not any(is_own_object(plan, problem.key) for plan in plans)


def _read_errors(state: ClusterState) -> dict[str, NasError]:
    partial_errors = {
        subsystem.id: error
        for subsystem, reading in state.subsystem_states
        if (error := subsystem.partial_read_error(reading))
    }
    return {**partial_errors, **state.read_errors}


def _describe_gaps(before: ClusterState, after: ClusterState) -> Iterator[str]:
    names = {subsystem.id: subsystem.name for subsystem in subsystems()}
    for state, text in (
        (before, _("{service} could not be read before the change: {error}")),
        (after, _("{service} could not be read after the change: {error}")),
    ):
        for name, error in _read_errors(state).items():
            yield text.format(service=names[name], error=error)
    if any(not state.probes.is_complete or state.probes.overdue_nodes for state in (before, after)):
        yield _("Some probes did not finish in time.")
    served = {status.endpoint.key for status in before.probes.endpoints if _is_serving(status)}
    unchecked = [
        f"{status.endpoint.kind} {status.endpoint.name}"
        for status in after.probes.endpoints
        if status.endpoint.key in served and status.outcome is ProbeOutcome.NOT_CHECKED
    ]
    if unchecked:
        yield _("Could no longer be probed: {endpoints}.").format(endpoints=summarize_names(unchecked))
