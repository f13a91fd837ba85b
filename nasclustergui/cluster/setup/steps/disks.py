"""The disks of the description, as disks to prepare and as file systems for the first volume."""

from collections.abc import Iterator
from contextlib import suppress

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts
from nasclustergui.cluster.setup.thin_lvm import why_not_thin
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.machines.block_devices.model import (
    THIN_USABLE_PERCENT,
    BrickDiskSpec,
    DeviceState,
    DiskSurvey,
    SurveyedDevice,
)


def disk_specs(facts: SetupFacts, machine: SetupMachineFacts) -> tuple[BrickDiskSpec, ...]:
    """Return the machine's disks for bricks that no run has completed. Raises InvalidInput if one does not exist."""
    if not facts.description.uses_gluster:
        return ()
    survey = machine.disk_survey
    chosen = facts.description.storage.thin_lvm
    is_thin = not thin_lvm_obstacle(facts) if chosen is None else chosen
    specs = []
    for name in machine.pending_disks:
        device = survey.require_device(name)
        thin = device.preparation.thin if device.preparation and chosen is None else is_thin
        specs.append(BrickDiskSpec(name, survey.default_mount_point(device), thin=thin))
    return tuple(specs)


def thin_lvm_obstacle(facts: SetupFacts) -> str:
    """Return why thin LVM is not the default for these machines, or ""."""
    return why_not_thin(list(described_disks(facts)), cluster_exists=facts.cluster_exists)


def described_disks(facts: SetupFacts) -> Iterator[tuple[DiskSurvey, SurveyedDevice]]:
    for machine in facts.storage_machines:
        for name in machine.description.disks:
            with suppress(InvalidInput):  # A completed disk may have been replaced since.
                yield machine.disk_survey, machine.disk_survey.require_device(name)


def all_disks_are_thin(facts: SetupFacts) -> bool:
    """Return whether there are disks, and all have thin LVM once they are prepared."""
    kinds = {device.preparation.thin for _survey, device in described_disks(facts) if device.preparation}
    kinds.update(spec.thin for machine in facts.storage_machines for spec in disk_specs(facts, machine))
    return kinds == {True}


def brick_filesystems(facts: SetupFacts) -> Iterator[Disk]:
    """Yield the file systems that are mounted once the disks are prepared."""
    usable_percent = THIN_USABLE_PERCENT if all_disks_are_thin(facts) else 100
    for machine in facts.storage_machines:
        for name in machine.description.disks:
            device = machine.disk_survey.require_device(name)
            if name in machine.pending_disks or device.state is DeviceState.PREPARED:
                yield Disk(
                    node=machine.name,
                    device=device.path,
                    mount=machine.disk_survey.default_mount_point(device),
                    filesystem="xfs",
                    size=device.size * usable_percent // 100,
                    free=device.size * usable_percent // 100,
                    rack=machine.description.rack,
                )
