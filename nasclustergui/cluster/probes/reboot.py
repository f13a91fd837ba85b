"""What the probes say about a reboot: whether the nodes that remain, or would take over, really serve clients."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.cluster.probes.texts import evidence_text, overdue_title, result_title
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.probes import EndpointStatus, ProbeResult, ProbesState


def probe_effects(
    probes: ProbesState, nodes: Collection[str], problems: Sequence[Problem] = ()
) -> Iterator[SubsystemEffect]:
    """Yield a reason for each failed probe. It forbids the reboot if the endpoint would have to rely on that target.

    Those of the `problems` that explain a failure are named, since the probe's own error may mislead.
    """
    if probes.available and not probes.is_complete:
        yield SubsystemEffect("nodes", FailureEffect(Harm.UNKNOWN, _("Probing the endpoints"), temporary=True))
    for node in sorted(partner_nodes(probes, nodes).intersection(probes.overdue_nodes)):
        yield SubsystemEffect("nodes", FailureEffect(Harm.UNKNOWN, overdue_title(node), temporary=True))
    failures: dict[str, tuple[ProbeResult, list[EndpointStatus]]] = {}
    for status in probes.endpoints:
        for result in status.failed_results:
            failures.setdefault(result_title(result), (result, []))[1].append(status)
    for title, (result, statuses) in failures.items():
        at_stake = [status.endpoint for status in statuses if status.endpoint.involved_nodes & set(nodes)]
        evidence = join_sentences(evidence_text([result]), _cause_text(result, statuses, problems))
        if at_stake and result.probe.node not in nodes and not result.probe.is_advisory:
            names = summarize_names(f"{endpoint.kind} {endpoint.name}" for endpoint in at_stake)
            text = join_sentences(
                _("During the reboot, clients depend on it for: {endpoints}.").format(endpoints=names), evidence
            )
            effect = FailureEffect(Harm.OUTAGE, title, text, _("Fix this first, then repeat the check."))
        else:
            effect = FailureEffect(Harm.NONE, title, join_sentences(_("It fails already."), evidence))
        down = frozenset(status.endpoint.key for status in statuses if status.is_down)
        yield SubsystemEffect(statuses[0].endpoint.subsystem_id, replace(effect, endpoint_keys=down))


def _cause_text(result: ProbeResult, statuses: Sequence[EndpointStatus], problems: Sequence[Problem]) -> str:
    prefixes = (*result.probe.explained_by, *(prefix for each in statuses for prefix in each.endpoint.explained_by))
    cause = next((problem for problem in problems if problem.key.startswith(prefixes)), None)
    return _("Probable cause: {problem}").format(problem=cause.title) if cause else ""


def partner_nodes(probes: ProbesState, nodes: Collection[str]) -> set[str]:
    """Return the other nodes that take part in an endpoint together with one of these."""
    groups = (status.endpoint.involved_nodes for status in probes.endpoints)
    return {name for group in groups if not group.isdisjoint(nodes) for name in group} - set(nodes)
