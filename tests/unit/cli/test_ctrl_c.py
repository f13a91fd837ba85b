"""Ctrl-C ends any wait, even for an unresponsive node, and nothing starts after it."""

import os
import signal
import socket
import subprocess
import sys
import threading
import time
from importlib import import_module
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import Interrupted, defer_interrupts_during_imports, run_without_progress
from nasclustergui.core.job import Job

unix = pytest.mark.skipif(os.name == "nt", reason="Windows sends no signals")


@unix
def test_ctrl_c_does_not_wait_for_unresponsive_node() -> None:
    answer = threading.Event()

    def deaf(_job: Job) -> None:
        os.kill(os.getpid(), signal.SIGINT)
        answer.wait()

    with pytest.raises(Interrupted) as stopped:
        run_without_progress("read", deaf)
    answer.set()
    assert stopped.value.exit_code is Exit.INTERRUPTED


@unix
def test_result_of_read_is_discarded_after_ctrl_c(capsys: pytest.CaptureFixture[str]) -> None:
    def read(_job: Job) -> str:
        os.kill(os.getpid(), signal.SIGINT)
        return "read all the same"

    with pytest.raises(Interrupted):
        run_without_progress("read", read)
    assert capsys.readouterr().err in ("Cancelled.\n", "Cancelling…\n")


@unix
def test_ctrl_c_is_deferred_during_import(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """An interrupt during an import could leave the import lock held, so that the command hung until it was killed."""
    (tmp_path / "loads.py").write_text("import os, signal\nos.kill(os.getpid(), signal.SIGINT)\nWHOLE = True\n")
    monkeypatch.syspath_prepend(tmp_path)

    def load() -> None:
        assert import_module("loads").WHOLE
        time.sleep(10)

    with pytest.raises(KeyboardInterrupt), defer_interrupts_during_imports():
        load()


@pytest.mark.extended
@unix
@pytest.mark.parametrize("command", ["status", "gluster volume stop data --yes", "node show n1", "etcd get /k"])
def test_ctrl_c_ends_waiting_command(command: str, tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        port = silent.getsockname()[1]
        profile = tmp_path / "silent.toml"
        profile.write_text(
            f'name = "silent"\n[ssh]\nport = {port}\nconfig = ""\n[[nodes]]\nname = "n1"\nhost = "127.0.0.1"\n'
            f'[etcd]\nendpoints = ["http://127.0.0.1:{port}"]\n'
        )
        home = {**os.environ, "HOME": str(tmp_path), "XDG_DATA_HOME": str(tmp_path), "LANGUAGE": "en"}
        words = [sys.executable, "-m", "nasclustergui", "--cluster", str(profile), *command.split()]
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=home) as waiting:
            connection, _from = silent.accept()
            waiting.send_signal(signal.SIGINT)
            out, told = waiting.communicate()
            connection.close()
    assert (waiting.returncode, out) == (Exit.INTERRUPTED, "")
    assert told in ("Cancelled.\n", "Cancelling…\n")
