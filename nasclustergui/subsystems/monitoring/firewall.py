"""The ports that Prometheus and Alertmanager need, and the firewalls that keep them closed."""

from collections.abc import Collection, Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ports import ListeningService
from nasclustergui.machines.service_catalog import ALERTMANAGER_PAIR, PROMETHEUS
from nasclustergui.subsystems.monitoring.alerts.delivery import running_alerting_nodes
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState


def listening_services(
    state: MonitoringState, alerting_nodes: Sequence[str], members: Collection[str], allowed_sources: Sequence[str]
) -> tuple[ListeningService, ...]:
    """Any of the `members` may take over as the central node, so each one admits all others."""
    peers = sorted(members)
    reachable = [node_state.node for node_state in state.nodes if not node_state.unreachable]
    services = [
        PROMETHEUS.listening_on((node for node in reachable if node in members), peers=peers, clients=allowed_sources)
    ]
    if len(alerting_nodes) > 1:
        pair = (node for node in alerting_nodes if node in reachable)
        services.append(ALERTMANAGER_PAIR.listening_on(pair, peers=alerting_nodes))
    return tuple(services)


def unreached_services(state: MonitoringState) -> list[ListeningService]:
    """Return the managed servers that run, but that another node fails to reach."""
    running = [
        node_state.node
        for node_state in state.nodes
        if (server := node_state.component(PROMETHEUS_SERVER)).is_managed_by_app and server.running
        if not node_state.error
    ]
    services = [
        PROMETHEUS.listening_on([target.node], peers=[target.scraped_by])
        for target in state.targets
        if target.up is False and target.node != target.scraped_by and {target.node, target.scraped_by} <= {*running}
    ]
    pair = [node_state.node for node_state in running_alerting_nodes(state) if node_state.is_peer_missing]
    if len(pair) > 1:
        services.append(ALERTMANAGER_PAIR.listening_on(pair, peers=pair))
    return services


def closed_port_problems(state: MonitoringState) -> Iterator[Problem]:
    for node_state in state.nodes:
        if node_state.closed_ports:
            title = _("The firewall of {node} has no rule for the monitoring: {ports}")
            yield Problem(
                key=f"monitoring/firewall/{node_state.node}",
                severity=Severity.WARN,
                title=title.format(node=node_state.node, ports=", ".join(node_state.closed_ports)),
                text=_("Other nodes cannot connect to it, so notifications may be missing, false or sent twice."),
                advice=(_("“Update cluster…” opens the ports to the nodes that need them."),),
                action=Action("cluster.update", subject="", label=_("Update cluster…")),
                subject=node_state.node,
            )
