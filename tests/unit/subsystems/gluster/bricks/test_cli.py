"""`gluster volume remove-brick` accepts GlusterFS's own syntax and builds the matching plans."""

from argparse import Namespace
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.bricks.cli import parse_arguments, plan_from_arguments
from nasclustergui.subsystems.gluster.model import Task, TaskKind, TaskState, Volume, VolumeType
from tests.recorded.pools import state, volume
from tests.support.parsers import application_parser

DISTRIBUTED = volume(VolumeType.DISTRIBUTE, (1, 2, 3, 4))
REPLICA_3 = volume(VolumeType.REPLICATE, (1, 2, 3))
REPLICA_3 = replace(REPLICA_3, bricks=tuple(replace(b, heal_pending=0) for b in REPLICA_3.bricks))
LAST = DISTRIBUTED.bricks[3].name
WITH_REMOVAL = replace(DISTRIBUTED, tasks=(Task(TaskKind.REMOVE_BRICK, TaskState.COMPLETED, "t", (), (LAST,)),))


def options(*words: str) -> Namespace:
    return application_parser("gluster").parse_args(["gluster", "volume", "remove-brick", "data", *words])


def plan(found: Volume, *words: str) -> Plan:
    given = options(*words)
    return plan_from_arguments(state(found), found, parse_arguments(given.words), "lab", given)


def step_actions(made: Plan) -> list[str]:
    return ["copy" if step.command.argv[0] == "python3" else str(step.command).rsplit(" ", 1)[1] for step in made.steps]


@pytest.mark.parametrize(
    ("found", "words", "expected"),
    [
        (DISTRIBUTED, [LAST], ["off", "start", "copy", "commit"]),
        (DISTRIBUTED, [LAST, "--guided"], ["off", "start", "copy", "commit"]),
        (DISTRIBUTED, [LAST, "start"], ["off", "start"]),
        (DISTRIBUTED, [LAST, "force"], ["force"]),
        (WITH_REMOVAL, [], ["status", "copy", "commit"]),
        (WITH_REMOVAL, [LAST], ["status", "copy", "commit"]),
        (WITH_REMOVAL, ["commit"], ["copy", "commit"]),
        (WITH_REMOVAL, [LAST, "commit"], ["copy", "commit"]),
        (WITH_REMOVAL, ["start", "--retry"], ["stop", "off", "start", "copy", "commit"]),
        (WITH_REMOVAL, ["stop"], ["stop"]),
        (WITH_REMOVAL, ["--retry"], ["stop", "off", "start", "copy", "commit"]),
        (REPLICA_3, ["replica", "2", REPLICA_3.bricks[2].name, "force"], ["force"]),
        (REPLICA_3, ["replica", "2", REPLICA_3.bricks[2].name], ["force"]),
    ],
)
def test_gluster_syntax_is_converted_to_plans(found: Volume, words: list[str], expected: list[str]) -> None:
    assert step_actions(plan(found, *words)) == expected


@pytest.mark.parametrize(
    ("found", "words", "said"),
    [
        (DISTRIBUTED, ["all"], "Unexpected argument “all”"),
        (DISTRIBUTED, ["a\nb"], r"Unexpected argument “a\\nb”"),
        (DISTRIBUTED, ["replica", LAST], "“replica” must be followed by the new replica count"),
        (DISTRIBUTED, ["replica", "0", LAST], "“replica” must be followed by the new replica count"),
        (DISTRIBUTED, ["stop"], "No bricks are being removed"),
        (WITH_REMOVAL, [LAST, "stop", "--retry"], "--retry cannot be used with “stop”"),
        (WITH_REMOVAL, [LAST, "commit", "--retry"], "--retry cannot be used with “commit”"),
        (WITH_REMOVAL, [LAST, "force", "--retry"], "--retry cannot be used with “force”"),
        (REPLICA_3, ["replica", "2", REPLICA_3.bricks[2].name, "--retry"], "--retry cannot be used with “replica”"),
        (DISTRIBUTED, [], "Specify each brick"),
        (WITH_REMOVAL, [DISTRIBUTED.bricks[0].name, "commit"], "Other bricks of data are being removed"),
        (REPLICA_3, ["replica", "2", REPLICA_3.bricks[2].name, "start"], "“start” cannot be used with “replica”"),
        (REPLICA_3, ["replica", "1", REPLICA_3.bricks[2].name], "would leave 2 replicas, not 1"),
        (REPLICA_3, [REPLICA_3.bricks[2].name, "start"], "Set 1 can only be removed as a whole"),
    ],
)
def test_invalid_arguments_are_refused(found: Volume, words: list[str], said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        plan(found, *words)
