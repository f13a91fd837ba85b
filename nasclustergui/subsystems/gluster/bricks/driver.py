"""Precondition checks for removing bricks and adding replicas, and progress tracking for a brick removal.

The removal runs on the cluster, so it continues independently of the tracking.

A precondition check returns why the step must not run, or "" if it may.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count, format_decimal, format_size
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPathState
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.bricks import removal
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies, read_pending_heals
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.commands.tasks import parse_remove_brick, reports_no_task
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.follow import MAX_MISSING_POLLS, QueryErrorLog
from nasclustergui.subsystems.gluster.model import Brick, NodeProgress, Task, TaskState, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors, group_by_key
from nasclustergui.subsystems.gluster.pool import (
    Pool,
    PreconditionCheck,
    TaskWaiter,
    checked_script_output,
    shell_command,
)

MAX_LISTED_FILES = 5  # file names listed per brick
POLL_INTERVAL = 3.0  # seconds; each poll takes the volume's lock, which blocks other gluster commands
OFFLINE_TIMEOUT = 900.0  # seconds to wait for an offline node before giving up; a reboot takes minutes
SEARCH_TIMEOUT = 600.0  # seconds allowed for searching a drained brick

# Counts everything except directories and GlusterFS link files (empty, mode ---------T). For each brick it prints the
# count, then up to $1 names, each on a line that starts with a tab.
COUNT_FILES_SCRIPT = """export LC_ALL=C
shown=$1; shift
for brick do
  if [ ! -d "$brick/.glusterfs" ]; then echo -; continue; fi
  find "$brick" -path "$brick/.glusterfs" -prune -o ! -type d ! '(' -type f -perm 1000 -size 0 ')' -printf '%P\\n' |
    awk -v shown="$shown" '{ n++; if (n <= shown) names = names "\\n\\t" $0 } END { print n + 0 names }'
done"""


@dataclass(frozen=True)
class RemainingFiles:
    """The number of files remaining on a brick and some of their names. `file_count` is None if its directory is
    missing.
    """

    file_count: int | None
    names: tuple[str, ...] = ()


def remaining_files_command(paths: Sequence[str]) -> Command:
    """Return the command that counts the files on bricks of one node. See `parse_remaining_files`."""
    return shell_command(COUNT_FILES_SCRIPT, str(MAX_LISTED_FILES), *paths, timeout=SEARCH_TIMEOUT)


def parse_remaining_files(answer: GlusterResponse, count: int) -> tuple[RemainingFiles, ...]:
    results: list[RemainingFiles] = []
    for line in checked_script_output(answer).split("\n"):
        if line.startswith("\t") and results:
            results[-1] = RemainingFiles(results[-1].file_count, (*results[-1].names, line[1:]))
        elif line == "-":
            results.append(RemainingFiles(None))
        elif line.isascii() and line.isdigit():
            results.append(RemainingFiles(int(line)))
        elif line:
            raise unexpected_output_error(answer, _("expected a number"))
    if len(results) != count:
        raise unexpected_output_error(answer, _("expected {n} lines").format(n=count))
    return tuple(results)


def read_remaining_files(pool: Pool, bricks: Sequence[Brick], job: Job) -> Mapping[str, RemainingFiles]:
    """Return the files remaining on each brick, by brick name. Raises NasError if a brick can't be inspected."""
    if unknown_brick := next((brick for brick in bricks if not brick.node), None):
        text = _("Cannot check {brick} for remaining files: its node is not in the profile.")
        hint = _("Add the node to the profile, or check the brick yourself and commit with the gluster command.")
        raise UnexpectedOutput(text.format(brick=unknown_brick.name), hint=hint)

    def read_node(node: str, paths: Sequence[str]) -> tuple[RemainingFiles, ...]:
        return pool.client.query_node(
            node, remaining_files_command(paths), lambda answer: parse_remaining_files(answer, len(paths)), job
        )

    by_node = group_by_key((brick.node, brick) for brick in bricks)
    answers = gather_results_or_errors(
        {node: partial(read_node, node, [brick.path for brick in group]) for node, group in by_node.items()}
    )
    by_brick: dict[str, RemainingFiles] = {}
    for node, answer in answers.items():
        if isinstance(answer, NasError):
            raise answer
        by_brick.update({brick.name: remaining for brick, remaining in zip(by_node[node], answer, strict=True)})
    return by_brick


def not_only_copy(pool: Pool, step: Step, job: Job) -> str:
    """Check that none of the bricks holds the only good copy of an entry. Step args: volume, bricks (one per line)."""
    name = step.driver_args["volume"]
    bricks = step.driver_args["bricks"].splitlines()
    state = pool.read_full_state(job)
    volume = state.volume(name)
    if volume is None:
        return _("Volume {volume} no longer exists.").format(volume=name)
    if state.status_error:
        return _("Cannot verify that the data on these bricks also exists elsewhere: {reason}").format(
            reason=state.status_error
        )
    only_copies = only_good_copies(volume, bricks, read_pending_heals(pool, volume, job))
    return only_copies[0].reason if only_copies else ""


def no_removal(pool: Pool, step: Step, job: Job) -> str:
    """Check that the volume has no uncommitted brick removal, which would block most changes. Step args: volume."""
    text = _("{volume} has a brick removal that is not committed yet.").format(volume=step.driver_args["volume"])
    return text if current_removal(pool, step.driver_args["volume"], job) is not None else ""


def same_removal(pool: Pool, step: Step, job: Job) -> str:
    """Check that the volume's current removal is for these bricks. Step args: volume, bricks."""
    task = current_removal(pool, step.driver_args["volume"], job)
    planned_bricks = step.driver_args["bricks"].splitlines()
    unchanged = task is not None and sorted(task.bricks) == sorted(planned_bricks)
    return "" if unchanged else _removal_ended_text(planned_bricks)


def same_shape(pool: Pool, step: Step, job: Job) -> str:
    """Check that the volume still has the planned bricks, in that order. Step args: volume, shape (brick names)."""
    current_bricks = [brick.name for brick in pool.read_volume(step.driver_args["volume"], job).bricks]
    text = _("The bricks of {volume} have changed since the plan was made.")
    return (
        ""
        if current_bricks == step.driver_args["shape"].splitlines()
        else text.format(volume=step.driver_args["volume"])
    )


def bricks_emptied(pool: Pool, step: Step, job: Job) -> str:
    """Check that all files were migrated and only link files remain on the bricks. Step args: volume, bricks."""
    name = step.driver_args["volume"]
    bricks = step.driver_args["bricks"].splitlines()
    task = read_removal(pool, name, bricks, job)
    if task is None:
        return _removal_ended_text(bricks)
    try:
        require_complete(name, bricks, task)
    except NasError as error:
        return join_sentences(str(error), error.hint)
    leaving = [brick for brick in pool.read_volume(name, job).bricks if brick.name in bricks]
    job.report_progress(_("Checking {bricks} for remaining files").format(bricks=", ".join(bricks)))
    return describe_remaining_files(read_remaining_files(pool, leaving, job))


def _removal_ended_text(bricks: Sequence[str]) -> str:
    return _("The removal of {bricks} is no longer in progress.").format(bricks=", ".join(bricks))


def describe_remaining_files(by_brick: Mapping[str, RemainingFiles]) -> str:
    """Return why the bricks can't be considered empty, or "" if they are."""
    for brick, remaining in by_brick.items():
        if remaining.file_count is None:
            text = _("The directory of {brick} is missing, so it cannot be checked for remaining files.")
            return text.format(brick=brick)
        if remaining.file_count:
            text = ngettext(
                (
                    "{n} file remains on {brick} although GlusterFS reported no failures: {names}. "
                    "The removal was not committed."
                ),
                (
                    "{n} files remain on {brick} although GlusterFS reported no failures: {names}. "
                    "The removal was not committed."
                ),
                remaining.file_count,
            )
            names = ", ".join(remaining.names) + (", …" if remaining.file_count > len(remaining.names) else "")
            # Observed: a file whose migration was interrupted by a power cut or a stop stays marked on both bricks, and
            # no retry migrates it. The complete copy may be on either brick. Clients also read from the leaving brick,
            # so a successful read proves nothing.
            hint = _(
                "Retry the removal. If the files remain, their migration was interrupted and GlusterFS skips "
                "them. In that case, copy each file through a client mount to a location outside the volume, "
                "remove the brick with “remove-brick … force” on the command line, and then copy back any "
                "file that is missing or differs."
            )
            return join_sentences(text.format(n=format_count(remaining.file_count), brick=brick, names=names), hint)
    return ""


def dirs_empty(pool: Pool, step: Step, job: Job) -> str:
    """Check that the directories of new replicas are empty, since an old replica would bring deleted files back.

    Step args: sites, one "node:/path" per line, with node names from the profile.
    """
    sites = (site.partition(":") for site in step.driver_args["sites"].splitlines())
    for node, answer in inspect_brick_paths(
        pool, group_by_key((node, path) for node, _colon, path in sites), job
    ).items():
        if isinstance(answer, NasError):
            raise answer
        if occupied := next((p for p in answer if p.state not in (BrickPathState.ABSENT, BrickPathState.EMPTY)), None):
            text = _("{path} on {node} is not an empty directory: its old files would be mixed with the volume's.")
            return text.format(path=occupied.path, node=node)
    return ""


def follow_removal(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the bricks are drained. Raises NasError if files were left behind or the removal failed or ended."""
    RemovalFollower(pool, step.driver_args["volume"], step.driver_args["bricks"].splitlines(), job).run()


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

    def run(self) -> None:
        meter = self._create_meter()
        error_log = QueryErrorLog(self._job)
        polls_without_task = 0
        while True:
            task = error_log.try_query(lambda: read_removal(self._pool, self._volume, self._bricks, self._job))
            if isinstance(task, Task):
                polls_without_task = 0
                self._log_changes(task)
                self._report_progress(task, meter.add(self._clock(), task))
                if self._has_completed(task):
                    return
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
                self._job.write_output(node.node, _node_status_text(node))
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
            self._job.activity_text += "; " + "; ".join(_node_status_text(node) for node in task.node_progress)

    def _has_completed(self, task: Task) -> bool:
        if task.state is TaskState.NOT_STARTED:
            self._wait_for_nodes()
            return False
        self._paused_since = None
        if task.state is TaskState.STOPPED:
            raise _stopped_error(self._volume)
        if task.state not in (TaskState.FAILED, TaskState.COMPLETED):
            return False
        require_complete(self._volume, self._bricks, task)
        self._job.write_output("", removal.migration_summary(*task.node_progress))
        return True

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


def read_removal(pool: Pool, volume: str, bricks: Sequence[str], job: Job) -> Task | None:
    """Query the status of the removal of these bricks. Return None if there is none."""
    command = commands.volume_remove_brick(volume, bricks, "status")
    return pool.query(command, lambda answer: None if reports_no_task(answer) else parse_remove_brick(answer), job)


def current_removal(pool: Pool, volume: str, job: Job) -> Task | None:
    """Query the volume's current removal and its bricks with `volume status V tasks`. Return None if there is none."""
    reports = pool.query(commands.volume_status(volume, "tasks"), parse_status, job)
    return next(
        (task for report in reports if (task := removal.find_remove_brick_task(report.tasks)) is not None), None
    )


def require_complete(volume: str, bricks: Sequence[str], task: Task) -> None:
    """Raise NasError unless the removal has completed and migrated every file."""
    details = "\n".join(map(_node_status_text, task.node_progress))
    names = ", ".join(bricks)
    if task.state is TaskState.FAILED:
        text = _("The removal of {bricks} failed. It was not committed, and no files were lost.").format(bricks=names)
        hint = _(
            "A brick or node of {volume} went offline during the migration. "
            "Bring it back online and retry the removal, or stop the removal and keep the bricks."
        )
        raise NasError(text, hint=hint.format(volume=volume), details=details)
    if task.state is not TaskState.COMPLETED:
        text = _("The bricks of {volume} are not empty yet: {state}.").format(volume=volume, state=task.state.label)
        raise NasError(text, hint=_("Wait until the removal has completed."))
    if n := task.files_not_migrated:
        text = ngettext(
            "{n} file could not be migrated from {bricks}; the removal was not committed.",
            "{n} files could not be migrated from {bricks}; the removal was not committed.",
            n,
        )
        hint = _(
            "The files remain in place and accessible to clients. "
            "See {log} on the bricks' nodes for the cause; often the other bricks are too full. "
            "Fix it and retry the removal, or stop the removal and keep the bricks."
        ).format(log=f"/var/log/glusterfs/{volume}-rebalance.log")
        raise NasError(text.format(n=format_count(n), bricks=names), hint=hint, details=details)


def _stopped_error(volume: str) -> NasError:
    text = _("Someone else stopped the removal of bricks from {volume}.").format(volume=volume)
    return NasError(
        text, hint=_("The bricks remain in the volume. Files that were already migrated are not moved back.")
    )


def _node_status_text(node: NodeProgress) -> str:
    done = removal.migration_summary(node, count_formatter=format_count)
    return _("{node}: {state}, {done}").format(node=node.node, state=node.state.label, done=done)


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (
    not_only_copy,
    no_removal,
    same_removal,
    same_shape,
    bricks_emptied,
    dirs_empty,
)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_removal,)
