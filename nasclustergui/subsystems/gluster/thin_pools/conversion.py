"""Convert a brick to thin LVM on its own disk: wipe and format it, and heal the brick from the rest of its set."""

import re
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices import commands
from nasclustergui.machines.block_devices.model import (
    THIN_USABLE_PERCENT,
    BrickDiskSpec,
    DiskFinding,
    DiskFindingKind,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.block_devices.steps import brick_disk_steps, missing_packages
from nasclustergui.machines.block_devices.text import describe_device, thin_lvm_notice
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystems.gluster.checks import NoTaskRunning, same_started_volume
from nasclustergui.subsystems.gluster.disk_replacement.blank_disk import storage_after_preparation
from nasclustergui.subsystems.gluster.disk_replacement.checks import OldBrickNotOnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickDiagnosis, BrickFault
from nasclustergui.subsystems.gluster.disk_replacement.plans import healing_steps, plan_reset
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node, require_started
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_advice, is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.thin_pools.checks import RestOfSetOnline
from nasclustergui.subsystems.gluster.thin_pools.model import BrickDiskContents

MAX_FILL_PERCENT = 90  # of the smaller file system


def brick_to_convert(volume: Volume, name: str = "") -> Brick:
    """Return the named brick, or else the first that is not on thin LVM. Raises InvalidInput."""
    require_started(volume)
    bricks = [brick for brick in volume.bricks if volume.resolve_brick_name(name) in ("", brick.name)]
    if not bricks:
        text = _("{brick} is not a brick of volume {volume}.").format(brick=name, volume=volume.name)
        raise InvalidInput(text, field="brick")
    thin_bricks = {brick for pool in volume.thin_storage.pools for brick in pool.bricks}
    for brick in bricks:
        if brick.name not in thin_bricks:
            return brick
    raise AlreadyInEffect(_("{name} is already on thin LVM.").format(name=name or volume.name))


@rebuildable_from_fresh_state
def plan_convert_brick(
    volume: Volume, contents: BrickDiskContents, survey: DiskSurvey, state: GlusterState, cluster: str
) -> Plan:
    """Plan the conversion of the brick that `contents` describes. Raises InvalidInput."""
    brick = brick_to_convert(volume, contents.brick)
    _require_spare_redundancy(volume, brick, state)
    device = _require_own_disk(brick, contents, survey, state)
    wiped = _after_wipe(survey, device, contents.mount_point)
    spec = BrickDiskSpec(device.path, contents.mount_point, thin=True, replaces_disk=True)
    diagnosis = BrickDiagnosis(
        volume=volume.name,
        brick=brick.name,
        set_number=volume.brick_sets.index(volume.brick_set_of(brick.name)) + 1,
        fault=BrickFault.DIRECTORY_MISSING,
        description="",
        advice="",
        storage=storage_after_preparation(wiped, spec, brick.path),
        online=True,
    )
    reset = plan_reset(diagnosis, state, cluster)
    stop, *refill = reset.steps
    _start, _heal, verify = healing_steps(volume, pick_command_node(state), brick.name)
    packages = missing_packages(wiped, [spec])
    installation = [install_step(brick.node, packages)] if packages else []
    wipe = _wipe_step(volume, brick, device, contents.mount_point)
    return replace(
        reset,
        title=_("Convert {brick} to thin LVM").format(brick=brick.name),
        steps=(*installation, verify, stop, wipe, *brick_disk_steps(wiped, [spec]), *refill),
        consequences=(*_consequences(device), *reset.consequences),
        locked_resources=(*reset.locked_resources, resource_path("node", brick.node, "mounts")),
    )


def _refusal(text: str) -> InvalidInput:
    return InvalidInput(text, hint=_("Prepare another disk with thin LVM, and move the brick there."))


def _require_spare_redundancy(volume: Volume, brick: Brick, state: GlusterState) -> None:
    """Refuse before the wipe whatever would endanger the files, or stop the reset or the heal after it."""
    others = [other for other in volume.brick_set_of(brick.name) if other.name != brick.name and not other.arbiter]
    if len(others) <= volume.data_bricks_per_set:
        raise _refusal(_("Without {brick}, its files would have no redundancy.").format(brick=brick.name))
    if offline := [other.name for other in volume.bricks if not other.online]:
        text = _("Bricks of {volume} are offline: {bricks}.").format(volume=volume.name, bricks=", ".join(offline))
        raise InvalidInput(state.status_error or text)
    if disconnected := state.disconnected_peer_names:
        raise InvalidInput(_("Some peers are disconnected: {nodes}.").format(nodes=", ".join(disconnected)))
    if is_heal_daemon_disabled(volume):
        text = _("The heal of {brick} cannot be verified.").format(brick=brick.name)
        raise InvalidInput(text, hint=heal_daemon_advice(volume, bricks=()))
    if volume.scrub.corrupted_count or volume.verification.difference_count or volume.split_brain_count:
        raise InvalidInput(
            _("Repair the corrupted and split-brain files of {volume} first.").format(volume=volume.name)
        )
    if volume.is_geo_replicated:
        raise _refusal(_("GlusterFS cannot replace {brick} while geo-replication runs.").format(brick=brick.name))


def _require_own_disk(
    brick: Brick, contents: BrickDiskContents, survey: DiskSurvey, state: GlusterState
) -> SurveyedDevice:
    device = survey.device_at_path(contents.device)
    folder = f"{contents.mount_point}/"
    has_plain_path = brick.path.startswith(folder) and re.fullmatch(r"[\w./-]+", brick.path)
    if device is None or not has_plain_path or contents.mount_point not in survey.fstab:
        text = _("{brick} is not a directory on a whole disk that /etc/fstab mounts.")
        raise _refusal(text.format(brick=brick.name))
    on_node = (other.path for volume in state.volumes for other in volume.bricks if other.node == brick.node)
    neighbours = (path for path in on_node if path != brick.path and path.startswith(folder))
    if other := next(neighbours, contents.other_file):
        raise _refusal(_("{disk} also holds {path}.").format(disk=device.path, path=printable(other)))
    if brick.used is None or brick.used > _thin_size(device) * MAX_FILL_PERCENT // 100:
        text = _("{brick} uses {used}, which is too much for the {size} that it would have on thin LVM.")
        raise _refusal(
            text.format(brick=brick.name, used=format_size(brick.used), size=format_size(_thin_size(device)))
        )
    return device


def _thin_size(device: SurveyedDevice) -> int:
    return device.size * THIN_USABLE_PERCENT // 100


def _after_wipe(survey: DiskSurvey, device: SurveyedDevice, mount_point: str) -> DiskSurvey:
    """Return the survey as it will be. The entry in /etc/fstab stays, so an interruption looks like a swapped disk."""
    blank = replace(device, findings=(DiskFinding(DiskFindingKind.ZEROS),), preparation=None)
    return replace(survey, devices=(blank,), mount_points=survey.mount_points - {mount_point})


def _wipe_step(volume: Volume, brick: Brick, device: SurveyedDevice, mount_point: str) -> Step:
    is_blank = command_succeeds(
        _("{disk} is blank").format(disk=device.path),
        commands.probe_disk_usage(device),
        expected_output=DiskFindingKind.ZEROS.value,
    )
    step = gluster_step(
        _("Wipe {disk} on {node}").format(disk=device.path, node=brick.node),
        brick.node,
        commands.wipe_brick_disk(device, mount_point, brick.path),
        preconditions=[
            *same_started_volume(volume),
            NoTaskRunning(volume.name),
            RestOfSetOnline(volume.name, brick.name),
            OldBrickNotOnlyGoodCopy(volume.name, (brick.name,)),
        ],
        undo_text=_("Cannot be undone"),
        risk=Risk.DESTRUCTIVE,
        export_success_marker="",
    )
    return step.with_postconditions(is_blank)


def _consequences(device: SurveyedDevice) -> tuple[Consequence, ...]:
    return (
        Consequence(
            Severity.WARN,
            _("{disk} is wiped and formatted").format(disk=describe_device(device)),
            _("It holds only this brick. Snapshots are possible once all bricks of the volume are converted."),
        ),
        Consequence(
            Severity.WARN,
            _("The brick shrinks to about {size}").format(size=format_size(_thin_size(device))),
            thin_lvm_notice(),
        ),
    )
