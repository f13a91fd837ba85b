"""Access that is taken away ends at once, and does not pass to others. The tests build on each other."""

import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.profile import Environment
from nasclustergui.local.profiles import load_profile, save_profile
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD
from tests.lab.smb_cluster import create_user
from tests.lab.test_shares import DENIED, PUT, fault, smb, works

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "etcd": False, "shares": True}
BOB = f"bob%{SMB_PASSWORD}"
HR = f"{MOUNT_POINT}/hr"


@pytest.fixture(scope="module")
def run(cluster: Lab) -> CommandLine:
    # As in production, where more plans need --confirm. Widening access must not be among them.
    save_profile(replace(load_profile(cluster.profile_path), environment=Environment.PROD), cluster.profile_path)
    command_line = CommandLine(cluster)
    create_user(cluster, "bob")
    command_line("share group create hr --member bob --yes")
    output = command_line("share create hr files --user Alice,@hr --recycle-bin --yes")
    assert "Share hr is open to alice, @hr." in output
    return command_line


@contextmanager
def open_session(lab: Lab, user: str) -> Iterator[Callable[[], bool]]:
    """Yield a function that tries to write. The session is on node2, while plans run on node1."""
    script = str(Path(__file__).parent / "scripts" / "smb_session.py")
    argv = hub_command(lab.paths, ["/usr/bin/python3", "-I", script, lab.address(2), "hr", user, SMB_PASSWORD])
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1) as client:

        def can_write() -> bool:
            client.stdin.write("\n")
            return {"written": True, "refused": False}[client.stdout.readline().strip()]

        assert can_write()
        yield can_write


def open_to_others(lab: Lab) -> str:
    return lab.exec(2, "find", HR, "-perm", "/o=rwx").stdout


def test_new_share_is_closed_and_an_older_one_can_be(cluster: Lab, run: CommandLine) -> None:
    assert works(smb(cluster, "hr", f"mkdir board; {PUT} board/a; {PUT} board/b; del board/b"))
    assert open_to_others(cluster) == ""
    cluster.sh(1, f"find {HR} -perm -g=r -exec chmod o+rX {{}} + && net conf setparm hr 'create mask' 0775")
    assert "file modes of share hr let everyone read" in run("share list")
    run("share close-to-others hr --yes --confirm hr")
    assert works(smb(cluster, "hr", f"{PUT} board/a; {PUT} c", login=BOB))
    assert open_to_others(cluster) == ""


def test_login_in_the_common_group_is_reported_and_removed(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(2, "useradd --uid 1500 --shell /bin/sh --groups users intern")
    read = f"setpriv --reuid intern --regid intern --init-groups cat {HR}/c"
    cluster.sh(2, read)
    assert "Logins on the nodes bypass the restriction of hr" in run("share list")
    run("share close-to-others hr --yes --confirm hr")
    assert "Permission denied" in cluster.sh(2, read, check=False).stderr


def test_closing_a_folder_closes_its_deleted_files(cluster: Lab, run: CommandLine) -> None:
    run("share permissions set hr board --allow alice=modify --allow group@=none --recursive --yes --confirm hr")
    cluster.sh(1, f"chmod g+x {HR}/.recycle-alice {HR}/.recycle-alice/board")  # As while GlusterFS does not check x
    assert "getting file" in smb(cluster, "hr", "get .recycle-alice/board/b -")
    assert DENIED in smb(cluster, "hr", "get .recycle-alice/board/b -", login=BOB)


def test_only_those_who_lose_access_are_disconnected(cluster: Lab, run: CommandLine) -> None:
    with open_session(cluster, "alice") as alice_writes:
        with open_session(cluster, "bob") as bob_writes:
            run("share group set hr --remove bob --yes")
            assert not bob_writes()
        assert "bob → SMB share hr" in run("share group set hr --add bob --yes")
        with open_session(cluster, "bob") as bob_writes:
            run("share set hr --user alice --yes")
            assert wait_until(lambda: not bob_writes(), 60)
        assert alice_writes()
        run("share set hr --network 192.168.7.0/24 --yes")
        assert not alice_writes()
    run("share set hr --all-networks --user alice,@hr --yes")


def test_deleted_user_leaves_nothing_to_a_namesake(cluster: Lab, run: CommandLine) -> None:
    assert works(smb(cluster, "hr", f"{PUT} old; del old", login=BOB))
    with open_session(cluster, "bob") as bob_writes:
        run("share user delete bob --give-files-to alice --yes --confirm bob")
        assert not bob_writes()
    assert cluster.exec(2, "find", HR, "-user", "bob").stdout == ""
    assert "getting file" in smb(cluster, "hr", "get .recycle-alice/bob/old -")
    create_user(cluster, "bob")
    assert DENIED in smb(cluster, "hr", login=BOB)


def test_id_of_a_deleted_group_is_not_given_out_again(cluster: Lab, run: CommandLine) -> None:
    run("share group create board --id 3000 --yes")
    run("share group delete board --yes --confirm board")
    run("share group create interns --yes")
    assert cluster.exec(2, "getent", "group", "interns").stdout == "interns:x:3001:\n"
    assert "former ID 3000" in run("share group create board --id 3000 --yes")


def test_open_volume_is_reported_and_needs_confirmation(cluster: Lab, run: CommandLine) -> None:
    assert "GlusterFS volume files bypasses the restriction of hr" in run("share list")
    cluster.sh(1, f"gluster volume set files auth.allow {cluster.address(1)},{cluster.address(2)}")
    assert "bypasses" not in run("share list")
    assert "to everyone" in run("gluster volume reset files auth.allow --yes", Exit.REFUSED)
    assert "→ SMB share hr" in run("gluster volume reset files auth.allow --yes --confirm files")


@pytest.mark.parametrize(
    ("inject", "undo", "error", "reason"),
    [
        ("sharesec team -R S-1-1-0:DENIED/0/FULL", "sharesec team -D", DENIED, "(sharesec) refuse"),
        (
            "pdbedit -P 'maximum password age' -C 1",
            "pdbedit -P 'maximum password age' -C 4294967295",
            "PASSWORD_EXPIRED",
            "alice (Password expired)",
        ),
    ],
    ids=["share permissions", "expired passwords"],
)
def test_share_that_nobody_can_use_is_reported(
    cluster: Lab, run: CommandLine, inject: str, undo: str, error: str, reason: str
) -> None:
    with fault(cluster, 1, inject, undo=undo):
        assert error in smb(cluster, "team")
        assert reason in run("share list")


def test_grants_and_ports_are_listed(run: CommandLine) -> None:
    assert '"alice","SMB share hr","Direct","read and write","read and write"' in run("access people alice --csv")
    ports = run.data("access ports")
    found = {(entry["process"], entry["admits"], entry["encryption"]) for entry in ports}
    assert ("glusterfsd", "files: Anyone at any address", "no") in found
    smb_port = next(entry for entry in ports if entry["port"] == 445)
    assert (smb_port["nodes"], smb_port["encryption"]) == (["node1", "node2"], "optional")
