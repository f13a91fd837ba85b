"""Disk preparation and GlusterFS snapshots on real thin LVM, in a guest with its own kernel."""

import json

import pytest

from tests.lab.cluster import Lab
from tests.lab.logins import command_line
from tests.lab.procs import wait_until
from tests.lab.slow_commands import WAIT_SECONDS, change, in_volume, output_of

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = dict(nodes=0, guests=1, guest_gluster=True, etcd=False)
BRICK_DISK = "/bricks/vdd"
PREPARE = ("node", "disk", "prepare", "node1", "/dev/vdd", "--thin", "--ensure")


def logical_volumes(cluster: Lab) -> list[dict[str, str]]:
    output = cluster.sh(1, "lvs --reportformat json -o lv_name,lv_dm_path,segtype,origin", timeout=WAIT_SECONDS).stdout
    return json.loads(output)["report"][0]["lv"]


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    assert change(cluster, *PREPARE, confirm="node1")["changed"]
    return cluster


def test_prepared_disk_is_a_thin_volume_that_is_mounted_after_a_power_cut(cluster: Lab) -> None:
    by_type = {volume["segtype"]: volume for volume in logical_volumes(cluster)}
    assert set(by_type) == {"thin-pool", "thin"}
    cluster.sh(1, f"echo kept >{BRICK_DISK}/file && sync")

    cluster.poweroff(1)
    cluster.poweron(1)

    mounted = cluster.sh(1, f"findmnt -n -o SOURCE,FSTYPE {BRICK_DISK}").stdout.split()
    assert mounted == [by_type["thin"]["lv_dm_path"], "xfs"]
    assert cluster.sh(1, f"cat {BRICK_DISK}/file").stdout == "kept\n"
    assert not change(cluster, *PREPARE)["changed"]


def test_snapshot_is_not_taken_for_the_brick_at_boot(cluster: Lab) -> None:
    def reboot_with_source(source: str) -> None:
        set_source(source)
        cluster.poweroff(1)
        cluster.poweron(1)

    def set_source(source: str) -> None:
        cluster.sh(1, f'sed -i "\\|{BRICK_DISK} |s|^[^ ]*|{source}|" /etc/fstab && sync', timeout=WAIT_SECONDS)

    change(cluster, "gluster", "volume", "create", "data", f"node1:{BRICK_DISK}/data")
    cluster.sh(1, "gluster --mode=script snapshot create twin data no-timestamp", timeout=WAIT_SECONDS)
    (snapshot,) = (volume["lv_dm_path"] for volume in logical_volumes(cluster) if volume["origin"])
    origin = cluster.sh(1, f"findmnt --fstab -n -o SOURCE {BRICK_DISK}").stdout.strip()
    assert origin.endswith("-brick")
    assert "old data" not in output_of(cluster, "node", "may-reboot", "node1")

    set_source(f"UUID=$(lsblk -n -o UUID {origin})")
    assert "could come back with old data" in output_of(cluster, "node", "may-reboot", "node1")
    assert not change(cluster, *PREPARE)["changed"]

    reboot_with_source(snapshot)
    assert wait_until(
        lambda: "a snapshot is mounted in place of a brick" in output_of(cluster, "status"), WAIT_SECONDS, pause=5
    )
    reboot_with_source(origin)
    assert wait_until(lambda: " 1/1 " in output_of(cluster, "status"), WAIT_SECONDS, pause=5)
    cluster.sh(1, "gluster --mode=script snapshot delete twin", timeout=WAIT_SECONDS)


def test_restored_snapshot_has_the_earlier_data(cluster: Lab) -> None:
    checksums = in_volume(cluster, "head -c 1M /dev/urandom >report && sync report && md5sum *")

    change(cluster, "gluster", "snapshot", "create", "before", "data")
    assert len([volume for volume in logical_volumes(cluster) if volume["origin"]]) == 1
    assert in_volume(cluster, "echo overwritten >report && touch later && md5sum *") != checksums

    change(cluster, "gluster", "snapshot", "restore", "before", confirm="data")
    assert in_volume(cluster, "md5sum *") == checksums


def test_snapshot_that_was_deleted_while_in_use_is_reported(cluster: Lab) -> None:
    def devices() -> set[str]:
        return {volume["lv_dm_path"] for volume in logical_volumes(cluster)}

    def status() -> str:
        return cluster.hub(*command_line(cluster.profile_path, "status"), check=False, timeout=WAIT_SECONDS).stdout

    snapshot = "gluster --mode=script snapshot"
    cluster.sh(1, f"{snapshot} create kept data no-timestamp", timeout=WAIT_SECONDS)
    needed = devices()
    cluster.sh(1, f"{snapshot} create busy data no-timestamp && {snapshot} activate busy", timeout=WAIT_SECONDS)
    (orphan,) = devices() - needed
    cluster.sh(1, f'systemd-run --unit=reader --working-directory="$(findmnt -n -o TARGET {orphan})" sleep 3600')
    delete = command_line(cluster.profile_path, "gluster", "snapshot", "delete", "busy", "--yes", "--confirm", "busy")
    result = cluster.hub(*delete, check=False, timeout=WAIT_SECONDS)
    assert result.returncode
    assert f"could not remove node1:{orphan}" in result.stderr
    assert wait_until(lambda: f"no longer knows {orphan}." in status(), WAIT_SECONDS, pause=5)

    cluster.sh(1, f"systemctl stop reader && umount {orphan} && lvremove --yes {orphan}", timeout=WAIT_SECONDS)
    change(cluster, "gluster", "snapshot", "delete", "kept", confirm="kept")
    assert "orphaned" not in status()
