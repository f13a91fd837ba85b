"""`cluster upgrade` replaces the programs from before `nascluster_node`, and the work that they have begun goes on."""

import json
import shlex
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Command
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.steps import only_writes_program
from nasclustergui.subsystems.gluster.guard.model import GUARD_UNIT, MARK_DIRECTORY
from tests.bench.watched_lab import checkout_of
from tests.lab.backup_commands import distant_schedules, password_option, private_file, sftp_options
from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SHARE, VOLUME, wait_for_ctdb
from tests.lab.standalone_nas import COPY_PROGRAMS
from tests.lab.test_suspect_bricks import marked_nodes, set_verification

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 512, "etcd": False, "shares": True}
EARLIER_COMMIT = "b60f2ad01"
NODE = 3  # It runs the import, and loses its power.
SOURCE = "/srv/former"
PROGRAMS = {program.name: program for program in NODE_PROGRAMS}
FOLDERS = "/usr/local/lib/nascluster* /usr/local/sbin"
Application = Callable[..., Any]


def application(workstation: Workstation) -> Application:
    """Return a function that runs a command, checks its exit status unless that is None, and returns its JSON."""

    def run(line: str, status: int | None = 0) -> Any:
        result = workstation.run("--cluster", str(workstation.lab.profile_path), *shlex.split(line), "--json")
        assert status in (None, result.returncode), f"{line}: {result.stderr[-2000:]}\n{result.stdout[-3000:]}"
        return json.loads(result.stdout)

    return run


@pytest.fixture
def earlier(cluster: Lab, tmp_path: Path) -> Iterator[Application]:
    with checkout_of(EARLIER_COMMIT) as folder:
        if folder is None:
            pytest.skip("the repository lacks the earlier commit")
        workstation = Workstation(cluster, tmp_path)
        workstation.environment |= {"PYTHONPATH": str(folder), "PYTHONSAFEPATH": "1"}
        workstation.environment["PYTHONDONTWRITEBYTECODE"] = ""  # Otherwise, each command compiles it again.
        yield application(workstation)


def set_up(lab: Lab, run: Application) -> None:
    lab.sh(1, f"echo first >{MOUNT_POINT}/{SHARE}/letter")
    run("cluster upgrade --yes")
    run("monitoring setup --yes")
    run(f"gluster volume verify {VOLUME} --yes")
    run(f"gluster volume verify {VOLUME} status --watch")
    target = f"{sftp_options(lab, 2, '/srv/repository')} {password_option(lab)}"
    run(f"backup create office --share={SHARE} --node=node1 {target} {distant_schedules()} --yes")
    run("backup run office --yes")


def cut_power_during_an_import(lab: Lab, run: Application) -> None:
    for n in (2, NODE):
        COPY_PROGRAMS.add_to(lab, n)
    lab.sh(2, "apt-get update && apt-get install -y rsync", timeout=180)
    lab.sh(2, f"mkdir {SOURCE} && cd {SOURCE} && echo small >a-note && head -c 30M /dev/urandom >large")
    host_key = lab.sh(2, "cat /etc/ssh/ssh_host_ed25519_key.pub").stdout
    known_hosts = private_file(lab, "source-hosts", f"{lab.address(2)} {host_key}")
    source = f"ssh://root@{lab.address(2)}{SOURCE} --ssh-key={lab.ssh_key} --known-hosts={known_hosts}"
    run(f"share import create {SHARE} {source} --folder=former --node=node{NODE} --bwlimit=100 --yes")
    run(f"share import copy {SHARE} --yes --no-wait")
    is_receiving = f"find {MOUNT_POINT}/.nascluster-import-* -size +100k | grep large"
    assert wait_until(lambda: lab.sh(NODE, is_receiving, check=False).returncode == 0, 120, pause=1)
    set_verification(lab, enabled=False)  # It would clear the mark.
    lab.poweroff(NODE)
    lab.poweron(NODE)
    wait_for_ctdb(lab.spec)
    assert wait_until(lambda: avoids_a_brick(lab), 120, pause=2)


def avoids_a_brick(lab: Lab) -> bool:
    return "read-subvolume" in lab.sh(1, f"gluster volume info {VOLUME}", check=False).stdout


def outdated_programs(run: Application) -> set[tuple[str, str]]:
    programs = run("node program list")["programs"]
    return {(each["node"], each["name"]) for each in programs if each["status"] != "current"}


def upgrade_each_program_once(lab: Lab, run: Application) -> None:
    outdated = outdated_programs(run)
    assert {"backup", "import", "verify"} <= {name for _node, name in outdated}
    for n in lab.spec.numbers:  # A file that is replaced by the same content leaves such a marker.
        lab.sh(n, f"find {FOLDERS} -name '.*.same~' -delete")

    steps = run("cluster upgrade --yes")["plan"]["steps"]

    writes = Counter(
        (step["node"], name)
        for step in steps
        for name, program in PROGRAMS.items()
        if only_writes_program(Command(tuple(step["command"]["argv"]))) and program.main_file in step["command"]["argv"]
    )
    assert writes == dict.fromkeys(outdated, 1)
    assert outdated_programs(run) == set()
    for node, name in outdated:
        program = PROGRAMS[name]
        n = int(node.removeprefix("node"))
        version_file = Path(program.version_path)
        assert lab.exec(n, "test", "-e", f"{version_file.parent}/.{version_file.name}.same~", check=False).returncode
        modules = lab.exec(n, "find", *program.paths, "-name", "*.py").stdout.split()
        assert set(modules) <= set(program.files())
    assert not [step["title"] for step in steps if "attributes" in step["title"]], "it is not the first update"


def assert_backups_go_on(lab: Lab, run: Application, first_run: dict[str, Any], first_backup: str) -> None:
    lab.sh(1, f"echo second >{MOUNT_POINT}/{SHARE}/letter")
    run("backup run office --yes")
    job = run("backup show office")
    assert job["problems"] == []
    assert first_run in job["runs"]
    assert [each["outcome"] for each in job["runs"]] == ["succeeded", "succeeded"]
    backups = backup_ids(run)
    assert len(backups) == 2
    assert first_backup in backups


def backup_ids(run: Application) -> list[str]:
    preview = run("backup retention office")
    return [each["id"] for each in (*preview["keep"], *preview["remove"])]


def assert_mark_is_honoured(lab: Lab, run: Application, mark: str) -> None:
    assert lab.sh(NODE, f"systemctl is-active -q {GUARD_UNIT} && cat {MARK_DIRECTORY}/*").stdout == mark
    assert avoids_a_brick(lab)
    assert "would depend on suspect bricks" in str(run("node may-reboot node2", status=None))
    set_verification(lab, enabled=True)
    lab.sh(1, "systemctl start --no-block nascluster-verify.service")
    assert wait_until(lambda: not marked_nodes(lab), 180, pause=2)
    assert wait_until(lambda: not avoids_a_brick(lab), 60, pause=2)


def assert_import_finishes(lab: Lab, run: Application) -> None:
    assert run(f"share import show {SHARE}")["runs"][-1]["state"] == "interrupted"
    run(f"share import set {SHARE} --bwlimit=0 --yes")
    run(f"share import copy {SHARE} --yes")
    run(f"share import verify {SHARE} --yes")
    run(f"share import finish {SHARE} --yes")
    lab.sh(2, f"diff -r {SOURCE} {MOUNT_POINT}/{SHARE}/former")


def test_work_goes_on_with_the_new_programs(cluster: Lab, earlier: Application, tmp_path: Path) -> None:
    current = application(Workstation(cluster, tmp_path))
    set_up(cluster, earlier)
    (first_run,) = earlier("backup show office")["runs"]
    (first_backup,) = backup_ids(earlier)
    cut_power_during_an_import(cluster, earlier)
    report = earlier(f"gluster volume verify {VOLUME} status", status=None)
    assert report["status"] == "equal"
    mark = cluster.sh(NODE, f"cat {MARK_DIRECTORY}/*").stdout

    upgrade_each_program_once(cluster, current)

    assert current(f"gluster volume verify {VOLUME} status", status=None) == report | {"replaced": []}
    assert_mark_is_honoured(cluster, current, mark)
    assert_backups_go_on(cluster, current, first_run, first_backup)
    assert_import_finishes(cluster, current)
    assert current("cluster upgrade --yes")["changed"] is False
