"""Running commands on a node, against an in-process SSH server."""

import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import Mock

import paramiko
import pytest

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import Cancelled, CommandTimeout, InvalidInput, NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.threads import Deadline
from nasclustergui.remote.ssh.channel import ChannelCommand
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.sudo import PromptRepeated, StderrPrompt
from tests.support.ssh_server import FakeCredentials, FakeSshd, profile_of, wait_for


@pytest.fixture
def sshd() -> Iterator[FakeSshd]:
    server = FakeSshd()
    yield server
    server.stop()


@pytest.fixture
def connect(tmp_path: Path) -> Iterator[Callable[..., SshNodes]]:
    opened: list[SshNodes] = []

    def make(*servers: FakeSshd, user: str = "root", **answers: str) -> SshNodes:
        (tmp_path / "known").write_text("".join(s.known_hosts() for s in servers))
        nodes = [s.node(f"nas-{number}") for number, s in enumerate(servers, 1)]
        nodes = [type(n)(n.name, n.host, user=user, port=n.port) for n in nodes]
        opened.append(
            SshNodes(profile_of(tmp_path / "known", *nodes), FakeCredentials(**{"password": "right", **answers}))
        )
        return opened[-1]

    yield make
    for nodes in opened:
        nodes.close()


@pytest.fixture
def node(sshd: FakeSshd, connect: Callable[..., SshNodes]) -> SshNode:
    return connect(sshd)["nas-1"]


def test_output_and_status(node: SshNode) -> None:
    result = node.run(Command(("echo", "it's", "a $HOME;")))
    assert (result.status, result.stdout, result.stderr) == (0, "it's a $HOME;", "")
    assert node.run(Command(("fail", "3"))).status == 3


def test_non_utf8_bytes_round_trip(node: SshNode) -> None:
    text = node.run(Command(("bytes",))).stdout
    assert text.encode("utf-8", "surrogateescape") == b"caf\xe9"
    assert node.run(Command(("echo", text))).stdout == text


def test_large_stdout_and_stderr_are_complete(node: SshNode) -> None:
    result = node.run(Command(("flood",)))
    assert (len(result.stdout), len(result.stderr)) == (3_000_000, 100_000)


def test_input_larger_than_channel_window(node: SshNode) -> None:
    data = b"0123456789abcdef" * 400_000
    assert node.run(Command(("cat",), stdin=data)).stdout.encode() == data


def test_command_without_input_gets_eof(node: SshNode) -> None:
    assert node.run(Command(("cat",))).stdout == ""


def test_threads_share_one_connection_and_seven_sessions(sshd: FakeSshd, node: SshNode) -> None:
    with ThreadPoolExecutor(64) as pool:
        outputs = list(pool.map(lambda i: node.run(Command(("echo", str(i)))).stdout, range(64)))
    assert outputs == [str(i) for i in range(64)]
    assert sshd.accepted == 1
    assert sshd.peak <= 7


def test_server_with_low_session_limit(connect: Callable[..., SshNodes]) -> None:
    sshd = FakeSshd(max_sessions=2)
    node = connect(sshd)["nas-1"]
    with ThreadPoolExecutor(12) as pool:
        assert list(pool.map(lambda i: node.run(Command(("echo", str(i)))).stdout, range(12))) == [
            str(i) for i in range(12)
        ]
    sshd.stop()


def test_server_slow_to_free_its_only_session(connect: Callable[..., SshNodes]) -> None:
    sshd = FakeSshd(max_sessions=1)
    node = connect(sshd)["nas-1"]
    node.run(Command(("true",)))
    sshd.max_sessions = 0
    threading.Timer(0.05, setattr, (sshd, "max_sessions", 1)).start()
    assert node.run(Command(("echo", "in"))).stdout == "in"
    sshd.stop()


def test_server_that_allows_no_sessions(connect: Callable[..., SshNodes]) -> None:
    sshd = FakeSshd(max_sessions=0)
    with pytest.raises(Unreachable, match="refused to open a session") as caught:
        connect(sshd)["nas-1"].run(Command(("echo",)))
    assert "MaxSessions" in caught.value.hint
    assert not caught.value.may_have_been_sent
    sshd.stop()


def test_cancel_kills_remote_command(sshd: FakeSshd, node: SshNode) -> None:
    job = Job("t")
    threading.Thread(target=lambda: (wait_for(lambda: sshd.processes), job.cancel())).start()
    with pytest.raises(Cancelled):
        node.run(Command(("wait",), timeout=None), job)
    wait_for(lambda: sshd.ended)
    assert sshd.ended == list(sshd.processes)
    assert sshd.ran[-1] == ("kill", "-TERM", "--", f"-{sshd.ended[0]}")


def test_pid_is_read_even_if_cancelled_first() -> None:
    job = Job("t")
    channel = Mock(exits_on_close=False)
    channel.request.side_effect = lambda *_words, **_more: job.cancel()
    channel.ended.return_value = channel.recv_ready.return_value = False
    channel.recv_stderr_ready.side_effect = [False, True, False]
    channel.recv_stderr.return_value = b"@nasclustergui-pid 4711\n"
    conversation = ChannelCommand(channel)
    with Deadline(None, job) as watch, pytest.raises(Cancelled):
        conversation.run("sleep 100", watch)
    assert conversation.pid == 4711


def run_while_channel_closes(*, exit_status: int, disconnected: bool) -> Result:
    """The channel is open when the command looks at it, and closed when it sends its input."""
    channel = Mock(closed=True, exit_status=exit_status, exit_signal="", disconnected=disconnected)
    channel.recv_ready.return_value = channel.recv_stderr_ready.return_value = False
    channel.ended.side_effect = [False, True]
    channel.send.side_effect = OSError("Socket is closed")
    deadline = Mock(wait_until=lambda pump: pump() or pump())
    return ChannelCommand(channel, stdin=b"unread").run("false", deadline)


def test_command_that_exits_before_its_input_is_sent_keeps_its_status() -> None:
    assert run_while_channel_closes(exit_status=3, disconnected=False) == Result(3, "", "")


def test_connection_that_ends_before_the_input_is_sent_is_an_error() -> None:
    with pytest.raises(paramiko.SSHException, match="the connection ended"):
        run_while_channel_closes(exit_status=-1, disconnected=True)


def test_cancelled_job_runs_no_command(sshd: FakeSshd, node: SshNode) -> None:
    node.run(Command(("echo",)))
    job = Job("t")
    job.cancel()
    with pytest.raises(Cancelled):
        node.run(Command(("echo", "never")), job)
    assert ("echo", "never") not in sshd.ran


def test_cancel_while_waiting_for_session(sshd: FakeSshd, node: SshNode) -> None:
    blockers = [Job(str(i)) for i in range(7)]
    with ThreadPoolExecutor(7) as pool:
        waiting = [pool.submit(node.run, Command(("wait",), timeout=None), job) for job in blockers]
        wait_for(lambda: len(sshd.processes) == 7)
        job = Job("late")
        threading.Timer(0.05, job.cancel).start()
        with pytest.raises(Cancelled):
            node.run(Command(("echo", "late"), timeout=None), job)
        for blocker in blockers:
            blocker.cancel()
        assert all(isinstance(w.exception(), Cancelled) for w in waiting)


def test_timeout_reports_duration_and_kills_command(sshd: FakeSshd, node: SshNode) -> None:
    with pytest.raises(CommandTimeout, match=r"nas-1: no response within 0\.3") as caught:
        node.run(Command(("wait",), timeout=0.3))
    assert caught.value.hint
    assert caught.value.may_have_been_sent
    wait_for(lambda: sshd.ended)


def test_cancel_during_blocked_connect(connect: Callable[..., SshNodes]) -> None:
    sshd = FakeSshd(mute=True)
    node = connect(sshd)["nas-1"]
    job = Job("t")
    threading.Thread(target=lambda: (wait_for(lambda: sshd.accepted), job.cancel())).start()
    with pytest.raises(Cancelled):
        node.run(Command(("echo",), timeout=None), job)
    with pytest.raises(CommandTimeout) as caught:
        node.run(Command(("echo",), timeout=0.1))
    assert not caught.value.may_have_been_sent
    sshd.stop()


def test_killed_without_exit_status(node: SshNode) -> None:
    result = node.run(Command(("die",)))
    assert result.status == 255
    assert "without an exit status" in result.stderr


def test_connection_lost_during_command(sshd: FakeSshd, node: SshNode) -> None:
    with pytest.raises(Unreachable, match="the connection was lost while a command was running") as caught:
        node.run(Command(("cut",)))
    assert "may still be running" in caught.value.hint
    assert caught.value.may_have_been_sent


def test_nul_byte_is_rejected_before_sending(sshd: FakeSshd, node: SshNode) -> None:
    with pytest.raises(InvalidInput):
        node.run(Command(("echo", "a\0b")))
    assert sshd.ran == []


class TestSudo:
    """The login user is not root."""

    def test_unprivileged_command_skips_sudo(self, sshd: FakeSshd, connect: Callable[..., SshNodes]) -> None:
        connect(sshd, user="admin")["nas-1"].run(Command(("echo",), needs_root=False))
        assert "sudo" not in sshd.lines[-1]

    def test_passwordless_sudo(self, sshd: FakeSshd, connect: Callable[..., SshNodes]) -> None:
        node = connect(sshd, user="admin")["nas-1"]
        assert node.run(Command(("cat",), stdin=b"data")).stdout == "data"
        assert "sudo -n -- cat" in sshd.lines[-1]

    def test_password_goes_to_stdin_only(self, connect: Callable[..., SshNodes]) -> None:
        sshd = FakeSshd(sudo_password="geheim")
        nodes = connect(sshd, user="admin", sudo_password="geheim")
        result = nodes["nas-1"].run(Command(("cat",), stdin=b"data"))
        assert (result.stdout, result.stderr) == ("data", "")
        assert nodes["nas-1"].run(Command(("free",), stdin=b"data")).status == 0
        assert sshd.logins == ["admin", "sudo", "sudo"]
        assert not any("geheim" in line for line in sshd.lines)
        sshd.stop()

    def test_wrong_password_is_sent_once(self, connect: Callable[..., SshNodes]) -> None:
        sshd = FakeSshd(sudo_password="geheim")
        nodes = connect(sshd, user="admin", sudo_password="falsch")

        def refused(_number: int) -> NasError:
            with pytest.raises(NasError, match="sudo password for admin was rejected") as caught:
                nodes["nas-1"].run(Command(("echo",)))
            return caught.value

        with ThreadPoolExecutor(4) as pool:
            errors = list(pool.map(refused, range(4)))
        assert all("falsch" not in f"{e!r}{e}{e.hint}{e.details}" for e in errors)
        assert sshd.logins == ["admin", "sudo"]
        nodes.retry_now()
        refused(0)
        assert sshd.logins == ["admin", "sudo", "sudo"]
        sshd.stop()

    def test_second_prompt_arriving_with_exit_is_detected(self) -> None:
        channel = Mock(exit_status=1, exit_signal="", disconnected=False)
        channel.recv_ready.return_value = False
        channel.send.side_effect = len
        chunks = [b"password?", b"Sorry, try again.\npassword?"]
        channel.recv_stderr_ready.side_effect = [True, False, True, False]
        channel.recv_stderr.side_effect = chunks
        channel.ended.side_effect = [False, True]
        conversation = ChannelCommand(channel, prompt=StderrPrompt(b"password?", lambda: b"falsch\n"))
        assert not conversation._pump()
        with pytest.raises(PromptRepeated):
            conversation._pump()

    def test_rest_of_the_prompt_of_sudo_rs_is_no_output(self) -> None:
        channel = Mock()
        channel.recv_ready.return_value = False
        channel.send_ready.return_value = False
        channel.recv_stderr_ready.side_effect = [True, False, True, False]
        channel.recv_stderr.side_effect = [b"[sudo: mark] Passwort: ", b"\nwarning"]
        conversation = ChannelCommand(channel, prompt=StderrPrompt(b"mark", lambda: b"geheim\n"))
        channel.configure_mock(exit_signal="", exit_status=0)
        conversation._pump()
        assert conversation.run("true", Mock(wait_until=lambda pump: pump())).stderr == "warning"

    def test_no_password_given(self, connect: Callable[..., SshNodes]) -> None:
        sshd = FakeSshd(sudo_password="geheim")
        with pytest.raises(NasError, match="user admin needs a password for sudo"):
            connect(sshd, user="admin")["nas-1"].run(Command(("echo",)))
        sshd.stop()

    @pytest.mark.parametrize(
        ("command", "said"), [("forbidden", "user admin is not allowed to run commands as root"), ("tty", "terminal")]
    )
    def test_sudo_refusals_are_explained(
        self, sshd: FakeSshd, connect: Callable[..., SshNodes], command: str, said: str
    ) -> None:
        with pytest.raises(NasError, match=said) as caught:
            connect(sshd, user="admin")["nas-1"].run(Command((command,)))
        assert "sudoers" in caught.value.hint

    def test_refusal_is_remembered_although_other_commands_work(
        self, sshd: FakeSshd, connect: Callable[..., SshNodes], monkeypatch: pytest.MonkeyPatch
    ) -> None:
        node = connect(sshd, user="admin")["nas-1"]
        with pytest.raises(NasError):
            node.run(Command(("forbidden",)))
        node.run(Command(("true",)))
        assert "not allowed" in node.sudo_refusals.current.message
        with node.sudo_refusals.watch(Command(("forbidden",))):
            pass
        assert node.sudo_refusals.current is None
        with pytest.raises(NasError):
            node.run(Command(("forbidden",)))
        monkeypatch.setattr("nasclustergui.remote.ssh.sudo_refusals.REFUSAL_LIFETIME", 0.0)
        assert node.sudo_refusals.current is None

    def test_cancel_kills_root_command_with_sudo(self, connect: Callable[..., SshNodes]) -> None:
        sshd = FakeSshd(sudo_password="geheim")
        node = connect(sshd, user="admin", sudo_password="geheim")["nas-1"]
        job = Job("t")
        threading.Thread(target=lambda: (wait_for(lambda: sshd.processes), job.cancel())).start()
        with pytest.raises(Cancelled):
            node.run(Command(("wait",), timeout=None), job)
        wait_for(lambda: sshd.ended)
        assert "sudo -k -S" in sshd.lines[-1]
        sshd.stop()


def test_secret_arguments_are_sent_but_never_shown(sshd: FakeSshd, node: SshNode) -> None:
    command = Command(("echo", Secret("geheim")))
    assert node.run(command).stdout == "geheim"
    with pytest.raises(CommandTimeout) as caught:
        node.run(Command(("wait", Secret("geheim")), timeout=0.1))
    assert "geheim" not in f"{caught.value!r}{caught.value.details}{command}"
