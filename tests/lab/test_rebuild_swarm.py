"""A reinstalled manager, and then its replacement, get its role, labels, tasks and scaling engine."""

from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.rebuilding import adopt_cluster, change, trust

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 0, "gluster": False, "docker": 4}
SERVICE = (
    "docker service create -q --name web --constraint node.labels.tier==front -p mode=host,published=8000,target=80 "
    "web:1"
)
MEMBERS = "docker node inspect -f '{{.Description.Hostname}} {{.Spec.Role}} {{.Spec.Labels}}' $(docker node ls -q)"


def assert_has_the_place(lab: Lab, n: int) -> None:
    expected = [f"node{n} manager map[tier:front]", "node2 manager map[]", "node3 manager map[]"]
    assert sorted(lab.sh(n, MEMBERS).stdout.splitlines()) == sorted(expected)
    request = ("curl", "--fail", "--max-time", "3", "--noproxy", "*", f"http://10.77.0.1{n}:8000/")
    assert wait_until(lambda: lab.hub(*request, check=False).returncode == 0, 90, pause=2)
    lab.exec(n, "systemctl", "is-active", "nascluster-scaling")


def wait_for_other_leader(lab: Lab) -> None:
    """Managers do not answer during an election."""
    has_leader = "timeout 5 docker node ls | grep -v node1 | grep Leader"
    assert wait_until(lambda: all(lab.sh(n, has_leader, check=False).stdout for n in (2, 3)), 120, pause=2)


def test_rebuilt_and_replaced_managers(cluster: Lab, tmp_path: Path) -> None:
    cluster.sh(1, "docker swarm init --advertise-addr 10.77.0.11")
    token = cluster.sh(1, "docker swarm join-token --quiet manager").stdout.strip()
    for n in (2, 3):
        cluster.exec(n, "docker", "swarm", "join", "--token", token, "10.77.0.11:2377")
    cluster.sh(1, f"docker node update --label-add tier=front node1 && {SERVICE}", timeout=120)
    workstation = adopt_cluster(cluster, tmp_path)
    change(workstation, "scaling", "engine", "install")

    cluster.reinstall(1)
    wait_for_other_leader(cluster)
    change(workstation, "node", "rebuild", "node1", trust(cluster, 1), "--confirm=node1")
    assert_has_the_place(cluster, 1)
    assert change(workstation, "node", "rebuild", "node1")["changed"] is False

    cluster.poweroff(1)
    wait_for_other_leader(cluster)
    change(workstation, "node", "replace", "node1", "node4", "--host=10.77.0.14", trust(cluster, 4), "--confirm=node1")
    assert_has_the_place(cluster, 4)
    assert change(workstation, "node", "rebuild", "node4")["changed"] is False

    cluster.sh(4, "iptables -t raw -I PREROUTING -p tcp --dport 8000 -j DROP")
    assert "But the probes fail" in change(workstation, "node", "rebuild", "node4", status=Exit.FAILED)["error"]
