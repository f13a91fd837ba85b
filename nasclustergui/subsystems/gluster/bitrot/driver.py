"""Preconditions of the bitrot steps, and progress tracking while corrupted copies are rebuilt.

A precondition check returns why the step must not run, or "" if it may.
"""

from __future__ import annotations

import time

from nasclustergui.core.errors import OutcomeUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.bitrot.heal import heal_blocking_reason, read_copies
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity
from nasclustergui.subsystems.gluster.bitrot.read import is_enabled
from nasclustergui.subsystems.gluster.commands import volume_status
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, PreconditionCheck, TaskWaiter

SCRUBBER = "Scrubber Daemon"
POLL_INTERVAL = 2.0  # seconds
STALL_TIMEOUT = 900.0  # seconds without any further copy being rebuilt


def bitrot_on(pool: Pool, step: Step, job: Job) -> str:
    """Check that bitrot detection is still enabled."""
    text = _("Bitrot detection on {volume} has been disabled in the meantime.").format(
        volume=step.driver_args["volume"]
    )
    return "" if is_enabled(pool.read_volume(step.driver_args["volume"], job)) else text


def bitrot_off(pool: Pool, step: Step, job: Job) -> str:
    """Check that bitrot detection is still disabled."""
    text = _("Bitrot detection on {volume} has been enabled in the meantime.").format(volume=step.driver_args["volume"])
    return text if is_enabled(pool.read_volume(step.driver_args["volume"], job)) else ""


def bitrot_scrubbers_run(pool: Pool, step: Step, job: Job) -> str:
    """Check that all scrubbers run: gluster silently skips a node whose scrubber is disconnected (seen with 10.3)."""
    reports = pool.query(volume_status(step.driver_args["volume"]), parse_status, job)
    # nodes without a brick have nothing to scrub
    brick_hosts = {brick.host_uuid for report in reports for brick in report.bricks}
    daemons = [
        daemon
        for report in reports
        for daemon in report.daemons
        if daemon.kind == SCRUBBER and daemon.host_uuid in brick_hosts
    ]
    missing = [daemon.host for daemon in daemons if not daemon.online]
    if daemons and not missing:
        return ""
    if not daemons:
        return _("No scrubber is running for {volume}.").format(volume=step.driver_args["volume"])
    return _(
        "The scrubber is not running on {nodes}, so gluster would silently skip the bricks there. "
        "After a change it takes a few seconds to start; otherwise start it with `gluster volume start "
        "{volume} force`."
    ).format(nodes=", ".join(missing), volume=step.driver_args["volume"])


def bitrot_good_copies(pool: Pool, step: Step, job: Job) -> str:
    """Verify all copies again immediately before one is removed."""
    volume = pool.read_volume(step.driver_args["volume"], job)
    brick = step.driver_args["brick"]
    return heal_blocking_reason(volume, brick, read_copies(pool, volume, brick, gfid=step.driver_args["gfid"], job=job))


def follow_bitrot_healed(pool: Pool, step: Step, job: Job) -> None:
    """Wait until every removed copy is rebuilt and matches the others. Raises OutcomeUnknown if progress stalls."""
    copies = (line.split("@", 1) for line in step.driver_args["files"].splitlines())
    waiting = [(gfid, brick) for gfid, brick in copies]
    total = len(waiting)
    seconds_left = STALL_TIMEOUT
    while waiting:
        job.report_progress(_("Rebuilding copies"), 1 - len(waiting) / total)
        volume = pool.read_volumes_and_peers(job).volume(step.driver_args["volume"])
        started_at = time.monotonic()
        still_waiting = [
            (gfid, brick)
            for gfid, brick in waiting
            if volume is None or not _is_rebuilt(pool, volume, brick=brick, gfid=gfid, job=job)
        ]
        pause = max(POLL_INTERVAL, 3 * (time.monotonic() - started_at))  # reading large files takes a long time
        seconds_left = STALL_TIMEOUT if len(still_waiting) < len(waiting) else seconds_left - pause
        waiting = still_waiting
        if waiting and seconds_left <= 0:
            hint = _("Check whether self-heal is working on the volume. The good copies are untouched.")
            text = _("Copies not yet rebuilt: {files}")
            raise OutcomeUnknown(text.format(files=", ".join(brick for _gfid, brick in waiting)), hint=hint)
        if waiting:
            job.sleep(pause)
    job.report_progress(_("All copies match"), 1.0)


def _is_rebuilt(pool: Pool, volume: Volume, brick: str, gfid: str, job: Job) -> bool:
    copies = read_copies(pool, volume, brick, gfid, job=job)
    good_copies = {
        copy.brick: copy for copy in copies if copy.integrity in (CopyIntegrity.VERIFIED, CopyIntegrity.UNSIGNED)
    }
    if volume.disperse:  # fragments differ in content, but those of one file have the same size
        sizes = {
            copy.size
            for copy in good_copies.values()
            if copy.integrity is CopyIntegrity.VERIFIED or copy.brick == brick
        }
        return brick in good_copies and len(sizes) == 1
    return brick in good_copies and len({copy.checksum for copy in good_copies.values()}) == 1


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (bitrot_on, bitrot_off, bitrot_scrubbers_run, bitrot_good_copies)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_bitrot_healed,)
