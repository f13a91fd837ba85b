"""The dialog that replaces a disk. It notices a new disk by itself, so it can stay open during the swap."""

from PySide6.QtCore import QSignalBlocker, QSize, QTimer, Signal
from PySide6.QtWidgets import QComboBox, QWidget

from nasclustergui.cluster.storage.replace_disk.facts import DiskReplacementFacts
from nasclustergui.cluster.storage.replace_disk.inventory import data_disks
from nasclustergui.cluster.storage.replace_disk.model import DataDisk, DataDiskStatus
from nasclustergui.cluster.storage.replace_disk.plans import plan_replace_data_disk
from nasclustergui.cluster.storage.replace_disk.read import read_replacement_facts
from nasclustergui.cluster.storage.replace_disk.text import model_and_size, situation_text
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DeviceState
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.buttons import button
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label

REREAD_MS = 10_000


class ReplaceDataDiskDialog(FormDialog):
    """Starts with the node's disk of that name, or else with a disk that needs a replacement.

    Signals:
        command_requested: Carries the action that takes over from this dialog.
    """

    command_requested = Signal(str)

    def __init__(
        self, state: ClusterState, node: str, name: str, reader: BackgroundReader[Session], parent: QWidget | None
    ) -> None:
        super().__init__(
            title=_("Replace disk"),
            description=_("For a disk that has failed, is failing or is too small. The old disk is never erased."),
            profile=state.profile,
            size=QSize(760, 0),
            parent=parent,
        )
        self.facts: DiskReplacementFacts | None = None
        self._reader = reader
        self._wanted = (node, name)
        self._disks: list[DataDisk] = []
        self._reading: Job | None = None
        self._is_reading = False
        self._read_error: NasError | None = None
        self.old_box = QComboBox(placeholderText=_("Select a disk"))
        self.new_box = QComboBox()
        self.situation = Label("", "body", "text_secondary", wrap=True)
        self.other_disks = Label("", "caption", "text_secondary", wrap=True)
        self.effect = Label("", "body", wrap=True)
        self.options_button = button(_("More options…"), on_click=self._open_gluster_wizard)
        self.check_button = button(_("Check again"), icon="refresh-cw", on_click=self._read)
        self._timer = QTimer(self, singleShot=True, interval=REREAD_MS)
        self._timer.timeout.connect(self._read_if_waiting)
        self.old_box.currentIndexChanged.connect(self._on_old_disk_changed)
        self.finished.connect(self._stop_reading)
        self.build_layout(
            self.add_field("old_disk", _("Old disk"), self.old_box),
            self.situation,
            self.add_field("new_disk", _("New disk"), self.new_box),
            self.other_disks,
            self.effect,
            FLEXIBLE_SPACE,
            buttons=(self.options_button, self.check_button),
        )
        self._show_facts()
        self.set_state(state)

    def set_state(self, state: ClusterState) -> None:
        """List the disks. The selection stays, and is made as soon as the wanted disk is known."""
        selected = self._selected()
        disks = data_disks(state)
        if list(map(_entry, disks)) == list(map(_entry, self._disks)):
            return
        self._disks = disks
        node, name = (selected.node, selected.usage.use) if selected else self._wanted
        matches = (index for index, disk in enumerate(disks) if _is_wanted(disk, node, name))
        with QSignalBlocker(self.old_box):
            self.old_box.clear()
            self.old_box.addItems(list(map(_entry, disks)))
            self.old_box.setCurrentIndex(next(matches, -1))
        if selected is None or self._selected() is None:
            self._on_old_disk_changed()
        elif not self._is_reading:
            self._read()

    def _selected(self) -> DataDisk | None:
        index = self.old_box.currentIndex()
        return self._disks[index] if index >= 0 else None

    def _on_old_disk_changed(self) -> None:
        self.facts = None
        self._read_error = None
        self._read()
        self._show_facts()

    def _stop_reading(self) -> None:
        self._timer.stop()
        if self._reading is not None:
            self._reading.cancel()
        self._is_reading = False

    def _read(self) -> None:
        self._stop_reading()
        if (disk := self._selected()) is not None:
            self._is_reading = True
            self.check_button.set_enabled(False, _("Checking…"))
            self._reading = self._reader.read(
                self,
                lambda session, job: read_replacement_facts(session, disk.node, disk.usage.use, job),
                self.show_reading,
                self.show_reading,
            )

    def _read_if_waiting(self) -> None:
        if self.isVisible() and (self.plan is None or not self.new_box.currentData()):
            self._read()

    def show_reading(self, reading: DiskReplacementFacts | NasError) -> None:
        self._is_reading = False
        self._read_error = reading if isinstance(reading, NasError) else None
        self.facts = None if isinstance(reading, NasError) else reading
        self._timer.start()
        self._show_facts()

    def _show_facts(self) -> None:
        facts = self.facts
        disk = facts.disk if facts else self._selected()
        self.situation.set_text(situation_text(disk) if disk else "")
        self.options_button.setVisible(bool(disk and disk.volumes))
        self.check_button.set_enabled(disk is not None and not self._is_reading, _("Checking…"))
        self.other_disks.set_text(_unusable_disks_text(facts) if facts else "")
        self.other_disks.setVisible(bool(facts and _unusable_disks_text(facts)))
        choices = _new_disk_choices(facts) if facts else {}
        if list(choices) != [self.new_box.itemText(index) for index in range(self.new_box.count())]:
            chosen = self.new_box.currentData()
            with QSignalBlocker(self.new_box):
                self.new_box.clear()
                for text, name in choices.items():
                    self.new_box.addItem(text, name)
                self.new_box.setCurrentIndex(max(0, self.new_box.findData(chosen)) if chosen else 0)
        self.new_box.setEnabled(any(choices.values()))
        self.refresh()

    def refresh(self) -> None:
        super().refresh()
        self.effect.set_text(self.plan.effect if self.plan else "")

    def make_plan(self) -> Plan:
        if self._read_error is not None:
            raise self._read_error
        if self.facts is not None:
            return plan_replace_data_disk(self.facts, self.new_box.currentData() or "", self._cluster_name)
        if self._selected() is not None:
            raise InvalidInput(_("Checking the disks…"))
        raise InvalidInput(_("Select a disk.") if self._disks else _("No disk that holds a volume is known yet."))

    def _open_gluster_wizard(self) -> None:
        if (disk := self._selected()) is not None:
            self.reject()
            self.command_requested.emit(f"gluster.failed-disk:{disk.volumes[0]}")


def _entry(disk: DataDisk) -> str:
    parts = (disk.node, disk.label or disk.usage.use, model_and_size(disk), disk.status.label)
    return " · ".join(filter(None, parts))


def _is_wanted(disk: DataDisk, node: str, name: str) -> bool:
    if node and disk.node != node:
        return False
    return disk.is_named(name) if name else disk.status is not DataDiskStatus.WORKING


def _new_disk_choices(facts: DiskReplacementFacts) -> dict[str, str]:
    """Return the name of each disk by its text. The smallest that is as large as the old one comes first."""
    if facts.has_new_disk:
        return {facts.disk.successor_label: ""}
    old_size = facts.disk.identity.size
    devices = sorted(
        facts.candidates, key=lambda each: (not each.preparation, each.size < old_size, abs(each.size - old_size))
    )
    choices = {describe_device(device): device.serial or device.path for device in devices}
    if facts.is_in_service:
        choices[_("None yet: take the old disk out, to use its slot")] = ""
    return choices or {_("Waiting for a blank disk…"): ""}


def _unusable_disks_text(facts: DiskReplacementFacts) -> str:
    old = facts.disk.identity
    used = [
        describe_device(device)
        for device in facts.survey.devices
        if device.state is DeviceState.HAS_DATA and device.path != old.path and not device.has_bricks
        if not any(finding.detail.startswith("ceph_bluestore") for finding in device.findings)
    ]
    text = _("Not blank, and so not offered: {disks}. A disk can be wiped on its node's Disks tab.")
    return text.format(disks="; ".join(used)) if used and not facts.has_new_disk else ""
