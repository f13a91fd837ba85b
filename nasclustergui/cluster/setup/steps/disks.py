"""The disks of the description, as disks to prepare and as file systems for the first volume."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts
from nasclustergui.core.disks import Disk
from nasclustergui.machines.block_devices.model import BrickDiskSpec, DeviceState


def disk_specs(facts: SetupFacts, machine: SetupMachineFacts) -> tuple[BrickDiskSpec, ...]:
    """Return the machine's disks that no run has completed. Raises InvalidInput if one does not exist."""
    survey = machine.disk_survey
    return tuple(
        BrickDiskSpec(
            name, survey.default_mount_point(survey.require_device(name)), thin=facts.description.storage.thin_lvm
        )
        for name in machine.pending_disks
    )


def brick_filesystems(facts: SetupFacts) -> Iterator[Disk]:
    """Yield the file systems that are mounted once the disks are prepared."""
    for machine in facts.storage_machines:
        for name in machine.description.disks:
            device = machine.disk_survey.require_device(name)
            if name in machine.pending_disks or device.state is DeviceState.PREPARED:
                yield Disk(
                    node=machine.name,
                    device=device.path,
                    mount=machine.disk_survey.default_mount_point(device),
                    filesystem="xfs",
                    size=device.size,
                    free=device.size,
                    rack=machine.description.rack,
                )
