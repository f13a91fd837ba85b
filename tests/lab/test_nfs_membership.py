"""A node that is added to CTDB serves the NFS exports, and stops serving them when it leaves."""

from contextlib import closing

import pytest

from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient
from tests.lab.roots import NodeOS
from tests.lab.services.shares import FLOATING_ADDRESSES, wait_for_ctdb
from tests.lab.smb_cluster import SETUP, run_app, wait_for_floating_address

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "disks": 1, "etcd": False, "shares_installed": True}


def test_added_node_serves_the_exports_until_it_leaves(cluster: Lab) -> None:
    if cluster.spec.os == NodeOS.DEBIAN13:
        add_backports(cluster)
    run_app(cluster, *SETUP, "node1", "node2", "--yes")
    run_app(cluster, "share", "nfs", "setup", "--yes")
    settings = ("--volume=files", "--directory=work", "--rw=10.77.0.0/24", "--versions=3")
    run_app(cluster, "share", "nfs", "create", "work", *settings, "--accept-lost-updates", "--yes")

    run_app(cluster, "share", "setup", "node4", "--yes")
    address = wait_for_floating_address(cluster, 4)
    with on_hub(cluster.name), closing(NfsClient(address, "/work", version=3)) as client:
        client.write("/note", b"through node4")

    run_app(cluster, "node", "remove", "node4", "--yes", "--confirm", "node4")
    cluster.sh(4, f"! systemctl is-active nfs-ganesha && ! test -e {CONFIG_FILE}")
    wait_for_ctdb(cluster.spec)
    for address in FLOATING_ADDRESSES:
        with on_hub(cluster.name), closing(NfsClient(address, "/work", version=3)) as client:
            assert client.read("/note") == b"through node4"
