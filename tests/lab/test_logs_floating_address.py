"""Log collection is verified, and a virtual IP that moves between nodes does not count as drift."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.test_monitoring_delivery import nas, printed

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 0, "peer": False, "etcd": False}
VIRTUAL_IPS = ("10.77.0.100/24", "10.77.0.101/32", "10.78.0.100/24")


def move(lab: Lab, verb: str, node: int) -> None:
    interface = lab.sh(node, "ip -o route get 10.77.0.1").stdout.split()[2]
    for address in VIRTUAL_IPS:
        lab.exec(node, "ip", "addr", verb, address, "dev", interface)


def test_unreachable_collector_address_fails_verification(cluster: Lab) -> None:
    output = printed(cluster, "logs", "collect", "node1", "--address", "10.77.0.13", "--yes", status=9)
    assert "can reach port 2514 of 10.77.0.13" in output


def test_moving_virtual_ip_is_not_drift(cluster: Lab) -> None:
    move(cluster, "add", 2)
    nas(cluster, "logs", "collect", "node1", "--yes")
    assert "10.77.0.10" not in cluster.sh(1, "cat /etc/nascluster/logs.conf").stdout
    cluster.exec(2, "logger", "needle (1)")
    found = printed(cluster, "logs", "search", "--text", "NEEDLE (1", "--since", "1h")
    assert "needle (1)" in found
    assert "the log collector on node1" in found
    move(cluster, "del", 2)
    move(cluster, "add", 3)
    assert "Log collection" not in printed(cluster, "drift", status=None)
    assert "already" in printed(cluster, "logs", "collect", "node1", "--yes", status=None)
    cluster.sh(3, "systemctl stop nascluster-logs")
    assert "Log collection" in printed(cluster, "drift", status=None)
    nas(cluster, "logs", "stop-collecting", "--yes", "--confirm", cluster.name)
