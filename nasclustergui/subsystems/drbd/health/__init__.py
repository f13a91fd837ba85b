"""The problems and the status of DRBD resources."""

from collections.abc import Collection, Iterator

from nasclustergui.core.events import Action, Problem, Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.drbd.health.availability import availability_findings
from nasclustergui.subsystems.drbd.health.connections import connection_findings
from nasclustergui.subsystems.drbd.health.file_systems import file_system_findings
from nasclustergui.subsystems.drbd.health.finding import ResourceFinding
from nasclustergui.subsystems.drbd.health.replication import replication_findings
from nasclustergui.subsystems.drbd.model import DrbdNode, DrbdState, Resource
from nasclustergui.subsystems.drbd.status import ResourceStatus


def findings(resource: Resource) -> list[ResourceFinding]:
    """Return everything that needs attention, most important first."""
    order = list(ResourceStatus)
    found = (
        *availability_findings(resource),
        *connection_findings(resource),
        *replication_findings(resource),
        *file_system_findings(resource),
    )
    return sorted(found, key=lambda finding: (-finding.severity, order.index(finding.status)))


def main_finding(resource: Resource) -> ResourceFinding:
    """Return the finding that gives the resource its status."""
    return next(iter(findings(resource)), ResourceFinding(ResourceStatus.HEALTHY, Severity.OK, title=""))


def healthy_resources(state: DrbdState) -> list[Resource]:
    return [resource for resource in state.resources if main_finding(resource).severity <= Severity.INFO]


def healthy_count(state: DrbdState) -> int:
    return len(healthy_resources(state))


def problems(state: DrbdState, unreachable: Collection[str] = ()) -> tuple[Problem, ...]:
    found = [finding.as_problem(resource) for resource in state.resources for finding in findings(resource)]
    found += [problem for node in state.nodes for problem in _node_problems(node)]
    return sort_by_severity(found)


def _node_problems(node: DrbdNode) -> Iterator[Problem]:
    if node.error:
        yield Problem(
            key=f"drbd/nodes/{node.name}/unreadable",
            severity=Severity.WARN,
            title=_("The state of DRBD on {node} cannot be read").format(node=node.name),
            text=node.error,
            action=Action("drbd.read", subject="", label=_("Retry")),
            subject=node.name,
            hidden_by_outage_of=node.name,
            silenced_with_nodes=(node.name,),
        )
    elif node.config_errors:
        effect = _("Running resources continue, but drbdadm fails for all of them, and none starts after a reboot.")
        yield Problem(
            key=f"drbd/nodes/{node.name}/configuration",
            severity=Severity.WARN,
            title=_("The DRBD configuration on {node} is invalid").format(node=node.name),
            text=join_sentences(str(node.config_errors[0]), effect),
            advice=(_("Correct the file, and check it with “drbdadm dump”."),),
            action=Action("drbd.read", subject="", label=_("Check again")),
            subject=node.name,
        )
