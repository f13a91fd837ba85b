"""The problems of a node that was reinstalled, of an unfinished rebuild, and of a replaced machine that is back."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.alerts.grouping import nodes_explaining
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

REBUILD_ACTION = "node.rebuild"
REPLACE_ACTION = "node.replace"


def with_rebuild_problems(problems: Sequence[Problem], state: ClusterState) -> list[Problem]:
    """Add these problems. What a lost system explains gets the rebuild as its remedy, since no repair would work."""
    causes = list(_lost_system_problems(state))
    for node in state.nodes.nodes:
        if node.has_new_host_key:
            problems = _with_new_host_key_as_cause(problems, node, state)

    def explained(problem: Problem) -> Problem:
        for cause in causes:
            if problem.severity > Severity.INFO and nodes_explaining(problem) == {cause.subject}:
                return replace(problem, advice=cause.advice[:1], action=cause.action, caused_by_problems=(cause.key,))
        return problem

    return [*causes, *map(explained, problems), *_returned_machine_problems(state)]


def _with_new_host_key_as_cause(problems: Sequence[Problem], node: NodeState, state: ClusterState) -> Sequence[Problem]:
    """Make the refused connection the one problem of a node whose host key has changed.

    It takes over the titles and the severity of the problems that an outage of the node would hide. The others, such
    as those of a volume, stay as its consequences.
    """
    refusal = next((problem for problem in problems if problem.unreachable_node == node.name), None)
    if refusal is None:
        return problems
    others = [problem for problem in problems if problem is not refusal]
    symptoms = [item for item in others if item.severity > Severity.INFO and nodes_explaining(item) == {node.name}]
    hidden = [problem for problem in symptoms if problem.hidden_by_outage_of == node.name]
    summary = _("Also reported: {problems}").format(problems=join_sentences(*(problem.title for problem in hidden)))
    advice, action = _new_host_key_remedy(node, state)
    cause = replace(
        refusal,
        severity=max(problem.severity for problem in (refusal, *symptoms)),
        urgency=max(problem.urgency for problem in (refusal, *symptoms)),
        text=join_sentences(refusal.text, summary if hidden else ""),
        advice=advice,
        action=action,
    )
    remaining = (
        replace(problem, advice=(), action=action, caused_by_problems=(cause.key,)) if problem in symptoms else problem
        for problem in others
        if problem not in hidden
    )
    return [cause, *remaining]


def _new_host_key_remedy(node: NodeState, state: ClusterState) -> tuple[tuple[str, ...], Action]:
    """Return the advice and the button. A rebuild needs other nodes, and is pointless if they see this one working."""
    verify = _(
        "Someone may be intercepting the connection, or the machine was reinstalled. "
        "Read the new fingerprint on its own console."
    )
    trust = _("If it has already been restored, trust its new key: nasclustergui profile trust FINGERPRINT")
    rebuild = _("If it was reinstalled and is still empty, rebuild it: nasclustergui node rebuild {node}")
    rebuild = rebuild.format(node=node.name)
    verify_key = Action("nodes.connect", node.name, _("Verify host key…"))
    if not any(other.online for other in state.nodes.nodes):
        return (verify, trust), verify_key
    is_serving = any(subsystem.is_serving(reading, node) for subsystem, reading in state.fresh_subsystem_states)
    if is_serving or any(_membership_reports(state, node.name)):
        return (verify, trust, rebuild), verify_key
    return (verify, rebuild, trust), Action(REBUILD_ACTION, node.name, _("Rebuild…"))


def _lost_system_problems(state: ClusterState) -> Iterator[Problem]:
    for node in state.nodes.nodes:
        scan = state.discovery.scans.get(node.name)
        if scan is None or not node.online:
            continue
        if scan.rebuilt_from:
            yield _unfinished_problem(state, node.name, scan.rebuilt_from)
        elif scan.is_unconfigured and _is_missed(state, node.name):
            text = _("The other nodes still list it as a member, but it has none of the cluster's configuration.")
            yield _lost_configuration_problem(node.name, _("{node} was reinstalled"), text)
        elif scan.has_no_gluster_peers and _is_rejected(state, node.name):
            text = _("The pool still lists it as a member, but its glusterd knows no peers.")
            yield _lost_configuration_problem(node.name, _("{node} has lost its GlusterFS configuration"), text)


def _lost_configuration_problem(node: str, title: str, text: str) -> Problem:
    return Problem(
        key=f"nodes/{node}/reinstalled",
        severity=Severity.CRITICAL,
        title=title.format(node=node),
        text=text,
        advice=(
            _("Rebuild it: nasclustergui node rebuild {node}").format(node=node),
            _("Leave its data disks as they are. The rebuild keeps what is on them."),
        ),
        action=Action(REBUILD_ACTION, node, _("Rebuild…")),
        subject=node,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _is_rejected(state: ClusterState, node: str) -> bool:
    pool = state.fresh_state_of(GLUSTER)
    return pool is not None and any(peer.node == node and peer.state is PeerState.REJECTED for peer in pool.peers)


def _is_missed(state: ClusterState, node: str) -> bool:
    """Return whether the pool or etcd waits for the node, and the scan does find the other nodes' configuration."""
    if all(scan.is_unconfigured or scan.error for scan in state.discovery.scans.values()):
        return False
    reports = _membership_reports(state, node)
    return bool(reports) and not any(reports)


def _membership_reports(state: ClusterState, node: str) -> list[bool]:
    """Return for the pool and for etcd, as far as they list the node, whether it works as their member."""
    pool = state.fresh_state_of(GLUSTER)
    etcd = state.fresh_state_of(ETCD)
    peers = [peer.state is PeerState.CONNECTED for peer in (pool.peers if pool else ()) if peer.node == node]
    members = [member.healthy for member in (etcd.members if etcd else ()) if member.node == node and member.name]
    return [*peers, *members]


def _unfinished_problem(state: ClusterState, node: str, former: str) -> Problem:
    command = f"nasclustergui node rebuild {node}"
    action = Action(REBUILD_ACTION, node, _("Resume…"))
    if former != node and state.profile.node(former):
        command = f"nasclustergui node replace {former} {node}"
        action = Action(REPLACE_ACTION, f"{former}/{node}", _("Resume…"))
    return Problem(
        key=f"nodes/{node}/rebuild",
        severity=Severity.WARN,
        title=_("The rebuild of {node} is unfinished").format(node=node),
        text=_("The node may lack services or data until it has finished."),
        advice=(_("Unless the rebuild is still running, continue it: {command}").format(command=command),),
        action=action,
        subject=node,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _returned_machine_problems(state: ClusterState) -> Iterator[Problem]:
    records = node_records(state)
    for machine in records.registrations if records else ():
        if machine.replaced_by and state.profile.node(machine.name) is None:
            text = _("It sends heartbeats from {address}, but {node} has taken its place. Its data is outdated.")
            yield Problem(
                key=f"nodes/{machine.name}/returned",
                severity=Severity.WARN,
                title=_("The replaced machine {node} is running again").format(node=machine.name),
                text=text.format(address=machine.ip, node=machine.replaced_by),
                advice=(_("Switch it off. To use it again, reinstall it and add it as a new node."),),
                action=Action("nodes.read", subject="", label=_("Refresh")),
            )
