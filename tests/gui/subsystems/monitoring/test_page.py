"""The Metrics page: components, scrape targets and PromQL queries."""

import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import numpy as np
import pytest
from PySide6.QtWidgets import QApplication, QCompleter, QFileDialog
from pytestqt.qtbot import QtBot

from nasclustergui.cluster.alerts.page import AlertsPage
from nasclustergui.cluster.grafana.flow import GrafanaFlow
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.objects import parse_open_row_action_id
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import NBSP
from nasclustergui.subsystems.monitoring import health
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules
from nasclustergui.subsystems.monitoring.dialogs.setup import PrometheusSetupDialog
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringState, ScrapeTarget
from nasclustergui.subsystems.monitoring.page import MonitoringPage
from nasclustergui.subsystems.monitoring.page.query import series_names
from nasclustergui.subsystems.monitoring.parse import QuerySeries
from nasclustergui.subsystems.monitoring.query_results import POINTS_PER_SERIES, PromqlResult
from nasclustergui.subsystems.monitoring.search import search_items
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from tests.recorded.states import having
from tests.support.cluster_scenes import PROFILE, healthy
from tests.support.monitoring_states import PROBLEM_STATES, healthy_monitoring, no_monitoring
from tests.support.search import choose


class FakeQueryManager:
    """A fake manager whose queries return one series per node."""

    asked: str = ""

    def metric_names(self, _job: Job) -> tuple[str, ...]:
        return "node_load1", "node_load15", "up"

    recorded: tuple[str, ...] = ()

    def recorded_queries(self) -> tuple[str, ...]:
        return self.recorded

    def run_query(self, query: str, seconds: float, _job: Job) -> PromqlResult:
        self.asked = query
        if query == "up{":
            raise ServiceDown("node1: parse error: unexpected end of input")
        now = time.time()
        times = np.linspace(now - seconds, now, POINTS_PER_SERIES + 1, dtype=np.float64)[1:]
        labels = [{"__name__": query, "job": "node", "node": f"node{n}"} for n in (1, 2, 3)]
        series = tuple(
            QuerySeries(each, times, np.full(POINTS_PER_SERIES, n, np.float32)) for n, each in enumerate(labels)
        )
        return PromqlResult(now, seconds, len(series), series)


@pytest.fixture
def page(qapp: QApplication) -> Iterator[MonitoringPage]:
    jobs = JobRunner()
    answers = FakeQueryManager()
    made = MonitoringPage(PROFILE, BackgroundReader(jobs, Mock), BackgroundReader(jobs, lambda: answers), jobs)
    made.resize(1200, 800)
    made.show()
    yield made
    made.close()
    jobs.close()


@pytest.fixture
def alerts(qtbot: QtBot) -> AlertsPage:
    made = AlertsPage(PROFILE)
    qtbot.addWidget(made)
    made.resize(1200, 800)
    made.show()
    return made


def show_alerting(alerts: AlertsPage, state: MonitoringState) -> None:
    alerts.set_state(having(healthy(), monitoring=state))


def test_rules_silences_and_receivers_are_under_alerts(page: MonitoringPage, alerts: AlertsPage) -> None:
    assert page.tabs.ids == ["charts", "live", "targets", "query", "components"]
    show_alerting(alerts, healthy_monitoring())
    for tab_id in ("rules", "silences", "receivers"):
        assert not page.run_action(f"monitoring.tab:{tab_id}")
        assert alerts.run_action(f"monitoring.tab:{tab_id}")
        assert alerts.tabs.current_id == tab_id
    assert alerts.run_action("alerts.show")
    assert alerts.tabs.current_id == "alerts"


def test_missing_prometheus_leads_to_setup_dialog(page: MonitoringPage, qtbot: QtBot) -> None:
    page.set_state(no_monitoring())
    page.tabs.show_tab("query")
    assert page.query.setup_button.isVisible()
    assert not page.query.query_field.isEnabled()
    plans: list[Plan] = []
    page.plan_proposed.connect(plans.append)
    assert page.run_action("monitoring.setup")
    dialog: PrometheusSetupDialog = page.components.dialog
    assert page.components.isVisible()
    dialog.central_node.setCurrentIndex(1)
    dialog.size_limit.setText("much")
    assert dialog.fields["retention_size"].error_text == "Enter a size such as 20G."
    dialog.size_limit.setText("20G")
    dialog.accept()
    assert {step.node for step in plans[0].steps} == {f"node{n}" for n in (1, 2, 3, 4)}
    assert "retention.size=20480MB" in "".join(step.command_text for step in plans[0].steps)
    assert [verb.id for one, verb in page.components.actions_by_button.items() if one.isEnabled()] == [
        "setup",
        "grafana.open",
        "grafana.setup",
        "grafana.push",
        "dashboards",
        "grafana.remove",
    ]
    page.set_state(healthy_monitoring())
    assert not page.query.setup_button.isVisible()
    assert page.query.query_field.isEnabled()


def test_query_tab_offers_the_queries_of_a_recording(
    page: MonitoringPage, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(FakeQueryManager, "recorded", ("node_load1", "up"))
    page.set_state(healthy_monitoring())
    page.tabs.show_tab("query")
    qtbot.waitUntil(lambda: page.query.tree.tree_model.rowCount() == 3)
    assert page.query.query_field.text() == "node_load1"
    assert page.query.recorded_combo.isVisible()
    assert not page.query.run_button.isVisible()
    page.query.recorded_combo.setCurrentIndex(1)
    page.query.recorded_combo.activated.emit(1)
    assert page.query.query_field.text() == "up"


def test_old_recording_shows_only_charts(page: MonitoringPage, alerts: AlertsPage) -> None:
    page.set_state(healthy_monitoring())
    page.tabs.show_tab("targets")
    page.set_state(MonitoringState())
    assert [page.tabs.bar.isTabVisible(index) for index in range(5)] == [True] * 2 + [False] * 3
    assert page.charts.isVisible()
    show_alerting(alerts, MonitoringState())
    assert [alerts.tabs.bar.isTabVisible(index) for index in range(4)] == [True] + [False] * 3


def test_empty_tables_say_why(page: MonitoringPage, alerts: AlertsPage, qtbot: QtBot) -> None:
    state = replace(no_monitoring(), rules=(), silences=())
    page.set_state(state)
    show_alerting(alerts, state)
    assert {table.stack.current_view_name() for table in (page.targets, *alerts.alerting.tables)} == {"empty"}
    _icon, _title, text, (setup_button,) = page.targets.empty_state()
    assert text.endswith("Prometheus is not running on any node.")
    with qtbot.waitSignal(page.command_requested) as command:
        setup_button.click()
    assert command.args == ["monitoring.setup"]


def test_rules_show_condition_apart_from_advice(alerts: AlertsPage) -> None:
    custom = AlertRule("load", query="node_load1", threshold=8, for_seconds=0, note="Call Anna.")
    show_alerting(alerts, replace(healthy_monitoring(), rules=(custom, default_rules()["disk-waits"])))
    shown = []
    for name in ("load", "disk-waits"):
        assert alerts.run_action(f"monitoring.open-rule:{name}")
        row = alerts.alerting.rules.tree.current_row()
        assert row is not None
        shown.append((row.cells[2].text, row.cells[-1].text[:10]))
    assert shown == [("node_load1 above 8", "Call Anna."), (f"I/O wait (%) above 60 for 10{NBSP}min", "Processes ")]
    assert alerts.alerting.rules.details_pane.values_by_name()["Advice"] == default_rules()["disk-waits"].note
    assert not alerts.run_action("monitoring.open-rule:gone")


@pytest.mark.extended
def test_every_search_item_is_handled(
    page: MonitoringPage, alerts: AlertsPage, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(QFileDialog, "getExistingDirectory", Mock(return_value=""))
    state = replace(healthy_monitoring(), rules=tuple(default_rules().values()))
    page.set_state(state)
    show_alerting(alerts, state)
    for item in search_items(state):
        if GrafanaFlow(Mock(profile=Mock(playback_mode_message="Recording")), Mock(), page).run_action(item.action_id):
            continue
        if place_and_key := parse_open_row_action_id(item.action_id):
            place, key = place_and_key
            assert alerts.run_action(place)
            assert alerts.alerting.rules.row_details.open(key)
        elif item.action_id not in ("notifications.setup", "notifications.all"):  # These are flows
            choose(page if item.parent_name == "Metrics" else alerts, item)
        for table in (page.components, *alerts.alerting.tables):
            if table.dialog is not None:
                table.dialog.reject()


def test_failing_target_is_listed_first_and_raises_problem(page: MonitoringPage) -> None:
    state = PROBLEM_STATES["Prometheus cannot scrape a node"]
    probes = tuple(ScrapeTarget("node1", "probe", "127.0.0.1:9115/probe", up=True) for _n in range(2))
    state = replace(state, targets=(*state.targets, *probes))
    page.set_state(state)
    page.run_action("monitoring.targets")
    first = page.targets.tree.tree_model.index(0, 0)
    assert page.targets.tree.tree_model.rowCount() == len(state.targets)
    assert "node1" in page.targets.tree.tree_model.key(first)
    (problem,) = health.problems(state, ())
    assert problem.title == "Prometheus on node1 cannot scrape node2"
    assert [event.title for event in health.changes(healthy_monitoring(), state)] == [f"Alert: {problem.title}"]
    assert [event.title for event in health.changes(state, healthy_monitoring())] == [f"Resolved: {problem.title}"]
    lost = replace(
        healthy_monitoring(),
        nodes=(replace(healthy_monitoring().nodes[0], error="node1 hangs"), *healthy_monitoring().nodes[1:]),
    )
    assert list(health.changes(state, lost)) == []


def test_query_is_completed_run_and_turned_into_rule(
    page: MonitoringPage, qtbot: QtBot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(QCompleter, "complete", lambda _self: None)  # The popup needs a real screen
    page.set_state(healthy_monitoring())
    page.tabs.show_tab("query")
    query = page.query
    qtbot.waitUntil(lambda: len(query.query_field.metric_names.stringList()) == 3)
    query.query_field.insert("sum(node_l")
    query.query_field.textEdited.emit("sum(node_l")
    assert query.query_field.name_completer.completionCount() == 2
    query.query_field.name_completer.activated.emit("node_load1")
    assert query.query_field.text() == "sum(node_load1"
    query.query_field.setText("node_load1")
    query.query_field.returnPressed.emit()
    qtbot.waitUntil(lambda: query.tree.tree_model.rowCount() == 3)
    assert set(query.chart.series) == {"node1", "node2", "node3"}
    with qtbot.waitSignal(page.command_requested) as asked:
        query.rule_button.click()
    assert asked.args == ["monitoring.rule:node_load1"]
    query.query_field.setText("up{")
    query.run_button.click()
    qtbot.waitUntil(lambda: query._stack.current_view_name() == "empty")


def test_series_are_named_by_distinguishing_labels() -> None:
    def curve(**labels: Any) -> QuerySeries:
        return QuerySeries(labels, np.array([time.time()]), np.ones(1, np.float32))

    assert series_names([curve(__name__="up", node="a")]) == ['up{node="a"}']
    assert series_names([curve(__name__="up", node="a", job="x"), curve(__name__="up", node="b", job="x")]) == [
        "a",
        "b",
    ]
    assert series_names([curve(a="1", b="1"), curve(a="1", b="2", c="3")]) == ['{b="1"}', '{b="2", c="3"}']
    assert series_names([curve()]) == ["Value"]
