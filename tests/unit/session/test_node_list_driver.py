"""The node list's steps, with this machine's shell and a folder in the place of each node."""

import os
import subprocess
from dataclasses import replace
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.job import Job
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.node_list.driver import NodeListDriver
from nasclustergui.session.node_list.model import NODE_LIST_FILE, NodeEvent, NodeStatus, parse_node_list
from nasclustergui.session.node_list.read import read_copies
from nasclustergui.session.node_list.steps import record_step, trust_step
from tests.support.administrators import PROFILE, host_key

needs_root = pytest.mark.skipif(os.name != "posix" or os.geteuid() != 0, reason="only root's list counts")


@pytest.fixture
def driver(tmp_path):
    profile = replace(PROFILE, ssh=replace(PROFILE.ssh, known_hosts=str(tmp_path / "known_hosts")))
    nodes = SshNodes(profile)
    nodes.retry_now = lambda: None
    for name in nodes:
        folder = tmp_path / name
        folder.mkdir(mode=0o755)
        (folder / "ssh_host_ed25519_key.pub").write_text(f"{host_key(name)} root@{name}\n")
        nodes[name].run = runner_in(folder)
    yield NodeListDriver(SimpleNamespace(profile=profile, nodes=nodes))
    nodes.close()


def runner_in(folder):
    def run(command, _job):
        if (folder / "offline").exists():
            raise Unreachable(folder.name)
        argv = [
            word.replace(NODE_LIST_FILE, f"{folder}/list").replace("/etc/ssh", str(folder)) for word in command.argv
        ]
        done = subprocess.run(argv, input=command.stdin, capture_output=True, check=False)
        return Result(done.returncode, done.stdout.decode(), done.stderr.decode())

    return run


def run_and_verify(driver, step):
    (condition,) = step.postconditions
    assert driver.verify(condition, step, Job("before"))
    driver.run("", step.command, Job("run"))
    assert driver.verify(condition, step, Job("after")) == ""


def stored_list(folder):
    return parse_node_list((folder / "list").read_text().splitlines())


@needs_root
def test_node_that_was_offline_catches_up_at_the_next_event(driver, tmp_path):
    (tmp_path / "nas1/offline").touch()
    run_and_verify(driver, record_step(NodeEvent.RENAMED, "nas2", "middle"))
    (tmp_path / "nas1/offline").unlink()
    run_and_verify(driver, record_step(NodeEvent.REMOVED, "nas3"))
    node_list = stored_list(tmp_path / "nas1")
    assert node_list == stored_list(tmp_path / "nas2")
    members = {name: entry.host_keys for name, entry in node_list.entries.items() if entry.status is NodeStatus.MEMBER}
    assert (node_list.revision, members) == (2, {"nas1": (host_key("nas1"),), "middle": (host_key("nas2"),)})


@needs_root
@pytest.mark.parametrize("path", ["nas1", "nas1/list"])
def test_list_that_others_can_write_is_ignored(driver, tmp_path, path):
    (tmp_path / "nas1/list").write_text("5\n")
    (tmp_path / "nas1/list").chmod(0o644)
    assert read_copies(driver.session.nodes, ["nas1"], Job("read"))["nas1"].node_list.revision == 5
    (tmp_path / path).chmod(0o775)
    assert read_copies(driver.session.nodes, ["nas1"], Job("read"))["nas1"].node_list.revision == 0


def test_trusted_keys_replace_only_those_of_their_host(driver, tmp_path):
    file = tmp_path / "known_hosts"
    file.write_text(f"192.0.2.1,192.0.2.2 {host_key('old')}\n")
    run_and_verify(driver, trust_step("192.0.2.1", [host_key("a"), host_key("b")]))
    assert file.read_text() == f"192.0.2.2 {host_key('old')}\n192.0.2.1 {host_key('a')}\n192.0.2.1 {host_key('b')}\n"
