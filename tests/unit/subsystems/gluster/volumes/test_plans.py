"""Volume plans: exact commands, risk levels, skipped prompts, undo commands and validation."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.subsystems.gluster.attributes.plans import copy_attributes_step
from nasclustergui.subsystems.gluster.client_access import MANAGED_OPTION, admit_node_steps
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE
from nasclustergui.subsystems.gluster.layout import BrickSpec, VolumeSpec
from nasclustergui.subsystems.gluster.model import PeerState, TaskKind, TaskState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.plans.steps import DELETE_PROMPT, REPLICA_2_PROMPT, STOP_PROMPT
from nasclustergui.subsystems.gluster.volumes import plans
from tests.recorded.plan_text import to_json
from tests.recorded.pools import peer, spec_brick, state, task, volume, with_bricks

OPTIONS = "gluster --mode=script --timeout=60 --xml "
STOPPED = replace(volume(), status=VolumeStatus.STOPPED)
REBALANCING = replace(volume(VolumeType.DISTRIBUTE), tasks=(task(),))
REMOVING = replace(volume(VolumeType.DISTRIBUTE), tasks=(task(TaskKind.REMOVE_BRICK, TaskState.COMPLETED),))


def checked_commands(plan: Plan) -> list[str]:
    """Check the invariants of every plan, and return its commands without the common options."""
    assert from_json(to_json(plan)) == plan
    assert all(thing.startswith(("gluster/", "node/")) for thing in plan.locked_resources)
    for step in plan.steps:
        assert set(step.precondition.split()) <= CHECK_TABLE.preconditions.keys()
        assert step.background_task in ("", "rebalance", "heal", "bricks_up")
        assert step.driver_args["volume"]
        assert bool(step.export_success_marker) == (step.command.argv[0] == "gluster")
        assert step.node == "node1"
    return [str(step.command).removeprefix(OPTIONS) for step in plan.steps]


def spec(kind: VolumeType, nodes: tuple[int, ...], set_size: int = 1, **more: object) -> VolumeSpec:
    bricks = tuple(spec_brick(n, f"/bricks/d1/new{i}") for i, n in enumerate(nodes))
    return VolumeSpec("new", kind, bricks, set_size, **more)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("wanted", "words"),
    [
        (spec(VolumeType.DISTRIBUTE, (1, 2)), ""),
        (spec(VolumeType.REPLICATE, (1, 2, 3), 3), "replica 3 "),
        (spec(VolumeType.REPLICATE, (1, 2, 3, 4), 2), "replica 2 "),
        (spec(VolumeType.ARBITER, (1, 2, 3), 3), "replica 3 arbiter 1 "),
        (spec(VolumeType.DISPERSE, (1, 2, 3, 4), 4, redundancy=1), "disperse 4 redundancy 1 "),
    ],
)
def test_create_passes_layout_arguments(wanted: VolumeSpec, words: str) -> None:
    plan = plans.plan_create_volume(wanted, state(), "lab")
    bricks = " ".join(brick.name for brick in wanted.bricks)
    assert checked_commands(plan) == [f"volume create new {words}{bricks}", "volume start new"]
    assert plan.risk is Risk.SAFE
    assert plan.rollback_on_failure
    assert str(plan.steps[0].undo_command) == OPTIONS + "volume delete new"
    assert str(plan.steps[1].undo_command) == OPTIONS + "volume stop new"
    assert plan.steps[0].precondition == "volume_absent bricks_unused"
    assert plan.steps[0].driver_args["bricks"].splitlines() == [brick.name for brick in wanted.bricks]


def test_create_lists_skipped_prompts_and_consequences() -> None:
    two = plans.plan_create_volume(spec(VolumeType.REPLICATE, (1, 2, 3, 4), 2), state(), "lab")
    three = plans.plan_create_volume(spec(VolumeType.REPLICATE, (1, 2, 3), 3), state(), "lab")
    assert two.auto_confirmed_prompts == (REPLICA_2_PROMPT,)
    assert three.auto_confirmed_prompts == ()
    assert any("split-brain" in m.title and m.severity is Severity.WARN for m in two.consequences)
    assert any(m.title == "Tolerates 1 node failure" for m in three.consequences)
    assert any(
        m.title == "Tolerates 1 node failure, and 2 except node1 + node2, node3 + node4" for m in two.consequences
    )
    assert any("100.0" in m.title for m in three.consequences)


def test_create_with_force_and_without_start() -> None:
    forced = replace(spec(VolumeType.REPLICATE, (1, 1, 2), 3), force=True, start=False)
    plan = plans.plan_create_volume(forced, state(), "lab")
    assert [line.endswith(" force") for line in checked_commands(plan)] == [True]
    assert plan.risk is Risk.CAUTION
    assert any("force" in m.title for m in plan.consequences)


def test_create_strips_trailing_slashes() -> None:
    wanted = VolumeSpec("new", VolumeType.DISTRIBUTE, (spec_brick(1, "/bricks/d1/new/"),))
    assert checked_commands(plans.plan_create_volume(wanted, state(), "lab"))[0].endswith("node1:/bricks/d1/new")


@pytest.mark.parametrize("path", ["/b/sp ace", "/b/a;reboot", "/b/lat\udce9n", "b", "/b/a:b", '/b/"', "/b/x\ny"])
def test_invalid_paths_are_rejected_when_planning(path: str) -> None:
    wanted = VolumeSpec("new", VolumeType.DISTRIBUTE, (BrickSpec("node1", path),))
    with pytest.raises(InvalidInput):
        plans.plan_create_volume(wanted, state(), "lab")
    with pytest.raises(InvalidInput):
        plans.plan_add_brick(volume(VolumeType.DISTRIBUTE), [BrickSpec("node1", path)], state(), "lab")


def test_start() -> None:
    plan = plans.plan_start(STOPPED, state(STOPPED), "lab")
    assert checked_commands(plan) == ["volume start data"]
    assert plan.steps[0].background_task == "bricks_up"
    assert str(plan.steps[0].undo_command) == OPTIONS + "volume stop data"
    with pytest.raises(InvalidInput, match="already started"):
        plans.plan_start(volume(), state(), "lab")


def test_forced_start_has_no_undo() -> None:
    plan = plans.plan_start(volume(), state(), "lab", force=True)
    assert checked_commands(plan) == ["volume start data force"]
    assert plan.steps[0].undo_command is None
    assert plan.steps[0].precondition == "volume_exists"


def test_stop() -> None:
    plan = plans.plan_stop(volume(), state(), "lab")
    assert checked_commands(plan) == ["volume stop data"]
    assert (plan.risk, plan.auto_confirmed_prompts, plan.confirmation_name) == (Risk.CAUTION, (STOP_PROMPT,), "data")
    assert plan.consequences[0].severity is Severity.CRITICAL
    with pytest.raises(InvalidInput, match="not started"):
        plans.plan_stop(STOPPED, state(), "lab")


def test_stop_stops_rebalance_first() -> None:
    assert checked_commands(plans.plan_stop(REBALANCING, state(), "lab")) == [
        "volume rebalance data stop",
        "volume stop data",
    ]
    with pytest.raises(InvalidInput, match="being removed"):
        plans.plan_stop(REMOVING, state(), "lab")


def test_delete_checks_peers_and_stops_volume_first() -> None:
    plan = plans.plan_delete(volume(), state(), "lab")
    assert checked_commands(plan) == ["volume stop data", "volume delete data"]
    assert (plan.risk, plan.confirmation_name, plan.rollback_on_failure) == (Risk.DESTRUCTIVE, "data", True)
    assert plan.auto_confirmed_prompts == (STOP_PROMPT, DELETE_PROMPT)
    assert "peers_connected" in plan.steps[0].precondition
    assert str(plan.steps[0].undo_command) == OPTIONS + "volume start data"
    assert plan.steps[1].undo_command is None
    assert plan.steps[1].driver_args["id"] == "id-data"
    assert any("50.0" in m.text for m in plan.consequences)
    assert any("node1:/bricks/d1/data0" in m.text for m in plan.consequences)


def test_delete_stopped_volume() -> None:
    assert checked_commands(plans.plan_delete(STOPPED, state(), "lab")) == ["volume delete data"]


def test_delete_is_rejected_with_offline_peer_or_snapshots() -> None:
    away = state(peers=[peer(1), peer(2, PeerState.DISCONNECTED)])
    with pytest.raises(InvalidInput, match="node2"):
        plans.plan_delete(volume(), away, "lab")
    with pytest.raises(InvalidInput, match="2 snapshots"):
        plans.plan_delete(replace(volume(), snapshot_count=2), state(), "lab")


def test_add_brick_requires_complete_sets_and_rebalances() -> None:
    two = volume(VolumeType.REPLICATE, (1, 2, 3, 4), size=2)
    bricks = [spec_brick(1, "/bricks/d9/x"), spec_brick(2, "/bricks/d9/x")]
    plan = plans.plan_add_brick(two, bricks, state(two), "lab")
    assert checked_commands(plan) == [
        str(copy_attributes_step(two, "node1").command),
        "volume add-brick data node1:/bricks/d9/x node2:/bricks/d9/x",
        str(copy_attributes_step(two, "node1").command),
        "volume set data cluster.lookup-optimize off",
        "volume rebalance data start",
    ]
    assert plan.steps[-1].background_task == "rebalance"
    assert str(plan.steps[-1].undo_command) == OPTIONS + "volume rebalance data stop"
    assert any("100.0" in m.title for m in plan.consequences)
    alone = plans.plan_add_brick(two, bricks, state(two), "lab", rebalance=False)
    assert len(alone.steps) == 3
    with pytest.raises(InvalidInput, match="cannot be divided into sets of 2"):
        plans.plan_add_brick(two, bricks[:1], state(two), "lab")
    with pytest.raises(InvalidInput, match="rebalance"):
        plans.plan_add_brick(REBALANCING, bricks, state(), "lab")


def test_add_brick_to_stopped_volume_skips_rebalance() -> None:
    stopped = replace(volume(VolumeType.DISTRIBUTE), status=VolumeStatus.STOPPED)
    plan = plans.plan_add_brick(stopped, [spec_brick(4)], state(stopped), "lab")
    assert len(plan.steps) == 1


def test_rebalance() -> None:
    spread = volume(VolumeType.DISTRIBUTE)
    plan = plans.plan_rebalance(spread, state(), "lab")
    assert checked_commands(plan) == ["volume set data cluster.lookup-optimize off", "volume rebalance data start"]
    assert plan.steps[-1].precondition == "volume_started no_task no_rebalance_left_over copies_compared"
    assert plan.risk is Risk.SAFE
    assert checked_commands(plans.plan_rebalance(spread, state(), "lab", fix_layout=True)) == [
        "volume rebalance data fix-layout start"
    ]
    down = plans.plan_rebalance(with_bricks(spread, {"online": False}), state(), "lab")
    assert any(m.severity is Severity.WARN for m in down.consequences)


@pytest.mark.parametrize(
    ("found", "word"),
    [
        (volume(), "only one set"),
        (replace(volume(VolumeType.DISTRIBUTE), status=VolumeStatus.STOPPED), "not started"),
        (REBALANCING, "is running"),
        (REMOVING, "being removed"),
    ],
)
def test_rebalance_is_rejected(found: object, word: str) -> None:
    with pytest.raises(InvalidInput, match=word):
        plans.plan_rebalance(found, state(), "lab")  # type: ignore[arg-type]


def test_stopping_rebalance_does_not_wait_for_its_job() -> None:
    stop = plans.plan_rebalance_stop(REBALANCING, state(), "lab")
    assert checked_commands(stop) == ["volume rebalance data stop"]
    rebalance = plans.plan_rebalance(volume(VolumeType.DISTRIBUTE), state(), "lab")
    for plan in (stop, plans.plan_stop(REBALANCING, state(), "lab")):
        assert not resources_overlap(plan.locked_resources, rebalance.locked_resources)
    with pytest.raises(InvalidInput, match="No rebalance is running"):
        plans.plan_rebalance_stop(volume(), state(), "lab")


def test_heal() -> None:
    waiting = with_bricks(volume(), {"heal_pending": 15})
    plan = plans.plan_heal(waiting, state(), "lab")
    assert checked_commands(plan) == ["volume heal data"]
    assert (plan.steps[0].background_task, plan.steps[0].export_success_marker) == ("heal", "successful")
    assert any("15 entries" in m.title for m in plan.consequences)
    full = plans.plan_heal(volume(), state(), "lab", full=True)
    assert checked_commands(full) == ["volume heal data full"]
    assert full.steps[0].driver_args["full"]


def test_heal_first_starts_offline_bricks_of_connected_peers() -> None:
    down = with_bricks(volume(), None, {"online": False})
    assert checked_commands(plans.plan_heal(down, state(), "lab")) == ["volume start data force", "volume heal data"]
    away = state(peers=[peer(1), peer(2, PeerState.DISCONNECTED), peer(3)])
    plan = plans.plan_heal(down, away, "lab")
    assert checked_commands(plan) == ["volume heal data"]
    assert any("node2" in m.text for m in plan.consequences)


def test_heal_is_rejected_for_distributed_or_stopped_volume() -> None:
    with pytest.raises(InvalidInput, match="has no redundancy"):
        plans.plan_heal(volume(VolumeType.DISTRIBUTE), state(), "lab")
    with pytest.raises(InvalidInput, match="not started"):
        plans.plan_heal(STOPPED, state(), "lab")


def test_plan_requires_connected_node() -> None:
    other = state(queried_node="")
    assert plans.plan_stop(volume(), other, "lab").steps[0].node == "node1"
    nobody = state(queried_node="", peers=[peer(1, PeerState.DISCONNECTED)])
    with pytest.raises(InvalidInput, match="None of the profile's nodes"):
        plans.plan_stop(volume(), nobody, "lab")


@pytest.mark.parametrize(
    ("allowed", "marker", "is_managed"), [("10.0.4.*", "on", True), ("10.0.4.*", "off", False), ("*", "on", False)]
)
def test_only_a_managed_allow_list_is_inherited_and_extended(allowed: str, marker: str, is_managed: bool) -> None:
    pool = state(replace(volume(), name="old", bricks=(), options={"auth.allow": allowed, MANAGED_OPTION: marker}))
    plan = plans.plan_create_volume(spec(VolumeType.REPLICATE, (1, 2, 3), 3), pool, "lab")
    assert (allowed in plan.steps[1].command.argv) is is_managed
    admitted = [f"{allowed},10.0.0.9" in step.command.argv for step in admit_node_steps(pool, ["10.0.0.9"])]
    assert admitted == ([True] if is_managed else [])


def test_peers_are_allowed_and_directories_marked_before_a_second_set_is_added() -> None:
    restricted = replace(volume(), options={"auth.allow": "10.0.0.1,node2", MANAGED_OPTION: "on"})
    pool = state(restricted, peers=[peer(n) for n in (1, 2, 3)])
    bricks = [BrickSpec(f"node{n}", "/bricks/new/data") for n in (1, 2, 3)]
    allow, mark, add, _copy = plans.plan_add_brick(restricted, bricks, pool, "lab", rebalance=False).steps
    assert "10.0.0.1,node2,node1,node3" in allow.command.argv
    assert mark.title == "Protect the permissions of the directories in data"
    assert "add-brick" in add.command.argv
