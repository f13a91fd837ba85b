"""The plans that prepare blank disks for bricks and wipe a used disk."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.block_devices import commands
from nasclustergui.machines.block_devices.model import (
    BrickDiskSpec,
    DeviceState,
    DiskFindingKind,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.block_devices.steps import (
    DRIVER,
    brick_disk_consequences,
    brick_disk_steps,
    missing_packages,
)
from nasclustergui.machines.block_devices.text import brick_disk_advice, describe_contents, describe_device
from nasclustergui.machines.packages import install_step


@rebuildable_from_fresh_state
def plan_prepare_disks(survey: DiskSurvey, specs: Sequence[BrickDiskSpec], cluster: str) -> Plan:
    """Plan to format and mount disks of one node, or to finish doing so. Raises InvalidInput."""
    names = {"disks": ", ".join(survey.require_device(spec.device).path for spec in specs), "node": survey.node}
    steps = _steps_with_packages(survey, specs)
    if not steps:
        raise AlreadyInEffect(_("Already prepared on {node}: {disks}.").format(**names))
    return Plan(
        title=_("Prepare {disks} on {node} for bricks").format(**names),
        cluster=cluster,
        steps=steps,
        consequences=brick_disk_consequences(survey, specs),
        undo_text=_("Unmount the disk, remove its line from /etc/fstab, and wipe it."),
        confirmation_name=survey.node,
        locked_resources=(_mounts_resource(survey),),
        cancel_effect_text=_("If you cancel, a disk may be left partly prepared. Prepare it again to finish."),
        icon="hard-drive",
    )


@rebuildable_from_fresh_state
def with_disk_preparation(
    plan: Plan, surveys: tuple[DiskSurvey, ...], specs: Mapping[str, Sequence[BrickDiskSpec]]
) -> Plan:
    """Return the plan with steps prepended that prepare disks. `specs` is keyed by node. Raises InvalidInput."""
    steps = [step for survey in surveys for step in _steps_with_packages(survey, specs[survey.node])]
    consequences = [item for survey in surveys for item in brick_disk_consequences(survey, specs[survey.node])]
    kept = _("Disks that were prepared stay formatted and mounted.")
    return replace(
        plan,
        steps=(*in_parallel(_("Prepare the disks"), steps), *plan.steps),
        consequences=sort_by_severity(dict.fromkeys((*plan.consequences, *consequences))),
        undo_text=join_sentences(plan.undo_text, kept),
        locked_resources=(*plan.locked_resources, *map(_mounts_resource, surveys)),
        estimated_seconds=None,
        cancel_effect_text=join_sentences(plan.cancel_effect_text, kept),
    )


@rebuildable_from_fresh_state
def plan_wipe_disk(survey: DiskSurvey, name: str, cluster: str) -> Plan:
    """Plan to make a disk blank. Raises InvalidInput if it is in use or its contents are unknown."""
    device = survey.require_device(name)
    check_wipeable(survey, device)
    title = _("Wipe {disk} on {node}").format(disk=device.path, node=survey.node)
    is_blank = command_succeeds(
        _("{disk} is blank").format(disk=device.path),
        commands.probe_disk_usage(device),
        expected_output=DiskFindingKind.ZEROS.value,
    )
    step = Step(
        title=title,
        node=survey.node,
        command=commands.wipe_disk(device),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
        postconditions=(is_blank,),
    )
    consequences = (
        Consequence(
            Severity.CRITICAL,
            _("Everything on {disk} is lost").format(disk=describe_device(device)),
            join_sentences(
                _("Found on it: {contents}.").format(contents=describe_contents(device)), brick_disk_advice(device)
            ),
        ),
        Consequence(
            Severity.WARN,
            _("Use by another machine cannot be detected"),
            _("Make sure that the disk is not shared over a SAN or passed through to a virtual machine."),
        ),
        Consequence(Severity.INFO, _("This is not a secure erase: most of the old data stays readable")),
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=_("The contents can only be restored from a backup."),
        confirmation_name=f"{survey.node}:{device.name}",
        locked_resources=(_mounts_resource(survey),),
        estimated_seconds=5.0,
        cancel_effect_text=_("Even if you cancel, the contents may already be lost."),
        icon="trash-2",
    )


def check_wipeable(survey: DiskSurvey, device: SurveyedDevice) -> None:
    """Raise InvalidInput unless the disk is known to hold something that nothing on the node uses."""
    values = {"disk": device.path, "node": survey.node, "contents": describe_contents(device)}
    if device.is_in_use:
        hint = _("Unmount or deactivate it, and remove it from /etc/fstab first.")
        raise InvalidInput(_("{disk} on {node} is in use: {contents}.").format(**values), hint=hint, field="device")
    if device.state is DeviceState.UNKNOWN:
        raise InvalidInput(
            _("It is not known what {disk} on {node} holds: {contents}.").format(**values), field="device"
        )
    if device.state is DeviceState.BLANK:
        raise AlreadyInEffect(_("{disk} on {node} is already blank.").format(**values))


def _steps_with_packages(survey: DiskSurvey, specs: Sequence[BrickDiskSpec]) -> tuple[Step, ...]:
    steps = brick_disk_steps(survey, specs)
    packages = missing_packages(survey, specs)
    return (install_step(survey.node, packages), *steps) if packages else steps


def _mounts_resource(survey: DiskSurvey) -> str:
    return resource_path("node", survey.node, "mounts")
