"""Checks before a split-brain is resolved, and verification afterwards.

The checks return a sentence on what is wrong, or "" if the condition holds.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.commands import volume_heal_info, volume_status
from nasclustergui.subsystems.gluster.commands.heal import parse_heal_info
from nasclustergui.subsystems.gluster.commands.response import failed_on_non_utf8
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.pool import Pool, PreconditionCheck, TaskWaiter
from nasclustergui.subsystems.gluster.preconditions import first_violation
from nasclustergui.subsystems.gluster.split_brain import decode, read
from nasclustergui.subsystems.gluster.split_brain.contents import AUTO_CHECKSUM_MAX_BYTES, read_checksums
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.plans import fingerprint, planned_entries
from nasclustergui.subsystems.gluster.step_conditions import Require, all_of

POLL_INTERVAL = 1.0  # seconds
RESOLVE_TIMEOUT = 20.0  # seconds for the copies of one entry to agree
STALL_TIMEOUT = 300.0  # seconds without another entry becoming identical before verification fails

# An entry as the user saw it: "item" (its ID in commands), "shown" (its path for display), "kind", and "copies"
# (a fingerprint of each brick's copy).
PlannedEntry = Mapping[str, Any]


def split_brain_unchanged(pool: Pool, step: Step, job: Job) -> str:
    """Check that the entries are still in split-brain, their copies are as displayed, and their bricks are online.

    Step args: volume, id, entries (see `plans`).
    """
    state = pool.read_volumes_and_peers(job)
    reason = first_violation(all_of(Require.VOLUME_UUID_UNCHANGED, Require.VOLUME_STARTED), step.driver_args, state)
    volume = state.volume(step.driver_args["volume"])
    if reason or volume is None:
        return reason
    needed = {brick for planned in planned_entries(step.driver_args) for brick in planned["copies"]}
    if down := next((brick.name for brick in _offline_bricks(pool, volume, job) if brick.name in needed), ""):
        return _("{brick} is offline, so its copies cannot be replaced now.").format(brick=down)
    differences = (_describe_change(planned, copies) for planned, copies in _read_current_copies(pool, step, job))
    return next(filter(None, differences), "")


def follow_split_brain_resolved(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the copies of the step's entries agree on a source. Raises NasError on timeout."""
    deadline = time.monotonic() + RESOLVE_TIMEOUT
    while True:
        remaining = [planned for planned, copies in _read_current_copies(pool, step, job) if not _copies_agree(copies)]
        if not remaining:
            return
        if time.monotonic() > deadline:
            text = _("{path} is still in split-brain, although GlusterFS reported it as resolved.")
            hint = _("Refresh the list. Another brick may have failed in the meantime.")
            raise NasError(text.format(path=remaining[0]["shown"]), hint=hint)
        job.sleep(POLL_INTERVAL)


def follow_split_brain_equal(pool: Pool, step: Step, job: Job) -> None:
    """Wait until all copies of the step's entries are identical and GlusterFS lists none. Raises NasError
    otherwise.
    """
    entries = planned_entries(step.driver_args)
    fewest = len(entries) + 1
    last_progress_at = time.monotonic()
    while True:
        remaining = [planned for planned, copies in _read_current_copies(pool, step, job) if not are_identical(copies)]
        job.report_progress(_("Comparing the copies"), 1 - len(remaining) / max(1, len(entries)))
        if not remaining:
            break
        if len(remaining) < fewest:
            fewest = len(remaining)
            last_progress_at = time.monotonic()
        if time.monotonic() - last_progress_at > STALL_TIMEOUT:
            raise _not_identical_error(remaining)
        job.sleep(POLL_INTERVAL)
    _compare_contents(pool, step, job)
    _ensure_not_listed(pool, step, job)


def are_identical(copies: Sequence[BrickCopy]) -> bool:
    """Return whether all bricks have identical copies and none blames another."""
    if not all(copy.exists for copy in copies) or any(copy.blames for copy in copies):
        return False
    sizes = {copy.size for copy in copies if copy.type is FileType.FILE and not copy.arbiter}
    facts = {(copy.gfid, copy.type, copy.mode, copy.uid, copy.gid, copy.symlink_target) for copy in copies}
    return len(facts) == 1 and len(sizes) <= 1


def _describe_change(planned: PlannedEntry, copies: Sequence[BrickCopy]) -> str:
    path = planned["shown"]
    for copy in copies:
        if copy.read_error:
            text = _("The copy of {path} on {brick} cannot be read: {reason}")
            return text.format(path=path, brick=copy.brick, reason=copy.read_error)
        if fingerprint(copy) != planned["copies"].get(copy.brick, ""):
            return _("The copy of {path} on {brick} has changed since it was displayed.").format(
                path=path, brick=copy.brick
            )
    if not _is_still_split(SplitBrainKind(planned["kind"]), copies):
        return _("{path} is no longer in split-brain.").format(path=path)
    return ""


def _is_still_split(kind: SplitBrainKind, copies: Sequence[BrickCopy]) -> bool:
    if kind in (SplitBrainKind.GFID, SplitBrainKind.TYPE):
        return decode.classify_name_conflict(copies) is kind
    current = decode.classify_split_brain(copies)
    # A directory whose entries have been merged in the meantime still has its metadata split-brain.
    return current is kind or (kind is SplitBrainKind.ENTRY_AND_METADATA and current is SplitBrainKind.METADATA)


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


def _compare_contents(pool: Pool, step: Step, job: Job) -> None:
    """Verify that files up to `AUTO_CHECKSUM_MAX_BYTES` have the same checksum on all bricks."""
    volume = pool.read_volume(step.driver_args["volume"], job)
    for planned, copies in _read_current_copies(pool, step, job):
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


def _ensure_not_listed(pool: Pool, step: Step, job: Job) -> None:
    command = volume_heal_info(step.driver_args["volume"], "split-brain")
    bricks = pool.query(
        command, lambda response: () if failed_on_non_utf8(response) else parse_heal_info(response), job
    )
    listed = {f"gfid:{gfid}" for brick in bricks for gfid, _path in brick.files}
    for planned in planned_entries(step.driver_args):
        if planned["item"] in listed:
            text = _("GlusterFS still lists {path} as in split-brain.").format(path=planned["shown"])
            raise NasError(text, hint=_("Refresh the list and check the entry's copies."))


def _read_current_copies(pool: Pool, step: Step, job: Job) -> Iterator[tuple[PlannedEntry, Sequence[BrickCopy]]]:
    """Yield each of the step's entries with its current copies."""
    volume = pool.read_volume(step.driver_args["volume"], job)
    entries = planned_entries(step.driver_args)
    brick_ids = read.read_brick_ids(pool, volume, job)
    for brick_set in volume.brick_sets:
        names = {brick.name for brick in brick_set}
        set_entries = [planned for planned in entries if names & set(planned["copies"])]
        copies = (
            read.read_set_copies(
                pool, brick_set, items=[planned["item"] for planned in set_entries], brick_ids=brick_ids, job=job
            )
            if set_entries
            else {}
        )
        yield from ((planned, copies[planned["item"]]) for planned in set_entries)


def _offline_bricks(pool: Pool, volume: Volume, job: Job) -> list[Brick]:
    """Return the offline bricks, including those of disconnected peers, which `volume status` omits."""
    reports = pool.query(volume_status(volume.name), parse_status, job)
    up = {(brick.host_uuid, brick.path) for report in reports for brick in report.bricks if brick.online}
    up |= {(brick.host, brick.path) for report in reports for brick in report.bricks if brick.online}
    return [
        brick
        for brick in volume.bricks
        if (brick.host_uuid, brick.path) not in up and (brick.host, brick.path) not in up
    ]


# The names of the functions in these tables are stored in plans and must not change.

# The preconditions that are checked just before a step runs, selected by `Step.precondition`.
PRECONDITIONS: tuple[PreconditionCheck, ...] = (split_brain_unchanged,)
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS: tuple[TaskWaiter, ...] = (follow_split_brain_resolved, follow_split_brain_equal)
