"""The quick poll of a HAProxy node is used while nothing changes, and hides no change."""

import pytest

from nasclustergui.core.command import Result
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.parse import HaproxyReading, parse_reading
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip
from tests.lab.balancer_helpers import run_plan
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "balancers": 2, "disks": 0, "etcd": False, "peer": False}
STATE_FOLDER = "/var/lib/nascluster/haproxy"


def poll(cluster: Lab, previous: HaproxyReading | None = None) -> HaproxyReading:
    command = commands.read(previous.version_marker, baseline=previous.baseline) if previous else commands.read()
    return parse_reading("node1", Result(0, cluster.exec(1, *command.argv).stdout), previous)


def wait_for_quick_poll(cluster: Lab) -> HaproxyReading:
    readings = [poll(cluster)]

    def is_quick() -> bool:
        readings.append(poll(cluster, readings[-1]))
        return "unchanged" in readings[-1].parts

    assert wait_until(is_quick, 30, pause=0.5)
    return readings[-1]


def assert_causes_full_reading(cluster: Lab, change: str, undo: str) -> None:
    before = wait_for_quick_poll(cluster)
    cluster.exec(1, "sh", "-c", change)
    try:
        assert "unchanged" not in poll(cluster, before).parts, change
    finally:
        cluster.exec(1, "sh", "-c", undo)


def test_quick_poll_has_new_statistics_and_the_known_configuration(cluster: Lab) -> None:
    before = wait_for_quick_poll(cluster)
    cluster.exec(1, *commands.send_to_socket("set server web/node2 weight 7").argv)
    after = poll(cluster, before)
    assert after.stats["web", "node2"].weight == 7
    assert after.host.raw_config.decode() == cluster.exec(1, "cat", "/etc/haproxy/haproxy.cfg").stdout


@pytest.mark.parametrize(
    ("change", "undo"),
    [
        ("echo '# edited' >>/etc/haproxy/haproxy.cfg", "true"),
        ("systemctl restart haproxy", "true"),
        ("systemctl stop haproxy", "systemctl start haproxy"),
        ("systemctl kill --signal=STOP haproxy", "systemctl kill --signal=CONT haproxy"),
        (f"mkdir -p {STATE_FOLDER}; touch {STATE_FOLDER}/reverted", f"rm {STATE_FOLDER}/reverted"),
    ],
    ids=["edited", "restarted", "stopped", "hung", "rolled back"],
)
def test_change_of_haproxy_is_seen_by_the_next_poll(cluster: Lab, change: str, undo: str) -> None:
    assert_causes_full_reading(cluster, change, undo)


@pytest.mark.long
def test_change_of_keepalived_is_seen_by_the_next_poll(cluster: Lab, session: Session) -> None:
    before = wait_for_quick_poll(cluster)
    run_plan(session, plan_set_vip, VirtualIpSpec("web", "10.77.0.100/24", 51, ("node1", "node2")))
    assert b"10.77.0.100" in poll(cluster, before).parts["vrrp"]
    before = wait_for_quick_poll(cluster)
    cluster.exec(1, "ip", "address", "add", "10.77.0.101/32", "dev", "lo")
    assert b"10.77.0.101" in poll(cluster, before).parts["links"]
    assert_causes_full_reading(cluster, "echo '# edited' >>/etc/keepalived/keepalived.conf", "true")
    assert_causes_full_reading(cluster, "systemctl kill --signal=KILL keepalived; sleep 1", "true")
