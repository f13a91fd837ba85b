"""Directories that a client uses keep their owner and mode when the volume gets its second set of bricks."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 2, "etcd": False, "os": "debian13"}
VISIT = """import os, time
for _ in range(4):
    time.sleep(1.2)
    for n in range(1, 31):
        os.stat(f"/mnt/{n}")
        os.access(f"/mnt/{n}", os.X_OK)
"""


def test_directories_keep_their_permissions(cluster: Lab) -> None:
    cluster.sh(1, "gluster volume create data node1:/bricks/d1/data && gluster volume start data")
    cluster.sh(1, "mount -t glusterfs -o acl node1:/data /mnt && cd /mnt && mkdir -m 770 $(seq 30) && chown 5:6 . *")
    cluster.sh(1, "gluster volume set data features.read-only on")
    run_app(cluster, "gluster", "volume", "add-brick", "data", "node1:/bricks/d2/data", "--yes")
    cluster.sh(1, "gluster volume set data features.read-only off")
    cluster.exec(1, "python3", "-c", VISIT)
    assert cluster.sh(1, "stat -c %u:%g:%a /bricks/d1/data/*").stdout.split() == ["5:6:770"] * 30
    assert cluster.sh(1, "stat -c %u:%g:%a /bricks/d?/data").stdout.split() == ["5:6:755"] * 2
