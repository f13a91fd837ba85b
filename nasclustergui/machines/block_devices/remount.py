"""The steps that put a file system with bricks back into service on a fresh system. Nothing is formatted."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, as_bookkeeping
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.block_devices import commands
from nasclustergui.machines.block_devices.bricks import DataFilesystem
from nasclustergui.machines.block_devices.model import DiskPreparation, DiskSurvey
from nasclustergui.machines.block_devices.steps import DRIVER
from nasclustergui.machines.files import NO_BACKUP, replace_file_step
from nasclustergui.machines.scripts import shell

LVM_PACKAGES = ("lvm2", "thin-provisioning-tools")
_RECORDS = "/var/lib/nascluster/disks"  # as in resources/disks/probe.sh
_GROUPS = 'groups=$(lvm pvs --noheadings -o vg_name "$@") || exit; [ -n "$(echo $groups)" ] || exit 0\n'
_ACTIVATE = _GROUPS + "lvm vgchange -ay $groups"
_ARE_ACTIVE = _GROUPS + "! lvm lvs --noheadings -o lv_attr,lv_name $groups | grep '^ *[-V]...-....-'"


def activate_lvm_step(node: str, physical_volumes: Sequence[str]) -> Step:
    """Return the step after which the logical volumes can be searched. It needs the `LVM_PACKAGES`."""
    title = _("Activate the logical volumes on {disks}").format(disks=", ".join(physical_volumes))
    are_active = command_succeeds(_("The logical volumes are active"), shell(_ARE_ACTIVE, *physical_volumes))
    return Step(title, node, shell(_ACTIVATE, *physical_volumes, timeout=900.0), DRIVER).with_postconditions(are_active)


def remount_steps(survey: DiskSurvey, filesystem: DataFilesystem, path: str) -> Iterator[Step]:
    """Yield what is still missing for the file system to be mounted at the path, now and after a reboot."""
    node = survey.node
    # A snapshot has the UUID of its origin, and the name of a logical volume is as stable.
    source = filesystem.device if filesystem.device.startswith("/dev/mapper/") else f"UUID={filesystem.uuid}"
    if filesystem.mount_point == path and path in survey.fstab:
        return
    title = _("Record that {disk} holds bricks").format(disk=filesystem.device)
    record = f"{_RECORDS}/{filesystem.uuid}"
    yield as_bookkeeping(replace_file_step(node, title, record, f"{path}\n", backup_suffix=NO_BACKUP))
    if survey.fstab.get(path) != source:
        expected = _("/etc/fstab lists {path}").format(path=path)
        is_listed = command_succeeds(expected, commands.read_fstab_source(path), expected_output=source)
        command = commands.add_to_fstab(DiskPreparation(filesystem.uuid, path), source=source, kind=filesystem.type)
        yield Step(_("Add {path} to /etc/fstab").format(path=path), node, command, DRIVER).with_postconditions(
            is_listed
        )
    if filesystem.mount_point != path:
        names = {"disk": filesystem.device, "path": path}
        expected = _("{disk} is mounted at {path}").format(**names)
        is_mounted = command_succeeds(expected, commands.read_mounted_uuid(path), expected_output=filesystem.uuid)
        title = _("Mount {disk} at {path}").format(**names)
        yield Step(title, node, commands.mount(path), DRIVER).with_postconditions(is_mounted)
