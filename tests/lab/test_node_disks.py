"""A lab node sees only its own disks, and mounts them through fstab."""

from pathlib import Path

import pytest

from tests.lab.cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 1, "blank_disks": 1, "disk_mb": 300, "etcd": False, "peer": False, "snap": True}


def describe(lab: Lab, device: str) -> list[str]:
    return lab.exec(2, "lsblk", "--noheadings", "--output=TYPE,SIZE,SERIAL", device).stdout.split()


@pytest.mark.parametrize(
    "listing",
    [
        "lsblk --all --noheadings --output=NAME",
        "ls /sys/block",
        "ls /sys/class/block",
        "readlink /sys/dev/block/*",
        "find /dev -type b",
        "awk 'NR > 2 { print $4 }' /proc/partitions",
    ],
)
def test_disks_of_the_host_and_of_other_nodes_are_hidden(cluster: Lab, listing: str) -> None:
    brick_disk = Path(cluster.exec(1, "findmnt", "--noheadings", "--output=SOURCE", "/bricks/d1").stdout.strip())
    assert sorted(Path(word).name for word in cluster.sh(1, listing).stdout.split()) == [brick_disk.name, "sdb"]


def test_a_swapped_disk_is_blank_and_has_another_serial_number(cluster: Lab) -> None:
    device = cluster.add_disk(2, 400)
    kind, size, serial = describe(cluster, device)
    assert (device, kind, size) == ("/dev/sdc", "disk", "400M")
    cluster.exec(2, "mkswap", device)
    assert cluster.exec(2, "lsblk", "--noheadings", "--output=FSTYPE", device).stdout == "swap\n"
    cluster.swap_disk(2, device)
    assert describe(cluster, device)[2] != serial
    assert cluster.exec(2, "wipefs", device).stdout == ""
    cluster.remove_disk(2, device)
    assert "sdc" not in cluster.exec(2, "lsblk").stdout


def test_fstab_decides_what_is_mounted_before_glusterd_starts(cluster: Lab) -> None:
    uuid = cluster.sh(2, "mkfs.xfs -q /dev/sdb && blkid -o value -s UUID /dev/sdb").stdout.strip()
    entry = f"UUID={uuid} /bricks/new xfs nofail,x-systemd.before=glusterd.service 0 2\n"
    cluster.exec(2, "tee", "/etc/fstab", text=entry)
    cluster.sh(2, "mkdir /bricks/new && mount /bricks/new")
    cluster.poweroff(2)
    cluster.poweron(2)
    mounted = cluster.exec(2, "findmnt", "--noheadings", "--types=xfs", "--output=SOURCE,TARGET").stdout
    assert mounted.split() == ["/dev/sdb", "/bricks/new"]
    assert "bricks-new.mount" in cluster.exec(2, "systemctl", "show", "--property=After", "glusterd").stdout


def test_no_process_on_a_node_may_set_the_clock(cluster: Lab) -> None:
    for run in (cluster.exec, cluster.ssh):
        capabilities = run(1, "setpriv", "--dump").stdout
        assert "sys_admin" in capabilities
        assert "sys_time" not in capabilities
