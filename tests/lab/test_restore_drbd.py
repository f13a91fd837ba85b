"""Restore a DRBD pair after a failover. Guests cannot be reinstalled, so their configuration is deleted."""

from functools import partial
from pathlib import Path

import pytest

from tests.lab.backups import SavedCluster
from tests.lab.cluster import Lab
from tests.lab.drbd_pair import (
    IN_SYNC,
    MOUNT_POINT,
    WAIT_SECONDS,
    create_pair,
    disk_checksum,
    file_checksum,
    wait_for_status,
    write_file,
)

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {"nodes": 0, "guests": 2}
TAKE_DOWN = f"umount {MOUNT_POINT} && drbdadm down r0 && rm /etc/drbd.d/r0.res"


def test_the_former_primary_gets_the_newer_data_on_its_renamed_disk(cluster: Lab, tmp_path: Path) -> None:
    run = partial(cluster.sh, timeout=WAIT_SECONDS)
    create_pair(cluster)
    run(2, "systemctl enable drbd@r0.target")
    saved = SavedCluster(cluster, tmp_path)
    run(1, TAKE_DOWN)
    run(2, f"drbdadm primary r0 && mount /dev/drbd0 {MOUNT_POINT}")
    newest = write_file(cluster, 2, "newest")
    run(2, f"systemctl disable drbd@r0.target && {TAKE_DOWN}")
    run(1, "dd if=/dev/vdb of=/dev/vdc bs=4M iflag=direct oflag=direct")
    run(1, "dd if=/dev/zero of=/dev/vdb bs=4M count=16 oflag=direct")

    saved.restore()

    assert file_checksum(cluster, 1, "newest") == newest
    wait_for_status(cluster, 1, IN_SYNC)
    assert disk_checksum(cluster, 1, "/dev/vdc") == disk_checksum(cluster, 2)
    run(2, "systemctl is-enabled drbd@r0.target")
