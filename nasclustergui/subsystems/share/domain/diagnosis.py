"""Name the cause of a failed domain probe."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.config.domain import is_active_directory_member
from nasclustergui.subsystems.share.domain.endpoints import PROBLEM_KEY_PREFIX
from nasclustergui.subsystems.share.domain.faults import DomainFault, find_fault
from nasclustergui.subsystems.share.domain.health import domain_status_action
from nasclustergui.subsystems.share.domain.read import look_up_where_possible
from nasclustergui.subsystems.share.model.domain import DomainLookup
from nasclustergui.subsystems.share.model.state import ShareState

_REQUEST_TIMEOUT = 2.0  # Three in a row must fit into the time for a diagnosis.


def diagnose_domain(
    state: ShareState, nodes: Nodes, endpoints: Sequence[EndpointStatus], job: Job
) -> Iterator[Problem]:
    failed = (result.probe for status in endpoints for result in status.failed_results)
    names = {probe.node for probe in failed if PROBLEM_KEY_PREFIX in probe.explained_by}
    members = [node for node in state.nodes if node.name in names and is_active_directory_member(node)]
    for realm in sorted({member.domain for member in members}):
        affected = [nodes[member.name] for member in members if member.domain == realm]
        yield from domain_problems(look_up_where_possible(affected, realm, job, timeout=_REQUEST_TIMEOUT))


def domain_problems(lookups: Mapping[str, DomainLookup]) -> Iterator[Problem]:
    nodes_by_fault: dict[DomainFault, list[str]] = {}
    for node, lookup in lookups.items():
        if fault := find_fault(lookup):
            nodes_by_fault.setdefault(fault, []).append(node)
    for fault, nodes in nodes_by_fault.items():
        yield Problem(
            key=f"{PROBLEM_KEY_PREFIX}{fault.kind}/{nodes[0]}",
            severity=Severity.CRITICAL,
            title=fault.title,
            text=_("Logins of domain users can fail on {nodes}.").format(nodes=summarize_names(nodes)),
            advice=(fault.advice,),
            action=domain_status_action(),
            subject=lookups[nodes[0]].realm,
            silenced_with_nodes=tuple(nodes),
        )
