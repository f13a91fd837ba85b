"""A domain member is restored from its cluster backup, and then from its backup repository."""

import shlex
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.lab.backup_commands import distant_schedules
from tests.lab.backups import SavedCluster
from tests.lab.cluster import Lab
from tests.lab.domain_controller import MEMBER, REALM, WORKGROUP, DomainController, create_group_share
from tests.lab.recovery import change, target_options
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import SETUP

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "joined": 1, "disks": 1, "etcd": False, "shares_installed": True}


@pytest.fixture(scope="module")
def controller(cluster: Lab) -> DomainController:
    """node1 serves a share for the group. The controller also keeps the repository."""
    controller = DomainController(cluster, 2)
    with ThreadPoolExecutor() as pool:
        provisioned = pool.submit(controller.provision)
        change(cluster, shlex.join(SETUP))
        provisioned.result()
    change(cluster, f"share domain join {REALM} --id-range 200000-299999 {shlex.join(controller.login_options())}")
    create_group_share(cluster, "office")
    assert controller.smbclient(MEMBER, FLOATING_ADDRESSES[0], "office", "put /etc/hostname first").returncode == 0
    change(cluster, f"backup create nightly --volume {VOLUME} {target_options(cluster, 2)} {distant_schedules()}")
    change(cluster, "backup run nightly")
    return controller


def reinstall(lab: Lab, controller: DomainController) -> str:
    lab.reinstall(1)
    controller.prepare_nodes()
    return lab.host_key_fingerprint(1)


def assert_member_has_her_file(lab: Lab, controller: DomainController) -> None:
    controller.assert_only_the_group_writes("office", FLOATING_ADDRESSES[:1])
    assert lab.sh(1, f"stat -c %U {MOUNT_POINT}/office/first").stdout == f"{WORKGROUP}\\{MEMBER}\n"


def test_cluster_backup(cluster: Lab, controller: DomainController, tmp_path: Path) -> None:
    saved = SavedCluster(cluster, tmp_path)
    saved.restore(f"--trust={reinstall(cluster, controller)}")
    assert_member_has_her_file(cluster, controller)


def test_repository_alone(cluster: Lab, controller: DomainController) -> None:
    reinstall(cluster, controller)
    host_key = cluster.sh(1, "cat /etc/ssh/ssh_host_ed25519_key.pub").stdout
    cluster.paths.known_hosts.write_text(f"node1,{cluster.address(1)} {host_key}")
    create = f"gluster volume create {VOLUME} {cluster.address(1)}:/srv/brick/new force"
    brick = "mkdir /srv/brick && mkfs.xfs -qf /dev/sdb && mount /dev/sdb /srv/brick"
    cluster.sh(
        1, f"{brick} && systemctl enable --now glusterd && {create} && gluster volume start {VOLUME}", timeout=300
    )
    change(cluster, shlex.join(SETUP))
    change(cluster, f"backup attach nightly {target_options(cluster, 2)}")
    change(cluster, f"restore all nightly --reuse-account {shlex.join(controller.login_options())}")
    assert_member_has_her_file(cluster, controller)
