"""A cluster with the mounts and file modes of an earlier release is reported, and corrected while clients work."""

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.subsystems.share.mounts import mount_unit
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.paths import SCRIPTS
from tests.lab.plain_samba import start_plain_samba
from tests.lab.services.shares import (
    FLOATING_ADDRESSES,
    MOUNT_POINT,
    SHARE,
    SMB_PASSWORD,
    SMB_USER,
    VOLUME,
    wait_for_ctdb,
)
from tests.lab.smb_cluster import ConnectedClient, run_app, set_up_team_folder, smbclient
from tests.lab.smb_model import model_difference

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares_installed": True}
MOUNT_WARNING = "can read or overwrite the wrong file"
PROGRAM_WARNING = "Programs cannot be started"
RENAME_WARNING = f"The settings of share {SHARE} can corrupt files"
READ_AND_EXECUTE = "0x21"
FULL_ACCESS = "0x10000000"
ACCESS_DENIED = "0xc0000022"
FORMER_SERVICE = f"""
    sed -i 's/--acl .* --volfile-id/--acl --volfile-id/' /etc/systemd/system/{mount_unit("")}
    systemctl daemon-reload
    systemctl restart {mount_unit(VOLUME)}"""
FSTAB_MOUNT = f"""
    systemctl disable --now {mount_unit(VOLUME)}
    sed -i /nascluster-mount/d /etc/systemd/system/ctdb.service.d/nascluster.conf
    echo 'localhost:/{VOLUME} {MOUNT_POINT} glusterfs acl,_netdev,entry-timeout=5 0 0' >>/etc/fstab
    systemctl daemon-reload
    mount {MOUNT_POINT}"""


@pytest.fixture(scope="module", autouse=True)
def servers(cluster: Lab) -> None:
    set_up_team_folder(cluster)


@contextmanager
def opened(lab: Lab, name: str, access: str) -> Iterator[str]:
    """Hold a file exclusively through node 2, and yield "open" or the status."""
    script = (str(SCRIPTS / "smb_open.py"), lab.address(2), SHARE, name, SMB_USER, SMB_PASSWORD, access)
    argv = hub_command(lab.paths, ("/usr/bin/python3", "-I", *script))
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        yield client.stdout.readline().strip()


def try_open(lab: Lab, name: str, access: str) -> str:
    with opened(lab, name, access) as outcome:
        return outcome


def test_programs_can_be_opened_after_the_plan(cluster: Lab) -> None:
    assert PROGRAM_WARNING not in run_app(cluster, "share", "list")
    cluster.exec(1, "net", "conf", "delparm", SHARE, "acl allow execute always")
    cluster.exec(1, "net", "conf", "setparm", SHARE, "create mask", "0664")
    cluster.exec(1, "net", "conf", "setparm", SHARE, "force create mode", "0660")
    assert smbclient(cluster, cluster.address(1), "put /bin/true old.exe").returncode == 0
    assert try_open(cluster, "old.exe", READ_AND_EXECUTE) == ACCESS_DENIED
    assert PROGRAM_WARNING in run_app(cluster, "share", "list")
    run_app(cluster, "share", "allow-programs", SHARE, "--yes")
    assert PROGRAM_WARNING not in run_app(cluster, "share", "list")
    assert try_open(cluster, "old.exe", READ_AND_EXECUTE) == "open"
    assert smbclient(cluster, cluster.address(1), "put /bin/true new.exe").returncode == 0
    assert try_open(cluster, "new.exe", FULL_ACCESS) == "open"


def test_folder_with_an_open_file_keeps_its_name_after_the_plan(cluster: Lab) -> None:
    def rename_beside_open_file(folder: str) -> str:
        assert smbclient(cluster, cluster.address(1), f"mkdir {folder}").returncode == 0
        with opened(cluster, f"{folder}\\ledger", FULL_ACCESS):
            return smbclient(cluster, cluster.address(1), f"rename {folder} {folder}.old").stdout

    assert RENAME_WARNING not in run_app(cluster, "share", "list")
    cluster.exec(1, "net", "conf", "delparm", SHARE, "strict rename")
    assert rename_beside_open_file("before") == ""
    assert RENAME_WARNING in run_app(cluster, "share", "list")
    run_app(cluster, "share", "tune", SHARE, "general", "--no-benchmark", "--yes")
    assert RENAME_WARNING not in run_app(cluster, "share", "list")
    assert "ACCESS_DENIED" in rename_beside_open_file("after")


def test_reboot_check_and_maintenance_name_a_lock(cluster: Lab) -> None:
    lock = f"{MOUNT_POINT}/{SHARE}/ledger by {SMB_USER} (10.77.0.1)"
    with opened(cluster, "ledger", FULL_ACCESS):
        for words in (("may-reboot", "node2"), ("maintain", "node2", "--reboot", "--dry-run")):
            output = run_app(cluster, "node", *words)
            print(output)
            assert lock in " ".join(output.split())


def test_remount_survives_a_busy_mount_and_loses_no_write(cluster: Lab) -> None:
    assert MOUNT_WARNING not in run_app(cluster, "share", "list")
    cluster.exec(1, "gluster", "volume", "reset", VOLUME, "performance.open-behind")
    for n, script in ((1, FORMER_SERVICE), (2, FSTAB_MOUNT), (3, FORMER_SERVICE)):
        cluster.exec(n, "sh", "-ec", f"systemctl stop ctdb\n{script}\nsystemctl start ctdb")
    wait_for_ctdb(cluster.spec)
    start_plain_samba(cluster)
    assert model_difference(cluster, seed=1, count=200)
    assert MOUNT_WARNING in run_app(cluster, "share", "list")
    cluster.exec(2, "systemd-run", "--unit=busy", "env", f"--chdir={MOUNT_POINT}", "sleep", "900")
    with ExitStack() as stack:
        clients = [stack.enter_context(ConnectedClient(cluster, address, 1)) for address in FLOATING_ADDRESSES]
        assert "target is busy" in run_app(cluster, "share", "remount", "--yes", status=Exit.FAILED)
        wait_for_ctdb(cluster.spec, 2)
        assert MOUNT_WARNING in run_app(cluster, "share", "list")
        cluster.exec(2, "systemctl", "stop", "busy")
        print(run_app(cluster, "share", "remount", "--yes"))
        for client in clients:
            client.wait_for_writes(3)
    print("Longest pauses:", [client.longest_outage() for client in clients])
    assert [client.lost_files() for client in clients] == [[], [], []]
    assert f"on volume {VOLUME}" not in run_app(cluster, "share", "list")
    cluster.exec(1, "gluster", "volume", "set", VOLUME, "client.event-threads", "3")  # The mounts load a new volfile.
    start_plain_samba(cluster)  # CTDB ends every smbd when it starts.
    assert model_difference(cluster, seed=1, count=200) == ""
