"""Peers: what is found out before a host is added, who is right when one is rejected, and the plans."""

from __future__ import annotations

from dataclasses import replace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Risk
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.features.peers import commands
from nasclustergui.subsystems.gluster.features.peers.doctor import Diagnosis, diagnose
from nasclustergui.subsystems.gluster.features.peers.model import NodeConfig, Preflight, Survey, VolumeConfig
from nasclustergui.subsystems.gluster.features.peers.plans import (
    plan_detach,
    plan_mend,
    plan_probe,
    plan_restart,
    why_not_removed,
)
from nasclustergui.subsystems.gluster.features.peers.preflight import Seen, judge
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState, VolumeType
from tests.recorded import pools
from tests.recorded.fake_gluster import ok, recorded
from tests.recorded.fake_gluster import said as told

TOLD = """@hostname node1
@version glusterfs 10.3
@active active
@uuid uuid1
@op-version 100000
@peer node2
@peer node3
@volume data
@cksum info=334012546
@quota cksum=0 version=0
type=2
version=3
performance.cache-size=64MB
@volume pair
@cksum info=1
@quota
version=1
@end
"""
REACHED = {f"node{n}": (("10.77.0.14",), True) for n in (1, 2, 3)}
THREE = tuple(pools.peer(n) for n in (1, 2, 3))


def state(*volumes: object, peers: tuple[Peer, ...] = THREE) -> GlusterState:
    return pools.state(*volumes, peers=peers)  # type: ignore[arg-type]


def config(number: int, size: str = "64MB", version: str = "3", checksum: str = "a") -> NodeConfig:
    lines = {"version": version, "performance.cache-size": size}
    volume = VolumeConfig("data", version, checksum, "", lines)
    return NodeConfig(f"node{number}", f"uuid{number}", "100000", "10.3", "active", volumes={"data": volume})


def seen_by(number: int, **states: PeerState) -> tuple[Peer, ...]:
    """Its own view; the other two as named."""
    others = [
        replace(pools.peer(n), state=states.get(f"node{n}", PeerState.CONNECTED)) for n in (1, 2, 3) if n != number
    ]
    return (replace(pools.peer(number), hostnames=("localhost",)), *others)


def rejected_three() -> Survey:
    views = {
        "node1": seen_by(1, node3=PeerState.REJECTED),
        "node2": seen_by(2, node3=PeerState.REJECTED),
        "node3": seen_by(3, node1=PeerState.REJECTED, node2=PeerState.REJECTED),
    }
    return Survey({"node1": config(1), "node2": config(2), "node3": config(3, "48MB", checksum="b")}, views)


# ---- what the nodes say


def test_a_nodes_stored_configuration_is_read() -> None:
    found = commands.parse_survey("node1", Result(0, TOLD))
    assert (found.uuid, found.op_version, found.version, found.peers) == ("uuid1", "100000", "10.3", ("node2", "node3"))
    assert found.volumes["data"].signature == ("data", "3", "info=334012546", "")  # zeros are as good as no limits
    assert found.volumes["data"].lines["performance.cache-size"] == "64MB"


@pytest.mark.parametrize("answer", [Result(0, TOLD[:120]), Result(1, "", "sh: not found"), Result(0, "")])
def test_a_cut_answer_is_no_configuration(answer: Result) -> None:
    with pytest.raises(UnexpectedOutput):
        commands.parse_survey("node1", answer)


def test_the_script_leaves_the_volumes_password_on_the_node() -> None:
    assert "username|password" in commands.SURVEY_SCRIPT


def test_a_fresh_host_without_anything_is_read_too() -> None:
    found = commands.parse_survey(
        "node4", Result(0, "@hostname node4\n@version glusterfs 10.3\n@active active\n@end\n")
    )
    assert (found.uuid, found.volumes, found.version) == ("", {}, "10.3")


# ---- before a host is added


def looked_at(host: str = "node4", **more: object) -> Preflight:
    values: dict[str, object] = {
        "node": "node4",
        "reach": REACHED,
        "config": NodeConfig("node4", "uuid4", version="10.3"),
        "names": {"node1": "10.77.0.11"},
        "op_version": "100000",
    }
    return judge(Seen(host, **(values | more)), state())  # type: ignore[arg-type]


def test_a_clean_host_has_no_obstacles() -> None:
    found = looked_at()
    assert {finding.severity for finding in found.findings} == {Severity.OK}
    plan = plan_probe(found, state(), "lab")
    (step,) = plan.steps
    assert str(step.command).endswith("peer probe node4")
    assert str(step.undo).endswith("peer detach node4")
    assert step.follow == "peer_joined"


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"reach": {"node1": ((), False)}}, "node4 has no address on node1"),
        ({"reach": {"node1": (("127.0.1.1",), True)}}, "node4 means the node itself on node1"),
        ({"reach": {"node1": (("10.0.0.4",), False)}}, "cannot be reached from node1"),
        ({"config": NodeConfig("node4", "uuid2", version="10.3")}, "same gluster id as node2: it was cloned"),
        ({"config": NodeConfig("node4", "u", version="10.3", peers=("x",))}, "belongs to another pool, with x"),
        (
            {"config": NodeConfig("node4", "u", version="10.3", peers=("x", "node1"))},
            "node4 still believes to be in this pool, from which it was removed",
        ),
        ({"config": replace(config(4), uuid="u")}, "has volumes of its own: data"),
        ({"config": NodeConfig("node4", "u")}, "GlusterFS is not installed"),
        ({"config": NodeConfig("node4", "u", version="9.6")}, "too old for this pool"),
        ({"names": {"node2": ""}}, "these members have no address: node2"),
        ({"names": {"node2": "127.0.0.1"}}, "these names mean itself: node2"),
    ],
)
def test_what_would_be_refused_or_hurt_is_an_obstacle(change: dict[str, object], why: str) -> None:
    found = looked_at(**change)
    assert why in found.obstacles[0].text
    with pytest.raises(InvalidInput):
        plan_probe(found, state(), "lab")


def test_doubts_are_told_and_do_not_forbid() -> None:
    found = looked_at("10.77.0.14", node="", config=None, names={})
    texts = [finding.text for finding in found.findings if finding.severity is Severity.WARN]
    assert len(texts) == 2
    plan = plan_probe(found, state(), "lab")
    assert [m.title for m in plan.meaning if m.severity is Severity.WARN] == texts
    mixed = looked_at(config=NodeConfig("node4", "u", version="11.0"))
    assert not mixed.obstacles
    unread = looked_at(config="node4: no connection")
    assert not unread.obstacles


def test_a_member_gets_a_further_name_from_another_node() -> None:
    peer = replace(pools.peer(3), hostnames=("10.77.0.13",))
    pool = state(peers=(pools.peer(1), pools.peer(2), peer))
    found = judge(Seen("node3", "node3", REACHED, config(3), {}), pool)
    assert found.member == peer
    plan = plan_probe(found, pool, "lab")
    assert (plan.steps[0].node, plan.steps[0].follow) == ("node1", "peer_named")
    with pytest.raises(InvalidInput, match="in the pool already"):
        plan_probe(judge(Seen("node2", "node2", REACHED, config(2), {}), pool), pool, "lab")


def test_below_server_quorum_no_peer_is_changed() -> None:
    guarded = pools.volume(options={"cluster.server-quorum-type": "server"})
    away = (pools.peer(1), pools.peer(2, PeerState.DISCONNECTED), pools.peer(3, PeerState.DISCONNECTED))
    with pytest.raises(InvalidInput, match="server quorum is lost: 1 of 3"):
        plan_probe(looked_at(), state(guarded, peers=away), "lab")


# ---- removing


def test_a_peer_is_removed_by_another_node_and_quorum_is_told() -> None:
    guarded = pools.volume(nodes=(1, 2), options={"cluster.server-quorum-type": "server"})
    plan = plan_detach(pools.peer(4), pools.state(guarded), "lab")
    (step,) = plan.steps
    assert (step.node, step.risk, step.undo is not None) == ("node1", Risk.CAUTION, True)
    assert step.prompts
    assert "Server quorum: 2 of 3 peers must be connected, so far 3 of 4" in [m.title for m in plan.meaning]
    plan = plan_detach(pools.peer(1), pools.state(pools.volume(nodes=(2, 3))), "lab")  # the one that is asked
    assert plan.steps[0].node == "node2"


def test_what_gluster_refuses_is_refused_before() -> None:
    assert "still has 1 brick of data" in why_not_removed(pools.peer(2), pools.state(pools.volume()))[0]
    assert "still has 1 brick of data" in why_not_removed(pools.peer(2), pools.state(pools.volume()), force=True)[0]
    away = (pools.peer(1), pools.peer(2), pools.peer(3, PeerState.DISCONNECTED))
    assert "these are not: node3" in why_not_removed(pools.peer(2), state(peers=away))[0]
    assert "not connected" in why_not_removed(away[2], state(peers=away))[0]
    assert "only member" in why_not_removed(pools.peer(1), state(peers=(pools.peer(1),)))[0]
    with pytest.raises(InvalidInput, match="gone for good"):
        plan_detach(pools.peer(2), state(), "lab", force=True)
    stranger = replace(pools.peer(2), node="")
    with pytest.raises(InvalidInput, match="only member that can be asked"):
        plan_detach(pools.peer(1), state(peers=(pools.peer(1), stranger)), "lab")


def test_force_is_typed_and_says_what_it_leaves_behind() -> None:
    away = (pools.peer(1), pools.peer(2), pools.peer(3, PeerState.DISCONNECTED))
    plan = plan_detach(away[2], state(peers=away), "lab", force=True)
    assert (plan.risk, plan.confirm, plan.steps[0].undo) == (Risk.DESTRUCTIVE, "node3", None)
    assert plan.meaning[0].severity is Severity.CRITICAL


# ---- the doctor


def test_the_majority_says_who_is_rejected_and_in_what() -> None:
    found = diagnose(rejected_three(), state())
    assert (found.agree, found.majority, found.rejected) == (("node1", "node2"), True, ("node3",))
    (volume,) = found.volumes
    (line,) = volume.lines
    assert (volume.volume, volume.nodes, line.key) == ("data", ("node3",), "performance.cache-size")
    assert dict(line.values) == {"64MB": ("node1", "node2"), "48MB": ("node3",)}


def test_a_node_of_another_release_is_named_before_its_bricks_would_stop_for_nothing() -> None:
    whole = rejected_three()
    configs = {**whole.configs, "node3": replace(whole.configs["node3"], version="9.4")}
    found = diagnose(replace(whole, configs=configs), state())
    assert found.mixed
    with pytest.raises(InvalidInput, match=r"versions of GlusterFS: 9\.4 \(node3\), .*would not last") as refused:
        plan_mend("node3", found, state(), "lab")
    assert "Upgrade the servers" in refused.value.hint


@pytest.mark.parametrize(
    ("number", "said", "expected"),
    [
        (3, "Peer in Cluster", PeerState.CONNECTED),
        (10, "Peer is connected and Accepted", PeerState.HALFWAY),
        (5, "Sent and Received peer request", PeerState.HALFWAY),
        (6, "Peer Rejected", PeerState.REJECTED),
        (1, "Probe Sent to peer", PeerState.JOINING),
    ],
)
def test_a_peer_that_stays_half_accepted_is_not_joining(number: int, said: str, expected: PeerState) -> None:
    state = f"<connected>1</connected><state>{number}</state><stateStr>{said}</stateStr>"
    body = f"<uuid>u</uuid><hostname>node2</hostname>{state}"
    (peer,) = parse_peers(told("gluster pool list", ok(f"<peerStatus><peer>{body}</peer></peerStatus>").stdout))
    assert peer.state is expected


def test_a_node_that_is_away_does_not_count_for_a_majority() -> None:
    whole = rejected_three()
    half = Survey({n: whole.configs[n] for n in ("node1", "node3")}, whole.views, {"node2": "no connection"})
    found = diagnose(half, state())
    assert not found.majority
    with pytest.raises(InvalidInput, match="No majority"):
        plan_mend("node3", found, state(), "lab")


def test_of_two_nodes_nobody_is_right() -> None:
    pair = Survey({"node1": config(1), "node2": config(2, checksum="b")}, {})
    assert not diagnose(pair, state(peers=THREE[:2])).majority


def test_a_missing_volume_is_told_and_strangers_have_no_say() -> None:
    outside = replace(config(4), uuid="somebody")
    empty = replace(config(3), volumes={})
    found = diagnose(Survey({"node1": config(1), "node2": config(2), "node3": empty, "node4": outside}, {}), state())
    assert (found.volumes[0].nodes, found.volumes[0].missing) == (("node3",), ("node3",))
    assert found.agree == ("node1", "node2")


def test_a_member_that_does_not_see_another_is_named() -> None:
    views = {"node1": seen_by(1), "node2": seen_by(2, node3=PeerState.DISCONNECTED)}
    found = diagnose(Survey({"node1": config(1), "node2": config(2)}, views), state())
    assert dict(found.lonely) == {"node2": ("node3",)}


# ---- mending


def test_mending_copies_before_it_clears_and_takes_everything_back() -> None:
    found = diagnose(rejected_three(), state())
    plan = plan_mend("node3", found, state(pools.volume(nodes=(1, 2, 3))), "lab")
    lines = [str(step.command) for step in plan.steps]
    assert {step.node for step in plan.steps} == {"node3"}
    assert plan.rollback
    assert lines[0] == "systemctl stop glusterd"
    assert "cp -a /var/lib/glusterd" in lines[1]
    assert "rm -rf" in lines[2]
    assert "glusterd.info" not in commands.SYNCED
    assert {"hooks", "groups"}.isdisjoint(commands.SYNCED.split())
    assert lines[4].startswith("env gluster")
    assert lines[4].endswith("peer probe node1")
    assert "cp -a" in str(plan.steps[2].undo)
    assert any("performance.cache-size" in meaning.text for meaning in plan.meaning)
    profile = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
    assert "systemctl stop glusterd" in to_script(plan, profile)


def test_mending_that_stops_a_volume_is_typed() -> None:
    found = diagnose(rejected_three(), state())
    alone = pools.volume(nodes=(1, 2, 3))
    hurt = pools.with_bricks(alone, {"online": False})
    plan = plan_mend("node3", found, state(hurt), "lab")
    assert (plan.risk, plan.confirm) == (Risk.DESTRUCTIVE, "node3")
    assert plan_mend("node3", found, state(alone), "lab").risk is Risk.CAUTION


def test_a_peer_that_is_rejected_with_an_equal_configuration_is_only_started_anew() -> None:
    whole = rejected_three()
    equal = Survey({n: config(int(n[-1])) for n in whole.configs}, whole.views)
    found = diagnose(equal, state())
    assert (found.rejected, found.differing) == (("node3",), ())
    plan = plan_mend("node3", found, state(), "lab")
    assert ["stop" in str(plan.steps[0].command), "start" in str(plan.steps[1].command)] == [True, True]
    assert (len(plan.steps), plan.steps[1].follow) == (2, "peer_mended")


@pytest.mark.parametrize("node", ["node1", "node9", ""])
def test_only_a_rejected_member_is_mended(node: str) -> None:
    with pytest.raises(InvalidInput):
        plan_mend(node, diagnose(rejected_three(), state()), state(), "lab")


def test_a_glusterd_that_hangs_is_restarted_as_a_plan() -> None:
    alone = pools.volume(VolumeType.DISTRIBUTE, (1, 2), "scratch")
    plan = plan_restart("node2", state(pools.volume(), alone), "lab")
    assert [(step.node, step.command.argv) for step in plan.steps] == [
        ("node2", ("systemctl", "reset-failed", "glusterd")),  # else the restart may only stop it
        ("node2", ("systemctl", "restart", "glusterd")),
    ]
    assert (plan.risk, plan.steps[0].check, plan.steps[1].follow) == (
        Risk.CAUTION,
        "glusterd_hangs",
        "glusterd_answers",
    )
    assert [m.title for m in plan.meaning][:2] == [
        "Clients may lose access for some seconds: scratch",
        "The bricks on node2 may stop for some seconds",
    ]
    assert "node/node2/system" in plan.touches
    with pytest.raises(InvalidInput):
        plan_restart("node9", state(), "lab")


def test_gluster_s_own_refusals_have_sentences() -> None:
    from nasclustergui.subsystems.gluster.commands.answer import Answer
    from nasclustergui.subsystems.gluster.commands.understand import understand

    for name, words in (
        ("peer-detach-with-bricks", "still has bricks"),
        ("peer-probe-unreachable-ip", "cannot be reached by gluster"),
        ("quorum-lost-peer-probe", "server quorum is lost"),
    ):
        with pytest.raises(NasError, match=words):
            understand(Answer(Command(("gluster", "--xml", *gluster.pool_list().argv[-2:])), recorded(name)))


def test_nothing_found_is_no_diagnosis() -> None:
    assert diagnose(Survey({}, {}), state()) == Diagnosis()
