"""Rebuild and replace one side of a DRBD pair. Guests cannot be reinstalled, so their configuration is deleted."""

import re

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.resources import load_compact_script
from tests.lab.cluster import Lab
from tests.lab.drbd_pair import (
    IN_SYNC,
    MOUNT_POINT,
    WAIT_SECONDS,
    create_pair,
    disk_checksum,
    file_checksum,
    kernel_status,
    wait_for_status,
    write_file,
)
from tests.lab.lost_nodes import restore

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {"nodes": 0, "guests": 3}


def test_a_crashed_primary_is_rebuilt_and_only_receives_changes(cluster: Lab) -> None:
    create_pair(cluster)
    cluster.exec(2, "systemctl", "enable", "drbd@r0.target", timeout=WAIT_SECONDS)
    cluster.exec(1, "rm", "/etc/drbd.d/r0.res")
    before = write_file(cluster, 1, "before")
    cluster.poweroff(1)
    cluster.poweron(1)
    wait_for_status(cluster, 2, "cs:WFConnection")
    assert "Promote r0 on node2" in restore(cluster, 1, 1, status=Exit.INVALID)
    cluster.sh(2, f"drbdadm primary r0 && mount -o noatime /dev/drbd0 {MOUNT_POINT}", timeout=WAIT_SECONDS)
    write_file(cluster, 2, "meanwhile")

    assert "metadata" not in restore(cluster, 1, 1)

    wait_for_status(cluster, 1, IN_SYNC)
    assert re.search("ro:Secondary/Primary .* ns:0 ", kernel_status(cluster, 1))
    assert disk_checksum(cluster, 1) == disk_checksum(cluster, 2)
    assert file_checksum(cluster, 2, "before") == before
    cluster.exec(1, "systemctl", "is-enabled", "drbd@r0.target")


def test_a_node_is_replaced_by_one_with_a_blank_disk(cluster: Lab) -> None:
    if not kernel_status(cluster, 2):
        create_pair(cluster)
    cluster.poweroff(1)
    wait_for_status(cluster, 2, "cs:WFConnection")
    cluster.exec(2, "drbdadm", "primary", "r0", timeout=WAIT_SECONDS)

    restore(cluster, 1, 3, "--disk", "/dev/vdc")

    wait_for_status(cluster, 3, IN_SYNC)
    assert disk_checksum(cluster, 3, "/dev/vdc") == disk_checksum(cluster, 2)
    assert "node1" not in cluster.exec(2, "drbdadm", "dump", "r0").stdout


def test_ceph_osds_are_found_on_inactive_logical_volumes(cluster: Lab) -> None:
    """It is here because only guests have LVM."""
    fsid, osd, other_fsid = (digit * 36 for digit in "123")
    tags = f"--addtag ceph.cluster_fsid={fsid} --addtag ceph.osd_fsid={osd}"
    cluster.sh(3, f"vgcreate ceph /dev/vdd && lvcreate -an -Zn -L 8M {tags} ceph", timeout=WAIT_SECONDS)
    script = load_compact_script("ceph", "find_daemons.sh")
    for own_fsid, kind in ((fsid, "lvm"), (other_fsid, "foreign")):
        found = cluster.exec(3, "sh", "-c", script, "sh", own_fsid, timeout=WAIT_SECONDS).stdout
        assert found == f"@disk {kind} {osd} /dev/vdd\n@end\n"
