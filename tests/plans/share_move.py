"""Example plans that move a share."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.subsystems.share.model.move import MoveStage
from nasclustergui.subsystems.share.move.copy_plans import plan_cancel_move, plan_delete_copy
from nasclustergui.subsystems.share.move.plans import plan_move_share
from tests.support.failover_states import HEALTHY, with_second_volume
from tests.support.share_moves import EXPORT, FACTS, at_stage


def examples() -> Iterator[Plan]:
    yield with_steps_of_chained_plans(plan_move_share(HEALTHY, FACTS, "sales", "fast", "lab"))
    yield plan_move_share(at_stage(MoveStage.SWITCHED), FACTS, "sales", "fast", "lab")
    yield plan_move_share(at_stage(MoveStage.DONE), FACTS, "sales", "files", "lab", copy_only=True)
    yield with_steps_of_chained_plans(plan_move_share(with_second_volume("node3"), FACTS, "projects", "second", "lab"))
    yield plan_cancel_move(at_stage(MoveStage.CLOSED, EXPORT), "sales", "lab")
    yield plan_delete_copy(at_stage(MoveStage.DONE), "sales", "lab")
