"""Tracks the progress while corrupted copies are rebuilt."""

import time
from collections.abc import Mapping

from nasclustergui.core.errors import OutcomeUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.bitrot.copies import read_copies
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter

POLL_INTERVAL = 2.0  # seconds
STALL_TIMEOUT = 900.0  # seconds without any further copy being rebuilt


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


TASK_WAITERS: Mapping[str, TaskWaiter] = {WaitFor.BITROT_HEALED: follow_bitrot_healed}
