"""A failover volume beside GlusterFS shares, from its creation to its deletion.

Ceph, CTDB, Samba and btrfs are real. The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

import json

import pytest

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import Writer, agent_phases, blocklist, file_system_errors, holder, mounting_nodes
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
FAST_SHARE = "projects"


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Lab:
    run_app(cluster, "share", "create", FAST_SHARE, VOLUME, "--yes")
    return cluster


def listed(lab: Lab) -> dict[str, dict]:
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "failover-volume", "list", "--json", timeout=300)
    return {volume["name"]: volume for volume in json.loads(result.stdout)}


def test_only_the_holder_has_the_files(office: Lab) -> None:
    n = holder(office, VOLUME)
    assert listed(office)[VOLUME]["holder"] == f"node{n}"
    office.exec(n, "btrfs", "subvolume", "show", f"{MOUNT_POINT}/{FAST_SHARE}")
    assert office.sh(n % 3 + 1, f"ls -A {MOUNT_POINT}; stat -c %a {MOUNT_POINT}").stdout == "0\n"
    assert f"\\\\{ADDRESS}\\{FAST_SHARE}" in run_app(office, "share", "show", FAST_SHARE)


def test_move_and_growth_lose_nothing_and_fence_nobody(office: Lab) -> None:
    target = holder(office, VOLUME) % 3 + 1
    with Writer(office, FAST_SHARE, flushes=False, interval=0.05) as writer:
        writer.wait_for_writes()
        run_app(office, "failover-volume", "move", VOLUME, f"node{target}", "--yes")
        assert mounting_nodes(office, VOLUME) == [target]
        writer.wait_for_writes()
        run_app(office, "failover-volume", "grow", VOLUME, "3GB", "--yes")
        writer.wait_for_writes()
    assert (writer.lost_files(), blocklist(office)) == ([], [])
    assert f"{3 << 20} blocks of size 1024" in smbclient(office, ADDRESS, "ls", share=FAST_SHARE).stdout


def test_volume_with_another_mount_does_not_move(office: Lab) -> None:
    n = holder(office, VOLUME)
    office.exec(n, "mount", "--bind", MOUNT_POINT, "/mnt")
    try:
        assert "also mounted at /mnt" in run_app(office, "failover-volume", "move", VOLUME, "--yes", status=1)
    finally:
        office.exec(n, "umount", "/mnt")
    assert holder(office, VOLUME) == n


def test_copies_on_the_server_do_not_deadlock_the_commits(office: Lab) -> None:
    script = f"""cd {MOUNT_POINT}/{FAST_SHARE} && mkdir clones && cd clones || exit
        for worker in 1 2 3 4; do
            for n in $(seq 150); do echo $n > $worker && cp --reflink=always $worker $worker-$n || exit; done &
        done
        wait; sync -f . && ls | wc -l"""
    assert office.sh(holder(office, VOLUME), script, timeout=300).stdout == "604\n"


def test_volume_that_no_node_can_mount_disturbs_no_other_share(office: Lab) -> None:
    run_app(office, "failover-volume", "create", "broken", "--size=1GB", "--yes")
    n = holder(office, "broken")
    erase = "dd if=/dev/zero of=$device bs=64k seek=1 count=1 oflag=direct"  # The superblock
    with (
        Writer(office, FAST_SHARE, flushes=False) as neighbour,
        Writer(office, SHARE, flushes=False, address=FLOATING_ADDRESSES[0]) as other,
    ):
        script = "device=$(findmnt -n -o SOURCE /srv/failover/broken) && systemctl stop nascluster-volume@broken"
        office.sh(n, f"{script} && umount /srv/failover/broken && {erase}; systemctl start nascluster-volume@broken")
        assert wait_until(lambda: "failed" in agent_phases(office, n), 120, pause=1)
        assert not wait_until(lambda: mounting_nodes(office, VOLUME) != [n], 60, pause=2)
        assert "cannot mount the volume" in listed(office)["broken"]["error"]
        neighbour.wait_for_writes()
        other.wait_for_writes()
    assert neighbour.lost_files() == []
    run_app(office, "failover-volume", "delete", "broken", "--yes", "--confirm=broken")
    assert list(listed(office)) == [VOLUME]


def test_fence_of_a_frozen_holder_is_lifted_once_it_has_cleaned_up(office: Lab) -> None:
    n = holder(office, VOLUME)
    with Writer(office, FAST_SHARE, flushes=True) as writer:
        writer.wait_for_writes()
        office.unplug(n)
        office.freeze(n)
        try:
            writer.wait_for_writes(10)
            assert office.address(n) in office.exec(n % 3 + 1, "ceph", "osd", "blocklist", "ls").stdout
        finally:
            office.thaw(n)
            office.plug(n)
        assert wait_until(lambda: not blocklist(office), 480, pause=5)
        writer.wait_for_writes()
    assert (writer.lost_files(), file_system_errors(office, VOLUME)) == ([], "")
