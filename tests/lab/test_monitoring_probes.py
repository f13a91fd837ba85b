"""With the application closed, Prometheus runs the probes and notifies when clients are not served."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.notification_servers import notified_services, start_mock_chat_services
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES
from tests.lab.test_monitoring_delivery import nas, printed

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}
FIRING = "firing probe-failed"


def test_blocked_smb_port_reaches_the_webhook(cluster: Lab) -> None:
    def query(expression: str) -> str:
        return printed(cluster, "monitoring", "query", expression)

    address = FLOATING_ADDRESSES[0].partition("/")[0]
    base_url = start_mock_chat_services(cluster, 1)
    nas(cluster, "monitoring", "setup", "node3", "--yes")
    nas(cluster, "monitoring", "receiver", "set", "--hook", f"{base_url}/hook/s3cr3t", "--yes")
    nas(cluster, "monitoring", "rule", "set", "probe-failed", "--for", "0s", "--yes")
    assert wait_until(lambda: address in query("nascluster_probe_success == 1"), 120, pause=2.0)
    assert "node" not in query("nascluster_probe_success == 0")
    assert not notified_services(cluster, 1, FIRING)
    for n in cluster.spec.numbers:
        cluster.exec(n, "iptables", "-A", "INPUT", "-d", address, "-p", "tcp", "--dport", "445", "-j", "REJECT")
    assert wait_until(lambda: notified_services(cluster, 1, f"{FIRING} SMB at {address}"), 300, pause=2.0), cluster.sh(
        1, "cat /run/messages", check=False
    ).stdout
