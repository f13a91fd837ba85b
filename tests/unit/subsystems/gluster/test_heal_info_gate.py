"""The node's gate for `heal info`, with a shell script in the place of `gluster`."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import count
from pathlib import Path

import psutil
import pytest

from nasclustergui.core.node_library import bundled_script
from tests.support.node_scripts import node_script
from tests.support.ssh_server import wait_for

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="runs on the nodes")
SUMMARY = """Brick node1:/bricks/my data
Status: Connected
Total Number of entries: 7
Number of entries in heal pending: 5
Number of entries in split-brain: 2
Number of entries possibly healing: 0

Brick node2:/bricks/data
Status: Transport endpoint is not connected
Total Number of entries: -
Number of entries in heal pending: -
Number of entries in split-brain: -
Number of entries possibly healing: -
"""
COUNTS = {"node1:/bricks/my data": 2, "node2:/bricks/data": None}
# The child stands for glfsheal.
GLUSTER = """#!/bin/sh
cd "${0%/*}"
(while [ -e slow ]; do sleep 0.05; done) &
echo $! >> runs
wait
cat summary
"""


class Node:
    def __init__(self, folder: Path, heal_info) -> None:
        self.folder = folder
        self.heal_info = heal_info
        self.gate = sys.modules["nascluster_node.gate"]
        self.slow = folder / "slow"

    def runs(self) -> list[int]:
        return list(map(int, (self.folder / "runs").read_text().split()))

    def is_querying(self) -> bool:
        running = (process for process in psutil.process_iter(["status"]) if process.info["status"] != "zombie")
        return not set(self.runs()).isdisjoint(process.pid for process in running)

    def count(self) -> dict:
        return self.heal_info.count_split_brains("data").by_brick


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Node]:
    (tmp_path / "gluster").write_text(GLUSTER)
    (tmp_path / "gluster").chmod(0o755)
    (tmp_path / "summary").write_text(SUMMARY)
    (tmp_path / "runs").touch()
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    with node_script("node", "nascluster_node.heal_info") as heal_info:
        node = Node(tmp_path, heal_info)
        monkeypatch.setattr(node.gate, "DIRECTORY", tmp_path / "gate")
        monkeypatch.setattr(node.gate, "CHEAP_SECONDS", 60)
        monkeypatch.setattr(heal_info, "read_backlog", lambda _volume: 7)
        yield node
    node.slow.unlink(missing_ok=True)


def test_cheap_reading_is_always_fresh(node: Node) -> None:
    assert [node.count(), node.count()] == [COUNTS, COUNTS]
    assert len(node.runs()) == 2


def test_those_who_ask_meanwhile_share_the_result(node: Node) -> None:
    waiting = set()

    def ask(number: int) -> dict:
        return node.heal_info.count_split_brains("data", lambda: waiting.add(number)).by_brick

    node.slow.touch()
    with ThreadPoolExecutor(5) as pool:
        results = pool.map(ask, range(5))
        wait_for(lambda: len(waiting) == 5)
        node.slow.unlink()
        assert list(results) == [COUNTS] * 5
    assert len(node.runs()) == 1


def test_slow_reading_is_followed_by_a_pause(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node.gate, "CHEAP_SECONDS", 0)
    monkeypatch.setattr(node.gate, "PAUSE_FACTOR", 10**6)
    node.count()
    later = node.heal_info.count_split_brains("data")
    assert (later.by_brick, later.age > 0, len(node.runs())) == (COUNTS, True, 1)


def test_large_heal_is_left_alone(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    backlogs = count(10_000, -40)
    monkeypatch.setattr(node.heal_info, "read_backlog", lambda _volume: next(backlogs))
    monkeypatch.setattr(node.heal_info, "OBSERVATION_SECONDS", 60)
    assert (node.count(), node.runs()) == ({}, [])


def test_query_gives_way_when_a_large_heal_begins(node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node.heal_info, "read_backlog", lambda _volume: 10_000 - len(node.runs()))
    monkeypatch.setattr(node.heal_info, "OBSERVATION_SECONDS", 0)
    node.slow.touch()
    assert (node.count(), len(node.runs())) == ({}, 1)
    wait_for(lambda: not node.is_querying())


@contextmanager
def sent_script(node: Node) -> Iterator[subprocess.Popen]:
    script = bundled_script("gluster", "split_brain_counts.py").replace("/run/", f"{node.folder}/")
    script = script.replace("own_bricks(read_volume(volume))", "()")
    with subprocess.Popen((sys.executable, "-ISc", script, "data"), stdout=subprocess.PIPE) as process:
        yield process


def test_sent_script_prints_the_counts(node: Node) -> None:
    with sent_script(node) as process:
        assert json.load(process.stdout) == {"by_brick": COUNTS, "age": 0}


@pytest.mark.parametrize("end", [lambda process: process.stdout.close(), subprocess.Popen.terminate])
def test_query_ends_with_its_connection_or_command(node: Node, end) -> None:
    node.slow.touch()
    with sent_script(node) as process:
        wait_for(node.is_querying)
        end(process)
        wait_for(lambda: not node.is_querying())
