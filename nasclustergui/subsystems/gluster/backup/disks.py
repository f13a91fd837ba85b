"""Compare the machines' disks with the bricks in a backup. No I/O."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.machines.block_devices.bricks import BrickDirectory, BrickSearch, DataFilesystem
from nasclustergui.subsystems.gluster.rebuild.matching import OUTDATED_AFTER_SECONDS, lacks_most_files

_HASH_SPACE = 2**32


@dataclass(frozen=True)
class SavedBrick:
    """A brick and its file system, as resources/gluster/backup_facts.sh found them."""

    node: str
    volume: str
    volume_id: str
    set_index: int
    set_count: int
    host: str
    path: str
    mount_point: str
    device: str
    filesystem_type: str
    filesystem_uuid: str
    mount_options: str

    @classmethod
    def parse(cls, node: str, line: str) -> SavedBrick:
        volume, volume_id, set_index, set_count, *others = line.split("|")
        return cls(node, volume, volume_id, int(set_index), int(set_count), *others)

    @property
    def name(self) -> str:
        return f"{self.host}:{self.path}"

    @property
    def is_on_lvm(self) -> bool:
        return self.device.startswith("/dev/mapper/")

    def find_on(self, filesystem: DataFilesystem) -> BrickDirectory | None:
        wanted = (self.volume_id, self.path.removeprefix(self.mount_point))
        return next((found for found in filesystem.bricks if (found.volume_id, found.relative_path) == wanted), None)


@dataclass(frozen=True)
class MachineDisks:
    """What is on a machine's disks. `in_place` has the bricks that are at their former paths already."""

    search: BrickSearch
    in_place: Mapping[str, BrickDirectory]


@dataclass(frozen=True)
class LocatedBrick:
    """Where a brick is now.

    Attributes:
        filesystem: None if the administrator has mounted one that the search does not cover, such as ZFS.
        directory: None while its logical volume is inactive.
    """

    saved: SavedBrick
    filesystem: DataFilesystem | None
    directory: BrickDirectory | None

    @property
    def is_mounted(self) -> bool:
        return self.filesystem is None or bool(self.filesystem.mount_point)


def locate_bricks(bricks: Sequence[SavedBrick], machines: Mapping[str, MachineDisks]) -> list[LocatedBrick]:
    """Find each brick on its own machine. Raises InvalidInput instead of guessing."""
    return [_locate(brick, machines[brick.node], bricks) for brick in bricks]


def _locate(brick: SavedBrick, disks: MachineDisks, bricks: Sequence[SavedBrick]) -> LocatedBrick:
    other_uuids = {other.filesystem_uuid for other in bricks} - {brick.filesystem_uuid}
    holders = [filesystem for filesystem in disks.search.filesystems if brick.find_on(filesystem)]
    candidates = [filesystem for filesystem in holders if filesystem.uuid == brick.filesystem_uuid]
    if brick.is_on_lvm and len(candidates) > 1:  # Snapshots have the UUID of their origin.
        candidates = [filesystem for filesystem in candidates if filesystem.device == brick.device]
    elif not candidates:  # The disk was copied or replaced. With several sets, only the administrator knows its place.
        candidates = [
            filesystem
            for filesystem in holders
            if filesystem.uuid not in other_uuids
            and (brick.set_count == 1 or filesystem.mount_point == brick.mount_point)
        ]
    occupant = next((item for item in disks.search.filesystems if item.mount_point == brick.mount_point), None)
    if occupant:
        candidates = [occupant] if occupant in candidates else []
    in_place = disks.in_place.get(brick.path)
    if len(candidates) == 1 and candidates[0].mount_point in ("", brick.mount_point):
        return LocatedBrick(brick, candidates[0], in_place if occupant and in_place else brick.find_on(candidates[0]))
    if in_place and in_place.volume_id == brick.volume_id and not holders:
        return LocatedBrick(brick, filesystem=None, directory=in_place)
    if disks.search.inactive_lvm and brick.is_on_lvm and not occupant:
        expected = DataFilesystem(brick.device, brick.device, brick.filesystem_type, brick.filesystem_uuid)
        return LocatedBrick(brick, expected, directory=None)
    advice = _("Attach its disk, or mount it at {path}. If it is lost, restore the cluster without {node}.")
    raise InvalidInput(
        _("No disk of {node} holds the brick {brick}.").format(node=brick.node, brick=brick.name),
        hint=join_sentences(
            *_describe_disks(disks.search, bricks), advice.format(path=brick.mount_point, node=brick.node)
        ),
    )


def _describe_disks(search: BrickSearch, bricks: Sequence[SavedBrick]) -> Iterator[str]:
    volume_ids = {brick.volume_id for brick in bricks}
    for filesystem in search.filesystems:
        owners = [
            brick.name for brick in bricks if brick.filesystem_uuid == filesystem.uuid and brick.find_on(filesystem)
        ]
        if owners:
            yield _("{disk} holds {bricks}.").format(disk=filesystem.device, bricks=", ".join(owners))
        elif any(found.volume_id in volume_ids for found in filesystem.bricks):
            yield _("{disk} holds a brick of this cluster that the backup does not list.").format(
                disk=filesystem.device
            )
        elif filesystem.bricks:
            yield _foreign_disk_text(filesystem.device)
        elif filesystem.device in search.unreadable:
            yield _("{disk} cannot be read.").format(disk=filesystem.device)


def _foreign_disk_text(disk: str) -> str:
    return _("{disk} holds a brick of another cluster, or of a volume that is newer than the backup.").format(disk=disk)


def check_other_bricks(
    located: Sequence[LocatedBrick], machines: Mapping[str, MachineDisks], created_at: float
) -> list[str]:
    """Describe the unknown bricks that were in service after the backup. Raises InvalidInput for one of its volumes."""
    volumes = {item.saved.volume_id: item.saved.volume for item in located}
    notes = []
    for node, disks in machines.items():
        own = [item for item in located if item.saved.node == node]
        origin_uuids = {item.saved.filesystem_uuid for item in own if item.saved.is_on_lvm}
        for filesystem in disks.search.filesystems:
            used = [item.saved.find_on(filesystem) for item in own if item.filesystem == filesystem]
            is_snapshot = not used and filesystem.uuid in origin_uuids
            for found in filesystem.bricks:
                if is_snapshot or found in used or 0 < found.last_active_at < created_at:
                    continue
                if found.volume_id in volumes:
                    evidence = _("{disk} holds a brick of this cluster that the backup does not list.")
                    raise _older_backup_error(
                        volumes[found.volume_id], evidence.format(disk=f"{node}:{filesystem.device}")
                    )
                notes.append(_foreign_disk_text(f"{node}:{filesystem.device}"))
    advice = _(
        "Do not wipe these disks. Use a newer backup, or create a new volume and copy the files into it from one "
        "current data brick of each set, without .glusterfs. Dispersed and sharded volumes cannot be copied that way."
    )
    return [join_sentences(*dict.fromkeys(notes), advice)] if notes else []


def require_current_layout(located: Sequence[LocatedBrick]) -> None:
    """Raise InvalidInput if a set is missing, or the bricks show that their volume has changed since the backup."""
    for volume, set_count in {item.saved.volume: item.saved.set_count for item in located}.items():
        sets = [
            [item for item in located if (item.saved.volume, item.saved.set_index) == (volume, index)]
            for index in range(set_count)
        ]
        if not all(sets):
            raise InvalidInput(
                _("Some files of {volume} are only on nodes that are not restored.").format(volume=volume)
            )
        if not all(item.directory for members in sets for item in members):
            continue
        ranges = {item.directory.hash_range for members in sets for item in members if item.directory}
        if _has_hole([text for text in ranges if text]):
            raise _older_backup_error(volume, _("Its bricks show that files have been moved to further bricks."))
        last_active_at = max(item.directory.last_active_at for members in sets for item in members if item.directory)
        for members in sets:
            directories = {item.saved: item.directory for item in members if item.directory}
            _require_no_retired_brick(directories)
            if all(item.is_mounted for item in members):  # Only then are the samples complete.
                _require_no_emptied_brick(directories)
            if all(_was_drained(found, last_active_at) for found in directories.values()):
                evidence = _("{brick} seems to have been removed after the backup.")
                raise _older_backup_error(volume, evidence.format(brick=members[0].saved.name))


def _was_drained(found: BrickDirectory, volume_active_at: int) -> bool:
    return not found.hash_range.strip("0") and 0 < found.last_active_at < volume_active_at - OUTDATED_AFTER_SECONDS


def _has_hole(hash_ranges: Sequence[str]) -> bool:
    """Return whether some file names belong to no brick. A volume that was never mounted has no ranges."""
    covered = 0
    for start, end in sorted((int(text[:8], 16), int(text[8:], 16)) for text in hash_ranges):
        if start <= covered:
            covered = max(covered, end + 1)
    return bool(hash_ranges) and covered < _HASH_SPACE


def _require_no_retired_brick(members: Mapping[SavedBrick, BrickDirectory]) -> None:
    """A brick that was replaced lacks changes that the others do not list as pending, so no heal would repair it."""
    for brick, found in members.items():
        limit = found.last_active_at + OUTDATED_AFTER_SECONDS
        later = [other for other in members.values() if other.last_active_at > limit]
        if later and all(other.last_synced_at > limit for other in later):
            if found.is_blank:
                raise _emptied_brick_error(brick)
            text = _("{brick} was taken out of service after the backup. You can restore the cluster without {node}.")
            raise _older_backup_error(brick.volume, text.format(brick=brick.name, node=brick.node))


def _require_no_emptied_brick(members: Mapping[SavedBrick, BrickDirectory]) -> None:
    """Clients would take it for a good copy. A partner that failed early may have files that were deleted later."""
    for brick, found in members.items():
        limit = found.last_active_at - OUTDATED_AFTER_SECONDS
        partners = [other for saved, other in members.items() if saved != brick and other.last_active_at >= limit]
        witnesses = [other for other in partners if other.sample]
        if witnesses and all(lacks_most_files(found, other) for other in witnesses):
            raise _emptied_brick_error(brick)


def _emptied_brick_error(brick: SavedBrick) -> InvalidInput:
    text = _("{brick} lacks most of the files that its replicas have.").format(brick=brick.name)
    hint = _("Restore the cluster without {node}, and rebuild that afterwards.").format(node=brick.node)
    return InvalidInput(text, hint=hint)


def _older_backup_error(volume: str, evidence: str) -> InvalidInput:
    advice = _("With this backup, clients would miss files. Use a newer one. The files on the disks are unchanged.")
    text = _("The backup is older than the layout of volume {volume}.").format(volume=volume)
    return InvalidInput(text, hint=join_sentences(evidence, advice))
