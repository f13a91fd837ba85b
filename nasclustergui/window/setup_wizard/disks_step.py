"""The disks that are to store the files, for either kind of storage. None is selected until the user does so."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QAbstractButton, QCheckBox, QLayout

from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.description_validation import disk_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey, SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_contents, state_label
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Label,
    Panel,
    button,
    clear_layout,
    col,
    row,
    stretched,
)
from nasclustergui.window.setup_wizard.step import WizardStep


@dataclass(frozen=True)
class DiskChoice:
    """The check box of a disk. `name` is what the description calls it, and `problem` why it cannot be used."""

    node: str
    name: str
    check: QCheckBox
    size: int
    problem: str
    disk: tuple[DiskSurvey, SurveyedDevice] | None = None


class DisksStep(WizardStep):
    wipe_requested = Signal(object, str)  # carries the DiskSurvey and the path of the disk

    def __init__(self) -> None:
        super().__init__(_("Disks"))
        self.choices: list[DiskChoice] = []
        self._cards = col(gap=10)
        self.total = Label("", "strong", wrap=True)
        self.select_all_button = button(_("Select all blank disks"), small=True, on_click=self._select_all)
        heading = row(stretched(self.total), self.select_all_button)
        introduction = _(
            "Select the disks for the files. The setup formats them. A disk that holds data must be wiped first."
        )
        self.build_layout(introduction, heading, self._cards, FLEXIBLE_SPACE)

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        clear_layout(self._cards)
        self.choices = []
        for machine in description.storage_machines:
            survey = inspection.disks[machine.name]
            note = _("No disks were found.")
            if isinstance(survey, NasError):
                note = survey.message_with_hint
                survey = DiskSurvey(machine.name)
            notes = [] if survey.devices else [Label(note, "caption", "text_secondary", wrap=True)]
            checked = inspection.report.machines.get(machine.name)
            rows = self._add_machine(machine, survey, checked.osds_by_disk if checked and checked.is_member else ())
            self._cards.addWidget(
                Panel(col(Label(machine.name, "strong"), *notes, *rows, gap=4, margins=(14, 10, 14, 10)))
            )

    def _add_machine(
        self, machine: MachineDescription, survey: DiskSurvey, osd_disks: Collection[str]
    ) -> list[QLayout]:
        """Add the machine's disks, and those that the description names although they are missing."""
        rows = []
        described = {}
        for name in machine.disks:
            try:
                described[survey.require_device(name).path] = name
            except InvalidInput as error:
                choice = DiskChoice(machine.name, name, QCheckBox(_("Missing disk")), size=0, problem=str(error))
                rows.append(self._add_choice(choice, str(error), is_selected=True))
        for device in survey.devices:
            is_osd = device.path in osd_disks and device.state is not DeviceState.BLANK
            is_prepared = device.state in (DeviceState.PREPARED, DeviceState.UNFINISHED)
            is_usable = is_osd or is_prepared or device in survey.blank_devices
            problem = _("{disk} on {node} cannot be used.").format(disk=device.path, node=machine.name)
            check = QCheckBox(f"{device.path} · {format_size(device.size)}")
            name = described.get(device.path, device.stable_name)
            choice = DiskChoice(
                machine.name, name, check, size=device.size, problem="" if is_usable else problem, disk=(survey, device)
            )
            details = _details(device, is_usable=is_usable, is_osd=is_osd)
            rows.append(self._add_choice(choice, details, is_selected=device.path in described, can_wipe=not is_osd))
        return rows

    def _add_choice(self, choice: DiskChoice, details: str, *, is_selected: bool, can_wipe: bool = False) -> QLayout:
        self.choices.append(choice)
        choice.check.setAccessibleName(f"{choice.node}: {choice.check.text()}")
        choice.check.setAccessibleDescription(details)
        choice.check.setChecked(is_selected)
        choice.check.setEnabled(is_selected or not choice.problem)
        choice.check.toggled.connect(self.edited)
        role = "critical" if is_selected and choice.problem else "text_secondary"
        description = row(stretched(Label(details, "caption", role, wrap=True)))
        if choice.disk and can_wipe:
            survey, device = choice.disk
            if device.state is DeviceState.HAS_DATA:
                description.addWidget(self._wipe_button(survey, device))
        return row(stretched(choice.check), stretched(description, factor=2), gap=14)

    def _wipe_button(self, survey: DiskSurvey, device: SurveyedDevice) -> QAbstractButton:
        wipe = button(
            _("Wipe…"), "danger-quiet", small=True, on_click=lambda: self.wipe_requested.emit(survey, device.path)
        )
        wipe.setAccessibleName(_("Wipe {disk} on {node}").format(disk=device.path, node=survey.node))
        return wipe

    def _select_all(self) -> None:
        for choice in self.choices:
            choice.check.setChecked(not choice.problem)

    def _selected(self) -> list[DiskChoice]:
        return [choice for choice in self.choices if choice.check.isChecked()]

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        selected = self._selected()
        machines = tuple(
            replace(machine, disks=tuple(choice.name for choice in selected if choice.node == machine.name))
            for machine in description.machines
        )
        return replace(description, machines=machines)

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        selected = self._selected()
        text = ngettext("{n} disk selected, {size} in all", "{n} disks selected, {size} in all", len(selected))
        text = text.format(n=len(selected), size=format_size(sum(choice.size for choice in selected)))
        if not selected:
            text = _("No disks selected")
        self.total.set_text(text)
        return [*(InvalidInput(choice.problem) for choice in selected if choice.problem), *disk_errors(description)]


def _details(device: SurveyedDevice, *, is_usable: bool, is_osd: bool) -> str:
    state = state_label(device.state)
    if is_osd:
        state = _("In use by this cluster")
    elif not is_usable:
        state = _("Too small") if device.state is DeviceState.BLANK else f"{state}: {describe_contents(device)}"
    return " · ".join(filter(None, (state, device.model, device.serial)))
