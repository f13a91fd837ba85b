"""The impact of losing nodes and disks on a whole cluster, and the resulting reboot decision."""

import random
from collections.abc import Iterator
from dataclasses import replace
from itertools import combinations

import pytest

from nasclustergui.cluster.impact.engine import critical_node_sets, failure_effects
from nasclustergui.cluster.reboot.decision import RebootAnswer, decide_reboot, decision_data
from nasclustergui.core.clock import set_playback_clock, wall_time
from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.impact import Harm
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.docker.model import DockerObject
from nasclustergui.subsystems.gluster.model import MissingChanges, PeerState, TaskKind, TaskState, Volume, VolumeType
from tests.recorded.pools import peer, state, volume, with_bricks
from tests.recorded.pools import task as work
from tests.support.docker_states import container, engine, service, task
from tests.support.impact_states import (
    address,
    balancers,
    cluster,
    random_cluster,
    reboot_answer,
    swarm,
    voters,
    with_backlogs,
)

GO = RebootAnswer.GO
WAIT = RebootAnswer.WAIT
NO = RebootAnswer.NO
REPLICATE = VolumeType.REPLICATE
ARBITER = VolumeType.ARBITER
DISPERSE = VolumeType.DISPERSE
SERVER = {"cluster.server-quorum-type": "server"}
READ_AT = wall_time()


@pytest.fixture(autouse=True)
def _just_read() -> Iterator[None]:
    """Freeze the clock, because the clusters below are built at import time, possibly minutes before their tests."""
    set_playback_clock(lambda: READ_AT)
    yield
    set_playback_clock(None)


@pytest.mark.parametrize(
    ("found", "gone", "answer"),
    [
        (volume(), (1,), GO),
        (volume(), (4,), GO),
        (volume(), (1, 2), NO),
        (volume(nodes=(1, 2)), (1,), GO),  # replica 2 works with either brick
        (volume(nodes=(1, 2), options={"cluster.quorum-type": "auto"}), (2,), GO),
        (volume(nodes=(1, 2), options={"cluster.quorum-type": "auto"}), (1,), NO),  # the first brick breaks the tie
        (volume(nodes=(1, 2, 3, 4)), (3, 4), GO),
        (volume(nodes=(1, 2, 3, 4)), (1, 2), NO),  # even though `volume get` shows no quorum setting
        (volume(options={"cluster.quorum-type": "none"}), (1, 2), GO),
        (volume(options={"cluster.quorum-type": "fixed", "cluster.quorum-count": "3"}), (1,), NO),
        (volume(ARBITER), (3,), GO),
        (volume(ARBITER, options={"cluster.quorum-type": "none"}), (1, 2), NO),  # the arbiter stores no file contents
        (volume(DISPERSE, (1, 2, 3, 4)), (1,), GO),
        (volume(DISPERSE, (1, 2, 3, 4)), (1, 2), NO),
        # the volume becomes read-only
        (volume(DISPERSE, (1, 2, 3, 4), options={"disperse.quorum-count": "4"}), (1,), NO),
        (volume(VolumeType.DISTRIBUTE, (1, 2)), (1,), NO),  # its files disappear from listings
        (volume(nodes=(1, 1, 2)), (1,), NO),  # two bricks of a set on one node
        (volume(nodes=(1, 1, 2)), (2,), GO),
        (volume(nodes=(1, 2, 3, 4), size=2), (1, 3), GO),
        (volume(nodes=(1, 2, 3, 4), size=2), (1, 2), NO),
        (volume(options=SERVER), (4,), GO),
        (volume(options=SERVER), (3, 4), NO),  # only 2 of 4 peers remain; peers without bricks count too
        (volume(options={**SERVER, "cluster.server-quorum-ratio": "50%"}), (3, 4), GO),
    ],
)
def test_quorum_rules_match_measured_behaviour(found: Volume, gone: tuple[int, ...], answer: RebootAnswer) -> None:
    assert reboot_answer(cluster(gluster=state(with_backlogs(found))), *gone) is answer


@pytest.mark.parametrize(
    ("found", "gone", "answer"),
    [
        (with_backlogs(volume(), 0, 60, 60), 1, GO),  # it has no data that the others lack
        (with_backlogs(volume(), 0, 60, 60), 2, WAIT),
        (with_backlogs(volume(ARBITER), 60, 0, 60), 1, WAIT),  # the only good data brick
        (with_backlogs(volume(ARBITER), 60, 0, 60), 2, GO),
        # only one of the two remaining bricks knows the newly created files
        (with_backlogs(volume(ARBITER), 60, 60, 0), 1, WAIT),
        (with_backlogs(volume(nodes=(1, 2)), 60, 0), 1, WAIT),  # clients would read outdated content
        (with_backlogs(volume(nodes=(1, 2)), 60, 0), 2, GO),
        (with_backlogs(volume(nodes=(1, 2)), 60, 60), 1, WAIT),  # each has data that the other lacks
        (with_backlogs(volume(), 5, 7, 12), 1, WAIT),  # the first and second brick were offline one after the other
        (with_backlogs(volume(DISPERSE), 0, 9, 9), 2, WAIT),
        (with_backlogs(volume(DISPERSE), 9, 9, 9), 2, GO),  # a write in progress is listed on all bricks
        (with_backlogs(volume(DISPERSE, (1, 2, 3, 4, 5, 6), redundancy=2), 0, 9, 9, 9, 9, 9), 2, GO),
    ],
)
def test_pending_heal_needs_its_good_copies(found: Volume, gone: int, answer: RebootAnswer) -> None:
    assert reboot_answer(cluster(6, gluster=state(found, peers=[peer(n) for n in range(1, 7)])), gone) is answer


@pytest.mark.parametrize(
    ("up", "gone", "answer"),
    [(True, (1,), GO), (True, (1, 4), NO), (True, (4,), GO), (False, (1,), NO), (False, (4,), GO), (None, (1,), NO)],
)
def test_a_thin_arbiter_is_the_third_vote(up: bool | None, gone: tuple[int, ...], answer: RebootAnswer) -> None:
    witness = {"thin_arbiter": "node4:/thin", "thin_arbiter_node": "node4", "thin_arbiter_online": up}
    cluster_state = cluster(gluster=state(with_backlogs(volume(nodes=(1, 2), **witness))))
    assert reboot_answer(cluster_state, *gone) is answer
    assert (frozenset({"node1", "node4"}) in critical_node_sets(cluster_state, 2)) is (up is not False)


@pytest.mark.parametrize(
    ("kind", "lacking", "gone", "answer"),
    [
        (REPLICATE, MissingChanges.DATA, 2, GO),  # a good copy and two votes remain
        (REPLICATE, MissingChanges.DATA, 1, GO),
        (REPLICATE, MissingChanges.ENTRY, 2, WAIT),  # the remaining bricks disagree on whether the file exists
        (ARBITER, MissingChanges.DATA, 2, WAIT),  # the only good copy
        (ARBITER, MissingChanges.DATA, 3, GO),
        (ARBITER, MissingChanges.ENTRY, 3, WAIT),
        (DISPERSE, MissingChanges.ENTRY, 2, WAIT),
    ],
)
def test_decision_depends_on_what_the_first_brick_lacks(
    kind: VolumeType, lacking: MissingChanges, gone: int, answer: RebootAnswer
) -> None:
    bricks = (
        {"missing_changes": lacking},
        {"missing_changes": MissingChanges.NOTHING},
        {"missing_changes": MissingChanges.NOTHING},
    )
    assert (
        reboot_answer(cluster(gluster=state(with_bricks(with_backlogs(volume(kind), 0, 9, 8), *bricks))), gone)
        is answer
    )


def test_node_whose_components_are_down_can_be_rebooted() -> None:
    """Rebooting it takes nothing away and may repair it."""
    dead = with_bricks(with_backlogs(volume()), {}, {"online": False}, {"online": False})
    cluster_state = cluster(
        gluster=state(dead), etcd=voters(True, False, False), docker=swarm(reachable_managers=1, has_quorum=False)
    )
    assert (reboot_answer(cluster_state, 1), reboot_answer(cluster_state, 2), reboot_answer(cluster_state, 2, 3)) == (
        NO,
        GO,
        GO,
    )


def test_heal_that_cannot_finish_gives_no() -> None:
    split = with_bricks(with_backlogs(volume(nodes=(1, 2)), 3, 3), {"split_brain_count": 3})
    assert reboot_answer(cluster(gluster=state(split)), 1) is NO
    five = with_bricks(with_backlogs(volume(nodes=(1, 2, 3, 4, 5)), 7, 7, 7, 2, 0), {}, {}, {}, {}, {"online": False})
    pool = state(five, peers=[peer(n) for n in range(1, 6)])
    (first, *_rest) = decide_reboot(cluster(5, gluster=pool), ["node1"], LockStatus()).reasons
    assert (reboot_answer(cluster(5, gluster=pool), 1), first.effect.advice) == (
        NO,
        "Bring node5:/bricks/d1/data0 back online first.",
    )


def test_last_connected_peer_is_never_rebooted() -> None:
    """Its bricks would not start until another peer is connected."""
    lonely = state(with_backlogs(volume(nodes=(1, 1))), peers=[peer(1), peer(2, PeerState.DISCONNECTED)])
    assert "No other peer is connected" in titles(cluster(2, gluster=lonely), "node1")
    alone = state(with_backlogs(volume(nodes=(1, 1))), peers=[peer(1)])
    assert "No other peer is connected" not in titles(cluster(1, gluster=alone), "node1")


def titles(cluster_state: ClusterState, *nodes: str) -> list[str]:
    return [each.effect.title for each in failure_effects(cluster_state, nodes)]


def test_running_rebalance_or_heal_gives_wait_with_an_estimate() -> None:
    moving = work(TaskKind.REBALANCE, TaskState.RUNNING, lookups=3000, moved=2000)
    moving = replace(moving, node_progress=(replace(moving.node_progress[0], run_time_seconds=100.0),))
    sized = [{"inodes": 100_000, "inodes_free": 40_000, "heal_pending": 0}] * 4
    spread = with_bricks(volume(nodes=(1, 2, 3, 4), size=2, tasks=(moving,)), *sized)
    found = decide_reboot(cluster(gluster=state(spread)), ["node2"], LockStatus())
    assert found.answer is WAIT
    assert found.seconds_left_range is not None
    assert found.seconds_left_range[0] < found.seconds_left_range[1] < found.seconds_left_range[2]
    assert found.title.startswith("Wait about")
    healing = replace(with_backlogs(volume(), 0, 60, 60), heal_seconds_left=(50.0, 60.0, 80.0))
    found = decide_reboot(cluster(gluster=state(healing)), ["node2"], LockStatus())
    assert decision_data(found)["seconds_left"] == [50, 60, 80]
    assert found.reasons[0].effect.explanation.endswith(" About 1\u00a0min.")


@pytest.mark.parametrize(
    ("seen", "answer"),
    [
        (cluster(gluster=None), WAIT),  # not read yet
        (cluster(gluster=state(with_backlogs(volume())), errors={"gluster": ServiceDown("No node can be asked.")}), NO),
        (cluster(gluster=state(with_backlogs(volume()), status_error="Gluster takes long.")), WAIT),
        (cluster(gluster=state(with_backlogs(volume()), status_error="It hangs.", blocking_nodes=("node4",))), NO),
        (cluster(gluster=state(volume())), WAIT),  # its pending heals have not been counted yet
        (cluster(gluster=state(volume(), heal_errors={"data": "No index."})), NO),
        (
            cluster(gluster=state(with_bricks(with_backlogs(volume()), {}, {"online": None, "status_pending": True}))),
            WAIT,
        ),
        (cluster(gluster=state(with_bricks(with_backlogs(volume()), {}, {"online": None}))), NO),
        (cluster(gluster=state(with_backlogs(volume(nodes=(1, 2), thin_arbiter="node9:/ta")))), NO),
        (cluster(silent=["node1"]), NO),
        # its brick cannot be relied on
        (cluster(silent=["node2"], gluster=state(with_backlogs(volume()), status_read_at=2.0)), NO),
        (cluster(silent=["node2"], gluster=state(with_backlogs(volume()))), GO),  # the other nodes see its brick online
        (replace(cluster(gluster=state(with_backlogs(volume()))), read_at={"gluster": 1.0}), WAIT),
        (cluster(etcd=replace(voters(), members_require_root=True)), NO),
        (
            cluster(
                etcd=replace(
                    voters(True, True, True),
                    members=(*voters(True, True).members, replace(voters(True).members[0], node="")),
                )
            ),
            NO,
        ),
        (cluster(docker=swarm(queried_manager="")), WAIT),
        (cluster(docker=swarm(engines=(engine(1, error="It hangs."),))), NO),
        (
            cluster(balancer=replace(balancers(1, 2), hosts=(replace(balancers(1).hosts[0], error="Not responding"),))),
            NO,
        ),
    ],
)
def test_unknown_state_never_gives_go(seen: ClusterState, answer: RebootAnswer) -> None:
    found = decide_reboot(seen, ["node1"], LockStatus())
    assert found.answer is answer, found.reasons


@pytest.mark.parametrize(
    ("seen", "gone", "answer"),
    [
        (cluster(etcd=voters(True, True, True)), (1,), GO),
        (cluster(etcd=voters(True, True, False)), (1,), NO),
        (cluster(etcd=voters(True, True, False)), (3,), GO),
        (cluster(etcd=voters(True, True, True)), (4,), GO),
        (cluster(etcd=voters(True)), (1,), NO),
        (cluster(docker=swarm()), (1,), GO),
        (cluster(docker=swarm(reachable_managers=2)), (1,), NO),
        (cluster(docker=swarm(reachable_managers=2)), (4,), GO),
        (cluster(docker=swarm(service("web", task(1, 1), task(2, 2)))), (1,), GO),
        (cluster(docker=swarm(service("db", task(1, 1), constraint="node.hostname==node1"))), (1,), NO),
        (cluster(docker=swarm(service("db", task(1, 1), constraint="node.hostname==node1"))), (2,), GO),
        (cluster(docker=swarm(service("agent", task(0, 1), mode="global"))), (1,), GO),
        (cluster(docker=swarm(service("db", task(1, 1), mount="type=volume,source=db,target=/db"))), (1,), NO),
        (cluster(docker=swarm(engines=(engine(1, container("probe")),))), (1,), GO),
        (cluster(balancer=balancers(1, 2)), (1,), GO),
        (cluster(balancer=balancers(3)), (3,), NO),
        (cluster(balancer=balancers(3, 4, hosts=(1,))), (1,), NO),
        (cluster(balancer=balancers(3, 4, addresses=(address(1, 2),))), (1,), GO),
        (cluster(balancer=balancers(3, 4, addresses=(address(1),))), (1,), NO),
        (cluster(balancer=balancers(3, 4, addresses=(address(1, 2),))), (1, 2), NO),
    ],
)
def test_decision_for_etcd_swarm_and_load_balancers(
    seen: ClusterState, gone: tuple[int, ...], answer: RebootAnswer
) -> None:
    assert reboot_answer(seen, *gone) is answer


NFS = 'volume-driver=local,volume-opt=type=nfs,volume-opt=device=:/db,"volume-opt=o=addr={},rw"'


@pytest.mark.parametrize(
    ("mounted", "volumes", "answer"),
    [
        (NFS.format("10.9.9.9"), [], GO),  # the mount options move with the task
        (NFS.format("10.20.0.11"), [], NO),  # node1 exports it itself
        ("volume-driver=glusterfs", [], GO),
        ("volume-driver=local,volume-opt=type=none,volume-opt=o=bind", [], NO),
        ("", [(1, "local", "nfs")], NO),  # created manually on one node; the others would start with an empty volume
        ("", [(n, "local", "nfs") for n in (1, 2, 3, 4)], GO),
        ("", [(n, "glusterfs", "") for n in (1, 2, 3, 4)], GO),
        ("", [(n, "local", "") for n in (1, 2, 3, 4)], NO),
    ],
)
def test_network_volume_does_not_pin_a_task_to_its_node(
    mounted: str, volumes: list[tuple[int, str, str]], answer: RebootAnswer
) -> None:
    things = tuple(
        DockerObject("volume", "db", "db", f"node{n}", driver, mount_type=kind) for n, driver, kind in volumes
    )
    mount = ",".join(filter(None, ("type=volume,source=db,target=/db", mounted)))
    cluster_state = cluster(docker=swarm(service("db", task(1, 1), mount=mount), objects=things))
    assert reboot_answer(cluster_state, 1) is answer
    assert (frozenset({"node1"}) in critical_node_sets(cluster_state, 1)) is (mounted == NFS.format("10.20.0.11"))


def test_swarm_reschedules_tasks_only_while_it_has_quorum() -> None:
    cluster_state = cluster(docker=swarm(service("web", task(1, 1), task(2, 2)), service("db", task(1, 1), task(2, 4))))
    alone = cluster(docker=swarm(service("web", task(1, 1))))
    assert titles(alone, "node1")[0] == "Service web would be down for about half a minute"
    assert titles(cluster_state, "node1") == ["The swarm would keep quorum", "2 Swarm tasks can move to node3, node2"]
    found = titles(cluster_state, "node1", "node2")
    assert found == ["The swarm would lose quorum", "Service web would stop", "1 task of db would not be rescheduled"]


def test_taken_cluster_lock_gives_wait() -> None:
    lock = LockStatus(LockState.HELD_BY_OTHER, LockHolder("anna@desk", "1", "Heal volume data"))
    found = decide_reboot(cluster(), ["node1"], lock)
    assert (found.answer, found.reasons[0].effect.title[:41]) == (WAIT, "anna@desk is running “Heal volume data” (")


def test_nodes_that_cannot_reboot_together_may_reboot_in_turn() -> None:
    cluster_state = cluster(gluster=state(with_backlogs(volume())), etcd=voters(True, True, True))
    found = decide_reboot(cluster_state, ["node2", "node1"], LockStatus())
    assert (found.title, found.individual_answers) == (
        "Do not reboot node1, node2 together",
        {"node1": GO, "node2": GO},
    )
    assert found.alternative_text == "The nodes can be rebooted one at a time. Repeat the check before each one."
    late = decide_reboot(cluster(gluster=state(with_backlogs(volume(), 0, 60, 60))), ["node1", "node2"], LockStatus())
    assert late.alternative_text == "node1 can be rebooted on its own."
    assert decision_data(late)["alone"] == [
        {"node": "node1", "answer": "go", "severity": "ok"},
        {"node": "node2", "answer": "wait", "severity": "busy"},
    ]
    both = decide_reboot(cluster_state, ["node4", "node1"], LockStatus())
    assert (both.answer, both.individual_answers, both.alternative_text) == (GO, {}, "")
    assert decide_reboot(cluster(etcd=voters(True)), ["node1"], LockStatus()).alternative_text == ""


def test_lost_disk_with_the_last_good_copies_loses_data() -> None:
    placed = [{"device": "/dev/sdb"}, {"device": "/dev/sdb"}]
    pair = with_bricks(with_backlogs(volume(nodes=(1, 2)), 9, 0), *placed)
    (worst, *_rest) = failure_effects(cluster(gluster=state(pair)), (), [("node1", "/dev/sdb")])
    assert (worst.effect.harm, worst.effect.last_good_bricks) == (Harm.DATA_LOSS, ("node1:/bricks/d1/data0",))
    assert (
        max(each.effect.harm for each in failure_effects(cluster(gluster=state(pair)), (), [("node2", "/dev/sdb")]))
        < Harm.OUTAGE
    )
    assert not failure_effects(cluster(gluster=state(pair)), (), [("node1", "/dev/sdc")])


@pytest.mark.parametrize("seed", range(60))
def test_losing_more_nodes_never_improves_the_answer(seed: int) -> None:
    rng = random.Random(seed)
    cluster_state = random_cluster(rng)
    few = rng.sample(range(1, 7), rng.randint(1, 3))
    more = {*few, *rng.sample(range(1, 7), 2)}
    assert reboot_answer(cluster_state, *few) <= reboot_answer(cluster_state, *more), (
        few,
        more,
        [each.effect for each in failure_effects(cluster_state, [f"node{n}" for n in few])],
    )


@pytest.mark.parametrize("seed", range(40))
def test_critical_sets_agree_with_individual_simulations(seed: int) -> None:
    cluster_state = random_cluster(random.Random(1000 + seed))
    found = critical_node_sets(cluster_state, 2)
    for gone in (frozenset(some) for n in (1, 2) for some in combinations([f"node{n}" for n in range(1, 7)], n)):
        stops = any(each.effect.harm >= Harm.OUTAGE for each in failure_effects(cluster_state, gone))
        assert stops is any(less <= gone for less in found), (sorted(gone), found)


def test_healthy_cluster_tolerates_any_node_and_most_pairs() -> None:
    six = with_backlogs(volume(nodes=(1, 2, 3, 4, 5, 6), size=3))
    cluster_state = cluster(
        6, gluster=state(six, peers=[peer(n) for n in range(1, 7)]), etcd=voters(True, True, True, True, True)
    )
    assert critical_node_sets(cluster_state, 1) == ()
    assert len(critical_node_sets(cluster_state, 2)) == 6
