"""Plans that create OSDs on blank disks and remove them."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.check_args import to_args
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.failover_volumes import HostDisk
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, verified_by_task_waiter
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.block_devices.commands import guarded_disk_command
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.steps import check_preparable
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, Osd
from nasclustergui.subsystems.ceph.osds.checks import OsdAbsent, OsdOnNode, OsdSafeToDestroy, OsdUpOnDisk
from nasclustergui.subsystems.ceph.osds.memory import memory_steps, require_memory
from nasclustergui.subsystems.ceph.osds.plans import (
    OSD_START_TIMEOUT,
    data_movement_notice,
    mark_out_step,
    osd_map_condition,
)
from nasclustergui.subsystems.ceph.osds.rebuild_limit import rebuild_limit_steps
from nasclustergui.subsystems.ceph.osds.safety import (
    check_not_orchestrated,
    reason_against_emptying,
    require_osd,
    require_osd_node,
)
from nasclustergui.subsystems.ceph.steps import ceph_step

MIN_OSD_BYTES = 5 << 30  # ceph-volume's limit


def check_can_add_osds(state: CephState) -> None:
    check_not_orchestrated(
        state,
        cephadm_alternative="ceph orch daemon add osd HOST:DEVICE",
        microceph_alternative="microceph disk add DEVICE",
    )


@rebuildable_from_fresh_state
def plan_add_osds(
    state: CephState, surveys: tuple[DiskSurvey, ...], disks: Mapping[str, Sequence[str]], cluster: str
) -> Plan:
    """Plan an OSD on each of the disks, given by node, that has none yet."""
    check_can_add_osds(state)
    if not any(disks.values()):
        raise InvalidInput(_("Select at least one disk."))
    steps: list[Step] = []
    settings: list[Step] = []
    added: list[HostDisk] = []
    consequences = []
    for survey in surveys:
        named = dict.fromkeys(survey.require_device(name) for name in disks.get(survey.node, ()))
        if devices := [device for device in named if not has_osd(state, survey.node, device)]:
            steps += (create_osd_step(state, survey, device) for device in devices)
            osds = [osd for osd in state.osds if osd.node == survey.node]
            # The successor of a failed disk is never refused.
            require_memory(survey, len(devices) if len(devices) > sum(not osd.is_up for osd in osds) else 0)
            settings += memory_steps(survey, len(devices))
            added += ((osds[0].host if osds else survey.node, device.size) for device in devices)
            title = _("Blank disks on {node} are formatted").format(node=survey.node)
            consequences.append(Consequence(Severity.WARN, title, "; ".join(map(describe_device, devices))))
    if not steps:
        raise AlreadyInEffect(_("These disks already have OSDs."))
    if state.pools:
        consequences.append(data_movement_notice(state))
    title = ngettext("Add {count} OSD", "Add {count} OSDs", len(steps)).format(count=len(steps))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(*rebuild_limit_steps(state, added=added), *in_parallel(title, (*settings, *steps))),
        consequences=tuple(consequences),
        undo_text=_("Remove the OSDs and wipe their disks."),
        cancel_effect_text=_("Even if you cancel, an OSD whose creation has started may still be completed."),
        locked_resources=("ceph/osds", *(f"node/{survey.node}/system" for survey in surveys)),
        icon="plus",
    )


def has_osd(state: CephState, node: str, device: SurveyedDevice) -> bool:
    # An OSD that is down still lists its old device name, which may now belong to a replacement disk.
    is_listed = any(osd.is_up and osd.node == node and device.path in osd.devices for osd in state.osds)
    return is_listed and device.state is not DeviceState.BLANK


def create_osd_step(
    state: CephState, survey: DiskSurvey, device: SurveyedDevice, *, successor_of: Osd | None = None
) -> Step:
    """With `successor_of`, which must be destroyed by then, the OSD takes its ID and its place in the CRUSH map."""
    names = {"disk": device.path, "node": survey.node}
    check_preparable(survey, device)
    if device.state is not DeviceState.BLANK:
        raise InvalidInput(_("{disk} on {node} was prepared for bricks.").format(**names))
    if device.size < MIN_OSD_BYTES:
        raise InvalidInput(
            _("{disk} on {node} is smaller than {size}.").format(**names, size=units.format_size(MIN_OSD_BYTES))
        )
    mode = "lvm" if survey.supports_thin else "raw"  # LVM needs the kernel's device-mapper.
    place = (str(successor_of.id), f"{successor_of.crush_weight:.5f}", successor_of.host) if successor_of else ()
    command = guarded_disk_command(
        load_compact_script("ceph", "raw_osd.sh", "create_osd.sh"),
        device,
        (state.fsid, mode, min(device.udev_symlinks, default=device.path), *place),
        fail_if_reattached=not (device.serial or device.wwn),
    )
    is_up = OsdUpOnDisk(**names).as_postcondition(
        _("The OSD on {disk} of {node} is up").format(**names), timeout=OSD_START_TIMEOUT
    )
    return Step(
        title=_("Create an OSD on {disk} with ceph-volume {mode}").format(disk=device.path, mode=mode),
        node=survey.node,
        command=command,
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Checks the disk again first"),
        postconditions=(is_up,),
    )


@rebuildable_from_fresh_state
def plan_remove_osd(state: CephState, name: str, cluster: str) -> Plan:
    """Plan to empty an OSD, and to stop and purge it once Ceph reports that it is safe to destroy."""
    osd = require_osd(state, name)
    check_not_orchestrated(
        state, cephadm_alternative=f"ceph orch osd rm {osd.id}", microceph_alternative=f"microceph disk remove {osd.id}"
    )
    if reason := reason_against_emptying(state, osd):
        raise InvalidInput(reason, hint=state.statistics_error or _("Add another OSD first."))
    consequences = [
        data_movement_notice(state),
        Consequence(Severity.INFO, _("The disk is not erased"), _("To reuse it, wipe it on the node's Disks tab.")),
    ]
    is_reachable = osd.is_up or any(host.node == osd.node and not host.error for host in state.hosts)
    steps = [drain_osd_step(state, osd), *emptied_osd_steps(state, osd, is_reachable=is_reachable)]
    if not is_reachable:
        consequences.insert(0, _remaining_files_warning(osd))
    return Plan(
        title=_("Remove {osd}").format(osd=osd.name),
        cluster=cluster,
        steps=(*rebuild_limit_steps(state, removed={osd.id}), *steps),
        consequences=tuple(consequences),
        undo_text=_("Wipe the disk and add it as a new OSD."),
        cancel_effect_text=_("If you cancel while its data is still moving, the OSD returns to its previous state."),
        confirmation_name=osd.name,
        locked_resources=("ceph/osds",),
        icon="trash-2",
    )


def drain_osd_step(state: CephState, osd: Osd) -> Step:
    is_safe = OsdSafeToDestroy(osd.id, osd.uuid, osd.node)
    drain = replace(
        mark_out_step(state, osd),
        title=_("Mark {osd} out and wait until its data has moved").format(osd=osd.name),
        background_task=is_safe.precondition_name,
        driver_args=to_args(is_safe),
    ).with_postconditions(verified_by_task_waiter(_("{osd} is safe to destroy").format(osd=osd.name)))
    return with_preconditions(drain, OsdOnNode(osd.id, osd.uuid, osd.node)) if osd.is_up else drain


def emptied_osd_steps(state: CephState, osd: Osd, *, is_reachable: bool) -> list[Step]:
    """Return the steps that stop and purge an OSD which is out. `is_reachable` refers to its node."""
    # Without --force, Ceph itself checks once more that no data depends on the OSD.
    purge = ceph_step(
        state, _("Purge {osd}").format(osd=osd.name), ("osd", "purge", str(osd.id)), risk=Risk.DESTRUCTIVE
    )
    purge = with_preconditions(purge, OsdSafeToDestroy(osd.id, osd.uuid, osd.node)).with_postconditions(
        OsdAbsent(osd.id, osd.uuid, osd.node).as_postcondition(_("{name} no longer exists").format(name=osd.name))
    )
    return [stop_osd_step(osd), purge, release_osd_step(osd)] if is_reachable else [purge]


def _remaining_files_warning(osd: Osd) -> Consequence:
    if osd.node or osd.host:
        return Consequence(Severity.WARN, _("The OSD's host is not reachable, so its unit and files remain there"))
    # An OSD tells Ceph its host when it first starts.
    return Consequence(
        Severity.WARN,
        _("The OSD's host is unknown, so its unit and files remain there"),
        _("If it is on LVM, deactivate its logical volume before you wipe the disk."),
    )


def stop_osd_step(osd: Osd) -> Step:
    return Step(
        title=_("Stop and disable {osd}").format(osd=osd.name),
        node=require_osd_node(osd),
        command=unit_command(UnitVerb.DISABLE_NOW, f"ceph-osd@{osd.id}", timeout=STEP_TIMEOUT),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(osd_map_condition(osd, _("{osd} is down"), {"up": "0"}, timeout=STEP_TIMEOUT),),
    )


def release_osd_step(osd: Osd) -> Step:
    link = f"/var/lib/ceph/osd/ceph-{osd.id}/block"
    return Step(
        title=_("Release the disk of {osd}").format(osd=osd.name),
        node=osd.node,
        command=shell(load_compact_script("ceph", "release_osd.sh"), str(osd.id), osd.uuid, timeout=STEP_TIMEOUT),
        driver=DRIVER,
        postconditions=(
            command_succeeds(_("{name} no longer exists").format(name=link), Command(("test", "!", "-L", link))),
        ),
    )
