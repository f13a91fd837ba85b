"""Tracks the progress of a brick removal, which runs on the cluster and continues independently of the tracking."""

import time
from collections.abc import Callable, Mapping, Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_decimal, format_size
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.bricks import removal
from nasclustergui.subsystems.gluster.bricks.read import node_status_text, read_removal, require_complete
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.follow import MAX_MISSING_POLLS, QueryErrorLog
from nasclustergui.subsystems.gluster.model import Task, TaskState, VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter
from nasclustergui.subsystems.gluster.rebalance.not_moved import have_all_failures_vanished

POLL_INTERVAL = 3.0  # seconds; each poll takes the volume's lock, which blocks other gluster commands
OFFLINE_TIMEOUT = 900.0  # seconds to wait for an offline node before giving up; a reboot takes minutes


def follow_removal(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the bricks are drained. Raises NasError if files were left behind or the removal failed or ended."""
    follower = RemovalFollower(pool, step.driver_args["volume"], step.driver_args["bricks"].splitlines(), job)
    follower.run(node=step.node, passes=int(step.driver_args.get("passes", 1)))


class RemovalFollower:
    def __init__(
        self, pool: Pool, volume: str, bricks: Sequence[str], job: Job, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._pool = pool
        self._volume = volume
        self._bricks = tuple(bricks)
        self._job = job
        self._clock = clock
        self._brick_names = ", ".join(bricks)
        self._last_logged: dict[str, tuple[TaskState, int]] = {}  # node → last logged state and failure count
        self._paused_since: float | None = None

    def run(self, *, node: str = "", passes: int = 1) -> None:
        """Follow the removal. While only vanished entries have failed, `node` starts it again, for up to `passes`."""
        task = self._follow_pass()
        for _repetition in range(passes - 1):
            if not self._needs_another_pass(task):
                break
            self._restart(node)
            task = self._follow_pass()
        require_complete(self._pool, self._volume, self._bricks, task, self._job)
        self._job.write_output("", removal.migration_summary(*task.node_progress))

    def _needs_another_pass(self, task: Task) -> bool:
        """A directory that is deleted while its layout is being written can even end the pass as failed."""
        has_failures = task.files_not_migrated > 0
        return has_failures and have_all_failures_vanished(self._pool, self._volume, task.node_progress, self._job)

    def _restart(self, node: str) -> None:
        text = _("Clients have renamed or deleted entries meanwhile, so the migration is repeated for what is left.")
        self._job.write_output("", text)
        for action in ("stop", "start"):
            command = commands.volume_remove_brick(self._volume, self._bricks, action)
            self._pool.client.run_change(node, command, self._job)
        self._last_logged.clear()

    def _follow_pass(self) -> Task:
        """Return the task once it has completed or failed."""
        meter = self._create_meter()
        error_log = QueryErrorLog(self._job)
        polls_without_task = 0
        while True:
            task = error_log.try_query(lambda: read_removal(self._pool, self._volume, self._bricks, self._job))
            if isinstance(task, Task):
                polls_without_task = 0
                self._log_changes(task)
                self._report_progress(task, meter.add(self._clock(), task))
                if self._has_ended(task):
                    return task
            elif error_log.last_query_succeeded:
                polls_without_task += 1
                if polls_without_task >= MAX_MISSING_POLLS:
                    raise self._vanished_error()
            self._job.sleep(POLL_INTERVAL)

    def _create_meter(self) -> removal.RemovalMeter:
        try:
            volume = self._pool.read_full_state(self._job).volume(self._volume)
        except NasError:
            volume = None
        return removal.RemovalMeter(removal.estimate_files_on(volume, self._bricks) if volume else None)

    def _log_changes(self, task: Task) -> None:
        """Log a line whenever a node's state or failure count changes."""
        for node in task.node_progress:
            status = (node.state, node.failures)
            key = node.host_uuid or node.node
            if self._last_logged.get(key) != status and (node.failures or node.state is not TaskState.RUNNING):
                self._job.write_output(node.node, node_status_text(node))
            self._last_logged[key] = status

    def _report_progress(self, task: Task, estimate: ProgressEstimate) -> None:
        moved = sum(node.bytes for node in task.node_progress)
        text = _("{done} ({size})").format(done=removal.migration_summary(*task.node_progress), size=format_size(moved))
        if estimate.rate:
            rate = format_decimal(estimate.rate, 0 if estimate.rate >= 10 else 1)
            text += ", " + _("{rate} files per second").format(rate=rate)
        self._job.report_progress(
            _("Migrating files from {bricks}: {text}").format(bricks=self._brick_names, text=text)
        )
        self._job.progress = estimate.progress
        self._job.seconds_left_range = estimate.seconds_left_range
        if len(task.node_progress) > 1:
            self._job.activity_text += "; " + "; ".join(node_status_text(node) for node in task.node_progress)

    def _has_ended(self, task: Task) -> bool:
        if task.state is TaskState.NOT_STARTED:
            self._wait_for_nodes()
            return False
        self._paused_since = None
        if task.state is TaskState.STOPPED:
            raise _stopped_error(self._volume)
        return task.state in (TaskState.FAILED, TaskState.COMPLETED)

    def _wait_for_nodes(self) -> None:
        """Handle a removal that is paused because its nodes are offline. GlusterFS resumes it when they return."""
        if self._paused_since is None:
            self._paused_since = self._clock()
            text = _(
                "The bricks' nodes are offline. The removal is paused and resumes automatically when they "
                "are back online."
            )
            self._job.write_output("", text)
            self._job.write_output("", _("The removal has not been committed."))
        self._job.report_progress(
            _("Removal paused: the nodes of {bricks} are offline").format(bricks=self._brick_names)
        )
        self._job.seconds_left_range = None
        if self._clock() - self._paused_since > OFFLINE_TIMEOUT:
            text = _("The nodes of {bricks} are still offline; the removal was not committed.").format(
                bricks=self._brick_names
            )
            hint = _(
                "Bring the nodes back online so that GlusterFS resumes the removal, then monitor and commit "
                "it. Or stop the removal."
            )
            raise NasError(text, hint=hint)

    def _vanished_error(self) -> NasError:
        """Return the error for a removal that has disappeared because it was committed or stopped elsewhere."""
        try:
            volume = self._pool.read_volumes_and_peers(self._job).volume(self._volume)
        except NasError:
            volume = None
        if volume is not None and not any(brick.name in self._bricks for brick in volume.bricks):
            return NasError(_("Someone else committed the removal: the bricks are no longer in the volume."))
        # GlusterFS keeps the removal and later reports it as failed
        if volume is not None and volume.status is not VolumeStatus.STARTED:
            text = _("{volume} was stopped while files were being migrated from its bricks.").format(
                volume=self._volume
            )
            hint = _(
                "The removal was not committed. After you start the volume, it is shown as failed. "
                "Retry it, or stop it and keep the bricks."
            )
            return NasError(text, hint=hint)
        return _stopped_error(self._volume)


def _stopped_error(volume: str) -> NasError:
    text = _("Someone else stopped the removal of bricks from {volume}.").format(volume=volume)
    return NasError(
        text, hint=_("The bricks remain in the volume. Files that were already migrated are not moved back.")
    )


TASK_WAITERS: Mapping[str, TaskWaiter] = {WaitFor.BRICKS_DRAINED: follow_removal}
