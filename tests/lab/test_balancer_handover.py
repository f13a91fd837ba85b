"""A drained or rebooted node hands its virtual IP over and takes it back, and HTTP clients lose no request."""

from collections.abc import Iterator

import pytest

from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.commands import SAVED_STATES_FILE
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip
from tests.lab.balancer_helpers import ClientResults, client_traffic, run_plan
from tests.lab.cluster import Lab
from tests.lab.power import wait_until_off
from tests.lab.procs import wait_until
from tests.lab.rolling_maintenance import boot_id, maintain, start_maintenance
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "balancers": 2, "disks": 0, "gluster": False}
ADDRESS = "10.77.0.100"
CONFIG = "/etc/keepalived/keepalived.conf"


def holders(lab: Lab) -> list[int]:
    return [n for n in (1, 2) if lab.exec(n, "ip", "-o", "addr", "show", "to", ADDRESS).stdout]


def configs(lab: Lab) -> list[str]:
    return [lab.exec(n, "cat", CONFIG).stdout for n in (1, 2)]


def assert_no_loss(clients: ClientResults) -> None:
    print(clients)
    assert clients.lost == []
    assert not [answer for answer in clients.answers if answer.isdecimal()], "HTTP errors"
    assert sum(clients.answers.values()) >= 1000


@pytest.fixture(autouse=True)
def virtual_ip(cluster: Lab, session: Session) -> Iterator[None]:
    """Give node1 the virtual IP, and check that the test leaves everything as it was."""
    if not holders(cluster):
        run_plan(session, plan_set_vip, VirtualIpSpec("web", f"{ADDRESS}/24", 51, ("node1", "node2")))
    before = configs(cluster)
    yield
    assert wait_until(lambda: holders(cluster) == [1], 15)
    assert configs(cluster) == before
    for n in (1, 2):
        assert "nascluster" not in cluster.sh(n, "iptables-save; systemctl list-timers --all").stdout


def test_drain_moves_the_virtual_ip_and_undrain_returns_it(cluster: Lab) -> None:
    with client_traffic(cluster, ADDRESS) as clients:
        run_app(cluster, "node", "drain", "node1", "--yes")
        assert holders(cluster) == [2]
        cluster.exec(1, "systemctl", "restart", "keepalived")
        assert not wait_until(lambda: 1 in holders(cluster), 6), "a drained node does not take it back"
        run_app(cluster, "node", "undrain", "node1", "--yes")
    assert_no_loss(clients)


def test_drained_node_remains_a_standby(cluster: Lab) -> None:
    run_app(cluster, "node", "drain", "node1", "--yes")
    cluster.exec(2, "systemctl", "stop", "haproxy")
    assert wait_until(lambda: holders(cluster) == [1], 20)
    cluster.exec(2, "systemctl", "start", "haproxy")
    assert wait_until(lambda: holders(cluster) == [2], 20)
    run_app(cluster, "node", "undrain", "node1", "--yes")


def test_drained_standby_does_not_get_the_virtual_ip(cluster: Lab) -> None:
    run_app(cluster, "node", "drain", "node2", "--yes")
    assert "away from node1" not in run_app(cluster, "node", "maintain", "node1", "--reboot", "--dry-run")
    assert "node2 is next in line" in run_app(cluster, "node", "drain", "node1", "--dry-run")
    run_app(cluster, "node", "drain", "node1", "--yes")
    assert holders(cluster) == [1]
    for node in ("node1", "node2"):
        run_app(cluster, "node", "undrain", node, "--yes")


def test_reboot_keeps_a_server_in_maintenance(cluster: Lab) -> None:
    run_app(cluster, "balancer", "maint", "web", "node3", "--yes")
    with client_traffic(cluster, ADDRESS) as clients:
        maintain(cluster, "node1", "--reboot")
    run_app(cluster, "balancer", "ready", "web", "node3", "--yes")
    assert set(clients.answers) == {"node1", "node2"}


@pytest.mark.parametrize("words", [(), ("--end",)], ids=["resumed", "ended"])
def test_interrupted_reboot_keeps_a_server_in_maintenance(cluster: Lab, words: tuple[str, ...]) -> None:
    run_app(cluster, "balancer", "maint", "web", "node3", "--yes")
    before = boot_id(cluster, 1)
    with start_maintenance(cluster, "node1", "--reboot") as program:
        assert wait_until(lambda: boot_id(cluster, 1) != before or program.poll() is not None, 300)
        program.kill()
    assert wait_until(lambda: boot_id(cluster, 1) not in ("", before), 120)
    cluster.wait_healthy()
    cluster.exec(1, "test", "-s", SAVED_STATES_FILE)

    maintain(cluster, *words)
    assert wait_until(lambda: holders(cluster) == [1], 15)
    answers = {cluster.hub("curl", "-sS", "--noproxy", "*", f"http://{ADDRESS}/").stdout.strip() for _ in range(9)}
    run_app(cluster, "balancer", "ready", "web", "node3", "--yes")
    assert answers == {"node1", "node2"}
    cluster.exec(1, "test", "!", "-e", SAVED_STATES_FILE)


def test_shutdown_of_the_holder_loses_no_request(cluster: Lab) -> None:
    with client_traffic(cluster, ADDRESS) as clients:
        run_app(cluster, "node", "shutdown", "node1", "--yes")
        wait_until_off(cluster, 1)
        assert wait_until(lambda: ADDRESS in cluster.exec(2, "hostname", "-I").stdout, 15)
    cluster.poweron(1)
    assert_no_loss(clients)


def test_rolling_reboot_loses_no_request(cluster: Lab) -> None:
    before = {n: boot_id(cluster, n) for n in (1, 2, 3)}
    with client_traffic(cluster, ADDRESS) as clients:
        maintain(cluster, "all", "--reboot")
    assert all(boot_id(cluster, n) != old for n, old in before.items())
    assert_no_loss(clients)
