"""Building an undo plan from the undo commands of a finished plan's steps."""

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.plan_json import from_json, undo_plan_json
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.gluster.volumes.plans import plan_rebalance, plan_stop
from tests.support import storage_scenes


def step(title: str, command: str, undo: str = "", **more: object) -> Step:
    reverse = Command(tuple(undo.split())) if undo else None
    return replace(Step(title, "node1", Command(tuple(command.split())), "gluster", undo_command=reverse), **more)


def plan(*steps: Step) -> Plan:
    return Plan("Change things", "lab", steps, locked_resources=("gluster/data/settings",), confirmation_name="data")


CREATE = step("Create volume x", "gluster volume create x", "gluster volume delete x")
START = step(
    "Start volume x", "gluster volume start x", "gluster volume stop x", background_task="bricks_up", precondition="a b"
)
SET = step(
    "cache: 1 → 2",
    "gluster volume set x cache off",
    "gluster volume reset x cache",
    driver_args={"old": "", "was_set": "", "new": "off", "undo_check": "option_unchanged"},
)


def test_undo_title_survives_the_audit_log_in_both_directions() -> None:
    undo = from_json(undo_plan_json(plan(SET.with_undo_title("cache: 2 → 1"))))
    redo = from_json(undo_plan_json(undo))
    assert (undo.steps[0].title, redo.steps[0].title) == ("cache: 2 → 1", "cache: 1 → 2")


def test_undo_reverses_steps_and_rates_deletion_as_destructive() -> None:
    reverse = undo_plan(plan(CREATE, START))
    assert reverse is not None
    assert [str(undo_step.command) for undo_step in reverse.steps] == [
        "gluster volume stop x",
        "gluster volume delete x",
    ]
    assert [undo_step.risk for undo_step in reverse.steps] == [Risk.CAUTION, Risk.DESTRUCTIVE]
    assert (reverse.title, reverse.confirmation_name, reverse.locked_resources) == (
        "Undo: Change things",
        "data",
        ("gluster/data/settings",),
    )
    assert [(undo_step.precondition, undo_step.background_task) for undo_step in reverse.steps] == [("", ""), ("", "")]
    assert undo_plan(reverse) is None  # a deletion cannot be undone


def test_undo_of_option_swaps_values_and_can_be_redone() -> None:
    reverse = undo_plan(plan(SET))
    assert reverse is not None
    assert (reverse.risk, reverse.steps[0].precondition) == (Risk.SAFE, "option_unchanged")
    assert dict(reverse.steps[0].driver_args) | {"old": "off", "was_set": "yes", "new": ""} == dict(
        reverse.steps[0].driver_args
    )
    again = undo_plan(reverse)
    assert again is not None
    assert (again.title, again.steps[0].command) == ("Change things", SET.command)


def test_no_undo_if_a_step_has_none_or_only_a_cleanup_script() -> None:
    assert undo_plan(plan()) is None
    assert undo_plan(plan(SET, step("Heal", "gluster volume heal x"))) is None
    assert undo_plan(plan(replace(SET, undo_command=Command(("sh", "-c", "mv old new"))))) is None


def test_volume_stop_can_be_undone_but_rebalance_cannot() -> None:
    volume = storage_scenes.healthy()
    state = storage_scenes.pool(volume)
    assert undo_plan(plan_rebalance(volume, state, "lab")) is None
    stop = undo_plan(plan_stop(volume, state, "lab"))
    assert stop is not None
    assert stop.steps[0].precondition == "same_volume"


def test_undo_is_stored_completely_or_not_at_all() -> None:
    assert from_json(undo_plan_json(plan(SET))).steps[0].command == SET.undo_command
    assert undo_plan_json(plan(step("Heal", "gluster volume heal x"))) == ""
    asks = replace(SET, undo_command=Command(("etcdctl", "txn"), stdin=b"put a b"))
    assert undo_plan(plan(asks)) is not None
    assert undo_plan_json(plan(asks)) == ""
