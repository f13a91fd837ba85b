"""Give each of the lost peer's bricks a directory on the machine: its own, or an empty one. No I/O."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from posixpath import dirname

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.bricks import BrickDirectory, DataFilesystem
from nasclustergui.machines.block_devices.model import THIN_USABLE_PERCENT, BrickDiskSpec
from nasclustergui.machines.block_devices.remount import remount_steps
from nasclustergui.machines.block_devices.steps import brick_disk_consequences, brick_disk_steps, missing_packages
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem.rebuild import RebuildSteps
from nasclustergui.subsystems.gluster.disk_replacement.plans import PREPARE_SCRIPT
from nasclustergui.subsystems.gluster.disk_replacement.validation import required_bytes
from nasclustergui.subsystems.gluster.plans.steps import timestamp_suffix
from nasclustergui.subsystems.gluster.postconditions import directory_exists
from nasclustergui.subsystems.gluster.rebuild.matching import can_fill, is_outdated, match_filesystems
from nasclustergui.subsystems.gluster.rebuild.model import BrickSlot, PeerRebuildFacts

_REQUIRE_IDLE = '! served_paths | grep -qxF -- "$1" || { echo "$1 is in use by a brick process" >&2; exit 1; }\n'
_PREPARE_ON_SYSTEM_DISK = 'umask 022 && { [ -z "$3" ] || mv -T "$1" "$3"; } && mkdir -p "$1" && ! ls -A "$1" | grep .'


@dataclass(frozen=True)
class BrickPlacement:
    """Where a brick will be. `filesystem` is None if its disk was not found, or is no block device of its own."""

    slot: BrickSlot
    mount_point: str
    filesystem: DataFilesystem | None = None
    was_found: bool = False
    is_outdated: bool = False

    @property
    def starts_empty(self) -> bool:
        return self.is_outdated or not self.was_found


def place_bricks(facts: PeerRebuildFacts) -> tuple[BrickPlacement, ...]:
    """Find the bricks that the machine's glusterd does not have yet. Raises InvalidInput."""
    slots = [slot for slot in facts.slots if not facts.is_filled(slot) or _is_idle_and_unfit(facts, slot)]
    matches = match_filesystems(facts.slots, facts.search.filesystems, facts.references) if slots else {}
    return tuple(_place(facts, slot, matches) for slot in slots)


def _is_idle_and_unfit(facts: PeerRebuildFacts, slot: BrickSlot) -> bool:
    """Check a brick that is in place but has not started, as when someone has mounted its disk by hand."""
    found = facts.in_place[slot.brick.path]
    is_fit = can_fill(slot, found, facts.references) and not _is_outdated(facts, slot, found)
    is_idle = slot.brick.online is False and slot.brick.path not in facts.machine.served_paths
    return is_idle and not is_fit


def _place(facts: PeerRebuildFacts, slot: BrickSlot, matches: Mapping[str, DataFilesystem]) -> BrickPlacement:
    path = slot.brick.path
    mount_point = _former_mount_point(facts, slot)
    found: BrickDirectory | None = facts.in_place.get(path)
    for candidate, filesystem in matches.items():
        for brick in filesystem.bricks:
            if candidate + brick.relative_path == path:
                mount_point = candidate
                found = brick
    placement = BrickPlacement(slot, mount_point, matches.get(mount_point))
    if found is None:
        if path in facts.occupied_paths:
            text = _("{path} on {node} is not empty.").format(path=path, node=facts.node)
            raise InvalidInput(text, hint=_("It is not a brick. Rename it, then try again."))
        return placement
    if not can_fill(slot, found, facts.references):
        text = _("{path} on {node} is a brick of another cluster, volume or set.").format(path=path, node=facts.node)
        raise InvalidInput(text, hint=_("Unmount its disk, and attach the right one."))
    return replace(placement, was_found=True, is_outdated=_is_outdated(facts, slot, found))


def _is_outdated(facts: PeerRebuildFacts, slot: BrickSlot, found: BrickDirectory) -> bool:
    return slot.brick.path in facts.outdated_paths or is_outdated(slot, found, facts.references)


def _former_mount_point(facts: PeerRebuildFacts, slot: BrickSlot) -> str:
    paths = (member.relative_paths.get(slot.brick.name) for member in facts.members.values())
    if relative_path := next(filter(None, paths), ""):
        return slot.brick.path.removesuffix(relative_path) or "/"
    return dirname(slot.brick.path)


def disk_steps(facts: PeerRebuildFacts, placements: Sequence[BrickPlacement]) -> RebuildSteps:
    """Mount or format the disks, and create the empty directories. Raises InvalidInput if a disk is missing."""
    survey = facts.survey
    found = {item.mount_point: item.filesystem for item in placements if item.filesystem}
    steps: list[Step] = []
    for path, filesystem in sorted(found.items()):
        _require_mountable(facts, filesystem, path)
        steps += remount_steps(survey, filesystem, path)
    available = {"/", *found, *survey.mount_points}
    specs = _assign_blank_disks(
        facts, [item for item in placements if not item.was_found and item.mount_point not in available]
    )
    steps += brick_disk_steps(survey, specs)
    steps += (_directory_step(facts.node, item) for item in placements if item.starts_empty)
    consequences = list(brick_disk_consequences(survey, specs))
    if placements and (unused := join_sentences(*_describe_unused_disks(facts, placements))):
        consequences.append(Consequence(Severity.WARN, _("Some disks are left as they are"), unused))
    return RebuildSteps(
        packages=missing_packages(survey, specs),
        steps=tuple(steps),
        consequences=tuple(consequences),
        used_disks=tuple(spec.device for spec in specs),
    )


def _require_mountable(facts: PeerRebuildFacts, filesystem: DataFilesystem, path: str) -> None:
    if filesystem.mount_point != path and path in facts.survey.mount_points:
        text = _("{disk} belongs at {path}, where something else is mounted.").format(disk=filesystem.device, path=path)
        raise InvalidInput(text, hint=_("Unmount it, and remove it from /etc/fstab."))


def _assign_blank_disks(facts: PeerRebuildFacts, homeless: Sequence[BrickPlacement]) -> list[BrickDiskSpec]:
    """Give the largest disk to the mount point that needs the most space. A partly prepared disk keeps its own."""
    survey = facts.survey
    specs = {
        disk.preparation.mount_point: BrickDiskSpec(disk.path, disk.preparation.mount_point, disk.preparation.thin)
        for disk in survey.preparable_devices
        if disk.preparation and any(item.mount_point == disk.preparation.mount_point for item in homeless)
    }
    offered = [name for name in facts.target.blank_disks if survey.require_device(name).preparation is None]
    offered.sort(key=lambda name: -survey.require_device(name).size)
    for item in sorted(homeless, key=lambda item: -_required_bytes(item)):
        if item.mount_point in specs:
            continue
        if not offered:
            raise _missing_disk_error(facts, item.slot)
        name = offered.pop(0)
        is_thin = any(brick.device.startswith("/dev/mapper/brick_") for brick in item.slot.partners)
        if survey.require_device(name).size * (THIN_USABLE_PERCENT / 100 if is_thin else 1) < _required_bytes(item):
            text = _("{disk} on {node} is too small for the {size} that the other bricks of the set use.")
            raise InvalidInput(text.format(disk=name, node=facts.node, size=format_size(_required_bytes(item))))
        specs[item.mount_point] = BrickDiskSpec(name, item.mount_point, thin=is_thin, replaces_disk=True)
    return list(specs.values())


def _required_bytes(placement: BrickPlacement) -> int:
    return required_bytes(placement.slot.volume, placement.slot.brick) or 0


def _missing_disk_error(facts: PeerRebuildFacts, slot: BrickSlot) -> InvalidInput:
    text = _("No disk of {node} holds the brick {brick}.").format(node=facts.node, brick=slot.brick.name)
    blank = ", ".join(disk.path for disk in facts.survey.blank_devices)
    has_unused_filesystem = any(not (item.mount_point or item.bricks) for item in facts.search.filesystems)
    mount_advice = _("To use a disk that is already formatted, mount it at {path} and add it to /etc/fstab.")
    hint = join_sentences(
        *_describe_unused_disks(facts, place_bricks(facts)),
        _("Attach its disk. If that is lost, choose a blank disk in its place."),
        mount_advice.format(path=_former_mount_point(facts, slot)) if has_unused_filesystem else "",
        _("Blank disks: {disks}.").format(disks=blank) if blank else "",
    )
    return InvalidInput(text, hint=hint, field="disk")


def _describe_unused_disks(facts: PeerRebuildFacts, placements: Sequence[BrickPlacement]) -> Iterator[str]:
    volume_ids = {volume.uuid for volume in facts.state.volumes}
    used_disks = {item.filesystem.disk for item in placements if item.filesystem}
    for filesystem in facts.search.filesystems:
        if filesystem.mount_point or filesystem.disk in used_disks:
            continue
        if filesystem.device in facts.search.unreadable:
            text = _("{disk} cannot be read.")
        elif any(brick.volume_id in volume_ids for brick in filesystem.bricks):
            text = _("{disk} holds a brick of this cluster, but none that this node needs.")
        elif filesystem.bricks:
            text = _("{disk} holds a brick of another cluster or of a deleted volume.")
        else:
            text = _("{disk} holds no brick.")
        yield text.format(disk=filesystem.device)


def _directory_step(node: str, placement: BrickPlacement) -> Step:
    path = placement.slot.brick.path
    backup = f"{path}.before-{timestamp_suffix()}" if placement.is_outdated else ""
    title = _("Rename the old directory and prepare {path} on {node}") if backup else _("Prepare {path} on {node}")
    script = _PREPARE_ON_SYSTEM_DISK if placement.mount_point == "/" else PREPARE_SCRIPT
    if backup:  # A command of an interrupted run may have started the brick since the plan was made.
        script = load_compact_script("gluster", "served_paths.sh") + _REQUIRE_IDLE + script
    command = shell(script, path, placement.mount_point, backup)
    step = Step(title.format(path=path, node=node), node, command, "nodes", risk=Risk.CAUTION if backup else Risk.SAFE)
    return step.with_postconditions(directory_exists(path))
