"""ProxyCommand: connecting through a program, reporting its failures, and leaving no process behind."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import psutil
import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, HostKeyChanged, NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile
from nasclustergui.remote.ssh import connect as ssh_connect
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.proxy_command import ProxyCommand
from tests.support.platforms import IS_WINDOWS, needs_posix
from tests.support.ssh_server import HOST_KEYS, FakeCredentials, FakeSshd, profile_of, wait_for

# Emulates `nc HOST PORT`. Like many versions of nc, it keeps running after EOF on its input.
NC = """\
import os, socket, sys, threading
open(sys.argv[3], "a").write(f"{os.getpid()}\\n")
there = socket.create_connection((sys.argv[1], int(sys.argv[2])))
def carry():
    while data := os.read(0, 65536):
        there.sendall(data)
threading.Thread(target=carry, daemon=True).start()
while data := there.recv(65536):
    os.write(1, data)
"""


class ProxiedCluster:
    """A cluster with one node behind a ProxyCommand."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.pids = folder / "pids"
        (folder / "nc.py").write_text(NC)
        self.sshd = FakeSshd()
        self.opened: list[SshNodes] = []

    @property
    def nc(self) -> str:
        join = subprocess.list2cmdline if IS_WINDOWS else shlex.join
        return join([sys.executable, "-S", str(self.folder / "nc.py"), "%h", "%p", str(self.pids)])

    def nodes(self, command: str, more: str = "") -> SshNodes:
        config = self.folder / "config"
        config.write_text(
            f"Host nas\n HostName 127.0.0.1\n Port {self.sshd.port}\n ProxyCommand {command}\n{more}", encoding="utf-8"
        )
        known = self.folder / "known"
        known.write_text(self.sshd.known_hosts())
        profile = profile_of(known, NodeProfile("nas-1", "nas", user="root"), config=str(config))
        self.opened.append(SshNodes(profile, FakeCredentials(password="right")))
        return self.opened[-1]

    def running_pids(self) -> list[int]:
        """Return the started processes that still exist, including zombies."""
        pids = self.pids.read_text().split() if self.pids.exists() else []
        return [int(pid) for pid in pids if psutil.pid_exists(int(pid))]


@pytest.fixture
def way(tmp_path: Path) -> Iterator[ProxiedCluster]:
    made = ProxiedCluster(tmp_path)
    yield made
    for nodes in made.opened:
        nodes.close()
    made.sshd.stop()


def error_of(nodes: SshNodes) -> NasError:
    with pytest.raises(NasError) as caught:
        nodes["nas-1"].run(Command(("echo",)))
    return caught.value


class TestConnection:
    """The program's input and output carry the connection."""

    def test_commands_cancel_and_close(self, way: ProxiedCluster) -> None:
        nodes = way.nodes(way.nc)
        node = nodes["nas-1"]
        assert node.run(Command(("echo", "hi"))).stdout == "hi"
        assert len(node.run(Command(("flood",))).stdout) == 3_000_000
        job = Job("wait")

        def cancel() -> None:
            wait_for(lambda: way.sshd.processes)
            job.cancel()

        threading.Thread(target=cancel).start()
        with pytest.raises(Cancelled):
            node.run(Command(("wait",)), job)
        assert node.run(Command(("echo", "still"))).stdout == "still"
        assert len(way.running_pids()) == 1
        nodes.close()
        wait_for(lambda: not way.running_pids())

    def test_reconnects_after_program_dies(self, way: ProxiedCluster) -> None:
        nodes = way.nodes(way.nc)
        nodes["nas-1"].run(Command(("echo",)))
        os.kill(way.running_pids()[0], signal.SIGKILL)
        wait_for(lambda: nodes.link_info("nas-1").state is LinkState.LOST)
        wait_for(lambda: nodes.link_info("nas-1").state is LinkState.ONLINE)
        assert nodes["nas-1"].run(Command(("echo", "back"))).stdout == "back"
        assert len(way.running_pids()) == 1

    def test_proxy_command_for_jump_host(self, way: ProxiedCluster) -> None:
        behind = FakeSshd()
        config = f"Host behind\n HostName 127.0.0.1\n Port {behind.port}\n User root\n ProxyJump nas\n"
        nodes = way.nodes(way.nc, config)
        (way.folder / "known").write_text(way.sshd.known_hosts() + behind.known_hosts())
        profile = profile_of(way.folder / "known", NodeProfile("nas-1", "behind"), config=str(way.folder / "config"))
        nodes = SshNodes(profile, FakeCredentials(password="right"))
        assert nodes["nas-1"].run(Command(("echo", "far"))).stdout == "far"
        assert way.sshd.accepted == 1
        nodes.close()
        behind.stop()
        wait_for(lambda: not way.running_pids())


class TestFailure:
    """The program's last error output becomes the reason."""

    @pytest.mark.parametrize(
        ("command", "said"),
        [
            ("no-such-program %h %p", "not found"),
            ("sh -c 'echo first >&2; echo no way >&2; exit 3'", "first; no way"),
            ("sh -c 'echo First. >&2; echo No way. >&2; exit 3'", "First; No way"),
            ("sh -c 'exit 3'", "exit status 3"),
        ],
    )
    def test_early_exit_is_reported(self, way: ProxiedCluster, command: str, said: str) -> None:
        error = error_of(way.nodes(command))
        assert isinstance(error, Unreachable)
        assert "the ProxyCommand for 127.0.0.1 failed" in str(error)
        assert said in str(error)
        assert "exit status" in error.details

    @pytest.mark.skipif(not shutil.which("ssh"), reason="needs OpenSSH")
    @needs_posix("a POSIX shell")
    def test_changed_host_key_in_proxy_is_reported(self, way: ProxiedCluster) -> None:
        known = way.folder / "of-ssh"
        place = f"[127.0.0.1]:{way.sshd.port}"
        other = HOST_KEYS["other"]
        known.write_text(f"{place} {other.get_name()} {other.get_base64()}\n")
        options = f"-F none -o UserKnownHostsFile={known} -o StrictHostKeyChecking=yes -p %p"
        error = error_of(way.nodes(f"ssh {options} %h nc behind 22"))
        assert isinstance(error, HostKeyChanged)
        assert f"the host key of {place} has changed" in str(error)
        assert f"remove line 1 from {known} and reconnect" in error.hint

    @needs_posix("a POSIX shell")
    def test_missing_shell_is_reported(self, way: ProxiedCluster, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setenv("SHELL", "/no/such/shell")
        assert "cannot be started" in str(error_of(way.nodes("true")))

    @needs_posix("a POSIX shell")
    def test_hanging_program_is_killed(self, way: ProxiedCluster, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setattr(ssh_connect, "HANDSHAKE_TIMEOUT", 0.2)
        monkeypatch.setattr(ssh_connect, "TCP_TIMEOUT", 0.2)
        nodes = way.nodes(f"""sh -c 'trap "" HUP; echo $$ > {way.pids}; while :; do sleep 1; done'""")
        assert "no response" in str(error_of(nodes))
        nodes.close()
        wait_for(lambda: way.pids.exists() and not way.running_pids())


@needs_posix("a POSIX shell")
def test_programs_end_with_application(tmp_path: Path) -> None:
    """Including programs that ignore EOF or SIGHUP."""
    script = (
        "import sys\nfrom nasclustergui.remote.ssh.proxy_command import ProxyCommand\n"
        "kept = [ProxyCommand(line) for line in sys.argv[1:]]\n"
        "print(*(each.recv(10).decode() for each in kept))\n"
    )
    lines = ["""sh -c 'echo $$; sleep 60; :'""", """sh -c 'trap "" HUP; echo $$; while :; do sleep 1; done'"""]
    found = subprocess.run(
        [sys.executable, "-c", script, *lines], capture_output=True, text=True, check=True, timeout=50
    )
    pids = found.stdout.split()
    assert len(pids) == 2
    assert [pid for pid in pids if psutil.pid_exists(int(pid))] == []


@pytest.mark.parametrize("piped", [False, True])
def test_relays_data_in_both_directions(piped: bool, request: pytest.FixtureRequest) -> None:
    way = ProxyCommand("cat", piped=piped)
    way.settimeout(20)
    sent = os.urandom(300_000)
    got = b""
    for start in range(0, len(sent), 50_000):
        way.sendall(sent[start : start + 50_000])
        while len(got) < start + 50_000:
            got += way.recv(65536)
    assert got == sent
    way.close()
    way.close()
    assert way.failure() is None
