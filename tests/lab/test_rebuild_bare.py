"""Rebuild and replace nodes that the setup installed, with a password, firewalls and a storage network."""

from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.rebuilding import VolumeClient, brick_checksums, change, step_titles, trust
from tests.lab.test_add_service import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "bare": True, "blank_disks": 1, "storage_network": True}
BRICK = "/bricks/sdb/data"


def enable_firewall(cluster: Lab, n: int) -> None:
    cluster.exec(n, "tee", "/etc/nftables.conf", text=ONLY_SSH)
    cluster.exec(n, "systemctl", "enable", "--now", "nftables")


def test_cluster_outlives_a_system_disk_and_a_machine(cluster: Lab, tmp_path: Path) -> None:
    for n in cluster.spec.numbers:
        enable_firewall(cluster, n)
    workstation = Workstation(cluster, tmp_path)
    workstation.describe(
        MANAGERS,
        ssh={"user": "admin", "config": ""},
        services={"volume": "data"},
        storage={"network": "10.78.0.0/24"},
        time_servers=["10.77.0.1"],
    )
    (tmp_path / "password").write_text(cluster.credentials["ssh"]["admin"])
    password = f"--password-file={tmp_path / 'password'}"
    workstation.setup("--yes", password, *(trust(cluster, n) for n in (1, 2, 3)))
    client = VolumeClient(cluster, 2, "data")
    client.write(server=2)

    cluster.reinstall(1)
    enable_firewall(cluster, 1)
    client.write(server=2)
    preview = workstation.run("node", "rebuild", "nas1", "--dry-run", password, trust(cluster, 1))
    assert "was found on /dev/sdb" in preview.stdout, preview.stderr
    refused = workstation.setup("--yes", password, status=Exit.INVALID)
    assert "bricks of this cluster (data)" in refused["error"]
    assert "wipe" not in refused["hint"]
    assert "Install your SSH key on nas1" in step_titles(change(workstation, "node", "rebuild", "nas1", password))
    assert brick_checksums(cluster, 1, BRICK) == brick_checksums(cluster, 2, BRICK)
    assert cluster.sh(1, "uname -n; grep -rh ^NTP /etc/systemd/timesyncd.conf.d").stdout == "nas1\nNTP=10.77.0.1\n"
    assert step_titles(workstation.setup("--yes", password)) == ["Record what has been set up"]

    cluster.poweroff(3)
    client.write(server=1)
    machine = ("--host", cluster.address(4), trust(cluster, 4), "--disk=sdb", password)
    change(workstation, "node", "replace", "nas3", "nas4", *machine)
    assert f"10.78.0.14:{BRICK}" in cluster.sh(1, "gluster volume info data").stdout
    assert brick_checksums(cluster, 4, BRICK) == brick_checksums(cluster, 2, BRICK)
    client.verify(server=4)
