"""CTDB's event script for NFS, on local directories. Stubs stand in for Ganesha's D-Bus interface and for `ctdb`."""

import os
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.share.model.nfs import NfsConfig
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, render_config
from tests.support.nfs import CONFIG
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")


@pytest.fixture
def event(tmp_path: Path) -> Callable[[str], None]:
    script = resource_text("share", "nfs", "events.sh")
    script = script.replace("=/var/lib/nascluster/", f"={tmp_path}/").replace("=/run/", f"={tmp_path}/run/")
    script = script.replace("/etc/nascluster-volumes", str(tmp_path))
    ctdb = f"#!/bin/sh\ncat {tmp_path}/ctdb$1 2>/dev/null"
    for name, text in {"events": script, "busctl": f"#!/bin/sh\necho >>{tmp_path}/graces", "ctdb": ctdb}.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    for client in ("own/v4recov/node1/anna", "own/v4recov/node2/outdated", "peer/v4old/node1/bert"):
        (tmp_path / "nfs-shared/nfs" / client).mkdir(parents=True)
    (tmp_path / "nfs-recovery").symlink_to("nfs-shared/nfs/own")

    def run(line: str) -> None:
        subprocess.run([tmp_path / "events", *line.split()], env={"PATH": f"{tmp_path}:{os.defpath}"}, check=True)

    return run


def test_the_clients_of_all_nodes_are_merged_outside_the_volume(event: Callable[[str], None], tmp_path: Path) -> None:
    event("takeip")
    merged = (tmp_path / "nfs-recovery/v4recov/node2").resolve()
    assert merged.is_relative_to(tmp_path / "run")
    assert sorted(client.name for client in merged.iterdir()) == ["anna", "bert"]


def test_a_takeover_run_waits_for_one_grace_period(event: Callable[[str], None], tmp_path: Path) -> None:
    for runs in (1, 2):
        for name in ("takeip", "takeip", "takeip", "ipreallocated"):
            event(name)
        assert len((tmp_path / "graces").read_text()) == runs


@pytest.mark.parametrize(("connections", "graces"), [("", 0), ("192.0.2.9:800 192.0.2.20:2049", 1)])
def test_a_failover_volumes_address_starts_a_grace_period_only_for_clients_of_this_server(
    event: Callable[[str], None], tmp_path: Path, connections: str, graces: int
) -> None:
    (tmp_path / "fast.json").write_text('{"address": "192.0.2.20"}')
    (tmp_path / "ctdbgettickles").write_text(connections)
    (tmp_path / "ctdb-X").write_text("|192.0.2.2|0|\n|192.0.2.20|0|\n")
    event("ipreallocated")
    (tmp_path / "ctdb-X").write_text("|192.0.2.2|0|\n|192.0.2.20|1|\n")
    for line in ("takeip eth0 192.0.2.20 24", "ipreallocated"):
        (tmp_path / "graces").write_text("")
        event(line)
        assert len((tmp_path / "graces").read_text()) == graces


class MonitoredNode:
    """A healthy node with an export and a healthy peer. Files hold what the stubs of its commands answer."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.config = folder / "nascluster.conf"
        self.config.write_text(render_config(CONFIG))
        self._starts = 0
        script = resource_text("share", "nfs", "events.sh").replace(CONFIG_FILE, str(self.config))
        programs = {
            "events": script.replace("=/run/", f"={folder}/run/").replace("/proc/uptime", "uptime"),
            "10.interface.script": "update_tickles",
            "busctl": "exit 1",
            "ctdb": "[ ! -e recovers ] || touch 127.0.0.1.8.1\necho pnn:1 192.0.2.2 OK",
            "rpcinfo": 'test -e "$2"',
            "systemctl": 'if [ "$1" = show ]; then cat unit; else echo "$2" >>requests; fi',
            "192.0.2.2.8.1": "",
        }
        for name, text in programs.items():
            (folder / name).write_text(text if name == "events" else f"#!/bin/sh\n{text}")
            (folder / name).chmod(0o755)
        self.set_uptime(1000)
        self.start("inactive")

    def set_uptime(self, seconds: int) -> None:
        (self.folder / "uptime").write_text(f"{seconds}.25 1.00")

    def start(self, state: str = "active", *, crashes: int = 0, job: str = "") -> None:
        """Replace the server with one that does not answer yet."""
        self._starts += 1
        self.hang()
        (self.folder / "run/ganesha").mkdir(parents=True, exist_ok=True)
        (self.folder / "run/ganesha/answered").unlink(missing_ok=True)
        unit = f"NRestarts={crashes}\nActiveState={state}\nJob={job}\nInvocationID={self._starts}\n"
        (self.folder / "unit").write_text(unit)

    def answer(self) -> None:
        (self.folder / "127.0.0.1.8.1").touch()

    def hang(self) -> None:
        (self.folder / "127.0.0.1.8.1").unlink(missing_ok=True)

    def event(self, name: str) -> bool:
        environment = {"PATH": f"{self.folder}:{os.defpath}"}
        return not subprocess.run([self.folder / "events", name], env=environment, cwd=self.folder).returncode

    def checks(self, count: int) -> list[bool]:
        return [self.event("monitor") for _check in range(count)]


@pytest.fixture
def node(tmp_path: Path) -> MonitoredNode:
    return MonitoredNode(tmp_path)


def test_the_setup_leaves_the_node_healthy_however_long_it_takes(node: MonitoredNode) -> None:
    node.config.unlink()
    assert all(node.checks(3))
    node.config.write_text(render_config(NfsConfig()))
    node.start(crashes=1)
    assert all(node.checks(3))


@pytest.mark.parametrize(("state", "job"), [("active", ""), ("activating", "7"), ("inactive", "7")])
def test_a_slow_start_is_given_three_minutes(node: MonitoredNode, state: str, job: str) -> None:
    node.start(state, job=job)
    assert all(node.checks(9))
    node.set_uptime(1179)
    assert all(node.checks(2))
    assert not (node.folder / "requests").exists()
    node.set_uptime(1180)
    assert node.checks(2) == [True, False]


def test_each_deliberate_start_has_its_own_time(node: MonitoredNode) -> None:
    for uptime in (1000, 1170, 1340):
        node.set_uptime(uptime)
        node.start()
        assert all(node.checks(2))


@pytest.mark.parametrize("first_contact", ["monitor", "await_answer"])
def test_a_hung_server_fails_over_until_its_successor_answers(node: MonitoredNode, first_contact: str) -> None:
    node.start()
    node.answer()
    node.event(first_contact)
    node.hang()
    assert node.checks(8) == [True] + 7 * [False]
    assert (node.folder / "requests").read_text() == "try-restart\n"
    node.start()
    assert node.checks(1) == [False]
    node.answer()
    assert node.checks(1) == [True]


@pytest.mark.parametrize(("state", "crashes"), [("inactive", 0), ("failed", 0), ("activating", 3), ("active", 1)])
def test_a_stopped_or_crashing_server_fails_over(node: MonitoredNode, state: str, crashes: int) -> None:
    node.start(state, crashes=crashes)
    assert node.checks(2) == [True, False]


def test_a_server_that_has_lost_its_configuration_fails_over(node: MonitoredNode) -> None:
    node.event("other")
    (node.folder / "run/nascluster-nfs/started").touch()
    node.config.unlink()
    assert node.checks(2) == [True, False]


def test_a_booting_node_gets_no_address_before_its_server_answers(node: MonitoredNode) -> None:
    node.start()
    node.event("startup")
    assert node.checks(1) == [False]
    node.answer()
    assert node.checks(1) == [True]


def test_nodes_that_boot_together_keep_their_addresses_when_the_first_server_answers(node: MonitoredNode) -> None:
    peer = node.folder / "192.0.2.2.8.1"
    peer.unlink()
    node.start()
    node.event("startup")
    assert node.checks(1) == [True]
    peer.touch()
    assert all(node.checks(2))


def test_a_server_that_recovers_while_the_peers_are_asked_is_healthy(node: MonitoredNode) -> None:
    assert node.checks(1) == [True]
    (node.folder / "recovers").touch()
    assert node.checks(1) == [True]
