"""An address change that is killed in each of its phases, and made again, ends in a healthy cluster."""

from pathlib import Path

import pytest

from tests.lab.address_changes import apply, kill_at
from tests.lab.cluster import Lab
from tests.lab.rebuilding import adopt_cluster
from tests.lab.smb_cluster import WritingClient, wait_for_floating_address

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "shares": True, "agent": False}
# Parts of the commands, in the plan's order. test_addresses.py interrupts glusterd's files and the swarm.
KILL_POINTS = (
    "/etc/default/etcd",
    "nascluster-etcd-relay",
    "member update",
    "KillMode",
    "dump-fd-stats",
    "/etc/ctdb/nodes",
    "nascluster-mount@",
)


def make_glusterd_hang_on_stop(lab: Lab, n: int) -> None:
    """Stand in for its rare deadlock on exit with a stop signal that it ignores."""
    drop_in = "/run/systemd/system/glusterd.service.d/hang.conf"
    lab.exec(n, "install", "-D", "-m644", "/dev/stdin", drop_in, text="[Service]\nKillSignal=SIGWINCH\n")


def test_a_majority_moves(cluster: Lab, tmp_path: Path) -> None:
    workstation = adopt_cluster(cluster, tmp_path)
    with WritingClient(cluster, wait_for_floating_address(cluster, 1)) as client:
        client.wait_for_writes(2)
    make_glusterd_hang_on_stop(cluster, 1)
    for n in (2, 3):
        cluster.change_address(n, f"10.77.0.2{n}")
    change = ("node", "change-address", "node2=10.77.0.22", "node3=10.77.0.23")
    for command_part in KILL_POINTS:
        kill_at(workstation, command_part, *change)
    apply(workstation, *change)
    rename = ("node", "rename", "node2", "attic")
    kill_at(workstation, "/etc/hosts", *rename)
    apply(workstation, *rename)

    workstation.wait_until_healthy()
    assert not client.lost_files()
    for n in cluster.spec.numbers:
        lines = cluster.exec(n, "cat", "/etc/ctdb/nodes").stdout.split()
        assert lines == ["10.77.0.11", "#10.77.0.12", "#10.77.0.13", "10.77.0.22", "10.77.0.23"]
        assert cluster.exec(n, "cat", "/etc/hosts").stdout.count("attic") == 1
        assert not cluster.sh(n, "find /run/systemd -name '*nascluster*relay*' -o -name '*keep-bricks*'").stdout
