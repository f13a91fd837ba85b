"""The guard of the node programs ends tools that hang, and reports runs that are stuck."""

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.resources import bundled_path
from tests.support.etcd_memory_store import wait_until
from tests.support.node_scripts import node_script

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
MONITORED_RUN = """
import pathlib, sys, threading, time
sys.path.insert(0, sys.argv[1])
from nascluster_node import run_monitor
run_monitor.RUNS = pathlib.Path(sys.argv[2])
run_monitor.STUCK_SECONDS = 1
run_monitor.CHECK_SECONDS = 0.05
threading.Thread(target=lambda: [time.sleep(0.01) for _ in range(10**6)], daemon=True).start()
with run_monitor.RunMonitor(lambda since: print("stuck" if since else "advances", flush=True), {"task": "move"}):
    for _step in range(20):
        time.sleep(0.1)
    print("slow part done", flush=True)
    sys.stdin.read()
"""


@pytest.fixture
def tools(monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    with node_script("share_import", "nascluster_import.tools") as module:
        monkeypatch.setattr(module, "STALL_SECONDS", 1)
        monkeypatch.setattr(sys.modules["nascluster_node.watchdog"], "POLL_SECONDS", 0.05)
        monkeypatch.setattr(sys.modules["nascluster_node.watchdog"], "STOP_SECONDS", 0.1)
        yield module


def is_alive(pid: bytes) -> bool:
    try:
        return b") Z " not in Path(f"/proc/{int(pid)}/stat").read_bytes()
    except OSError:
        return False


@pytest.mark.parametrize("hang", ["kill -STOP $$", "trap '' TERM; while echo retrying >&2; do sleep 0.1; done"])
def test_tool_that_hangs_is_ended_with_its_children_and_tried_three_times(tools: Any, hang: str) -> None:
    lines = tools.retry_if_stalled(lambda: tools.tool_lines(["sh", "-c", f"sleep 600 & echo $!; {hang}"]))
    children = [next(lines) for _attempt in range(3)]
    with pytest.raises(tools.ToolStalled):
        next(lines)
    wait_until(lambda: not any(map(is_alive, children)))


def test_tool_that_survives_every_signal_does_not_hold_the_run(tools: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    tool = tools.Tool(["sh", "-c", "echo $$; exec sleep 600"])
    lines = tool.lines()
    pid = next(lines)
    with monkeypatch.context() as patch:
        patch.setattr(sys.modules["nascluster_node.watchdog"], "_KILL_SECONDS", 0.1)
        for function in ("kill", "killpg"):
            patch.setattr(os, function, lambda *_arguments: None)
        with pytest.raises(tools.ToolStalled):
            next(lines)
    assert is_alive(pid)
    tool._process.kill()
    tool._process.wait()


@pytest.mark.parametrize("work", ["print(flush=True)", "open('/dev/zero', 'rb').read(1 << 20)"])
def test_slow_tool_that_prints_or_reads_is_not_ended(tools: Any, work: str) -> None:
    script = f"import time\nfor _ in range(25): time.sleep(0.1); {work}\nprint('done')"
    assert list(tools.tool_lines([sys.executable, "-c", script])) == [b"done\n"]


def test_tool_may_wait_for_its_next_request(tools: Any) -> None:
    request = b"x" * 1_000_000 + b"\n"
    with tools.Tool(["cat"]) as tool:
        for _request in range(2):
            tool.send(request, is_last=False)
            assert next(tool.lines()) == request
            threading.Event().wait(1.2)


def test_run_is_reported_while_it_is_stuck_or_stopped_but_not_once_it_is_killed(tmp_path: Path) -> None:
    def idle_seconds() -> int:
        (sample,) = collector.idle_samples()
        assert sample.startswith('nascluster_run_idle_seconds{task="move"} ')
        return int(sample.split()[1])

    argv = [sys.executable, "-B", "-c", MONITORED_RUN, bundled_path("node"), tmp_path]
    with (
        node_script("monitoring", "runs") as collector,
        subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as run,
    ):
        collector.RUNS = tmp_path
        collector.START_SECONDS = 0
        assert [run.stdout.readline() for _line in range(2)] == [b"slow part done\n", b"stuck\n"]
        assert idle_seconds() >= 1
        os.write(run.stdin.fileno(), b"x")
        assert run.stdout.readline() == b"advances\n"
        run.send_signal(signal.SIGSTOP)
        try:
            wait_until(lambda: idle_seconds() >= 2, seconds=60)
        finally:
            run.kill()
        run.wait()
        assert collector.idle_samples() == []
    assert not list(tmp_path.iterdir())
