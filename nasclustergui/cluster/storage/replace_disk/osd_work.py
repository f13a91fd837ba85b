"""Replace the disk of an OSD. No I/O."""

from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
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
from nasclustergui.core.failover_volumes import CRUSH_WEIGHT_BYTES, FAILOVER_COPIES, usable_bytes
from nasclustergui.core.i18n import _
from nasclustergui.core.osd_memory import lacks_memory
from nasclustergui.core.plan import Consequence, Step, as_stage
from nasclustergui.machines.block_devices.data_disks import DiskCondition
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.osds import replacement_steps as steps
from nasclustergui.subsystems.ceph.osds.disk_plans import (
    MIN_OSD_BYTES,
    check_can_add_osds,
    create_osd_step,
    drain_osd_step,
    emptied_osd_steps,
    release_osd_step,
)
from nasclustergui.subsystems.ceph.osds.memory import memory_steps
from nasclustergui.subsystems.ceph.osds.plans import data_movement_notice
from nasclustergui.subsystems.ceph.osds.safety import reason_against_giving_up
from nasclustergui.subsystems.share.holders.facts import OsdDisk
from nasclustergui.subsystems.share.holders.pool_settings import pool_setting_steps

_SAME_SIZE = 0.02  # Disks of one nominal size differ by less.
_MIB = 1 << 20


def osd_work(facts: DiskReplacementFacts, new: SurveyedDevice | None) -> ReplacementWork:
    """Raises InvalidInput."""
    disk = facts.disk
    assert facts.osd is not None
    assert disk.osd_id is not None
    ceph = facts.osd.ceph
    check_can_add_osds(ceph)
    osd = ceph.osd(disk.osd_id)
    if facts.osd.is_encrypted or (osd is not None and len(osd.devices) > 1):
        text = _("{osd} is encrypted, or uses several disks.").format(osd=disk.usage.use)
        raise InvalidInput(text, hint=_("Replace it with ceph-volume, so that it keeps that layout."))
    if osd is None:
        return _work_without_osd(facts, new)
    if successor := facts.successor_disk:
        return _remaining_work(facts, osd, successor)
    if disk.has_successor and disk.usage.condition is DiskCondition.WORKING and new is None:
        text = _("The new disk in {node} is prepared, but its service does not run.").format(node=disk.node)
        raise InvalidInput(text, hint=_("Restart {osd} on the Ceph page, and try again.").format(osd=disk.usage.use))
    if new is None:
        return _take_out(facts, osd)
    _require_size(facts, osd, new)
    has_room = facts.survey.has_own_memory_target or not lacks_memory(
        facts.survey.memory, facts.survey.running_osds + 1
    )
    if osd.is_up and disk.usage.condition is DiskCondition.WORKING and has_room:
        return _copy_first(facts, osd, new)
    return _recreate(facts, osd, new)


def _work(facts: DiskReplacementFacts, work: list[Step], effect: str) -> ReplacementWork:
    assert facts.osd is not None
    notice = data_movement_notice(facts.osd.ceph)
    return ReplacementWork(tuple(work), effect, ("ceph/osds", f"node/{facts.disk.node}/system"), (notice,))


def _old_disk_stage(work: Iterable[Step]) -> tuple[Step, ...]:
    return as_stage(_("Take the old disk out of service"), work)


def _new_disk_stage(work: Iterable[Step]) -> tuple[Step, ...]:
    return as_stage(_("Put the new disk into service"), work)


def _require_other_copies(ceph: CephState, osd: Osd) -> None:
    if reason := reason_against_giving_up(ceph, osd):
        hint = _("Bring the other disks and nodes online, and wait until their copies are complete.")
        raise InvalidInput(reason, hint=hint)


def _take_out(facts: DiskReplacementFacts, osd: Osd) -> ReplacementWork:
    assert facts.osd is not None
    if not osd.is_up:
        raise no_new_disk_error(facts.disk)
    _require_other_copies(facts.osd.ceph, osd)
    work = [record_step(facts, None, is_taken_out=True), *_old_disk_stage(steps.take_out_steps(facts.osd.ceph, osd))]
    return _work(facts, work, take_out_effect())._replace(consequences=(), is_take_out=True)


def _recreate(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> ReplacementWork:
    assert facts.osd is not None
    ceph = facts.osd.ceph
    _require_other_copies(ceph, osd)
    last_uuid = facts.disk.usage.content or facts.record(new, is_taken_out=True).content
    memory = memory_steps(facts.survey, added=0 if osd.is_up else 1)
    work = [
        record_step(facts, new, is_taken_out=True),
        *_old_disk_stage(steps.destroy_steps(ceph, osd, last_uuid)),
        *_new_disk_stage([*memory, create_osd_step(ceph, facts.survey, new, successor_of=osd)]),
        *_steps_after_recreation(facts, osd, new),
    ]
    effect = _("The new disk is filled from the other copies. People can keep working, but access may be slower.")
    if all(other.is_up for other in ceph.osds if other != osd and other.is_in):
        return _work(facts, work, effect)
    text = _("Some data may have only one copy left. If the old disk still works, put it back into service first.")
    warning = Consequence(Severity.CRITICAL, _("Another disk is offline too"), text)
    return _work(facts, work, _("The new disk is filled from the other copies."))._replace(consequences=(warning,))


def _steps_after_recreation(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> list[Step]:
    assert facts.osd is not None
    ceph = facts.osd.ceph
    resize = [steps.crush_weight_step(ceph, osd, new.size), *_settings_steps(facts, osd, new)]
    return [
        *_new_disk_stage([*steps.take_in_steps(ceph, osd), *(resize if _changes_size(facts, osd, new) else ())]),
        *retire_steps(facts.disk, new.serial),
        steps.wait_until_filled_step(ceph, facts.disk.node, new.path),
        steps.archive_crashes_step(ceph, osd),
        finish_step(facts.disk),
    ]


def _copy_first(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> ReplacementWork:
    assert facts.osd is not None
    work = [
        record_step(facts, new, is_taken_out=False),
        *_new_disk_stage([*memory_steps(facts.survey, added=1), create_osd_step(facts.osd.ceph, facts.survey, new)]),
        *_steps_after_addition(facts, osd, new),
    ]
    effect = _(
        "The new disk is filled while the old one keeps working, so no copy is missing at any time. "
        "Afterwards, you can pull the old one."
    )
    return _work(facts, work, effect)


def _steps_after_addition(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> list[Step]:
    """A further disk of the node first gives data to the new one, and only then takes as much from the old one."""
    assert facts.osd is not None
    disk = facts.disk
    ceph = facts.osd.ceph
    wait = steps.wait_until_filled_step(ceph, disk.node, new.path)
    has_survivor = any(other.host == osd.host and other != osd and new.path not in other.devices for other in ceph.osds)
    settings = _settings_steps(facts, osd, new) if _changes_size(facts, osd, new) else []
    return [
        *([wait] if has_survivor and osd.crush_weight else []),
        steps.crush_weight_step(ceph, osd, size=0),
        *_new_disk_stage(settings),
        wait,
        *_old_disk_stage([drain_osd_step(ceph, osd), *emptied_osd_steps(ceph, osd, is_reachable=True)]),
        *retire_steps(disk, new.serial),
        steps.archive_crashes_step(ceph, osd),
        finish_step(disk),
    ]


def _remaining_work(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> ReplacementWork:
    remaining_steps = _steps_after_recreation if facts.disk.has_successor else _steps_after_addition
    return _work(facts, remaining_steps(facts, osd, new), _("The replacement continues where it was interrupted."))


def _work_without_osd(facts: DiskReplacementFacts, new: SurveyedDevice | None) -> ReplacementWork:
    """The old OSD has been purged, by an interrupted plan or by hand."""
    disk = facts.disk
    assert facts.osd is not None
    assert disk.osd_id is not None
    assert disk.record is not None
    ceph = facts.osd.ceph
    purged = Osd(disk.osd_id, node=disk.node, uuid=disk.usage.content or disk.record.content)
    work = list(_old_disk_stage([release_osd_step(purged)]))
    if new is not None:
        work += _new_disk_stage([*memory_steps(facts.survey, added=1), create_osd_step(ceph, facts.survey, new)])
    successor = new or facts.successor_disk
    work += retire_steps(disk, successor.serial if successor else "")
    if successor is not None:
        work.append(steps.wait_until_filled_step(ceph, disk.node, successor.path))
    return _work(facts, [*work, finish_step(disk)], _("The replacement continues where it was interrupted."))


# ---- Sizes


def _old_size(facts: DiskReplacementFacts, osd: Osd) -> int:
    return facts.disk.identity.size or osd.capacity


def _changes_size(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> bool:
    return abs(new.size - _old_size(facts, osd)) > _SAME_SIZE * new.size


def _require_size(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> None:
    """A disk may be smaller than the old one if the volumes at their full size, and all other data, still fit."""
    assert facts.osd is not None
    ceph = facts.osd.ceph
    others = [(each.host, each.capacity) for each in ceph.osds if each != osd and each.is_in and each.crush_weight]
    stored = sum((pool.stored or 0) * pool.size // pool.data_chunks for pool in ceph.pools) // FAILOVER_COPIES
    claimed = facts.osd.pool.claimed_bytes if facts.osd.pool else stored
    old_size = _old_size(facts, osd)
    sizes = range(MIN_OSD_BYTES, old_size, _MIB)
    fitting = bisect_left(sizes, claimed, key=lambda size: usable_bytes([*others, (osd.host, size)]))
    needed = sizes[fitting] if fitting < len(sizes) else max(MIN_OSD_BYTES, int(old_size * (1 - _SAME_SIZE / 2)))
    if new.size < needed:
        raise too_small_error(facts.disk.node, new, needed)


def _settings_steps(facts: DiskReplacementFacts, osd: Osd, new: SurveyedDevice) -> list[Step]:
    """Return what the failover volumes need, so that they fit disks of the new sizes."""
    assert facts.osd is not None
    pool = facts.osd.pool
    if pool is None:
        return []
    kept = (each for each in facts.osd.ceph.osds if each != osd and each.is_in and each.crush_weight)
    disks = [
        OsdDisk(each.host, each.capacity, weight=round(each.crush_weight * CRUSH_WEIGHT_BYTES))
        for each in kept
        if not (each.is_up and each.node == osd.node and new.path in each.devices)
    ]
    afterwards = replace(pool, disks=(*disks, OsdDisk(osd.host, new.size)))
    return list(pool_setting_steps(afterwards, facts.osd.ceph.admin_node).steps)
