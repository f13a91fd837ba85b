"""The effect of node failures on Consul's quorum and on the registered services."""

from collections.abc import Collection, Iterator

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm, quorum_breaking_sets
from nasclustergui.subsystems.consul.model import AclResource, ConsulService, ConsulState
from nasclustergui.subsystems.consul.wording import (
    missing_rights_text,
    rights_advice,
    split_brain_advice,
    split_brain_text,
)


def impact(state: ConsulState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    if not scenario.failed_nodes:
        return
    unknown = _("The effect on Consul and its services is unknown")
    if reason := missing_rights_text(state.token_access, (AclResource.NODE, AclResource.SERVICE, AclResource.OPERATOR)):
        yield FailureEffect(Harm.UNKNOWN, unknown, reason, rights_advice())
    if not state.has_leader and any(
        node.is_alive and node.profile_node in scenario.failed_nodes for node in state.nodes
    ):
        yield FailureEffect(Harm.UNKNOWN, unknown, _("Consul has no leader."))
    if state.split_brain_agents:
        yield FailureEffect(
            Harm.UNKNOWN, unknown, split_brain_text(state.queried_agent, state.split_brain_agents), split_brain_advice()
        )
    if state.all_voter_statuses_known and takes_voter_offline(state, scenario.failed_nodes):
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


def _quorum_effect(state: ConsulState, scenario: FailureScenario) -> FailureEffect:
    remaining = state.healthy_voters(scenario.offline_nodes)
    related = frozenset(voter.profile_node for voter in remaining if voter.profile_node)
    if len(remaining) > state.quorum_size:
        return FailureEffect(Harm.NONE, _("Consul would keep quorum"))
    if len(remaining) == state.quorum_size:
        text = _("Until this server is back, the cluster cannot tolerate another server failure.")
        return FailureEffect(Harm.REDUCED_REDUNDANCY, _("Consul would keep quorum"), text, surviving_nodes=related)
    others = [
        server
        for server in state.servers
        if server not in remaining and server.profile_node not in scenario.failed_nodes
    ]
    names = summarize_names(server.display_name for server in others)
    text = _("Healthy voters remaining: {remaining}. Required: {majority}. Keys and services could not be changed.")
    return FailureEffect(
        Harm.OUTAGE,
        _("Consul would lose quorum"),
        text=text.format(remaining=len(remaining), majority=state.quorum_size),
        advice=_("Bring {nodes} back online first.").format(nodes=names) if others else _("Add Consul servers first."),
        temporary=any(server.is_alive and not server.is_healthy_voter for server in others),
        surviving_nodes=related,
    )


def _service_effects(state: ConsulState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    lost = []
    reduced = []
    unchecked = []
    survivors: set[str] = set()
    for service in state.user_services:
        nodes = _serving_nodes(state, service)
        if nodes.isdisjoint(scenario.failed_nodes):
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
        yield FailureEffect(
            Harm.OUTAGE,
            _("Consul would have no healthy instance of {services}").format(services=summarize_names(lost)),
            text=_("Clients that look up the service would get no address."),
            advice=_("Start an instance on another node, or put the service into maintenance mode."),
        )
    if unchecked:
        yield FailureEffect(
            Harm.UNKNOWN,
            _("Only unchecked instances of {services} would remain").format(services=summarize_names(unchecked)),
            text=_("They have neither an agent nor a health check, and may no longer exist."),
            advice=_("Start an instance on another node, or put the service into maintenance mode."),
        )
    if reduced:
        title = _("Consul would have fewer instances of {services}").format(services=summarize_names(reduced))
        yield FailureEffect(Harm.REDUCED_REDUNDANCY, title, surviving_nodes=frozenset(survivors - {""}))


def _has_checked_instance(state: ConsulState, service: ConsulService, profile_nodes: Collection[str]) -> bool:
    hosted = ((instance, state.nodes_by_name[instance.node]) for instance in service.available_instances)
    return any(
        node.is_alive or node.checks or instance.checks
        for instance, node in hosted
        if node.profile_node in profile_nodes
    )


def _serving_nodes(state: ConsulState, service: ConsulService) -> frozenset[str]:
    """Return the nodes that have an available instance. "" stands for all outside the profile."""
    return frozenset(state.nodes_by_name[instance.node].profile_node for instance in service.available_instances)
