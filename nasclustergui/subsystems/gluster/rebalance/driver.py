"""Waits for an orphaned rebalance process to finish."""

from collections.abc import Mapping

from nasclustergui.core.check_args import from_args
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_duration
from nasclustergui.core.waiting import wait_for
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter
from nasclustergui.subsystems.gluster.rebalance.checks import RebalanceProcess

POLL_INTERVAL = 3.0  # seconds
UNREACHABLE_TIMEOUT = 600.0  # seconds to keep waiting for an unreachable node


def follow_rebalance_left_over(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the orphaned rebalance on the step's node has finished."""
    process = from_args(RebalanceProcess, step.driver_args)

    def find_pending() -> str:
        run = process.read_if_running(pool, job)
        if run is None:
            return ""
        text = _("{node} has been migrating its part of {volume} for {time}")
        return text.format(node=process.node, volume=process.volume, time=format_duration(int(run.running_seconds)))

    wait_for(find_pending, job, interval=POLL_INTERVAL, outages=NasError, outage_timeout=UNREACHABLE_TIMEOUT)
    text = _("The rebalance of {volume} on {node} has finished.")
    job.write_output(process.node, text.format(volume=process.volume, node=process.node))


TASK_WAITERS: Mapping[str, TaskWaiter] = {WaitFor.ORPHANED_REBALANCE_FINISHED: follow_rebalance_left_over}
