"""Draining and removing nodes: the drain record in etcd, brick destinations, the order of steps, and refusals."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.membership.leave.bricks import assign_destinations, suggest_destinations
from nasclustergui.cluster.membership.leave.model import DrainFacts, NodeRemovalFacts
from nasclustergui.cluster.membership.leave.plans import (
    draft_removal,
    plan_drain,
    plan_remove_node,
    plan_undrain,
    removal_phases,
)
from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.keyvalue.nodes.drain import DrainKeyState, parse_drain, parse_drains, serialize_drain
from nasclustergui.keyvalue.nodes.model import DrainMarker
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.etcd.events import events_between
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState, TaskKind, TaskState, VolumeType
from nasclustergui.subsystems.gluster.node_components import describe_file_impact
from nasclustergui.subsystems.gluster.peers.plans import plan_detach
from nasclustergui.subsystems.gluster.volumes import plans
from nasclustergui.subsystems.monitoring.plans import lifecycle_steps as monitoring_steps
from tests.recorded.pools import GIB, peer, state, task, volume, with_bricks
from tests.support.monitoring_states import with_standby
from tests.support.node_removal_states import DATA, ETCD, MEMBERS, PEERS, PROFILE, disk, drained, leaving

BRICK = "node3:/bricks/d1/data0"
SINGLE_BRICK = volume(VolumeType.DISTRIBUTE, (3,), "lone")
DISTRIBUTED = with_bricks(volume(VolumeType.DISTRIBUTE, (1, 3), "spread"), {"free": 95 * GIB}, {"free": 80 * GIB})


def removal(facts: NodeRemovalFacts) -> Plan:
    return plan_remove_node(facts, suggest_destinations(facts), PROFILE)


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]


def refusal(facts: NodeRemovalFacts) -> InvalidInput:
    with pytest.raises(InvalidInput) as caught:
        removal(facts)
    return caught.value


def test_running_node_stays_while_its_monitoring_cannot_be_read() -> None:
    monitoring = with_standby()
    unread = replace(monitoring.nodes[2], unreachable=True, error="No response within 13 s")
    steps = monitoring_steps(replace(monitoring, nodes=(*monitoring.nodes[:2], unread)), "node3", LifecycleEvent.LEAVE)
    assert "No response within 13 s" in refusal(replace(leaving(), lifecycle_steps=steps)).hint


# ---- Drain record


def test_drain_record_has_user_time_and_reason_and_any_value_counts() -> None:
    drain = DrainMarker("node3", "anna@desk", 1_700_000_000.0, "neue Lüfter")
    text = serialize_drain(drain)
    assert text == '{"who": "anna@desk", "when": "2023-11-14T22:13:20Z", "why": "neue Lüfter"}'
    assert parse_drain("node3", text) == drain
    assert parse_drain("node3", "by hand") == DrainMarker("node3", reason="by hand")
    assert parse_drain("node3", '{"when": "soon", "who": null}') == DrainMarker("node3")
    assert parse_drain("node3", "[1]").reason == "[1]"


@pytest.mark.parametrize("text", ["\x1b[2J\nboo", '{"why": "\\u001b[2J\\n boo", "who": "a\\nb\\u202e"}'])
def test_drain_record_is_sanitized_to_one_printable_line(text: str) -> None:
    drain = parse_drain("node3", text)
    assert drain.reason == "\\x1b[2J boo"
    assert drain.created_by in ("", "a b\\u202e")
    assert plan_drain(drain_facts(), "one\ntwo", "", "lab").steps[0].command.stdin.count(b"one two") == 1


def test_malformed_drain_record_is_truncated() -> None:
    assert len(parse_drain("node3", "[" * 200_000).reason) == 500


def test_only_keys_named_drain_drain_a_node() -> None:
    items = [
        KeyValue(
            key=f"/cluster/nodes/{name}".encode(),
            value=value.encode(),
            create_revision=1,
            mod_revision=1,
            version=1,
            lease=0,
        )
        for name, value in (("node1/status", "draining"), ("node2/drain", ""), ("node2/drain/x", ""))
    ]
    assert list(parse_drains(items)) == ["node2"]


def test_draining_node_is_reported_and_its_disks_are_unavailable() -> None:
    etcd = drained("node3")
    before = ClusterState(
        PROFILE, NodesState((NodeState("node3", "10.0.0.3", connection_state=LinkState.ONLINE),)), {"etcd": ETCD}
    )
    after = replace(before, states_by_subsystem={"etcd": etcd})
    node = after.nodes.nodes[0]
    assert node_status_label(before, node).label == "Online"
    word = node_status_label(after, node)
    assert (word.display_state, word.label) == ("drain", "Draining")
    assert word.detail.endswith(", anna@desk")
    facts = next(p for p in find_problems(after) if p.key == "etcd/drain/node3")
    assert (facts.severity, facts.since) == (Severity.INFO, 1000.0)
    assert "By anna@desk since" in facts.text
    maintained = replace(after, states_by_subsystem={"etcd": replace(etcd, pending_maintenance=etcd.drains)})
    # not reported twice
    assert [p.key for p in find_problems(maintained) if "node3" in p.title] == ["etcd/maintenance"]
    assert not any(p.subject for p in find_problems(maintained) if p.key == "etcd/maintenance"), "node3 may be silenced"
    assert [e.title for e in events_between(ETCD, etcd)] == ["Node node3 is being drained"]
    assert [e.title for e in events_between(etcd, ETCD)] == ["Node node3 was undrained"]
    disks = after.annotate_disks_with_volumes((disk("node3"), disk("node4")))
    assert [each.usable for each in disks] == [False, True]


# ---- Drain


def drain_facts(node: str = "node3", etcd: EtcdState = ETCD, gluster: GlusterState | None = None) -> DrainFacts:
    drain = etcd.drains.get(node)
    key = DrainKeyState(drain, 7, serialize_drain(drain)) if drain is not None else DrainKeyState()
    return DrainFacts(node, etcd, key, gluster or state(DATA), ("node5",))


def test_drain_is_recorded_and_leadership_transferred() -> None:
    plan = plan_drain(drain_facts(), " fan ", "anna@desk", "lab")
    assert titles(plan) == ["Mark node3 as drained in etcd"]
    assert b'mod("/cluster/nodes/node3/drain") = "0"' in plan.steps[0].command.stdin
    assert plan.risk is Risk.SAFE
    consequences = [line.title for line in plan.consequences]
    assert consequences[0] == "node5 has mounted volumes through node3"
    assert "Its bricks stay online and keep serving files: data" in consequences
    assert "While the node is down, clients can access all files through the other nodes" in consequences
    leader = replace(ETCD, drains={"node2": DrainMarker("node2")})
    plan = plan_drain(drain_facts("node1", leader), "", "", "lab")
    assert titles(plan)[1] == "Transfer leadership from node1 to node4"  # node2 is draining too


def test_drain_reports_volumes_that_would_be_inaccessible() -> None:
    plan = plan_drain(drain_facts(gluster=state(DATA, SINGLE_BRICK)), "", "", "lab")
    assert "While node3 is down: lone is inaccessible" in [line.title for line in plan.consequences]


def test_undrain_only_deletes_the_record_that_was_read() -> None:
    plan = plan_undrain(drain_facts(etcd=drained("node3")), "lab")
    assert b'mod("/cluster/nodes/node3/drain") = "7"' in plan.steps[0].command.stdin
    part = LifecycleSteps(
        (Step("Serve again", "node1", Command(("x",)), "toy"),), (Consequence(Severity.OK, "It serves again"),)
    )
    back = plan_undrain(replace(drain_facts(etcd=drained("node3")), lifecycle_steps=part), "lab")
    assert (titles(back)[1:], back.consequences[1].title) == (["Serve again"], "It serves again")
    with pytest.raises(InvalidInput, match="not being drained"):
        plan_undrain(drain_facts(), "lab")
    with pytest.raises(InvalidInput, match="already being drained") as caught:
        plan_drain(drain_facts(etcd=drained("node3")), "", "", "lab")
    assert "anna@desk" in caught.value.hint
    assert "new disks" in caught.value.hint


# ---- Brick destinations


def test_destination_is_outside_the_set_has_space_and_is_not_draining() -> None:
    facts = leaving(disks=(disk("node1"), disk("node3"), disk("node4", free=10), disk("node5", used_by_volumes=("x",))))
    assert [place.key for place in facts.bricks[0].destinations] == ["node5:/bricks/d1/data"]
    facts = leaving(etcd=drained("node4"))
    assert [place.spec.node for place in facts.bricks[0].destinations] == ["node5"]
    facts = leaving(
        disks=(disk("node4", rack="a", used_by_volumes=("x",)), disk("node5", "d2", 60), disk("node5", "d3", 90))
    )
    assert [place.spec.mount_point for place in facts.bricks[0].destinations] == [
        "/bricks/d3",
        "/bricks/d2",
        "/bricks/d1",
    ]


def test_prepared_disk_is_preferred_to_a_larger_file_system() -> None:
    facts = leaving(disks=(replace(disk("node4", free=95), mount="/srv/other"), disk("node4")))
    assert [place.spec.path for place in suggest_destinations(facts).values() if place] == ["/bricks/d1/data"]


def test_two_bricks_go_to_two_disks() -> None:
    facts = leaving(DATA, volume(name="more"), disks=(disk("node4"), disk("node5")))
    chosen = suggest_destinations(facts)
    assert len({place.spec.node for place in chosen.values() if place is not None}) == 2


def test_disk_that_receives_several_bricks_gives_a_warning() -> None:
    plan = removal(leaving(DATA, volume(name="more"), disks=(disk("node4"),)))
    assert "node4:/bricks/d1 receives 2 bricks: data, more" in [line.title for line in plan.consequences]


def test_given_destinations_are_aslogged_in_brick_order() -> None:
    facts = leaving(DATA, volume(name="more"))
    wanted = facts.bricks[0].destinations[1]
    assert assign_destinations(facts, [wanted])[BRICK] == wanted
    with pytest.raises(InvalidInput, match="node3 has 2 bricks"):
        assign_destinations(facts, [wanted] * 3)


# ---- Removal


def test_bricks_go_first_and_the_profile_last() -> None:
    etcd = replace(
        ETCD,
        members=(
            *MEMBERS,
            replace(MEMBERS[1], id=3, name="node3", node="node3", client_urls=("https://10.0.0.3:2379",)),
        ),
    )
    facts = leaving(etcd=etcd)
    plan = removal(facts)
    assert titles(plan) == [
        "Mark node3 as drained in etcd",
        "Prepare /bricks/d1/data on node4",
        f"Replace {BRICK} with node4:/bricks/d1/data",
        "Start the offline bricks and daemons of data",
        "Run a full heal of data",
        "Verify node4:/bricks/d1/data",
        "Remove node3 from etcd",
        "Remove the etcd endpoint https://10.0.0.3:2379 from the profile",
        "Remove node3 from the pool",
        "Delete the keys of node3 from etcd",
        "Remove node3 from the profile",
    ]
    assert tuple(removal_phases(facts, suggest_destinations(facts)))[:3] == (
        "Drain node3, so that nothing new is placed on it",
        "Replace 1 brick and heal the new one",
        "Remove the etcd member node3",
    )
    assert {step.node for step in plan.steps if step.driver == "gluster"} == {"node4", "node1"}


def test_only_the_remaining_steps_are_planned() -> None:
    facts = leaving(volume(nodes=(1, 2, 4)), etcd=drained("node3"))
    facts = replace(facts, drain_record=DrainKeyState(DrainMarker("node3"), 7, ""))
    assert titles(removal(facts)) == [
        "Remove the etcd endpoint https://10.0.0.3:2379 from the profile",  # left by an interrupted demotion
        "Remove node3 from the pool",
        "Delete the keys of node3 from etcd",
        "Remove node3 from the profile",
    ]
    waits = with_bricks(volume(nodes=(1, 2, 4)), {"heal_pending": 5}, {"heal_pending": 5}, {"heal_pending": 0})
    plan = removal(replace(leaving(waits), drain_record=facts.drain_record))
    assert titles(plan)[0] == "Heal data"
    assert "5 entries are pending heal." in [line.text for line in plan.consequences]


def test_commands_run_on_a_node_that_stays() -> None:
    facts = leaving(node="node3", pool=state(DATA, peers=PEERS, queried_node="node2"))
    assert {s.node for s in removal(facts).steps if s.driver == "gluster" and "Prepare" not in s.title} == {"node2"}


def test_files_without_replicas_are_migrated_first() -> None:
    plan = removal(leaving(DISTRIBUTED))
    assert titles(plan)[1:4] == [
        "spread: Migrate the files",
        "spread: Copy and verify the directory attributes of spread",
        "spread: Remove the bricks",
    ]
    full = with_bricks(DISTRIBUTED, {"free": 20 * GIB})
    assert "Add 1 brick to spread" in titles(removal(leaving(full)))
    plan = removal(leaving(SINGLE_BRICK))
    assert titles(plan)[1:8] == [
        "Prepare /bricks/d1/lone on node4",
        "Protect the permissions of the directories in lone",
        "Add 1 brick to lone",
        "Copy and verify the directory attributes of lone",
        "lone: Migrate the files",
        "lone: Copy and verify the directory attributes of lone",
        "lone: Remove the bricks",
    ]
    assert "node4:/bricks/d1/lone" in plan.steps[5].driver_args["shape"]
    busy = replace(DISTRIBUTED, tasks=(replace(task(TaskKind.REMOVE_BRICK), bricks=("node3:/bricks/d1/spread1",)),))
    assert titles(removal(leaving(busy)))[1:4] == [
        "spread: Wait until all files are migrated",
        "spread: Copy and verify the directory attributes of spread",
        "spread: Remove the bricks",
    ]
    failed = replace(busy, tasks=(replace(busy.tasks[0], state=TaskState.FAILED),))
    assert titles(removal(leaving(failed)))[1:3] == ["spread: Stop the removal", "spread: Migrate the files"]
    other = replace(busy, tasks=(replace(busy.tasks[0], bricks=("node1:/bricks/d1/spread0",)),))
    assert "Other bricks of spread are being removed" in str(refusal(leaving(other)))


@pytest.mark.parametrize(
    ("found", "reason"),
    [
        (leaving(only={BRICK: "1 entry has no good copy but this."}), "1 entry has no good copy but this."),
        (leaving(with_bricks(DATA, {"split_brain_count": 1})), "1 file of data is in split-brain."),
        (leaving(with_bricks(DATA, {"online": False})), "Without node3:/bricks/d1/data0, clients could not use data"),
        (leaving(replace(DATA, snapshot_count=2)), "Volume data has snapshots"),
        (leaving(disks=(disk("node1"), disk("node4", free=3))), "No disk on another node is suitable for node3:"),
        (leaving(SINGLE_BRICK, disks=()), "No disk on another node is suitable for node3:"),
        (leaving(peers=(*PEERS[:4], peer(5, PeerState.DISCONNECTED))), "Disconnected: node5"),
        (leaving(alive=False), "node3 is running, but login failed"),
        (
            leaving(etcd=replace(ETCD, members=tuple(replace(m, is_leader=False) for m in MEMBERS))),
            "etcd has no leader",
        ),
        (leaving(replace(DATA, tasks=(task(),))), "A rebalance of data is running"),
    ],
)
def test_removal_is_refused_with_reason_and_hint(found: NodeRemovalFacts, reason: str) -> None:
    error = refusal(found)
    assert reason in str(error)
    assert error.hint


def test_all_blocking_problems_are_reported_at_once() -> None:
    facts = leaving(DATA, replace(SINGLE_BRICK, snapshot_count=1), only={BRICK: "Only here."})
    assert len(draft_removal(facts, suggest_destinations(facts), PROFILE).findings) == 2


def test_removing_the_last_healthy_voter_is_refused() -> None:
    two = replace(
        ETCD, members=tuple(replace(m, healthy=m.node == "node4", is_leader=m.node == "node4") for m in MEMBERS)
    )
    assert "node4 must remain a manager" in str(refusal(leaving(node="node4", etcd=two)))


def test_dead_node_is_force_removed_after_typed_confirmation() -> None:
    away = (*PEERS[:2], peer(3, PeerState.DISCONNECTED), *PEERS[3:])
    down = with_bricks(DATA, None, None, {"online": False})
    plan = removal(leaving(down, alive=False, peers=away))
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan.title == "Remove the failed node node3"
    assert "Force-remove node3 from the pool" in titles(plan)
    assert not any(step.node == "node3" for step in plan.steps)
    assert "node3 must not be reconnected in its current state" in [line.title for line in plan.consequences]
    own = removal(replace(leaving(down, alive=False, peers=away), has_dedicated_etcd_user=True))
    # the dead node still knows its password
    assert "user delete heartbeat-node3" in " | ".join(str(step.command) for step in own.steps)
    gone = with_bricks(DISTRIBUTED, None, {"online": False})
    error = refusal(leaving(gone, alive=False, peers=away))
    assert "spread has no replica" in str(error)
    assert "without migrating its data" in error.hint


def test_dead_node_that_may_have_bricks_under_another_name_is_kept() -> None:
    stranger = replace(peer(3, PeerState.DISCONNECTED), node="", hostnames=("store3",))
    theirs = with_bricks(SINGLE_BRICK, {"host": "store3", "node": "", "online": False})
    facts = leaving(alive=False, peers=(*PEERS[:2], stranger, *PEERS[3:]))
    facts = replace(facts, gluster=replace(facts.gluster, volumes=(theirs,)), bricks=())
    doubt = "It is unknown whether node3 hosts bricks. GlusterFS may know it as store3."
    assert str(refusal(facts)) == describe_file_impact(facts.gluster, NodeState("node3", ""), {"node3"}) == doubt
    assert not facts.gluster.candidate_brick_hosts("node1")
    assert not replace(facts.gluster, volumes=()).candidate_brick_hosts("node3")


@pytest.mark.parametrize("alive", [True, False])
def test_removed_node_may_no_longer_mount_restricted_volumes(alive: bool) -> None:
    restricted = replace(DATA, options={"auth.allow": "10.0.0.2,10.0.0.3,10.0.4.*", "user.nascluster-access": "on"})
    peers = PEERS if alive else (*PEERS[:2], peer(3, PeerState.DISCONNECTED), *PEERS[3:])
    plan = removal(leaving(restricted, alive=alive, peers=peers))
    for_replace_brick, final = (step for step in plan.steps if "auth.allow" in step.command.argv)
    assert ",node1,node2,node3," in str(for_replace_brick.command)
    assert "10.0.0.2,10.0.4.*" in final.command.argv


def test_no_etcd_steps_without_etcd() -> None:
    assert not any(step.driver == "etcd" for step in removal(leaving(etcd=None)).steps)


def test_removal_is_serialized_with_changes_to_affected_volumes() -> None:
    plan = removal(leaving())
    other = volume(name="other")
    for change in (plans.plan_stop, plans.plan_heal):
        assert resources_overlap(plan.locked_resources, change(DATA, state(DATA), "lab").locked_resources)
        assert not resources_overlap(plan.locked_resources, change(other, state(other), "lab").locked_resources)
    for node, waits in (("node3", True), ("node1", False)):
        spec = VolumeSpec("new", VolumeType.DISTRIBUTE, (BrickSpec(node, "/bricks/new"),))
        assert (
            resources_overlap(
                plan.locked_resources, plans.plan_create_volume(spec, state(DATA), "lab").locked_resources
            )
            is waits
        )
    assert resources_overlap(plan.locked_resources, plan_detach(peer(4), state(), "lab").locked_resources)
    assert resources_overlap(
        plan.locked_resources,
        plan_drain(DrainFacts("node3", ETCD, DrainKeyState(), state()), "", "", "lab").locked_resources,
    )
