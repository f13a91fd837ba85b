"""Drains that HAProxy forgets in a reload, or hides behind the result of a health check."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "gluster": False, "balancers": 1}


def node3_gets_clients(lab: Lab) -> bool:
    return "node3" in lab.sh(2, "curl -s 'http://node1/[1-9]'", check=False).stdout


def test_drain_is_renewed_after_a_reload(cluster: Lab) -> None:
    run_app(cluster, "node", "drain", "node3", "--yes")
    for words in (("drain", "node3"), ("maintain", "node3", "--reboot")):
        cluster.sh(1, "systemctl reload haproxy")
        assert wait_until(lambda: node3_gets_clients(cluster), 30)
        run_app(cluster, "node", *words, "--yes")
        assert not node3_gets_clients(cluster)
    run_app(cluster, "node", "undrain", "node3", "--yes")


def test_server_in_nolb_is_drained_and_undrained(cluster: Lab) -> None:
    cluster.sh(1, "echo '    http-check disable-on-404' >> /etc/haproxy/haproxy.cfg && systemctl restart haproxy")
    cluster.sh(3, "printf 404 > /run/nas-health")
    assert wait_until(lambda: "nolb" in run_app(cluster, "balancer", "show", "web"), 60)
    run_app(cluster, "node", "drain", "node3", "--yes")
    run_app(cluster, "node", "undrain", "node3", "--yes")
    cluster.sh(3, "rm /run/nas-health")
    assert wait_until(lambda: node3_gets_clients(cluster), 30)
