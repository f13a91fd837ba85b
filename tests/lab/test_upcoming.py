"""Debian testing's Samba, restic, HAProxy and etcd, with the node scripts under uutils and sudo-rs."""

from contextlib import closing
from dataclasses import replace

import pytest

from nasclustergui.core.command import Command, Secret
from nasclustergui.local import profiles
from nasclustergui.local.credentials import Credentials
from nasclustergui.machines.needrestart import EXCLUSIONS_FILE
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.lab.backup_commands import password_option
from tests.lab.backup_runner import disk_target
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, VOLUME
from tests.lab.smb_cluster import set_up_team_folder, smbclient
from tests.lab.spec import ADMIN_PASSWORD, ADMIN_USER
from tests.lab.test_ceph_service_lifecycle import wait_for_answer
from tests.lab.test_share_announcements import PACKAGES, browse

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"os": "testing", "nodes": 3, "disks": 1, "disk_mb": 320, "balancers": 1, "shares_installed": True}
WAIT_SECONDS = 120
# As needrestart reads its settings and decides about a unit
IS_EXCLUDED = """our %nrconf; do "/etc/needrestart/needrestart.conf"; die $@ if $@;
my ($rule) = grep { $ARGV[0] =~ /$_/ } sort keys %{$nrconf{override_rc}};
print defined $rule && !$nrconf{override_rc}{$rule} ? "yes" : "no";"""


class SudoPassword(Credentials):
    def sudo_password(self, _user: str, _host: str) -> Secret:
        return Secret(ADMIN_PASSWORD)


@pytest.fixture
def run(cluster: Lab) -> CommandLine:
    """The command line, which logs in as an ordinary user."""
    for n in cluster.spec.numbers:
        cluster.sh(n, f"echo '{ADMIN_USER} ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/lab")
    cluster.profile_path.write_text(cluster.profile_path.read_text().replace('user = "root"', f'user = "{ADMIN_USER}"'))
    return CommandLine(cluster)


def test_password_prompt_of_sudo_rs_is_no_output(cluster: Lab) -> None:
    assert "sudo-rs" in cluster.sh(1, "sudo --version 2>&1").stdout
    assert "uutils" in cluster.exec(1, "df", "--version").stdout
    profile = profiles.load_profile(cluster.profile_path)
    profile = replace(profile, ssh=replace(profile.ssh, user=ADMIN_USER))
    with on_hub(cluster.name), closing(SshNodes(profile, SudoPassword())) as nodes:
        result = nodes["node1"].run(Command(("sh", "-c", "id -u; cat >&2"), stdin=b"message"))
    assert (result.stdout, result.stderr) == ("0\n", "message")


def test_etcd_stores_a_key(run: CommandLine) -> None:
    run("etcd put /apps/colour green --yes")
    assert run("etcd get /apps/colour") == "green"


def test_balancer_serves(cluster: Lab, run: CommandLine) -> None:
    run(f"balancer create dav --bind :8090 --server node2={cluster.address(2)}:8080 --yes")
    run("balancer confirm --yes")
    assert cluster.exec(3, "curl", "--silent", f"{cluster.address(1)}:8090").stdout == "node2\n"


def test_share_takes_a_file(cluster: Lab, run: CommandLine) -> None:
    set_up_team_folder(cluster)
    upload = "put /etc/hostname kept"
    assert wait_until(lambda: not smbclient(cluster, FLOATING_ADDRESSES[0], upload).returncode, WAIT_SECONDS, pause=2)


def test_wsdd_stands_in_for_wsdd2(cluster: Lab, run: CommandLine) -> None:
    replace(PACKAGES, packages=("avahi-daemon",)).add_to(cluster)
    run("share server set --announce --yes")
    assert wait_until(lambda: "/Workgroup:WORKGROUP" in str(browse(cluster)["wsd"]), WAIT_SECONDS, pause=2)


def test_backup_passes_its_drill(cluster: Lab, run: CommandLine) -> None:
    target = f"--target=disk:{disk_target(cluster)['uuid']}/a --node=node1 {password_option(cluster)}"
    run(f"backup create usb --volume={VOLUME} {target} --drill-percent=50 --schedule=off --drill-schedule=off --yes")
    run("backup run usb --yes")
    run("backup drill usb --yes")
    runs = run.data("backup show usb")["runs"]
    assert [(each["outcome"], each["warnings"]) for each in runs] == 2 * [("succeeded", [])]


def test_upgrade_excludes_the_services_from_needrestart(cluster: Lab, run: CommandLine) -> None:
    assert EXCLUSIONS_FILE in run("cluster upgrade --yes")
    for unit, is_excluded in (("glusterd", "yes"), ("ctdb", "yes"), ("ceph-osd@0", "yes"), ("ssh", "no")):
        assert cluster.exec(2, "perl", "-e", IS_EXCLUDED, f"{unit}.service").stdout == is_excluded


def test_reboot_check_runs_its_scripts(cluster: Lab, run: CommandLine) -> None:
    wait_for_answer(cluster, "node3", "go", reason="")
