"""Brick ports that other nodes cannot connect to. tests/lab/test_gluster_daemons.py uses a real firewall."""

import socket
import subprocess
import sys

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.liveness.ports import BrickPortWatch, parse_port_test, port_test_command
from nasclustergui.subsystems.gluster.pool import Pool
from tests.recorded.fake_gluster import FakeNodes, make_response
from tests.recorded.pools import state, volume, with_bricks

DATA = volume()
BLOCKED = Result(0, "blocked node3 49152")
ALL_OPEN = Result(0, "all open")


class FakeNetwork:
    def __init__(self, port_test, ping_status=0):
        self.port_test = port_test
        ping = Result(0, f"ping 0 {ping_status}")
        self.nodes = FakeNodes(lambda _node, words: ping if "local" in words else self.port_test)
        pool = Pool(GlusterClient(self.nodes), self.nodes, lambda _job: state(DATA), lambda _job: state(DATA))
        self.watch = BrickPortWatch(pool)

    def update(self, data=DATA, responding=DATA.bricks):
        self.watch.test_due_ports([data], {brick.name for brick in responding}, Job("test", unlisted=True))
        return self.watch.blocked_ports([data])


@pytest.mark.skipif(sys.platform != "linux", reason="the script is for Linux nodes")
def test_script_reports_a_closed_port_only_while_glusterd_is_reachable():
    def run(addresses, glusterd):
        output = subprocess.check_output(port_test_command(addresses, str(glusterd[1])).argv, text=True)
        return parse_port_test(make_response("sh", output), addresses)

    with socket.create_server(("127.0.0.1", 0)) as server, socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        listening = server.getsockname()
        closed = unused.getsockname()
        assert run([listening], glusterd=closed) == {listening: True}
        assert run([closed, listening], glusterd=listening) == {listening: True, closed: False}
        assert run([closed], glusterd=closed) == {}


def test_open_ports_take_two_commands_and_only_new_ones_are_tested_in_the_next_round():
    network = FakeNetwork(ALL_OPEN)
    assert network.update() == network.update() == ()
    assert sorted(node for node, _words in network.nodes.ran) == ["node1", "node2"]
    network.update(with_bricks(DATA, {"port": 50000}))
    assert [(node, words[-3:]) for node, words in network.nodes.ran[2:]] == [("node2", ("24007", "node1", "50000"))]


def test_blocked_port_is_a_warning_while_its_brick_is_online():
    network = FakeNetwork(BLOCKED)
    (problem,) = find_problems(state(DATA, blocked_ports=network.update()))
    assert (problem.severity, problem.title) == (Severity.WARN, "Brick port 49152 on node3 is blocked")
    assert "firewall on node3" in problem.advice[0]
    assert not network.watch.blocked_ports([with_bricks(DATA, None, None, {"online": False})])


@pytest.mark.parametrize(("result", "remains"), [(ALL_OPEN, False), (Result(0, ""), True), (Result(1, ""), True)])
def test_warning_remains_until_the_port_is_seen_open(result, remains):
    network = FakeNetwork(BLOCKED)
    network.update()
    network.port_test = result
    network.watch.mark_due()
    assert bool(network.update()) is remains


@pytest.mark.parametrize("ping_status", [3, 124])
def test_brick_that_stops_or_hangs_during_the_test_is_not_blocked(ping_status):
    assert not FakeNetwork(BLOCKED, ping_status).update()


def test_node_without_a_responding_brick_takes_no_part():
    network = FakeNetwork(ALL_OPEN)
    network.update(responding=DATA.bricks[1:])
    assert {node: words[-3:-1] for node, words in network.nodes.ran} == {
        "node2": ("24007", "node3"),
        "node3": ("24007", "node2"),
    }
