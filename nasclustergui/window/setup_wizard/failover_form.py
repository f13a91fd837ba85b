"""The settings of the failover volume, on the wizard's page of services."""

from collections.abc import Iterator
from contextlib import suppress

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.setup.description import ClusterDescription, FailoverVolumeDescription
from nasclustergui.cluster.setup.osd_disks import expected_osd
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.subsystems.share.holders.consequences import backup_consequence
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.holders.validation import parse_volume_size, require_room
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.fields import side_by_side
from nasclustergui.ui.widgets.parts import Banner, Field, Label, col


class FailoverVolumeForm(QWidget):
    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._pool = PoolFacts()
        self.name = QLineEdit()
        self.address = QLineEdit()
        self.volume_size = QLineEdit()
        self.keeps_timeouts = QCheckBox(_("Keep Ceph's timeouts, even if its disks are fast"))
        self.room = Label("", "caption", "text_secondary", wrap=True)
        self.fields = {
            "failover_volume.name": Field(_("Volume name"), self.name),
            "failover_volume.address": Field(_("Floating address"), self.address),
            "failover_volume.size": Field(_("Size, such as 500GB"), self.volume_size),
        }
        self.volume_size.setPlaceholderText(_("As large as possible"))
        backup = backup_consequence()
        banner = Banner(DisplayState.INFO, backup.title, backup.text)
        self.setLayout(col(banner, side_by_side(*self.fields.values()), self.room, self.keeps_timeouts, gap=8))
        for editor in (self.name, self.address, self.volume_size):
            editor.textChanged.connect(self.edited)

    def show_description(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        volume = description.failover_volume
        self.setVisible(volume is not None)
        if volume is None:
            return
        self._pool = PoolFacts(tuple(_expected_osds(description, inspection)))
        text = _("Ceph has room for a volume of at most {size}.").format(size=format_size(self._pool.capacity))
        self.room.set_text(text)
        self.name.setText(volume.name)
        self.address.setText(volume.address)
        self.volume_size.setText(volume.size)
        self.keeps_timeouts.setChecked(volume.keep_ceph_timeouts)

    def volume(self) -> FailoverVolumeDescription:
        return FailoverVolumeDescription(
            name=self.name.text().strip(),
            address=self.address.text().strip(),
            size=self.volume_size.text().strip(),
            keep_ceph_timeouts=self.keeps_timeouts.isChecked(),
        )

    def size_errors(self, description: ClusterDescription) -> Iterator[InvalidInput]:
        volume = description.failover_volume
        if volume is not None and volume.size:
            try:
                require_room(self._pool, volume.name, parse_volume_size(volume.size))
            except InvalidInput as error:
                yield InvalidInput(str(error), field="failover_volume.size")


def _expected_osds(description: ClusterDescription, inspection: SetupInspection) -> Iterator[OsdDisk]:
    for machine in description.storage_machines:
        survey = inspection.disks.get(machine.name)
        if isinstance(survey, DiskSurvey):
            for name in machine.disks:
                with suppress(InvalidInput):  # The page of disks reports it.
                    yield expected_osd(machine.name, survey.require_device(name))
