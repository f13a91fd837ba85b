"""A virtual IP on two real keepalived nodes, as a client sees it: create, move, test failover, lose a node, delete."""

import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import pytest

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.health import nodes_holding_vip
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_failover import plan_failover_test
from nasclustergui.subsystems.balancer.vrrp_plans import plan_delete_vip, plan_move_vip, plan_set_vip
from tests.lab.balancer_helpers import read_state, run_plan
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
LAB = {"nodes": 2, "balancers": 2, "disks": 0, "etcd": False}
VIP_SPEC = VirtualIpSpec("web", "10.77.0.100/24", 51, ("node1", "node2"))


class Client:
    """Connects to HAProxy about 50 times per second and records the longest outage."""

    def __init__(self, address: str) -> None:
        self.longest = 0.0
        self._address = address
        self._ended = threading.Event()

    @contextmanager
    def connecting(self) -> Iterator[Client]:
        thread = threading.Thread(target=self._connect, daemon=True)
        thread.start()
        try:
            yield self
        finally:
            self._ended.set()
            thread.join(5)

    def _connect(self) -> None:
        last = time.monotonic()
        while not self._ended.wait(0.02):
            with suppress(OSError), socket.create_connection((self._address, 80), timeout=0.2):
                last = time.monotonic()
            self.longest = max(self.longest, time.monotonic() - last)


def vip_holders(state: BalancerState) -> tuple[str, ...]:
    return nodes_holding_vip(state.virtual_ips[0])


def test_client_keeps_reaching_vip(cluster: Lab, session: Session) -> None:
    made = run_plan(session, plan_set_vip, VIP_SPEC)
    assert [(router.node, router.state, router.priority) for router in made.virtual_ips[0].routers] == [
        ("node1", "master", 200),
        ("node2", "backup", 190),
    ]
    with Client("10.77.0.100").connecting() as client:
        assert vip_holders(run_plan(session, plan_move_vip, "web", "node2")) == ("node2",)
    assert client.longest < 3.0
    with Client("10.77.0.100").connecting() as client:
        time.sleep(0.5)
        cluster.poweroff(2)
        time.sleep(3.5)
    assert 0.2 < client.longest < 3.0
    assert vip_holders(read_state(session)) == ("node1",)
    cluster.poweron(2)


def wait_until_settled(session: Session) -> BalancerState:
    """Wait until node2 holds the virtual IP again and node1 is a standby."""
    assert wait_until(
        lambda: (
            vip_holders(read_state(session)) == ("node2",) and bool(read_state(session).virtual_ips[0].standby_nodes)
        ),
        30,
        0.2,
    )
    return read_state(session)


def test_failover_test_measures_outage(session: Session) -> None:
    before = wait_until_settled(session)
    job = Job("drill")
    session.executor.run(plan_failover_test(before, "web", session.profile.name), job)
    # shorter than the simulated failure, so the other node took over
    assert 1.0 < float(str(job.result_data["seconds"])) < 4.0
    assert job.result_data["failed"]
    after = read_state(session)
    assert (after.virtual_ips, after.keepalived_configs, after.interface_addresses) == (
        before.virtual_ips,
        before.keepalived_configs,
        before.interface_addresses,
    )


def test_failover_test_ends_even_if_application_is_killed(cluster: Lab, session: Session) -> None:
    before = wait_until_settled(session)
    words = ("--cluster", str(cluster.profile_path), "balancer", "vip", "test-failover", "web", "--yes")
    with subprocess.Popen((sys.executable, "-m", "nasclustergui", *words)) as program:
        moved = wait_until(lambda: vip_holders(read_state(session)) == ("node1",), 30, pause=0.2)
        program.kill()
    assert moved
    assert wait_until(lambda: read_state(session).virtual_ips == before.virtual_ips, 20, pause=0.2)
    assert "nascluster-drill" not in cluster.exec(2, "systemctl", "list-units", "--all").stdout


def test_failed_change_is_rolled_back(cluster: Lab, session: Session) -> None:
    """Nodes that do not receive each other's advertisements would both claim the address."""
    before = read_state(session)
    neighbour = ("dev", "eth0", "lladdr", "02:00:00:00:00:01", "nud", "permanent")  # packets to this neighbour are lost
    cluster.exec(1, "ip", "neigh", "replace", cluster.address(2), *neighbour)
    with pytest.raises(NasError, match="IP protocol 112"):
        run_plan(session, plan_set_vip, VirtualIpSpec("other", "10.77.0.101/24", 52, ("node1", "node2")))
    cluster.exec(1, "ip", "neigh", "del", cluster.address(2), "dev", "eth0")
    assert read_state(session).keepalived_configs == before.keepalived_configs


def test_deleted_vip_leaves_nothing_behind(cluster: Lab, session: Session) -> None:
    gone = run_plan(session, plan_delete_vip, "web")
    assert gone.virtual_ips == ()
    assert set(gone.keepalived_configs.values()) == {b""}
    assert "10.77.0.100" not in cluster.exec(1, "ip", "addr").stdout + cluster.exec(2, "ip", "addr").stdout
