"""Shares and exports that were configured by hand are adopted, and clustered SMB is removed again."""

from contextlib import closing

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.profiles import load_profile
from nasclustergui.subsystems.share.removal.dialogs import RemoveSmbDialog
from nasclustergui.subsystems.share.removal.plans import SAVED_SHARES_FILE
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, VOLUME, create_share
from tests.lab.smb_cluster import SETUP, floating_addresses_on, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares_installed": True}
TIMEOUT = 400
SMB_CONF = "/etc/samba/smb.conf"
SECTIONS = f"""
[template]
  writeable = yes
  create mode = 0640
  path = {MOUNT_POINT}/team
[Büro scans]
  copy = template
  ; a comment
  valid users = nobody \\
alice
  Veto Files = /*.exe/
  vfs objects = recycle
  recycle:KeepTree = Yes
[local]
  path = /srv
"""
GANESHA = f"""
NFS_CORE_PARAM {{ Enable_NLM = false; Enable_RQUOTA = false; Mount_Path_Pseudo = true; MNT_Port = 20048; }}
NFSv4 {{ Graceless = true; }}
EXPORT {{
    Export_Id = 77; Path = /data/builds; Pseudo = /data/builds; SecType = "sys";
    CLIENT {{ Clients = 10.77.0.0/24, 192.168.7.1; Access_Type = RW; }}
    CLIENT {{ Clients = 10.77.0.1; Access_Type = RO; }}
    FSAL {{ Name = GLUSTER; Hostname = localhost; Volume = "{VOLUME}"; Volpath = /builds; }}
}}
"""
ADOPT_EXPORTS = ("share", "nfs", "adopt", "--accept-differences", "--yes")


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    run_app(cluster, *SETUP, "--yes")
    create_share(cluster.spec)
    return cluster


def test_share_keeps_its_behaviour_and_becomes_editable(lab: Lab) -> None:
    name = "Büro scans"
    for n in (1, 2):
        lab.exec(n, "tee", "-a", SMB_CONF, text=SECTIONS)
    lab.exec(1, "sharesec", name, "--add", "S-1-22-1-4711:DENIED/0/FULL")
    assert "not on a volume" in run_app(lab, "share", "adopt", "local", "--yes", status=Exit.INVALID)

    lab.sh(2, f"mount --bind -o ro {SMB_CONF} {SMB_CONF}")
    run_app(lab, "share", "adopt", name, "--yes", status=Exit.FAILED)
    lab.exec(2, "umount", SMB_CONF)
    assert name not in lab.exec(1, "net", "conf", "listshares").stdout
    assert lab.exec(1, "cat", SMB_CONF).stdout.endswith(SECTIONS)

    run_app(lab, "share", "adopt", name, "--yes")
    assert "4711:DENIED" in lab.exec(2, "sharesec", name, "--view").stdout
    for n in (1, 2):
        assert not smbclient(lab, lab.address(n), f"put /etc/debian_version scan{n}", share=name).returncode
        assert smbclient(lab, lab.address(n), "put /etc/debian_version a.exe", share=name).returncode
        assert lab.exec(n, "stat", "-c%a", f"{MOUNT_POINT}/team/scan{n}").stdout == "640\n"
    run_app(lab, "share", "set", name, "--read-only", "--yes")
    assert smbclient(lab, lab.address(2), "put /etc/debian_version later", share=name).returncode


def can_write(lab: Lab, n: int, export: str, name: str) -> bool:
    try:
        with on_hub(lab.name), closing(NfsClient(lab.address(n), export)) as client:
            client.write(name, b"text")
    except OSError:
        return False
    return True


def test_exports_of_ganesha_keep_their_access(lab: Lab) -> None:
    lab.exec(1, "tee", "/etc/ganesha/ganesha.conf", text=GANESHA)
    lab.sh(1, f"mkdir -m 777 {MOUNT_POINT}/builds && systemctl start rpcbind nfs-ganesha")
    assert wait_until(lambda: can_write(lab, 1, "/data/builds", "/before"), 120, pause=2)
    assert "graceless = true" in run_app(lab, "share", "nfs", "adopt", "--yes", status=Exit.INVALID)

    lab.sh(2, "mount --bind -o ro /etc/ganesha /etc/ganesha")
    run_app(lab, *ADOPT_EXPORTS, status=Exit.FAILED)
    lab.exec(2, "umount", "/etc/ganesha")
    assert "nascluster" not in lab.exec(1, "systemctl", "show", "-p", "ExecStart", "nfs-ganesha").stdout
    assert wait_until(lambda: can_write(lab, 1, "/data/builds", "/restored"), 120, pause=2)

    run_app(lab, *ADOPT_EXPORTS)
    assert wait_until(lambda: can_write(lab, 2, "/data/builds", "/after"), 120, pause=2)
    before, after = lab.sh(1, f"cd {MOUNT_POINT}/builds && stat -c %u:%g before after").stdout.split()
    assert before == after
    run_app(
        lab,
        "share",
        "nfs",
        "set",
        "data/builds",
        "--ro",
        "10.77.0.1",
        "--accept-lost-updates",
        "--accept-nfs-bypass",
        "--yes",
    )
    assert not can_write(lab, 2, "/data/builds", "/refused")


def test_exports_file_is_adopted(lab: Lab) -> None:
    path = f"{MOUNT_POINT}/team"
    lab.exec(2, "tee", "/etc/exports", text=f"{path} -all_squash,anonuid=2001 *(ro) 10.77.0.0/255.255.255.0(rw)\n")
    run_app(lab, *ADOPT_EXPORTS)
    assert wait_until(lambda: can_write(lab, 1, path, "/from-nfs"), 120, pause=2)
    assert lab.exec(1, "stat", "-c%U", f"{path}/from-nfs").stdout == "alice\n"
    assert "Delete the exports first" in run_app(lab, "share", "teardown", "--dry-run", status=Exit.INVALID)
    for export in (path, "data/builds"):
        run_app(lab, "share", "nfs", "delete", export, "--yes", "--ensure")


def test_removal_in_the_window_keeps_the_files(lab: Lab) -> None:
    lab.exec(1, "touch", f"{MOUNT_POINT}/team/kept")
    run_app(lab, "share", "set", "team", "--recycle-bin", "--recycle-days", "7", "--yes")
    with on_hub(lab.name), closing(FullWindow(lab.profile_path)) as window:
        window.wait(lambda: "share" in window.frame.pages, "the Shares page", TIMEOUT)
        window.frame.show_page("share")
        page = window.frame.pages["share"]
        window.wait(page.create_button.isEnabled, "the shares", TIMEOUT)
        page.run_action("share.nodes.teardown")
        form = window.dialog(RemoveSmbDialog)
        window.wait(lambda: form.plan, "the nodes", TIMEOUT)
        window.click(form.review_button)
        review = window.dialog(PlanDialog, TIMEOUT)
        window.type(review.confirm_field, review.plan.confirmation_name)
        review.accept()
        window.wait(lambda: not load_profile(lab.profile_path).share.nodes, "the removal", TIMEOUT)
    for n in (1, 2):
        assert not floating_addresses_on(lab, n)
        assert not lab.sh(n, "ss -Hltn '( sport = :445 or sport = :2049 or sport = :4379 )'").stdout
        assert "[team]" in lab.exec(n, "cat", SAVED_SHARES_FILE).stdout
        assert "nascluster-recycle" not in lab.exec(n, "systemctl", "list-timers").stdout
    run_app(lab, "share", "teardown", "--yes", "--ensure")

    run_app(lab, *SETUP, "--yes")
    create_share(lab.spec)
    assert "kept" in smbclient(lab, lab.address(2), "ls").stdout
    run_app(lab, "share", "teardown", "--yes", "--confirm", load_profile(lab.profile_path).name)
