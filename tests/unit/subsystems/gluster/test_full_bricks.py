"""A full brick does not count towards the quorum of a write."""

from dataclasses import replace

import pytest

from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystems.gluster.impact import failure_effects
from tests.recorded.pools import state, volume
from tests.support.impact_states import with_backlogs

GIB = 1 << 30


def objections(leaving: int, reserve: str = "", **third_brick) -> list[str]:
    data = with_backlogs(volume())
    bricks = [replace(brick, size=100 * GIB, free=50 * GIB, inodes=9, inodes_free=5) for brick in data.bricks]
    bricks[2] = replace(bricks[2], **third_brick)
    data = replace(data, bricks=tuple(bricks), options={"storage.reserve": reserve} if reserve else {})
    effects = failure_effects(state(data), FailureScenario(frozenset({bricks[leaving].node})))
    return [effect.title for effect in effects if effect.harm >= Harm.UNKNOWN]


@pytest.mark.parametrize(
    "full",
    [{"free": GIB // 2}, {"inodes_free": 0}, {"free": 4 * GIB, "reserve": "5"}, {"free": 4 * GIB, "reserve": "10GB"}],
)
def test_only_node_of_full_brick_may_be_rebooted(full):
    assert objections(0, **full) == ["Writes to data would fail"]
    assert objections(2, **full) == []


def test_brick_above_reserve_counts_for_quorum():
    assert objections(0, free=2 * GIB) == []


def test_reboot_has_no_effect_if_writes_already_fail():
    assert objections(0, reserve="60") == []
