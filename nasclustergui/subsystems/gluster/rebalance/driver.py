"""Checks for orphaned rebalance processes, and waiting for them to finish.

The checks return a sentence on what is wrong, or "" if the condition holds.

A rebalance process is orphaned ("left over") if its node was offline when the rebalance ended and resumed it
afterwards.
"""

from __future__ import annotations

import time

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_duration
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.pool import (
    Pool,
    PostconditionVerifier,
    PreconditionCheck,
    TaskWaiter,
    VerifierArgs,
)
from nasclustergui.subsystems.gluster.rebalance.model import NodeRebalance, nodes_with_orphaned_process
from nasclustergui.subsystems.gluster.rebalance.read import node_state_command, parse_node_rebalance, survey_rebalance

POLL_INTERVAL = 3.0  # seconds
UNREACHABLE_TIMEOUT = 600.0  # seconds to keep waiting for an unreachable node


def rebalance_left_over(pool: Pool, step: Step, job: Job) -> str:
    """Check that the orphaned process is still running on the node."""
    run = _read_node_rebalance(pool, step, job)
    text = _("The rebalance on {node} has already finished.").format(node=step.driver_args["node"])
    return "" if run is not None and run.pid else text


def no_rebalance_left_over(pool: Pool, step: Step, job: Job) -> str:
    """Check that no node has an orphaned process. GlusterFS would refuse to start with only "already started"."""
    volume = pool.read_volume(step.driver_args["volume"], job)
    if volume.status is not VolumeStatus.STARTED:
        return ""  # other checks report this
    nodes = ", ".join(nodes_with_orphaned_process(volume, survey_rebalance(pool, volume, job)))
    text = _("An orphaned rebalance, unknown to the rest of the pool, is still running on: {nodes}.")
    return text.format(nodes=nodes) if nodes else ""


def follow_rebalance_left_over(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the orphaned rebalance on the step's node has finished."""
    node = step.driver_args["node"]
    volume = step.driver_args["volume"]
    unreachable_since: float | None = None
    while True:
        try:
            run = _read_node_rebalance(pool, step, job)
        except NasError as error:
            now = time.monotonic()
            unreachable_since = unreachable_since or now
            if now - unreachable_since > UNREACHABLE_TIMEOUT:
                raise
            job.report_progress(_("Cannot query {node}: {error}").format(node=node, error=error))
        else:
            unreachable_since = None
            if run is None or not run.pid:
                job.write_output(
                    node, _("The rebalance of {volume} on {node} has finished.").format(volume=volume, node=node)
                )
                return
            text = _("{node} has been migrating its part of {volume} for {time}")
            job.report_progress(text.format(node=node, volume=volume, time=format_duration(int(run.running_seconds))))
        job.sleep(POLL_INTERVAL)


def rebalance_process_ended(pool: Pool, args: VerifierArgs, step: Step, job: Job) -> str:
    """Verify that the rebalance process on the node has exited."""
    run = _read_node_rebalance(pool, step, job)
    return _("The process is still running on {node}.").format(node=step.driver_args["node"]) if run and run.pid else ""


def _read_node_rebalance(pool: Pool, step: Step, job: Job) -> NodeRebalance | None:
    return pool.query_node(
        step.driver_args["node"], node_state_command(step.driver_args["volume"]), parse_node_rebalance, job
    )


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (rebalance_left_over, no_rebalance_left_over)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_rebalance_left_over,)
# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: tuple[PostconditionVerifier, ...] = (rebalance_process_ended,)
