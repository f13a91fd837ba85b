"""A setup with every option, behind firewalls and with a storage network, and then one more node."""

from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "storage_network": True}
VIRTUAL_IP = "10.77.0.200"
SETTINGS = {
    "time_servers": ["10.77.0.1"],
    "storage": {"network": "10.78.0.0/24"},
    "services": {"volume": "data", "virtual_ip": f"{VIRTUAL_IP}/24", "swarm": True, "prometheus": True, "logs": True},
}
ONLY_SSH = """flush ruleset
table inet filter {
    chain input {
        type filter hook input priority filter; policy drop;
        ct state established,related accept
        iif lo accept
        meta l4proto icmp accept
        tcp dport 22 accept
    }
}
"""
# Stands in for the web UI that the load balancers expect.
WEB_UI = r"""use IO::Socket::INET; $SIG{PIPE} = "IGNORE";
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 50);
while (my $client = $server->accept) { sysread $client, $_, 4096; print $client "HTTP/1.0 200 OK\r\n\r\nweb UI" }"""


def test_all_options_and_one_more_node(cluster: Lab, tmp_path: Path) -> None:
    for n in cluster.spec.numbers:
        cluster.exec(n, "tee", "/srv/web.pl", text=WEB_UI)
        cluster.exec(n, "systemd-run", "perl", "/srv/web.pl")
    for n in (1, 4):
        cluster.sh(n, "apt-get update && apt-get install -y nftables", timeout=300)
        cluster.exec(n, "tee", "/etc/nftables.conf", text=ONLY_SSH)
        cluster.sh(n, "systemctl enable --now nftables")
    workstation = Workstation(cluster, tmp_path)
    workstation.describe(MANAGERS, **SETTINGS)
    workstation.setup("--yes")
    assert "10.78.0.12:/bricks/sdb/data" in cluster.sh(1, "gluster volume info data").stdout

    for n in (1, 2, 3):
        cluster.sh(n, "sed -i '/server nas2 /d' /etc/haproxy/haproxy.cfg && systemctl reload haproxy")
    assert workstation.setup("--yes")["changed"] is False

    workstation.describe((*MANAGERS, "worker"), **SETTINGS)
    workstation.setup("--yes")
    workstation.wait_until_healthy()
    config = cluster.sh(3, "cat /etc/haproxy/haproxy.cfg").stdout
    assert config.count("server nas4 ") == 2
    assert "server nas2 " not in config
    request = rf"exec 3<>/dev/tcp/{VIRTUAL_IP}/80; printf 'GET /api/ HTTP/1.0\r\n\r\n' >&3; cat <&3"
    assert cluster.hub("bash", "-c", request).stdout.endswith("web UI")
    assert "10.78.0.14" in cluster.sh(2, "gluster pool list").stdout
    assert "nas4 Ready" in cluster.exec(1, "docker", "node", "ls", "--format", "{{.Hostname}} {{.Status}}").stdout
    assert "nas4" in cluster.sh(1, "cat /etc/prometheus/nascluster-prometheus/targets.json").stdout
    assert "nas4" in cluster.sh(1, "ls /var/log/nascluster").stdout
