"""Examples of the plans that verify and repair replicas."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.guard.model import GUARD_VERSION, NodeGuard
from nasclustergui.subsystems.gluster.replicas import plans
from nasclustergui.subsystems.gluster.replicas.model import ContentScope, HealWatch, VerifyPeriod, VerifySchedule
from nasclustergui.subsystems.gluster.replicas.replaced.plans import plan_acknowledge_copies, plan_restore_copies
from tests.recorded.pools import state, volume
from tests.support.replica_states import DIFFERENCES, REPLACED_COPIES, SCAN, healed, verified


def examples() -> Iterator[Plan]:
    pool = state(volume())
    yield plans.plan_verify(volume(), ContentScope.ALL, 100, pool, "lab")
    yield plans.plan_pause(verified(scans=(SCAN,)), pool, "lab")
    yield plans.plan_resume(verified(scans=(SCAN,), paused="user"), pool, "lab")
    yield plans.plan_verify_schedule(volume(), VerifySchedule(VerifyPeriod.WEEKLY), pool, "lab")
    yield plans.plan_repair_replicas(volume(), DIFFERENCES, (), "", pool, "lab")
    yield plans.plan_repair_replicas(volume(), DIFFERENCES, (), volume().bricks[0].name, pool, "lab")
    guarded = state(volume(), guards={"node1": NodeGuard(GUARD_VERSION, True)})
    yield plans.plan_start_comparisons(healed(HealWatch.STOPPED), guarded, "lab")
    yield plan_restore_copies(volume(), REPLACED_COPIES, pool, "lab")
    yield plan_acknowledge_copies(volume(), REPLACED_COPIES, pool, "lab")
