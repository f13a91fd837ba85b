"""The dialog that rebuilds or replaces a node."""

from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.rebuild.model import RebuildRequest
from nasclustergui.cluster.rebuild.session import is_unconfirmed_key, presented_fingerprint, profile_with_machine
from nasclustergui.cluster.rebuild.workflow import RebuildProposal, RebuildWorkflow
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.remote.ssh.host_keys import fingerprint_command
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.console import CopyableLine
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, as_widget, clear_layout, col


class RebuildDialog(FormDialog):
    """Reads the nodes when it is accepted. It stays open to ask about a new host key or for blank disks."""

    def __init__(
        self, request: RebuildRequest, profile: Profile, reader: BackgroundReader[RebuildWorkflow], parent: QWidget
    ) -> None:
        self._is_replacement = request.machine != request.former
        if self._is_replacement:
            title = _("Replace {node}")
            about = _("A new machine takes the place of a node that is gone for good.")
            needs = _("Install its operating system first. It can have the old node's data disks, or blank ones.")
        else:
            title = _("Rebuild {node}")
            about = _("Restores a reinstalled node from the other nodes.")
            needs = _("The machine needs its former address and SSH user. The data on its disks is kept and healed.")
        super().__init__(title.format(node=request.former), about, profile, QSize(680, 0), parent)
        self._request = request
        self._cluster_profile = profile
        self._reader = reader
        self._reading: Job | None = None
        self._has_recorded_plan = False
        self.name = QLineEdit(request.machine)
        self.host = QLineEdit(request.host)
        machine_fields = as_widget(
            col(self.add_field("name", _("Name"), self.name), self.add_field("host", _("Address"), self.host), gap=12)
        )
        self.error = Label("", "body", "critical", wrap=True, selectable=True)
        self.fingerprint = CopyableLine("")
        self.key_box = QCheckBox(_("The console shows the same fingerprint"))
        self._key_command = CopyableLine("", "#")
        self._key_panel = self._create_key_panel()
        self.disk_boxes: dict[str, QCheckBox] = {}
        self._disk_layout = col(gap=6)
        self._inputs = as_widget(col(machine_fields, self._key_panel, self.error, self._disk_layout, gap=12))
        machine_fields.setVisible(self._is_replacement)
        self._forget_machine()
        self.name.textChanged.connect(self._forget_machine)
        self.host.textChanged.connect(self._forget_machine)
        self.revalidate_on_change(self.key_box)
        self.build_layout(Label(needs, wrap=True), self._inputs, FLEXIBLE_SPACE)
        if profile.is_recording:
            reader.read(self, lambda flow, _job: flow.recorded_plan(request), self._on_recorded_plan, self.show_error)

    def _on_recorded_plan(self, plan: Plan | None) -> None:
        self._has_recorded_plan = plan is not None
        self.refresh()

    def _create_key_panel(self) -> Panel:
        items = (
            Label(_("The machine presents a new host key"), "strong", wrap=True),
            Label(_("So would someone who intercepts the connection."), "body", "text_secondary", wrap=True),
            self.fingerprint,
            Label(_("To verify, run this on the machine's own console:"), wrap=True),
            self._key_command,
            self.key_box,
        )
        return Panel(col(*items, gap=8, margins=(14, 12, 14, 12)), radius=8)

    def request(self) -> RebuildRequest:
        return replace(
            self._request,
            machine=self.name.text().strip(),
            host=self.host.text().strip(),
            fingerprint=self.fingerprint.text() if self.key_box.isChecked() else "",
            blank_disks=tuple(path for path, box in self.disk_boxes.items() if box.isChecked()),
        )

    def validation_error(self) -> str:
        if self._reading is not None:
            return _("Checking the nodes…")
        request = self.request()
        if self._is_replacement and request.machine in ("", request.former):
            return _("Enter a new name for the machine.")
        try:
            profile_with_machine(self._cluster_profile, request)
        except NasError as error:
            return self.mark_invalid_field(error)
        self.mark_invalid_field(error=None)
        if self.fingerprint.text() and not request.fingerprint:
            return _("Compare the fingerprint first.")
        return "" if self._has_recorded_plan else self._cluster_profile.playback_mode_message

    def make_plan(self) -> Plan:
        assert self.plan is not None
        return self.plan

    def accept(self) -> None:
        if self.validation_error():
            return
        request = self.request()
        self.error.set_text("")
        self._set_reading(
            self._reader.read(self, lambda flow, job: flow.propose(request, job), self.show_proposal, self.show_error)
        )

    def reject(self) -> None:
        if self._reading is not None:
            self._reading.cancel()
        super().reject()

    def show_proposal(self, proposal: RebuildProposal) -> None:
        self._show_key("", "")
        self._set_reading(None)
        has_new_choice = any(disk.path not in self.disk_boxes for disk in proposal.blank_disks)
        self._show_disks(proposal.blank_disks)
        if isinstance(proposal.result, NasError):
            self.error.set_text(proposal.result.message_with_hint)
        elif self.isVisible() and not has_new_choice:
            self.plan = proposal.result
            super().accept()

    def show_error(self, error: NasError) -> None:
        if is_unconfirmed_key(error):
            self._show_key(presented_fingerprint(error), fingerprint_command(error.key_type))
        else:
            self.error.set_text(error.message_with_hint)
        self._set_reading(None)

    def _show_key(self, fingerprint: str, command: str) -> None:
        self.fingerprint.set_text(fingerprint)
        self._key_command.set_text(command)
        self.key_box.setChecked(False)
        self._key_panel.setVisible(bool(fingerprint))

    def _show_disks(self, disks: Sequence[SurveyedDevice]) -> None:
        chosen = self.request().blank_disks
        clear_layout(self._disk_layout)
        self.disk_boxes = {disk.path: QCheckBox(describe_device(disk).replace("&", "&&")) for disk in disks}
        if disks:
            self._disk_layout.addWidget(Label(_("Blank disks to format in place of lost ones"), "strong", wrap=True))
        for path, box in self.disk_boxes.items():
            box.setChecked(path in chosen)
            self._disk_layout.addWidget(box)

    def _forget_machine(self) -> None:
        self.error.set_text("")
        self._show_key("", "")
        self._show_disks(())
        self.refresh()

    def _set_reading(self, job: Job | None) -> None:
        self._reading = job
        self._inputs.setEnabled(job is None)
        self.refresh()
