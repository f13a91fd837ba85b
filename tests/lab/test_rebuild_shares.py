"""A reinstalled node, and then its replacement, serve the shares and exports that the application has set up."""

from contextlib import closing

import pytest

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.lost_nodes import rebuild, switch_off_and_replace
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient
from tests.lab.roots import NodeOS
from tests.lab.services.shares import SMB_USER, create_share
from tests.lab.smb_cluster import SETUP, run_app, smbclient, wait_for_floating_address

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 1, "etcd": False, "shares_installed": True}
ACCOUNTS = f"id {SMB_USER} && getent group sales"


def add_package_sources(lab: Lab) -> None:
    if lab.spec.os == NodeOS.DEBIAN13:
        add_backports(lab)


def assert_serves_clients(lab: Lab, n: int) -> None:
    address = wait_for_floating_address(lab, n)
    written = smbclient(lab, address, f"put /etc/hostname through-{n}; ls")
    assert written.returncode == 0, written.stdout
    lab.exec(2, "test", "-e", f"/srv/gluster/files/team/through-{n}")
    with on_hub(lab.name), closing(NfsClient(address, "/work", version=3)) as client:
        assert client.read("/note") == b"before the loss"
    assert lab.sh(n, ACCOUNTS).stdout == lab.sh(2, ACCOUNTS).stdout


def test_rebuilt_and_replaced_nodes_serve_smb_and_nfs(cluster: Lab) -> None:
    add_package_sources(cluster)
    run_app(cluster, *SETUP, "--yes")
    create_share(cluster.spec)
    run_app(cluster, "share", "group", "create", "sales", "--yes")
    run_app(cluster, "share", "nfs", "setup", "--yes")
    settings = ("--volume=files", "--directory=work", "--rw=10.77.0.0/24", "--versions=3")
    run_app(cluster, "share", "nfs", "create", "work", *settings, "--accept-lost-updates", "--yes")
    cluster.exec(2, "tee", "/srv/gluster/files/work/note", text="before the loss")

    cluster.reinstall(1)
    add_package_sources(cluster)
    rebuild(cluster, 1)
    assert_serves_clients(cluster, 1)
    assert cluster.sh(1, "ctdb pnn").stdout.strip() == "0"

    cluster.reinstall(4)  # It has a disk of its own mounted.
    add_package_sources(cluster)
    switch_off_and_replace(cluster, 1, 4)
    assert_serves_clients(cluster, 4)
    assert [cluster.sh(n, "ctdb pnn").stdout.strip() for n in (2, 3, 4)] == ["1", "2", "3"]
    cluster.sh(2, "ctdb nodestatus all")
