"""How often the monitoring components of a node are read."""

import pytest

from nasclustergui.subsystems.monitoring.manager import IDLE_POLL_INTERVAL, POLL_INTERVAL, MonitoringSnapshot
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringComponent, MonitoringNode


@pytest.mark.parametrize(
    ("program", "pause"),
    [
        (MonitoringComponent(PROMETHEUS_SERVER), IDLE_POLL_INTERVAL),
        (MonitoringComponent(PROMETHEUS_SERVER, "2.42"), IDLE_POLL_INTERVAL),
        (MonitoringComponent(PROMETHEUS_SERVER, "2.42", running=True), POLL_INTERVAL),
        (MonitoringComponent(PROMETHEUS_SERVER, "2.42", is_managed_by_app=True), POLL_INTERVAL),
    ],
    ids=["absent", "only installed", "running", "set up but stopped"],
)
def test_nodes_without_monitoring_are_polled_less_often(program: MonitoringComponent, pause: float) -> None:
    assert MonitoringSnapshot(MonitoringNode("node1", (program,)), read_at=1000.0).next_read_at == 1000.0 + pause
