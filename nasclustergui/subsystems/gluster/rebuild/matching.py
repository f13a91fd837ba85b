"""Decide which file system belongs at which mount point, and whether a brick on it is current. No I/O.

A brick carries the ID of its volume, but not its position in it. That follows from the files and the hash range that it
shares with the other bricks of its set. `references` describes those other bricks, by name.
"""

from collections.abc import Mapping, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.machines.block_devices.bricks import SAMPLE_SIZE, BrickDirectory, DataFilesystem
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES
from nasclustergui.subsystems.gluster.rebuild.model import BrickSlot
from nasclustergui.subsystems.gluster.snapshot_devices import is_snapshot_device

References = Mapping[str, BrickDirectory]
# Allows for clocks that differ, and for the last changes before a power cut, which are still in the file system's log.
OUTDATED_AFTER_SECONDS = 300


def match_filesystems(
    slots: Sequence[BrickSlot], filesystems: Sequence[DataFilesystem], references: References
) -> dict[str, DataFilesystem]:
    """Return the file system for each mount point. Raises InvalidInput instead of guessing."""
    candidates = {}
    for filesystem in filesystems:
        if is_snapshot_device(filesystem.device) and not filesystem.mount_point:
            continue
        if paths := _possible_mount_points(filesystem, slots, references):
            if filesystem.mount_point and filesystem.mount_point not in paths:
                text = _("{disk} is mounted at {path}, but its bricks belong at {paths}.")
                text = text.format(disk=filesystem.device, path=filesystem.mount_point, paths=", ".join(sorted(paths)))
                raise InvalidInput(text, hint=_("Unmount it, and remove it from /etc/fstab."))
            candidates[filesystem] = paths
    matches = {filesystem.mount_point: filesystem for filesystem in candidates if filesystem.mount_point}
    while remaining := {
        filesystem: free
        for filesystem, paths in candidates.items()
        if filesystem not in matches.values() and (free := paths - matches.keys())
    }:
        filesystem = min(remaining, key=lambda candidate: len(remaining[candidate]))
        paths = remaining[filesystem]
        rivals = [other for other in remaining if remaining[other] == paths]
        retired = [other for other in rivals if _is_retired(other, references)]
        if retired and len(rivals) - len(retired) >= len(paths):
            del candidates[retired[0]]
            continue
        has_files = any(brick.sample for other in rivals for brick in other.bricks)
        if len(rivals) > len(paths) or (len(paths) > 1 and has_files):
            text = _("It is not clear which disk belongs where. Disks: {disks}. Mount points: {paths}.")
            text = text.format(disks=", ".join(other.device for other in rivals), paths=", ".join(sorted(paths)))
            raise InvalidInput(text, hint=_("Mount the right disks at their former mount points, then try again."))
        matches[min(paths)] = filesystem
    return matches


def _is_retired(filesystem: DataFilesystem, references: References) -> bool:
    """Return whether its bricks are as a shrink leaves them: without a hash range, and with no file of another set."""
    known_files = {gfid for other in references.values() for gfid in other.sample | other.synced_sample}
    return not any(found.hash_range.strip("0") or found.sample & known_files for found in filesystem.bricks)


def _possible_mount_points(filesystem: DataFilesystem, slots: Sequence[BrickSlot], references: References) -> set[str]:
    by_brick = (
        {
            slot.brick.path.removesuffix(found.relative_path)
            for slot in slots
            if slot.brick.path.endswith(found.relative_path) and can_fill(slot, found, references)
        }
        - {""}
        for found in filesystem.bricks
    )
    known = [paths for paths in by_brick if paths]
    return (set.intersection(*known) or set.union(*known)) if known else set()


def can_fill(slot: BrickSlot, found: BrickDirectory, references: References) -> bool:
    """Return whether the directory belongs to the slot's volume, and nothing shows that it is from another set."""
    if found.volume_id != slot.volume.uuid:
        return False
    known = {brick.name: references[brick.name] for brick in slot.volume.bricks if brick.name in references}
    same_files = {name for name, other in known.items() if found.sample & (other.sample | other.synced_sample)}
    same_range = {name for name, other in known.items() if found.hash_range == other.hash_range}
    has_range = bool(found.hash_range.strip("0"))  # A set has none until the first rebalance.
    relatives = same_files or (same_range if has_range else set())
    return not relatives or any(brick.name in relatives for brick in slot.volume.brick_set_of(slot.brick.name))


def is_outdated(slot: BrickSlot, found: BrickDirectory, references: References) -> bool:
    """Return whether the directory lacks changes that its replicas believe it to have, which no heal would repair.

    That is so if another disk has served in its place meanwhile, or if it was emptied. The fragments of a dispersed
    volume have versions, so GlusterFS notices it there.
    """
    replicas = [references[brick.name] for brick in slot.partners if brick.name in references]
    replicas = [replica for replica in replicas if not replica.is_blank]
    if replicas and found.is_blank:
        return True
    if slot.volume.type not in REPLICATED_TYPES or not replicas:
        return False
    return all(
        replica.last_synced_at > found.last_active_at + OUTDATED_AFTER_SECONDS or lacks_most_files(found, replica)
        for replica in replicas
    )


def lacks_most_files(found: BrickDirectory, replica: BrickDirectory) -> bool:
    # A full sample says nothing about the GFIDs above its highest.
    is_complete = len(found.sample) < SAMPLE_SIZE
    expected = {gfid for gfid in replica.synced_sample if is_complete or gfid <= max(found.sample)}
    return len(expected - found.sample) > len(expected) / 2
