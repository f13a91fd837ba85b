"""The events that monitoring derives from two readings."""

from dataclasses import replace

from nasclustergui.subsystems.monitoring import health
from nasclustergui.subsystems.monitoring.model import Alert, MonitoringState
from tests.support.monitoring_states import healthy_monitoring


def test_alert_is_not_resolved_by_losing_its_server() -> None:
    healthy = healthy_monitoring()
    firing = replace(healthy, alerts=(Alert("hot", "node2", value=90.0, since=0.0, from_prometheus=True),))

    def is_resolved(after: MonitoringState) -> bool:
        return any(event.title.startswith("Resolved") for event in health.changes(firing, after))

    def without(name: str) -> MonitoringState:
        nodes = (replace(node, error="timeout") if node.node == name else node for node in healthy.nodes)
        return replace(healthy, nodes=tuple(nodes))

    assert is_resolved(healthy)
    assert is_resolved(without("node3"))
    assert not is_resolved(without(healthy.central_node))
    assert not is_resolved(replace(healthy, external_server="Thanos", external_error="timeout"))
