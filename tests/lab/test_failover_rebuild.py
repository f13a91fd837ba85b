"""A cluster without GlusterFS loses its holder's system, and then every system. The tests run in order.

The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

from pathlib import Path

import pytest

from tests.lab.backports import add_backports
from tests.lab.backups import SavedCluster
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, Writer, file_system_errors, holder, wait_until_recovered
from tests.lab.lost_nodes import rebuild
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, SIZE, VOLUME
from tests.lab.services.shares import SHARE, SMB_USER
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB | {"etcd": False}


@pytest.fixture(scope="module", autouse=True)
def share(cluster: Lab) -> None:
    run_app(cluster, "failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
    create_user(cluster, SMB_USER)
    run_app(cluster, "share", "create", SHARE, VOLUME, "--yes")
    add_backports(cluster)
    run_app(cluster, "share", "nfs", "setup", "--yes")
    export = ("builds", f"--volume={VOLUME}", "--directory=builds", "--rw=10.77.0.0/24")
    run_app(cluster, "share", "nfs", "create", *export, "--yes")
    cluster.sh(holder(cluster, VOLUME), f"touch {MOUNT_POINT}/builds/exported")


def is_exported_at_standard_port(lab: Lab) -> bool:
    listing = ("timeout", "20", "nfs-ls", f"nfs://{ADDRESS}/builds?version=4")
    return wait_until(lambda: "exported" in lab.hub(*listing, check=False).stdout, 180, pause=2)


def test_rebuilt_holder_can_hold_the_volume_again(cluster: Lab) -> None:
    n = holder(cluster, VOLUME)
    with Writer(cluster, SHARE, flushes=True, interval=1) as writer:
        writer.wait_for_writes()
        cluster.reinstall(n)
        writer.wait_for_writes()
        add_backports(cluster, n)
        rebuild(cluster, n)
        wait_until_recovered(cluster)
        if holder(cluster, VOLUME) != n:
            run_app(cluster, "failover-volume", "move", VOLUME, f"node{n}", "--yes")
        writer.wait_for_writes()
    assert cluster.exec(n, "ctdb", "getvar", "RecoveryBanPeriod").stdout.split()[-1] == "15"
    assert (holder(cluster, VOLUME), writer.lost_files()) == (n, [])
    assert is_exported_at_standard_port(cluster)


def test_restored_cluster_serves_the_files(cluster: Lab, tmp_path: Path) -> None:
    saved = SavedCluster(cluster, tmp_path)
    with Writer(cluster, SHARE, flushes=True) as writer:
        writer.wait_for_writes()
    saved.reinstall()
    add_backports(cluster)
    saved.restore()
    wait_until_recovered(cluster)
    assert (writer.lost_files(), file_system_errors(cluster, VOLUME)) == ([], "")
    assert is_exported_at_standard_port(cluster)
