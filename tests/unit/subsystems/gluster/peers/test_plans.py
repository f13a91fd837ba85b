"""Peers: the checks before adding a host, the diagnosis of rejected peers, and the plans."""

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
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState, VolumeType
from nasclustergui.subsystems.gluster.peers import commands
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, diagnose_peers
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, PeerPreflight, PoolSurvey, VolumeConfig
from nasclustergui.subsystems.gluster.peers.plans import (
    detach_blocker,
    plan_detach,
    plan_probe,
    plan_repair_peer,
    plan_restart_glusterd,
)
from nasclustergui.subsystems.gluster.peers.preflight import HostObservations, evaluate_host
from tests.recorded import pools
from tests.recorded.fake_gluster import make_response as told
from tests.recorded.fake_gluster import ok, recorded

SURVEY_OUTPUT = """@hostname node1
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


def peer_list_of(number: int, **states: PeerState) -> tuple[Peer, ...]:
    """Return a node's own peer list, with the given states for the other two."""
    others = [
        replace(pools.peer(n), state=states.get(f"node{n}", PeerState.CONNECTED)) for n in (1, 2, 3) if n != number
    ]
    return (replace(pools.peer(number), hostnames=("localhost",)), *others)


def survey_with_node3_rejected() -> PoolSurvey:
    views = {
        "node1": peer_list_of(1, node3=PeerState.REJECTED),
        "node2": peer_list_of(2, node3=PeerState.REJECTED),
        "node3": peer_list_of(3, node1=PeerState.REJECTED, node2=PeerState.REJECTED),
    }
    return PoolSurvey({"node1": config(1), "node2": config(2), "node3": config(3, "48MB", checksum="b")}, views)


# ---- Parsing


def test_stored_configuration_is_parsed() -> None:
    found = commands.parse_node_config("node1", Result(0, SURVEY_OUTPUT))
    assert (found.uuid, found.op_version, found.version, found.peers) == ("uuid1", "100000", "10.3", ("node2", "node3"))
    assert found.volumes["data"].signature == ("data", "3", "info=334012546", "")  # zeros mean no quota limits
    assert found.volumes["data"].settings["performance.cache-size"] == "64MB"


@pytest.mark.parametrize("answer", [Result(0, SURVEY_OUTPUT[:120]), Result(1, "", "sh: not found"), Result(0, "")])
def test_truncated_configuration_raises(answer: Result) -> None:
    with pytest.raises(UnexpectedOutput):
        commands.parse_node_config("node1", answer)


def test_survey_script_filters_out_volume_password() -> None:
    assert "username|password" in commands.SURVEY_SCRIPT


def test_fresh_host_without_configuration_is_parsed() -> None:
    found = commands.parse_node_config(
        "node4", Result(0, "@hostname node4\n@version glusterfs 10.3\n@active active\n@end\n")
    )
    assert (found.uuid, found.volumes, found.version) == ("", {}, "10.3")


# ---- Preflight checks


def preflight_of(host: str = "node4", **more: object) -> PeerPreflight:
    values: dict[str, object] = {
        "node": "node4",
        "reachability": REACHED,
        "config": NodeConfig("node4", "uuid4", version="10.3"),
        "member_addresses": {"node1": "10.77.0.11"},
        "op_version": "100000",
    }
    return evaluate_host(HostObservations(host, **(values | more)), state())  # type: ignore[arg-type]


def test_clean_host_has_no_blockers() -> None:
    found = preflight_of()
    assert {finding.severity for finding in found.findings} == {Severity.OK}
    plan = plan_probe(found, state(), "lab")
    (step,) = plan.steps
    assert str(step.command).endswith("peer probe node4")
    assert str(step.undo_command).endswith("peer detach node4")
    assert step.background_task == "peer_joined"


@pytest.mark.parametrize(
    ("change", "why"),
    [
        ({"reachability": {"node1": ((), False)}}, "node4 cannot be resolved on node1"),
        ({"reachability": {"node1": (("127.0.1.1",), True)}}, "node4 resolves to a loopback address on node1"),
        ({"reachability": {"node1": (("10.0.0.4",), False)}}, "is unreachable from node1"),
        ({"config": NodeConfig("node4", "uuid2", version="10.3")}, "same GlusterFS UUID as node2: it was cloned"),
        ({"config": NodeConfig("node4", "u", version="10.3", peers=("x",))}, "belongs to another pool, with x"),
        (
            {"config": NodeConfig("node4", "u", version="10.3", peers=("x", "node1"))},
            "node4 was removed from this pool but still considers itself a member",
        ),
        ({"config": replace(config(4), uuid="u")}, "has its own volumes: data"),
        ({"config": NodeConfig("node4", "u")}, "GlusterFS is not installed"),
        ({"config": NodeConfig("node4", "u", version="9.6")}, "too old for this pool"),
        ({"member_addresses": {"node2": ""}}, "cannot resolve these members: node2"),
        ({"member_addresses": {"node2": "127.0.0.1"}}, "resolves these names to a loopback address: node2"),
    ],
)
def test_unsuitable_host_is_blocked(change: dict[str, object], why: str) -> None:
    found = preflight_of(**change)
    assert why in found.blockers[0].text
    with pytest.raises(InvalidInput):
        plan_probe(found, state(), "lab")


def test_warnings_are_reported_but_do_not_block() -> None:
    found = preflight_of("10.77.0.14", node="", config=None, member_addresses={})
    texts = [finding.text for finding in found.findings if finding.severity is Severity.WARN]
    assert len(texts) == 2
    plan = plan_probe(found, state(), "lab")
    assert [m.title for m in plan.consequences if m.severity is Severity.WARN] == texts
    mixed = preflight_of(config=NodeConfig("node4", "u", version="11.0"))
    assert not mixed.blockers
    unread = preflight_of(config="node4: unreachable")
    assert not unread.blockers


def test_host_name_is_added_to_member_from_another_node() -> None:
    peer = replace(pools.peer(3), hostnames=("10.77.0.13",))
    pool = state(peers=(pools.peer(1), pools.peer(2), peer))
    found = evaluate_host(HostObservations("node3", "node3", REACHED, config(3), {}), pool)
    assert found.existing_peer == peer
    plan = plan_probe(found, pool, "lab")
    assert (plan.steps[0].node, plan.steps[0].background_task) == ("node1", "peer_named")
    with pytest.raises(InvalidInput, match="already in the pool"):
        plan_probe(evaluate_host(HostObservations("node2", "node2", REACHED, config(2), {}), pool), pool, "lab")


def test_peers_are_not_changed_without_server_quorum() -> None:
    guarded = pools.volume(options={"cluster.server-quorum-type": "server"})
    away = (pools.peer(1), pools.peer(2, PeerState.DISCONNECTED), pools.peer(3, PeerState.DISCONNECTED))
    with pytest.raises(InvalidInput, match="Server quorum is lost: 1 of 3"):
        plan_probe(preflight_of(), state(guarded, peers=away), "lab")


# ---- Removing peers


def test_detach_runs_on_another_node_and_reports_quorum() -> None:
    guarded = pools.volume(nodes=(1, 2), options={"cluster.server-quorum-type": "server"})
    plan = plan_detach(pools.peer(4), pools.state(guarded), "lab")
    (step,) = plan.steps
    assert (step.node, step.risk, step.undo_command is not None) == ("node1", Risk.CAUTION, True)
    assert step.auto_confirmed_prompts
    assert "Server quorum will require 2 of 3 peers (currently 3 of 4)" in [m.title for m in plan.consequences]
    # the node that is normally queried
    plan = plan_detach(pools.peer(1), pools.state(pools.volume(nodes=(2, 3))), "lab")
    assert plan.steps[0].node == "node2"


def test_detach_that_glusterfs_would_refuse_is_refused_first() -> None:
    assert "still has 1 brick of data" in detach_blocker(pools.peer(2), pools.state(pools.volume()))[0]
    assert "still has 1 brick of data" in detach_blocker(pools.peer(2), pools.state(pools.volume()), force=True)[0]
    away = (pools.peer(1), pools.peer(2), pools.peer(3, PeerState.DISCONNECTED))
    assert "Disconnected: node3" in detach_blocker(pools.peer(2), state(peers=away))[0]
    assert "not connected" in detach_blocker(away[2], state(peers=away))[0]
    assert "only member" in detach_blocker(pools.peer(1), state(peers=(pools.peer(1),)))[0]
    with pytest.raises(InvalidInput, match="permanently lost"):
        plan_detach(pools.peer(2), state(), "lab", force=True)
    stranger = replace(pools.peer(2), node="")
    with pytest.raises(InvalidInput, match="only reachable member"):
        plan_detach(pools.peer(1), state(peers=(pools.peer(1), stranger)), "lab")


def test_forced_detach_is_destructive_and_needs_typed_name() -> None:
    away = (pools.peer(1), pools.peer(2), pools.peer(3, PeerState.DISCONNECTED))
    plan = plan_detach(away[2], state(peers=away), "lab", force=True)
    assert (plan.risk, plan.confirmation_name, plan.steps[0].undo_command) == (Risk.DESTRUCTIVE, "node3", None)
    assert plan.consequences[0].severity is Severity.CRITICAL


# ---- Diagnosis


def test_majority_identifies_rejected_peer_and_differences() -> None:
    found = diagnose_peers(survey_with_node3_rejected(), state())
    assert (found.agreeing_nodes, found.has_majority, found.rejected_nodes) == (("node1", "node2"), True, ("node3",))
    (volume,) = found.volume_differences
    (line,) = volume.settings
    assert (volume.volume, volume.differing_nodes, line.key) == ("data", ("node3",), "performance.cache-size")
    assert dict(line.nodes_by_value) == {"64MB": ("node1", "node2"), "48MB": ("node3",)}


def test_repair_is_refused_for_different_glusterfs_release() -> None:
    whole = survey_with_node3_rejected()
    configs = {**whole.configs, "node3": replace(whole.configs["node3"], version="9.4")}
    found = diagnose_peers(replace(whole, configs=configs), state())
    assert found.has_mixed_versions
    with pytest.raises(
        InvalidInput, match=r"versions of GlusterFS: 9\.4 \(node3\), .*would be rejected again"
    ) as refused:
        plan_repair_peer("node3", found, state(), "lab")
    assert "Upgrade the servers" in refused.value.hint


@pytest.mark.parametrize(
    ("number", "said", "expected"),
    [
        (3, "Peer in Cluster", PeerState.CONNECTED),
        (10, "Peer is connected and Accepted", PeerState.HALF_ACCEPTED),
        (5, "Sent and Received peer request", PeerState.HALF_ACCEPTED),
        (6, "Peer Rejected", PeerState.REJECTED),
        (1, "Probe Sent to peer", PeerState.JOINING),
    ],
)
def test_half_accepted_peer_is_not_joining(number: int, said: str, expected: PeerState) -> None:
    state = f"<connected>1</connected><state>{number}</state><stateStr>{said}</stateStr>"
    body = f"<uuid>u</uuid><hostname>node2</hostname>{state}"
    (peer,) = parse_peers(told("gluster pool list", ok(f"<peerStatus><peer>{body}</peer></peerStatus>").stdout))
    assert peer.state is expected


def test_unreachable_node_does_not_count_towards_majority() -> None:
    whole = survey_with_node3_rejected()
    half = PoolSurvey({n: whole.configs[n] for n in ("node1", "node3")}, whole.peer_lists, {"node2": "unreachable"})
    found = diagnose_peers(half, state())
    assert not found.has_majority
    with pytest.raises(InvalidInput, match="No majority"):
        plan_repair_peer("node3", found, state(), "lab")


def test_two_differing_nodes_have_no_majority() -> None:
    pair = PoolSurvey({"node1": config(1), "node2": config(2, checksum="b")}, {})
    assert not diagnose_peers(pair, state(peers=THREE[:2])).has_majority


def test_missing_volume_is_reported_and_non_members_are_ignored() -> None:
    outside = replace(config(4), uuid="somebody")
    empty = replace(config(3), volumes={})
    found = diagnose_peers(
        PoolSurvey({"node1": config(1), "node2": config(2), "node3": empty, "node4": outside}, {}), state()
    )
    assert (found.volume_differences[0].differing_nodes, found.volume_differences[0].missing_on_nodes) == (
        ("node3",),
        ("node3",),
    )
    assert found.agreeing_nodes == ("node1", "node2")


def test_member_not_connected_to_another_is_reported() -> None:
    views = {"node1": peer_list_of(1), "node2": peer_list_of(2, node3=PeerState.DISCONNECTED)}
    found = diagnose_peers(PoolSurvey({"node1": config(1), "node2": config(2)}, views), state())
    assert dict(found.unseen_peers) == {"node2": ("node3",)}


# ---- Repair


def test_repair_backs_up_before_clearing_and_rolls_back() -> None:
    found = diagnose_peers(survey_with_node3_rejected(), state())
    plan = plan_repair_peer("node3", found, state(pools.volume(nodes=(1, 2, 3))), "lab")
    lines = [str(step.command) for step in plan.steps]
    assert {step.node for step in plan.steps} == {"node3"}
    assert plan.rollback_on_failure
    assert lines[0] == "systemctl stop glusterd"
    assert "cp -a /var/lib/glusterd" in lines[1]
    assert "rm -rf" in lines[2]
    assert "glusterd.info" not in commands.POOL_STATE_ENTRIES
    assert {"hooks", "groups"}.isdisjoint(commands.POOL_STATE_ENTRIES.split())
    assert lines[4].startswith("env gluster")
    assert lines[4].endswith("peer probe node1")
    assert "cp -a" in str(plan.steps[2].undo_command)
    assert any("performance.cache-size" in meaning.text for meaning in plan.consequences)
    profile = Profile("lab", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3)))
    assert "systemctl stop glusterd" in to_script(plan, profile)


def test_repair_that_interrupts_volume_needs_typed_name() -> None:
    found = diagnose_peers(survey_with_node3_rejected(), state())
    alone = pools.volume(nodes=(1, 2, 3))
    hurt = pools.with_bricks(alone, {"online": False})
    plan = plan_repair_peer("node3", found, state(hurt), "lab")
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "node3")
    assert plan_repair_peer("node3", found, state(alone), "lab").risk is Risk.CAUTION


def test_rejected_peer_with_matching_configuration_is_only_restarted() -> None:
    whole = survey_with_node3_rejected()
    equal = PoolSurvey({n: config(int(n[-1])) for n in whole.configs}, whole.peer_lists)
    found = diagnose_peers(equal, state())
    assert (found.rejected_nodes, found.differing_nodes) == (("node3",), ())
    plan = plan_repair_peer("node3", found, state(), "lab")
    assert ["stop" in str(plan.steps[0].command), "start" in str(plan.steps[1].command)] == [True, True]
    assert (len(plan.steps), plan.steps[1].background_task) == (2, "peer_mended")


@pytest.mark.parametrize("node", ["node1", "node9", ""])
def test_only_rejected_member_can_be_repaired(node: str) -> None:
    with pytest.raises(InvalidInput):
        plan_repair_peer(node, diagnose_peers(survey_with_node3_rejected(), state()), state(), "lab")


def test_hung_glusterd_is_restarted() -> None:
    alone = pools.volume(VolumeType.DISTRIBUTE, (1, 2), "scratch")
    plan = plan_restart_glusterd("node2", state(pools.volume(), alone), "lab")
    assert [(step.node, step.command.argv) for step in plan.steps] == [
        ("node2", ("systemctl", "reset-failed", "glusterd")),  # otherwise the restart may only stop it
        ("node2", ("systemctl", "restart", "glusterd")),
    ]
    assert (plan.risk, plan.steps[0].precondition, plan.steps[1].background_task) == (
        Risk.CAUTION,
        "glusterd_hangs",
        "glusterd_answers",
    )
    assert [m.title for m in plan.consequences][:2] == [
        "Clients may lose access for a few seconds: scratch",
        "The bricks on node2 may stop for a few seconds",
    ]
    assert "node/node2/system" in plan.locked_resources
    with pytest.raises(InvalidInput):
        plan_restart_glusterd("node9", state(), "lab")


def test_glusterfs_refusals_have_readable_messages() -> None:
    from nasclustergui.subsystems.gluster.commands.changes import require_change_succeeded
    from nasclustergui.subsystems.gluster.commands.response import GlusterResponse

    for name, words in (
        ("peer-detach-with-bricks", "still hosts bricks"),
        ("peer-probe-unreachable-ip", "GlusterFS cannot reach the host"),
        ("quorum-lost-peer-probe", "server quorum is lost"),
    ):
        with pytest.raises(NasError, match=words):
            require_change_succeeded(
                GlusterResponse(Command(("gluster", "--xml", *gluster.pool_list().argv[-2:])), recorded(name))
            )


def test_empty_survey_gives_empty_diagnosis() -> None:
    assert diagnose_peers(PoolSurvey({}, {}), state()) == PeerDiagnosis()


def test_untested_port_is_not_reported_as_reachable() -> None:
    findings = preflight_of(reachability={"node1": (("10.0.0.4",), None)}).findings
    assert findings[0].severity is Severity.WARN
    assert "All pool members" not in str(findings)


def test_glusterd_restart_warns_if_the_node_has_the_only_current_copies() -> None:
    volume = pools.with_bricks(pools.volume(), {"heal_pending": 5}, {"heal_pending": 0}, {"heal_pending": 0})
    plan = plan_restart_glusterd("node1", state(volume), "lab")
    assert "Clients may lose access for a few seconds: data" in [consequence.title for consequence in plan.consequences]
