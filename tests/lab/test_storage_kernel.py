"""Disks are added and replaced on real LVM, below the kernel's own RBD client. The tests run in order.

The guests hold the volume, and the first of them gets the disks. Ceph's other OSDs are on three ordinary nodes.
"""

import json

import pytest

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import wait_until_recovered
from tests.lab.patient_program import PATIENT_PROGRAM
from tests.lab.procs import wait_until
from tests.lab.services import ceph
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.smb_cluster import smbclient
from tests.lab.test_failover_kernel import (
    BOOT_ID,
    CEPH_NODES,
    TIMEOUT,
    judged_writer,
    replace_in_profile,
    run_patiently,
    set_up_share,
)
from tests.lab.test_failover_kernel import LAB as KERNEL_LAB

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = KERNEL_LAB
GUEST = 4
OSD_ID = 3
CONFIRM = ("--yes", f"--confirm=node{GUEST}")
# The kernel drops the disk as after a hot unplug, and its logical volume stays mapped. The next boot finds it again.
UNPLUG = 'basename "$(readlink -f /sys/block/vdd/device)" >/sys/bus/virtio/drivers/virtio_blk/unbind'


@pytest.fixture(scope="module", autouse=True)
def share(cluster: Lab) -> None:
    set_up_share(cluster)
    replace_in_profile(cluster, CEPH_NODES, CEPH_NODES.replace("]", ', "node4", "node5"]'))


def on_guest(lab: Lab, script: str) -> str:
    return lab.sh(GUEST, script, timeout=TIMEOUT).stdout


def osd_uuid(lab: Lab) -> str:
    return ceph.query(lab.spec, "osd", "info", str(OSD_ID))["uuid"]


def disk_problems(lab: Lab) -> list[str]:
    words = ("--cluster", str(lab.profile_path), "status", "--json")
    status = json.loads(lab.hub(*PATIENT_PROGRAM, *words, check=False, timeout=2 * TIMEOUT).stdout)
    return [problem["title"] for problem in status["problems"] if "/data-disk/" in problem["key"]]


def assert_runs_on(lab: Lab, disk: str, *, former_uuid: str = "") -> None:
    """Nothing of the former OSD may be left to keep its disk busy, or to fail at the next boot."""
    assert ceph.query(lab.spec, "osd", "metadata", str(OSD_ID))["devices"] == disk
    assert osd_uuid(lab) in on_guest(lab, "lvs --noheadings -o lv_name")
    assert f"serial LAB-{GUEST}-{disk}\n" in on_guest(lab, f"cat /var/lib/nascluster/data-disks/osd.{OSD_ID}.disk")
    if former_uuid:
        assert former_uuid.replace("-", "--") not in on_guest(lab, "dmsetup ls")
        assert former_uuid not in on_guest(lab, "ls /etc/systemd/system/*.wants; systemctl --failed")
    assert disk_problems(lab) == []


def test_added_disk_becomes_a_logical_volume_and_the_volume_grows(cluster: Lab) -> None:
    cluster.guests[GUEST].resize_disk("/dev/vdd", ceph.OSD_MB)
    with judged_writer(cluster, flushes=True):
        run_patiently(cluster, "storage", "add-space", VOLUME, f"node{GUEST}:/dev/vdd", "--size=2GB", "--yes")
    assert_runs_on(cluster, "vdd")
    assert f"{2 << 20} blocks of size 1024" in smbclient(cluster, ADDRESS, "ls", share=VOLUME).stdout


def test_vanished_disk_is_named_and_replaced_by_a_larger_one(cluster: Lab) -> None:
    former = osd_uuid(cluster)
    with judged_writer(cluster, flushes=True):
        on_guest(cluster, UNPLUG)  # The OSD ends by itself with its next write.
        assert wait_until(lambda: ceph.query(cluster.spec, "osd", "stat")["num_up_osds"] == 3, TIMEOUT, pause=5)
        assert former.replace("-", "--") in on_guest(cluster, "dmsetup ls")
        assert disk_problems(cluster) == [f"Disk LAB-{GUEST}-vdd in node{GUEST} has failed"]
        cluster.guests[GUEST].resize_disk("/dev/vdc", ceph.OSD_MB * 3 // 2)
        run_patiently(cluster, "storage", "replace-disk", f"node{GUEST}", *CONFIRM)
    assert_runs_on(cluster, "vdc", former_uuid=former)


def test_working_disk_is_taken_out_and_swapped(cluster: Lab) -> None:
    former = osd_uuid(cluster)
    with judged_writer(cluster, flushes=True):
        run_patiently(cluster, "storage", "replace-disk", f"node{GUEST}", "/dev/vdc", "--take-out", *CONFIRM)
        assert disk_problems(cluster) == [f"Disk LAB-{GUEST}-vdc in node{GUEST} waits for its replacement"]
        cluster.guests[GUEST].resize_disk("/dev/vdb", ceph.OSD_MB)
        run_patiently(cluster, "storage", "replace-disk", f"node{GUEST}", *CONFIRM)
    assert_runs_on(cluster, "vdb", former_uuid=former)


def test_boot_starts_the_last_disk_although_two_earlier_ones_carry_the_same_id(cluster: Lab) -> None:
    before = on_guest(cluster, f"cat {BOOT_ID}")
    cluster.exec(GUEST, "systemctl", "reboot", check=False)

    def has_rebooted() -> bool:
        return cluster.exec(GUEST, "cat", BOOT_ID, check=False).stdout not in ("", before)

    assert wait_until(has_rebooted, TIMEOUT, pause=5)
    assert wait_until(lambda: ceph.Ceph().healthy(cluster.spec), TIMEOUT, pause=5)
    wait_until_recovered(cluster)
    assert on_guest(cluster, "lvs --noheadings -o lv_tags").count(f"ceph.osd_id={OSD_ID},") == 3
    assert_runs_on(cluster, "vdb")
