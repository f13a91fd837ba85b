"""Examples of the plans that verify and repair replicas."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.replicas import plans
from nasclustergui.subsystems.gluster.replicas.model import ContentScope, VerifyPeriod, VerifySchedule
from tests.recorded.pools import state, volume
from tests.support.replica_states import DIFFERENCES, SCAN, verified


def examples() -> Iterator[Plan]:
    pool = state(volume())
    yield plans.plan_verify(volume(), ContentScope.ALL, 100, pool, "lab")
    yield plans.plan_pause(verified(scans=(SCAN,)), pool, "lab")
    yield plans.plan_resume(verified(scans=(SCAN,), paused="user"), pool, "lab")
    yield plans.plan_verify_schedule(volume(), VerifySchedule(VerifyPeriod.WEEKLY), pool, "lab")
    yield plans.plan_repair_replicas(volume(), DIFFERENCES, (), "", pool, "lab")
    yield plans.plan_repair_replicas(volume(), DIFFERENCES, (), volume().bricks[0].name, pool, "lab")
