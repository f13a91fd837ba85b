"""What clients hold while a node goes down: locks on its bricks, and requests to its backend servers."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "balancers": 2}
SLOW_PATH = """s|float(seconds or 0)|45 if self.path == "/slow" else 0|"""


def reboot_check(lab: Lab, node: str) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "node", "may-reboot", node, check=False).stdout


def test_request_of_an_old_haproxy_process_is_finished(cluster: Lab) -> None:
    cluster.exec(3, "sed", "-i", SLOW_PATH, "/usr/local/lib/stand_in_nas.py")
    cluster.sh(3, "systemctl restart stand-in-nas")
    edit = "s/server 30s/server 90s/; $ a use-server node3 if { path /slow }"
    for n in (1, 2):
        cluster.sh(n, f"sed -i '{edit}' /etc/haproxy/haproxy.cfg && systemctl restart haproxy")
    assert wait_until(lambda: "node3" in cluster.sh(2, "curl -s http://node1/ || true").stdout, 60)
    with ThreadPoolExecutor(1) as pool:
        request = pool.submit(cluster.sh, 2, "curl -s --max-time 55 http://node1/slow")
        assert wait_until(lambda: bool(cluster.sh(1, "ss -Htn state established sport = :80").stdout), 30)
        cluster.sh(1, "systemctl reload haproxy")
        run_app(cluster, "node", "maintain", "node3", "--reboot", "--yes", "--confirm=node3")
        assert request.result().stdout == "node3\n"


def test_last_brick_with_a_lock_is_not_rebooted(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster volume create data replica 3 {bricks} && gluster volume start data")
    cluster.sh(3, "mount -t glusterfs localhost:/data /mnt && systemd-run --unit=holder flock /mnt/db sleep 900")
    assert wait_until(lambda: reboot_check(cluster, "node2").startswith("GO"), 120)

    for n in (1, 3):
        cluster.sh(n, "kill $(cat /run/gluster/vols/data/*.pid); sleep 6; gluster volume start data force; sleep 6")
    assert wait_until(lambda: "/db (node3, PID" in reboot_check(cluster, "node2"), 120)
    assert reboot_check(cluster, "node2").startswith("NO")
    assert not cluster.sh(2, "find /var/tmp /run/gluster -name '*dump*'").stdout

    cluster.sh(3, "systemctl restart holder")
    assert wait_until(lambda: reboot_check(cluster, "node2").startswith("GO"), 120)
