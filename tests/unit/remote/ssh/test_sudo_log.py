"""What reaches the log of a stand-in for sudo. OpenSSH and the shells are real; the lab tests the real sudo."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import Cancelled, SudoRefused
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.remote.interactive import InteractiveProcess
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.sessions import MAX_SESSIONS
from nasclustergui.remote.ssh.tunnel import PollingTunnel, request_deadline
from tests.bench.local_sshd import SSHD, LocalSshd, local_sshd
from tests.support.platforms import needs_login_shell
from tests.support.ssh_server import has_exited, wait_for

pytestmark = [pytest.mark.skipif(SSHD is None, reason="needs OpenSSH"), needs_login_shell()]

# `head` reads beyond the password, which a sudo with buffered input would do too.
SUDO = """#!/bin/sh
folder=${0%/*}
printf '%s\\0' "$*" >>"$folder/calls"
if [ -e "$folder/password" ]; then
    [ "$1" != -n ] || { echo "sudo-rs: interactive authentication is required" >&2; exit 1; }
    printf '[sudo: %s] Password: ' "$4" >&2
    [ "$(head -n 1)" = geheim ] || exit 1
    shift 3
fi
[ "$2" = -- ] || exit 0
shift 2
if [ -e "$folder/no-shell" ] && [ "$1" = sh ]; then
    echo "Sorry, user admin is not allowed to execute 'sh' as root on nas." >&2
    exit 1
fi
exec "$@"
"""
PADDING = "# source\n" * 5000


@dataclass(frozen=True)
class SudoNode:
    node: SshNode
    folder: Path

    @property
    def calls(self) -> list[str]:
        return (self.folder / "calls").read_text(errors="replace").split("\0")[:-1]


@contextmanager
def sshd_with_sudo(settings: str = "") -> Iterator[LocalSshd]:
    with local_sshd(settings + "SetEnv SHLVL=1 PATH={folder}:/usr/bin:/bin\n") as sshd:
        (sshd.folder / "sudo").write_text(SUDO)
        (sshd.folder / "sudo").chmod(0o755)
        yield sshd


@contextmanager
def connect_as_admin(sshd: LocalSshd) -> Iterator[SudoNode]:
    for name in ("calls", "password", "no-shell"):
        (sshd.folder / name).unlink(missing_ok=True)
    credentials = Mock(**{"sudo_password.return_value": Secret("geheim")})
    with closing(SshNodes(sshd.profile(1), credentials)) as nodes:
        node = nodes["nas-1"]
        node.run(Command(("true",), needs_root=False))
        node.link.current_transport().user = "admin"
        yield SudoNode(node, sshd.folder)


@pytest.fixture(scope="module")
def sshd() -> Iterator[LocalSshd]:
    with sshd_with_sudo() as server:
        yield server


@pytest.fixture
def admin(sshd: LocalSshd) -> Iterator[SudoNode]:
    with connect_as_admin(sshd) as sudo_node:
        yield sudo_node


def query(*argv: str, stdin: bytes = b"") -> Command:
    return Command(argv, stdin=stdin, read_only=True)


def test_queries_share_one_call_and_behave_as_in_their_own_session(admin: SudoNode) -> None:
    for argv in (
        ("printf", "%s|", "", "it's", '"$HOME" `id` \\ ) ; exit }', "two\nlines\n", "caf\udce9"),
        ("sh", "-c", "echo out; printf err >&2; exit 255"),
        ("sh", "-c", "head -c 500000 /dev/zero; head -c 300000 /dev/zero >&2"),
        ("sh", "-c", "(sleep 0.05; echo late) & echo early"),
        ("ls", "/dev/fd/"),
        ("cat",),
        ("no-such-program",),
    ):
        stdin = bytes(range(256)) * 300 if argv[0] in ("cat", "printf") else b""
        expected = admin.node.run(Command(argv, stdin=stdin, needs_root=False))
        assert admin.node.run(query(*argv, stdin=stdin)) == expected, argv
    assert len(admin.calls) == 1


def test_polls_are_not_logged_but_changes_are(admin: SudoNode) -> None:
    command = Command(("echo", "volume", "start"))
    for job in (Job("poll", is_poll=True), Job("poll", is_poll=True), Job("plan"), Job("plan")):
        results = gather_or_raise({"nas-1": lambda inner: admin.node.run(command, inner)}, job)
        assert results["nas-1"].stdout == "volume start\n"
    assert admin.calls[1:] == ["-n -- echo volume start"] * 2


@pytest.mark.parametrize("needs_password", [False, True])
def test_script_gets_its_input_and_stays_out_of_the_log(admin: SudoNode, needs_password: bool) -> None:
    if needs_password:
        (admin.folder / "password").touch()
    result = admin.node.run(Command(("sh", "-c", f'{PADDING}echo "$1"; cat', "sh", "data"), stdin=b"input"))
    assert (result.status, result.stdout, result.stderr) == (0, "data\ninput", "")
    assert admin.calls[-1].endswith(" sh data")

    with closing(InteractiveProcess(admin.node, Command(("sh", "-c", f"{PADDING}cat")), lambda: None)) as process:
        process.send(b"request\n")
        wait_for(lambda: process.take_answer(lambda output: output == b"request\n"))
    assert not any("source" in call or "geheim" in call for call in admin.calls)


def test_root_shell_uses_the_password_once_it_is_known(admin: SudoNode) -> None:
    (admin.folder / "password").touch()
    for _poll in range(2):
        admin.node.run(query("true"))
    calls = admin.calls
    assert [admin.node.run(query("echo", word)).stdout for word in "ab"] == ["a\n", "b\n"]
    assert admin.calls == calls


def test_sudoers_without_a_shell_still_runs_its_programs(admin: SudoNode) -> None:
    (admin.folder / "no-shell").touch()
    script = Command(("bash", "-c", f"{PADDING}echo ran"))
    assert [admin.node.run(command).stdout for command in (script, query("echo", "ran")) * 2] == ["ran\n"] * 4
    assert sum(call.startswith("-n -- sh ") for call in admin.calls) == 1
    assert admin.node.sudo_refusals.current is None


def test_script_whose_output_resembles_a_refusal_runs_once(admin: SudoNode) -> None:
    with pytest.raises(SudoRefused):
        admin.node.run(Command(("bash", "-c", f"{PADDING}echo 'sudo: x is not allowed to do that' >&2; exit 1")))
    assert len(admin.calls) == 1


def test_withdrawn_permission_is_noticed_when_the_shell_expires(
    admin: SudoNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    shell = query("sh", "-c", "true")
    admin.node.run(shell)
    (admin.folder / "no-shell").touch()
    monkeypatch.setattr("nasclustergui.remote.ssh.root_shell.ROOT_SHELL_LIFETIME", 0.0)
    with pytest.raises(SudoRefused):
        admin.node.run(shell)


@pytest.mark.parametrize("read_only", [False, True])
def test_cancelled_script_is_killed(admin: SudoNode, tmp_path: Path, read_only: bool) -> None:
    pid_file = tmp_path / "pid"
    script = f'{PADDING}echo $$ >"$0"; exec sleep 60'
    job = Job("t")
    threading.Thread(
        target=lambda: (wait_for(lambda: pid_file.exists() and pid_file.read_text()), job.cancel())
    ).start()
    with pytest.raises(Cancelled):
        admin.node.run(Command(("sh", "-c", script, str(pid_file)), read_only=read_only), job)
    pid = int(pid_file.read_text())
    wait_for(lambda: has_exited(pid))
    assert admin.calls[-1].startswith("-n -- kill ")
    assert admin.node.run(query("echo", "well")).stdout == "well\n"


@pytest.mark.parametrize("server_limit", [pytest.param(2, marks=pytest.mark.long), MAX_SESSIONS + 1])
def test_idle_shells_make_room_for_other_commands(server_limit: int) -> None:
    with (
        sshd_with_sudo(f"MaxSessions {server_limit}\n") as sshd,
        connect_as_admin(sshd) as admin,
        ThreadPoolExecutor(12) as pool,
    ):
        for read_only in (True, False, True):
            commands = [Command(("sh", "-c", f"sleep 0.02; echo {n}"), read_only=read_only) for n in range(12)]
            assert [result.stdout for result in pool.map(admin.node.run, commands)] == [f"{n}\n" for n in range(12)]


def test_polling_tunnel_keeps_its_input_open_and_asks_the_server_to_close(admin: SudoNode) -> None:
    server = Command(("sh", "-c", 'timeout 0.5 cat || printf "\\377"'))
    for _poll in range(2):
        with request_deadline(20.0, Job("poll", is_poll=True)):
            tunnel = PollingTunnel(admin.node, server)
            tunnel.sendall(b"GET /info HTTP/1.1\r\n\r\n")
            assert tunnel.makefile().read() == b"GET /info HTTP/1.1\r\nConnection: close\r\n\r\n\xff"
    assert len(admin.calls) == 1
