"""The effect of node failures on Consul's quorum and on the registered services."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import Effect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.subsystems.consul.model import AclResource, ConsulService, ConsulState
from nasclustergui.subsystems.consul.wording import missing_rights_text, rights_advice, split_advice, split_text


def impact(state: ConsulState, scenario: FailureScenario) -> Iterator[Effect]:
    if not scenario.nodes:
        return
    unknown = _("The effect on Consul and its services is unknown")
    if reason := missing_rights_text(state.access, (AclResource.NODE, AclResource.SERVICE, AclResource.OPERATOR)):
        yield Effect(Harm.UNKNOWN, unknown, reason, rights_advice())
    if not state.has_leader and any(node.is_alive and node.profile_node in scenario.nodes for node in state.nodes):
        yield Effect(Harm.UNKNOWN, unknown, _("Consul has no leader."))
    if state.split_agents:
        yield Effect(Harm.UNKNOWN, unknown, split_text(state), split_advice())
    if state.knows_servers and takes_voter_offline(state, scenario.nodes):
        yield _quorum_effect(state, scenario)
    yield from _service_effects(state, scenario)


def critical_node_sets(state: ConsulState, losses: int) -> Iterator[frozenset[str]]:
    if state.has_leader and state.failure_tolerance is not None:
        voters = [voter.profile_node for voter in state.healthy_voters()]
        breaking_sets = quorum_breaking_sets(voters, state.failure_tolerance, losses)
        yield from (nodes for nodes in breaking_sets if "" not in nodes)
    for nodes in {_serving_nodes(state, service) for service in state.user_services}:
        if 0 < len(nodes) <= losses and "" not in nodes:
            yield nodes


def takes_voter_offline(state: ConsulState, nodes: Collection[str]) -> bool:
    """Restarting a voter that has already failed does no harm. One that only lags behind still votes."""
    return any(voter.profile_node in nodes and voter.is_alive for voter in state.voters)


def _quorum_effect(state: ConsulState, scenario: FailureScenario) -> Effect:
    remaining = state.healthy_voters(scenario.offline_nodes)
    related = frozenset(voter.profile_node for voter in remaining if voter.profile_node)
    if len(remaining) > state.majority:
        return Effect(Harm.NONE, _("Consul would keep quorum"))
    if len(remaining) == state.majority:
        text = _("No other server may fail until it is back.")
        return Effect(Harm.REDUCED_REDUNDANCY, _("Consul would keep quorum"), text, related_nodes=related)
    others = [
        server for server in state.servers if server not in remaining and server.profile_node not in scenario.nodes
    ]
    names = summarize_names(server.display_name for server in others)
    text = _("Healthy voters remaining: {remaining}. Required: {majority}. Keys and services could not be changed.")
    return Effect(
        Harm.OUTAGE,
        _("Consul would lose quorum"),
        text=text.format(remaining=len(remaining), majority=state.majority),
        todo=_("Bring {nodes} back online first.").format(nodes=names) if others else _("Add Consul servers first."),
        temporary=any(server.is_alive and not server.is_healthy_voter for server in others),
        related_nodes=related,
    )


def _service_effects(state: ConsulState, scenario: FailureScenario) -> Iterator[Effect]:
    lost = []
    reduced = []
    unchecked = []
    survivors: set[str] = set()
    for service in state.user_services:
        nodes = _serving_nodes(state, service)
        if nodes.isdisjoint(scenario.nodes):
            continue
        remaining = nodes - scenario.offline_nodes
        if remaining and not _has_checked_instance(state, service, remaining):
            unchecked.append(service.name)
        elif remaining:
            reduced.append(service.name)
            survivors |= remaining
        else:
            lost.append(service.name)
    if lost:
        yield Effect(
            Harm.OUTAGE,
            _("Consul would have no healthy instance of {services}").format(services=summarize_names(lost)),
            text=_("Clients that look up the service would get no address."),
            todo=_("Start an instance on another node, or put the service into maintenance mode."),
        )
    if unchecked:
        yield Effect(
            Harm.UNKNOWN,
            _("Only unchecked instances of {services} would remain").format(services=summarize_names(unchecked)),
            text=_("They have neither an agent nor a health check, and may no longer exist."),
            todo=_("Start an instance on another node, or put the service into maintenance mode."),
        )
    if reduced:
        title = _("Consul would have fewer instances of {services}").format(services=summarize_names(reduced))
        yield Effect(Harm.REDUCED_REDUNDANCY, title, related_nodes=frozenset(survivors - {""}))


def _has_checked_instance(state: ConsulState, service: ConsulService, profile_nodes: Collection[str]) -> bool:
    hosted = ((instance, state.nodes_by_name[instance.node]) for instance in service.available)
    return any(
        node.is_alive or node.checks or instance.checks
        for instance, node in hosted
        if node.profile_node in profile_nodes
    )


def _serving_nodes(state: ConsulState, service: ConsulService) -> frozenset[str]:
    """Return the nodes that have an available instance. "" stands for all outside the profile."""
    return frozenset(state.nodes_by_name[instance.node].profile_node for instance in service.available)
