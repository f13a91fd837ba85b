"""Preconditions and postconditions of geo-replication steps, and waiting for the workers to change state.

A precondition check returns why the step must not run, or "" if it may. A verifier returns "" if the step had its
effect, and otherwise what it observed.
"""

from __future__ import annotations

from nasclustergui.core.errors import NasError, OutcomeUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession, WorkerStatus, parse_target
from nasclustergui.subsystems.gluster.geo_replication.read import read_config, read_sessions
from nasclustergui.subsystems.gluster.pool import (
    Pool,
    PostconditionVerifier,
    PreconditionCheck,
    TaskWaiter,
    VerifierArgs,
)
from nasclustergui.subsystems.gluster.verification.driver import same_value

MAX_POLLS = 60
POLL_INTERVAL = 2.0  # seconds
WORKER_STATES = {
    "running": frozenset({WorkerStatus.ACTIVE, WorkerStatus.PASSIVE}),
    "stopped": frozenset({WorkerStatus.STOPPED, WorkerStatus.CREATED}),
    "paused": frozenset({WorkerStatus.PAUSED}),
}


def _read_session(pool: Pool, step: Step, job: Job) -> GeoSession | None:
    target = parse_target(step.driver_args["target"])
    sessions = read_sessions(pool, step.driver_args["volume"], job)
    return next((session for session in sessions if session.target == target), None)


def georep_exists(pool: Pool, step: Step, job: Job) -> str:
    """Check that the geo-replication session still exists."""
    text = _("The geo-replication session from {volume} to {target} no longer exists.").format(**step.driver_args)
    return "" if _read_session(pool, step, job) is not None else text


def georep_absent(pool: Pool, step: Step, job: Job) -> str:
    """Check that there is no geo-replication session to the secondary volume yet."""
    return (
        _("A session from {volume} to {target} has been created in the meantime.").format(**step.driver_args)
        if _read_session(pool, step, job)
        else ""
    )


def _wait_for_workers(pool: Pool, step: Step, job: Job, expected: frozenset[WorkerStatus], progress_text: str) -> None:
    """Wait until all workers are in one of the expected states.

    Gluster returns before the workers have changed state, and reports success even for pausing a stopped session.
    """
    session: GeoSession | None = None
    for _attempt in range(MAX_POLLS):
        job.report_progress(progress_text)
        try:
            session = _read_session(pool, step, job)
        except NasError as error:
            job.write_output(step.node, str(error))
        if session is not None and session.statuses and session.statuses <= expected:
            return
        job.sleep(POLL_INTERVAL)
    states = ", ".join(
        f"{worker.node} {worker.status.value or worker.raw_status}"
        for worker in (session.workers if session is not None else ())
    )
    text = _("The session is not in the requested state: {states}.")
    hint = _("Its log is in /var/log/glusterfs/geo-replication on the nodes of the volume.")
    raise OutcomeUnknown(text.format(states=states or _("status unknown")), hint=hint)


def follow_georep_started(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have started."""
    _wait_for_workers(pool, step, job, expected=WORKER_STATES["running"], progress_text=_("Waiting for the workers"))


def follow_georep_stopped(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have stopped."""
    _wait_for_workers(
        pool, step, job, expected=WORKER_STATES["stopped"], progress_text=_("Waiting for the workers to stop")
    )


def follow_georep_paused(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the session's workers have paused."""
    _wait_for_workers(
        pool, step, job, expected=WORKER_STATES["paused"], progress_text=_("Waiting for the workers to pause")
    )


def georep_session_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the session "exists", is "absent", or has all its workers in the given state of `WORKER_STATES`."""
    session = _read_session(pool, step, job)
    if session is None:
        return "" if args["state"] == "absent" else _("Gluster lists no such session.")
    if args["state"] == "exists" or session.statuses <= WORKER_STATES.get(args["state"], frozenset()):
        return ""
    states = ", ".join(f"{worker.node} {worker.status.value or worker.raw_status}" for worker in session.workers)
    return _("The session is not in the requested state: {states}.").format(states=states)


def georep_setting_is(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that an option of the session has the expected value."""
    session = GeoSession(step.driver_args["volume"], parse_target(step.driver_args["target"]), workers=())
    actual = read_config(pool, session, job).get(args["option"].replace("-", "_"), "")
    if same_value(actual, args["value"]):
        return ""
    return _("{option} is {value}.").format(option=args["option"], value=actual or DASH)


# The names of the functions in these tables are stored in plans and must not change.

# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (georep_session_is, georep_setting_is)
# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (georep_exists, georep_absent)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_georep_started, follow_georep_stopped, follow_georep_paused)
