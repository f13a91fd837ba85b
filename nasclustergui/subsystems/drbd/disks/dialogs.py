"""The dialogs that resize a resource and replace a disk."""

from PySide6.QtWidgets import QCheckBox, QComboBox

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.machines.block_devices.text import describe_device, state_label
from nasclustergui.subsystems.drbd.dialogs import BackgroundDiskReader, DrbdDialogContext, ResourceDialog
from nasclustergui.subsystems.drbd.disks.model import InspectedResource
from nasclustergui.subsystems.drbd.disks.new_disk import candidate_disks
from nasclustergui.subsystems.drbd.disks.plans import plan_replace_disk, plan_resize
from nasclustergui.subsystems.drbd.guards import require_known_state
from nasclustergui.ui.widgets.parts import Label, side_by_side


class DiskInspectionDialog(ResourceDialog):
    """A dialog that inspects the resource's backing disks and lists them in `disks_label`."""

    def __init__(self, context: DrbdDialogContext, name: str, *, title: str, description: str) -> None:
        super().__init__(context, name, title=title, description=description)
        self.disks_label = Label("", wrap=True)
        self._inspection = BackgroundDiskReader(self, context, self._show_disks)
        self._inspection.start(lambda manager, job: manager.inspect(name, job))

    def _show_disks(self, inspected: InspectedResource) -> None:
        lines = (
            _("{node}, volume {volume}: disk of {size}, {contents}").format(
                node=disk.node,
                volume=disk.volume,
                size=format_size(disk.size),
                contents=", ".join(disk.signatures) or _("no known file system"),
            )
            for disk in inspected.disks
        )
        self.disks_label.set_text("\n".join(lines))


class ResizeDialog(DiskInspectionDialog):
    def __init__(self, context: DrbdDialogContext, name: str, _node: str) -> None:
        description = _("The resource grows to the size of its smallest backing disk, and stays online.")
        super().__init__(context, name, title=_("Resize {resource}"), description=description)
        self.build_layout(self.disks_label)

    def make_plan(self) -> Plan:
        return plan_resize(self._inspection.result(), self._cluster_name)


class ReplaceDiskDialog(ResourceDialog):
    def __init__(self, context: DrbdDialogContext, name: str, node: str) -> None:
        description = _("All data is copied to the new disk from a peer. The resource stays online.")
        super().__init__(context, name, title=_("Replace a disk of {resource}"), description=description)
        self.node_box = self._build_node_box(node, lambda each: each.node == node or not each.disks_report_up_to_date)
        self.volume_box = QComboBox()
        self.disk_box = QComboBox()
        self.overwrite_box = QCheckBox(_("Overwrite existing data"))
        self._survey = BackgroundDiskReader(self, context, self._show_disks)
        self.node_box.currentIndexChanged.connect(self._load_node)
        self.revalidate_on_change(self.overwrite_box)
        self.build_layout(
            side_by_side(
                self.add_field("node", _("Node"), self.node_box), self.add_field("volume", _("Volume"), self.volume_box)
            ),
            self.add_field("device", _("New disk"), self.disk_box),
            self.overwrite_box,
        )
        self._load_node()

    def _load_node(self) -> None:
        replica = self._resource.replica(self.node_box.currentData())
        self.disk_box.clear()
        self.volume_box.clear()
        failed = {volume.number for volume in replica.volumes if volume.has_lost_disk}
        for volume in sorted(
            replica.host_config.volumes if replica.host_config else (), key=lambda each: each.number not in failed
        ):
            self.volume_box.addItem(f"{volume.number} ({volume.device})", volume.number)
        if replica.is_state_known:
            self._survey.start(lambda manager, job: read_disk_survey(manager.nodes[replica.node], job))
        self.refresh()

    def _show_disks(self, survey: DiskSurvey) -> None:
        for disk in candidate_disks(survey):
            if not disk.device.is_in_use:
                text = f"{describe_device(disk.device)} · {state_label(disk.device.state)}"
                self.disk_box.addItem(text, disk.device.path)

    def make_plan(self) -> Plan:
        require_known_state([self._resource.replica(self.node_box.currentData())])
        survey = self._survey.result()
        if not self.disk_box.count():
            raise InvalidInput(_("{node} has no unused disk.").format(node=survey.node))
        return plan_replace_disk(
            self._state,
            survey,
            name=self._resource.name,
            device=self.disk_box.currentData(),
            cluster=self._cluster_name,
            volume=self.volume_box.currentData(),
            overwrite=self.overwrite_box.isChecked(),
        )
