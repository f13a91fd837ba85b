"""A cluster with SMB shares is shut down by command and by its UPS, and a client gets all its files back."""

import hashlib
import json
import os
import socket
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.nut import add_nut_source
from tests.lab.power import power_problem_keys, run_app, start_cluster, switch_on, wait_until_off
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT
from tests.lab.smb_cluster import smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "shares": True, "os": "debian13"}
UPS = "power/ups/ups@10.77.0.11"


class Client:
    """Writes files over SMB, and remembers the checksums of those that were acknowledged."""

    def __init__(self, lab: Lab, directory: Path) -> None:
        self._lab = lab
        self._file = directory / "file"
        self._checksums: dict[str, str] = {}

    def write(self) -> bool:
        name = os.urandom(6).hex()
        self._file.write_bytes(os.urandom(200_000))
        if smbclient(self._lab, FLOATING_ADDRESSES[0], f"put {self._file} {name}", seconds=30).returncode:
            return False
        self._checksums[name] = hashlib.sha256(self._file.read_bytes()).hexdigest()
        return True

    def verify(self) -> None:
        for name, checksum in self._checksums.items():
            result = smbclient(self._lab, FLOATING_ADDRESSES[1], f"get {name} {self._file}")
            assert result.returncode == 0, result
            assert hashlib.sha256(self._file.read_bytes()).hexdigest() == checksum
        assert self.write()


@pytest.fixture
def client(cluster: Lab, tmp_path: Path) -> Client:
    client = Client(cluster, tmp_path)
    assert wait_until(client.write, 60, pause=1)
    return client


def set_ups_status(lab: Lab, status: str) -> None:
    lab.exec(1, "tee", "/etc/nut/lab.seq", text=f"ups.status: {status}\nbattery.charge: 80\nTIMER 1\n")


def test_shutdown_and_start(cluster: Lab, client: Client) -> None:
    unit = f"[Service]\nWorkingDirectory={MOUNT_POINT}\nExecStart=/bin/sleep infinity\n"
    cluster.exec(2, "tee", "/etc/systemd/system/indexer.service", text=unit)
    cluster.exec(2, "systemctl", "start", "indexer")
    mac = cluster.exec(3, "cat", "/sys/class/net/eth0/address").stdout.strip().replace(":", "")
    run_app(cluster, "cluster", "shutdown", "--yes")
    wait_until_off(cluster, 1, 2, 3)

    cluster.poweron(1, wait=False)
    with on_hub(cluster.name), socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.bind(("", 9))
        listener.settimeout(10)
        output = run_app(cluster, "cluster", "start", "--yes", "--timeout=25", status=Exit.NOT_IN_EFFECT)
        assert "Waiting for node2, node3" in output
        assert bytes.fromhex("ff" * 6 + mac * 16) in {listener.recv(200), listener.recv(200)}
    assert power_problem_keys(cluster) == {"power/start"}

    switch_on(cluster, 2, 3)
    start_cluster(cluster)
    client.verify()
    cluster.exec(2, "systemctl", "is-active", "indexer")
    cluster.exec(2, "systemctl", "stop", "indexer")
    assert not power_problem_keys(cluster)


def test_low_battery(cluster: Lab, client: Client) -> None:
    for n in (1, 2, 3):  # The shares' mount may end together with CTDB, which starts it.
        cluster.sh(n, "echo 'localhost:/files /mnt glusterfs noauto 0 0' >>/etc/fstab && mount /mnt")
    add_nut_source(cluster)
    cluster.exec(1, "mkdir", "-p", "/etc/nut")
    set_ups_status(cluster, "OL")
    setup = ("cluster", "ups", "setup", "--node=node1", "--driver=dummy-ups", "--port=lab.seq", "--yes")
    run_app(cluster, *setup)
    set_ups_status(cluster, "OB RB")
    assert wait_until(lambda: power_problem_keys(cluster) == {f"{UPS}/battery", f"{UPS}/replace"}, 60, pause=2)

    set_ups_status(cluster, "OB LB")
    assert wait_until(lambda: not client.write(), 60, pause=0.5)
    set_ups_status(cluster, "OL")
    wait_until_off(cluster, 1, 2, 3)
    switch_on(cluster, 1, 2, 3)
    assert wait_until(client.write, 240, pause=3)  # Without the application
    for n in (1, 2, 3):
        records = cluster.exec(n, "ls", "-tr", "/var/lib/nascluster/shutdown").stdout.split()
        assert records == ["shares", "gluster-mounts", "gluster", "etcd"]
    start_cluster(cluster)
    client.verify()
    assert all(
        node["protected"] for node in json.loads(run_app(cluster, "cluster", "ups", "status", "--json"))["nodes"]
    )

    cluster.exec(3, "systemctl", "stop", "nut-monitor")
    cluster.exec(1, "systemctl", "stop", "nut-driver@ups")
    assert power_problem_keys(cluster) == {f"{UPS}/stale", "power/ups/node3/unprotected"}
    run_app(cluster, "cluster", "ups", "remove", "--yes")
    assert not power_problem_keys(cluster)
    run_app(cluster, *setup)
