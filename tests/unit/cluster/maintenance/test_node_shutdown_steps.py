"""What a node gives up before it reboots or powers off, and what the plans say about it."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import maintenance_order, plan_maintenance
from nasclustergui.cluster.power.model import ShutdownFacts
from nasclustergui.cluster.power.shutdown_plans import plan_node_shutdown
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.plan import Plan
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.recorded.pools import state, volume
from tests.recorded.power_states import RUNNING, power_facts
from tests.support.impact_states import cluster
from tests.support.shares import NODES, OFFICE, STANDALONE, with_ctdb

BOOTS = {f"node{n}": f"boot{n}" for n in range(1, 5)}
REBOOT = MaintenanceWork(reboot=True)
HAND_OVERS = [
    "Make node2 stop its bricks before its network when it shuts down",
    "Make node2 hand over its duties in CTDB when it shuts down",
]
PAUSE = "SMB shares pause briefly when a node leaves CTDB, and again when it returns"


def with_shares(shares: ShareState = OFFICE) -> ClusterState:
    base = cluster(gluster=state(volume()))
    profile = replace(base.profile, share=replace(base.profile.share, nodes=NODES))
    return replace(base, profile=profile, states_by_subsystem={**base.states_by_subsystem, SHARE.id: shares})


def maintenance(work: MaintenanceWork, *nodes: str) -> Plan:
    return plan_maintenance(MaintenanceFacts(with_shares(), BOOTS), nodes, work)


def shutdown(node: str) -> Plan:
    decision = RebootDecision((node,), RebootAnswer.GO, title="", reasons=())
    return plan_node_shutdown(ShutdownFacts(power_facts(RUNNING), with_shares()), decision)


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]


def test_hand_over_comes_directly_before_the_reboot_or_power_off() -> None:
    reboot = maintenance(replace(REBOOT, upgrade=True), "node2")
    for plan, last in ((reboot, "Reboot node2"), (shutdown("node2"), "Power off node2")):
        position = titles(plan).index(last)
        assert titles(plan)[position - 2 : position] == HAND_OVERS
        assert PAUSE in [consequence.title for consequence in plan.consequences]


def test_work_without_a_reboot_hands_nothing_over() -> None:
    plan = maintenance(MaintenanceWork(upgrade=True), "node2")
    assert set(titles(plan)).isdisjoint(HAND_OVERS)
    assert PAUSE not in [consequence.title for consequence in plan.consequences]


def test_node_without_bricks_or_ctdb_has_nothing_to_hand_over() -> None:
    assert not [title for title in titles(shutdown("node4")) if title.startswith("Make")]
    assert not SHARE.node_shutdown_steps(STANDALONE, "node1").steps


def test_rolling_reboot_names_the_pause_once() -> None:
    (pause,) = (item for item in maintenance(REBOOT, *NODES).consequences if item.title == PAUSE)
    assert "A copy in progress may fail." in pause.text


@pytest.mark.parametrize("leader", NODES)
def test_leader_of_ctdb_goes_last(leader: str) -> None:
    assert maintenance_order(MaintenanceFacts(with_shares(with_ctdb(leader=leader))), NODES)[-1] == leader
