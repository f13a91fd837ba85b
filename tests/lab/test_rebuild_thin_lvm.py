"""Rebuild a node whose brick is on real thin LVM and has a snapshot, in guests with their own kernels."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.rebuilding import brick_checksums
from tests.lab.slow_commands import WAIT_SECONDS, change, in_volume

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=0, guests=2, guest_gluster=True, etcd=False)
BRICK = "/bricks/vdd/data"
# A guest cannot be reinstalled.
FORGET_EVERYTHING = """set -e; systemctl stop glusterd
for path in $(findmnt -nr -t xfs -o TARGET); do umount $path; done
vgchange -an; sed -i /bricks/d /etc/fstab
cd /var/lib/glusterd; rm -r glusterd.info peers vols snaps /var/lib/nascluster"""


def test_brick_is_told_from_its_snapshot(cluster: Lab) -> None:
    for node in ("node1", "node2"):
        change(cluster, "node", "disk", "prepare", node, "/dev/vdd", "--thin", confirm=node)
    change(cluster, "gluster", "peer", "probe", "node2")
    create = (
        f"gluster --mode=script volume create data replica 2 node1:{BRICK} node2:{BRICK} && gluster volume start data"
    )
    cluster.sh(1, create, timeout=WAIT_SECONDS)
    in_volume(cluster, "echo before >report")
    cluster.sh(1, "gluster --mode=script snapshot create before data no-timestamp", timeout=WAIT_SECONDS)
    cluster.sh(2, FORGET_EVERYTHING, timeout=WAIT_SECONDS)
    in_volume(cluster, "echo after >report && echo new >later")

    change(cluster, "node", "rebuild", "node2")

    assert cluster.sh(2, "findmnt -n -o SOURCE /bricks/vdd").stdout.endswith("-brick\n")
    assert brick_checksums(cluster, 2, BRICK) == brick_checksums(cluster, 1, BRICK)
    cluster.sh(1, "gluster --mode=script snapshot activate before", timeout=WAIT_SECONDS)
    assert cluster.sh(2, "cat /run/gluster/snaps/*/*/data/report").stdout == "before\n"
