"""Replace the disk of bricks, with the plans of GlusterFS's own wizard. The bricks keep their paths. No I/O."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.cluster.storage.replace_disk.facts import BrickFacts, DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.steps import (
    ReplacementWork,
    finish_step,
    no_new_disk_error,
    record_step,
    retire_steps,
    take_out_effect,
    too_small_error,
)
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import THIN_USABLE_PERCENT, BrickDiskSpec, SurveyedDevice
from nasclustergui.machines.block_devices.plans import plan_prepare_disks
from nasclustergui.subsystems.gluster.disk_replacement.blank_disk import storage_after_preparation
from nasclustergui.subsystems.gluster.disk_replacement.model import FAULTS_WITH_INTACT_DISK, BrickFault
from nasclustergui.subsystems.gluster.disk_replacement.plans import (
    ResetPhase,
    plan_heal_and_verify,
    plan_reset,
    plan_unmount,
)
from nasclustergui.subsystems.gluster.disk_replacement.validation import find_diagnosed_brick, required_bytes
from nasclustergui.subsystems.gluster.model import VolumeType

_FULLEST_PERCENT = 95  # The file system needs room of its own, and GlusterFS keeps a reserve.
_SHRINKS_BELOW = 0.95


def brick_work(facts: DiskReplacementFacts, new: SurveyedDevice | None, cluster: str) -> ReplacementWork:
    """Raises InvalidInput."""
    disk = facts.disk
    is_mounted = disk.usage.use in facts.survey.mount_points
    if is_mounted and (disk.has_successor or all(_is_empty(brick) for brick in facts.bricks)):
        return _remaining_work(facts, cluster)
    for brick in facts.bricks:
        _require_other_copies(brick)
    unmount = [_plan_unmount(facts.bricks, cluster)] if is_mounted else []
    if new is None:
        if not unmount:
            raise no_new_disk_error(disk)
        work = _join([record_step(facts, None, is_taken_out=True)], unmount, [], take_out_effect())
        return work._replace(is_take_out=True)
    spec = BrickDiskSpec(new.path, disk.usage.use, thin=_needs_thin_lvm(facts, new), replaces_disk=True)
    size_warnings = _check_size(facts, new, thin=spec.thin)
    survey = replace(facts.survey, mount_points=facts.survey.mount_points - {spec.mount_point})
    plans = [*unmount, plan_prepare_disks(survey, [spec], cluster)]
    for brick in facts.bricks:
        storage = storage_after_preparation(survey, spec, brick.diagnosis.storage.path)
        prepared = replace(brick.diagnosis, fault=BrickFault.DIRECTORY_MISSING, storage=storage)
        plans.append(plan_reset(prepared, brick.findings.pool_state, cluster, replaces_disk=True))
    first = [record_step(facts, new, is_taken_out=True), *retire_steps(disk, new.serial)]
    work = _join(first, plans, [finish_step(disk)], plans[-1].effect)
    # That the bricks stay offline and fstab changes is what a replacement means.
    kept = [each for each in work.consequences if not any(each in plan.consequences for plan in unmount)]
    return work._replace(consequences=(*size_warnings, *kept))


def _join(first: Sequence[Step], plans: Sequence[Plan], last: Sequence[Step], effect: str) -> ReplacementWork:
    return ReplacementWork(
        steps=(*first, *(step for plan in plans for step in plan.steps), *last),
        effect=effect,
        locked_resources=tuple(dict.fromkeys(path for plan in plans for path in plan.locked_resources)),
        consequences=tuple(dict.fromkeys(each for plan in plans for each in plan.consequences)),
    )


def _is_empty(brick: BrickFacts) -> bool:
    return brick.diagnosis.fault in (BrickFault.DIRECTORY_MISSING, BrickFault.EMPTY_DIRECTORY)


def _require_other_copies(facts: BrickFacts) -> None:
    """A brick that still works is given up only while all others of its set are online."""
    volume, brick = find_diagnosed_brick(facts.findings.pool_state, facts.diagnosis)
    more_options = _("“Replace failed disk…” on the volume's page has more options.")
    if volume.type is VolumeType.DISTRIBUTE:
        text = _("Volume {volume} has no other copy of the files on this disk.").format(volume=volume.name)
        if brick.online:
            raise InvalidInput(
                text, hint=_("Add a brick on the new disk, then remove this one, which moves its files.")
            )
        raise InvalidInput(text, hint=more_options)
    if brick.name in facts.findings.bricks_with_unknown_heals:
        text = _("It is not known yet whether the other copies are complete.")
        raise InvalidInput(text, hint=_("That can take a minute after a failure.") + " " + more_options)
    if only_copy := facts.findings.only_good_copy_by_brick.get(brick.name):
        raise InvalidInput(only_copy.reason, hint=more_options)
    others = [member for member in volume.brick_set_of(brick.name) if member.name != brick.name]
    if facts.diagnosis.fault in FAULTS_WITH_INTACT_DISK and brick.online and not all(each.online for each in others):
        hint = _("Bring the other disks and nodes online, and wait until their copies are complete.")
        raise InvalidInput(_("The other copies are not complete, so this disk is still needed."), hint=hint)


def _plan_unmount(bricks: Sequence[BrickFacts], cluster: str) -> Plan:
    """That plan stops all bricks of the disk, but guards only the first against holding the only good copy."""
    first, *others = bricks
    unmount = plan_unmount(first.diagnosis, first.findings.pool_state, cluster, even_if_working=True)
    stops = [plan_reset(each.diagnosis, each.findings.pool_state, cluster, phase=ResetPhase.START) for each in others]
    guarded = {step.command: step for plan in stops for step in plan.steps}
    steps = (guarded.get(step.command, step) for step in unmount.steps)
    return replace(unmount, steps=tuple(steps))


def _needs_thin_lvm(facts: DiskReplacementFacts, new: SurveyedDevice) -> bool:
    """A single plain brick would end the volume's snapshots."""
    if new.preparation is not None:
        return new.preparation.thin
    has_snapshots = any(brick.findings.volume.thin_storage.pools for brick in facts.bricks)
    return facts.survey.was_thin(facts.disk.usage.use) or (has_snapshots and facts.survey.supports_thin)


def _check_size(facts: DiskReplacementFacts, new: SurveyedDevice, *, thin: bool) -> list[Consequence]:
    """Bricks that share a disk have peers that report their own shared disk's usage, so that is not added up."""
    percent = THIN_USABLE_PERCENT if thin else 100
    bricks = [find_diagnosed_brick(each.findings.pool_state, each.diagnosis) for each in facts.bricks]
    used = max(required_bytes(volume, brick) or 0 for volume, brick in bricks)
    needed = used * 100 * 100 // (percent * _FULLEST_PERCENT)
    if new.size < min(needed, facts.disk.identity.size or needed):
        raise too_small_error(facts.disk.node, new, min(needed, facts.disk.identity.size or needed))
    if new.size >= _SHRINKS_BELOW * facts.disk.identity.size:
        return []
    text = _("It has {size} instead of {old_size}, and the smallest disk limits the copies on all nodes.")
    text = text.format(size=format_size(new.size), old_size=format_size(facts.disk.identity.size))
    return [Consequence(Severity.WARN, _("The new disk is smaller, so its volumes may lose space"), text)]


def _remaining_work(facts: DiskReplacementFacts, cluster: str) -> ReplacementWork:
    """The new disk is mounted. A brick that has been reset already only needs its heal."""
    plans = [
        plan_heal_and_verify(brick.findings.volume, brick.diagnosis.brick, brick.findings.pool_state, cluster)
        if brick.diagnosis.fault in FAULTS_WITH_INTACT_DISK
        else plan_reset(brick.diagnosis, brick.findings.pool_state, cluster, replaces_disk=True)
        for brick in facts.bricks
    ]
    disk = facts.disk
    first = retire_steps(disk, disk.usage.identity.serial)
    return _join(first, plans, [finish_step(disk)], _("The replacement continues where it was interrupted."))
