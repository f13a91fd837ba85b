"""Run the preflight checks on a joining machine, and report each check as it finishes.

Runs in worker threads and changes nothing. A machine that is not in the profile yet gets a connection of its own;
otherwise the session's connection is used.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.membership.join.checks import CHECK_FUNCTIONS, run_checks
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding, JoinReport
from nasclustergui.cluster.membership.join.network_probes import add_connection_results, add_resolved_names
from nasclustergui.cluster.membership.join.read import ReadTask, add_cluster_facts, add_machine_facts
from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyUnknown, NasError, NodeError, NotFound, SudoRefused
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeProfile, NodeRole
from nasclustergui.local.credentials import Credentials
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

FindingsCallback = Callable[[JoinCheck, tuple[JoinFinding, ...]], None]
"""Receives the findings of each check. May be called from any thread."""


def ignore_findings(_check: object, _findings: object) -> None:
    """Discard the findings. The default callback."""


def inspect_candidate(
    session: Session,
    node: NodeProfile,
    credentials: Credentials | None,
    job: Job,
    on_findings: FindingsCallback = ignore_findings,
) -> JoinReport:
    """Check a machine that is not in the profile, over a separate connection."""
    nodes = SshNodes(replace(session.profile, nodes=(node,)), credentials)
    try:
        return inspect_machine(session, node, target=nodes[node.name], job=job, on_findings=on_findings)
    finally:
        nodes.close()


def accept_host_key(session: Session, node: NodeProfile, unknown: HostKeyUnknown) -> None:
    """Store the host key of a machine that may not be in the profile yet."""
    if node.name in session.nodes:
        session.nodes.accept_host_key(unknown)
        return
    nodes = SshNodes(replace(session.profile, nodes=(node,)), credentials=None)
    try:
        nodes.accept_host_key(unknown)
    finally:
        nodes.close()


def inspect_node(session: Session, name: str, job: Job, on_findings: FindingsCallback = ignore_findings) -> JoinReport:
    return inspect_machine(
        session, node=require_profile_node(session, name), target=session.nodes[name], job=job, on_findings=on_findings
    )


def require_inspected(report: JoinReport) -> JoinReport:
    """Return the report unchanged, or raise NasError if the machine could not be inspected."""
    if report.facts.machine is None:
        failure = inspection_failure(report)
        raise NasError(f"{report.facts.name}: {failure.text}", hint=failure.hint)
    return report


def inspection_failure(report: JoinReport) -> JoinFinding:
    """Return the finding that explains why the machine could not be inspected."""
    worst = max(report.findings, key=lambda item: item.severity)
    if worst.severity >= Severity.WARN:
        return worst
    hint = _("Try again when the machine is less busy.")
    return JoinFinding(
        JoinCheck.SSH, Severity.CRITICAL, _("Login succeeded, but reading the machine's status timed out"), hint
    )


def require_profile_node(session: Session, name: str) -> NodeProfile:
    """Return the node with this name. Raises NotFound, listing the existing nodes."""
    node = session.profile.node(name)
    if node is None or name not in session.nodes:
        names = ", ".join(session.nodes)
        text = _("The profile {cluster} has no node “{node}”.").format(cluster=session.profile.name, node=name)
        raise NotFound(text, field="node", hint=_("Available: {names}.").format(names=names))
    return node


def inspect_machine(
    session: Session, node: NodeProfile, target: Node, job: Job, on_findings: FindingsCallback
) -> JoinReport:
    """Run all checks on `target`. Anything that cannot be determined becomes a finding, or an error in the facts.

    Raises Cancelled, or the NasError of an unreadable subsystem if the cluster's store is Consul.
    """
    members = tuple(item.name for item in session.profile.nodes if item.name != node.name)
    facts = JoinFacts(
        node,
        NodeRole(node.role or NodeRole.WORKER),
        members,
        has_etcd=session.has_subsystem(ETCD),
        has_gluster=session.has_subsystem(GLUSTER),
    )
    session.nodes.connect_all()
    tasks: dict[str, ReadTask] = {
        "cluster": partial(add_cluster_facts, session, facts),
        "login": partial(_test_access, target, on_findings),
    }
    initial = gather_outcomes(tasks, job)
    logged_in = initial["login"]
    cluster = initial["cluster"]
    if isinstance(cluster, NasError):
        raise cluster
    facts = cluster
    if not isinstance(logged_in, tuple):
        return JoinReport(facts, _access_failure(logged_in, on_findings))
    facts = add_machine_facts(session, facts, target, job)
    _report_checks(
        facts,
        [
            check
            for check in CHECK_FUNCTIONS
            if check not in (JoinCheck.NAME_RESOLUTION, JoinCheck.PORTS, JoinCheck.CLUSTER_STORE)
        ],
        on_findings,
    )
    facts = add_resolved_names(session, facts, target, job)
    _report_checks(facts, [JoinCheck.NAME_RESOLUTION], on_findings)
    facts = add_connection_results(session, facts, target, job)
    # these depend on name resolution
    late_checks = [
        JoinCheck.HOSTNAME,
        JoinCheck.NAME_RESOLUTION,
        JoinCheck.PORTS,
        JoinCheck.CLUSTER_STORE,
        JoinCheck.LEFTOVERS,
    ]
    _report_checks(facts, late_checks, on_findings)
    return JoinReport(facts, (*logged_in, *run_checks(facts)))


def _report_checks(facts: JoinFacts, checks: list[JoinCheck], on_findings: FindingsCallback) -> None:
    for check in checks:
        on_findings(check, run_checks(facts, (check,)))


def _test_access(target: Node, on_findings: FindingsCallback, job: Job) -> tuple[JoinFinding, ...]:
    run_checked(target, Command(("true",), needs_root=False), job)
    ssh = JoinFinding(JoinCheck.SSH, Severity.OK, _("Logged in to {host}").format(host=target.host))
    on_findings(JoinCheck.SSH, (ssh,))
    run_checked(target, Command(("test", "-w", "/etc/hosts"), needs_root=True), job)
    root = JoinFinding(JoinCheck.SUDO, Severity.OK, _("Root access confirmed"))
    on_findings(JoinCheck.SUDO, (root,))
    return ssh, root


def _access_failure(error: object, on_findings: FindingsCallback) -> tuple[JoinFinding, ...]:
    """Return the finding for a failed SSH login or missing root access."""
    assert isinstance(error, NasError)
    check = JoinCheck.SSH if isinstance(error, NodeError) and not isinstance(error, SudoRefused) else JoinCheck.SUDO
    text = str(error).partition(": ")[2] if isinstance(error, NodeError) else str(error)
    text = text[:1].upper() + text[1:]
    cause = error if isinstance(error, NodeError) else None
    finding = JoinFinding(check, Severity.CRITICAL, text, error.hint, error=cause)
    on_findings(check, (finding,))
    return (finding,)
