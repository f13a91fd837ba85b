"""Nodes come and go in a cluster with GlusterFS and snapshots, while a client writes. The tests run in order."""

from collections.abc import Iterator

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab import node_turnover
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.rebuilding import change
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, VOLUME
from tests.lab.smb_cluster import WritingClient
from tests.lab.test_setup_snapshots import install_lvm

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "snap": True}


@pytest.fixture(scope="module")
def workstation(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Workstation:
    workstation = Workstation(cluster, tmp_path_factory.mktemp("workstation"))
    for n in cluster.spec.numbers:
        install_lvm(cluster, n)
    services = {"volume": VOLUME, "smb_addresses": list(FLOATING_ADDRESSES), "share": SHARE}
    node_turnover.set_up(
        workstation, VOLUME, storage={"client_networks": []}, services=services | node_turnover.MONITORING
    )
    return workstation


@pytest.fixture
def client(cluster: Lab, workstation: Workstation) -> Iterator[WritingClient]:
    with WritingClient(cluster, FLOATING_ADDRESSES[0], interval=2) as client:
        yield client
        client.wait_for_writes(3)
    assert client.lost_files() == []


def test_interrupted_addition_continues(cluster: Lab, workstation: Workstation, client: WritingClient) -> None:
    node_turnover.add_fourth_node_in_two_runs(workstation)
    assert cluster.exec(4, "findmnt", "-no", "FSTYPE", "/bricks/sdb").stdout == "xfs\n"
    node_turnover.assert_no_problem(workstation)


def test_snapshots_are_deleted_only_on_request(cluster: Lab, workstation: Workstation, client: WritingClient) -> None:
    change(workstation, "gluster", "snapshot", "create", "monday", VOLUME)
    assert "--delete-snapshots" in node_turnover.remove_node(workstation, 1, status=Exit.INVALID)["hint"]
    node_turnover.remove_node(workstation, 1, "--delete-snapshots")
    assert f"{cluster.address(4)}:/bricks/" in cluster.exec(2, "gluster", "volume", "info").stdout
    for address in FLOATING_ADDRESSES:
        node_turnover.assert_served(cluster, address)
    node_turnover.assert_first_node_is_gone(workstation)


def test_removed_node_can_be_added_again(cluster: Lab, workstation: Workstation) -> None:
    node_turnover.add_node(workstation, 1)
    assert cluster.exec(1, "ctdb", "nodestatus").stdout.split()[2] == "OK"
    node_turnover.assert_no_problem(workstation)
