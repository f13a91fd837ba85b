"""Which failures of the gluster command on a connected peer are reported."""

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.cli_errors import read_cli_errors
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.model import GlusterState
from tests.recorded.fake_gluster import DOWN, TIMED_OUT, FakeNodes, Reply, recorded

POOL = recorded("pool-list-3nodes")
JOB = Job("ask", unlisted=True)
MISSING_LIBRARY = Result(127, "", "gluster: error while loading shared libraries: libglusterd.so.0: cannot open\n")


def after_failure(reply: Reply) -> tuple[FakeNodes, GlusterClient]:
    nodes = FakeNodes(lambda _node, _words: reply)
    client = GlusterClient(nodes)
    with pytest.raises(NasError):
        client.query_node("node3", commands.pool_list(), parse_peers, JOB)
    nodes.ran.clear()
    return nodes, client


@pytest.mark.parametrize(
    ("reply", "reason"),
    [
        (MISSING_LIBRARY, "libglusterd.so.0"),
        (Result(126, "", "sh: 1: gluster: Permission denied\n"), "Permission denied"),
        (Result(127, "", "sh: 1: gluster: not found\n"), "not installed"),
        (DOWN, "glusterd is not running"),
    ],
)
def test_a_failing_command_is_a_problem_that_names_the_cause(reply: Reply, reason: str) -> None:
    _nodes, client = after_failure(reply)
    (problem,) = find_problems(GlusterState(cli_errors=read_cli_errors(client, ["node1", "node3"], JOB)))
    assert problem.title == "The gluster command fails on node3"
    assert reason in problem.text


@pytest.mark.parametrize(
    ("reply", "connected"), [(TIMED_OUT, "node3"), (Unreachable("node3"), "node3"), (MISSING_LIBRARY, "node1")]
)
def test_slow_unreachable_and_outside_nodes_are_not_asked_again(reply: Reply, connected: str) -> None:
    nodes, client = after_failure(reply)
    assert not read_cli_errors(client, [connected], JOB)
    assert not nodes.ran


def test_the_error_lasts_until_the_gluster_command_works() -> None:
    nodes, client = after_failure(DOWN)
    assert read_cli_errors(client, ["node3"], JOB)
    client.query_node("node3", commands.brick_processes(), lambda _response: None, JOB)
    assert read_cli_errors(client, ["node3"], JOB)
    nodes.script = lambda _node, _words: POOL
    assert not read_cli_errors(client, ["node3"], JOB)
