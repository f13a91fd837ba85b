"""The steps that turn blank disks into mounted file systems for bricks."""

import re
from collections.abc import Iterator, Sequence
from itertools import combinations
from uuid import NAMESPACE_URL, uuid5

from nasclustergui.core.errors import InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices import commands
from nasclustergui.machines.block_devices.model import (
    MIN_THIN_BYTES,
    MIN_XFS_BYTES,
    BrickDiskSpec,
    DeviceState,
    DiskPreparation,
    DiskSurvey,
    SurveyedDevice,
)
from nasclustergui.machines.block_devices.text import (
    brick_disk_advice,
    describe_contents,
    describe_device,
    thin_lvm_notice,
)

DRIVER = "nodes"
_PACKAGES = {"mkfs.xfs": "xfsprogs", "chattr": "e2fsprogs"}
_THIN_PACKAGES = {"lvm": "lvm2", "thin_check": "thin-provisioning-tools"}
_MOUNT_POINT = re.compile(r"(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+")
_MAX_MOUNT_POINT_LENGTH = 200
_SYSTEM_FOLDER = re.compile(r"/(bin|boot|dev|etc|lib|lib64|proc|root|run|sbin|sys|tmp|usr)(/.*)?|/(home|var|var/lib)")


def brick_disk_steps(survey: DiskSurvey, specs: Sequence[BrickDiskSpec]) -> tuple[Step, ...]:
    """Return the steps that are still needed, if any. They need the `missing_packages`.

    Raises InvalidInput unless each disk is blank, or was formatted by this application for the same mount point.
    """
    return tuple(
        step
        for device, preparation in _disks_to_prepare(survey, specs)
        for step in _steps(survey.node, device, preparation)
    )


def missing_packages(survey: DiskSurvey, specs: Sequence[BrickDiskSpec]) -> tuple[str, ...]:
    """Return the packages to install before the steps run. Raises InvalidInput like `brick_disk_steps`."""
    needed: dict[str, str] = {}
    for _device, preparation in _disks_to_prepare(survey, specs):
        needed |= _PACKAGES | (_THIN_PACKAGES if preparation.thin else {})
    return tuple(package for tool, package in needed.items() if tool not in survey.installed_tools)


def brick_disk_consequences(survey: DiskSurvey, specs: Sequence[BrickDiskSpec]) -> tuple[Consequence, ...]:
    """Name each disk that the steps change. Raises InvalidInput like `brick_disk_steps`."""
    pending = _disks_to_prepare(survey, specs)
    consequences = []
    if blank := [describe_device(device) for device, _preparation in pending if device.preparation is None]:
        title = _("Blank disks on {node} are formatted").format(node=survey.node)
        consequences.append(Consequence(Severity.WARN, title, "; ".join(blank)))
    if unfinished := [describe_device(device) for device, _preparation in pending if device.preparation is not None]:
        title = _("Preparation of the partly prepared disks on {node} is resumed; their files are kept").format(
            node=survey.node
        )
        consequences.append(Consequence(Severity.INFO, title, "; ".join(unfinished)))
    for _device, preparation in pending:
        if not preparation.in_fstab and (old_source := survey.fstab.get(preparation.mount_point)):
            title = _("{source} is no longer mounted at {path}").format(source=old_source, path=preparation.mount_point)
            consequences.append(Consequence(Severity.WARN, title, _("Its line in /etc/fstab becomes a comment.")))
        if survey.was_thin(preparation.mount_point) and not preparation.thin:
            title = _("{path} no longer uses thin LVM").format(path=preparation.mount_point)
            consequences.append(
                Consequence(Severity.WARN, title, _("Volumes with a brick there cannot take snapshots."))
            )
    if any(preparation.thin for _device, preparation in pending):
        title = _("About a fifth of each disk is reserved for snapshots")
        consequences.append(Consequence(Severity.INFO, title, thin_lvm_notice()))
    return tuple(consequences)


def check_mount_point(path: str) -> None:
    """Raise InvalidInput unless the path can be a mount point for bricks."""
    hint = _("Use a path such as /bricks/sdb, with letters, digits, “.”, “_” and “-”.")
    if len(path) > _MAX_MOUNT_POINT_LENGTH or not _MOUNT_POINT.fullmatch(path):
        raise InvalidInput(_("“{path}” is not a valid mount point.").format(path=path), hint=hint, field="mount_point")
    if _SYSTEM_FOLDER.fullmatch(path):
        text = _("{path} belongs to the operating system.").format(path=path)
        raise InvalidInput(text, hint=hint, field="mount_point")


def resolve_spec(survey: DiskSurvey, spec: BrickDiskSpec) -> tuple[SurveyedDevice, DiskPreparation]:
    """Return the disk and its preparation, which is new for a blank disk. Raises InvalidInput."""
    device = survey.require_device(spec.device)
    check_preparable(survey, device)
    check_mount_point(spec.mount_point)
    preparation = device.preparation or _new_preparation(survey, device, spec)
    if (preparation.mount_point, preparation.thin) != (spec.mount_point, spec.thin):
        text = _("{disk} on {node} was already prepared for {path}, without thin LVM.")
        if preparation.thin:
            text = _("{disk} on {node} was already prepared for {path}, with thin LVM.")
        raise NameTaken(text.format(disk=device.path, node=survey.node, path=preparation.mount_point), field="device")
    _check_mount_point_is_free(survey, spec, preparation)
    return device, preparation


def check_preparable(survey: DiskSurvey, device: SurveyedDevice) -> None:
    """Raise InvalidInput unless the disk is blank or was formatted by this application."""
    if device.state is DeviceState.UNKNOWN:
        text = _("It is not known whether {disk} on {node} is blank: {contents}.")
    elif device.state in (DeviceState.HAS_DATA, DeviceState.IN_USE):
        text = _("{disk} on {node} is not blank: {contents}.")
    else:
        return
    hint = _("If its contents are no longer needed, wipe it first.") if device.state is DeviceState.HAS_DATA else ""
    text = text.format(disk=device.path, node=survey.node, contents=describe_contents(device))
    raise InvalidInput(text, hint=brick_disk_advice(device) or hint, field="device")


def _new_preparation(survey: DiskSurvey, device: SurveyedDevice, spec: BrickDiskSpec) -> DiskPreparation:
    if spec.thin and not survey.supports_thin:
        text = _("The kernel of {node} does not support thin LVM (module dm-thin-pool).")
        raise InvalidInput(text.format(node=survey.node), field="thin")
    minimum = MIN_THIN_BYTES if spec.thin else MIN_XFS_BYTES
    if device.size < minimum:
        text = _("{disk} on {node} is smaller than {size}.")
        raise InvalidInput(text.format(disk=device.path, node=survey.node, size=format_size(minimum)), field="device")
    # Derived instead of random, so that a rebuilt plan equals the confirmed one. The boot ID makes it unique.
    seed = "\n".join((device.attachment_id, device.path, device.serial, spec.mount_point))
    return DiskPreparation(uuid=str(uuid5(NAMESPACE_URL, seed)), mount_point=spec.mount_point, thin=spec.thin)


def _check_mount_point_is_free(survey: DiskSurvey, spec: BrickDiskSpec, preparation: DiskPreparation) -> None:
    path = spec.mount_point
    if not preparation.mounted and any(f"{other}/".startswith(f"{path}/") for other in survey.mount_points):
        text = _("A file system is already mounted at or below {path} on {node}.")
    elif survey.fstab.get(path) not in (None, *preparation.own_sources) and not spec.replaces_disk:
        text = _("/etc/fstab on {node} already lists another disk for {path}.")
    else:
        return
    raise InvalidInput(text.format(path=path, node=survey.node), field="mount_point")


def _disks_to_prepare(
    survey: DiskSurvey, specs: Sequence[BrickDiskSpec]
) -> list[tuple[SurveyedDevice, DiskPreparation]]:
    for first, second in combinations(specs, 2):
        if (device := survey.require_device(first.device)) == survey.require_device(second.device):
            text = _("{disk} on {node} is specified twice.").format(disk=device.path, node=survey.node)
            raise InvalidInput(text, field="device")
        if resources_overlap([first.mount_point], [second.mount_point]):
            text = _("Two disks on {node} cannot share {path}.").format(node=survey.node, path=first.mount_point)
            raise InvalidInput(text, field="mount_point")
    resolved = (resolve_spec(survey, spec) for spec in specs)
    return [(device, preparation) for device, preparation in resolved if device.state is not DeviceState.PREPARED]


def _steps(node: str, device: SurveyedDevice, preparation: DiskPreparation) -> Iterator[Step]:
    if not preparation.mounted:
        yield _format_step(node, device, preparation)
    if not preparation.in_fstab:
        yield fstab_step(node, preparation)
    if not preparation.mounted:
        yield _mount_step(node, preparation)


def _format_step(node: str, device: SurveyedDevice, preparation: DiskPreparation) -> Step:
    if device.preparation is not None:
        title = _("Finish formatting {disk} if that was interrupted")
    elif preparation.thin:
        title = _("Format {disk} with XFS on thin LVM")
    else:
        title = _("Format {disk} with XFS")
    has_filesystem = command_succeeds(
        _("{disk} has the new file system").format(disk=device.path),
        commands.read_uuid(commands.filesystem_device(device, preparation)),
        expected_output=preparation.uuid,
    )
    return Step(
        title=title.format(disk=device.path),
        node=node,
        command=commands.format_disk(device, preparation),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Checks the disk again first"),
        postconditions=(has_filesystem,),
    )


def fstab_step(node: str, preparation: DiskPreparation) -> Step:
    path = preparation.mount_point
    is_listed = command_succeeds(
        _("/etc/fstab lists {path}").format(path=path),
        commands.read_fstab_source(path),
        expected_output=preparation.fstab_source,
    )
    return Step(
        title=_("Add {path} to /etc/fstab").format(path=path),
        node=node,
        command=commands.add_to_fstab(preparation),
        driver=DRIVER,
        undo_text=_("The previous file is kept as {name}").format(name=commands.fstab_backup_path(preparation)),
        postconditions=(is_listed,),
    )


def _mount_step(node: str, preparation: DiskPreparation) -> Step:
    path = preparation.mount_point
    is_mounted = command_succeeds(
        _("The new file system is mounted at {path}").format(path=path),
        commands.read_mounted_uuid(path),
        expected_output=preparation.uuid,
    )
    return Step(
        title=_("Mount {path}").format(path=path),
        node=node,
        command=commands.mount(path),
        driver=DRIVER,
        postconditions=(is_mounted,),
    )
