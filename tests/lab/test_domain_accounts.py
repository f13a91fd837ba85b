"""What the application says about domain accounts agrees with a real client."""

import json
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.domain_controller import GROUP, MEMBER, OUTSIDER, DomainController, create_group_share
from tests.lab.services.shares import MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import run_app
from tests.lab.test_domain import JOIN, STATUS, assert_status_reports, fault

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "joined": 2, "disks": 1, "etcd": False, "shares": True}
ADD_GROUPS = f"""
from samba.auth import system_session
from samba.param import LoadParm
from samba.samdb import SamDB
parameters = LoadParm()
parameters.load_default()
database = SamDB("/var/lib/samba/private/sam.ldb", session_info=system_session(), lp=parameters)
for number in range(1, 91):
    database.newgroup(f"g{{number}}")
    database.add_remove_group_members(f"g{{number}}", ["{OUTSIDER}"])
"""


@pytest.fixture(scope="module")
def controller(cluster: Lab) -> DomainController:
    controller = DomainController(cluster, 3)
    controller.provision()
    run_app(cluster, *JOIN, *controller.login_options())
    create_group_share(cluster, "office")
    return controller


def checked_decision(controller: DomainController, user: str, share: str, folder: str = "") -> Any:
    """Return whether the user can create files, and why. The client comes second, since a login updates winbind."""
    lab = controller.lab
    output = run_app(lab, "share", "permissions", "explain", share, folder, "--user", f"LAB\\{user}", "--json")
    decision = json.loads(output)["operations"]["create_files"]
    written = controller.smbclient(user, lab.address(1), share, f"put /etc/hostname {folder}/file")
    assert decision["is_allowed"] is (written.returncode == 0), (decision, written.stdout)
    return decision


def test_explaining_leaves_the_id_mapping_alone(cluster: Lab, controller: DomainController) -> None:
    assert checked_decision(controller, MEMBER, "office")["is_allowed"]
    assert GROUP.lower() in cluster.exec(1, "id", f"LAB\\{MEMBER}").stdout.lower()


@pytest.mark.parametrize(
    ("cause", "repair", "reason"),
    [
        (f"group removemembers '{GROUP}'", f"group addmembers '{GROUP}'", "does not include the user"),
        ("user setexpiry --days=0", "user setexpiry --noexpiry", "has expired"),
        ("user disable", "user enable", "is disabled"),
    ],
)
def test_change_in_the_domain_counts_at_once(
    cluster: Lab, controller: DomainController, cause: str, repair: str, reason: str
) -> None:
    with fault(cluster, 3, f"samba-tool {cause} {MEMBER}", f"samba-tool {repair} {MEMBER}"):
        assert reason in checked_decision(controller, MEMBER, "office")["reason"]


def test_group_limit_of_the_bricks(cluster: Lab, controller: DomainController) -> None:
    cluster.exec(3, "python3", "-c", ADD_GROUPS, timeout=300)
    for group in ("g81", "g82"):
        cluster.exec(1, "install", "-d", "-m", "770", "-g", f"LAB\\{group}", f"{MOUNT_POINT}/team/{group}")
    assert checked_decision(controller, OUTSIDER, "team", "g81")["is_allowed"]
    assert "server.manage-gids" in checked_decision(controller, OUTSIDER, "team", "g82")["reason"]


def test_wrong_names_are_refused_and_reported(cluster: Lab, controller: DomainController) -> None:
    names = ("--user", "@LAB\\typo", "--user", f"LAB\\{GROUP}")
    output = run_app(cluster, "share", "create", "typo", VOLUME, *names, "--yes", status=Exit.INVALID)
    assert "no user or group named LAB\\typo" in output
    assert "is a group, not a user" in output
    wrong_names = f"""net conf setparm team 'valid users' '@LAB\\gone "LAB\\{GROUP}"'"""
    with fault(cluster, 1, wrong_names, "net conf delparm team 'valid users'"):
        assert controller.smbclient(MEMBER, cluster.address(1), "team", "ls").returncode
        assert_status_reports(cluster, "no user or group named LAB\\gone")


def test_login_probe_does_not_fall_back_to_ntlm(cluster: Lab, controller: DomainController) -> None:
    run_app(cluster, *STATUS)
    cluster.exec(1, "net", "conf", "setparm", "global", "dedicated keytab file", "/etc/missing.keytab")
    set_method = "net conf setparm global 'kerberos method' '{}' && smbcontrol smbd reload-config"
    with fault(cluster, 1, set_method.format("dedicated keytab"), set_method.format("secrets only")):
        assert "current keys in the keytab" in run_app(cluster, *STATUS, status=Exit.FAILED)
        assert controller.smbclient(MEMBER, cluster.address(1), "office", "ls", kerberos=True).returncode


def test_missing_name_service_is_named(cluster: Lab, controller: DomainController) -> None:
    cause = "winbind is missing from /etc/nsswitch.conf on node1"
    explain = ("share", "permissions", "explain", "office", "--user", f"LAB\\{MEMBER}")
    with fault(
        cluster, 1, "sed -i.bak 's/ winbind//' /etc/nsswitch.conf", "mv /etc/nsswitch.conf.bak /etc/nsswitch.conf"
    ):
        assert cause in run_app(cluster, *explain, status=Exit.INVALID)
        assert_status_reports(cluster, cause)


def test_wrong_address_in_dns_is_reported(cluster: Lab, controller: DomainController) -> None:
    cluster.sh(1, "net ads dns register -P nas.lab.test 10.77.0.99")
    assert_status_reports(cluster, "other than the floating addresses: 10.77.0.99")
    run_app(cluster, "share", "domain", "update-dns", "--yes")


def test_closed_parent_folder_is_reported(cluster: Lab, controller: DomainController) -> None:
    run_app(cluster, "share", "create", "nested", VOLUME, "--directory", "parent/nested", "--yes")
    with fault(cluster, 1, f"chmod 700 {MOUNT_POINT}/parent", f"chmod 755 {MOUNT_POINT}/parent"):
        assert_status_reports(cluster, f"Only root can enter {MOUNT_POINT}/parent ")


def test_first_kerberos_login_has_its_groups(cluster: Lab, controller: DomainController) -> None:
    cluster.exec(1, "install", "-d", "-m", "770", "-g", f"LAB\\{GROUP}", f"{MOUNT_POINT}/team/first-login")
    for n in (1, 2):
        cluster.sh(n, "net cache flush")
        command = f"put /etc/hostname first-login/{n}"
        written = controller.smbclient(MEMBER, cluster.address(n), "team", command, kerberos=True)
        assert written.returncode == 0, written.stdout


def test_stopped_controller_is_not_taken_for_an_unknown_user(cluster: Lab, controller: DomainController) -> None:
    controller.stop()
    explain = ("share", "permissions", "explain", "office", "--user", "LAB\\Administrator")
    assert "No domain controller" in run_app(cluster, *explain, status=Exit.INVALID)
    allow = ("share", "permissions", "set", "office", "--allow", "LAB\\Guest=read", "--dry-run")
    assert "No domain controller" in run_app(cluster, *allow, status=Exit.INVALID)
