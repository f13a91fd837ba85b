"""A NAS with a Samba of its own becomes a CTDB cluster, which loses, reboots, gains and removes nodes."""

from contextlib import closing

import pytest

from nasclustergui.local.profiles import load_profile
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog
from nasclustergui.subsystems.share.setup.model import SAMBA_BACKUP_DIR, UNFINISHED_SETUP_BACKUP_DIR
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.window.services_dialog import ServicesDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.services.shares import (
    FLOATING_ADDRESSES,
    MOUNT_POINT,
    SMB_PASSWORD,
    SMB_USER,
    VOLUME,
    create_share,
    wait_for_ctdb,
)
from tests.lab.smb_cluster import (
    SETUP,
    leader,
    revive,
    run_app,
    smbclient,
    wait_for_floating_address,
    write_through_silent_death,
)

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "joined": 3, "disks": 1, "shares_installed": True}
TIMEOUT = 400
OWN_CONFIG = "[global]\nworkgroup = OLD\ninclude = registry\n[Büro scans]\npath = /srv\ncomment = no final newline"


@pytest.fixture(scope="module")
def standalone(cluster: Lab) -> Lab:
    """node2 serves a share from smb.conf and one from the registry."""
    cluster.exec(2, "tee", "/etc/samba/smb.conf", text=OWN_CONFIG)
    cluster.sh(2, f"useradd --uid 2001 {SMB_USER} && net conf addshare archive /srv && systemctl enable --now smbd")
    cluster.exec(2, "smbpasswd", "-s", "-a", SMB_USER, text=f"{SMB_PASSWORD}\n" * 2)
    return cluster


@pytest.fixture(scope="module")
def clustered(standalone: Lab) -> Lab:
    run_app(standalone, "etcd", "put", "/cluster/config/smb/workgroup", "OFFICE", "--yes")
    assert "Büro scans" in run_app(standalone, *SETUP, "--dry-run")
    set_up_in_window(standalone)
    assert_own_shares_work(standalone)
    create_share(standalone.spec)
    return standalone


def set_up_in_window(lab: Lab) -> None:
    with on_hub(lab.name), closing(FullWindow(lab.profile_path)) as window:
        window.wait(window.frame.sidebar.add_service_button.isVisible, "the sidebar")
        window.click(window.frame.sidebar.add_service_button)
        window.click(window.dialog(ServicesDialog).setup_buttons["smb"])
        dialog = window.dialog(SmbSetupDialog)
        window.wait(lambda: dialog.facts, "the nodes", TIMEOUT)
        window.type(dialog.addresses, " ".join(FLOATING_ADDRESSES))
        window.click(dialog.review_button)
        window.dialog(PlanDialog, TIMEOUT).accept()
        window.wait(lambda: "share" in window.frame.pages, "the Shares page", TIMEOUT)


def assert_own_shares_work(lab: Lab) -> None:
    for share in ("Büro scans", "archive"):
        result = smbclient(lab, lab.address(2), "ls", share=share)
        assert result.returncode == 0, result.stdout + result.stderr


def test_address_of_another_machine_is_refused(standalone: Lab) -> None:
    words = ("share", "setup", "--volume", VOLUME, "--address", standalone.address(4), "--yes")
    assert "10.77.0.14 is already in use" in run_app(standalone, *words, status=1)


def test_failed_setup_restores_samba_and_the_volume(standalone: Lab) -> None:
    lab = standalone
    volume_before = sorted(lab.exec(1, "gluster", "volume", "info").stdout.splitlines())
    lab.exec(3, "chmod", "-x", "/usr/sbin/ctdbd")
    try:
        run_app(lab, *SETUP, "--yes", status=1)
    finally:
        lab.exec(3, "chmod", "+x", "/usr/sbin/ctdbd")
    assert lab.exec(2, "cat", "/etc/samba/smb.conf").stdout == OWN_CONFIG
    assert_own_shares_work(lab)
    assert sorted(lab.exec(1, "gluster", "volume", "info").stdout.splitlines()) == volume_before
    for n in (1, 2, 3):
        lab.sh(n, f"! test -e /etc/ctdb/nodes && ! systemctl is-active ctdb && ! mountpoint {MOUNT_POINT}")
        assert lab.exec(n, "stat", "-c", "%a", MOUNT_POINT).stdout == "0\n"


def test_every_node_serves_and_a_second_run_changes_nothing(clustered: Lab) -> None:
    for n in (1, 2, 3):
        assert smbclient(clustered, wait_for_floating_address(clustered, n), f"mkdir node{n}").returncode == 0
        assert clustered.exec(n, "testparm", "-s", "--parameter-name=workgroup").stdout == "OFFICE\n"
        assert clustered.sh(n, NODE_ADDRESSES_SCRIPT).stdout.split() == [clustered.address(n)]
    assert clustered.exec(1, "ls", f"{MOUNT_POINT}/team").stdout.split() == ["node1", "node2", "node3"]
    assert load_profile(clustered.profile_path).share.nodes == ("node1", "node2", "node3")
    assert "already set up" in run_app(clustered, *SETUP, "--yes", "--ensure")


def test_setup_without_its_last_step_is_repeated(clustered: Lab) -> None:
    before = clustered.exec(2, "cat", "/etc/samba/smb.conf").stdout
    for n in (1, 2, 3):
        clustered.exec(n, "mv", SAMBA_BACKUP_DIR, UNFINISHED_SETUP_BACKUP_DIR)
    run_app(clustered, *SETUP, "--yes")
    assert clustered.exec(2, "cat", "/etc/samba/smb.conf").stdout == before
    assert_own_shares_work(clustered)
    assert smbclient(clustered, wait_for_floating_address(clustered, 1), "ls").returncode == 0


@pytest.mark.parametrize("is_leader", [True, False])
def test_silent_death_loses_no_acknowledged_file(clustered: Lab, is_leader: bool) -> None:
    n = leader(clustered) if is_leader else leader(clustered) % 3 + 1
    client = write_through_silent_death(clustered, n)
    revive(clustered, n)
    assert client.lost_files() == []


@pytest.mark.parametrize("is_dead", [False, True])
def test_node_joins_and_leaves(clustered: Lab, is_dead: bool) -> None:
    lab = clustered
    fingerprint = lab.sh(4, "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub").stdout.split()[1]
    run_app(lab, "node", "add", "node4", lab.address(4), "--fingerprint", fingerprint)
    pki = lab.paths.pki
    run_app(lab, "node", "join", "node4", "--ca-cert", str(pki / "ca.crt"), "--ca-key", str(pki / "ca.key"), "--yes")
    assert smbclient(lab, lab.address(4), "put /etc/hostname joined").returncode == 0
    assert "node4" in load_profile(lab.profile_path).share.nodes
    if is_dead:
        lab.poweroff(4)
    run_app(lab, "node", "remove", "node4", "--yes", "--confirm", "node4")
    wait_for_ctdb(lab.spec)
    assert lab.address(4) not in lab.exec(2, "ctdb", "status").stdout
    assert "node4" not in load_profile(lab.profile_path).share.nodes
    if not is_dead:
        lab.sh(4, f"! pgrep smbd && ! mountpoint {MOUNT_POINT} && ! grep clustering /etc/samba/smb.conf")
