"""With a standby node, each fault reaches the webhook once, also while the central node is powered off."""

import pytest

from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE, RULES_FILE
from tests.lab.cluster import Lab
from tests.lab.notification_servers import notified_services, start_mock_chat_services
from tests.lab.procs import wait_until
from tests.lab.split_brains import GLUSTER, SplitBrainVolume
from tests.lab.test_monitoring_delivery import AMTOOL, nas, printed

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "os": "debian13"}  # The host's system need not have nftables
CENTRAL = 3
STANDBY = 2
KEEPALIVED = """vrrp_instance held {
  virtual_ipaddress { 10.77.0.11/24 }
}
vrrp_instance lost {
  virtual_ipaddress { 10.77.0.100/24 }
}
"""


def count_messages(lab: Lab, text: str) -> int:
    return len(notified_services(lab, 1, text))


def wait_for_message(lab: Lab, text: str) -> None:
    has_arrived = wait_until(lambda: count_messages(lab, text) > 0, 240, pause=2.0)
    assert has_arrived, lab.sh(1, "cat /run/messages /var/lib/prometheus/node-exporter/nas*", check=False).stdout


def read_by_role(lab: Lab, file: str, n: int, *, peer: int) -> str:
    text = lab.exec(n, "cat", file).stdout
    return text.replace(f'node="node{n}"', "node=self").replace(f'node="node{peer}"', "node=peer")


def test_standby_gets_secrets_rules_and_silences(cluster: Lab) -> None:
    base_url = start_mock_chat_services(cluster, 1)
    SplitBrainVolume(cluster, "torn", 1).split("echo one > file", "echo two > file")
    cluster.sh(1, f"{GLUSTER} create single node1:/bricks/d1/single force && {GLUSTER} start single")
    cluster.exec(1, "tee", "/etc/keepalived/keepalived.conf", text=KEEPALIVED)
    nas(cluster, "monitoring", "setup", "node3", "--yes")
    nas(cluster, "monitoring", "receiver", "set", "--hook", f"{base_url}/hook/s3cr3t", "--yes")
    assert "s3cr3t" not in printed(cluster, "monitoring", "setup", "--standby", "node2", "--yes")
    # A restarted Prometheus lists its targets only after a few seconds.
    assert wait_until(
        lambda: "already set up" in printed(cluster, "monitoring", "setup", "--dry-run", status=None), 60, pause=2.0
    )
    for rule in ("brick-down", "split-brain", "virtual-ip-down", "etcd-no-quorum"):
        nas(cluster, "monitoring", "rule", "set", rule, "--for", "0s", "--yes")
    host_load = ("cpu", "memory", "disk-full", "disk-waits")
    nas(cluster, "monitoring", "silence", "create", *host_load, "--for", "1h", "--reason", "shared host", "--yes")
    assert wait_until(lambda: "shared host" in cluster.exec(STANDBY, *AMTOOL, "silence").stdout, 90, pause=1.0)
    for file in (RULES_FILE, ALERTMANAGER_CONFIG_FILE):
        assert read_by_role(cluster, file, STANDBY, peer=CENTRAL) == read_by_role(cluster, file, CENTRAL, peer=STANDBY)
    for port in (9093, 9094):
        connect = ("timeout", "3", "bash", "-c", f": < /dev/tcp/{cluster.address(STANDBY)}/{port}")
        cluster.exec(CENTRAL, *connect[2:])
        assert cluster.exec(1, *connect, check=False).returncode


def test_split_brain_lost_quorum_and_unheld_virtual_ip_notify(cluster: Lab) -> None:
    rule = ("--query", 'node_time_seconds{node="node2"}', "--above", "1", "--for", "0s")
    nas(cluster, "monitoring", "rule", "create", "on-both", *rule, "--yes")
    assert wait_until(
        lambda: "node3" in printed(cluster, "monitoring", "query", "etcd_server_has_leader"), 90, pause=2.0
    )
    assert not count_messages(cluster, "etcd-no-quorum")
    try:
        for node in (1, 2):
            cluster.exec(node, "systemctl", "stop", "etcd")
        wait_for_message(cluster, "firing etcd-no-quorum Cluster: ")
    finally:
        for node in (1, 2):
            cluster.exec(node, "systemctl", "start", "etcd")
    cluster.wait_healthy()
    wait_for_message(cluster, "firing on-both")
    wait_for_message(cluster, "firing split-brain torn: ")
    wait_for_message(cluster, "firing virtual-ip-down 10.77.0.100 address=10.77.0.100 vrrp_instance=lost: ")
    assert not count_messages(cluster, "virtual-ip-down 10.77.0.11")


def test_brick_failure_notifies_once_while_central_node_is_off(cluster: Lab) -> None:
    cluster.poweroff(CENTRAL)
    try:
        cluster.sh(1, "kill -9 $(cat /run/gluster/vols/single/*.pid)")
        change = ("receiver", "set", "--sender", "nas@example.org", "--yes")
        assert "node3 does not receive this change yet" in printed(cluster, "monitoring", *change)
        wait_for_message(cluster, "firing brick-down node1:/bricks/d1/single")
    finally:
        cluster.poweron(CENTRAL)
    outdated = "node3 has outdated receivers"
    assert wait_until(lambda: outdated in printed(cluster, "monitoring", "node", "list"), 90, pause=2.0)
    # Prometheus lists its targets some seconds after it starts, which would outdate a plan made before.
    preview = ("monitoring", "setup", "--dry-run")
    assert wait_until(lambda: "Set the federation targets" not in printed(cluster, *preview), 90, pause=2.0)
    nas(cluster, "monitoring", "setup", "--yes")
    assert outdated not in printed(cluster, "monitoring", "node", "list")
    assert wait_until(lambda: "brick-down" in cluster.exec(CENTRAL, *AMTOOL, "alert").stdout, 120, pause=2.0)
    nas(cluster, "monitoring", "test", "--yes")  # Waits for both nodes, so it arrives after any duplicate
    assert count_messages(cluster, "firing brick-down node1:/bricks/d1/single") == 1
    assert count_messages(cluster, "firing on-both") == 1


def test_removing_the_standby_leaves_nothing(cluster: Lab) -> None:
    nas(cluster, "monitoring", "setup", "--no-standby", "--yes")
    search = "grep -rl --exclude-dir=spare-secrets s3cr3t /etc/prometheus"
    assert cluster.sh(STANDBY, search, check=False).stdout == ""
    for node in (CENTRAL, STANDBY):
        names = cluster.sh(node, "nft list tables; ls /etc /etc/systemd/system").stdout.splitlines()
        log_filter = ["prometheus-alertmanager.service.d"] if node == CENTRAL else []
        assert [name for name in names if "alertmanager" in name] == log_filter
        assert ":9094" not in cluster.exec(node, "ss", "-ltun").stdout
