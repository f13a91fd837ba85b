"""The settings of the failover volume, on the wizard's page of services."""

from collections.abc import Iterator

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.setup.description import ClusterDescription, FailoverVolumeDescription
from nasclustergui.cluster.setup.storage_kinds import expected_pool
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.validation import parse_volume_size, require_room
from nasclustergui.ui.widgets.fields import side_by_side
from nasclustergui.ui.widgets.parts import Field, col


class FailoverVolumeForm(QWidget):
    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._pool = PoolFacts()
        self.name = QLineEdit()
        self.address = QLineEdit()
        self.volume_size = QLineEdit()
        self.keeps_timeouts = QCheckBox(_("Keep Ceph's timeouts, even if its disks are fast"))
        self.fields = {
            "failover_volume.address": Field(
                _("Floating address"), self.address, _("Clients connect to it. It moves if a machine fails.")
            ),
            "failover_volume.name": Field(_("Volume name"), self.name),
            "failover_volume.size": Field(_("Size, such as 500GB"), self.volume_size),
        }
        self.volume_size.setPlaceholderText(_("As large as possible"))
        self.setLayout(col(side_by_side(*self.fields.values()), self.keeps_timeouts, gap=8))
        for editor in (self.name, self.address, self.volume_size):
            editor.textChanged.connect(self.edited)

    def show_description(
        self, description: ClusterDescription, inspection: SetupInspection, *, is_office: bool
    ) -> None:
        volume = description.failover_volume
        self.setVisible(volume is not None)
        if volume is None:
            return
        self._pool = expected_pool(description, inspection)
        self.fields["failover_volume.size"].set_hint(_("At most {size}").format(size=format_size(self._pool.capacity)))
        self.name.setText(volume.name)
        self.address.setText(volume.address)
        self.volume_size.setText(volume.size)
        self.keeps_timeouts.setChecked(volume.keep_ceph_timeouts)
        self.keeps_timeouts.setVisible(volume.keep_ceph_timeouts or not is_office)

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
