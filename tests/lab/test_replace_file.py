"""The file step on a node with a full disk or a lost connection, and the unit step with a real systemd."""

import subprocess
from collections.abc import Iterator
from dataclasses import replace

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.session.session import Session
from tests.lab import inside
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.shell import clean_environment

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "bare": True}
FOLDER = "/mnt/small"
FILE = f"{FOLDER}/app.conf"
OLD = "old\n" * 2000  # two pages
NEW = "new\n" * 2000
WRITE = replace_file_step("node1", "Write", FILE, NEW)


@pytest.fixture(autouse=True)
def small_disk(cluster: Lab) -> Iterator[None]:
    cluster.sh(1, f"mkdir -p {FOLDER} && mount -t tmpfs -o size=1m small {FOLDER}")
    cluster.exec(1, "install", "-m", "640", "-o", "daemon", "-g", "adm", "/dev/stdin", FILE, text=OLD)
    yield
    cluster.exec(1, "umount", "--lazy", FOLDER)


def run(session: Session, *steps: Step) -> None:
    session.executor.run(Plan("Change", session.profile.name, steps, rollback_on_failure=True), Job("run"))


def assert_file(lab: Lab, content: str) -> None:
    assert lab.sh(1, f"stat -c '%U:%G %a' {FILE} && cat {FILE}").stdout == f"daemon:adm 640\n{content}"


def has_only_the_file(lab: Lab) -> bool:
    return lab.exec(1, "ls", "-A", FOLDER).stdout == "app.conf\n"


def test_the_disk_fills_up_during_the_content_or_the_backup(cluster: Lab, session: Session) -> None:
    for pages in range(2, 6):
        cluster.exec(1, "mount", "-o", f"remount,nr_blocks={pages}", FOLDER)
        with pytest.raises(CommandFailed) as failure:
            run(session, WRITE)
        assert "No space left on device" in failure.value.details
        assert_file(cluster, OLD)
        assert has_only_the_file(cluster)
    cluster.exec(1, "mount", "-o", "remount,nr_blocks=6", FOLDER)
    run(session, WRITE)
    assert_file(cluster, NEW)


def test_the_connection_is_lost_during_the_input(cluster: Lab, session: Session) -> None:
    command = replace_file_step("node1", "Write", FILE, NEW * 20).command
    argv = inside.ssh_command(cluster.spec, 1, command.argv)
    with subprocess.Popen(argv, stdin=subprocess.PIPE, env=clean_environment()) as ssh:
        assert ssh.stdin is not None
        ssh.stdin.write(command.stdin[:100_000])
        ssh.stdin.flush()
        assert wait_until(lambda: bool(cluster.exec(1, "find", FOLDER, "-size", "+60k", "-perm", "600").stdout), 60)
        ssh.kill()
    assert wait_until(lambda: has_only_the_file(cluster), 60)
    assert_file(cluster, OLD)
    run(session, WRITE)
    assert_file(cluster, NEW)


def test_files_and_units_are_rolled_back(cluster: Lab, session: Session) -> None:
    path = "/etc/systemd/system/example.service"
    unit = "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
    with pytest.raises(CommandFailed) as failure:
        run(
            session,
            WRITE,
            replace_file_step("node1", "Install", path, unit),
            unit_step("node1", "Start", UnitVerb.ENABLE_AND_RESTART, "example", undo=UnitVerb.DISABLE_NOW),
            replace(WRITE, command=Command(("sh", "-c", "exit 42"))),
        )
    assert failure.value.status == 42
    assert_file(cluster, OLD)
    cluster.sh(1, f"! systemctl is-active example && test ! -e {path}")
