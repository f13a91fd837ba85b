"""Read from two unmanaged Prometheus servers, one of which federates the other, including when they fail."""

import time
from pathlib import Path
from typing import Any

import numpy as np
import pytest

from nasclustergui.core.dashboards import RATE_INTERVAL
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.session.shared_settings import put_step
from nasclustergui.subsystems.monitoring.dashboards import all_dashboards
from nasclustergui.subsystems.monitoring.manager import MonitoringManager
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    KEY_PREFIX,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    Acknowledgement,
    AlertRule,
    MonitoringState,
)
from nasclustergui.subsystems.monitoring.page.charts import ChartsSection
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "peer": False, "prometheus": 2}
JOB = Job("test", unlisted=True)


@pytest.fixture
def manager(session: Session) -> MonitoringManager:
    return MonitoringManager(session)


def read(manager: MonitoringManager) -> MonitoringState:
    manager.invalidate_cache()
    return manager.read(JOB)


def test_components_of_each_node_are_detected(manager: MonitoringManager) -> None:
    assert wait_until(lambda: [one.up for one in read(manager).targets] == [True] * 3, 60, pause=0.5)
    state = read(manager)
    running = [[program.name for program in one.components if program.running] for one in state.nodes]
    assert running == [[NODE_EXPORTER, PROMETHEUS_SERVER, ALERTMANAGER], [NODE_EXPORTER, PROMETHEUS_SERVER], []]
    assert state.nodes[2].component(PROMETHEUS_SERVER).version == "2.42.0"
    assert (state.central_node, state.retention_days, state.store_error) == ("node1", 15, "")
    assert state.used_bytes


def test_history_is_available_for_monitored_nodes(manager: MonitoringManager) -> None:
    def told(name: str) -> list[str]:
        now = time.time()
        found = manager.history.load(name, ["node1", "node2", "node3"], now - 20, now, 20, JOB)
        return [node for node, (_times, values) in found.items() if np.isfinite(values).any()]

    for name in node_metrics():  # Rates need at least two samples
        assert wait_until(lambda name=name: told(name) == ["node1", "node2"], 60, pause=1.0), (name, told(name))


def test_instant_and_range_queries(manager: MonitoringManager) -> None:
    assert {"up", "node_load1"} <= set(manager.metric_names(JOB))
    assert {curve.labels["node"] for curve in manager.query_instant('up{job="node"}', JOB)} == {"node1", "node2"}
    now = time.time()
    curves = manager.query_range("node_load1", now - 10, now, 10, JOB)
    assert len(curves) == 2
    with pytest.raises(CommandFailed, match="unclosed left parenthesis"):
        manager.query_instant("rate(", JOB)


def test_dashboard_queries_are_valid_and_return_data(manager: MonitoringManager) -> None:
    """Prometheus accepts every query. Those that need only the node exporter return data, except for temperatures."""
    for board in all_dashboards():
        for chart in board.panels:
            found = manager.query_instant(chart.query.replace(RATE_INTERVAL, "1m").replace("$node", "node1|node3"), JOB)
            assert found or board.requirement_text or "temp" in chart.query, chart.title
            assert not board.has_node_selector or {curve.labels["node"] for curve in found} <= {"node1"}, chart.title


def test_stopped_exporter_is_a_failing_target(manager: MonitoringManager, cluster: Lab) -> None:
    cluster.exec(2, "systemctl", "stop", "prometheus-node-exporter")
    assert wait_until(
        lambda: [(one.rule, one.subject) for one in read(manager).alerts] == [("TargetDown", "node2")], 60
    )
    # A scrape that was in progress reports a reset connection first.
    assert wait_until(lambda: "connection refused" in read(manager).targets[0].error, 60)
    down = read(manager).targets[0]
    assert (down.node, down.up) == ("node2", False)
    assert "connection refused" in down.error
    cluster.exec(2, "systemctl", "start", "prometheus-node-exporter")
    assert wait_until(lambda: not read(manager).alerts, 60)


def test_history_falls_back_when_central_server_hangs(manager: MonitoringManager, cluster: Lab) -> None:
    def known() -> list[str]:
        now = time.time()
        return list(manager.history.load("cpu_percent", ["node1", "node2"], now - 30, now, 30, JOB))

    cluster.exec(1, "systemctl", "kill", "--signal=STOP", "prometheus")
    state = read(manager)
    assert "no response within" in state.nodes[0].error
    assert state.nodes[0].component(PROMETHEUS_SERVER).running
    assert known() == ["node2"]
    cluster.exec(1, "systemctl", "kill", "--signal=CONT", "prometheus")
    assert not read(manager).nodes[0].error


def test_shared_settings_are_read_from_etcd(manager: MonitoringManager, session: Session, tmp_path: Path) -> None:
    rule = AlertRule("Büro/CPU", "cpu_percent", threshold=80, clear_threshold=70)
    seen = Acknowledgement("monitoring/cpu/node1", "anna", 1.0)
    key = f"{KEY_PREFIX}rules/{rule.name}"
    steps = put_step("Save the rule", key, rule), put_step("Take care", f"{KEY_PREFIX}seen/{seen.problem_key}", seen)
    session.executor.run(Plan("Two", session.profile.name, steps, locked_resources=("monitoring",)), Job("run"))
    state = read(manager)
    assert rule in state.rules
    assert (state.acknowledgements, state.uses_shared_store, state.invalid_keys) == ((seen,), True, ())
    session.etcd_client().put(key, "{}")
    state = read(manager)
    assert rule not in state.rules
    assert state.invalid_keys == (key,)
    session.executor.run(Plan("Failed node", session.profile.name, (put_step("Delete", key, None, rule),)), Job("run"))
    assert read(manager).invalid_keys == ()


def test_charts_combine_history_and_live_samples(app: App, cluster: Lab) -> None:
    """Charts use Prometheus where it runs and SSH samples elsewhere, with a gap while a node is unreachable."""
    app.page("monitoring")
    charts: ChartsSection = app.workspace.services["monitoring"].charts
    memory = charts.charts["memory_percent"]

    def known(node: str) -> np.ndarray[Any, Any]:
        times, values = memory.series.get(node, (np.empty(0), np.empty(0)))
        return times[~np.isnan(values)]

    app.wait(lambda: all(len(known(f"node{n}")) > 1 for n in (1, 2, 3)), "values of all nodes")
    assert charts.totals.cards["memory"].detail.text().count("excluding") == 0
    charts.range_buttons[900].click()
    cluster.unplug(3)
    app.wait(lambda: "node3 Last seen" in memory.accessibleName(), "node3 to be old")
    app.wait(lambda: "excluding 1 node" in charts.totals.cards["memory"].detail.text(), "the total to say so")
    last = known("node3")[-1]
    pause(3000)
    assert known("node3")[-1] == last
    assert known("node1")[-1] > last
    cluster.plug(3)
    app.wait(lambda: known("node3")[-1] > last + 5, "node3 to be back")
    assert charts.time_view.events, "that it went and came is marked"
