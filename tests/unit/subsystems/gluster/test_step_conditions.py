"""The constants that plans use match the registered preconditions and task waiters."""

from __future__ import annotations

from nasclustergui.subsystems.gluster.drivers import preconditions_by_name, task_waiters_by_name
from nasclustergui.subsystems.gluster.preconditions import PRECONDITIONS
from nasclustergui.subsystems.gluster.step_conditions import Require, WaitFor, all_of


def values_of(constants: type) -> set[str]:
    return {value for name, value in vars(constants).items() if name.isupper()}


def test_constants_match_the_registered_functions() -> None:
    assert values_of(Require) == {*PRECONDITIONS, *preconditions_by_name()}
    assert values_of(WaitFor) == {"rebalance", "heal", "bricks_up", *task_waiters_by_name()}


def test_combined_preconditions_have_the_stored_format() -> None:
    assert all_of(Require.VOLUME_STARTED, "", Require.BRICK_LIST_UNCHANGED) == "volume_started same_shape"
