"""Lab nodes boot like real machines: disks are in fstab, services are enabled, and disabled services stay stopped."""

import pytest

from tests.lab.cluster import Lab

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "disks": 2, "disk_mb": 300, "balancers": 1, "docker": 1, "prometheus": 1}
UNITS = (
    "containerd", "docker", "etcd", "glusterd", "haproxy", "keepalived", "nas-agent", "prometheus",
    "prometheus-alertmanager", "prometheus-node-exporter", "stand-in-nas",
)  # fmt: skip


def test_brick_disks_can_be_mounted_from_fstab(cluster: Lab) -> None:
    columns = ("--noheadings", "--raw", "--types=xfs", "--output=SOURCE,TARGET")
    mounted = cluster.exec(1, "findmnt", *columns).stdout
    assert sorted(mounted.split()[1::2]) == ["/bricks/d1", "/bricks/d2"]  # systemd mounts them in parallel
    cluster.exec(1, "umount", "/bricks/d1", "/bricks/d2")
    cluster.exec(1, "mount", "--all")
    assert sorted(cluster.exec(1, "findmnt", *columns).stdout.splitlines()) == sorted(mounted.splitlines())


def test_services_are_enabled_and_stay_stopped_once_disabled(cluster: Lab) -> None:
    assert cluster.exec(1, "systemctl", "is-enabled", *UNITS).stdout.split() == ["enabled"] * len(UNITS)
    cluster.exec(1, "systemctl", "disable", *UNITS)
    cluster.poweroff(1)
    cluster.poweron(1)
    cluster.exec(1, "systemctl", "is-system-running", "--wait", check=False)
    assert cluster.exec(1, "systemctl", "is-active", *UNITS, check=False).stdout.split() == ["inactive"] * len(UNITS)
