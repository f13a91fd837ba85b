"""Typed checks: their stored form, and how a driver tests them."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Annotated

import pytest

from nasclustergui.core.check import Check, with_preconditions
from nasclustergui.core.check_args import LINES, from_args, to_args
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.plan_json import from_json, plan_data
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.stored import stored_as
from nasclustergui.core.undo import undo_plan
from nasclustergui.execution.checks import BaseDriver, CheckTable

STEP = Step("Set", "node1", Command(("set", "2")), "limits", undo_command=Command(("set", "1")))


@dataclass
class Limits(BaseDriver):
    limit: int | None
    check_table = CheckTable(__name__)


@stored_as(limit="old")
@dataclass(frozen=True)
class LimitIs(Check[Limits], precondition="unchanged", postcondition="limit_is"):
    limit: int | None

    def find_difference(self, limits, step, job):
        return "" if limits.limit == self.limit else f"The limit is {limits.limit}."


@dataclass(frozen=True)
class Fields:
    risk: Risk
    ids: tuple[int, ...]
    paths: Annotated[tuple[str, ...], LINES]
    size: int | None
    options: Mapping[str, str]
    forced: bool = False


@pytest.mark.parametrize(
    ("value", "args"),
    [
        (Fields(Risk.SAFE, (), (), None, {}), {"risk": "safe", "ids": "", "paths": "", "size": ""}),
        (
            Fields(Risk.CAUTION, (0, 7), ("/a b", "/c"), 0, {"options": "x"}, forced=True),
            {"risk": "caution", "ids": "0 7", "paths": "/a b\n/c", "size": "0", "options": "x", "forced": "yes"},
        ),
    ],
)
def test_stored_form(value, args):
    assert to_args(value) == args
    assert from_args(Fields, args) == value


def test_one_check_serves_before_and_after_a_step():
    step = with_preconditions(STEP, LimitIs(1))
    condition = LimitIs(2).as_postcondition("The limit is 2")
    Limits(1).check_precondition(step, Job("test"))
    with pytest.raises(PlanOutdated, match="The limit is None"):
        Limits(None).check_precondition(step, Job("test"))
    assert [Limits(limit).verify(condition, step, Job("test")) for limit in (1, 2)] == ["The limit is 1.", ""]


def test_undo_of_a_stored_plan_requires_the_new_value():
    step = with_preconditions(replace(STEP, driver_args={"new": "2"}), LimitIs(1), before_undo=[LimitIs(1)])
    stored = from_json(json.dumps(plan_data(Plan(title="Set", cluster="lab", steps=(step,)))))
    (undo,) = undo_plan(stored).steps
    Limits(2).check_precondition(undo, Job("test"))
    with pytest.raises(PlanOutdated):
        Limits(1).check_precondition(undo, Job("test"))


@pytest.mark.parametrize(("name", "args"), [("unknown", {"old": "1"}), ("unchanged", {}), ("unchanged", {"old": "x"})])
def test_precondition_that_cannot_be_loaded_blocks(name, args):
    with pytest.raises(InvalidInput, match="not a valid"):
        Limits(1).check_precondition(replace(STEP, precondition=name, driver_args=args), Job("test"))


def test_unknown_postcondition_does_not_hold():
    with pytest.raises(InvalidInput, match="cannot be verified"):
        Limits(1).verify(Postcondition("Done", "unknown"), STEP, Job("test"))


def test_preconditions_cannot_disagree_on_an_argument():
    with pytest.raises(ValueError, match="another value for old"):
        with_preconditions(STEP, LimitIs(1), LimitIs(2))
