"""The names and arguments that plans store fit the registered checks and task waiters."""

from nasclustergui.core.check_args import to_args
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE, task_waiters_by_name
from nasclustergui.subsystems.gluster.rebuild.plans import peer_rebuild_steps
from tests.plans.gluster import examples
from tests.unit.subsystems.gluster.test_rebuild import FIRST, SECOND, facts_with


def test_constants_match_the_registered_task_waiters() -> None:
    names = {value for name, value in vars(WaitFor).items() if name.isupper()}
    assert names == {"rebalance", "heal", "bricks_up", *task_waiters_by_name()}


def test_every_precondition_is_used_and_gets_its_arguments() -> None:
    plans = [*examples(), peer_rebuild_steps(facts_with(FIRST, SECOND))]
    used = [(name, step) for plan in plans for step in plan.steps for name in step.precondition.split()]
    assert {name for name, _step in used} == set(CHECK_TABLE.preconditions)
    for name, step in used:
        check = CHECK_TABLE.preconditions[name].load(step.driver_args, step)
        assert to_args(check).items() <= step.driver_args.items()
