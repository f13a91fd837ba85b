"""Quotas do not block heals, and a brick replacement keeps them working."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.smb_cluster import run_app
from tests.lab.test_directory_attributes import alerts, change

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 2, "etcd": False}


def create_mounted(lab: Lab, name: str) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/{name}" for n in (1, 2, 3))
    lab.sh(1, f"gluster volume create {name} replica 3 {bricks} && gluster volume start {name}")
    lab.sh(1, f"mount --mkdir -t glusterfs node1:/{name} /mnt/{name}")
    lab.sh(1, f"cd /mnt/{name} && mkdir -p team/old/sub && echo kept > team/old/sub/file")


def test_heal_that_a_quota_blocks_is_explained_and_finished(cluster: Lab) -> None:
    create_mounted(cluster, "stuck")
    cluster.sh(1, "gluster volume quota stuck enable && gluster volume quota stuck limit-usage /team 30MB")
    assert "quotas can block heals" in alerts(cluster)
    cluster.sh(3, "kill -KILL $(cat /run/gluster/vols/stuck/*-stuck.pid)")
    cluster.sh(1, "cd /mnt/stuck/team && rm -r old && mkdir -p old/new && gluster volume start stuck force")
    assert wait_until(lambda: cluster.sh(1, "gluster volume heal stuck", check=False).returncode == 0, 60, pause=2)
    assert "Quotas may be blocking" in run_app(cluster, "gluster", "volume", "heal", "stuck", "diagnose", status=1)
    change(cluster, "heal", "stuck")
    assert cluster.sh(3, "ls /bricks/d1/stuck/team/old").stdout == "new\n"
    assert "quotas can block heals" not in alerts(cluster)


def test_replacement_restarts_the_quota_daemon_and_survives_a_refused_crawl(cluster: Lab) -> None:
    create_mounted(cluster, "limited")
    create_mounted(cluster, "data")
    change(cluster, "quota", "limited", "enable")
    assert "use-anonymous-inode: no" in cluster.sh(1, "gluster volume info limited").stdout
    cluster.sh(1, "gluster volume quota limited limit-usage /team 30MB")
    # The new self-heal daemon takes the running brick for another node's.
    cluster.sh(3, "hostname renamed && kill -KILL $(cat /run/gluster/shd/data/*.pid)")
    cluster.sh(3, "sleep 2 && gluster volume start data force")
    assert "host name has changed" in change(cluster, "heal", "data", "full", status=1)
    change(cluster, "replace-brick", "data", "node2:/bricks/d1/data", "node2:/bricks/d2/data")
    last_heal = cluster.sh(1, "grep 'heal data full' /var/log/glusterfs/cmd_history.log | tail -n 1").stdout
    assert "Commit failed" in last_heal
    assert cluster.sh(2, "cat /bricks/d2/data/team/old/sub/file").stdout == "kept\n"
    for n in (1, 2, 3):
        assert "gluster/quotad" in cluster.sh(n, "ps -ww -C glusterfs -o args=").stdout
    cluster.sh(1, "dd if=/dev/zero of=/mnt/limited/team/more bs=1M count=1 conv=fsync")
