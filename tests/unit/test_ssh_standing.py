"""Readings in the shell that stays on a node, against OpenSSH's own server: as in a session of their own."""

from __future__ import annotations

import os
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

import psutil
import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, NoAnswer, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.remote.sampler import sample_once
from nasclustergui.remote.ssh.channel import open_channel
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.standing import TURN
from nasclustergui.remote.waiting import Watch
from tests.bench.local_sshd import SSHD, LocalSshd, local_sshd
from tests.unit.ssh_server import wait_for

pytestmark = pytest.mark.skipif(SSHD is None, reason="needs OpenSSH")


def reading(*argv: str, timeout: float | None = 20.0) -> Command:
    return Command(argv, timeout, root=False).as_reading()


@contextmanager
def node_of(sshd: LocalSshd) -> Iterator[SshNode]:
    with closing(SshNodes(sshd.profile(1))) as nodes:
        yield nodes["nas-1"]


@pytest.fixture(scope="module")
def sshd() -> Iterator[LocalSshd]:
    with local_sshd() as server:
        yield server


@pytest.fixture
def node(sshd: LocalSshd) -> Iterator[SshNode]:
    with node_of(sshd) as one:
        yield one


def shell_of(node: SshNode) -> int:
    """The number of the process that starts its readings."""
    return int(node.run(reading("sh", "-c", "echo $PPID")).stdout)


def gone(pid: int) -> bool:
    try:
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_each_answer_is_that_of_a_session_of_its_own(node: SshNode) -> None:
    shell = shell_of(node)
    for argv in (
        ("true",),
        ("printf", "no line end"),
        ("printf", "%s|", "", "it's", '"$HOME" `id` \\ ) ; exit', "two\nlines\n", "caf\udce9", "ü" * 40_000),
        ("echo", "-e", "a\\tb"),  # the program, not the shell's own
        ("sh", "-c", "echo out; printf err >&2; exit 255"),
        ("sh", "-c", "head -c 5000000 /dev/zero; head -c 3000000 /dev/zero >&2"),
        ("sh", "-c", 'cd /; echo "$LC_ALL $PATH"'),
        ("pwd",),
        ("cat",),
        ("no-such-program",),
        ("/",),
        ("exit", "3"),
    ):
        assert node.run(reading(*argv)) == node.run(Command(argv, root=False)), argv[:2]
    assert shell_of(node) == shell


def test_a_line_that_was_cut_short_runs_nothing(node: SshNode, tmp_path: Path) -> None:
    whole = TURN.format(line=f"touch {tmp_path}/file", mark="mark")
    node.run(Command(("sh", "-s"), root=False, stdin=whole[: whole.index("le)")].encode()))
    assert not list(tmp_path.iterdir())


def test_nobody_waits_for_a_slow_one_and_a_cancel_ends_it_there(node: SshNode, tmp_path: Path) -> None:
    shell, job, told = shell_of(node), Job("t"), tmp_path / "pid"
    with ThreadPoolExecutor(1) as pool:
        slow = pool.submit(node.run, reading("sh", "-c", 'echo $$ >"$0"; exec sleep 60', str(told), timeout=None), job)
        wait_for(lambda: told.exists() and told.read_text())
        assert shell_of(node) != shell
        job.cancel()
        with pytest.raises(Cancelled):
            slow.result()
    wait_for(lambda: gone(shell) and gone(int(told.read_text())))
    assert shell_of(node) == shell_of(node) != shell


def test_a_late_answer_is_not_the_next_ones(node: SshNode) -> None:
    shell_of(node)
    with pytest.raises(NoAnswer) as caught:
        node.run(reading("sh", "-c", "trap '' TERM; echo early; sleep 0.4; echo late", timeout=0.2))
    assert caught.value.sent
    assert node.run(reading("sh", "-c", "sleep 0.4; echo mine")).stdout == "mine\n"


def test_a_shell_that_was_killed_is_replaced(node: SshNode) -> None:
    result = node.run(reading("sh", "-c", "echo half; kill -KILL $PPID"))
    assert (result.status, result.stdout) == (128 + signal.SIGKILL, "half\n")
    os.kill(shell_of(node), signal.SIGKILL)
    wait_for(lambda: node._sessions._shell.channel.ended())
    assert node.run(reading("echo", "well")).stdout == "well\n"


def test_it_ends_with_its_connection_and_the_next_one_has_another(node: SshNode) -> None:
    shell = shell_of(node)
    threading.Timer(0.2, node.link.current().drop).start()
    with pytest.raises(Unreachable, match="broke while a command ran"):
        node.run(reading("sleep", "1"))
    wait_for(lambda: gone(shell))
    node.retry_now()
    assert shell_of(node) == shell_of(node) != shell


@pytest.mark.parametrize("sessions", [1, 2])
def test_it_gives_way_where_the_server_has_few_sessions(sessions: int) -> None:
    with local_sshd(f"MaxSessions {sessions}\n") as sshd, node_of(sshd) as node, ThreadPoolExecutor(4) as pool:
        shell = shell_of(node)
        commands = [Command(("echo", str(n)), root=False, only_reads=bool(n % 2)) for n in range(24)]
        assert [result.stdout for result in pool.map(node.run, commands)] == [f"{n}\n" for n in range(24)]
        assert gone(shell)


def test_the_sampler_gets_its_session_from_the_shell_and_a_command() -> None:
    with local_sshd("MaxSessions 2\n") as sshd, node_of(sshd) as node, ThreadPoolExecutor(1) as pool:
        shell_of(node)
        slow = pool.submit(node.run, Command(("sleep", "0.5"), root=False))
        wait_for(lambda: len(node.link.current().open_there) == 2)
        assert sample_once(node).filesystems is not None
        assert slow.result().status == 0


def test_a_server_that_allows_no_shell_is_asked_as_before(tmp_path: Path) -> None:
    guard = f'ForceCommand case $SSH_ORIGINAL_COMMAND in *"sh -s") echo no >>{tmp_path}/tries ;; '
    with local_sshd(guard + '*) eval "$SSH_ORIGINAL_COMMAND" ;; esac\n') as sshd, node_of(sshd) as node:
        assert [node.run(reading("echo", word)).stdout for word in "ab"] == ["a\n", "b\n"]
    assert (tmp_path / "tries").read_text() == "no\n"


def test_a_signal_for_a_command_that_just_ended_does_not_cost_the_connection(node: SshNode) -> None:
    shell = shell_of(node)
    with Watch(20.0) as watch:
        channel = open_channel(node.link.current(), "session", (), watch)
        channel.request("exec", want_reply=True, text="true")
    wait_for(lambda: channel.remote_chanid not in channel.transport.open_there)
    assert shell_of(node) == shell  # by now the server has forgotten the channel
    channel.request("signal", want_reply=False, text="TERM")
    assert shell_of(node) == shell
