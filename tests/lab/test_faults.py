"""The faults that the lab can inject into a node, and the recovery from them."""

import time
from collections.abc import Iterator

import pytest

from tests.lab import freezing
from tests.lab.cluster import Lab
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.services.etcd import etcdctl

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=2, disk_mb=300)


@pytest.fixture(autouse=True)
def whole_again(cluster: Lab) -> Iterator[None]:
    """Leave the lab healthy for the next test."""
    yield
    for status in cluster.status():
        if not status.on:
            cluster.poweron(status.n)
        if status.frozen:
            cluster.thaw(status.n)
        if not status.plugged:
            cluster.plug(status.n)
    cluster.wait_healthy()


def responds(cluster: Lab, n: int) -> bool:
    done = cluster.hub("timeout", "5", "ssh", "-F", str(cluster.paths.ssh_config), f"node{n}", "true", check=False)
    return done.returncode == 0


def is_registered(cluster: Lab, n: int) -> bool:
    return bool(etcdctl(cluster.spec, "get", "--print-value-only", f"/cluster/nodes/node{n}/status").stdout.strip())


def boot_id(cluster: Lab, n: int) -> str:
    return cluster.exec(n, "cat", "/proc/sys/kernel/random/boot_id").stdout


def test_power_off_keeps_disks_and_files(cluster: Lab) -> None:
    cluster.sh(3, "echo kept > /bricks/d1/file; echo kept > /root/file; touch /run/file")
    before = boot_id(cluster, 3)
    cluster.poweroff(3)
    assert not responds(cluster, 3)
    assert [status.on for status in cluster.status()] == [True, True, False]
    with pytest.raises(LabError, match="node3 is off"):
        cluster.exec(3, "true")
    cluster.poweroff(3)  # the second call does nothing
    cluster.poweron(3)
    assert cluster.exec(3, "cat", "/bricks/d1/file", "/root/file").stdout == "kept\nkept\n"
    assert cluster.exec(3, "ls", "/run/file", check=False).returncode == 2
    assert boot_id(cluster, 3) != before
    assert responds(cluster, 3)


def test_peers_and_etcd_notice_a_power_cut(cluster: Lab) -> None:
    assert wait_until(lambda: is_registered(cluster, 3), 10, pause=0.2)
    cluster.poweroff(3)
    assert wait_until(lambda: "Disconnected" in cluster.exec(1, "gluster", "pool", "list").stdout, 10, pause=0.1)
    assert wait_until(lambda: not is_registered(cluster, 3), 25, pause=0.5)
    cluster.poweron(3)
    assert wait_until(lambda: is_registered(cluster, 3), 25, pause=0.5)


def test_replicated_volume_keeps_serving_through_a_power_cut(cluster: Lab) -> None:
    gluster = ("gluster", "--mode=script", "volume")
    bricks = [f"node{n}:/bricks/d2/brick" for n in cluster.spec.numbers]
    cluster.exec(1, *gluster, "create", "vol", "replica", "3", *bricks)
    try:
        cluster.exec(1, *gluster, "start", "vol")
        cluster.sh(1, "mkdir -p /media/vol && mount -t glusterfs localhost:/vol /media/vol && echo one > /media/vol/a")
        cluster.poweroff(3)
        cluster.sh(1, "echo two > /media/vol/b", timeout=60)
        cluster.poweron(3)
        cluster.wait_healthy()
        healed = "test -e /bricks/d2/brick/b || { gluster volume heal vol; exit 1; }"
        assert wait_until(lambda: cluster.sh(3, healed, check=False).returncode == 0, 40, pause=0.5)
    finally:
        cluster.sh(1, "umount -l /media/vol", check=False)
        cluster.exec(1, *gluster, "stop", "vol", "force", check=False)
        cluster.exec(1, *gluster, "delete", "vol")


def test_unplugged_cable_loses_carrier_and_stays_unplugged_after_reboot(cluster: Lab) -> None:
    cluster.unplug(2)
    assert "NO-CARRIER" in cluster.exec(2, "ip", "link", "show", "eth0").stdout
    assert not responds(cluster, 2)
    cluster.poweroff(2)
    cluster.poweron(2)
    assert not responds(cluster, 2)
    assert [status.plugged for status in cluster.status()] == [True, False, True]
    cluster.plug(2)
    assert wait_until(lambda: responds(cluster, 2), 10)


@pytest.mark.parametrize("way", ["control group", "signals"])
def test_frozen_node_hangs_and_resumes(cluster: Lab, way: str, monkeypatch: pytest.MonkeyPatch) -> None:
    if way == "signals":  # the fallback for hosts without cgroup v2
        monkeypatch.setattr(freezing, "_freezer_file", lambda paths, n: None)
    cluster.exec(
        2, "systemd-run", "--quiet", "--unit=ticker", "sh", "-c", "while :; do date >> /run/ticks; sleep 0.1; done"
    )
    assert wait_until(lambda: cluster.sh(2, "test -s /run/ticks", check=False).returncode == 0, 10)
    cluster.freeze(2)
    assert cluster.status()[1].frozen
    assert not responds(cluster, 2)
    ticks = cluster.sh(2, "wc -l < /run/ticks").stdout  # processes started by `exec` are outside the node's cgroup
    time.sleep(0.5)
    assert cluster.sh(2, "wc -l < /run/ticks").stdout == ticks
    cluster.thaw(2)
    assert wait_until(lambda: cluster.sh(2, "wc -l < /run/ticks").stdout != ticks, 10)
    cluster.exec(2, "systemctl", "stop", "ticker")
    assert responds(cluster, 2)


def test_frozen_node_can_be_powered_off_and_on(cluster: Lab) -> None:
    cluster.freeze(2)
    cluster.poweroff(2)
    cluster.poweron(2)
    assert not cluster.status()[1].frozen
    assert responds(cluster, 2)


def test_reboot_and_poweroff_from_inside(cluster: Lab) -> None:
    before = boot_id(cluster, 3)
    cluster.ssh(3, "systemctl", "reboot", check=False)
    assert wait_until(
        lambda: cluster.status()[2].on and responds(cluster, 3) and boot_id(cluster, 3) != before,
        60,
        pause=0.2,
    )
    assert "-1" in cluster.exec(3, "journalctl", "--list-boots", "--no-pager").stdout
    cluster.ssh(3, "systemctl", "poweroff", check=False)
    assert wait_until(lambda: not cluster.status()[2].on, 60, pause=0.1)
    assert not responds(cluster, 3)
