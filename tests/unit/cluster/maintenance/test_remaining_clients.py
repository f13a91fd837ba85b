"""Requests in progress and sticky sessions, which a drain does not move."""

import pytest

from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_maintenance
from nasclustergui.subsystems.balancer.remaining_clients import sticky_session_effects, wait_for_sessions_steps
from tests.support.balancer_scenes import server
from tests.support.impact_states import cluster
from tests.unit.cluster.maintenance.test_load_balancers import CHECKED, IN_MAINTENANCE, with_servers


def test_work_without_a_reboot_also_waits_after_the_drain() -> None:
    facts = MaintenanceFacts(cluster(balancer=with_servers(CHECKED, server(3, 8080))), {"node2": "boot"})
    titles = [step.title for step in plan_maintenance(facts, ["node2"], MaintenanceWork(upgrade=True)).steps]
    wait = titles.index("Wait up to 60 s for the requests that node2 is serving")
    assert titles.index("Stop sending new clients to node2") < wait < titles.index("Upgrade the packages on node2")


def test_smb_sessions_are_not_waited_for() -> None:
    assert not wait_for_sessions_steps(with_servers(server(2, 445)), "node2")


@pytest.mark.parametrize(
    ("lines", "is_reported"),
    [
        (b"", False),
        (b"cookie S insert", True),
        (b"stick on src", True),
        (b"cookie S insert\n option redispatch", False),
        (b"cookie S insert\n option redispatch 0", True),
        (b"cookie S insert\n option redispatch\n no option redispatch", True),
    ],
)
def test_sticky_sessions_need_redispatch(lines: bytes, is_reported: bool) -> None:
    state = with_servers(CHECKED, IN_MAINTENANCE, options=b"\n " + lines)
    assert any(sticky_session_effects(state, {"node2"})) is is_reported
    assert not any(sticky_session_effects(state, {"node3"}))
