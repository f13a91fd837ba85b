"""A rebuild and a replacement that are killed at each step end in the same cluster. The tests run in order."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.procs import wait_until
from tests.lab.rebuilding import VolumeClient, adopt_cluster, brick_checksums, change, trust
from tests.lab.services.etcd import etcdctl
from tests.lab.test_setup_faults import run_until_killed

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 1}
BRICK = "/bricks/d1/data"
KILLED_AT: set[str] = set()


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    return adopt_cluster(cluster, tmp_path_factory.mktemp("workstation"))


@pytest.fixture(scope="module")
def client(cluster: Lab) -> VolumeClient:
    bricks = " ".join(f"{cluster.address(n)}:{BRICK}" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    client = VolumeClient(cluster, 1, "data")
    client.write(server=1)
    return client


def kill_at_each_step(workstation: Workstation, *words: str) -> str:
    """Kill the command at each kind of step that has not had its turn. Return all these kinds."""
    while command := run_until_killed(workstation, KILLED_AT, *words):
        print("Killed at", command[-100:], flush=True)
        etcdctl(workstation.lab.spec, "del", "--prefix", "/cluster/locks/", check=False)  # Its lease takes a while.
        if "replace-node" in command and "node3" not in workstation.run("status").stdout:
            break  # The last step was faster than the signal.
    return "\n".join(KILLED_AT)


def assert_complete(cluster: Lab, workstation: Workstation, client: VolumeClient, n: int) -> None:
    assert brick_checksums(cluster, n, BRICK) == brick_checksums(cluster, 1, BRICK)
    client.verify(server=n)
    workstation.wait_until_healthy()
    assert cluster.sh(n, "grep -c /bricks /etc/fstab; gluster pool list | wc -l").stdout.split() == ["1", "4"]
    assert etcdctl(cluster.spec, "member", "list").stdout.count(", false\n") == 3
    assert change(workstation, "node", "rebuild", f"node{n}")["changed"] is False


def test_rebuild(cluster: Lab, workstation: Workstation, client: VolumeClient) -> None:
    cluster.reinstall(2)
    client.write(server=1)
    commands = kill_at_each_step(workstation, "node", "rebuild", "node2", trust(cluster, 2))
    for command in ("member remove", "member add", "fstab", "glusterd.info", "volume heal"):
        assert command in commands
    assert_complete(cluster, workstation, client, 2)


def test_replacement_with_a_new_disk(cluster: Lab, workstation: Workstation, client: VolumeClient) -> None:
    cluster.poweroff(3)
    cluster.reinstall(4)
    client.write(server=1)
    machine = ("--host", cluster.address(4), trust(cluster, 4), "--disk", cluster.add_disk(4))
    commands = kill_at_each_step(workstation, "node", "replace", "node3", "node4", *machine)
    for command in ("mkfs", "peer probe", "replace-brick", "peer detach", "replace-node"):
        assert command in commands
    assert_complete(cluster, workstation, client, 4)


def test_old_machine_does_no_harm(cluster: Lab, workstation: Workstation, client: VolumeClient) -> None:
    cluster.poweron(3)
    notice = "Warning. The replaced machine node3 is running again"
    assert wait_until(lambda: notice in workstation.run("status").stdout, 90, pause=3), workstation.run("status").stdout
    before = brick_checksums(cluster, 3, BRICK)
    client.write(server=3)  # It hands out the former list of bricks.
    assert brick_checksums(cluster, 3, BRICK) == before
    cluster.poweroff(3)
    cluster.sh(1, "gluster volume heal data")
    workstation.wait_until_healthy()
    assert_complete(cluster, workstation, client, 4)
