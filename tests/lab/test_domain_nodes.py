"""The domain's users keep their access when a node is added, fails and is rebuilt. The tests run in order."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.cluster import Lab
from tests.lab.domain_controller import MEMBER, REALM, DomainController, create_group_share
from tests.lab.lost_nodes import rebuild
from tests.lab.procs import wait_until
from tests.lab.services.shares import wait_for_ctdb
from tests.lab.smb_cluster import SETUP, run_app, wait_for_floating_address

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 1, "etcd": False, "shares_installed": True}


@pytest.fixture(scope="module")
def controller(cluster: Lab) -> DomainController:
    """node1 and node2 serve a share for the group."""
    controller = DomainController(cluster, 4)
    with ThreadPoolExecutor() as pool:
        provisioned = pool.submit(controller.provision)
        run_app(cluster, *SETUP, "node1", "node2", "--yes")
        provisioned.result()
    run_app(cluster, "share", "domain", "join", REALM, *controller.login_options(), "--yes")
    create_group_share(cluster, "office")
    return controller


def test_added_node(cluster: Lab, controller: DomainController) -> None:
    run_app(cluster, "share", "setup", "node3", "--yes")
    wait_for_floating_address(cluster, 3)
    controller.assert_only_the_group_writes("office")
    assert controller.member_ids(3) == controller.member_ids(2)


def test_failover(cluster: Lab, controller: DomainController) -> None:
    address = wait_for_floating_address(cluster, 1)
    cluster.unplug(1)
    cluster.poweroff(1)
    assert wait_until(lambda: controller.smbclient(MEMBER, address, "office", "ls").returncode == 0, 300, pause=2)
    controller.assert_only_the_group_writes("office")


def test_rebuilt_node(cluster: Lab, controller: DomainController) -> None:
    cluster.plug(1)
    cluster.reinstall(1)
    controller.prepare_nodes()
    rebuild(cluster, 1)
    wait_for_ctdb(cluster.spec)
    wait_for_floating_address(cluster, 1)
    controller.assert_only_the_group_writes("office")
    assert controller.member_ids(1) == controller.member_ids(2)
