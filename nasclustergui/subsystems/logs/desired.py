"""Keep every node's logs collected while nodes come and go."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.steps import firewall_steps
from nasclustergui.machines.service_catalog import RSYSLOG
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystem.lifecycle import concatenate_steps
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, LogCollectionState, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect, stop_service_steps
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.logs.loki_setup import lifecycle as loki


def read_node_needs(_state: object, _manager: object, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    state = read_log_collection(cluster.nodes, job)
    if (collector := state.collector) is None:
        return
    steps = _read_collection_steps(cluster, state, collector.node, collector.retention_days, job)
    setup = partial(plan_collect, state, collector.node, address_of(state, collector.node), collector.retention_days)
    for node in dict.fromkeys(step.node for step in steps):
        yield NodeNeed(
            key=f"logs/collect/{node}",
            title=_("Log collection"),
            node=node,
            cause=NeedCause.MEMBERS if node == collector.node else NeedCause.NEW_NODE,
            steps=tuple(step for step in steps if step.node == node),
            setup_planner=setup,
        )


def _read_collection_steps(
    cluster: Cluster, state: LogCollectionState, collector: str, days: int, job: Job
) -> tuple[Step, ...]:
    """Return what is missing for all nodes of the state to send to the collector, whose own steps come first."""
    if len(state.setups) < 2:
        return ()
    address = address_of(state, collector)
    try:
        steps = plan_collect(state, collector, address, days, cluster.profile.name).steps
    except AlreadyInEffect:
        return ()
    new_senders = (setup for setup in state.setups if setup.node != collector and setup.collector_address != address)
    sources = [source for setup in new_senders for source in setup.addresses]
    rules = [replace(rule, sources=(source,)) for rule in RSYSLOG.peer_ports for source in sources]
    return (*firewall_steps(collector, read_firewall(cluster.nodes[collector], job), rules), *steps)


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    parts = [loki.read_lifecycle_steps(cluster, node, event, job)]
    if event is LifecycleEvent.LEAVE:
        parts += _read_leave_steps(cluster, node, job)
    return concatenate_steps(parts)


def _read_leave_steps(cluster: Cluster, leaving: str, job: Job) -> Iterator[LifecycleSteps]:
    """Stop the node's service. If it was the collector, the first sender takes over."""
    state = read_log_collection(cluster.nodes, job)
    rest = LogCollectionState(
        setups=tuple(setup for setup in state.setups if setup.role and setup.node != leaving),
        node_errors=tuple((name, error) for name, error in state.node_errors if name != leaving),
    )
    may_be_unreachable = state.collector is None and rest.node_errors
    if rest.setups and rest.collector is None and not may_be_unreachable:
        successor = rest.setups[0].node
        days = state.collector.retention_days if state.collector else DEFAULT_RETENTION_DAYS
        steps = _read_collection_steps(cluster, rest, successor, days, job)
        title = _("The logs that {node} has collected are not moved").format(node=leaving)
        text = _("{node} collects the logs from now on.").format(node=successor) if steps else ""
        yield LifecycleSteps(steps, (Consequence(Severity.WARN, title, text),))
    if any(setup.node == leaving and setup.role for setup in state.setups):
        yield LifecycleSteps(tuple(stop_service_steps(leaving)))
