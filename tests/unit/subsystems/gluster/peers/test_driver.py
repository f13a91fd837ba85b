"""Peer queries, precondition checks and waiting, against a fake pool."""

from dataclasses import replace
from functools import partial

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.drivers import task_waiters_by_name
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.peers import driver
from nasclustergui.subsystems.gluster.peers.diagnosis import diagnose_peers
from nasclustergui.subsystems.gluster.peers.plans import plan_detach, plan_restart_glusterd
from nasclustergui.subsystems.gluster.peers.read import run_preflight, survey_pool
from nasclustergui.subsystems.gluster.pool import Pool
from tests.recorded import pools
from tests.recorded.fake_gluster import TIMED_OUT, FakeNodes, Reply, ok, xml
from tests.support.gluster_checks import precondition_difference
from tests.unit.subsystems.gluster.peers.test_plans import state


class FakePeers(FakeNodes):
    """Fake nodes that return surveys and peer lists. Tests can change `views` and `sums`."""

    def __init__(self) -> None:
        super().__init__(self.answer, ("node1", "node2", "node3"))
        self.views = {n: _pool_list(n) for n in (1, 2, 3)}
        self.sums = dict.fromkeys((1, 2, 3), "a")

    def answer(self, node: str, words: tuple[str, ...]) -> Reply:
        number = int(node[-1])
        if words == ("pool", "list"):
            return self.views[number]
        if words[:2] == ("sh", "-c") and "@hostname" in words[2]:
            told = f"@uuid uuid{number}\n@volume data\n@cksum {self.sums[number]}\nversion=3\n@end\n"
            return Result(0, "@version glusterfs 10.3\n@active active\n" + told)
        if words[:2] == ("sh", "-c") and "ahosts" in words[2] and "@address" in words[2]:
            return Result(0, "@address 10.0.0.9\n@port open\n")
        return ok()


def _pool_list(asked: int, **states: int) -> Result:
    peers = "".join(
        f"<peer><uuid>uuid{n}</uuid><hostname>{'localhost' if n == asked else f'node{n}'}</hostname>"
        f"<connected>1</connected><state>{states.get(f'node{n}', 3)}</state></peer>"
        for n in (1, 2, 3)
    )
    return Result(0, xml(f"<peerStatus>{peers}</peerStatus>"))


@pytest.fixture
def nodes() -> FakePeers:
    return FakePeers()


@pytest.fixture
def pool(nodes: FakePeers, monkeypatch: pytest.MonkeyPatch) -> Pool:
    monkeypatch.setattr(driver, "POLL_INTERVAL", 0.001)
    monkeypatch.setattr(driver, "SETTLE_TIMEOUT", 0.2)
    return Pool(GlusterClient(nodes), nodes, lambda _job: state(pools.volume()), lambda _job: state(pools.volume()))


def test_every_node_is_queried_directly(pool: Pool) -> None:
    found = survey_pool(pool, Job("t"))
    assert set(found.configs) == set(found.peer_lists) == {"node1", "node2", "node3"}
    assert not diagnose_peers(found, state()).differing_nodes


def test_host_outside_profile_is_checked_from_pool(pool: Pool) -> None:
    found = run_preflight(pool, "stranger", state(), Job("t"))
    assert (found.node, found.blockers) == ("", ())
    with pytest.raises(InvalidInput):
        run_preflight(pool, "-rf", state(), Job("t"))


def test_unresolvable_profile_name_falls_back_to_host_name(pool: Pool, nodes: FakePeers) -> None:
    normal = nodes.script

    def script(node: str, words: tuple[str, ...]) -> Reply:
        if words[:2] == ("sh", "-c") and "@address" in words[2]:
            return Result(0, ("" if words[4] == "node3" else "@address 10.0.0.3\n") + "@port open\n")
        found = normal(node, words)
        named = words[:2] == ("sh", "-c") and "@hostname" in words[2] and isinstance(found, Result)
        return replace(found, stdout="@hostname files-c.example\n" + found.stdout) if named else found

    nodes.script = script
    two = replace(state(), peers=state().peers[:2])
    assert run_preflight(pool, "node3", two, Job("t")).host == "files-c.example"


def _follow(pool: Pool, name: str, **args: str) -> None:
    plan = plan_detach(pools.peer(4), pools.state(), "lab")
    task_waiters_by_name()[name](pool, replace(plan.steps[0], driver_args=args), Job("t"))


def test_glusterd_restart_requires_hang_and_waits_for_response(pool: Pool, nodes: FakePeers) -> None:
    steps = plan_restart_glusterd("node2", state(pools.volume()), "lab").steps
    check = partial(precondition_difference, "glusterd_hangs")
    assert check(pool, steps[0], Job("t")) == "glusterd on node2 is responding again."
    task_waiters_by_name()["glusterd_answers"](pool, steps[1], Job("t"))
    nodes.views[2] = TIMED_OUT
    assert check(pool, steps[0], Job("t")) == ""
    with pytest.raises(NasError, match="node2"):
        task_waiters_by_name()["glusterd_answers"](pool, steps[1], Job("t"))


def test_join_ends_only_when_all_members_see_new_peer(pool: Pool, nodes: FakePeers) -> None:
    _follow(pool, "peer_joined", host="node3", node="node3")
    nodes.views[2] = _pool_list(2, node3=4)
    with pytest.raises(NasError, match="node2"):
        _follow(pool, "peer_joined", host="node3", node="node3")
    nodes.views[1] = _pool_list(1, node3=6)
    with pytest.raises(NasError, match="rejected"):
        _follow(pool, "peer_joined", host="node3", node="node3")


def test_detach_and_repair_are_followed(pool: Pool, nodes: FakePeers) -> None:
    with pytest.raises(NasError, match="Waiting until node3 has left the pool"):
        _follow(pool, "peer_left", host="node3", id="uuid3", peer="node3")
    _follow(pool, "peer_mended", node="node3", id="uuid3", peer="node3")
    nodes.sums[3] = "b"
    with pytest.raises(NasError, match="node3"):
        _follow(pool, "peer_mended", node="node3", id="uuid3", peer="node3")


def test_checks_use_current_pool_state(pool: Pool, nodes: FakePeers) -> None:
    def check(name: str, **args: str) -> str:
        plan = plan_detach(pools.peer(4), pools.state(), "lab")
        return precondition_difference(name, pool, replace(plan.steps[0], driver_args=args), Job("t"))

    assert "already joined" in check("peer_absent", host="node2")
    assert check("peer_absent", host="node9") == ""
    assert check("peer_present", id="uuid2", peer="node2") == ""
    assert "no longer in the pool" in check("peer_present", id="gone", peer="node2")
    assert "now has bricks" in check("peer_without_bricks", id="uuid2", peer="node2")
    assert "no longer rejected" in check("peer_rejected", node="node3")
    nodes.sums[3] = "b"
    nodes.views[1] = nodes.views[2] = _pool_list(1, node3=6)
    assert check("peer_rejected", node="node3") == ""


def _pool_in_state(nodes: FakePeers, current: GlusterState) -> Pool:
    return Pool(GlusterClient(nodes), nodes, lambda _job: current, lambda _job: current)


@pytest.mark.usefixtures("pool")
@pytest.mark.parametrize(("online", "status_error"), [(None, ""), (True, "Timed out.")])
def test_repair_is_not_done_while_brick_status_is_unknown(
    nodes: FakePeers, online: bool | None, status_error: str
) -> None:
    volume = pools.with_bricks(pools.volume(), {"online": online})
    current = replace(state(volume), status_error=status_error)
    with pytest.raises(NasError, match="status of its bricks is unknown"):
        _follow(_pool_in_state(nodes, current), "peer_mended", node="node1", id="uuid1")


@pytest.mark.usefixtures("pool")
def test_repair_does_not_wait_for_bricks_of_stopped_volumes(nodes: FakePeers) -> None:
    stopped = pools.with_bricks(replace(pools.volume(), status=VolumeStatus.STOPPED), {"online": False})
    _follow(_pool_in_state(nodes, state(stopped)), "peer_mended", node="node1", id="uuid1")


def test_new_host_name_is_not_awaited_on_nodes_outside_the_pool(pool: Pool, nodes: FakePeers) -> None:
    alone = "<peer><uuid>other</uuid><hostname>localhost</hostname><connected>1</connected></peer>"
    nodes.views[3] = Result(0, xml(f"<peerStatus>{alone}</peerStatus>"))
    _follow(pool, "peer_named", host="node2", id="uuid2")
    with pytest.raises(NasError, match=r"waiting for: node1\."):
        _follow(pool, "peer_named", host="files-b", id="uuid2")


def _pool_list_without(asked: int, disconnected: str) -> Result:
    prefix = f"{disconnected}</hostname><connected>"
    return Result(0, _pool_list(asked).stdout.replace(f"{prefix}1", f"{prefix}0"))


@pytest.mark.parametrize("follow", ["peer_joined", "peer_mended", "glusterd_answers"])
def test_unrelated_peer_is_awaited_only_while_it_is_up(
    pool: Pool, nodes: FakePeers, follow: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    args = {"host": "node2", "node": "node2", "id": "uuid2", "bricks": ""}
    nodes.views[2] = _pool_list_without(2, "node3")
    nodes.views[3] = TIMED_OUT
    with pytest.raises(NasError, match="Still waiting for: node2"):
        _follow(pool, follow, **args)
    nodes.views[1] = _pool_list_without(1, "node3")
    monkeypatch.setattr(driver, "SETTLE_TIMEOUT", 5.0)
    _follow(pool, follow, **args)
