"""The setup on machines that were cloned, hardened or used for experiments before."""

from pathlib import Path
from typing import Any

import pytest

from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, TIMEOUT, Workstation

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 1}

# A strict umask, a web proxy that does not reach the nodes, and files that end without a newline.
TEMPLATE = r"""set -e
printf 'admin ALL=(ALL) NOPASSWD: ALL\nDefaults umask=0077, env_file=/etc/environment\n' > /etc/sudoers.d/site
echo https_proxy=http://10.77.0.1:3142 > /etc/environment
printf 'tmpfs /srv tmpfs defaults 0 0' >> /etc/fstab
printf '127.0.1.1 nas1.example.org nas1' >> /etc/hosts
echo 'deb cdrom:[Debian GNU/Linux 13 DVD]/ trixie main' >> /etc/apt/sources.list
"""
# Lets through only the range that GlusterFS used before version 10.
OLD_FIREWALL = """nft 'add table inet old
add chain inet old input { type filter hook input priority 0; }
add rule inet old input tcp dport 49665-60999 tcp flags & (syn | ack) == syn drop'"""
CLOUD_INIT_HEADER = "# Your system has configured 'manage_etc_hosts' as True."  # cloud-init itself is not installed.


def findings(result: dict[str, Any], severity: str) -> set[str]:
    return {f"{item['node']}: {item['text']}" for item in result["findings"] if item["severity"] == severity}


def test_obstacles_are_named_and_the_rest_is_handled(cluster: Lab, tmp_path: Path) -> None:
    workstation = Workstation(cluster, tmp_path)
    ssh = {"user": "admin", "identity_files": [str(cluster.ssh_key)], "known_hosts": str(cluster.paths.known_hosts)}
    workstation.describe(MANAGERS, ssh=ssh, services={"volume": "data"})
    cluster.sh(3, f"apt-get update && apt-get install -y nftables && {OLD_FIREWALL}", timeout=TIMEOUT)
    cluster.sh(2, "systemctl mask systemd-timesyncd")
    cluster.exec(1, "sed", "-i", "-e", f"1i {CLOUD_INIT_HEADER}", "-e", "1a 10.77.0.99 nas2", "/etc/hosts")
    for n in cluster.spec.numbers:
        cluster.sh(n, TEMPLATE)

    refused = workstation.setup("--yes", status=2)
    assert findings(refused, "critical") == {f"nas{n}: The machine cannot reach port 60999 on nas3" for n in (1, 2)}
    assert findings(refused, "warn") >= {
        "nas1: cloud-init rewrites /etc/hosts at every boot, which removes the names of the nodes",
        "nas2: systemd-timesyncd is masked, so it cannot be started",
    }

    cluster.sh(3, "nft delete table inet old")
    cluster.sh(2, "systemctl unmask systemd-timesyncd")
    workstation.setup("--yes")
    workstation.wait_until_healthy()
    for n in cluster.spec.numbers:
        assert cluster.sh(n, "getent hosts nas1").stdout.split() == [cluster.address(1), "nas1"]
        assert cluster.sh(n, "runuser -u nobody -- stat -f -c %T /bricks/sdb").stdout == "xfs\n"

    cluster.sh(2, "systemctl disable --now glusterd")
    repeated = workstation.setup("--yes")
    assert repeated["changed"] is False
    assert findings(repeated, "warn") >= {
        "nas1: The machine resolves nas2 to 10.77.0.99 instead of 10.77.0.12",
        "nas2: glusterd is not running",
    }
