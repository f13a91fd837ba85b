"""The change log on a node that joins later, and after the removal of clustered SMB."""

import json

import pytest

from nasclustergui.local.profiles import load_profile
from nasclustergui.subsystems.share.samba.change_log_steps import LOG_DIRECTORY
from tests.lab.cluster import Lab
from tests.lab.services.shares import SHARE
from tests.lab.smb_cluster import run_app, set_up_team_folder, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "joined": 2, "disks": 1, "etcd": False, "shares_installed": True}


def test_new_node_logs_and_teardown_leaves_no_entries(cluster: Lab) -> None:
    set_up_team_folder(cluster)
    run_app(cluster, "node", "add", "node3", cluster.address(3), "--fingerprint", cluster.host_key_fingerprint(3))
    run_app(cluster, "node", "join", "node3", "--yes")
    assert smbclient(cluster, cluster.address(3), "put /etc/hostname old; del old").returncode == 0
    (change,) = json.loads(run_app(cluster, "share", "changes", SHARE, "--json"))["changes"]
    assert (change["node"], change["path"]) == ("node3", "old")
    run_app(cluster, "share", "teardown", "--yes", "--confirm", load_profile(cluster.profile_path).name)
    for n in cluster.spec.numbers:
        cluster.sh(n, f"test ! -e {LOG_DIRECTORY} && ! systemctl is-active nascluster-changes.timer")
