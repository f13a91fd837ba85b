"""Nodes come and go in a cluster with a failover volume, while a client writes. The tests run in order."""

from collections.abc import Iterator

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab import node_turnover
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder
from tests.lab.new_cluster import Workstation
from tests.lab.rebuilding import change, step_titles
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SHARE
from tests.lab.smb_cluster import WritingClient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "disk_mb": ceph.OSD_MB, "rbd_stand_in": True}
SMALL_DISK_MB = ceph.OSD_MB * 6 // 10


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    volume = {"name": VOLUME, "address": ADDRESS, "keep_ceph_timeouts": True}
    node_turnover.set_up(
        workstation, VOLUME, failover_volume=volume, services={"share": SHARE, **node_turnover.MONITORING}
    )
    return workstation


@pytest.fixture
def client(cluster: Lab, workstation: Workstation) -> Iterator[WritingClient]:
    with WritingClient(cluster, ADDRESS, interval=2) as client:
        yield client
        client.wait_for_writes(3)
    assert client.lost_files() == []


def test_one_of_three_nodes_cannot_leave(workstation: Workstation) -> None:
    refusal = node_turnover.remove_node(workstation, 1, status=Exit.INVALID)
    assert (
        refusal["error"] == "Each file needs 3 copies on different nodes, but only these would have disks: nas2, nas3."
    )


def replace_disk_of_third_node(workstation: Workstation) -> None:
    lab = workstation.lab
    osd = lab.exec(3, "ls", "/var/lib/ceph/osd").stdout.strip().replace("ceph-", "osd.")
    change(workstation, "ceph", "osd", "add", f"nas3:{lab.add_disk(3)}")
    change(workstation, "ceph", "osd", "remove", osd, f"--confirm={osd}")
    lab.remove_disk(3, "/dev/sdb")


def test_interrupted_addition_continues(cluster: Lab, workstation: Workstation, client: WritingClient) -> None:
    replace_disk_of_third_node(workstation)
    cluster.remove_disk(4, "/dev/sdb")
    cluster.add_disk(4, SMALL_DISK_MB)
    node_turnover.add_fourth_node_in_two_runs(workstation)
    assert cluster.sh(4, "command -v glusterfs glusterd", check=False).stdout == ""
    node_turnover.assert_no_problem(workstation)


def test_node_stays_until_the_volume_fits_without_it(cluster: Lab, workstation: Workstation) -> None:
    refusal = node_turnover.remove_node(workstation, 1, status=Exit.INVALID)
    assert refusal["error"].replace("\u00a0", " ").startswith("The volumes need 8.0 GiB, but the disks hold only ")
    change(workstation, "ceph", "osd", "add", f"nas4:{cluster.add_disk(4, SMALL_DISK_MB)}")


def test_interrupted_removal_of_the_holder_continues(
    cluster: Lab, workstation: Workstation, client: WritingClient
) -> None:
    if holder(cluster, VOLUME) != 1:
        change(workstation, "failover-volume", "move", VOLUME, "nas1")
    cluster.exec(4, "systemctl", "mask", "ceph-mon@nas4")
    assert "monitor" in node_turnover.remove_node(workstation, 1, status=Exit.FAILED)["hint"]
    cluster.exec(4, "systemctl", "unmask", "ceph-mon@nas4")
    continued = node_turnover.remove_node(workstation, 1)
    assert not [title for title in step_titles(continued) if "osd." in title]
    assert cluster.sh(1, "find /etc/ceph /var/lib/ceph -name '*keyring'").stdout == ""
    cluster.poweroff(1)
    status = cluster.exec(4, "ceph", "status").stdout
    assert "quorum nas2,nas3,nas4" in status
    assert "standbys: " in status
    node_turnover.assert_served(cluster, ADDRESS)
    node_turnover.assert_first_node_is_gone(workstation)
