"""Compare a reading with what the nodes' own agents say, to find an outdated catalog or a split cluster."""

import time
from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulCheck, ConsulNode, ConsulState, combined_status
from nasclustergui.subsystems.consul.read import read_agent_checks, read_agent_service_ids, read_catalog_service_ids
from nasclustergui.subsystems.consul.recovery.read import read_peers

COMPARISON_INTERVAL = 30.0
SYNC_SECONDS = 2.0  # For an instance that has just been registered.


class AgentComparison:
    """Asks all agents now and then, and at every reading those that disagreed. One that does not respond is skipped."""

    def __init__(self, client: ConsulClient) -> None:
        self._client = client
        self._next_comparison = 0.0
        self._disagreeing: Collection[str] = ()

    def expire(self) -> None:
        self._next_comparison = 0.0

    def cross_check_with_agents(self, state: ConsulState, nodes: Collection[str], job: Job) -> ConsulState:
        """Return the state corrected by the agents on these nodes of the profile."""
        if state.leader is None:
            return state
        is_due = time.monotonic() >= self._next_comparison
        asked = set(nodes if is_due else self._disagreeing)
        split_agents = self._find_split_agents(state, state.leader.address, asked, job)
        state = replace(
            with_agent_checks(state, self._failing_checks(state, asked, job)), split_brain_agents=split_agents
        )
        unlisted = self._unlisted_services(state, asked.difference(split_agents), job)
        state = replace(state, unlisted_services=unlisted)
        self._disagreeing = (*split_agents, *state.unsynced_agents, *unlisted)
        if is_due:
            self._next_comparison = time.monotonic() + COMPARISON_INTERVAL
        return state

    def _find_split_agents(self, state: ConsulState, leader: str, asked: set[str], job: Job) -> tuple[str, ...]:
        suspects = {server.profile_node for server in state.servers if not server.is_healthy_voter}
        suspects.update(state.absent_agents)
        return agents_in_other_cluster(self._client, suspects & asked, leader, job)

    def _unlisted_services(self, state: ConsulState, asked: set[str], job: Job) -> dict[str, tuple[str, ...]]:
        listed = {(instance.node, instance.id) for instance in state.instances}

        def find_unlisted(node: ConsulNode, job: Job) -> tuple[str, ...]:
            agent = self._client.for_node(node.profile_node)
            if all((node.name, service_id) in listed for service_id in read_agent_service_ids(agent, job)):
                return ()
            if node.profile_node not in self._disagreeing:
                job.sleep(SYNC_SECONDS)
            return tuple(sorted(read_agent_service_ids(agent, job) - read_catalog_service_ids(agent, node.name, job)))

        nodes = (node for node in state.nodes if node.is_alive and node.profile_node in asked)
        answers = gather_outcomes({node.profile_node: partial(find_unlisted, node) for node in nodes}, job)
        return {name: answer for name, answer in answers.items() if answer and not isinstance(answer, NasError)}

    def _failing_checks(self, state: ConsulState, asked: set[str], job: Job) -> list[ConsulCheck]:
        with_checks = {check.node for check in state.checks if check.is_run_by_agent}
        tasks = {
            node.name: partial(read_agent_checks, self._client.for_node(node.profile_node), only_failing=True)
            for node in state.nodes
            if node.is_alive and node.profile_node in asked and node.name in with_checks
        }
        return [
            check
            for checks in gather_outcomes(tasks, job).values()
            if not isinstance(checks, NasError)
            for check in checks
        ]


def agents_in_other_cluster(client: ConsulClient, nodes: Collection[str], leader: str, job: Job) -> tuple[str, ...]:
    """Return the nodes whose agent responds and belongs to a cluster without the server at the address `leader`."""

    def is_in_other_cluster(node: str, job: Job) -> bool:
        agent = client.for_node(node)
        # After an election, an agent can still name the former leader, but has the new one as a peer.
        return agent.read_leader_address(job) not in ("", leader) and leader not in read_peers(agent, job)

    answers = gather_outcomes({node: partial(is_in_other_cluster, node) for node in sorted(nodes)}, job)
    return tuple(node for node, answer in answers.items() if answer is True)


def with_agent_checks(state: ConsulState, agent_checks: Sequence[ConsulCheck]) -> ConsulState:
    """Replace each check of the catalog that its agent reports as worse."""
    if not agent_checks:
        return state
    listed = {(check.node, check.id): check.status for check in state.checks}
    worse = {
        (check.node, check.id): check
        for check in agent_checks
        if listed.get((check.node, check.id)) in {CheckStatus.PASSING, CheckStatus.WARNING} - {check.status}
    }
    if not worse:
        return state

    def corrected(checks: Sequence[ConsulCheck]) -> tuple[ConsulCheck, ...]:
        return tuple(worse.get((check.node, check.id), check) for check in checks)

    nodes = {node.name: replace(node, checks=corrected(node.checks)) for node in state.nodes}
    instances = []
    for instance in state.instances:
        checks = corrected(instance.checks)
        status = combined_status((*checks, *nodes[instance.node].checks))
        instances.append(replace(instance, checks=checks, status=status))
    unsynced = sorted({state.display_name(check.node) for check in worse.values()})
    return replace(state, nodes=tuple(nodes.values()), instances=tuple(instances), unsynced_agents=tuple(unsynced))
