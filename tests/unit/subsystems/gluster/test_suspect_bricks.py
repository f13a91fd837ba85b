"""How suspect bricks and the brick guard affect the status, the impact model and plans."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies
from nasclustergui.subsystems.gluster.bricks.plans import plan_remove_sets
from nasclustergui.subsystems.gluster.guard.model import GUARD_VERSION, NodeGuard, SuspicionReason
from nasclustergui.subsystems.gluster.guard.plans import plan_dismiss_suspicion, plan_install_guard
from nasclustergui.subsystems.gluster.guard.read import parse_guard
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.replicas.model import ReplicaVerification, SetReport
from nasclustergui.subsystems.gluster.safety import tolerated_failures
from nasclustergui.subsystems.gluster.volumes.plans import plan_heal, plan_rebalance
from tests.recorded.pools import peer, state, with_bricks
from tests.support.thin_pools import PLAIN, suspect_volume, thin_volume

HEALED = with_bricks(PLAIN, *[{"heal_pending": 0}] * 3)
EMPTY_SET = tuple(replace(brick, path="/bricks/d2/data", free=brick.size) for brick in PLAIN.bricks)
TWO_SETS = replace(PLAIN, bricks=(*PLAIN.bricks, *EMPTY_SET))
RUNNING = NodeGuard(GUARD_VERSION, is_active=True)


def harm_without(node: str, pool: GlusterState) -> Harm:
    pool = replace(pool, status_read_at=1.0)
    return max(effect.harm for effect in failure_effects(pool, FailureScenario(frozenset({node}))))


def test_suspect_brick_counts_as_missing() -> None:
    pool = state(suspect_volume(0, of=HEALED))
    assert harm_without("node1", pool) is Harm.REDUCED_REDUNDANCY
    assert harm_without("node2", pool) is Harm.OUTAGE
    assert tolerated_failures(pool.volumes[0], set_index=0) == 0


def test_unread_marks_make_the_impact_unknown() -> None:
    assert harm_without("node2", state(HEALED, guards={"node1": NodeGuard(read_error="Timed out.")})) is Harm.UNKNOWN


@pytest.mark.parametrize(("suspects", "is_needed"), [((0,), False), ((1,), False), ((1, 2), True), ((0, 1, 2), True)])
def test_brick_is_kept_unless_a_trusted_copy_remains(suspects: tuple[int, ...], is_needed: bool) -> None:
    pending = {brick.name: 0 for brick in PLAIN.bricks}
    assert bool(only_good_copies(suspect_volume(*suspects), [PLAIN.bricks[0].name], pending)) == is_needed


@pytest.mark.parametrize("reason", SuspicionReason)
def test_only_an_unclean_boot_is_not_critical(reason: SuspicionReason) -> None:
    (problem,) = find_problems(state(suspect_volume(0, reason=reason)))
    assert problem.severity is (Severity.WARN if reason is SuspicionReason.UNCLEAN_BOOT else Severity.CRITICAL)


@pytest.mark.parametrize(("index", "is_directed"), [("1", True), ("0", False), ("-1", False)])
def test_problem_says_whether_reads_avoid_the_brick(index: str, is_directed: bool) -> None:
    options = {"cluster.choose-local": "off", "cluster.read-subvolume-index": index}
    (problem,) = find_problems(state(replace(suspect_volume(0), options=options)))
    assert ("directed to a trusted replica" in problem.text) == is_directed


@pytest.mark.parametrize("text", ["", "[]", '{"reason": "new"}', '{"reason": "pool-full", "since": Infinity}'])
def test_damaged_mark_still_counts(text: str) -> None:
    guard = parse_guard({"mark": [f"%2Fbricks%2Fa%20b.json {text}"]})
    assert guard.suspicions["/bricks/a b"].reason is SuspicionReason.UNKNOWN


def test_guard_is_expected_except_on_plain_disks_that_were_set_up_by_hand() -> None:
    assert not find_problems(state(PLAIN, guards={"node1": NodeGuard()}))
    assert not find_problems(state(thin_volume(), guards={"node1": RUNNING}))
    assert find_problems(state(thin_volume(), guards={"node1": NodeGuard()}))
    assert find_problems(state(PLAIN, guards={"node1": NodeGuard(is_expected=True)}))
    assert find_problems(state(PLAIN, guards={"node1": NodeGuard(), "node2": RUNNING}))


def test_running_guard_of_an_earlier_release_is_only_outdated() -> None:
    (problem,) = find_problems(state(thin_volume(), guards={"node1": replace(RUNNING, version=GUARD_VERSION - 1)}))
    assert (problem.title, problem.action.label) == ("The brick guard on node1 is outdated", "Update cluster…")


def test_installation_warns_of_brick_multiplexing() -> None:
    volume = replace(thin_volume(), options={"cluster.brick-multiplex": "on"})
    plan = plan_install_guard(state(volume, guards={"node1": NodeGuard()}), "lab")
    assert any("multiplexing" in consequence.title for consequence in plan.consequences)


def test_installation_covers_only_the_nodes_that_lack_it() -> None:
    pool = state(PLAIN, peers=[peer(1), peer(2)], guards={"node1": RUNNING, "node2": NodeGuard()})
    assert {step.node for step in plan_install_guard(pool, "lab").steps} == {"node2"}
    with pytest.raises(AlreadyInEffect):
        plan_install_guard(replace(pool, guards={"node1": RUNNING, "node2": RUNNING}), "lab")
    with pytest.raises(InvalidInput, match="cannot be checked on node2"):
        plan_install_guard(replace(pool, guards={"node1": RUNNING}), "lab")


def test_mark_of_a_replica_cannot_be_dismissed() -> None:
    with pytest.raises(InvalidInput, match="can be compared"):
        plan_dismiss_suspicion(suspect_volume(0), "lab")


def test_marks_of_the_survivors_can_be_dismissed_while_a_replica_is_lost() -> None:
    volume = with_bricks(suspect_volume(0, 1, 2), {"online": True}, {"online": True}, {"online": False})
    assert [step.node for step in plan_dismiss_suspicion(volume, "lab").steps] == ["node1", "node2"]


COPYING_PLANS: dict[str, Callable[[Volume], Plan]] = {
    "full heal": lambda it: plan_heal(it, state(it), "lab", full=True),
    "rebalance": lambda it: plan_rebalance(it, state(it), "lab"),
    "removal": lambda it: plan_remove_sets(it, [brick.name for brick in it.brick_sets[0]], state(it), "lab"),
}


@pytest.mark.parametrize("name", COPYING_PLANS)
def test_files_are_not_copied_from_bricks_that_are_suspect_or_differ(name: str) -> None:
    assert COPYING_PLANS[name](TWO_SETS).steps
    with pytest.raises(InvalidInput, match="are suspect: node1:"):
        COPYING_PLANS[name](suspect_volume(0, of=TWO_SETS))
    differing = replace(TWO_SETS, verification=ReplicaVerification((SetReport(difference_count=1), SetReport())))
    with pytest.raises(InvalidInput, match="differ"):
        COPYING_PLANS[name](differing)


def test_suspect_brick_blocks_neither_an_index_heal_nor_a_new_layout() -> None:
    suspect = suspect_volume(0, of=TWO_SETS)
    assert plan_heal(suspect, state(suspect), "lab").steps
    assert plan_rebalance(suspect, state(suspect), "lab", fix_layout=True).steps
