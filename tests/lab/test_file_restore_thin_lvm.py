"""Restore from a snapshot on real thin LVM. A guest has the brick, and other nodes serve it over SMB."""

import pytest

from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.file_restore import WAIT_SECONDS, create_folders, damage_and_restore
from tests.lab.procs import wait_until
from tests.lab.slow_commands import change
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=3, disks=1, guests=1, guest_gluster=True, shares=True, snap=True, etcd=False)


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    change(cluster, "node", "disk", "prepare", "node4", "/dev/vdd", "--thin", confirm="node4")
    cluster.sh(1, "gluster peer probe node4", timeout=WAIT_SECONDS)
    joined = "Peer in Cluster (Connected)"
    assert wait_until(lambda: cluster.sh(4, "gluster peer status").stdout.count(joined) == 3, WAIT_SECONDS, pause=2)
    run_app(cluster, "gluster", "volume", "create", "thin", "node4:/bricks/vdd/thin", "--yes")
    run_app(cluster, "share", "create", "office", "thin", "--directory", "office", "--yes")
    create_folders(cluster, "office")
    run_app(cluster, "gluster", "snapshot", "create", "before", "thin", "--yes")
    run_app(cluster, "gluster", "snapshot", "activate", "before", "--yes", "--ensure")
    return cluster


def test_folders_come_back_in_six_clicks_each(cluster: Lab, app: App) -> None:
    assert cluster.sh(4, "lvs --noheadings -o origin", timeout=WAIT_SECONDS).stdout.strip()
    damage_and_restore(app, cluster, share="office", volume="thin")
