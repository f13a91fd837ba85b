"""One cluster lives through years of events, from bare Debian 13 machines on, while an SMB client keeps writing.

Only the application changes the cluster. The test handles the hardware and the installation of the operating system.
"""

import hashlib
import shutil
import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from tests.lab.backups import run_with_backup
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.paths import HUB_ADDRESS
from tests.lab.power import switch_on, wait_until_off
from tests.lab.procs import wait_until
from tests.lab.rebuilding import change, trust
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SHARE, SMB_PASSWORD, SMB_USER, VOLUME
from tests.lab.smb_cluster import WritingClient
from tests.lab.test_add_service import ONLY_SSH

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 5, "bare": True, "blank_disks": 2, "authorized_key": False}
REPLICAS = 3
NEW_ADDRESS = "10.77.0.33"
# systemd does this itself at each boot, except in a container. Sandboxed services would not see later mounts.
SHARED_MOUNTS = """\
[Unit]
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
ExecStart=mount --make-rshared /

[Install]
WantedBy=sysinit.target
"""


def finish_installation(lab: Lab, n: int) -> None:
    lab.exec(n, "tee", "/etc/systemd/system/shared-mounts.service", text=SHARED_MOUNTS)
    lab.exec(n, "tee", "/etc/nftables.conf", text=ONLY_SSH)
    lab.exec(n, "systemctl", "enable", "--now", "shared-mounts", "nftables")


class Office:
    """The cluster's machines, its administrator's workstation, and a safe for passwords and backups."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self.lab = lab
        self.members = [1, 2, 3]
        self.safe = folder
        self.workstation = Workstation(lab, folder / "desktop")

    def change(self, *words: str) -> dict[str, Any]:
        return change(self.workstation, *words)

    def password_option(self, password: str) -> str:
        file = self.safe / "password"
        file.write_text(password)
        return f"--password-file={file}"

    def first_login(self, *numbers: int) -> tuple[str, ...]:
        """Return the options for logging in to freshly installed machines."""
        return (self.password_option(self.lab.credentials["ssh"]["root"]), *(trust(self.lab, n) for n in numbers))

    def describe(self, roles: Sequence[str]) -> None:
        self.workstation.describe(
            roles,
            ssh={"user": "root", "config": ""},
            storage={"client_networks": [HUB_ADDRESS]},
            services={"volume": VOLUME, "smb_addresses": FLOATING_ADDRESSES[:2], "prometheus": True},
        )

    def reinstall(self, *numbers: int) -> None:
        for n in numbers:
            self.lab.poweroff(n)
        for n in numbers:
            self.lab.reinstall(n)
            finish_installation(self.lab, n)


def set_up(office: Office) -> None:
    for n in office.lab.spec.numbers:
        finish_installation(office.lab, n)
    office.workstation.folder.mkdir()
    office.describe(MANAGERS)
    office.workstation.setup("--yes", *office.first_login(*office.members))
    office.change("share", "user", "create", SMB_USER, office.password_option(SMB_PASSWORD))
    office.change("share", "create", SHARE, VOLUME)


def grow(office: Office) -> None:
    office.members = [1, 2, 3, 4]
    office.describe((*MANAGERS, "worker"))
    office.workstation.setup("--yes", *office.first_login(4))
    for node in ("nas2", "nas3"):
        office.change("node", "disk", "prepare", node, "/dev/sdc")
    bricks = (f"nas2:/bricks/sdc/{VOLUME}", f"nas3:/bricks/sdc/{VOLUME}", f"nas4:/bricks/sdb/{VOLUME}")
    office.change("gluster", "volume", "add-brick", VOLUME, *bricks, "--rebalance")


def reinstall_a_node(office: Office) -> None:
    office.reinstall(2)
    office.change("node", "rebuild", "nas2", *office.first_login(2))


def replace_the_first_node(office: Office) -> None:
    """It is also the central monitoring node."""
    office.members = [2, 3, 4, 5]
    office.lab.poweroff(1)

    def pool_has_noticed() -> bool:
        return all("Disconnected" in office.lab.exec(n, "gluster", "pool", "list").stdout for n in (2, 3, 4))

    assert wait_until(pool_has_noticed, 180, pause=3)
    machine = (f"--host={office.lab.address(5)}", "--disk=/dev/sdb", *office.first_login(5))
    office.change("node", "replace", "nas1", "nas5", *machine)
    assert office.lab.address(1) not in office.lab.exec(5, "nft", "list", "ruleset").stdout


def lose_the_workstation(office: Office) -> None:
    backup = office.safe / "first.nasbackup"
    run_with_backup(office.workstation, "backup", backup)
    shutil.rmtree(office.workstation.folder)
    office.workstation = Workstation(office.lab, office.safe / "laptop")
    run_with_backup(office.workstation, "restore", backup)
    office.change("cluster", "replace-credentials")


def change_an_address(office: Office) -> None:
    office.lab.change_address(3, NEW_ADDRESS)
    office.change("node", "change-address", f"nas3={NEW_ADDRESS}")


def shut_down_and_start(office: Office) -> None:
    office.change("cluster", "shutdown")
    wait_until_off(office.lab, *office.members)
    switch_on(office.lab, *office.members)
    office.change("cluster", "start", "--timeout=300")


def reinstall_all_and_restore(office: Office) -> None:
    backup = office.safe / "second.nasbackup"
    run_with_backup(office.workstation, "backup", backup)
    office.reinstall(*office.members)
    run_with_backup(office.workstation, "restore", backup, "--nodes", *office.first_login(*office.members))


STAGES = (
    set_up,
    grow,
    reinstall_a_node,
    replace_the_first_node,
    lose_the_workstation,
    change_an_address,
    shut_down_and_start,
    reinstall_all_and_restore,
)


def assert_files_are_intact(office: Office, client: WritingClient) -> None:
    """Each acknowledged file is served over SMB, and is on all bricks of its set."""
    client.wait_for_writes(2)
    assert client.lost_files() == []
    checksums = {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in client.acknowledged_files()}
    on_bricks = f"find /bricks/*/{VOLUME}/{SHARE} -type f -exec sha256sum {{}} +"
    copies = Counter(word for n in office.members for word in office.lab.sh(n, on_bricks).stdout.split())
    assert {name: copies[checksum] for name, checksum in checksums.items() if copies[checksum] != REPLICAS} == {}


def assert_volume_has_its_full_size(office: Office) -> None:
    def size(n: int, paths: str) -> int:
        return sum(map(int, office.lab.sh(n, f"df -m --output=size {paths}").stdout.split()[1:]))

    expected = sum(size(n, f"/bricks/*/{VOLUME}") for n in office.members) / REPLICAS
    for n in office.members:
        assert size(n, MOUNT_POINT) == pytest.approx(expected, rel=0.05)


def assert_only_members_and_clients_are_admitted(office: Office) -> None:
    lab = office.lab
    for n in office.members:
        rules = lab.exec(n, "nft", "list", "ruleset").stdout
        assert f'24007/tcp {HUB_ADDRESS}"' in rules, rules
        assert "24007/tcp any" not in rules, rules
    allowed = lab.exec(office.members[0], "gluster", "volume", "get", VOLUME, "auth.allow").stdout.split()[-1]
    names = {f"nas{n}" for n in office.members}
    assert set(allowed.split(",")) - names == {HUB_ADDRESS, *map(lab.address, office.members)}, allowed


def assert_peers_agree(office: Office) -> None:
    """Otherwise a peer restarts its bricks, or is rejected, when it next connects."""
    definitions = {office.lab.exec(n, "sort", f"/var/lib/glusterd/vols/{VOLUME}/info").stdout for n in office.members}
    assert len(definitions) == 1, definitions


def assert_all_members_are_monitored(office: Office) -> None:
    def unmonitored_members() -> list[int]:
        output = office.workstation.run("monitoring", "query", "time() - timestamp(node_uname_info) < 60").stdout
        return [n for n in office.members if f"nas{n}" not in output]

    assert wait_until(lambda: not unmonitored_members(), 120, pause=5), unmonitored_members()


def assert_cluster_works(office: Office, client: WritingClient) -> None:
    office.workstation.wait_until_healthy()
    assert_files_are_intact(office, client)
    assert_peers_agree(office)
    assert_volume_has_its_full_size(office)
    assert_all_members_are_monitored(office)
    assert_only_members_and_clients_are_admitted(office)


def test_cluster_lives_through_it_all(cluster: Lab, tmp_path: Path) -> None:
    office = Office(cluster, tmp_path)
    with WritingClient(cluster, FLOATING_ADDRESSES[0], interval=3) as client:
        for stage in STAGES:
            print(time.strftime("%X"), stage.__name__, flush=True)
            stage(office)
            assert_cluster_works(office, client)
