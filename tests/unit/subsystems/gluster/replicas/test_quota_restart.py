"""When the nodes restart a quota daemon, with a stand-in. `lab/gluster_refused_writes` has the real one."""

import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import Mock

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from tests.support.replica_folders import quota_restart

LOCK_AND_WAIT = "import fcntl, sys; file = open(sys.argv[1], 'a'); fcntl.lockf(file, fcntl.LOCK_EX); print(); input()"
LISTENING = "0000000000000000: 00000002 00000000 00010000 0001 01 4711 /var/run/gluster/quotad.socket\n"


@pytest.fixture
def run_command(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Mock:
    monkeypatch.setattr(quota_restart, "PID_FILE", tmp_path / "quotad.pid")
    monkeypatch.setattr(quota_restart, "UNIX_SOCKETS", tmp_path / "unix")
    monkeypatch.setattr(quota_restart, "GRACE_SECONDS", 0)
    monkeypatch.setattr(quota_restart, "run_command", Mock())
    quota_restart.UNIX_SOCKETS.write_text("")
    return quota_restart.run_command


@pytest.fixture
def daemon(run_command: Mock) -> Iterator[subprocess.Popen]:
    argv = [sys.executable, "-uc", LOCK_AND_WAIT, str(quota_restart.PID_FILE)]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        yield process
        process.kill()


def watch_twice() -> None:
    watch = quota_restart.QuotaSocketWatch()
    watch.advance()
    watch.advance()


def test_daemon_without_its_socket_is_started_again_with_its_command(
    daemon: subprocess.Popen, run_command: Mock
) -> None:
    watch_twice()

    assert daemon.wait(10) == -signal.SIGKILL
    run_command.assert_called_once()
    assert list(run_command.call_args.args[-len(daemon.args) :]) == daemon.args


def test_daemon_that_listens_is_left_alone(daemon: subprocess.Popen, run_command: Mock) -> None:
    quota_restart.UNIX_SOCKETS.write_text(LISTENING)

    watch_twice()

    assert daemon.poll() is None
    run_command.assert_not_called()


def test_daemon_gets_time_to_start(
    daemon: subprocess.Popen, run_command: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(quota_restart, "GRACE_SECONDS", 3600)

    watch_twice()

    assert daemon.poll() is None
    run_command.assert_not_called()


@pytest.mark.parametrize("has_pid_file", [True, False])
def test_process_without_the_lock_is_not_taken_for_the_daemon(
    daemon: subprocess.Popen, run_command: Mock, has_pid_file: bool
) -> None:
    quota_restart.PID_FILE.unlink()
    if has_pid_file:
        quota_restart.PID_FILE.write_text(f"{daemon.pid}\n")

    watch_twice()

    assert daemon.poll() is None
    run_command.assert_not_called()
