"""A fourth node joins and the first one leaves, on the command line, with interruptions, for either kind of volume."""

import json
from typing import Any

from nasclustergui.console.exit_codes import Exit
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.paths import HUB_ADDRESS
from tests.lab.procs import wait_until
from tests.lab.rebuilding import change, step_titles
from tests.lab.services.shares import SHARE, SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import smbclient
from tests.lab.test_lifecycle import finish_installation

EXPORT = "builds"
MONITORING = {"prometheus": True, "notifications": True}


def set_up(workstation: Workstation, volume: str, **description: Any) -> None:
    """Set up three nodes behind their firewalls. The user and NFS come later, and are in no description."""
    lab = workstation.lab
    for n in lab.spec.numbers:
        finish_installation(lab, n)
    add_backports(lab)
    workstation.describe(MANAGERS, **description)
    workstation.setup("--yes")
    workstation.file.unlink()
    password = workstation.folder / "password"
    password.write_text(SMB_PASSWORD)
    change(workstation, "share", "user", "create", SMB_USER, f"--password-file={password}")
    change(workstation, "share", "nfs", "setup", "--ensure")
    export = (EXPORT, f"--volume={volume}", f"--directory=/{EXPORT}", f"--rw={HUB_ADDRESS}")
    change(workstation, "share", "nfs", "create", *export)


def add_node(workstation: Workstation, n: int, *options: str, status: int = Exit.OK) -> dict[str, Any]:
    machine = (f"nas{n}", workstation.lab.address(n))
    return change(workstation, "node", "add", *machine, "--install", *options, status=status)


def remove_node(workstation: Workstation, n: int, *options: str, status: int = Exit.OK) -> dict[str, Any]:
    return change(workstation, "node", "remove", f"nas{n}", f"--confirm=nas{n}", *options, status=status)


def add_fourth_node_in_two_runs(workstation: Workstation) -> None:
    """The first run fails after the disk has been formatted."""
    lab = workstation.lab
    lab.exec(4, "systemctl", "mask", "ctdb")
    failed = add_node(workstation, 4, status=Exit.FAILED)
    assert "ctdb" in failed["error"]
    assert [title for title in step_titles(failed) if "/dev/sdb" in title]
    lab.exec(4, "systemctl", "unmask", "ctdb")
    continued = add_node(workstation, 4)
    assert not [title for title in step_titles(continued) if "/dev/sdb" in title]
    assert add_node(workstation, 4)["changed"] is False
    assert lab.exec(4, "id", "-u", SMB_USER).stdout == lab.exec(1, "id", "-u", SMB_USER).stdout
    assert lab.exec(4, "pgrep", "ganesha.nfsd").stdout


def assert_served(lab: Lab, address: str) -> None:
    def serves_both() -> bool:
        listing = lab.hub("timeout", "20", "nfs-ls", f"nfs://{address}/{EXPORT}?version=4", check=False)
        return listing.returncode == 0 and smbclient(lab, address, "ls", share=SHARE, seconds=20).returncode == 0

    assert wait_until(serves_both, 180, pause=2)


def assert_no_problem(workstation: Workstation) -> None:
    """These clusters have neither a backup nor a receiver for their alerts."""

    def problems() -> list[str]:
        listed = json.loads(workstation.run("alerts", "--json").stdout)
        titles = (each["title"] for each in listed if each["severity"] != "info")
        return [title for title in titles if "no backup" not in title and "notified" not in title]

    assert wait_until(lambda: not problems(), 120, pause=3), problems()


def assert_first_node_is_gone(workstation: Workstation) -> None:
    lab = workstation.lab
    members = json.loads(workstation.run("etcd", "member", "list", "--json").stdout)["members"]
    assert sorted(member["name"] for member in members) == ["nas2", "nas3", "nas4"]
    for n in (2, 3, 4):
        assert lab.address(1) not in lab.exec(n, "nft", "list", "ruleset").stdout
        assert lab.address(1) not in lab.exec(n, "cat", "/etc/nascluster/heartbeat.env", "/etc/hosts").stdout
    assert_no_problem(workstation)
