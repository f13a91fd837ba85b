"""Waits for the workers of a geo-replication session to change state."""

from collections.abc import Mapping

from nasclustergui.core.check_args import from_args
from nasclustergui.core.errors import NasError, OutcomeUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.waiting import wait_for
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.geo_replication.checks import (
    WORKER_STATES,
    SessionGoal,
    SessionName,
    describe_wrong_state,
)
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter

WORKER_TIMEOUT = 120.0  # seconds
POLL_INTERVAL = 2.0  # seconds


def _wait_for_workers(pool: Pool, step: Step, job: Job, goal: SessionGoal, progress_text: str) -> None:
    """Wait until all workers are in a state that meets the goal.

    Gluster returns before the workers have changed state, and reports success even for pausing a stopped session.
    """
    session: GeoSession | None = None

    def find_pending() -> str:
        nonlocal session
        try:
            session = from_args(SessionName, step.driver_args).read(pool, job)
        except NasError as error:
            job.write_output(step.node, str(error))
        return "" if session and session.statuses and session.statuses <= WORKER_STATES[goal] else progress_text

    def timeout_error(_pending: str) -> NasError:
        hint = _("Its log is in /var/log/glusterfs/geo-replication on the nodes of the volume.")
        return OutcomeUnknown(describe_wrong_state(session), hint=hint)

    wait_for(find_pending, job, timeout=WORKER_TIMEOUT, interval=POLL_INTERVAL, timeout_error=timeout_error)


def follow_georep_started(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have started."""
    _wait_for_workers(pool, step, job, SessionGoal.RUNNING, progress_text=_("Waiting for the workers"))


def follow_georep_stopped(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have stopped."""
    _wait_for_workers(pool, step, job, SessionGoal.STOPPED, progress_text=_("Waiting for the workers to stop"))


def follow_georep_paused(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have paused."""
    _wait_for_workers(pool, step, job, SessionGoal.PAUSED, progress_text=_("Waiting for the workers to pause"))


TASK_WAITERS: Mapping[str, TaskWaiter] = {
    WaitFor.GEO_SESSION_STARTED: follow_georep_started,
    WaitFor.GEO_SESSION_STOPPED: follow_georep_stopped,
    WaitFor.GEO_SESSION_PAUSED: follow_georep_paused,
}
