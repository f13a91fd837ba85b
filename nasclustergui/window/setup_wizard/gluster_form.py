"""How GlusterFS uses the disks and the network, on the wizard's page of storage."""

from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QComboBox, QWidget

from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.storage_kinds import selected_disks
from nasclustergui.cluster.setup.thin_lvm import why_not_thin
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.text import thin_lvm_notice
from nasclustergui.ui.widgets.parts import Field, Label, col


class GlusterForm(QWidget):
    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.thin_check = QCheckBox(_("Use thin LVM, for snapshots"))
        self._thin_note = Label("", "caption", "text_muted", wrap=True)
        self._chosen_thin: bool | None = None  # None leaves the decision to the setup.
        self._is_thin_unavailable = False
        self.network = QComboBox()
        hint = _("GlusterFS then uses only this network, so the clients that mount volumes need access to it too.")
        self._network_field = Field(_("Storage network"), self.network, hint)
        self.setLayout(col(col(self.thin_check, self._thin_note, gap=2), self._network_field, gap=14))
        self.thin_check.clicked.connect(self._choose_thin)

    def show_description(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        disks = list(selected_disks(description, inspection))
        unavailable = _why_thin_is_unavailable(description, inspection)
        reason = why_not_thin(disks) if disks else unavailable
        self._chosen_thin = description.storage.thin_lvm
        self._is_thin_unavailable = bool(reason and unavailable)
        self.thin_check.setChecked(not reason if self._chosen_thin is None else self._chosen_thin)
        self.thin_check.setEnabled(self.thin_check.isChecked() or not self._is_thin_unavailable)
        self._thin_note.set_text(reason or thin_lvm_notice())

        self.network.clear()
        self.network.addItem(_("No separate network"), "")
        further = _further_networks(list(inspection.report.machines.values()))
        for network in dict.fromkeys(filter(None, (*further, description.storage.network))):
            self.network.addItem(network, network)
        self.network.setCurrentIndex(self.network.findData(description.storage.network))
        self._network_field.setVisible(self.network.count() > 1)

    def _choose_thin(self) -> None:
        self._chosen_thin = self.thin_check.isChecked()
        self.thin_check.setEnabled(self._chosen_thin or not self._is_thin_unavailable)
        self.edited.emit()

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        storage = replace(description.storage, network=self.network.currentData(), thin_lvm=self._chosen_thin)
        return replace(description, storage=storage)


def _why_thin_is_unavailable(description: ClusterDescription, inspection: SetupInspection) -> str:
    surveys = [inspection.disks[machine.name] for machine in description.storage_machines]
    if lacking := [each.node for each in surveys if isinstance(each, DiskSurvey) and not each.supports_thin]:
        text = _("The kernel of {node} does not support thin LVM (module dm-thin-pool).")
        return text.format(node=summarize_names(lacking))
    if not all(isinstance(each, DiskSurvey) for each in surveys):
        return _("The disks of some machines could not be read.")
    return ""


def _further_networks(machines: Sequence[MachineSurvey]) -> list[str]:
    """Return the networks, besides the main one, in which machines have different addresses (unlike docker0)."""
    addresses: dict[str, set[str]] = {}
    for machine in machines:
        for address in machine.interfaces:
            addresses.setdefault(address.network, set()).add(address.ip)
    main = {machine.address for machine in machines}
    return [network for network, ips in addresses.items() if len(ips) > 1 and ips.isdisjoint(main)]
