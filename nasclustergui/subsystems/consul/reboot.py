"""Ask the agents themselves before and after a reboot: the gossip pool and the catalog lag behind by seconds."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.machines.connections import find_unreachable
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.consul.boot_readiness import check_next_start
from nasclustergui.subsystems.consul.checks import (
    HealthChecksRecovered,
)
from nasclustergui.subsystems.consul.commands import DRIVER, LIST_FAILING_CHECKS_ARGV
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulInstance, ConsulState
from nasclustergui.subsystems.consul.remaining_voters import check_remaining_voters

MAX_TRIED_INSTANCES = 3
RECOVERY_TIMEOUT = 600.0


def check_reboot(
    state: ConsulState, manager: ConsulManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    yield from check_remaining_voters(state, manager.client, cluster, nodes, job)
    yield from _check_unchecked_instances(state, cluster, nodes, job)
    for member in state.nodes:
        if member.is_alive and member.profile_node in nodes:
            must_join = any(server.name != member.name for server in state.servers)
            yield from check_next_start(cluster.nodes[member.profile_node], job, must_join=must_join)


def _check_unchecked_instances(
    state: ConsulState, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Try the ports of a service's remaining instances if none has a check. Consul calls even a dead one passing."""
    online = [name for name in cluster.nodes.online_names() if name not in nodes]
    tasks = {}
    for service in state.user_services:
        hosts = {item: state.nodes_by_name[item.node].profile_node for item in service.available_instances}
        remaining = {instance: node for instance, node in hosts.items() if node not in nodes}
        if 0 < len(remaining) < len(hosts) and all(instance.is_unchecked for instance in remaining):
            tasks[service.name] = partial(_accepts_connections, remaining, online, cluster)
    if dead := [name for name, accepts in gather_outcomes(tasks, job).items() if accepts is not True]:
        yield FailureEffect(
            Harm.UNKNOWN,
            _("Only unchecked instances of {services} would remain").format(services=summarize_names(dead)),
            text=_("They have no health check, and none of them accepts connections on a registered TCP port."),
            advice=_("Start an instance on another node, or give the remaining ones a health check."),
        )


def _accepts_connections(
    hosts: Mapping[ConsulInstance, str], online: Sequence[str], cluster: Cluster, job: Job
) -> bool:
    """Connect from each instance's own node, which a firewall for clients does not hinder, or else from any."""
    for instance, host in list(hosts.items())[:MAX_TRIED_INSTANCES]:
        source = host if host in online else next(iter(online), "")
        socket = (instance.address, instance.port)
        if source and instance.port and not find_unreachable(cluster.nodes[source], [socket], job):
            return True
    return False


def pending_recovery(
    before: ConsulState | None, state: ConsulState, manager: ConsulManager, _cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Name what is not back yet. The node is still drained, so its checks are left to `steps_after_maintenance`."""
    earlier = (before or state).node_by_profile_name(node)
    if earlier is None and node not in state.absent_agents:
        return
    if before is not None and (earlier is None or not earlier.is_alive):
        return
    member = state.node_by_profile_name(node)
    if member is None or not member.is_alive or not manager.client.for_node(node).read_leader_address(job):
        yield _("the Consul agent")
        return
    if member.is_server:
        healthy = [voter.name for voter in state.healthy_voters()]
        expected = len(before.healthy_voters()) if before is not None else len({*healthy, member.name})
        if member.name not in healthy or len(healthy) < expected:
            yield _("healthy Consul voters ({healthy} of {expected})").format(healthy=len(healthy), expected=expected)


def steps_after_maintenance(state: ConsulState, node: str) -> Iterator[Step]:
    """Wait for the checks that pass now. A drain can make them fail, such as by stopping a container."""
    member = state.node_by_profile_name(node)
    if member is None or not member.is_alive:
        return
    own_checks = (check for check in state.checks if check.node == member.name and check.is_run_by_agent)
    if passing := sorted(check.id for check in own_checks if check.status is CheckStatus.PASSING):
        description = _("The Consul checks of {node} have recovered").format(node=node)
        recovered = HealthChecksRecovered(node, passing).as_postcondition(description, timeout=RECOVERY_TIMEOUT)
        title = _("Wait for the Consul checks of {node}").format(node=node)
        command = Command(LIST_FAILING_CHECKS_ARGV, needs_root=False, read_only=True)
        yield Step(title, node="", command=command, driver=DRIVER, undo_text=_("Nothing to undo")).with_postconditions(
            recovered
        )
