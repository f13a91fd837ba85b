"""The gluster client's node selection, locking and retries."""

import threading

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import (
    Cancelled,
    CommandFailed,
    CommandTimeout,
    LockBusy,
    LoginRefused,
    OutcomeUnknown,
    ServiceDown,
    Unreachable,
)
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import client as module
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from tests.recorded.fake_gluster import BUSY, DOWN, TIMED_OUT, FakeNodes, Reply, ok, recorded, refused

POOL = recorded("pool-list-3nodes")
STATUS = recorded("volume-status-no-volumes")
JOB = Job("ask", unlisted=True)


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "MAX_RETRY_DELAY", 0.0)


def by_node(**replies: Reply) -> FakeNodes:
    return FakeNodes(lambda node, _words: replies.get(node, POOL))


def sent(error: Unreachable, value: bool) -> Unreachable:
    error.may_have_been_sent = value
    return error


def test_last_good_node_is_preferred() -> None:
    nodes = by_node(node1=Unreachable("node1"))
    client = GlusterClient(nodes)
    assert client.query(commands.pool_list(), parse_peers, JOB)[1] == "node2"
    assert client.query(commands.pool_list(), parse_peers, JOB)[1] == "node2"
    assert [node for node, _ in nodes.ran] == ["node1", "node2", "node2"]
    assert client.faults_by_node["node1"].unreachable


@pytest.mark.parametrize(
    "reply", [DOWN, TIMED_OUT, CommandTimeout("node1", "connection timeout"), LoginRefused("node1", "no")]
)
def test_node_with_unavailable_glusterd_is_skipped_and_reported(reply: Reply) -> None:
    client = GlusterClient(by_node(node1=reply))
    assert client.query(commands.pool_list(), parse_peers, JOB)[1] == "node2"
    assert client.faults_by_node["node1"].message.startswith("node1: ")


def test_successful_command_clears_fault() -> None:
    nodes = by_node(node1=DOWN)
    client = GlusterClient(nodes)
    client.query(commands.pool_list(), parse_peers, JOB)
    nodes.script = lambda _node, _words: POOL
    client.query_node("node1", commands.pool_list(), parse_peers, JOB)
    assert client.faults_by_node == {}


def test_rejection_is_not_retried_on_other_nodes() -> None:
    nodes = FakeNodes(lambda _n, _w: refused("Volume nosuch does not exist"))
    with pytest.raises(CommandFailed, match="volume nosuch does not exist"):
        GlusterClient(nodes).query(commands.volume_status("nosuch"), parse_status, JOB)
    assert len(nodes.ran) == 1


def test_errors_of_all_nodes_are_combined() -> None:
    client = GlusterClient(FakeNodes(lambda node, _w: Unreachable(node)))
    with pytest.raises(ServiceDown, match="GlusterFS cannot be queried on any node") as caught:
        client.query(commands.pool_list(), parse_peers, JOB)
    assert "node3: unreachable" in caught.value.details
    assert caught.value.hint


def test_error_of_single_node_is_raised_unchanged() -> None:
    client = GlusterClient(FakeNodes(lambda node, _w: LoginRefused(node, "the password is wrong"), ("node1",)))
    with pytest.raises(LoginRefused, match="the password is wrong"):
        client.query(commands.pool_list(), parse_peers, JOB)


def test_busy_lock_is_retried() -> None:
    replies: list[Reply] = [BUSY, BUSY, STATUS]
    nodes = FakeNodes(lambda _n, _w: replies.pop(0))
    assert GlusterClient(nodes).query(commands.volume_status(), parse_status, JOB) == ((), "node1")
    assert len(nodes.ran) == 3


def test_permanently_busy_lock_is_reported() -> None:
    nodes = FakeNodes(lambda _n, _w: BUSY)
    with pytest.raises(LockBusy, match="is holding the glusterd lock") as caught:
        GlusterClient(nodes).query(commands.volume_status(), parse_status, JOB)
    assert "try again" in caught.value.hint
    assert len(nodes.ran) == module.READ_ATTEMPTS


def test_locking_timeout_is_not_retried_on_other_nodes() -> None:
    nodes = FakeNodes(lambda _n, _w: TIMED_OUT)
    client = GlusterClient(nodes)
    with pytest.raises(ServiceDown):
        client.query(commands.volume_status(), parse_status, JOB)
    assert len(nodes.ran) == 1
    assert client.faults_by_node == {}


def test_locking_commands_are_serialized() -> None:
    running = threading.Barrier(2, timeout=0.2)

    def script(_node: str, _words: tuple[str, ...]) -> Reply:
        try:
            running.wait()
        except threading.BrokenBarrierError:
            return STATUS
        return Result(1, "two at once")

    nodes = FakeNodes(script)
    client = GlusterClient(nodes)
    tasks = {n: lambda: client.query(commands.volume_status(), parse_status, JOB) for n in range(3)}
    assert all(answer == ((), "node1") for answer in gather_results_or_errors(tasks).values())
    assert nodes.at_once == 1


def test_waiting_for_own_lock_can_be_cancelled() -> None:
    client = GlusterClient(by_node())
    job = Job("wait")
    with client._locking_slot.hold_slot(Job("first")):
        job.cancel()
        with pytest.raises(Cancelled):
            client.run_change("node1", commands.volume_stop("data"), job)


def test_change_runs_on_planned_node() -> None:
    nodes = FakeNodes(lambda _n, _w: ok())
    result = GlusterClient(nodes).run_change("node2", commands.volume_start("data"), Job("start"))
    assert result.status == 0
    assert nodes.ran == [("node2", ("volume", "start", "data"))]


def test_rejected_change_fails_despite_exit_status_0() -> None:
    nodes = FakeNodes(lambda _n, _w: refused("Volume data already started"))
    with pytest.raises(CommandFailed, match="already started"):
        GlusterClient(nodes).run_change("node1", commands.volume_start("data"), Job("start"))
    assert len(nodes.ran) == 1


def test_change_falls_back_only_if_nothing_was_sent() -> None:
    nodes = FakeNodes(lambda node, _w: sent(Unreachable(node), False) if node == "node1" else ok())
    job = Job("start")
    GlusterClient(nodes).run_change("node1", commands.volume_start("data"), job)
    assert [node for node, _ in nodes.ran] == ["node1", "node2"]
    assert any("node1" in line and "node2" in line for _at, _node, line in job.output)


def test_change_is_not_repeated_after_disconnect() -> None:
    nodes = FakeNodes(lambda node, _w: sent(Unreachable(node), True))
    with pytest.raises(Unreachable):
        GlusterClient(nodes).run_change("node1", commands.volume_start("data"), Job("start"))
    assert len(nodes.ran) == 1


def test_timed_out_change_has_unknown_outcome() -> None:
    nodes = FakeNodes(lambda _n, _w: TIMED_OUT)
    with pytest.raises(OutcomeUnknown, match="may or may not"):
        GlusterClient(nodes).run_change("node1", commands.volume_stop("data"), Job("stop"))
    assert len(nodes.ran) == 1


def test_change_falls_back_if_glusterd_is_stopped() -> None:
    nodes = FakeNodes(lambda node, _w: DOWN if node == "node1" else ok())
    GlusterClient(nodes).run_change("node1", commands.volume_stop("data"), Job("stop"))
    assert [node for node, _ in nodes.ran] == ["node1", "node2"]


def test_changes_are_retried_longer_than_queries() -> None:
    nodes = FakeNodes(lambda _n, _w: BUSY)
    with pytest.raises(LockBusy):
        GlusterClient(nodes).run_change("node1", commands.volume_stop("data"), Job("stop"))
    assert len(nodes.ran) == module.CHANGE_ATTEMPTS > module.READ_ATTEMPTS


def test_gather_returns_errors_and_raises_bugs() -> None:
    def fails() -> int:
        raise Unreachable("node2")

    found = gather_results_or_errors({"a": lambda: 1, "b": fails})
    assert found["a"] == 1
    assert isinstance(found["b"], Unreachable)
    with pytest.raises(ZeroDivisionError):
        gather_results_or_errors({"a": lambda: 1, "b": lambda: 1 // 0})
    assert gather_results_or_errors({}) == {}
