"""Steps that set up Prometheus and log collection. An existing central node and its retention are kept."""

from __future__ import annotations

from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.plan import in_parallel
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect
from nasclustergui.subsystems.monitoring import plans as prometheus
from nasclustergui.subsystems.monitoring.alerts.delivery import central_and_standby


def prometheus_steps(facts: SetupFacts) -> LifecycleSteps:
    state = facts.monitoring
    if state is None:
        return LifecycleSteps()
    central_node = prometheus.default_central_node(state)
    days = state.retention_days_or_default
    try:
        plan = prometheus.plan_setup(state, central_node, days, facts.description.name, state.retention_size)
    except AlreadyInEffect:
        return LifecycleSteps()
    nodes = {
        central_node,
        *central_and_standby(state),
        *(machine.name for machine in facts.machines_needing(SetupPart.PROMETHEUS)),
    }
    steps = (step for step in plan.steps if step.node in nodes)
    return LifecycleSteps(in_parallel(plan.title, steps), plan.consequences)


def log_collector(facts: SetupFacts) -> str:
    """Return the node that collects the logs, or will do so."""
    return facts.logs.collector.node if facts.logs and facts.logs.collector else facts.machines[0].name


def log_steps(facts: SetupFacts) -> LifecycleSteps:
    if facts.logs is None:
        return LifecycleSteps()
    collector = log_collector(facts)
    nodes = {collector, *(machine.name for machine in facts.machines_needing(SetupPart.LOGS))}
    state = replace(facts.logs, setups=tuple(setup for setup in facts.logs.setups if setup.role or setup.node in nodes))
    address = address_of(state, collector) if state.collector else facts.machines[0].address
    days = state.collector.retention_days if state.collector else DEFAULT_RETENTION_DAYS
    try:
        plan = plan_collect(state, collector, address, days, facts.description.name)
    except AlreadyInEffect:
        return LifecycleSteps()
    collector_steps = (step for step in plan.steps if step.node == collector)
    sender_steps = (step for step in plan.steps if step.node in nodes - {collector})
    return LifecycleSteps((*collector_steps, *in_parallel(plan.title, sender_steps)), plan.consequences)
