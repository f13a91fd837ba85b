"""Verifies that a split-brain is resolved."""

from collections.abc import Mapping, Sequence
from functools import partial

from nasclustergui.core.check_args import from_args
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count
from nasclustergui.core.waiting import wait_for, wait_for_progress
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.commands import volume_heal_info
from nasclustergui.subsystems.gluster.commands.heal import parse_heal_info
from nasclustergui.subsystems.gluster.commands.response import failed_on_non_utf8
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter
from nasclustergui.subsystems.gluster.split_brain import decode
from nasclustergui.subsystems.gluster.split_brain.checks import PlannedEntries, PlannedEntry
from nasclustergui.subsystems.gluster.split_brain.contents import AUTO_CHECKSUM_MAX_BYTES, read_checksums
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind

POLL_INTERVAL = 1.0  # seconds
RESOLVE_TIMEOUT = 20.0  # seconds for the copies of one entry to agree
STALL_TIMEOUT = 300.0  # seconds without another entry becoming identical before verification fails


def follow_split_brain_resolved(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the copies of the step's entries agree on a source. Raises NasError on timeout."""
    targets = from_args(PlannedEntries, step.driver_args)

    def find_pending() -> str:
        remaining = [planned for planned, copies in targets.read_copies(pool, job) if not _copies_agree(copies)]
        text = _("{path} is still in split-brain, although GlusterFS reported it as resolved.")
        return text.format(path=remaining[0]["shown"]) if remaining else ""

    error = partial(NasError, hint=_("Refresh the list. Another brick may have failed in the meantime."))
    wait_for(
        find_pending, job, timeout=RESOLVE_TIMEOUT, interval=POLL_INTERVAL, timeout_error=error, reports_progress=False
    )


def follow_split_brain_equal(pool: Pool, step: Step, job: Job) -> None:
    """Wait until all copies of the step's entries are identical and GlusterFS lists none. Raises NasError
    otherwise.
    """
    targets = from_args(PlannedEntries, step.driver_args)
    fewest = len(targets.entries) + 1
    remaining = list(targets.entries)

    def find_pending() -> str:
        nonlocal fewest, remaining
        remaining = [planned for planned, copies in targets.read_copies(pool, job) if not are_identical(copies)]
        job.report_progress(_("Comparing the copies"), 1 - len(remaining) / max(1, len(targets.entries)))
        fewest = min(fewest, len(remaining))
        return str(fewest) if remaining else ""

    wait_for_progress(find_pending, job, STALL_TIMEOUT, POLL_INTERVAL, lambda _count: _not_identical_error(remaining))
    _compare_contents(pool, targets, job)
    _ensure_not_listed(pool, targets, job)


def are_identical(copies: Sequence[BrickCopy]) -> bool:
    """Return whether all bricks have identical copies and none blames another."""
    if not all(copy.exists for copy in copies) or any(copy.blames for copy in copies):
        return False
    sizes = {copy.size for copy in copies if copy.type is FileType.FILE and not copy.arbiter}
    facts = {(copy.gfid, copy.type, copy.mode, copy.uid, copy.gid, copy.symlink_target) for copy in copies}
    return len(facts) == 1 and len(sizes) <= 1


def _copies_agree(copies: Sequence[BrickCopy]) -> bool:
    all_readable = not any(copy.read_error for copy in copies)
    return (
        all_readable
        and decode.classify_name_conflict(copies) is None
        and decode.classify_split_brain(copies) is SplitBrainKind.UNCLEAR  # they do not all blame each other
    )


def _not_identical_error(remaining: Sequence[PlannedEntry]) -> NasError:
    text = ngettext(
        "The copies of {n} entry are not identical yet: {paths}.",
        "The copies of {n} entries are not identical yet: {paths}.",
        len(remaining),
    )
    paths = ", ".join(planned["shown"] for planned in remaining[:3]) + (", …" if len(remaining) > 3 else "")
    return NasError(
        text.format(n=format_count(len(remaining)), paths=paths),
        hint=_("The split-brain is resolved, but the content has not been healed yet. Check the volume's heal status."),
    )


def _compare_contents(pool: Pool, targets: PlannedEntries, job: Job) -> None:
    """Verify that files up to `AUTO_CHECKSUM_MAX_BYTES` have the same checksum on all bricks."""
    volume = pool.read_volume(targets.volume, job)
    for planned, copies in targets.read_copies(pool, job):
        if copies[0].type is not FileType.FILE or max(copy.size for copy in copies) > AUTO_CHECKSUM_MAX_BYTES:
            continue
        checksums = read_checksums(
            pool,
            volume,
            SplitBrainEntry(
                heal_id=planned["item"], path="", set_number=0, kind=SplitBrainKind.UNCLEAR, copies=tuple(copies)
            ),
            job,
        )
        if len(set(checksums.values())) > 1:
            raise _not_identical_error([planned])


def _ensure_not_listed(pool: Pool, targets: PlannedEntries, job: Job) -> None:
    command = volume_heal_info(targets.volume, "split-brain")
    bricks = pool.query(
        command, lambda response: () if failed_on_non_utf8(response) else parse_heal_info(response), job
    )
    listed = {f"gfid:{gfid}" for brick in bricks for gfid, _path in brick.files}
    for planned in targets.entries:
        if planned["item"] in listed:
            text = _("GlusterFS still lists {path} as in split-brain.").format(path=planned["shown"])
            raise NasError(text, hint=_("Refresh the list and check the entry's copies."))


TASK_WAITERS: Mapping[str, TaskWaiter] = {
    WaitFor.SPLIT_BRAIN_RESOLVED: follow_split_brain_resolved,
    WaitFor.COPIES_IDENTICAL: follow_split_brain_equal,
}
