"""Plans that shrink a volume or change its replica count: their commands, validation and consequences."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.internal_names import CLUSTER_LOCK
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.gluster.actions import removal_action_blockers, removal_blocker
from nasclustergui.subsystems.gluster.bricks.plans import (
    plan_finish_removal,
    plan_force_removal,
    plan_removal_commit,
    plan_removal_start,
    plan_remove_sets,
    plan_retry_removal,
    plan_stop_removal,
)
from nasclustergui.subsystems.gluster.bricks.removal import RemovalMeter, assess_space, estimate_files_on
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec, suggest_bricks_to_remove
from nasclustergui.subsystems.gluster.bricks.replica_plans import plan_increase_replicas, plan_reduce_replicas
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.share.volume_options import FAILOVER_OPTIONS
from tests.recorded.pools import GIB, peer, state, task, volume, with_bricks

DISTRIBUTED = volume(VolumeType.DISTRIBUTE, (1, 2, 3, 4))
REPLICA_2 = with_bricks(volume(VolumeType.REPLICATE, (1, 2, 3, 4), size=2), *({"free": 80 * GIB} for _n in range(4)))
REPLICA_3 = volume(VolumeType.REPLICATE, (1, 2, 3))
DISPERSED = volume(VolumeType.DISPERSE, (1, 2, 3, 1, 2, 4), size=3)
WITH_ARBITER = volume(VolumeType.ARBITER)

COPY_ATTRIBUTES = "Copy and verify the directory attributes of data"


def names(found: Volume, *numbers: int) -> list[str]:
    return [found.bricks[n - 1].name for n in numbers]


def healed(found: Volume) -> Volume:
    return replace(found, bricks=tuple(replace(b, heal_pending=0) for b in found.bricks))


def with_removal(found: Volume, status: TaskState = TaskState.RUNNING, moved: int = 0, failures: int = 0) -> Volume:
    """Return the volume with a removal of its last set in progress."""
    bricks = tuple(b.name for b in found.brick_sets[-1])
    done = task(TaskKind.REMOVE_BRICK, status, moved, moved)
    nodes = tuple(replace(n, failures=failures, state=status) for n in done.node_progress)
    return replace(found, tasks=(Task(TaskKind.REMOVE_BRICK, status, "t1", nodes, bricks),))


def command_lines(plan: Plan) -> list[str]:
    return [str(step.command).partition("--xml ")[2] or step.title for step in plan.steps]


def consequence_titles(plan: Plan) -> list[str]:
    return [meaning.title for meaning in plan.consequences]


def test_lock_of_clustered_smb_moves_before_each_migration() -> None:
    shared = replace(REPLICA_2, options=FAILOVER_OPTIONS)
    failed = with_removal(shared, TaskState.COMPLETED, failures=1)
    first_try = plan_remove_sets(shared, names(shared, 3, 4), state(shared), "lab")
    for plan in (first_try, plan_retry_removal(failed, state(failed), "lab")):
        *_earlier, move, migrate, _copy, _commit = plan.steps
        assert move.command.argv[-3:] == ("data", f"{CLUSTER_LOCK}/lock", "1")
        assert migrate.title == "Migrate the files"
        assert "Shares may pause for some seconds" in consequence_titles(plan)


def test_set_is_drained_before_it_is_removed() -> None:
    plan = plan_remove_sets(REPLICA_2, names(REPLICA_2, 4, 3), state(REPLICA_2), "lab")
    bricks = " ".join(names(REPLICA_2, 3, 4))
    assert command_lines(plan) == [
        f"volume remove-brick data {bricks} start",
        COPY_ATTRIBUTES,
        f"volume remove-brick data {bricks} commit",
    ]
    start, _copy, commit = plan.steps
    assert (start.background_task, str(start.undo_command).rsplit(" ", 1)[1]) == ("removal", "stop")
    assert commit.precondition == "same_removal bricks_emptied"
    assert plan.risk is Risk.CAUTION
    assert "force-migration" in plan.auto_confirmed_prompts[0]
    assert "Usable capacity afterwards: 100.0\u00a0GiB" in consequence_titles(plan)
    assert plan_removal_start(REPLICA_2, names(REPLICA_2, 3, 4), state(REPLICA_2), "lab").steps == (start,)


@pytest.mark.parametrize(
    ("found", "bricks", "said"),
    [
        (DISTRIBUTED, [], "Specify each brick"),
        (DISTRIBUTED, [1, 1], "Specify each brick"),
        (DISTRIBUTED, [1, 2, 3, 4], "The last set of data cannot be removed"),
        (REPLICA_2, [3], "Set 2 can only be removed as a whole"),
        (REPLICA_2, [2, 3], "Set 1 can only be removed as a whole"),
        (REPLICA_3, [1, 2, 3], "The last set"),
        (DISPERSED, [4, 5], "Set 2 can only be removed as a whole"),
        (replace(DISTRIBUTED, status=VolumeStatus.STOPPED), [1], "not started"),
        (replace(DISTRIBUTED, tasks=(task(),)), [1], "A rebalance of data is running"),
        (with_removal(DISTRIBUTED), [1], "are being removed"),
        (with_removal(DISTRIBUTED, TaskState.NOT_STARTED), [1], "are being removed"),
        (with_bricks(DISTRIBUTED, {"online": False}), [1], "Files cannot be migrated from that set now"),
        (with_bricks(DISTRIBUTED, {"online": False}), [2], "Files cannot be migrated to that set now"),
        (with_bricks(REPLICA_2, None, None, {"online": False}), [3, 4], "cannot be migrated from that set now"),
        (with_bricks(DISTRIBUTED, {"free": 10 * GIB}, {"free": 11 * GIB}), [3, 4], "do not have enough free space"),
    ],
)
def test_invalid_removal_is_refused_with_hint(found: Volume, bricks: list[int], said: str) -> None:
    with pytest.raises(InvalidInput, match=said) as error:
        plan_remove_sets(found, names(found, *bricks), state(found), "lab")
    assert error.value.hint or bricks in ([], [1, 1])


def test_brick_of_another_volume_is_refused() -> None:
    with pytest.raises(InvalidInput, match="is not a brick of volume data"):
        plan_remove_sets(DISTRIBUTED, ["node1:/elsewhere"], state(DISTRIBUTED), "lab")


def test_offline_replica_in_remaining_set_is_allowed() -> None:
    found = with_bricks(REPLICA_2, {"online": False})
    assert plan_remove_sets(found, names(found, 3, 4), state(found), "lab").steps


def test_brick_on_offline_node_suggests_bringing_node_back() -> None:
    found = with_bricks(DISTRIBUTED, {"online": False})
    pool = state(found, peers=[peer(1, PeerState.DISCONNECTED), *(peer(n) for n in (2, 3, 4))])
    with pytest.raises(InvalidInput) as error:
        plan_remove_sets(found, names(found, 1), pool, "lab")
    assert "Bring the node back" in error.value.hint


def test_space_check_respects_min_free_disk() -> None:
    room = assess_space(DISTRIBUTED, [3])
    assert (room.needed_bytes, room.free_bytes, room.fits) == (50 * GIB, 3 * 40 * GIB, True)  # 10 % must remain free
    percent = replace(DISTRIBUTED, options={"cluster.min-free-disk": "40%"})
    assert assess_space(percent, [3]).free_bytes == 3 * 10 * GIB
    bytes_ = replace(DISTRIBUTED, options={"cluster.min-free-disk": "20GB"})
    assert assess_space(bytes_, [3]).free_bytes == 3 * 30 * GIB
    assert assess_space(replace(DISTRIBUTED, options={"cluster.min-free-disk": "some"}), [3]).free_bytes == 3 * 40 * GIB
    assert assess_space(with_bricks(DISTRIBUTED, {"free": None}), [3]).fits is None
    parity = assess_space(DISPERSED, [1])
    assert (parity.needed_bytes, parity.free_bytes) == (2 * 50 * GIB, 2 * 40 * GIB)


def test_shared_disks_turn_space_refusal_into_warning() -> None:
    found = with_bricks(DISTRIBUTED, *({"free": 11 * GIB, "device": f"/dev/sd{n}"} for n in range(4)))
    other = replace(found, name="other", bricks=found.bricks[3:])
    with pytest.raises(InvalidInput, match="do not have enough free space"):
        plan_remove_sets(found, names(found, 4), state(found), "lab")
    plan = plan_remove_sets(found, names(found, 4), state(found, other), "lab")
    assert plan.consequences[0].severity is Severity.WARN
    assert "may not fit" in plan.consequences[0].title


def test_unknown_sizes_and_pending_heals_are_reported() -> None:
    found = with_bricks(REPLICA_2, {"size": None, "free": None}, {"size": None}, {"heal_pending": 7})
    plan = plan_remove_sets(found, names(found, 3, 4), state(found), "lab")
    assert "It is unknown whether the files fit on the other sets" in consequence_titles(plan)
    assert "7 entries are pending heal on these bricks" in consequence_titles(plan)


def test_removal_in_progress_is_followed_and_committed() -> None:
    found = with_removal(REPLICA_2, moved=40)
    plan = plan_finish_removal(found, state(found), "lab")
    bricks = " ".join(names(REPLICA_2, 3, 4))
    assert command_lines(plan) == [
        f"volume remove-brick data {bricks} status",
        COPY_ATTRIBUTES,
        f"volume remove-brick data {bricks} commit",
    ]
    assert plan.steps[0].background_task == "removal"
    assert "40 files migrated" in consequence_titles(plan)[0]
    commit = plan_removal_commit(with_removal(REPLICA_2, TaskState.COMPLETED), state(found), "lab")
    assert command_lines(commit) == [COPY_ATTRIBUTES, f"volume remove-brick data {bricks} commit"]


@pytest.mark.parametrize(
    ("found", "finish", "retry"),
    [
        (with_removal(REPLICA_2), True, False),
        (with_removal(REPLICA_2, TaskState.NOT_STARTED), True, False),
        (with_removal(REPLICA_2, TaskState.COMPLETED), True, True),
        (with_removal(REPLICA_2, TaskState.COMPLETED, failures=3), False, True),
        (with_removal(REPLICA_2, TaskState.FAILED), False, True),
    ],
)
def test_offered_removal_actions_can_be_planned(found: Volume, finish: bool, retry: bool) -> None:
    assert removal_blocker(found, "") == "Bricks are being removed from the volume."
    assert [why == "" for why in removal_action_blockers(found)] == [finish, retry, True]
    plans: list[tuple[Callable[[Volume, GlusterState, str], Plan], bool]] = [
        (plan_finish_removal, finish),
        (plan_retry_removal, retry),
        (plan_stop_removal, True),
    ]
    for plan, possible in plans:
        if possible:
            assert plan(found, state(found), "lab").steps
    if not finish:
        with pytest.raises(InvalidInput, match="files remaining"):
            plan_finish_removal(found, state(found), "lab")


def test_retry_stops_starts_and_commits() -> None:
    found = with_removal(DISTRIBUTED, TaskState.FAILED)
    assert [line.rsplit(" ", 1)[1] for line in command_lines(plan_retry_removal(found, state(found), "lab"))] == [
        *("stop", "off", "start", "data", "commit")
    ]


def test_no_action_is_offered_without_removal() -> None:
    assert set(removal_action_blockers(REPLICA_2)) == {"No bricks are being removed from the volume."}
    for plan in (plan_finish_removal, plan_retry_removal, plan_stop_removal):
        with pytest.raises(InvalidInput, match="No bricks are being removed"):
            plan(REPLICA_2, state(REPLICA_2), "lab")


def test_forced_removal_is_destructive_and_warns_of_loss() -> None:
    plan = plan_force_removal(DISTRIBUTED, names(DISTRIBUTED, 4), state(DISTRIBUTED), "lab")
    assert command_lines(plan) == ["volume remove-brick data node4:/bricks/d1/data3 force"]
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert "will not migrate files" in plan.auto_confirmed_prompts[0]
    found = with_removal(DISTRIBUTED, TaskState.FAILED)
    assert plan_force_removal(found, names(DISTRIBUTED, 4), state(found), "lab").steps
    with pytest.raises(InvalidInput, match="being removed"):
        plan_force_removal(found, names(DISTRIBUTED, 1), state(found), "lab")


def test_progress_counts_migrated_files() -> None:
    meter = RemovalMeter(1000)
    for second in range(6):
        estimate = meter.add(second, task(TaskKind.REMOVE_BRICK, TaskState.RUNNING, 300, 100 * second))
    assert estimate.progress == pytest.approx(0.5)
    assert estimate.seconds_left_range is not None
    assert estimate.seconds_left_range[0] < 5 < estimate.seconds_left_range[2]
    assert meter.add(7, task(TaskKind.REMOVE_BRICK, TaskState.RUNNING, 300, 2000)).progress == 0.99
    assert meter.add(8, task(TaskKind.REMOVE_BRICK, TaskState.COMPLETED, 300, 2000)).progress == 1.0
    assert RemovalMeter(None).add(1, task(TaskKind.REMOVE_BRICK)).progress is None
    assert estimate_files_on(DISTRIBUTED, names(DISTRIBUTED, 4)) is None  # the inode counts are unknown
    counted = with_bricks(DISTRIBUTED, {"inodes": 100_000, "inodes_free": 98_000})
    assert estimate_files_on(counted, names(DISTRIBUTED, 1)) == pytest.approx(870, rel=0.1)


# ---- Replica count


def test_reducing_replicas_needs_force_and_typed_name() -> None:
    found = healed(REPLICA_3)
    plan = plan_reduce_replicas(found, names(REPLICA_3, 3), state(found), "lab")
    assert command_lines(plan) == ["volume remove-brick data replica 2 node3:/bricks/d1/data0 force"]
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    assert "not_only_copy" in plan.steps[0].precondition
    assert "Every file will have 2 replicas instead of 3 replicas" in consequence_titles(plan)
    assert "Two replicas without an arbiter are prone to split-brain" in consequence_titles(plan)


@pytest.mark.parametrize(
    ("found", "bricks", "said"),
    [
        (DISTRIBUTED, [1], "is not replicated"),
        (DISPERSED, [1], "number of fragments of a dispersed volume cannot be changed"),
        (REPLICA_2, [1], "same number of bricks"),
        (REPLICA_2, [1, 2], "same number of bricks"),
        (REPLICA_2, [1, 1], "same number of bricks"),
        (REPLICA_3, [1, 2, 3], "At least one replica must remain"),
        (WITH_ARBITER, [1], "only the arbiters can be removed"),
        (healed(replace(REPLICA_3, tasks=(task(),))), [1], "rebalance of data is running"),
        (with_bricks(healed(REPLICA_3), {"heal_pending": 4}, {"heal_pending": 2}), [1], "4 entries are pending heal"),
        (with_bricks(healed(REPLICA_3), {"heal_pending": None}, {"online": False}), [1], "may hold the only good copy"),
    ],
)
def test_invalid_replica_reduction_is_refused(found: Volume, bricks: list[int], said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        plan_reduce_replicas(found, names(found, *bricks), state(found), "lab")


def test_insisting_reports_what_is_lost() -> None:
    found = with_bricks(healed(REPLICA_2), {"heal_pending": 4})
    plan = plan_reduce_replicas(found, names(found, 1, 3), state(found), "lab", allow_data_loss=True)
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert "4 entries are pending heal" in plan.consequences[0].title
    assert "not_only_copy" not in plan.steps[0].precondition


def test_arbiter_can_be_removed_and_one_replica_may_remain() -> None:
    found = healed(WITH_ARBITER)
    (line,) = command_lines(plan_reduce_replicas(found, names(found, 3), state(found), "lab"))
    assert line == "volume remove-brick data replica 2 node3:/bricks/d1/data0 force"
    (line,) = command_lines(plan_reduce_replicas(healed(REPLICA_2), names(REPLICA_2, 2, 3), state(REPLICA_2), "lab"))
    assert "replica 1 " in line


def test_best_brick_to_remove_is_suggested() -> None:
    assert suggest_bricks_to_remove(REPLICA_3) == tuple(names(REPLICA_3, 3))
    assert suggest_bricks_to_remove(WITH_ARBITER) == tuple(names(WITH_ARBITER, 3))
    assert suggest_bricks_to_remove(with_bricks(REPLICA_3, {"online": False})) == tuple(names(REPLICA_3, 1))
    behind = with_bricks(REPLICA_3, {"heal_pending": 3}, {"heal_pending": 0}, {"heal_pending": 3})
    assert suggest_bricks_to_remove(behind) == tuple(names(REPLICA_3, 2))
    assert suggest_bricks_to_remove(DISTRIBUTED) == ()


def spec(node: int, free: int = 90 * GIB, mount: str = "/bricks/d2") -> BrickSpec:
    return BrickSpec(
        host=f"node{node}",
        path=f"{mount.rstrip('/')}/data",
        node=f"node{node}",
        rack="",
        mount_point=mount,
        size=100 * GIB,
        free=free,
    )


def test_new_replicas_are_added_and_healed() -> None:
    found = volume(VolumeType.REPLICATE, (1, 2))
    plan = plan_increase_replicas(found, ReplicaSpec(3), [spec(3)], state(found), "lab")
    assert command_lines(plan) == [
        "volume add-brick data replica 3 node3:/bricks/d2/data",
        "volume heal data full",
        "volume heal data info summary",
    ]
    assert plan.steps[1].background_task == "heal"
    assert plan.steps[0].driver_args["sites"] == "node3:/bricks/d2/data"
    assert "dirs_empty" in plan.steps[0].precondition
    assert plan.auto_confirmed_prompts == ()
    stopped = replace(found, status=VolumeStatus.STOPPED)
    assert len(plan_increase_replicas(stopped, ReplicaSpec(3), [spec(3)], state(stopped), "lab").steps) == 1


def test_force_is_used_for_node_with_brick_in_another_set() -> None:
    plan = plan_increase_replicas(REPLICA_2, ReplicaSpec(3), [spec(3), spec(1)], state(REPLICA_2), "lab")
    assert command_lines(plan)[0].endswith("replica 3 node3:/bricks/d2/data node1:/bricks/d2/data force")
    assert "“force” is used" in consequence_titles(plan)
    assert plan.risk is Risk.CAUTION


def test_adding_arbiter_and_second_replica() -> None:
    found = volume(VolumeType.REPLICATE, (1, 2))
    plan = plan_increase_replicas(found, ReplicaSpec(3, 1), [spec(3, free=GIB)], state(found), "lab")
    assert command_lines(plan)[0] == "volume add-brick data replica 3 arbiter 1 node3:/bricks/d2/data"
    one = volume(VolumeType.DISTRIBUTE, (1,))
    plan = plan_increase_replicas(one, ReplicaSpec(2), [spec(2)], state(one), "lab")
    assert "split-brain" in plan.auto_confirmed_prompts[0]


@pytest.mark.parametrize(
    ("found", "wanted", "bricks", "said"),
    [
        (DISPERSED, ReplicaSpec(4), [spec(4)], "number of fragments of a dispersed volume cannot be changed"),
        (WITH_ARBITER, ReplicaSpec(4), [spec(4)], "a volume with an arbiter"),
        (REPLICA_3, ReplicaSpec(4, 1), [spec(4)], "only be added to a volume with 2 replicas"),
        (REPLICA_3, ReplicaSpec(3), [spec(4)], "already has 3 replicas"),
        (REPLICA_3, ReplicaSpec(2), [spec(4)], "already has 3 replicas"),
        (REPLICA_2, ReplicaSpec(3), [spec(3)], r"2 bricks are required \(1 per set\); specified: 1"),
        (REPLICA_2, ReplicaSpec(3), [spec(1), spec(2)], "Set 1 would have two bricks on node1"),
        (REPLICA_2, ReplicaSpec(3), [spec(3, free=GIB), spec(1)], "1.0.GiB free, but the files of set 1 need 20.0.GiB"),
        (REPLICA_2, ReplicaSpec(3), [spec(3, mount="/"), spec(1)], "is on the system disk"),
        (replace(REPLICA_3, tasks=(task(),)), ReplicaSpec(4), [spec(4)], "rebalance of data is running"),
    ],
)
def test_invalid_replica_increase_is_refused(
    found: Volume, wanted: ReplicaSpec, bricks: list[BrickSpec], said: str
) -> None:
    with pytest.raises(InvalidInput, match=said):
        plan_increase_replicas(found, wanted, bricks, state(found), "lab")


@pytest.mark.parametrize(
    ("setting", "free_gib"), [("20", 30), ("0", 50), ("25.0", 25), (str(20 * GIB), 30), ("1PB", 0)]
)
def test_min_free_disk_is_a_percentage_below_100_and_otherwise_a_size(setting: str, free_gib: int) -> None:
    configured = replace(DISTRIBUTED, options={"cluster.min-free-disk": setting})
    assert assess_space(configured, [3]).free_bytes == 3 * free_gib * GIB
