"""Queries in the persistent shell behave as if each had its own session. Runs against a real OpenSSH server."""

import os
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, CommandTimeout, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.threads import Deadline
from nasclustergui.remote.sampler import sample_once
from nasclustergui.remote.ssh.channel import open_channel
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.persistent_shell import COMMAND_TEMPLATE
from tests.bench.local_sshd import SSHD, LocalSshd, local_sshd
from tests.support.platforms import needs_login_shell
from tests.support.ssh_server import has_exited, wait_for

pytestmark = [pytest.mark.skipif(SSHD is None, reason="needs OpenSSH"), needs_login_shell()]


def query(*argv: str, timeout: float | None = 20.0) -> Command:
    return Command(argv, timeout, needs_root=False).as_side_effect_free()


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
    with node_of(sshd) as ssh_node:
        yield ssh_node


def shell_pid(node: SshNode) -> int:
    """Return the PID of the shell that runs the node's queries."""
    return int(node.run(query("sh", "-c", "echo $PPID")).stdout)


def test_results_match_separate_session(node: SshNode) -> None:
    shell = shell_pid(node)
    for argv in (
        ("true",),
        ("printf", "no line end"),
        ("printf", "%s|", "", "it's", '"$HOME" `id` \\ ) ; exit', "two\nlines\n", "caf\udce9", "ü" * 40_000),
        ("echo", "-e", "a\\tb"),  # the program, not the shell builtin
        ("sh", "-c", "echo out; printf err >&2; exit 255"),
        ("sh", "-c", "head -c 5000000 /dev/zero; head -c 3000000 /dev/zero >&2"),
        ("sh", "-c", 'cd /; echo "$LC_ALL $PATH"'),
        ("pwd",),
        ("cat",),
        ("no-such-program",),
        ("/",),
        ("exit", "3"),
    ):
        assert node.run(query(*argv)) == node.run(Command(argv, needs_root=False)), argv[:2]
    assert shell_pid(node) == shell


def test_truncated_line_runs_nothing(node: SshNode, tmp_path: Path) -> None:
    script = COMMAND_TEMPLATE.format(line=f"touch {tmp_path}/file", mark="mark")
    node.run(Command(("sh", "-s"), needs_root=False, stdin=script[: script.index("le)")].encode()))
    assert not list(tmp_path.iterdir())


def test_slow_query_blocks_no_others_and_can_be_cancelled(node: SshNode, tmp_path: Path) -> None:
    shell = shell_pid(node)
    job = Job("t")
    pid_file = tmp_path / "pid"
    with ThreadPoolExecutor(1) as pool:
        slow = pool.submit(
            node.run, query("sh", "-c", 'echo $$ >"$0"; exec sleep 60', str(pid_file), timeout=None), job
        )
        wait_for(lambda: pid_file.exists() and pid_file.read_text())
        assert shell_pid(node) != shell
        job.cancel()
        with pytest.raises(Cancelled):
            slow.result()
    wait_for(lambda: has_exited(shell) and has_exited(int(pid_file.read_text())))
    assert shell_pid(node) == shell_pid(node) != shell


def test_late_output_is_not_attributed_to_next_query(node: SshNode) -> None:
    shell_pid(node)
    with pytest.raises(CommandTimeout) as caught:
        node.run(query("sh", "-c", "trap '' TERM; echo early; sleep 0.4; echo late", timeout=0.2))
    assert caught.value.may_have_been_sent
    assert node.run(query("sh", "-c", "sleep 0.4; echo mine")).stdout == "mine\n"


def test_killed_shell_is_replaced(node: SshNode) -> None:
    result = node.run(query("sh", "-c", "echo half; kill -KILL $PPID"))
    assert (result.status, result.stdout) == (128 + signal.SIGKILL, "half\n")
    os.kill(shell_pid(node), signal.SIGKILL)
    wait_for(lambda: node._sessions._shell.channel.ended())
    assert node.run(query("echo", "well")).stdout == "well\n"


def test_shell_ends_with_connection_and_is_restarted(node: SshNode) -> None:
    shell = shell_pid(node)
    threading.Timer(0.2, node.link.current_transport().drop).start()
    with pytest.raises(Unreachable, match="was lost while a command was running"):
        node.run(query("sleep", "1"))
    wait_for(lambda: has_exited(shell))
    node.retry_now()
    assert shell_pid(node) == shell_pid(node) != shell


@pytest.mark.parametrize("sessions", [1, 2])
def test_shell_is_closed_when_sessions_are_scarce(sessions: int) -> None:
    with local_sshd(f"MaxSessions {sessions}\n") as sshd, node_of(sshd) as node, ThreadPoolExecutor(4) as pool:
        shell = shell_pid(node)
        commands = [Command(("echo", str(n)), needs_root=False, read_only=bool(n % 2)) for n in range(24)]
        assert [result.stdout for result in pool.map(node.run, commands)] == [f"{n}\n" for n in range(24)]
        assert has_exited(shell)


def test_sampler_takes_over_session_of_shell() -> None:
    with local_sshd("MaxSessions 2\n") as sshd, node_of(sshd) as node, ThreadPoolExecutor(1) as pool:
        shell_pid(node)
        slow = pool.submit(node.run, Command(("sleep", "0.5"), needs_root=False))
        wait_for(lambda: len(node.link.current_transport().open_remote_channels) == 2)
        assert sample_once(node).filesystems is not None
        assert slow.result().status == 0


def test_falls_back_to_sessions_if_shell_is_forbidden(tmp_path: Path) -> None:
    guard = f'ForceCommand case $SSH_ORIGINAL_COMMAND in *"sh -s") echo no >>{tmp_path}/tries ;; '
    with local_sshd(guard + '*) eval "$SSH_ORIGINAL_COMMAND" ;; esac\n') as sshd, node_of(sshd) as node:
        assert [node.run(query("echo", word)).stdout for word in "ab"] == ["a\n", "b\n"]
    assert (tmp_path / "tries").read_text() == "no\n"


def test_signal_to_finished_command_keeps_connection(node: SshNode) -> None:
    shell = shell_pid(node)
    with Deadline(20.0) as watch:
        channel = open_channel(node.link.current_transport(), "session", (), watch)
        channel.request("exec", want_reply=True, text="true")
    wait_for(lambda: channel.remote_chanid not in channel.transport.open_remote_channels)
    assert shell_pid(node) == shell  # by now the server has closed the channel
    channel.request("signal", want_reply=False, text="TERM")
    assert shell_pid(node) == shell
