"""The steps that give an OSD another disk, without sending its data to the other disks of its host in between."""

from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.check_args import to_args
from nasclustergui.core.failover_volumes import CRUSH_WEIGHT_BYTES
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, as_bookkeeping
from nasclustergui.core.postcondition import verified_by_task_waiter
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.osds.checks import DiskFilled, OsdDispensable, OsdHasCrushWeight
from nasclustergui.subsystems.ceph.osds.disk_plans import release_osd_step, stop_osd_step
from nasclustergui.subsystems.ceph.osds.plans import osd_map_condition
from nasclustergui.subsystems.ceph.steps import admin_step, ceph_step

_NO_UUID = "00000000-0000-0000-0000-000000000000"


def take_out_steps(state: CephState, osd: Osd) -> list[Step]:
    """Stop an OSD so that its disk can be pulled. It keeps its place and its data."""
    hold = ceph_step(
        state,
        _("Keep Ceph from moving the disk's data meanwhile"),
        ("osd", "add-noout", osd.name),
        undo=("osd", "rm-noout", osd.name),
    )
    start = unit_command(UnitVerb.ENABLE_NOW, f"ceph-osd@{osd.id}", timeout=commands.STEP_TIMEOUT)
    stop = replace(_guarded_stop_step(osd), undo_command=start, undo_text=_("Can be undone"))
    return [replace(hold, unverified_reason=_("Ceph reports the flag as a health check.")), stop]


def _guarded_stop_step(osd: Osd) -> Step:
    return with_preconditions(stop_osd_step(osd), OsdDispensable(osd.id, osd.uuid, osd.node))


def destroy_steps(state: CephState, osd: Osd, last_uuid: str) -> list[Step]:
    """Give up the OSD's data, but keep its ID and its place in the CRUSH map for a successor.

    Purging it would send its placement groups to the other disks of its host. `last_uuid` is needed if it has been
    destroyed already.
    """
    steps: list[Step] = []
    if "destroyed" not in osd.flags:
        destroy = ceph_step(
            state,
            _("Give up the copies on the old disk"),
            ("osd", "destroy", str(osd.id), "--yes-i-really-mean-it"),
            risk=Risk.DESTRUCTIVE,
        )
        destroy = with_preconditions(destroy, OsdDispensable(osd.id, osd.uuid, osd.node))
        is_destroyed = osd_map_condition(osd, _("{osd} is destroyed"), {"uuid": _NO_UUID})
        steps += (_guarded_stop_step(osd), destroy.with_postconditions(is_destroyed))
    return [*steps, release_osd_step(replace(osd, uuid=last_uuid if osd.uuid == _NO_UUID else osd.uuid))]


def take_in_steps(state: CephState, osd: Osd) -> list[Step]:
    """Undo what kept the old disk out of service, whether an administrator or a plan has done it."""
    mark_in = ceph_step(state, _("Let the new disk take data"), ("osd", "in", str(osd.id)))
    steps = [mark_in.with_postconditions(osd_map_condition(osd, _("{osd} is in"), {"in": "1"}))]
    if "noout" in osd.flags:
        clear = ceph_step(state, _("Clear the flag noout of {osd}").format(osd=osd.name), ("osd", "rm-noout", osd.name))
        steps.append(replace(clear, unverified_reason=_("Ceph reports the flag as a health check.")))
    return steps


def crush_weight_step(state: CephState, osd: Osd, size: int) -> Step:
    """With a `size` of 0, the OSD's data moves once. Marking it out would move data again when it is purged."""
    weight = f"{size / CRUSH_WEIGHT_BYTES:.5f}"
    title = _("Tell Ceph the size of the new disk") if size else _("Move the remaining copies off the old disk")
    step = ceph_step(state, title, ("osd", "crush", "reweight", osd.name, weight), risk=Risk.CAUTION)
    description = _("{osd} has the requested weight").format(osd=osd.name)
    return step.with_postconditions(OsdHasCrushWeight(osd.id, weight).as_postcondition(description))


def wait_until_filled_step(state: CephState, node: str, disk: str) -> Step:
    is_filled = DiskFilled(disk, node)
    step = ceph_step(state, _("Wait until the new disk has its copies"), ("pg", "stat"))
    step = replace(step, background_task=is_filled.precondition_name, driver_args=to_args(is_filled))
    return step.with_postconditions(verified_by_task_waiter(_("The new disk has all its copies")))


def archive_crashes_step(state: CephState, osd: Osd) -> Step:
    """An OSD crashes when its disk dies, and Ceph would warn of that for two weeks."""
    script = load_compact_script("ceph", "archive_crashes.sh")
    command = shell(script, osd.name, *commands.ceph(state.profile).argv, timeout=commands.STEP_TIMEOUT)
    step = admin_step(state, _("Archive the crash reports of the old disk"), command)
    return as_bookkeeping(replace(step, unverified_reason=_("Ceph warns of any report that remains.")))
