"""The dialog that prepares a disk for bricks."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.machines.block_devices.model import BrickDiskSpec, DiskSurvey
from nasclustergui.machines.block_devices.plans import plan_prepare_disks
from nasclustergui.machines.block_devices.text import describe_device, thin_lvm_label, thin_lvm_notice
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label


class PrepareDiskDialog(FormDialog):
    """Offers the survey's `preparable_devices`, of which there must be one. `selected` is the path to start with."""

    def __init__(self, survey: DiskSurvey, selected: str, profile: Profile, parent: QWidget | None) -> None:
        super().__init__(
            title=_("Prepare a disk on {node}").format(node=survey.node),
            description=_("The disk is formatted with XFS, and mounted now and at every boot."),
            profile=profile,
            size=QSize(680, 0),
            parent=parent,
        )
        self._survey = survey
        self.disk_box = QComboBox()
        for device in survey.preparable_devices:
            self.disk_box.addItem(describe_device(device), device.path)
        self.disk_box.setCurrentIndex(max(self.disk_box.findData(selected), 0))
        self.mount_point = QLineEdit()
        self.thin_box = QCheckBox(thin_lvm_label())
        self._fill_defaults()
        self.disk_box.currentIndexChanged.connect(self._fill_defaults)
        self.revalidate_on_change(self.thin_box)
        self.build_layout(
            self.add_field("device", _("Disk"), self.disk_box),
            self.add_field("mount_point", _("Mount point"), self.mount_point),
            self.thin_box,
            Label(thin_lvm_notice(), "caption", "text_secondary", wrap=True),
            FLEXIBLE_SPACE,
        )

    def _fill_defaults(self) -> None:
        device = self._survey.require_device(self.disk_box.currentData())
        self.mount_point.setText(self._survey.default_mount_point(device))
        if device.preparation is not None:
            self.thin_box.setChecked(device.preparation.thin)

    def make_plan(self) -> Plan:
        device = self._survey.require_device(self.disk_box.currentData())
        spec = BrickDiskSpec(
            device=device.path,
            mount_point=self.mount_point.text().strip().removesuffix("/"),
            thin=self.thin_box.isChecked(),
            replaces_disk=device.preparation is not None,  # finishes an interrupted replacement
        )
        return plan_prepare_disks(self._survey, [spec], self._cluster_name)
