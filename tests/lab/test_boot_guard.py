"""Lost disks and snapshots, with real GlusterFS 11 and a stand-in for thin LVM. Every scenario includes a reboot."""

import json

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.machines.fstab import BOOT_OPTIONS
from nasclustergui.subsystems.gluster.boot_guard.program import DROP_IN, LATE_DISKS_UNIT
from tests.lab.cluster import Lab
from tests.lab.logins import command_line
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=320, snap=True, etcd=False, os="debian13")
GLUSTER = "gluster --mode=script"
WAIT_SECONDS = 120
DISK = "/dev/disk/by-id/lab-disk1"
HIDE_DISK = f"mv {DISK} {DISK}-hidden && mv /dev/labvg /dev/disk/hidden"
SHOW_DISK = f"mv {DISK}-hidden {DISK} && mv -T /dev/disk/hidden /dev/labvg"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    cluster.exec(3, "sed", "-i", f"s/defaults/{','.join(BOOT_OPTIONS)}/", "/etc/fstab")
    for volume, disk in (("data", "d1"), ("other", "d2")):
        bricks = " ".join(f"node{n}:/bricks/{disk}/{volume}" for n in cluster.spec.numbers)
        cluster.sh(1, f"{GLUSTER} volume create {volume} replica 3 {bricks} && {GLUSTER} volume start {volume}")
    cluster.sh(1, f"{GLUSTER} snapshot config activate-on-create enable")
    in_volume(cluster, "echo first >report")
    take_snapshot(cluster, "before")
    return cluster


def in_volume(cluster: Lab, script: str) -> str:
    return cluster.sh(1, f"mount -t glusterfs node1:/data /mnt && (cd /mnt && {script}) && umount /mnt").stdout


def take_snapshot(cluster: Lab, name: str) -> None:
    cluster.sh(1, f"{GLUSTER} snapshot create {name} data no-timestamp", timeout=WAIT_SECONDS)


def output_of(cluster: Lab, *words: str) -> str:
    result = cluster.hub(*command_line(cluster.profile_path, *words), check=False, timeout=WAIT_SECONDS)
    return " ".join((result.stdout + result.stderr).split())


def wait_for_status(cluster: Lab, text: str) -> None:
    assert wait_until(lambda: text in output_of(cluster, "status"), WAIT_SECONDS, pause=2), output_of(cluster, "status")


def wait_until_complete(cluster: Lab) -> None:
    def is_complete() -> bool:
        status = output_of(cluster, "status")
        return status.count(" 3/3 ") >= 2 and "snapshots" not in status and "boot guard" not in status

    assert wait_until(is_complete, WAIT_SECONDS, pause=2), output_of(cluster, "status")


def wait_on_node3(cluster: Lab, script: str) -> str:
    assert wait_until(lambda: cluster.sh(3, script, check=False).returncode == 0, WAIT_SECONDS, pause=1), script
    return cluster.sh(3, script).stdout


def wait_for_brick(cluster: Lab, volume: str) -> str:
    """Wait until node3's brick is online, and return its process ID."""
    return wait_on_node3(cluster, f"{GLUSTER} volume status {volume} | grep '^Brick node3' | grep -o ' Y .*'")


def reboot(cluster: Lab, *, glusterd_starts: bool = True) -> None:
    cluster.poweroff(3)
    cluster.poweron(3, wait=glusterd_starts)
    if glusterd_starts:
        cluster.wait_healthy()
        wait_for_brick(cluster, "other")
    else:
        has_failed = ("systemctl", "is-failed", "glusterd")
        assert wait_until(lambda: cluster.ssh(3, *has_failed, check=False).returncode == 0, WAIT_SECONDS, pause=1)


def test_missing_disk_stops_glusterd_until_the_guard_is_installed(cluster: Lab) -> None:
    wait_for_status(cluster, "The boot guard is missing or outdated on node1, node2")
    cluster.sh(3, f"{HIDE_DISK} && mkdir /var/lib/glusterd/snaps/invalid")
    verdict = output_of(cluster, "node", "may-reboot", "node3")
    assert "cannot mount its part of before" in verdict
    assert "/var/lib/glusterd/snaps/invalid" in verdict
    cluster.sh(3, "rmdir /var/lib/glusterd/snaps/invalid")

    reboot(cluster, glusterd_starts=False)
    wait_for_status(cluster, "glusterd on node3 cannot start")
    assert "Not mounted" in output_of(cluster, "gluster", "volume", "failed-disk", "data")

    run_app(cluster, "gluster", "peer", "repair", "node3", "--yes")
    run_app(cluster, "gluster", "peer", "boot-guard", "--yes")
    wait_for_brick(cluster, "other")
    assert "already installed" in output_of(cluster, "gluster", "peer", "boot-guard", "--yes")


def test_late_disk_is_mounted_and_healed_while_other_bricks_keep_running(cluster: Lab) -> None:
    reboot(cluster)
    other_process = wait_for_brick(cluster, "other")
    in_volume(cluster, "echo second >report")

    cluster.sh(3, SHOW_DISK)
    wait_on_node3(cluster, f"! systemctl is-active {LATE_DISKS_UNIT}")
    wait_on_node3(cluster, "grep second /bricks/d1/data/report")
    assert wait_for_brick(cluster, "other") == other_process
    wait_until_complete(cluster)
    assert output_of(cluster, "gluster", "snapshot", "show", "before").count("running") == 3


def test_damaged_records_are_moved_aside_and_fetched_again(cluster: Lab) -> None:
    cluster.sh(3, "cd /var/lib/glusterd/snaps && mkdir invalid && truncate -s 0 before/*/info")
    reboot(cluster)
    wait_on_node3(cluster, "grep first /run/gluster/snaps/*/brick3/data/report")
    cluster.sh(3, "cd /var/lib/glusterd && ls -d damaged-snapshot-*/invalid damaged-snapshot-*/before")
    wait_on_node3(cluster, f"test $({GLUSTER} snapshot list | grep -cx before) = 1")


def test_emptied_peer_records_are_restored(cluster: Lab) -> None:
    run_app(cluster, "gluster", "peer", "boot-guard", "--ensure", "--yes")
    cluster.sh(3, "truncate -s 0 /var/lib/glusterd/peers/*")
    reboot(cluster)
    wait_for_brick(cluster, "data")
    wait_on_node3(cluster, "grep first /run/gluster/snaps/*/brick3/data/report")


def test_glusterd_restarts_with_the_mount_of_a_failed_snapshot(cluster: Lab) -> None:
    cluster.sh(3, "rm /dev/labvg/*")
    bricks = json.loads(run_app(cluster, "gluster", "snapshot", "show", "before", "--json"))
    assert [brick["name"][:5] for brick in bricks if brick["lost"]] == ["node3"]
    cluster.sh(3, "xfs_io -x -c shutdown /run/gluster/snaps/*/brick3 && systemctl restart glusterd")
    cluster.wait_healthy()
    wait_for_brick(cluster, "other")


def test_node_boots_after_a_disk_replacement(cluster: Lab) -> None:
    cluster.sh(1, f"{GLUSTER} volume reset-brick data node3:/bricks/d1/data start")
    cluster.sh(3, f"rm -r /bricks/d1/data {DROP_IN} && systemctl daemon-reload")
    replacement = ("gluster", "volume", "failed-disk", "data", "--brick", "node3:/bricks/d1/data")
    assert "are not copied to the new brick" in run_app(cluster, *replacement, "--dry-run")
    run_app(cluster, *replacement, "--yes")
    run_app(cluster, "node", "may-reboot", "node3")

    reboot(cluster)
    wait_for_brick(cluster, "data")
    assert cluster.sh(3, "cat /bricks/d1/data/report").stdout == "second\n"
    wait_for_status(cluster, "Volume data has incomplete snapshots")


def test_incomplete_snapshot_gives_files_but_is_not_restored(cluster: Lab) -> None:
    restore = ("gluster", "snapshot", "restore", "before", "--yes", "--confirm", "data")
    assert "Restore files" in run_app(cluster, *restore, status=Exit.INVALID)
    assert "lost" in run_app(cluster, "gluster", "snapshot", "show", "before")
    in_volume(cluster, "rm report")
    run_app(cluster, "restore", "files", "report", "--volume", "data", "--yes")
    assert in_volume(cluster, "cat report") == "first\n"

    run_app(cluster, "gluster", "snapshot", "delete", "before", "--yes", "--confirm", "before")
    reboot(cluster)
    wait_until_complete(cluster)


def test_restored_volume_waits_for_its_disk(cluster: Lab) -> None:
    take_snapshot(cluster, "after")
    run_app(cluster, "gluster", "snapshot", "restore", "after", "--yes", "--confirm", "data")
    cluster.sh(3, HIDE_DISK)
    reboot(cluster)
    cluster.sh(1, f"{GLUSTER} volume start data force", check=False)
    assert cluster.sh(3, "find /run/gluster/snaps -name .glusterfs").stdout == ""
    in_volume(cluster, "echo third >report")

    cluster.sh(3, SHOW_DISK)
    wait_on_node3(cluster, "grep third /run/gluster/snaps/*/brick3/data/report")
    reboot(cluster)
    wait_until_complete(cluster)
