"""What the dialogs that accept blank disks have in common."""

from collections.abc import Iterable

from PySide6.QtCore import QSignalBlocker
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.disks import Disk
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.candidates import BlankDisk
from nasclustergui.machines.block_devices.plans import with_disk_preparation
from nasclustergui.machines.block_devices.text import thin_lvm_label, thin_lvm_notice
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key


def thin_lvm_checkbox() -> QCheckBox:
    """Return the check box, hidden until a blank disk is selected."""
    checkbox = QCheckBox(thin_lvm_label())
    checkbox.setToolTip(thin_lvm_notice())
    checkbox.hide()
    return checkbox


def preselect_thin_lvm(checkbox: QCheckBox, volume: Volume) -> None:
    """Follow the volume's other bricks, because a single plain brick ends its snapshots."""
    with QSignalBlocker(checkbox):
        checkbox.setChecked(bool(volume.thin_storage.pools))


def with_disk_preparation_steps(plan: Plan, disks: Iterable[Disk], *, thin: bool) -> Plan:
    """Return the plan, preceded by the preparation of those disks that are blank. Raises InvalidInput."""
    blank_disks = [disk for disk in disks if isinstance(disk, BlankDisk)]
    if not blank_disks:
        return plan
    surveys = {disk.node: disk.survey for disk in blank_disks}
    specs = group_by_key((disk.node, disk.spec(thin=thin)) for disk in blank_disks)
    return with_disk_preparation(plan, tuple(surveys.values()), specs)
