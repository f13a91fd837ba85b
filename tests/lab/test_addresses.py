"""Change addresses and a name in a cluster that was configured by hand."""

import pytest

from tests.lab.address_changes import apply, kill_at, refusal, writing_through_mount
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.program import PROGRAM
from tests.lab.smb_cluster import WritingClient, smbclient, wait_for_floating_address

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 2, "shares": True, "agent": False, "docker": 3, "swarm": True, "balancers": 2}
BRICK = "/bricks/d2/data"


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    cluster.hub(*workstation.command(*PROGRAM, "profile", "merge"), text=cluster.paths.profile.read_text())
    bricks = " ".join(f"{cluster.address(n)}:{BRICK}" for n in cluster.spec.numbers)
    cluster.sh(1, f"gluster volume create data replica 3 {bricks}")
    cluster.sh(1, "gluster volume set data auth.allow 10.77.0.1,10.77.0.11,10.77.0.12,10.77.0.13")
    cluster.sh(1, "gluster volume start data")
    return workstation


def test_one_node_moves_while_clients_write(cluster: Lab, workstation: Workstation) -> None:
    change = ("node", "change-address", "node3=10.77.0.23")
    address = wait_for_floating_address(cluster, 1)
    assert "has the host key of node1" in refusal(workstation, "node", "change-address", f"node3={address}")
    with writing_through_mount(cluster, "data", BRICK), WritingClient(cluster, address) as client:
        client.wait_for_writes(2)
        cluster.change_address(3, "10.77.0.23")
        assert "does not have its CA" in refusal(workstation, *change)
        pki = cluster.paths.pki
        apply(workstation, "certificates", "import-ca", str(pki / "ca.crt"), str(pki / "ca.key"))
        kill_at(workstation, "glusterd.before", *change)
        kill_at(workstation, "docker-state.json", *change)
        apply(workstation, *change)
        client.wait_for_writes(2)
    assert not client.lost_files()
    assert "10.77.0.12,10.77.0.23" in cluster.sh(2, "gluster volume get data auth.allow").stdout
    assert "10.77.0.23:2377" in cluster.sh(1, "docker node inspect node3").stdout
    assert "10.77.0.23" in cluster.ssh(3, "hostname", "-I").stdout
    workstation.wait_until_healthy()


def test_rename(cluster: Lab, workstation: Workstation) -> None:
    apply(workstation, "node", "rename", "node2", "attic")
    assert cluster.exec(2, "hostname").stdout == "attic\n"
    assert cluster.exec(1, "getent", "hosts", "attic").stdout.split() == ["10.77.0.12", "node2", "attic"]
    workstation.wait_until_healthy()


def test_floating_addresses(cluster: Lab, workstation: Workstation) -> None:
    apply(workstation, "share", "nfs", "setup")
    apply(
        workstation,
        "share",
        "nfs",
        "create",
        "team",
        "--volume",
        "files",
        "--rw",
        "10.77.0.0/24",
        "--accept-lost-updates",
    )
    apply(workstation, "probe", "setup")
    assert "already in use" in workstation.run("share", "change-addresses", "--add", "10.77.0.1", "--yes").stderr
    apply(workstation, "share", "change-addresses", "--add", "10.77.0.211", "--remove", "10.77.0.201")
    assert smbclient(cluster, "10.77.0.211", "ls").returncode == 0
    assert "10.77.0.201" not in cluster.exec(1, "ctdb", "ip", "all").stdout
    assert "10.77.0.211" in cluster.exec(3, "cat", "/etc/ganesha/nascluster.conf").stdout
    workstation.wait_until_healthy()
