"""The failover test: its preconditions, the command on the node, and the reported result."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput, NasError, PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.remote.outage import Outage
from nasclustergui.subsystems.balancer import checks, driver
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.vrrp_failover import plan_failover_test
from tests.recorded.balancer_troubles import TROUBLES
from tests.support.balancer_scenes import KEEPALIVED, PROFILE, address, busy, smb

LINKS = {"eth0": ("10.20.0.12/24", "10.20.0.100/24"), "eth1": ("10.30.0.100/24",)}
SLOW = KEEPALIVED.replace(b"priority %d", b"priority 100\n    advert_int 2.5\n    nopreempt")


def sample_state(**more: object) -> BalancerState:
    """Return a state in which node2 holds the virtual IP."""
    state = busy()
    return replace(state, interface_addresses={**state.interface_addresses, "node2": LINKS}, **more)  # type: ignore[arg-type]


def test_simulated_failure_removes_all_vips_of_node() -> None:
    (step,) = plan_failover_test(sample_state(), "VI_51", "lab").steps
    assert (step.node, step.command.argv[-2:]) == ("node2", ("10", "10.20.0.100/24 dev eth0"))
    assert {key: step.driver_args[key] for key in ("address", "port", "path")} == {
        "address": "10.20.0.100",
        "port": "8080",
        "path": "/",
    }
    second = VirtualIp("two", ("10.30.0.100/24",), 52, "eth1", address().routers)
    slow = {**busy().keepalived_configs, "node2": SLOW}
    plan = plan_failover_test(sample_state(virtual_ips=(address(), second), keepalived_configs=slow), "VI_51", "lab")
    assert "keeps the virtual IP" in plan.consequences[0].text
    (step,) = plan.steps
    assert step.command.argv[-3:] == ("14", "10.20.0.100/24 dev eth0", "10.30.0.100/24 dev eth1")


def test_tcp_balancer_is_probed_by_connecting() -> None:
    (step,) = plan_failover_test(sample_state(balancers=(smb(),)), "VI_51", "lab").steps
    assert (step.driver_args["port"], step.driver_args["path"]) == ("445", "")


def test_failover_test_is_refused_without_standby_or_probe_target() -> None:
    weak = VrrpRouter("node1", "backup", priority=90, base_priority=190)
    alone = VirtualIp("alone", ("10.30.0.100/24",), 52, "eth1", (weak, address().routers[1]))
    stopped = tuple(replace(host, running=host.node == "node2") for host in busy().hosts)
    for state, why in (
        (sample_state(virtual_ips=(address(), alone)), "No other node is ready to take over alone"),
        (sample_state(hosts=stopped), "No other node is ready to take over VI_51"),
        (TROUBLES["nobody has the address"], "but is held by 0"),
        (TROUBLES["two have the address"], "but is held by 2"),
        (sample_state(balancers=()), "No HAProxy node serves clients on VI_51"),
    ):
        with pytest.raises(InvalidInput, match=why):
            plan_failover_test(state, "VI_51", PROFILE.name)


def test_failover_test_does_not_start_if_vip_is_unreachable(monkeypatch: pytest.MonkeyPatch) -> None:
    (step,) = plan_failover_test(sample_state(), "VI_51", "lab").steps
    monkeypatch.setattr(checks, "is_serving", lambda *_door: False)
    with pytest.raises(PlanOutdated, match="no response from 10"):
        BalancerManager(Mock()).check_precondition(step, Job("check"))


def test_result_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    (step,) = plan_failover_test(sample_state(), "VI_51", "lab").steps
    monkeypatch.setattr(driver, "measure_outage", lambda *_door: Outage(1.62, 32, 220))
    job = Job("drill")
    driver.TASK_WAITERS[step.background_task](lambda _job: sample_state(), step, job)
    expected = "Longest outage: 1.6\u00a0s. 32 of 220 requests failed. 10.20.0.100 is now held by node2."
    assert job.result_text.endswith(expected)
    assert job.result_data == {"seconds": 1.62, "failed": 32, "tries": 220, "nodes": ("node2",)}
    with pytest.raises(NasError, match="is now held by nobody"):
        driver.TASK_WAITERS[step.background_task](lambda _job: sample_state(virtual_ips=()), step, job)
