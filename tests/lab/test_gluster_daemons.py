"""Faults that leave every brick online and every peer connected to the queried node, in the window and in `status`."""

import json
import sys
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from nasclustergui.core.command import Result
from nasclustergui.subsystems.gluster import heal_daemon_watch
from nasclustergui.subsystems.gluster.commands.node_sample import node_sample_command, parse_node_sample
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.monitored_app import MonitoredApp

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=5, disks=1, etcd=False)
TIMEOUT = 120
KILL_HEAL_DAEMON = "kill -9 $(cat /var/run/gluster/shd/files/files-shd.pid)"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    bricks = " ".join(f"node{n}:/bricks/d1/files" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create files replica 3 {bricks} && gluster volume start files")
    return cluster


@pytest.fixture
def app(cluster: Lab) -> Iterator[MonitoredApp]:
    with MonitoredApp.on(cluster) as window:
        yield window


def wait_for_status(app: MonitoredApp, lab: Lab, key_prefix: str) -> None:
    """Run `status` until it reports this problem, which an overloaded machine may delay. It must never be Healthy."""
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "status", "--json")

    def is_reported() -> bool:
        status = json.loads(app.run_in_background(lambda: lab.hub(*argv)).stdout)
        assert status["verdict"] != "Healthy"
        return any(problem["key"].startswith(key_prefix) for problem in status["problems"])

    app.wait(is_reported, f"{key_prefix} in the status", TIMEOUT)


@contextmanager
def separated(lab: Lab, first: int, second: int) -> Iterator[None]:
    """Reject the connections between the glusterd of two nodes."""
    reject = "-m multiport --ports 24007 -j REJECT --reject-with tcp-reset"
    try:
        for node, other in ((first, second), (second, first)):
            lab.sh(node, f"iptables -A INPUT -p tcp -s {lab.address(other)} ! --tcp-flags RST RST {reject}")
        for node in (first, second):  # traffic makes them notice
            lab.sh(node, "gluster volume status", check=False)
        yield
    finally:
        for node in (first, second):
            lab.sh(node, "iptables -F INPUT")


@pytest.mark.parametrize("nodes", [(2, 3), pytest.param((4, 5), id="without bricks", marks=pytest.mark.long)])
def test_two_peers_lose_each_other(app: MonitoredApp, cluster: Lab, nodes: tuple[int, int]) -> None:
    first, second = nodes
    app.session.require_manager(GLUSTER).pool.client.prefer_node("node1")
    with separated(cluster, first, second):
        app.wait_for_alert(f"Peer node{first} is disconnected from node{second}", TIMEOUT)
        wait_for_status(app, cluster, "gluster/peer")
        command = node_sample_command([])
        without_perl = [word.replace("$(perl -e", "$(missing-perl -e") for word in command.argv]
        output = cluster.exec(first, *without_perl).stdout
        assert len(parse_node_sample(GlusterResponse(command, Result(0, output))).disconnected_peers) == 1
    app.wait_healthy()


@pytest.mark.parametrize(("node", "target"), [(3, "DROP"), pytest.param(1, "REJECT", marks=pytest.mark.long)])
def test_firewall_blocks_brick_ports_without_clients(app: MonitoredApp, cluster: Lab, node: int, target: str) -> None:
    volume = app.wait_volume("files", lambda volume: all(brick.port for brick in volume.bricks), "the ports")
    cluster.sh(node, f"iptables -A INPUT ! -i lo -p tcp --syn --dport 49152:60999 -j {target}")
    try:
        app.session.invalidate_cache()  # open ports are only tested every few minutes
        app.wait_for_alert(f"Brick port {volume.bricks[node - 1].port} on node{node} is blocked", TIMEOUT)
        wait_for_status(app, cluster, f"gluster/brick-ports/node{node}")
    finally:
        cluster.sh(node, "iptables -F INPUT")
    app.wait_healthy()


@pytest.mark.long
def test_dead_self_heal_daemon(app: MonitoredApp, cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(heal_daemon_watch, "START_SECONDS", 3600)
        cluster.sh(2, KILL_HEAL_DAEMON)
        app.wait_volume("files", lambda volume: volume.shd_online.get("node2") is False, "the offline daemon")
        assert not app.controller.state.state_of(GLUSTER).stopped_heal_daemons, "it may still be starting"
    app.wait_for_alert("The self-heal daemon on node2 is not running", TIMEOUT)
    wait_for_status(app, cluster, "gluster/heal-daemon/node2")
    app.wait(lambda: not cluster.sh(1, "gluster volume start files force", check=False).returncode, "the lock")
    app.wait_healthy()


@pytest.mark.long
def test_disabled_self_heal_daemon_is_no_problem(
    app: MonitoredApp, cluster: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(heal_daemon_watch, "START_SECONDS", 0)
    app.wait(lambda: not cluster.sh(1, "gluster volume heal files disable", check=False).returncode, "the lock")
    cluster.sh(2, KILL_HEAL_DAEMON)  # disabling leaves the process running
    app.wait_volume("files", lambda volume: not volume.shd_online.get("node2"), "the daemon to stop")
    app.wait_healthy()
