"""Wait for the background work that a plan step started, reporting its progress: rebalances, heals and brick starts.

The work runs in the cluster, so a failed query does not mean that it failed. An unresponsive node, a busy lock or a
broken connection is logged once and the query is retried.
"""

import time
from collections.abc import Callable, Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, format_decimal, format_size
from nasclustergui.core.waiting import StallReporter
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.heal import parse_crawls
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.commands.tasks import parse_rebalance, reports_no_task
from nasclustergui.subsystems.gluster.estimate import BacklogMeter, ProgressEstimate
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    NodeProgress,
    Task,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.rebalance.meter import (
    RebalanceMeter,
    StallDetector,
    create_rebalance_meter,
    node_key,
)

POLL_INTERVAL = 1.0  # seconds
# rebalance status takes glusterd's lock, so poll after this fraction of the run time
POLL_RUN_TIME_FRACTION = 0.05
MAX_POLL_INTERVAL = 15.0
HEAL_POLL_INTERVAL = 2.0
MAX_MISSING_POLLS = 5  # a new rebalance does not appear at once, so allow this many polls without it
REQUIRED_CLEAN_READINGS = 2  # consecutive readings without a backlog that mark a heal as finished
HEAL_STALL_TIMEOUT = 900.0  # seconds without any change; the self-heal daemons rescan every 600
BRICK_START_TIMEOUT = 30.0  # seconds

StateReader = Callable[[Job], GlusterState]
FailureExplainer = Callable[[Sequence[NodeProgress]], str]  # Names the files that failed on these nodes.


class TaskProgressWaiter:
    """Follows the work of one step. `read` returns the pool state including brick status and heal backlogs."""

    def __init__(self, client: GlusterClient, read: StateReader, clock: Callable[[], float] = time.monotonic) -> None:
        self._client = client
        self._read = read
        self._clock = clock

    def wait_for_rebalance(self, volume: str, job: Job, explain: FailureExplainer | None = None) -> None:
        """Wait for the rebalance to finish. Raises NasError if it failed, was stopped or could not move some files."""
        meter: RebalanceMeter | None = None
        error_log = QueryErrorLog(job)
        stall_detector = StallDetector()
        polls_without_task = 0
        while True:
            task = error_log.try_query(lambda: self._rebalance_task(volume, job))
            if isinstance(task, Task):
                polls_without_task = 0
                meter = meter or self._create_meter(volume, task, job)
                _report_rebalance(volume, task, meter.add(self._clock(), task), job)
                if _check_finished(volume, task, explain):
                    return
                _raise_if_rebalance_stalled(volume, task, stall_detector.add(self._clock(), task))
            elif error_log.last_query_succeeded:
                polls_without_task += 1
                if polls_without_task >= MAX_MISSING_POLLS:
                    raise _rebalance_vanished_error(volume)
            job.sleep(_poll_interval(task))

    def wait_for_heal(self, volume: str, full: bool, job: Job, find_cause: Callable[[], str] | None = None) -> None:
        """Wait until no heals are pending. Raises NasError if only split-brain entries remain or the heal stalls."""
        meter = BacklogMeter()
        stall = StallReporter(job, find_cause)
        error_log = QueryErrorLog(job)
        started_at = wall_time()
        changed_at = self._clock()
        last_pending: int | None = None
        clean_readings = 0
        seen_at = 0.0
        while True:
            state = error_log.try_query(lambda: self._read(job))
            current = state.volume(volume) if state else None
            if state and current is None:
                raise NasError(_("Volume {volume} no longer exists.").format(volume=volume))
            if state and current and state.status_read_at > max(started_at, seen_at) and not state.status_error:
                seen_at = state.status_read_at
                pending = current.heal_pending
                estimate = ProgressEstimate() if pending is None else meter.add(self._clock(), pending)
                _report_heal(current, estimate, job)
                is_healed = current.status is VolumeStatus.STARTED and current.is_healed
                clean_readings = clean_readings + 1 if is_healed else 0
                if clean_readings >= REQUIRED_CLEAN_READINGS and not (full and self._is_crawling(current, job)):
                    job.write_output("", _("No more heals are pending."))
                    return
                if pending is not None and pending != last_pending:
                    last_pending = pending
                    changed_at = self._clock()
                _raise_if_heal_stalled(current, self._clock() - changed_at, stall.cause)
            stall.update(last_pending, job.activity_text)
            job.sleep(HEAL_POLL_INTERVAL)

    def wait_for_bricks(self, volume: str, job: Job) -> None:
        """Wait until all bricks of connected peers are online. Raises NasError naming those that do not start."""
        error_log = QueryErrorLog(job)
        deadline = self._clock() + BRICK_START_TIMEOUT
        down: list[str] | None = None
        while self._clock() < deadline:
            offline = error_log.try_query(lambda: self._offline_bricks(volume, job))
            if offline is not None:
                down = offline
                if not down:
                    return
                job.report_progress(_("Waiting for {bricks}").format(bricks=", ".join(down)))
            job.sleep(POLL_INTERVAL)
        raise _bricks_not_started_error(volume, down)

    def _rebalance_task(self, volume: str, job: Job) -> Task | None:
        command = commands.volume_rebalance(volume, "status")
        task, _node = self._client.query(
            command, lambda response: None if reports_no_task(response) else parse_rebalance(response), job
        )
        return task

    def _create_meter(self, volume: str, task: Task, job: Job) -> RebalanceMeter:
        """Create a progress meter. It knows the total amount of work if the brick sizes can be read."""
        try:
            current = self._read(job).volume(volume)
        except NasError:
            current = None
        return create_rebalance_meter(current, task) if current else RebalanceMeter(None)

    def _offline_bricks(self, volume: str, job: Job) -> list[str]:
        """Return the names of the bricks that glusterd reports as offline. It omits those of disconnected peers."""
        reports, _node = self._client.query(commands.volume_status(volume), parse_status, job)
        return [brick.name for report in reports for brick in report.bricks if not brick.online]

    def _is_crawling(self, volume: Volume, job: Job) -> bool:
        """Return whether a full heal crawl is still running. Dispersed volumes do not report this."""
        if volume.type is VolumeType.DISPERSE:
            return False
        try:
            crawls, _node = self._client.query(commands.volume_heal_statistics(volume.name), parse_crawls, job)
        except NasError:
            return True
        return any(crawl.kind == "FULL" and crawl.running for crawl in crawls)


def _raise_if_rebalance_stalled(volume: str, task: Task, stalled: tuple[str, ...]) -> None:
    """Raise NasError if all nodes that are still marked as running have stalled."""
    working = [node for node in task.node_progress if node.state is TaskState.RUNNING]
    if working and all(node_key(node) in stalled for node in working):
        names = ", ".join(node.node for node in working)
        hint = _(
            "GlusterFS reports it as running on {nodes}, but the run time is not advancing, so the process "
            "has exited or is hung. Stop the rebalance and start it again; "
            "files that are already in place are skipped."
        ).format(nodes=names)
        raise NasError(_("The rebalance of {volume} has stalled.").format(volume=volume), hint=hint)


def _poll_interval(task: Task | None) -> float:
    run_time = max((node.run_time_seconds for node in task.node_progress), default=0.0) if task is not None else 0.0
    return min(max(POLL_INTERVAL, run_time * POLL_RUN_TIME_FRACTION), MAX_POLL_INTERVAL)


class QueryErrorLog:
    """Runs queries, logging each distinct error once and logging the recovery."""

    def __init__(self, job: Job) -> None:
        self._job = job
        self._last_error = ""

    @property
    def last_query_succeeded(self) -> bool:
        """Whether the last attempt succeeded."""
        return not self._last_error

    def try_query[T](self, work: Callable[[], T]) -> T | None:
        """Return the result of `work`, or None if it failed with a possibly temporary error."""
        try:
            result = work()
        except NasError as error:
            if str(error) != self._last_error:
                self._job.write_output(
                    "",
                    _("{error} The operation continues in the cluster; retrying the query.").format(
                        error=_as_sentence(error)
                    ),
                )
            self._last_error = str(error)
            return None
        if self._last_error:
            self._job.write_output("", _("The cluster is responding again."))
        self._last_error = ""
        return result


def _check_finished(volume: str, task: Task, explain: FailureExplainer | None) -> bool:
    failures = sum(node.failures for node in task.node_progress)
    has_ended = task.state in (TaskState.COMPLETED, TaskState.FAILED)
    explanation = explain(task.node_progress) if explain and failures and has_ended else ""
    if task.state is TaskState.COMPLETED and failures:
        text = ngettext(
            "The rebalance of {volume} finished, but {n} file could not be migrated.",
            "The rebalance of {volume} finished, but {n} files could not be migrated.",
            failures,
        ).format(volume=volume, n=format_count(failures))
        hint = join_sentences(explanation, _("The files remain on their previous bricks until you rebalance again."))
        raise NasError(text, hint=hint)
    if task.state is TaskState.FAILED:
        text = _("The rebalance of {volume} failed.").format(volume=volume)
        hint = _("A brick or node went offline. Bring it back online, then rebalance again. No files were lost.")
        hint = join_sentences(explanation, hint)
        raise NasError(text, hint=hint, details="\n".join(f"{node.node}: {node.state}" for node in task.node_progress))
    if task.state is TaskState.STOPPED:
        raise NasError(_("The rebalance of {volume} was stopped by someone else.").format(volume=volume))
    return task.state is TaskState.COMPLETED


def _bricks_not_started_error(volume: str, down: list[str] | None) -> NasError:
    if down is None:
        text = _(
            "It is unknown whether the bricks of {volume} have started, because their status is unavailable."
        ).format(volume=volume)
        return NasError(text, hint=_("Check the volume again once the cluster responds."))
    text = ngettext(
        "A brick of {volume} did not start: {bricks}.", "Some bricks of {volume} did not start: {bricks}.", len(down)
    )
    hint = _(
        "GlusterFS itself reported success. Check that the disk is mounted and the directory exists. "
        "The brick log is in /var/log/glusterfs/bricks on its node."
    )
    return NasError(text.format(volume=volume, bricks=", ".join(down)), hint=hint)


def _rebalance_vanished_error(volume: str) -> NasError:
    hint = _(
        "Someone stopped it, or a node went offline while it was running. "
        "The volume's “Rebalance” tab shows what remains."
    )
    return NasError(_("The rebalance of {volume} is no longer running.").format(volume=volume), hint=hint)


def _report_rebalance(volume: str, task: Task, estimate: ProgressEstimate, job: Job) -> None:
    files = sum(node.files for node in task.node_progress)
    moved = sum(node.bytes for node in task.node_progress)
    lookups = sum(node.lookups for node in task.node_progress)
    skipped = sum(node.skipped for node in task.node_progress)
    text = _("{files} files moved ({size}), {scanned} scanned").format(
        files=format_count(files), size=format_size(moved), scanned=format_count(lookups)
    )
    if estimate.rate:
        text += ", " + _("{rate} files per second").format(
            rate=format_decimal(estimate.rate, 0 if estimate.rate >= 10 else 1)
        )
    job.report_progress(_("Rebalance {volume}: {text}").format(volume=volume, text=text), estimate.progress)
    job.seconds_left_range = estimate.seconds_left_range
    if task.state is not TaskState.RUNNING:
        ended = _("{text}, {skipped} skipped: {state}").format(
            text=text, skipped=format_count(skipped), state=task.state.label
        )
        job.write_output("", ended)


def _is_backlog_unknown(volume: Volume) -> bool:
    """Return whether no pending heals were found, but some may have been missed."""
    return not volume.heal_pending and not volume.is_backlog_known


def _report_heal(volume: Volume, estimate: ProgressEstimate, job: Job) -> None:
    pending = volume.heal_pending
    down = [brick.name for brick in volume.bricks if not brick.online]
    if pending is None or _is_backlog_unknown(volume):
        text = _("backlog unknown")
    else:
        text = ngettext("{n} entry pending heal", "{n} entries pending heal", pending).format(n=format_count(pending))
    if down:
        text += ", " + _("not online: {bricks}").format(bricks=", ".join(down))
    job.report_progress(_("Heal {volume}: {text}").format(volume=volume.name, text=text), estimate.progress)
    job.seconds_left_range = estimate.seconds_left_range


def split_brain_error(volume: str, count: int) -> NasError:
    """Return the error for a heal that has only files in split-brain left."""
    text = ngettext("{n} file of {volume} is in split-brain.", "{n} files of {volume} are in split-brain.", count)
    hint = _(
        "GlusterFS cannot decide which replica is correct. Select a source for each file. "
        "Everything else has been healed."
    )
    return NasError(text.format(n=format_count(count), volume=volume), hint=hint)


def _raise_if_heal_stalled(volume: Volume, seconds: float, cause: str) -> None:
    split = volume.split_brain_count
    if split and volume.heal_pending and volume.heal_pending <= split:
        raise split_brain_error(volume.name, split)
    if seconds > HEAL_STALL_TIMEOUT:
        text = _("The heal of {volume} has stalled: nothing has been healed for 15 minutes.")
        if _is_backlog_unknown(volume):
            text = _("The heal backlog of {volume} is unknown, and no progress has been seen for 15 minutes.")
        hint = _("Check for offline bricks, and see /var/log/glusterfs/glustershd.log on their nodes.")
        raise NasError(text.format(volume=volume.name), hint=cause or hint)


def _as_sentence(error: NasError) -> str:
    text = str(error)
    return text if text.endswith((".", "!", "?")) else text + "."
