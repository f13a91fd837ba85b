"""The dialog that grows a thin pool."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QComboBox, QLineEdit, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.subsystems.gluster.thin_pools.health import usage_text
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPoolSpace
from nasclustergui.subsystems.gluster.thin_pools.plans import parse_pool_size, plan_grow_pool
from nasclustergui.ui.dialogs.form import FormDialog


class GrowThinPoolDialog(FormDialog):
    def __init__(self, space: ThinPoolSpace, survey: DiskSurvey, profile: Profile | None, parent: QWidget) -> None:
        title = _("Grow thin pool {pool}").format(pool=space.pool.label)
        super().__init__(title, usage_text(space.pool), profile, QSize(680, 0), parent)
        self._space = space
        self._survey = survey
        self.disk_box = QComboBox()
        self.disk_box.addItem(_("No further disk"), "")
        for device in survey.blank_devices:
            self.disk_box.addItem(describe_device(device), device.path)
        self.size_edit = QLineEdit(placeholderText=_("As large as possible"))
        free = _("The volume group has {size} free.").format(size=format_size(space.unused))
        self.build_layout(
            self.add_field("device", _("Blank disk to add"), self.disk_box, free),
            self.add_field("size", _("New size"), self.size_edit, _("Enter a size such as 500G or 2T.")),
        )

    def make_plan(self) -> Plan:
        size = parse_pool_size(self.size_edit.text())
        return plan_grow_pool(
            self._space, self._survey, self._cluster_name, disk=self.disk_box.currentData(), size=size
        )
