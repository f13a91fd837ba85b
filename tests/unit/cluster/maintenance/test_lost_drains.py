"""Drains that HAProxy or CTDB has forgotten, or that a server's status hides."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.lost_drains import lost_drain_problems
from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceRecord, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_maintenance, plan_resume_maintenance
from nasclustergui.core.clock import wall_time
from nasclustergui.keyvalue.nodes.drain import DrainKeyState
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.balancer.checks import ServerStatesAre
from nasclustergui.subsystems.balancer.lifecycle import lifecycle_steps
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.share.lifecycle import drain_renewal_steps
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from tests.support.balancer_scenes import server
from tests.support.impact_states import cluster
from tests.support.node_removal_states import ETCD
from tests.support.shares import OFFICE, with_flag
from tests.unit.cluster.maintenance.test_load_balancers import CHECKED, with_servers

REBOOT = MaintenanceWork(reboot=True)
FACTS = MaintenanceFacts(
    cluster(balancer=with_servers(CHECKED, server(3, 8080))),
    {"node3": "boot"},
    records={},
    drains={"node3": DrainKeyState(DrainMarker("node3", "anna@desk", 1005.0), 7, "{}")},
)


@pytest.mark.parametrize(
    ("status", "age", "is_reported"),
    [
        (ServerStatus.UP, 600, True),
        (ServerStatus.UP, 1, False),
        (ServerStatus.DRAIN, 600, False),
        (ServerStatus.DOWN, 600, False),
    ],
)
def test_drained_node_with_new_clients_is_reported(status: ServerStatus, age: int, is_reported: bool) -> None:
    etcd = replace(ETCD, drains={"node3": DrainMarker("node3", "anna@desk", wall_time() - age)})
    state = cluster(etcd=etcd, balancer=with_servers(CHECKED, server(3, 8080, status)))
    assert any(lost_drain_problems(state)) is is_reported


def test_maintenance_renews_an_earlier_drain_and_keeps_it() -> None:
    titles = [step.title for step in plan_maintenance(FACTS, ["node3"], REBOOT).steps]
    assert titles.index("Stop sending new clients to node3") < titles.index("Reboot node3")
    assert "Send clients to node3 again" not in titles


def test_resumed_maintenance_ends_the_drain_that_it_renews() -> None:
    facts = replace(FACTS, records={"node3": MaintenanceRecord(REBOOT, 1000.0, "boot")})
    titles = [step.title for step in plan_resume_maintenance(facts).steps]
    assert titles.index("Reboot node3") < titles.index("Send clients to node3 again")


def test_restarted_ctdb_is_disabled_again() -> None:
    assert drain_renewal_steps(OFFICE, "node3").steps
    assert not drain_renewal_steps(with_flag(CtdbFlag.DISABLED, "node3"), "node3").steps


@pytest.mark.parametrize("status", [ServerStatus.NOLB, ServerStatus.DOWN])
def test_hidden_drain_is_accepted_and_ended(status: ServerStatus) -> None:
    state = with_servers(CHECKED, server(3, 8080, status))
    assert ServerStatesAre(("node1",), ("web-ui/node3=drain",)).compare(state) == ""
    assert lifecycle_steps(state, "node3", LifecycleEvent.UNDRAIN).steps
