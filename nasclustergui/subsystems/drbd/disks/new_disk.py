"""Turn a disk into a backing disk, for a new resource or in place of a failed one."""

import re
from dataclasses import dataclass, replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.commands import guarded_disk_command
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.plans import check_wipeable, plan_wipe_disk
from nasclustergui.machines.block_devices.text import describe_contents
from nasclustergui.subsystems.drbd.commands import drbdadm
from nasclustergui.subsystems.drbd.model import DrbdState, Resource
from nasclustergui.subsystems.drbd.steps import ReplicaSteps

MIN_DISK_BYTES = 16 << 20
_PLAIN_PATH = re.compile(r"[\w/.:+=@-]{1,127}", re.ASCII)  # DRBD limits the length.


@dataclass(frozen=True)
class NewDisk:
    """One of the survey's devices."""

    survey: DiskSurvey
    device: SurveyedDevice

    @property
    def node(self) -> str:
        return self.survey.node

    @property
    def label(self) -> str:
        return f"{self.node}:{self.device.path}"

    @property
    def is_blank(self) -> bool:
        return self.device.state is DeviceState.BLANK

    @property
    def stable_path(self) -> str:
        """The path for the configuration: if possible, one that names the same disk after a reboot."""
        return min(filter(_PLAIN_PATH.fullmatch, self.device.udev_symlinks), default=self.device.path)

    def has_path(self, path: str) -> bool:
        return path in (self.device.path, *self.device.udev_symlinks)

    def check_available(self, state: DrbdState, replaced_disk_path: str = "") -> None:
        """Raise InvalidInput if it is in use or too small. Its path may equal `replaced_disk_path`."""
        names = {"disk": self.device.path, "node": self.node}
        for resource in state.resources_on(self.node):
            host = resource.replica(self.node).host_config
            for volume in host.volumes if host else ():
                paths = {volume.device, f"/dev/drbd{volume.minor}", volume.disk, volume.metadata_device}
                if any(self.has_path(path) for path in paths - {replaced_disk_path}):
                    text = _("{disk} on {node} belongs to resource {resource}.")
                    raise InvalidInput(text.format(resource=resource.name, **names), field="device")
        if not self.is_blank:
            check_wipeable(self.survey, self.device)
        if self.device.size < MIN_DISK_BYTES:
            text = _("{disk} on {node} is smaller than {size}.")
            raise InvalidInput(text.format(size=format_size(MIN_DISK_BYTES), **names), field="device")

    def wipe_plans(self, cluster: str, *, overwrite: bool) -> list[Plan]:
        """Return the plan that makes the disk blank, if it needs one. Raises InvalidInput without `overwrite`."""
        if self.is_blank:
            return []
        if not overwrite:
            text = _("{disk} on {node} is not blank: {contents}.")
            raise InvalidInput(
                text.format(disk=self.device.path, node=self.node, contents=describe_contents(self.device)),
                hint=_("Choose a blank disk, or allow overwriting it."),
                field="overwrite",
            )
        plan = plan_wipe_disk(self.survey, self.device.path, cluster)
        loss, *notices = plan.consequences
        return [replace(plan, consequences=(replace(loss, title=f"{self.node}: {loss.title}"), *notices))]

    def create_metadata_step(self, resource: Resource, volume: int) -> Step:
        names = {"disk": self.device.path, "node": self.node}
        read_metadata = drbdadm(resource, "get-gi", volume=volume)
        step = ReplicaSteps(resource, self.node).build_step(
            _("Create DRBD's metadata for {disk}").format(**names),
            self._guarded_command("create_metadata.sh", f"{resource.drbd_name}/{volume}"),
            command_succeeds(_("DRBD finds its metadata for {disk} on {node}").format(**names), read_metadata),
            risk=Risk.CAUTION,
        )
        return replace(
            step,
            undo_command=self._guarded_command("remove_new_metadata.sh"),
            undo_text=_("Checks the disk again first"),
        )

    def _guarded_command(self, script: str, *arguments: str) -> Command:
        return guarded_disk_command(
            load_compact_script("drbd", script), self.device, arguments, fail_if_reattached=True
        )


def candidate_disks(survey: DiskSurvey) -> list[NewDisk]:
    """Return the node's disks, blank ones first, without DRBD's own devices."""
    disks = (NewDisk(survey, device) for device in survey.devices if not device.name.startswith("drbd"))
    return sorted(disks, key=lambda disk: (not disk.is_blank, disk.device.is_in_use))
