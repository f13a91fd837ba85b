"""The problems of a Consul datacenter, for the overall status."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import ConsulError
from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.keyvalue.nodes.health import node_problems
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.model import (
    SERF_CHECK,
    AclResource,
    BlockedPort,
    ConsulCheck,
    ConsulNode,
    ConsulServer,
    ConsulService,
    ConsulState,
    MemberStatus,
    find_maintenance_check,
)

MAX_SERVICE_PROBLEMS = 10  # More failing services are reported as one problem.
MAX_OUTPUT_LENGTH = 200


def problems(state: ConsulState, _unreachable: Collection[str]) -> tuple[Problem, ...]:
    return (*_datacenter_problems(state), *node_problems(state.node_records))


def error_action(error: Exception) -> Action | None:
    return (
        _enter_token() if isinstance(error, ConsulError) and (error.login_failed or error.permission_denied) else None
    )


def partial_read_error(state: ConsulState) -> ConsulError | None:
    text = wording.missing_rights_text(state.token_access, (AclResource.NODE, AclResource.SERVICE))
    return ConsulError(text, hint=wording.rights_advice(), permission_denied=True) if text else None


@cached_while_unchanged
def _datacenter_problems(state: ConsulState) -> Iterator[Problem]:
    if not state.has_leader:
        yield _no_leader_problem(state)
    if state.split_brain_agents:
        yield _split_problem(state)
    yield from _access_problems(state)
    yield from (_blocked_port_problem(state, blocked) for blocked in state.blocked_ports)
    yield from _server_problems(state)
    yield from _agent_problems(state)
    yield from map(_unsynced_problem, state.unsynced_agents)
    yield from (_unlisted_problem(node, services) for node, services in state.unlisted_services.items())
    for node in state.nodes:
        yield from _node_check_problems(node)
    if state.has_leader:
        yield from _service_problems(state)
    yield from _remote_datacenter_problems(state)


def _no_leader_problem(state: ConsulState) -> Problem:
    down = tuple(voter.display_name for voter in state.voters if not voter.is_healthy_voter)
    has_lost_quorum = state.all_voter_statuses_known and len(state.healthy_voters()) < state.quorum_size
    recover = Action("consul.recover", subject="", label=_("Recover from lost quorum…"))
    return Problem(
        key="consul/leader",
        severity=Severity.CRITICAL,
        title=_("Consul has lost quorum") if has_lost_quorum else _("Consul has no leader"),
        text=wording.no_leader_text(),
        advice=(_("Start the missing servers. Use the recovery only if they are lost for good."),),
        action=recover if has_lost_quorum else _show_servers(),
        subject=state.datacenter,
        urgency=Urgency.SERVICE_OUTAGE,
        caused_by_nodes=down if has_lost_quorum else (),
    )


def _split_problem(state: ConsulState) -> Problem:
    return Problem(
        key="consul/split",
        severity=Severity.CRITICAL,
        title=_("Consul is split into separate clusters"),
        text=wording.split_brain_text(state.queried_agent, state.split_brain_agents),
        advice=(wording.split_brain_advice(),),
        action=_show_servers(),
        subject=state.datacenter,
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _unsynced_problem(node: str) -> Problem:
    return Problem(
        key=f"consul/sync/{node}",
        severity=Severity.WARN,
        title=_("Consul's catalog is out of date for {node}").format(node=node),
        text=_("A check fails there, but clients are still sent to the instance."),
        advice=(_("Read the agent's log. If the service's ACL token has expired or was deleted, register it again."),),
        action=Action("consul.show", "nodes", _("Show nodes")),
        subject=node,
        silenced_with_nodes=(node,),
    )


def _unlisted_problem(node: str, services: Sequence[str]) -> Problem:
    title = _("Consul's catalog lacks {services} on {node}")
    return replace(
        _unsynced_problem(node),
        key=f"consul/unlisted/{node}",
        title=title.format(services=summarize_names(services), node=node),
        text=_("The agent has not reported the registration, so clients are not sent there."),
    )


def _access_problems(state: ConsulState) -> Iterator[Problem]:
    """Missing rights are as severe as the worst fault that they could hide."""
    catalog = (AclResource.NODE, AclResource.SERVICE)
    if text := wording.missing_rights_text(state.token_access, (*catalog, AclResource.OPERATOR)):
        yield Problem(
            key="consul/token",
            severity=Severity.WARN if state.token_access.can_read_all(*catalog) else Severity.CRITICAL,
            title=_("Consul cannot be checked completely"),
            text=text,
            advice=(wording.rights_advice(),),
            action=_enter_token(),
            subject=state.datacenter,
        )


def _blocked_port_problem(state: ConsulState, blocked: BlockedPort) -> Problem:
    leader = state.leader
    is_outage = leader is not None and (blocked.target, blocked.port) == (leader.display_name, leader.port)
    if is_outage:
        title = ngettext(
            "{sources} cannot reach Consul's leader {node} on port {port}",
            "{sources} cannot reach Consul's leader {node} on port {port}",
            len(blocked.sources),
        )
        text = _("Requests through their agents fail, since they are forwarded to the leader.")
    else:
        title = ngettext(
            "{sources} cannot reach the Consul server {node} on port {port}",
            "{sources} cannot reach the Consul server {node} on port {port}",
            len(blocked.sources),
        )
        text = _("If the leader fails, the remaining servers may be unable to elect a new one.")
    advice = _("Check the firewall rules and the network for port {port} of {node}.")
    return Problem(
        key=f"consul/port/{blocked.target}/{blocked.port}",
        severity=Severity.CRITICAL if is_outage else Severity.WARN,
        title=title.format(sources=summarize_names(blocked.sources), node=blocked.target, port=blocked.port),
        text=text,
        advice=(advice.format(port=blocked.port, node=blocked.target),),
        action=_show_servers(),
        subject=blocked.target,
        urgency=Urgency.SERVICE_OUTAGE if is_outage else Urgency.CAUSES_OTHER_PROBLEMS,
        hidden_by_outage_of=blocked.target,
        silenced_with_nodes=(blocked.target,),
    )


def _server_problems(state: ConsulState) -> Iterator[Problem]:
    is_at_risk = state.has_leader and state.failure_tolerance == 0
    risk = _("Until this server is back, the cluster cannot tolerate another server failure.") if is_at_risk else ""
    for server in state.servers:
        if not (explanation := wording.server_explanation(server)):
            continue
        name = server.display_name
        _display_state, status = wording.server_badge(server)
        advice = [_ports_advice(server)] if server.is_alive else [_agent_advice(), _ports_advice(server)]
        if server.status is MemberStatus.LEFT:
            advice.append(_("Autopilot's min_quorum setting keeps a failed server in the Raft configuration."))
        yield Problem(
            key=f"consul/server/{name}",
            severity=Severity.WARN,
            title=_("Consul server {node}: {status}").format(node=name, status=status),
            text=join_sentences(explanation, risk),
            advice=tuple(advice),
            action=_show_servers(),
            subject=name,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            hidden_by_outage_of=server.profile_node,
            silenced_with_nodes=(name,),
            caused_by_problems=tuple(f"consul/port/{name}/{port}" for port in (server.port, server.gossip_port)),
        )
    if len(state.servers) < state.expected_server_count:
        title = _("Consul has only {count} of {expected} servers")
        yield Problem(
            key="consul/servers",
            severity=Severity.WARN,
            title=title.format(count=len(state.servers), expected=state.expected_server_count),
            text=join_sentences(wording.failure_tolerance_text(state)),
            advice=(_("Add a server, or lower bootstrap_expect if this is intended."),),
            action=_show_servers(),
            subject=state.datacenter,
        )


def _agent_problems(state: ConsulState) -> Iterator[Problem]:
    """A client that is stopped leaves with all its services, so that nothing else would report it."""
    stopped = [
        node.display_name
        for node in state.nodes
        if node.is_down and not node.is_server and (node.profile_node or node.status is MemberStatus.FAILED)
    ]
    for name in (*stopped, *state.absent_agents):
        if name in state.split_brain_agents:
            continue
        yield Problem(
            key=f"consul/node/{name}",
            severity=Severity.WARN,
            title=_("The Consul agent on {node} is not connected").format(node=name),
            text=_("The services on that node cannot be discovered."),
            advice=(_agent_advice(),),
            action=Action("consul.show", "nodes", _("Show nodes")),
            subject=name,
            urgency=Urgency.CAUSES_OTHER_PROBLEMS,
            hidden_by_outage_of=name,
            silenced_with_nodes=(name,),
        )


def _node_check_problems(node: ConsulNode) -> Iterator[Problem]:
    name = node.display_name
    action = Action("consul.show", f"nodes/{node.name}", _("Show node"))
    if maintenance := find_maintenance_check(node.checks):
        yield Problem(
            key=f"consul/check/{name}",
            severity=Severity.INFO,
            title=_("{node} is in Consul's maintenance mode").format(node=name),
            text=join_sentences(_("The services on that node cannot be discovered."), maintenance.notes),
            advice=(_("End the maintenance mode when the work is done."),),
            action=action,
            subject=name,
            silenced_with_nodes=(name,),
        )
    elif failing := [check for check in node.checks if check.status.is_failing and check.id != SERF_CHECK]:
        yield Problem(
            key=f"consul/check/{name}",
            severity=Severity.WARN,
            title=_("A Consul health check of {node} is failing").format(node=name),
            text=_first_failure(failing),
            advice=(_output_advice(),),
            action=action,
            subject=name,
            hidden_by_outage_of=node.profile_node,
            silenced_with_nodes=(name,),
        )


def _service_problems(state: ConsulState) -> Iterator[Problem]:
    found = [_service_problem(state, service) for service in state.user_services if service.status.is_failing]
    if len(found) <= MAX_SERVICE_PROBLEMS:
        yield from found
        return
    found.sort(key=lambda problem: problem.severity, reverse=True)
    yield replace(
        found[0],
        key="consul/services",
        title=_("{count} Consul services have failing instances").format(count=len(found)),
        text=summarize_names(problem.subject for problem in found),
        subject=state.datacenter,
        silenced_with_nodes=(),
        caused_by_nodes=(),
    )


def _service_problem(state: ConsulState, service: ConsulService) -> Problem:
    failing = [instance for instance in service.instances if instance.status.is_failing]
    nodes = tuple(sorted({state.display_name(instance.node) for instance in failing}))
    is_outage = not service.available_instances
    title = _("Service {name} has no healthy instance") if is_outage else _("Service {name} is failing on {nodes}")
    return Problem(
        key=f"consul/service/{service.name}",
        severity=Severity.CRITICAL if is_outage else Severity.WARN,
        title=title.format(name=service.name, nodes=summarize_names(nodes)),
        text=_first_failure(state.checks_affecting(failing)),
        advice=(_output_advice(),),
        action=Action("consul.show", f"services/{service.name}", _("Show service")),
        subject=service.name,
        urgency=Urgency.SERVICE_OUTAGE if is_outage else Urgency.NORMAL,
        silenced_with_nodes=() if is_outage else nodes,
        caused_by_nodes=nodes,
    )


def _remote_datacenter_problems(state: ConsulState) -> Iterator[Problem]:
    for datacenter in state.datacenters:
        if datacenter.name != state.datacenter and datacenter.server_count and not datacenter.alive_server_count:
            yield Problem(
                key=f"consul/datacenter/{datacenter.name}",
                severity=Severity.WARN,
                title=_("Consul datacenter {name} is unreachable").format(name=datacenter.name),
                text=_("Its services and keys cannot be queried from this cluster."),
                advice=(_("Check its servers, and the connection to their ports 8300 and 8302."),),
                action=Action("consul.datacenter", datacenter.name, _("Show details")),
                subject=datacenter.name,
            )


def _first_failure(checks: Sequence[ConsulCheck]) -> str:
    texts = (f"{check.name}: {wording.health_check_output(check)}" for check in checks if check.status.is_failing)
    return next(texts, "").partition("\n")[0][:MAX_OUTPUT_LENGTH].removesuffix(": ")


def _enter_token() -> Action:
    return Action("consul.login", subject="", label=_("Enter token…"))


def _show_servers() -> Action:
    return Action("consul.show", "servers", _("Show servers"))


def _agent_advice() -> str:
    return _("Check “systemctl status {unit}” on the node.").format(unit="consul")


def _ports_advice(server: ConsulServer) -> str:
    text = _("Read the agent's log, and check that the other servers reach its ports {gossip} (TCP, UDP) and {port}.")
    return text.format(gossip=server.gossip_port, port=server.port)


def _output_advice() -> str:
    return _("Read the output of the failing checks on the Consul page.")
