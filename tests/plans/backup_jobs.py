"""Example plans for backup jobs."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.file_server.protection.sources import with_snapshot_safety
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.backup.model import RunSchedule
from nasclustergui.subsystems.backup.plans import jobs, runs
from tests.support.backup_jobs import BROKEN_RUNNER, JOB, NO_JOBS, PAUSED, PROGRESS, credentials, state

CLUSTER = "lab"


def examples() -> Iterator[Plan]:
    yield with_snapshot_safety(jobs.plan_create_job(NO_JOBS, JOB, credentials(), CLUSTER), JOB, NO_JOBS)
    yield jobs.plan_attach_repository(NO_JOBS, JOB, credentials(), CLUSTER)
    edited = replace(JOB, nodes=JOB.nodes[:1], schedule=RunSchedule())
    yield jobs.plan_edit_job(state(), edited, credentials(), {}, CLUSTER)
    yield jobs.plan_repair_job(state(), JOB, credentials(), CLUSTER)
    yield jobs.plan_install_runner(BROKEN_RUNNER, CLUSTER)
    yield jobs.plan_delete_job(state(), JOB.name, CLUSTER)
    yield runs.plan_run_backup(state(), JOB.name, CLUSTER)
    yield runs.plan_run_drill(state(), JOB.name, CLUSTER)
    yield runs.plan_cancel_run(state(running=PROGRESS), JOB.name, CLUSTER)
    yield runs.plan_unlock(state(), JOB.name, all_locks=True, cluster=CLUSTER)
    yield runs.plan_resume_retention(PAUSED, JOB.name, CLUSTER)
