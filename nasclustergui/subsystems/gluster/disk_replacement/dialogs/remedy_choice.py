"""The wizard's choice of remedy: restart the brick, reset it at the same path, or move it to another disk."""

from collections.abc import Sequence

from PySide6.QtCore import QSignalBlocker, Signal
from PySide6.QtWidgets import QButtonGroup, QCheckBox, QComboBox, QLineEdit, QRadioButton, QSizePolicy, QWidget

from nasclustergui.core.clock import is_playback
from nasclustergui.core.disks import Disk
from nasclustergui.core.i18n import _
from nasclustergui.machines.block_devices.candidates import BlankDisk
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.subsystems.gluster.dialogs.base import validation_error
from nasclustergui.subsystems.gluster.dialogs.blank_disks import thin_lvm_checkbox
from nasclustergui.subsystems.gluster.dialogs.disk_tree import DiskTree
from nasclustergui.subsystems.gluster.dialogs.layout_summary import NoteList
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.disk_slot import DiskSlot
from nasclustergui.subsystems.gluster.disk_replacement.dialogs.panels import DestinationWarnings
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy, remedy_label
from nasclustergui.subsystems.gluster.disk_replacement.validation import AcceptedRisks
from nasclustergui.subsystems.gluster.names import check_brick_path
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, col, row, set_invalid, stretched

REMEDIES = (
    BrickRemedy.RESTART,
    BrickRemedy.UNMOUNT,
    BrickRemedy.RESET_BRICK,
    BrickRemedy.REPLACE_BRICK,
    BrickRemedy.HEAL_AND_VERIFY,
)
MIN_DISK_ROWS = 3


class RemedyChoice(QWidget):
    """Radio buttons for the remedies, with the options of the selected one.

    Signals:
        changed: The remedy, disk, directory or an accepted risk has changed.
        disk_rejected: A disk can't be used; carries the reason.
    """

    changed = Signal()
    disk_rejected = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self.radios = {remedy: QRadioButton(remedy_label(remedy)) for remedy in REMEDIES}
        self._group = QButtonGroup(self)  # needed because the buttons have different parents
        for radio in self.radios.values():
            self._group.addButton(radio)
        self.reason_labels: dict[BrickRemedy, Label] = {
            remedy: Label("", "caption", "text_muted", wrap=True) for remedy in REMEDIES
        }
        self._all_disks: tuple[Disk, ...] = ()
        self.disk_slot = DiskSlot()
        self.disks = DiskTree()
        # The list takes the space that is left, instead of making the whole panel scroll
        self.disks.setSizePolicy(QSizePolicy.Policy.Expanding, QSizePolicy.Policy.Ignored)
        self.disks.setMinimumHeight(theme.size("row") * (MIN_DISK_ROWS + 1))
        self.directory_edit = QLineEdit()
        self.directory_edit.setAccessibleName(_("Directory on the disk"))
        self.directory_edit.setReadOnly(is_playback())  # Another directory would have to be inspected.
        self.notes = NoteList()
        self.rename_checkbox = QCheckBox(_("Rename the old directory"))
        self.accept_risk_checkbox = QCheckBox(_("Use this location anyway"))
        self.accept_data_loss_checkbox = QCheckBox(_data_loss_label(heals_unknown=False))
        self.thin_box = thin_lvm_checkbox()
        self._same_path_disks: Sequence[BlankDisk] = ()
        self.blank_disk_box = QComboBox()
        self.blank_disk_box.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToMinimumContentsLengthWithIcon)
        self._blank_disk_field = Field(_("Blank disk to format"), self.blank_disk_box)
        self._lines = {}
        for remedy, radio in self.radios.items():
            options = [self._blank_disk_field] if remedy is BrickRemedy.RESET_BRICK else []
            details = col(self.reason_labels[remedy], *options, margins=(24, 0, 0, 0))
            self._lines[remedy] = as_widget(col(radio, details, gap=2))
        caption = Label(_("Directory on the disk"), "label", "text_secondary")
        caption.setBuddy(self.directory_edit)
        place = row(caption, stretched(self.directory_edit), gap=8)
        self._elsewhere = as_widget(col(self.disk_slot, place, stretched(self.disks), gap=8, margins=(24, 4, 0, 0)))
        checks = col(
            self.thin_box, self.rename_checkbox, self.accept_risk_checkbox, self.accept_data_loss_checkbox, gap=4
        )
        self._spacer = as_widget(col(FLEXIBLE_SPACE))
        self.setLayout(
            col(
                *self._lines.values(),
                stretched(self._elsewhere),
                stretched(self._spacer),
                self.notes,
                checks,
                gap=8,
            )
        )
        self._connect()

    def _connect(self) -> None:
        for radio in self.radios.values():
            radio.toggled.connect(self._on_toggled)
        for check in (self.thin_box, self.rename_checkbox, self.accept_risk_checkbox, self.accept_data_loss_checkbox):
            check.toggled.connect(lambda _on: self.changed.emit())
        self.blank_disk_box.currentIndexChanged.connect(lambda _index: self.changed.emit())
        self.disk_slot.changed.connect(self._on_disk_changed)
        self.disk_slot.disk_rejected.connect(self.disk_rejected)
        self.disks.disk_activated.connect(self.disk_slot.set_disk)
        self.disks.unassign_requested.connect(lambda _disk: self.disk_slot.clear())
        self.directory_edit.textChanged.connect(lambda _text: self.changed.emit())

    # ---- Setters

    def set_disks(self, disks: Sequence[Disk]) -> None:
        self._all_disks = tuple(disks)
        self.disk_slot.set_disks(disks)
        self._show_disks()

    def set_same_path_disks(self, disks: Sequence[BlankDisk]) -> None:
        """Set the blank disks that can take over the brick's mount point, keeping the selection."""
        self._same_path_disks = disks
        selected = self.blank_disk_box.currentText()
        with QSignalBlocker(self.blank_disk_box):
            self.blank_disk_box.clear()
            self.blank_disk_box.addItems([describe_device(disk.survey.require_device(disk.device)) for disk in disks])
            self.blank_disk_box.setCurrentText(selected)

    def set_remedies(self, blockers: dict[BrickRemedy, str], selected: BrickRemedy) -> None:
        """Show the remedies in `blockers`, which maps each to why it is unavailable, or to "" if it is available."""
        for remedy in REMEDIES:
            self._lines[remedy].setVisible(remedy in blockers)
            reason = blockers.get(remedy, "")
            self.radios[remedy].setEnabled(not reason)
            self.reason_labels[remedy].set_text(reason)
            self.reason_labels[remedy].setVisible(bool(reason))
        self.choose(selected)

    def choose(self, remedy: BrickRemedy) -> None:
        """Select a remedy. `NOTHING` clears the selection."""
        self._group.setExclusive(False)
        for candidate, radio in self.radios.items():
            with QSignalBlocker(radio):
                radio.setChecked(candidate is remedy)
        self._group.setExclusive(True)
        self._update_visibility()

    def show_warnings(self, warnings: DestinationWarnings, only_copy: bool, *, heals_unknown: bool = False) -> None:
        label = _data_loss_label(heals_unknown=heals_unknown)
        if label != self.accept_data_loss_checkbox.text():  # Accepting a risk is not accepting a loss.
            self.accept_data_loss_checkbox.setText(label)
            self.accept_data_loss_checkbox.setChecked(False)
        self.notes.show_notes(warnings.notes)
        self.notes.setVisible(bool(warnings.notes))
        for check, wanted in (
            (self.thin_box, self.blank_disk() is not None),
            (self.rename_checkbox, warnings.needs_rename),
            (self.accept_risk_checkbox, warnings.risky_placement),
            (self.accept_data_loss_checkbox, only_copy),
        ):
            check.setVisible(wanted)
            if not wanted and check.isChecked():
                check.setChecked(False)

    # ---- Current selection

    def remedy(self) -> BrickRemedy:
        """Return the selected remedy, or `NOTHING`."""
        return next((remedy for remedy, radio in self.radios.items() if radio.isChecked()), BrickRemedy.NOTHING)

    def blank_disk(self) -> BlankDisk | None:
        """Return the disk that must be prepared for the selected remedy, if any."""
        if self.remedy() is BrickRemedy.RESET_BRICK and self._same_path_disks:
            return self._same_path_disks[self.blank_disk_box.currentIndex()]
        if self.remedy() is BrickRemedy.REPLACE_BRICK and isinstance(self.disk_slot.disk, BlankDisk):
            return self.disk_slot.disk
        return None

    def accepted_risks(self) -> AcceptedRisks:
        return AcceptedRisks(
            rename_existing=self.rename_checkbox.isChecked(),
            risky_placement=self.accept_risk_checkbox.isChecked(),
            data_loss=self.accept_data_loss_checkbox.isChecked(),
        )

    def directory(self) -> str:
        """Return the entered directory without leading or trailing slashes."""
        return self.directory_edit.text().strip().strip("/")

    def destination(self) -> tuple[Disk, str] | None:
        """Return the disk and the brick path on it, or None if either is missing or invalid."""
        disk = self.disk_slot.disk
        directory = self.directory()
        if disk is None or not directory:
            return None
        path = disk.path_of(directory)
        return None if validation_error(check_brick_path, path) else (disk, path)

    def destination_problem(self) -> str:
        """Return why the destination can't be inspected yet, or ""."""
        error = _("Enter the directory to create on the disk")
        if directory := self.directory():
            error = validation_error(check_brick_path, f"/{directory}")
        set_invalid(self.directory_edit, bool(error))
        return error or ("" if self.disk_slot.disk is not None else _("Select a disk for the brick"))

    # ---- Event handlers

    def _on_toggled(self, on: bool) -> None:
        if on:
            self._update_visibility()
            self.changed.emit()

    def _on_disk_changed(self) -> None:
        self._show_disks()
        self.changed.emit()

    def _update_visibility(self) -> None:
        elsewhere = self.remedy() is BrickRemedy.REPLACE_BRICK
        self._elsewhere.setVisible(elsewhere)
        self._blank_disk_field.setVisible(self.remedy() is BrickRemedy.RESET_BRICK and bool(self._same_path_disks))
        self._spacer.setVisible(not elsewhere)

    def _show_disks(self) -> None:
        taken = [self.disk_slot.disk.key] if self.disk_slot.disk is not None else []
        self.disks.show_disks(self._all_disks, taken)


def _data_loss_label(*, heals_unknown: bool) -> str:
    if heals_unknown:
        return _("Continue although the pending heals are unknown")
    return _("Accept losing the data that only this brick holds")
