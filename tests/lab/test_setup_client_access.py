"""The setup restricts GlusterFS to the nodes and client networks, and a node that joins later keeps it so."""

from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.test_setup_services import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1}
CLIENT = 4
INSIDE = "10.77.5.9"
NETWORK = "10.77.4.0/23"


def can_write(lab: Lab) -> bool:
    """Mount from node 2. Nodes 2 and 3 have no firewall and form a quorum, so only auth.allow protects the files."""
    mount = f"mkdir -p /mnt/test && timeout 60 mount -t glusterfs {lab.address(2)}:/data /mnt/test"
    result = lab.sh(CLIENT, f"{mount} && mountpoint /mnt/test && date > /mnt/test/file", check=False, timeout=120)
    lab.sh(CLIENT, "umount -l /mnt/test", check=False)
    return result.returncode == 0


def reaches_firewalled_node(lab: Lab) -> bool:
    connect = f"exec 3<>/dev/tcp/{lab.address(1)}/24007"
    return lab.exec(CLIENT, "timeout", "5", "bash", "-c", connect, check=False).returncode == 0


def send_from(lab: Lab, address: str) -> None:
    for n in (1, 2, 3):
        lab.sh(n, f"ip route replace {NETWORK} dev eth0")
        lab.sh(CLIENT, f"ip route replace {lab.address(n)} dev eth0 src {address}")


def test_only_nodes_and_client_networks_can_mount(cluster: Lab, tmp_path: Path) -> None:
    for n, packages in ((1, "nftables"), (CLIENT, "nftables glusterfs-server etcd-client")):
        cluster.sh(n, f"apt-get update && apt-get install -y {packages}", timeout=600)
        cluster.exec(n, "tee", "/etc/nftables.conf", text=ONLY_SSH)
        cluster.sh(n, "systemctl enable --now nftables")
    workstation = Workstation(cluster, tmp_path)

    def run(*words: str) -> None:
        result = workstation.run(*words)
        assert result.returncode == 0, result.stdout + result.stderr

    workstation.describe(MANAGERS, storage={"client_networks": [NETWORK]}, services={"volume": "data"})
    workstation.setup("--yes")
    assert not reaches_firewalled_node(cluster)
    assert not can_write(cluster)
    assert "AUTH_FAILED" in cluster.sh(CLIENT, "cat /var/log/glusterfs/mnt-test.log").stdout

    cluster.sh(CLIENT, f"ip address add {INSIDE}/32 dev eth0")
    send_from(cluster, INSIDE)
    assert reaches_firewalled_node(cluster)
    assert can_write(cluster)
    send_from(cluster, cluster.address(CLIENT))
    cluster.sh(CLIENT, f"ip address del {INSIDE}/32 dev eth0")
    workstation.wait_until_healthy()
    assert workstation.setup("--yes")["changed"] is False

    cluster.sh(CLIENT, "systemctl enable --now glusterd")
    run("node", "add", "node4", cluster.address(CLIENT), "--fingerprint", cluster.host_key_fingerprint(CLIENT))
    run("node", "join", "node4", "--yes")
    assert reaches_firewalled_node(cluster)
    assert can_write(cluster)
    rules = cluster.sh(CLIENT, "nft list ruleset").stdout
    assert f"24007/tcp {NETWORK}" in rules
    assert "24007/tcp any" not in rules
