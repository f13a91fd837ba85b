"""Rebuild and replace the nodes of a cluster that was configured by hand. The tests run in order on one lab."""

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.rebuilding import VolumeClient, adopt_cluster, brick_checksums, change, step_titles, trust

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 2}
CLIENT = 2
# The first set is on the second disk, so that the order of the devices is misleading.
MIRRORED = ("/bricks/d2/data", "/bricks/d1/data")


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    return adopt_cluster(cluster, tmp_path_factory.mktemp("workstation"))


@pytest.fixture(scope="module")
def clients(cluster: Lab) -> list[VolumeClient]:
    layouts = {"data": ("replica 3", MIRRORED), "coded": ("disperse 3 redundancy 1", ["/bricks/d1/coded"])}
    for volume, (kind, paths) in layouts.items():
        bricks = " ".join(f"node{n}:{path}" for path in paths for n in (1, 2, 3))
        cluster.sh(1, f"gluster --mode=script volume create {volume} {kind} {bricks} && gluster volume start {volume}")
    clients = [VolumeClient(cluster, CLIENT, volume) for volume in layouts]
    write(clients)
    return clients


def write(clients: list[VolumeClient]) -> None:
    for client in clients:
        client.write(server=CLIENT)


def assert_restored(cluster: Lab, workstation: Workstation, clients: list[VolumeClient], n: int) -> None:
    """Compare the replicas, then read everything while another node is off, so that the fragments are needed."""
    for path in MIRRORED:
        assert brick_checksums(cluster, n, path) == brick_checksums(cluster, CLIENT, path) != ""
    workstation.wait_until_healthy()
    other = 3 if n == 1 else 1
    cluster.poweroff(other)
    for client in clients:
        client.verify(server=n)
    cluster.poweron(other)
    workstation.wait_until_healthy()


def test_first_node_returns_with_its_bricks(
    cluster: Lab, workstation: Workstation, clients: list[VolumeClient]
) -> None:
    cluster.reinstall(1)
    write(clients)
    rebuild = ("node", "rebuild", "node1")
    assert change(workstation, *rebuild, status=Exit.UNREACHABLE)["code"] == "host-key-changed"
    assert "another fingerprint" in change(workstation, *rebuild, trust(cluster, 2), status=Exit.UNREACHABLE)["hint"]
    assert "node1 was reinstalled:" not in workstation.run("status").stdout

    cluster.sh(1, "mkdir -p /bricks/d2 && mount /dev/sdb /bricks/d2")
    assert "belong at /bricks/d1" in change(workstation, *rebuild, trust(cluster, 1), status=Exit.INVALID)["error"]
    cluster.poweroff(1)  # After umount, a service that has started meanwhile would keep the mount.
    cluster.poweron(1)
    assert "Critical. node1 was reinstalled" in workstation.run("status").stdout
    assert "bricks of this cluster (coded, data)" in workstation.run("node", "disk", "list", "node1").stdout
    assert "node rebuild" in workstation.run("node", "disk", "wipe", "node1", "sdb", "--dry-run").stdout
    assert "wipe" not in change(workstation, "node", "disk", "prepare", "node1", "sdb", status=Exit.INVALID)["hint"]

    titles = step_titles(change(workstation, *rebuild))
    assert {"Mount /dev/sdb at /bricks/d1", "Mount /dev/sdc at /bricks/d2"} <= set(titles)
    assert not [title for title in titles if "reset" in title]
    assert_restored(cluster, workstation, clients, 1)
    assert change(workstation, *rebuild)["changed"] is False


def test_foreign_and_emptied_disks_are_not_taken_for_the_bricks(
    cluster: Lab, workstation: Workstation, clients: list[VolumeClient]
) -> None:
    cluster.reinstall(3)
    write(clients)
    foreign = f"setfattr -n trusted.glusterfs.volume-id -v 0x{'ab' * 16} /mnt/*"
    cluster.sh(3, f"mount /dev/sdb /mnt && {foreign} && umount /mnt")
    cluster.sh(3, "mount /dev/sdc /mnt && find /mnt/data -type f -delete && umount /mnt")
    rebuild = ("node", "rebuild", "node3", trust(cluster, 3))
    assert "/dev/sdb holds a brick of another cluster" in change(workstation, *rebuild, status=Exit.INVALID)["hint"]
    assert "not blank" in change(workstation, *rebuild, "--disk=/dev/sdb", status=Exit.INVALID)["error"]

    titles = step_titles(change(workstation, *rebuild, "--disk", cluster.add_disk(3)))
    assert "Rename the old directory and prepare /bricks/d2/data on node3" in titles
    assert_restored(cluster, workstation, clients, 3)


def test_disk_that_missed_one_overwrite_is_not_started(
    cluster: Lab, workstation: Workstation, clients: list[VolumeClient]
) -> None:
    write(clients)
    cluster.reinstall(1)
    newest = "$(ls -t /mnt/data/round*/* | head -1)"
    cluster.sh(1, f"mount /dev/sdb /mnt && echo earlier | dd of={newest} conv=notrunc && umount /mnt")
    rebuild = ("node", "rebuild", "node1", trust(cluster, 1))
    assert "lacks changes" in change(workstation, *rebuild, status=Exit.FAILED)["error"]
    assert cluster.exec(1, "pgrep", "glusterfsd", check=False).stdout == ""

    renamed = [title for title in step_titles(change(workstation, *rebuild)) if title.startswith("Rename")]
    assert renamed == ["Rename the old directory and prepare /bricks/d1/data on node1"]
    assert_restored(cluster, workstation, clients, 1)


def test_new_machine_takes_over_the_disks(cluster: Lab, workstation: Workstation, clients: list[VolumeClient]) -> None:
    cluster.reinstall(4)
    replace = ("node", "replace", "node3", "node4", "--host", cluster.address(4), trust(cluster, 4))
    assert change(workstation, *replace, status=Exit.INVALID)["error"] == "node3 still responds."
    cluster.move_disks(3, 4)
    write(clients)

    titles = step_titles(change(workstation, *replace))
    assert not [title for title in titles if title.startswith(("Format", "Rename", "Prepare"))]
    assert "node3" not in cluster.sh(1, "gluster pool list; gluster volume info").stdout
    assert_restored(cluster, workstation, clients, 4)
