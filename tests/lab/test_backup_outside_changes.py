"""What the application says when a repository is changed on its server, or the server has rules of its own."""

import base64
import hashlib

import pytest

from tests.lab.backup_commands import distant_schedules, password_option, private_file
from tests.lab.backup_runner import create_volume, start_rest_server
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=1, disks=1, etcd=False)
SECRET = "of the private repositories"


@pytest.fixture(scope="module")
def run(cluster: Lab) -> CommandLine:
    create_volume(cluster, "data", "node1:/bricks/d1/data")
    cluster.sh(1, "head -c 2M /dev/urandom | tee /root/report >/mnt/data/report")
    digest = base64.b64encode(hashlib.sha1(SECRET.encode()).digest()).decode()
    cluster.exec(1, "tee", "/root/htpasswd", text=f"nas:{{SHA}}{digest}\n")
    start_rest_server(cluster, 1, 8000, "--htpasswd-file=/root/htpasswd", "--private-repos")
    return CommandLine(cluster)


def create_command(lab: Lab, name: str, *, folder: str = "nas") -> str:
    login = f"--target-user nas --target-secret-file {private_file(lab, 'target-secret', SECRET)}"
    target = f"--target rest:http://node1:8000/{folder}/{name} {login} {password_option(lab)}"
    return f"backup create {name} --volume data {target} {distant_schedules()} --yes"


def test_folder_of_another_user(cluster: Lab, run: CommandLine) -> None:
    assert "--private-repos" in run(create_command(cluster, "foreign", folder="backups"), status=1)


def test_backup_that_has_lost_its_tag_can_be_restored(cluster: Lab, run: CommandLine) -> None:
    run(create_command(cluster, "pruned"))
    run("backup run pruned --yes")
    cluster.sh(1, "nascluster-backup restic pruned tag --remove good && rm /mnt/data/report", timeout=300)
    (point,) = run.data("restore points --volume data")["points"]
    assert not point["confirmed"]
    assert f"--from {point['name']}" in run("restore files --volume data report --yes", status=2)
    run(f"restore files --volume data report --from {point['name']} --yes")
    cluster.sh(1, "cmp /root/report /mnt/data/report")


def test_run_fails_if_the_target_has_lost_data_that_it_reuses(cluster: Lab, run: CommandLine) -> None:
    run(create_command(cluster, "expired"))
    run("backup run expired --yes")
    pack = cluster.sh(1, "ls -S /srv/targets/rest/nas/expired/data/*/*").stdout.split()[0]
    cluster.exec(1, "mv", pack, "/root/pack")
    assert "may not be restorable" in run("backup run expired --yes", status=1)
    assert "May be damaged" in run("backup show expired")
    cluster.exec(1, "mv", "/root/pack", pack)
    run("backup drill expired --yes")
    run("backup run expired --yes")


@pytest.mark.parametrize(("name", "removed"), [("forgotten", "snapshots/*"), ("deleted", "*")])
def test_backups_removed_on_the_server_are_missed(cluster: Lab, run: CommandLine, name: str, removed: str) -> None:
    run(create_command(cluster, name))
    run(f"backup run {name} --yes")
    assert run.data(f"backup show {name}")["problems"] == []
    cluster.sh(1, f"rm -r /srv/targets/rest/nas/{name}/{removed}")
    assert "Backup missing" in run(f"backup show {name}")
