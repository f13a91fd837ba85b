"""Steps that set up Prometheus and log collection. An existing central node and its retention are kept."""

from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import in_parallel
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.logs.collect.model import DEFAULT_RETENTION_DAYS, address_of
from nasclustergui.subsystems.logs.collect.plans import plan_collect
from nasclustergui.subsystems.monitoring import plans as prometheus
from nasclustergui.subsystems.monitoring.alerts.standby import choose_alerting_nodes
from nasclustergui.subsystems.monitoring.scraping.smartd import smartd_consequences, smartd_steps


def alerting_nodes(facts: SetupFacts) -> tuple[str, ...]:
    """Return the central node and any standby node. A run that only adds machines keeps them as they are."""
    state = facts.monitoring
    if state is None:
        return ()
    needs_standby = len(facts.machines_needing(SetupPart.NOTIFICATIONS)) == len(facts.machines)
    standby_node = prometheus.suggested_standby_node(state) if needs_standby else None
    return choose_alerting_nodes(state, prometheus.default_central_node(state), standby_node)


def prometheus_steps(facts: SetupFacts) -> LifecycleSteps:
    state = facts.monitoring
    if state is None:
        return LifecycleSteps()
    central_node, *standby = alerting_nodes(facts)
    days = state.retention_days_or_default
    try:
        plan = prometheus.plan_setup(
            state, central_node, days, facts.description.name, state.retention_size, standby_node="".join(standby)
        )
    except AlreadyInEffect:
        return LifecycleSteps()
    nodes = {central_node, *standby, *(machine.name for machine in facts.machines_needing(SetupPart.PROMETHEUS))}
    steps = [step for step in plan.steps if step.node in nodes]
    # With a standby node, the steps of each node of the pair depend on those of the other.
    return LifecycleSteps(tuple(steps) if standby else in_parallel(plan.title, steps), plan.consequences)


def disk_monitoring_steps(facts: SetupFacts) -> LifecycleSteps:
    nodes = {machine.name for machine in facts.machines_needing(SetupPart.DISK_MONITORING)}
    if facts.monitoring is None or not nodes:
        return LifecycleSteps()
    after = prometheus.state_after_setup(facts.monitoring, alerting_nodes(facts))
    steps = (step for step in smartd_steps(after) if step.node in nodes)
    return LifecycleSteps(in_parallel(_("Start smartd"), steps), tuple(smartd_consequences(after)))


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
