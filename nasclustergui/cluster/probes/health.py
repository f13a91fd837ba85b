"""Turns failed probes into problems. The subsystems' rules only explain them. No I/O."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from nasclustergui.cluster.probes.texts import evidence_text, failure_title, main_failure, overdue_title, target_text
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.probes import (
    WORKSTATION,
    Endpoint,
    EndpointStatus,
    FailureKind,
    ProbeResult,
    ProbeSite,
    ProbesState,
)

PROBLEM_KEY_PREFIX = "probes/"
SHOW_ENDPOINTS_ACTION = "probes.show"


@dataclass
class _Failure:
    """One target that fails in one way, on one or several nodes."""

    kind: FailureKind
    results: dict[str, ProbeResult] = field(default_factory=dict)
    endpoints: dict[str, Endpoint] = field(default_factory=dict)
    affects_clients: bool = False

    @property
    def nodes(self) -> tuple[str, ...]:
        return tuple(dict.fromkeys(result.probe.node for result in self.results.values() if result.probe.node))


class ReportedFailure(NamedTuple):
    """A failed target, with the problem that reports it: its own, its explanation or the outage of its node."""

    problem: Problem
    endpoints: tuple[Endpoint, ...]
    nodes: tuple[str, ...]
    affects_clients: bool


def probe_problems(probes: ProbesState, rule_problems: Sequence[Problem]) -> list[Problem]:
    """Return the causes that the diagnosis has added, and a problem for each failure that is not yet reported."""
    known_keys = {problem.key for problem in rule_problems}
    causes = [cause for cause in probes.causes if cause.key not in known_keys]
    candidates = sorted(
        (problem for problem in (*causes, *rule_problems) if _can_explain_failures(problem)),
        key=lambda problem: (-problem.severity, -problem.urgency),
    )
    endpoints = {status.endpoint.key: status.endpoint for status in probes.endpoints}
    problems = [*causes, *map(_overdue_problem, probes.overdue_nodes)]
    unexplained: dict[tuple[FailureKind, frozenset[str]], list[str]] = {}
    for key, failure in _group_failures(probes.endpoints).items():
        prefixes = tuple(_explaining_prefixes(failure, endpoints))
        explanations = [problem for problem in candidates if problem.key.startswith(prefixes)]
        problem = _failure_problem(key, failure, explanations)
        if not explanations:  # Endpoints that fail in the same way at several addresses give one alert.
            alike = unexplained.setdefault((failure.kind, frozenset(failure.endpoints)), [])
            problems.append(replace(problem, caused_by_problems=tuple(alike)))
            alike.append(key)
        elif explanations[0].severity < problem.severity:
            problems.append(problem)
    return problems


def reported_failures(probes: ProbesState, problems: Sequence[Problem]) -> Iterator[ReportedFailure]:
    """Match the failed probes with the sorted problems. Failures that are silenced or expected are left out."""
    faults = [problem for problem in problems if problem.severity >= Severity.WARN]
    by_key = {problem.key: problem for problem in problems}
    endpoints = {status.endpoint.key: status.endpoint for status in probes.endpoints}
    for key, failure in _group_failures(probes.endpoints).items():
        prefixes = tuple(_explaining_prefixes(failure, endpoints))
        nodes = failure.nodes
        causes = (fault for fault in faults if fault.key.startswith(prefixes) or fault.unreachable_node in nodes)
        problem = by_key.get(key) or next(causes, None)
        if problem is not None and problem.severity >= Severity.WARN:
            yield ReportedFailure(problem, tuple(failure.endpoints.values()), nodes, failure.affects_clients)


def with_outage_urgency(problems: Sequence[Problem], probes: ProbesState, offline: Collection[str]) -> list[Problem]:
    """Rank the problems that clients notice as outages, unless an offline node may be the cause and should lead."""
    outages = {
        failure.problem.key
        for failure in reported_failures(probes, problems)
        if failure.affects_clients and all(item.involved_nodes.isdisjoint(offline) for item in failure.endpoints)
    }
    return [
        replace(problem, urgency=max(problem.urgency, Urgency.SERVICE_OUTAGE)) if problem.key in outages else problem
        for problem in problems
    ]


def endpoint_problems(probes: ProbesState, problems: Sequence[Problem]) -> list[Problem]:
    """Select the problems that concern an endpoint. Some, such as one full brick of many, can escape its probes."""
    prefixes = [PROBLEM_KEY_PREFIX]
    for status in probes.endpoints:
        prefixes += status.endpoint.explained_by
        prefixes += (prefix for probe in status.endpoint.probes for prefix in probe.explained_by)
    cause_keys = {cause.key for cause in probes.causes}
    return [
        problem
        for problem in problems
        if problem.key in cause_keys or (problem.key.startswith(tuple(prefixes)) and _can_explain_failures(problem))
    ]


def _overdue_problem(node: str) -> Problem:
    return Problem(
        key=f"{PROBLEM_KEY_PREFIX}overdue/{node}",
        severity=Severity.UNKNOWN,
        title=overdue_title(node),
        text=_("It is not known whether its clients are served."),
        advice=(_("Check the node's load, its memory and its system disk."),),
        action=Action("terminal.open", node, _("Open terminal")),
        subject=node,
        hidden_by_outage_of=node,
        silenced_with_nodes=(node,),
        caused_by_nodes=(node,),
    )


def _can_explain_failures(problem: Problem) -> bool:
    """Accept faults, and notices about settings that may be intended but can make clients fail."""
    is_restriction = problem.severity is Severity.INFO and problem.urgency == Urgency.CAUSES_OTHER_PROBLEMS
    return problem.severity >= Severity.WARN or is_restriction


def _group_failures(statuses: Sequence[EndpointStatus]) -> dict[str, _Failure]:
    """Group the failed probes by target and kind of failure. The keys do not depend on the language."""
    failures: dict[tuple[str, FailureKind], _Failure] = {}
    keys: dict[tuple[str, FailureKind], str] = {}
    for status in statuses:
        for result in status.failed_results:
            group = (result.probe.target, main_failure(result))
            failure = failures.setdefault(group, _Failure(group[1]))
            failure.results[result.probe.key] = result
            failure.endpoints[status.endpoint.key] = status.endpoint
            failure.affects_clients |= status.affects_clients(result)
            keys.setdefault(group, f"{PROBLEM_KEY_PREFIX}{status.endpoint.key}/{result.probe.short_key}")
    return {keys[group]: failure for group, failure in failures.items()}


def _explaining_prefixes(failure: _Failure, endpoints: Mapping[str, Endpoint]) -> Iterator[str]:
    for result in failure.results.values():
        yield from result.probe.explained_by
    for endpoint in failure.endpoints.values():
        yield from endpoint.explained_by
        for key in endpoint.depends_on:
            yield from endpoints[key].explained_by if key in endpoints else ()


def _failure_problem(key: str, failure: _Failure, explanations: Sequence[Problem]) -> Problem:
    results = list(failure.results.values())
    nodes = failure.nodes
    endpoints = list(failure.endpoints.values())
    names = summarize_names(f"{endpoint.kind} {endpoint.name}" for endpoint in endpoints)
    effect = _("Clients are affected: {endpoints}.") if failure.affects_clients else _("It is a part of: {endpoints}.")
    cause = explanations[0] if explanations else None
    show_endpoints = Action(SHOW_ENDPOINTS_ACTION, endpoints[0].key, _("Show probes"))
    return Problem(
        key=key,
        severity=Severity.CRITICAL if failure.affects_clients else Severity.WARN,
        title=failure_title(failure.kind, target_text(results[0].probe.target, nodes)),
        text=join_sentences(
            effect.format(endpoints=names),
            evidence_text(results),
            _("Probable cause: {title}").format(title=cause.title) if cause else "",
            cause.text if cause and failure.kind is FailureKind.NO_SPACE else "",
        ),
        advice=cause.advice if cause and cause.advice else _advice(results[0], failure.kind),
        action=(cause.action if cause else None) or show_endpoints,
        subject=nodes[0] if len(nodes) == 1 else endpoints[0].name,
        since=min((result.failing_since for result in results if result.failing_since), default=None),
        hidden_by_outage_of=nodes[0] if len(nodes) == 1 else "",
        silenced_with_nodes=nodes,
        caused_by_nodes=nodes,
        caused_by_problems=tuple(problem.key for problem in explanations),
    )


def _advice(result: ProbeResult, kind: FailureKind) -> tuple[str, ...]:
    """Derive the next steps from where the probe fails and where it succeeds."""
    probe = result.probe
    failed_from = {item.vantage for item in result.failures}
    advice = []
    if kind is FailureKind.DENIED and probe.site is not ProbeSite.NODE:
        advice.append(_("Check which client addresses the service allows."))
    elif any(item.succeeded for item in result.observations) and "port" in probe.arguments:
        text = _("The service itself works. Check the firewall rules and the network for port {port}.")
        advice.append(text.format(port=probe.arguments["port"]))
    elif probe.advice:
        advice.append(probe.advice)
    else:
        advice.append(_("Check the service and its log on the node."))
    is_closed_to_workstation = kind in (FailureKind.UNREACHABLE, FailureKind.DENIED) and failed_from == {WORKSTATION}
    if is_closed_to_workstation and len(result.observations) > 1:
        advice.append(_("If this workstation is locked out on purpose, run “nasclustergui probe --forget-reached”."))
    return tuple(advice)
