"""Files are migrated without cluster.lookup-optimize, with which GlusterFS can hide or lose them."""

from dataclasses import replace

import pytest

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.bricks.plans import plan_removal_start
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.volumes.plans import plan_add_brick, plan_rebalance
from tests.recorded.pools import spec_brick, state, volume

DATA = volume(nodes=(1, 2, 3, 1, 2, 3), size=3)


def turns_option_off(plan: Plan) -> bool:
    return any("cluster.lookup-optimize" in step.command.argv for step in plan.steps[:-1])


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        (DATA, True),
        (replace(DATA, options={"cluster.lookup-optimize": "off"}), False),
    ],
)
def test_option_is_turned_off_before_the_rebalance(found: Volume, expected: bool) -> None:
    new_bricks = [spec_brick(n) for n in (1, 2, 3)]
    assert turns_option_off(plan_rebalance(found, state(found), "lab")) == expected
    assert turns_option_off(plan_add_brick(found, new_bricks, state(found), "lab")) == expected


@pytest.mark.parametrize(("sets", "expected"), [(2, False), (3, True)])
def test_option_is_turned_off_before_a_removal_that_leaves_several_sets(sets: int, expected: bool) -> None:
    found = volume(nodes=(1, 2, 3) * sets, size=3)
    found = replace(found, bricks=tuple(replace(brick, free=brick.size) for brick in found.bricks))
    plan = plan_removal_start(found, [brick.name for brick in found.brick_sets[-1]], state(found), "lab")
    assert turns_option_off(plan) == expected
    assert any("lookup-optimize" in consequence.title for consequence in plan.consequences) == expected
    assert "start" in plan.steps[-1].command.argv


def test_fix_layout_does_not_mark_directories_as_balanced() -> None:
    assert not turns_option_off(plan_rebalance(DATA, state(DATA), "lab", fix_layout=True))


@pytest.mark.parametrize("value", ["on", "off"])
def test_rebalance_warns_of_parallel_readdir(value: str) -> None:
    found = replace(DATA, options={"performance.parallel-readdir": value})
    consequences = plan_rebalance(found, state(found), "lab").consequences
    assert any("as empty" in consequence.title for consequence in consequences) == (value == "on")
