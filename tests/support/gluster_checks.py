"""Tests single GlusterFS checks in the form that a plan stores."""

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE
from nasclustergui.subsystems.gluster.pool import Pool


def precondition_difference(name: str, pool: Pool, step: Step, job: Job) -> str:
    return CHECK_TABLE.preconditions[name].load(step.driver_args, step).find_difference(pool, step, job)
