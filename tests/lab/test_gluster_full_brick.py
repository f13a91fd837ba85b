"""A real replica set with one full brick accepts writes only while both other bricks are online."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1}


def test_reboot_check_predicts_failing_writes(cluster: Lab) -> None:
    def writes() -> bool:
        return cluster.sh(1, "echo x > /mnt/file && sync /mnt/file && echo yes || true").stdout.strip() == "yes"

    def answer() -> str:
        words = ("--cluster", str(cluster.profile_path), "node", "may-reboot", "node2")
        return cluster.hub(*PROGRAM, *words, check=False, timeout=300).stdout

    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(3, "fallocate -l $(($(df --output=avail -B1 /bricks/d1 | tail -1) - 4000000)) /bricks/d1/fill")
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    cluster.sh(1, "mount -t glusterfs node1:/data /mnt")
    assert wait_until(lambda: "Writes to data would fail" in answer(), 60, pause=1), answer()
    assert writes()

    cluster.poweroff(2)
    assert wait_until(lambda: not writes(), 30, pause=1)
