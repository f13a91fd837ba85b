"""A failed disk with bricks of two volumes is named and unmounted, and a heal that cannot finish says why."""

import pytest

from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.heal.stall import find_stall_cause
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False}
FAILED_DISK = ("gluster", "volume", "failed-disk", "data")
UNMOUNT = (*FAILED_DISK, "--brick", "node3:/bricks/d1/data", "--unmount", "--yes")


def test_failed_disk_is_named_and_unmounted(cluster: Lab, session: Session) -> None:
    for name in ("data", "other"):
        bricks = " ".join(f"{cluster.address(n)}:/bricks/d1/{name}" for n in (1, 2, 3))
        cluster.sh(1, f"gluster volume create {name} replica 3 {bricks} && gluster volume start {name}")
    cluster.sh(1, "mount -t glusterfs node1:/data /mnt")
    assert "no failed disk" in run_app(cluster, *UNMOUNT, status=2)
    device = cluster.sh(3, "findmnt -no SOURCE /bricks/d1").stdout.strip()
    user = cluster.sh(3, "cd /bricks/d1; setsid sleep 900 </dev/null >/dev/null 2>&1 & echo $!").stdout.strip()
    cluster.exec(3, "xfs_io", "-x", "-c", "shutdown", "/bricks/d1")
    assert f"The disk to pull from node3 is {device} (" in run_app(cluster, *FAILED_DISK)
    assert f"used by sleep (PID {user})" in run_app(cluster, *UNMOUNT, status=1)
    cluster.exec(3, "kill", user)
    run_app(cluster, *UNMOUNT)
    assert " /bricks/d1 " not in cluster.exec(3, "cat", "/proc/self/mounts").stdout
    cluster.sh(1, "echo later >/mnt/file")

    session.nodes.connect_all(wait=60)
    assert "/bricks/d1/data" in find_stall_cause(session.require_manager(GLUSTER).pool, "data", Job("heal"))
