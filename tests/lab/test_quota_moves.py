"""With quotas, a directory that is moved while a brick is away is whole on all bricks before a GO."""

import json
from pathlib import Path

import pytest

from tests.lab.cluster import Lab
from tests.lab.logins import cli
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import run_app
from tests.lab.test_directory_attributes import alerts, change
from tests.lab.test_quota_heals import create_mounted

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 2, "etcd": False}


def move_directories_without(lab: Lab, n: int, name: str) -> None:
    """GlusterFS heals about half of them as empty directories that belong to root."""
    folders = "mkdir -p a$i/dir/sub b$i && head -c 1M /dev/urandom > a$i/dir/sub/file && chown -R 1234:50 a$i/dir"
    acl = "setfattr -n user.DOSATTRIB -v hidden a$i/dir && setfattr -n security.NTACL -v acl a$i/dir"
    lab.sh(
        1, f"mkdir /mnt/{name}/team/{n} && cd /mnt/{name}/team/{n} && for i in $(seq 8); do {folders} && {acl}; done"
    )
    lab.poweroff(n)
    lab.sh(1, f"cd /mnt/{name}/team/{n} && for i in $(seq 8); do mv a$i/dir b$i/; done && rm -r ../old/sub a1")
    lab.poweron(n)
    lab.sh(1, f"mkdir /mnt/{name}/team/old/sub")


def trees(lab: Lab, name: str) -> list[str]:
    script = (Path(__file__).parent / "scripts" / "brick_tree.py").read_text()
    return [json.loads(lab.exec(n, "python3", "-", f"/bricks/d1/{name}/team", text=script).stdout) for n in (1, 2, 3)]


def reboot_answer(lab: Lab) -> str:
    return cli(lab, lab.profile_path, "node", "may-reboot", "node1", "--json")[1]


def test_moved_directories_are_complete_before_a_go(cluster: Lab) -> None:
    create_mounted(cluster, "moved")
    cluster.sh(1, "gluster volume set moved cluster.use-anonymous-inode no && gluster volume quota moved enable")
    cluster.sh(1, "gluster volume quota moved limit-usage /team 100MB")
    move_directories_without(cluster, 2, "moved")
    heal = "gluster volume heal moved; gluster volume heal moved info"
    assert wait_until(lambda: cluster.sh(1, heal).stdout.count("entries: 0") == 3, 120, pause=2)
    first, second, _third = trees(cluster, "moved")
    assert first != second
    assert "not compared after an outage" in alerts(cluster)
    assert "have not been compared" in reboot_answer(cluster)

    run_app(cluster, "gluster", "guard", "install", "--yes")
    for outage in (None, 3):  # The directories that are already empty, and then those of a new outage
        if outage:
            move_directories_without(cluster, outage, "moved")
        assert wait_until(lambda: json.loads(reboot_answer(cluster))["answer"] == "go", 180), reboot_answer(cluster)
        first, second, third = trees(cluster, "moved")
        assert first == second == third
    usage = "getfattr --only-values -n trusted.glusterfs.quota.size.1 /bricks/d1/moved/team | od -An -tx1"
    assert len({cluster.sh(n, usage).stdout for n in (1, 2, 3)}) == 1


def test_move_that_one_brick_refuses_is_repaired_and_then_prevented(cluster: Lab) -> None:
    def move_without_a_brick(count: int) -> bool:
        """Return whether all moves succeed."""
        cluster.sh(2, "kill -KILL $(cat /run/gluster/vols/split/*-split.pid)")
        there_and_back = "mv old/sub new/ && mv new/sub old/"
        moves = f"mv new/sub old/; for i in $(seq {count}); do {there_and_back} || exit; done"
        status = cluster.sh(1, f"cd /mnt/split/team; {moves}", check=False, timeout=600).returncode
        cluster.sh(1, "gluster volume start split force")
        return status == 0

    def assert_whole_at_go() -> None:
        is_go = wait_until(lambda: json.loads(reboot_answer(cluster))["answer"] == "go", 400, pause=5)
        assert is_go, reboot_answer(cluster)
        first, second, third = trees(cluster, "split")
        assert first == second == third
        assert cluster.sh(1, "cd /mnt/split/team; cat */sub/file */sub/a/b/file").stdout == "kept\nx\n"

    create_mounted(cluster, "split")
    change(cluster, "quota", "split", "enable")
    for n in (1, 2, 3):
        cluster.sh(n, "systemctl stop nascluster-verify-watch")
    cluster.sh(1, "gluster volume quota split limit-usage /team 100MB")
    cluster.sh(1, "gluster volume set split cluster.read-subvolume-index 0")  # glusterd writes the volfiles anew.
    cluster.sh(1, "cd /mnt/split/team && mkdir -p new old/sub/a/b && echo x > old/sub/a/b/file")
    assert not move_without_a_brick(3000)
    cluster.sh(1, "gluster volume reset split cluster.read-subvolume-index")
    for n in (1, 2, 3):
        cluster.sh(n, "systemctl start nascluster-verify-watch")
    assert_whole_at_go()

    assert move_without_a_brick(200)
    assert_whole_at_go()
    assert cluster.sh(1, "stat -c %a /var/lib/glusterd/quotad/quotad.vol").stdout == "600\n"
