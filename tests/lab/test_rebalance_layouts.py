"""Clients find every file after a migration in which the nodes reach a directory at different times."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "disks": 2, "etcd": False, "os": "debian13"}
FILES = [f"/mnt/d{folder}/f{file}" for folder in range(30) for file in range(10)]


def test_new_client_opens_every_file_by_name(cluster: Lab) -> None:
    """Listing a directory would reveal its misplaced files to the client."""
    first_set = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster volume create data replica 3 {first_set} && gluster volume start data")
    cluster.sh(1, "mount -t glusterfs node1:/data /mnt && mkdir $(seq -f /mnt/d%g 0 29)")
    cluster.exec(1, "sh", "-c", 'for file; do echo "$file" >"$file"; done', "sh", *FILES, timeout=300)

    second_set = [f"node{n}:/bricks/d2/data" for n in (2, 3, 4)]
    run_app(cluster, "gluster", "volume", "add-brick", "data", *second_set, "--rebalance", "--yes")

    cluster.sh(4, "mount -t glusterfs node1:/data /mnt")
    assert cluster.exec(4, "cat", *FILES, timeout=300).stdout.split() == FILES
