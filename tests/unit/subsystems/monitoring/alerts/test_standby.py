"""Rules, secrets and federation targets follow the central node and the standby node."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.monitoring.alerts.delivery import central_and_standby
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_save_rule
from nasclustergui.subsystems.monitoring.health import delivery_problems, problems
from nasclustergui.subsystems.monitoring.model import AlertRule, MonitoringNode, Receivers
from nasclustergui.subsystems.monitoring.plans import default_central_node, lifecycle_steps, plan_setup
from tests.support.monitoring_states import healthy_monitoring, managed_node, with_standby

STATE = with_standby()
CENTRAL_DOWN = replace(STATE, nodes=(MonitoringNode("node1", unreachable=True, error="down"), *STATE.nodes[1:]))


def test_standby_knows_the_central_node_that_is_down() -> None:
    assert default_central_node(CENTRAL_DOWN) == "node1"
    plan = plan_save_rule(CENTRAL_DOWN, AlertRule("load", query="node_load1"), "lab")
    assert {step.node for step in plan.steps} == {"", "node2"}
    assert plan.consequences[0].title == "node1 does not receive this change yet"


def test_former_standby_that_returns_is_reported() -> None:
    assert not list(delivery_problems(STATE))
    state = replace(STATE, nodes=(managed_node(1), *STATE.nodes[1:]))
    assert central_and_standby(state) == ()
    assert [problem.key for problem in delivery_problems(state)] == ["monitoring/gatherers"]


@pytest.mark.parametrize("standby", ["node1", "node3", "node9"])
def test_standby_must_be_another_reachable_node(standby: str) -> None:
    with pytest.raises(InvalidInput) as raised:
        plan_setup(CENTRAL_DOWN, "node3", 15, "lab", standby_node=standby)
    assert raised.value.field == "standby_node"


def test_both_federate_a_joining_node() -> None:
    state = replace(STATE, nodes=(*STATE.nodes, MonitoringNode("node5", host="10.20.0.15")))
    steps = lifecycle_steps(state, "node5", LifecycleEvent.JOIN).steps
    assert [step.node for step in steps if b"10.20.0.15:9090" in step.command.stdin] == ["node1", "node2"]


@pytest.mark.parametrize(("leaving", "staying"), [("node1", "node2"), ("node2", "node1")])
def test_remaining_node_gets_another_standby(leaving: str, staying: str) -> None:
    result = lifecycle_steps(STATE, leaving, LifecycleEvent.LEAVE)
    configured = [step.node for step in result.steps if step.title == "Configure and start alertmanager"]
    assert configured == [staying, "node3"]
    assert result.consequences[0].title == f"Notifications continue if either {staying} or node3 fails"
    assert result.listening_services[-1].nodes == (staying, "node3")


@pytest.mark.parametrize(("leaving", "staying"), [("node1", "node2"), ("node2", "node1")])
def test_last_node_continues_alone(leaving: str, staying: str) -> None:
    result = lifecycle_steps(replace(STATE, nodes=STATE.nodes[:2]), leaving, LifecycleEvent.LEAVE)
    steps = {step.title: step for step in result.steps if step.node == staying}
    assert "--cluster.listen-address= " in steps["Configure and start alertmanager"].command.argv[-3]
    assert result.consequences[0].title == f"No notifications are sent while {staying} is down"


def test_smtp_password_is_copied_before_the_former_central_node_loses_it() -> None:
    state = replace(healthy_monitoring(), receivers=Receivers(("a@example.org",), "mx:587", "n@example.org", "nas"))
    titles = [step.title for step in plan_setup(state, "node2", 15, "lab").steps]
    removal = titles.index("Remove alertmanager, or restore the original configuration")
    assert "Copy the receivers' secrets from node1 to node2" in titles[:removal]


def test_missing_standby_is_noted_if_there_are_receivers_and_a_second_node() -> None:
    def notes(state, **changes) -> list[str]:
        return [item.title for item in problems(replace(state, **changes), ()) if item.key == "monitoring/no-standby"]

    receivers = Receivers(("a@example.org",), "mx:587", "n@example.org")
    state = healthy_monitoring()
    assert notes(state, receivers=receivers) == ["No notifications are sent while node1 is down"]
    assert notes(state, receivers=Receivers()) == []
    assert notes(state, receivers=receivers, nodes=state.nodes[:1]) == []
    assert notes(STATE, receivers=receivers) == []
