"""A cluster without GlusterFS loses its holder's system, and then every system. The tests run in order.

The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

from pathlib import Path

import pytest

from tests.lab.backups import SavedCluster
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, Writer, file_system_errors, holder, wait_until_recovered
from tests.lab.lost_nodes import rebuild
from tests.lab.services.failover_volume import ADDRESS, SIZE, VOLUME
from tests.lab.services.shares import SHARE, SMB_USER
from tests.lab.smb_cluster import create_user, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB | {"etcd": False}


@pytest.fixture(scope="module", autouse=True)
def share(cluster: Lab) -> None:
    run_app(cluster, "failover-volume", "create", VOLUME, f"--size={SIZE}", f"--address={ADDRESS}", "--yes")
    create_user(cluster, SMB_USER)
    run_app(cluster, "share", "create", SHARE, VOLUME, "--yes")


def test_rebuilt_holder_can_hold_the_volume_again(cluster: Lab) -> None:
    n = holder(cluster, VOLUME)
    with Writer(cluster, SHARE, flushes=True, interval=1) as writer:
        writer.wait_for_writes()
        cluster.reinstall(n)
        writer.wait_for_writes()
        rebuild(cluster, n)
        wait_until_recovered(cluster)
        if holder(cluster, VOLUME) != n:
            run_app(cluster, "failover-volume", "move", VOLUME, f"node{n}", "--yes")
        writer.wait_for_writes()
    assert cluster.exec(n, "ctdb", "getvar", "RecoveryBanPeriod").stdout.split()[-1] == "15"
    assert (holder(cluster, VOLUME), writer.lost_files()) == (n, [])


def test_restored_cluster_serves_the_files(cluster: Lab, tmp_path: Path) -> None:
    saved = SavedCluster(cluster, tmp_path)
    with Writer(cluster, SHARE, flushes=True) as writer:
        writer.wait_for_writes()
    saved.reinstall()
    saved.restore()
    wait_until_recovered(cluster)
    assert (writer.lost_files(), file_system_errors(cluster, VOLUME)) == ([], "")
