"""A drain moves the node's virtual IPs, and its end restores keepalived's configuration."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.membership.lifecycle_steps import merge_lifecycle_steps
from nasclustergui.core.events import Severity
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.balancer import vrrp
from nasclustergui.subsystems.balancer.lifecycle import lifecycle_steps
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.raised_priorities import with_raised_priority, with_restored_priorities
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.vrrp_handover import hand_back_steps, hand_over_steps
from tests.support.balancer_scenes import KEEPALIVED, address, busy


def with_routers(**changes_by_node: dict[str, object]) -> BalancerState:
    """Return a state in which, unless changed, node2 holds the virtual IP at 200 and node1 stands by at 190."""
    routers = tuple(replace(router, **changes_by_node.get(router.node, {})) for router in address().routers)
    return replace(busy(), balancers=(), virtual_ips=(replace(address(), routers=routers),))


def after_drain() -> BalancerState:
    state = with_routers(
        node1={"state": "master", "holds_address": True, "priority": 201, "base_priority": 201},
        node2={"state": "backup", "holds_address": False},
    )
    raised = with_raised_priority(KEEPALIVED % 190, "VI_51", 201, "node2")
    return replace(state, keepalived_configs={**state.keepalived_configs, "node1": raised})


def priority_in(config: bytes) -> int:
    return vrrp.parse_instances(config)[0].routers[0].base_priority


def test_holder_hands_over_and_becomes_a_standby() -> None:
    steps = lifecycle_steps(with_routers(), "node2", LifecycleEvent.DRAIN).steps
    assert [(step.node, step.title) for step in steps] == [
        ("node2", "Move 10.20.0.100 away from node2"),
        ("node1", "Raise the priority of node1 in keepalived"),
        ("node2", "Make node2 a standby for 10.20.0.100"),
    ]
    assert priority_in(steps[1].command.stdin) == 201
    assert steps[1].undo_command.stdin == KEEPALIVED % 190


def test_weights_of_track_scripts_count() -> None:
    state = with_routers(node1={"priority": 192}, node2={"priority": 220})
    assert priority_in(hand_over_steps(state, "node2").steps[1].command.stdin) == 219


def test_standby_and_holder_with_nopreempt_need_no_priority() -> None:
    assert not hand_over_steps(with_routers(), "node1").steps
    steps = hand_over_steps(with_routers(node2={"nopreempt": True}), "node2").steps
    assert [step.node for step in steps] == ["node2", "node2"]


@pytest.mark.parametrize(
    ("state", "node", "reason"),
    [
        (with_routers(node1={"state": "fault"}), "node2", "No other node is ready"),
        (with_routers(node2={"priority": 255, "base_priority": 255}), "node2", "No node can get a higher priority"),
        (replace(with_routers(), hosts=busy().hosts[1:]), "node2", "No other node is ready"),
        (after_drain(), "node1", "node2 is next in line"),
    ],
)
def test_virtual_ip_stays_if_it_cannot_be_moved(state: BalancerState, node: str, reason: str) -> None:
    result = lifecycle_steps(state, node, LifecycleEvent.DRAIN)
    assert not result.steps
    assert [item.severity for item in result.consequences] == [Severity.WARN, Severity.WARN]
    assert reason in result.consequences[0].text


@pytest.mark.parametrize(("drained", "is_moved"), [("node1", False), ("node3", True)])
def test_drained_node_that_never_held_the_virtual_ip_does_not_get_it(drained: str, is_moved: bool) -> None:
    result = merge_lifecycle_steps([(BALANCER, with_routers())], "node2", LifecycleEvent.DRAIN, {drained})
    assert bool(result.steps) is is_moved
    assert ("node1 is next in line" in result.consequences[0].text) is not is_moved


def test_undrain_restores_only_the_priorities_raised_for_its_node() -> None:
    (step,) = hand_back_steps(after_drain(), "node2")
    assert (step.node, step.command.stdin) == ("node1", KEEPALIVED % 190)
    assert not list(hand_back_steps(after_drain(), "node3"))


@pytest.mark.parametrize(
    "config",
    [
        KEEPALIVED % 190,
        (KEEPALIVED % 190).replace(b"\n", b"\r\n"),
        (KEEPALIVED % 190).replace(b"    priority 190", b"\tpriority 190 ! f\xfcr den Notfall"),
    ],
)
def test_restored_file_is_identical(config: bytes) -> None:
    raised = with_raised_priority(config, "VI_51", 201, "node2")
    assert priority_in(raised) == 201
    assert with_restored_priorities(raised, "node2") == config


def test_priority_that_was_changed_during_the_drain_is_kept() -> None:
    changed = vrrp.with_priority(after_drain().keepalived_configs["node1"], "VI_51", 150)
    assert with_restored_priorities(changed, "node2") == KEEPALIVED % 150
