"""What the nodes must have for alerts to be raised and delivered while the application is closed."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import groupby

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.machines.firewall.listening import ClusterFirewalls, read_cluster_firewalls
from nasclustergui.machines.programs.catalog import SMARTD
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.monitoring.alerts import spare_secrets
from nasclustergui.subsystems.monitoring.alerts.delivery import (
    central_and_standby,
    find_alerting_nodes,
    needs_message_update,
    needs_receiver_sync,
)
from nasclustergui.subsystems.monitoring.alerts.receivers import sync_receivers_steps
from nasclustergui.subsystems.monitoring.alerts.standby import LIST_NFT_RULES_COMMAND, restrict_ports_step
from nasclustergui.subsystems.monitoring.drift import setup_planner
from nasclustergui.subsystems.monitoring.firewall import unreached_services
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER, NODE_EXPORTER, MonitoringState
from nasclustergui.subsystems.monitoring.plans import member_list_steps, member_steps
from nasclustergui.subsystems.monitoring.scraping.probes import can_replace_list, monitored_probes, probe_steps
from nasclustergui.subsystems.monitoring.scraping.smartd import has_outdated_smartd, runs_smartd, smartd_steps


def read_node_needs(state: MonitoringState, _manager: object, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    if not state.has_managed_exporter:
        return
    yield from _read_firewall_needs(state, cluster, job)
    yield from _server_needs(state)
    yield from _smartd_needs(state)
    yield from _read_port_filter_needs(state, cluster, job)
    yield from _read_receiver_needs(state, cluster, job)
    endpoints = cluster.known_endpoints()
    if endpoints is None:
        text = _("The probes cannot be derived while a node or a service is unavailable.")
        raise NasError(text, hint=_("The Overview and “nasclustergui status” show which one."))
    probes = monitored_probes(endpoints, [node_state.node for node_state in state.nodes])
    for node_state in state.nodes:
        if node_state.component(NODE_EXPORTER).is_managed_by_app and not node_state.unreachable:
            node = node_state.node
            steps = in_parallel(_("Install the probes"), probe_steps(node_state, probes))
            key = f"monitoring/probes/{node}"
            yield NodeNeed(key, _("Probes"), node, NeedCause.ENDPOINTS, steps, is_routine=can_replace_list(node_state))
    if reasons := join_sentences(*(each.error for each in state.nodes if each.unreachable), state.store_error):
        raise NasError(reasons)


def _read_firewall_needs(state: MonitoringState, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    if any(node_state.closed_ports for node_state in state.nodes):
        yield from firewall_needs(state, read_cluster_firewalls(cluster.nodes, unreached_services(state), job))


def firewall_needs(state: MonitoringState, firewalls: ClusterFirewalls) -> Iterator[NodeNeed]:
    title = _("Firewall rules for the monitoring")
    for node in (node_state.node for node_state in state.nodes if node_state.closed_ports):
        steps = firewalls.steps(node, unreached_services(state))
        yield NodeNeed(f"monitoring/firewall/{node}", title, node, NeedCause.NEW_NODE, steps)


def _server_needs(state: MonitoringState) -> Iterator[NodeNeed]:
    alerting_nodes = find_alerting_nodes(state)
    if not alerting_nodes or alerting_nodes[0].error:  # Its settings are the desired ones.
        return
    setup = setup_planner(state, alerting_nodes[0])
    state = replace(state, pending_probes=None)  # They are needs of their own.

    def need(node: str, cause: NeedCause, steps: Iterable[Step]) -> NodeNeed:
        return NodeNeed(f"monitoring/setup/{node}", "Prometheus", node, cause, tuple(steps), setup_planner=setup)

    for node_state in state.nodes:
        managed = [component for component in node_state.components if component.is_managed_by_app]
        is_running = bool(managed) and all(component.running for component in managed)
        cause = NeedCause.IDENTITY if is_running else NeedCause.NEW_NODE
        yield replace(need(node_state.node, cause, member_steps(state, node_state)), reveals_more=not managed)
    for step in member_list_steps(state):
        yield need(step.node, NeedCause.MEMBERS, [step])


def _read_port_filter_needs(state: MonitoringState, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    for node_state in find_alerting_nodes(state) if central_and_standby(state) else ():
        if not node_state.error and cluster.nodes[node_state.node].run(LIST_NFT_RULES_COMMAND, job).status:
            yield port_filter_need(state, node_state.node)


def port_filter_need(state: MonitoringState, node: str) -> NodeNeed:
    """Return the need of a central or standby node that has lost its nftables table, as after `nft flush ruleset`."""
    peer = next(other for other in find_alerting_nodes(state) if other.node != node)
    reason = _("The nftables table for Alertmanager is missing, so other hosts may be able to silence alerts.")
    return NodeNeed(
        key=f"monitoring/alertmanager-access/{node}",
        title=_("Access to Alertmanager"),
        node=node,
        cause=NeedCause.NEW_NODE,
        steps=(restrict_ports_step(node, peer),),
        consequences=(Consequence(Severity.INFO, reason),),
    )


def _smartd_needs(state: MonitoringState) -> Iterator[NodeNeed]:
    if any(runs_smartd(node_state) or has_outdated_smartd(node_state) for node_state in state.nodes):
        for node, steps in groupby(smartd_steps(state), key=lambda step: step.node):
            yield NodeNeed(f"monitoring/smartd/{node}", SMARTD.label, node, NeedCause.NEW_NODE, tuple(steps))


def _read_receiver_needs(state: MonitoringState, cluster: Cluster, job: Job) -> Iterator[NodeNeed]:
    def need(node: str, steps: Iterable[Step]) -> NodeNeed:
        key = f"monitoring/receivers/{node}"
        return NodeNeed(key, _("Receivers"), node, NeedCause.RECEIVERS, tuple(steps), reveals_more=True)

    alerting_nodes = find_alerting_nodes(state)
    central = next(iter(alerting_nodes), None)
    if central is None or central.error or state.store_error or not central.component(ALERTMANAGER).is_managed_by_app:
        return
    copies = spare_secrets.read_secret_copies(cluster.nodes, state, central.node, job)
    if steps := spare_secrets.restore_steps(state, central, copies):
        yield need(central.node, steps)
        return
    for node_state in alerting_nodes:
        follows_central = node_state != central and not node_state.error and state.uses_shared_store
        if needs_message_update(state, node_state) or (follows_central and needs_receiver_sync(state, node_state)):
            yield need(node_state.node, sync_receivers_steps(state, node_state, state.receivers))
    title = _("Spare copy of the receivers' secrets")
    for node, step in spare_secrets.spare_steps(central.node, copies, has_standby=len(alerting_nodes) > 1):
        yield NodeNeed(f"monitoring/spare-secrets/{node}", title, node, NeedCause.RECEIVERS, (step,))
