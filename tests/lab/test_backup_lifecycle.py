"""A backup job survives the replacement, removal, rebuild and renaming of its nodes, a shutdown and a restore."""

import json
import shlex
from pathlib import Path

import pytest

from tests.lab.backup_commands import distant_schedules, password_option
from tests.lab.backup_runner import WAIT_SECONDS, create_volume, start_rest_server
from tests.lab.backups import reinstall_all, run_with_backup
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.power import wait_until_off
from tests.lab.procs import wait_until
from tests.lab.rebuilding import adopt_cluster, change, trust

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, joined=3, disks=1, etcd=False)


def assert_job_is_on(workstation: Workstation, *nodes: str) -> None:
    (job,) = json.loads(workstation.run("backup", "list", "--json").stdout)
    assert job["problems"] == []
    assert tuple(node["name"] for node in job["settings"]["nodes"]) == nodes


def shut_down_during_a_run(lab: Lab, workstation: Workstation) -> None:
    """The run ends without a lock or a failure, and continues after the start."""
    change(workstation, "backup", "set", "nightly", "--limit-upload=5")
    lab.sh(2, "systemctl start nascluster-backup-now@nightly")
    assert wait_until(lambda: '"reading"' in lab.sh(2, "nascluster-backup status").stdout, WAIT_SECONDS, pause=1)
    change(workstation, "cluster", "shutdown")
    wait_until_off(lab, 1, 2, 3)
    for n in (1, 2, 3):
        lab.poweron(n)
    assert lab.sh(1, "ls /srv/targets/rest/a/locks").stdout == ""
    start_rest_server(lab, 1, 8000, "--no-auth")
    change(workstation, "cluster", "start")
    assert_job_is_on(workstation, "node1", "node2", "node3")
    assert change(workstation, "backup", "cancel", "nightly")["steps"]
    change(workstation, "backup", "set", "nightly", "--limit-upload=0")


def test_job_follows_its_nodes(cluster: Lab, tmp_path: Path) -> None:
    create_volume(cluster, "data", "node1:/bricks/d1/data")
    cluster.sh(1, "head -c 10M /dev/urandom > /mnt/data/large && umount /mnt/data")
    start_rest_server(cluster, 1, 8000, "--no-auth")
    workstation = adopt_cluster(cluster, tmp_path)
    options = f"--volume=data --target=rest:http://node1:8000/a {password_option(cluster)} {distant_schedules()}"
    change(workstation, "backup", "create", "nightly", *shlex.split(options))

    shut_down_during_a_run(cluster, workstation)

    cluster.poweroff(3)
    cluster.reinstall(4)
    machine = (f"--host={cluster.address(4)}", trust(cluster, 4))
    change(workstation, "node", "replace", "node3", "node4", *machine, "--confirm=node3")
    assert_job_is_on(workstation, "node1", "node2", "node4")
    cluster.exec(4, "nascluster-backup", "run", "nightly", timeout=WAIT_SECONDS)

    change(workstation, "node", "remove", "node4", "--confirm=node4")
    assert_job_is_on(workstation, "node1", "node2")
    assert cluster.sh(4, "ls /etc/nasclustergui/backup").stdout == ""

    cluster.reinstall(2)
    change(workstation, "node", "rebuild", "node2", trust(cluster, 2), "--confirm=node2")
    assert_job_is_on(workstation, "node1", "node2")
    cluster.exec(2, "nascluster-backup", "run", "nightly", timeout=300)

    file = tmp_path / "lab.nasbackup"
    run_with_backup(workstation, "backup", file)
    run_with_backup(workstation, "restore", file, "--nodes", *reinstall_all(cluster)[:2])
    assert_job_is_on(workstation, "node1", "node2")

    change(workstation, "node", "rename", "node2", "attic")
    assert_job_is_on(workstation, "node1", "attic")
