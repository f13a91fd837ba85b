"""The precondition for resolving a split-brain."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.checks import SameVolume, VolumeStarted
from nasclustergui.subsystems.gluster.commands import volume_status
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.split_brain import decode, read
from nasclustergui.subsystems.gluster.split_brain.model import BrickCopy, FileType, SplitBrainEntry, SplitBrainKind

# An entry as the user saw it: "item" (its ID in commands), "shown" (its path for display), "kind", and "copies"
# (a fingerprint of each brick's copy).
PlannedEntry = Mapping[str, Any]


@stored_as(volume_uuid="id")
@dataclass(frozen=True)
class PlannedEntries:
    """The entries that a step resolves."""

    volume: str
    volume_uuid: str
    entries: Annotated[Sequence[PlannedEntry], JSON]  # JSON preserves names that are not UTF-8.

    def read_copies(self, pool: Pool, job: Job) -> Iterator[tuple[PlannedEntry, Sequence[BrickCopy]]]:
        """Yield each entry with its current copies."""
        volume = pool.read_volume(self.volume, job)
        brick_ids = read.read_brick_ids(pool, volume, job)
        for brick_set in volume.brick_sets:
            names = {brick.name for brick in brick_set}
            if set_entries := [planned for planned in self.entries if names & set(planned["copies"])]:
                items = [planned["item"] for planned in set_entries]
                copies = read.read_set_copies(pool, brick_set, items=items, brick_ids=brick_ids, job=job)
                yield from ((planned, copies[planned["item"]]) for planned in set_entries)


class SplitBrainUnchanged(PlannedEntries, Check[Pool], precondition="split_brain_unchanged"):
    """The entries are still in split-brain, their copies are as displayed, and their bricks are online."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        for check in (SameVolume(self.volume, self.volume_uuid), VolumeStarted(self.volume)):
            if difference := check.find_difference(pool, step, job):
                return difference
        volume = pool.read_volume(self.volume, job)
        needed = {brick for planned in self.entries for brick in planned["copies"]}
        if down := next((brick.name for brick in _offline_bricks(pool, volume, job) if brick.name in needed), ""):
            return _("{brick} is offline, so its copies cannot be replaced now.").format(brick=down)
        differences = (_describe_change(planned, copies) for planned, copies in self.read_copies(pool, job))
        return next(filter(None, differences), "")


def same_split_brain(volume: Volume, entries: Sequence[SplitBrainEntry]) -> SplitBrainUnchanged:
    planned = [
        {
            "item": entry.heal_id,
            "shown": entry.display_path,
            "kind": entry.kind,
            "copies": {copy.brick: fingerprint(copy) for copy in entry.copies},
        }
        for entry in entries
    ]
    return SplitBrainUnchanged(volume.name, volume.uuid, planned)


def fingerprint(copy: BrickCopy) -> str:
    """Return the properties that must be unchanged when the plan runs. A directory's size and times are excluded."""
    metadata = f"{copy.gfid} {copy.mode:o} {copy.uid}:{copy.gid}"
    if copy.type is FileType.DIRECTORY or not copy.exists:
        return metadata
    return f"{metadata} {copy.size} {copy.mtime_ns}"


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
