"""The dialog that checks a freshly installed machine, and plans to give it what the other nodes have."""

from collections.abc import Collection
from dataclasses import replace

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.cluster.membership.add.workflow import AdditionProposal, AdditionWorkflow, require_addable
from nasclustergui.cluster.membership.join.dialogs.add_node import NodeForm
from nasclustergui.core.errors import AlreadyInEffect, HostKeyChanged, HostKeyUnknown, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.machines.block_devices.model import DeviceState, SurveyedDevice
from nasclustergui.machines.block_devices.text import describe_contents, describe_device
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Label,
    Panel,
    as_widget,
    button,
    clear_layout,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.window.setup_wizard.findings import FindingsView

_PROGRESS_INTERVAL_MS = 200


class InstallNodeDialog(ValidatingDialog):
    """Asks for the machine, shows the checks and its disks, and submits the plan.

    Signals:
        host_key_review_requested: Carries the machine and a HostKeyUnknown or HostKeyChanged. Call `check` afterwards.
    """

    host_key_review_requested = Signal(object, object)

    def __init__(
        self,
        profile: Profile,
        unfinished_nodes: Collection[str],
        reader: BackgroundReader[AdditionWorkflow],
        parent: QWidget | None = None,
    ) -> None:
        about = _("A freshly installed machine gets what the other nodes have. Nothing is changed until you confirm.")
        super().__init__(_("Add node"), about, profile, QSize(1120, 660), parent)
        self._profile = profile
        self._reader = reader
        self._reading: Job | None = None
        self._timer = repeating_timer(self, _PROGRESS_INTERVAL_MS, self._show_progress)
        self.proposal: AdditionProposal | None = None
        members = tuple(node for node in profile.nodes if node.name not in unfinished_nodes)
        self.form = NodeForm(replace(profile, nodes=members), installs=True)
        self.findings = FindingsView()
        self.findings.check_again_button.hide()
        self.disk_boxes: dict[str, QCheckBox] = {}
        self._disk_layout = col(gap=6, margins=(14, 12, 14, 12))
        self._disk_panel = Panel(self._disk_layout)
        self.check_button = button(_("Check machine"), "primary", "stethoscope", on_click=self.check)
        self.submit_on_enter(self.review_button, self.check_button)
        left = FormScrollArea(as_widget(col(self.form, FLEXIBLE_SPACE, margins=(2, 2, 12, 2))))
        left.setFixedWidth(theme.px(460))
        right = FormScrollArea(as_widget(col(self._disk_panel, self.findings, FLEXIBLE_SPACE, gap=14)))
        self.build_layout(stretched(row(left, stretched(right), gap=14)), buttons=(self.check_button,))
        self.form.edited.connect(self._forget_machine)
        self._forget_machine()
        self.form.host.setFocus()

    def continue_with(self, node: NodeProfile) -> None:
        """Fill in a node whose addition is unfinished."""
        self.form.show_node(node)
        title = _("{node} has not been added completely").format(node=node.name)
        self.findings.show_result(DisplayState.INFO, title, _("Check the machine to continue where that has stopped."))

    @property
    def is_checking(self) -> bool:
        return self._reading is not None

    def check(self) -> None:
        if not self._form_error(mark_empty=True):
            self._propose(then_review=False)

    def _propose(self, *, then_review: bool) -> None:
        node = self.form.node()
        disks = self._chosen_disks() if self.disk_boxes else None

        def on_done(proposal: AdditionProposal) -> None:
            self.show_proposal(proposal)
            if then_review and isinstance(proposal.result, Plan):
                self.accept()

        self.proposal = None
        self._set_reading(
            self._reader.read(self, lambda workflow, job: workflow.propose(node, disks, job), on_done, self._show_error)
        )

    def _set_reading(self, job: Job | None) -> None:
        self._reading = job
        self.form.setEnabled(job is None)
        self._disk_panel.setEnabled(job is None)
        if job is None:
            self._timer.stop()
        else:
            self._timer.start()
            self._show_progress()
        self.refresh()

    def _show_progress(self) -> None:
        if self._reading is not None:
            self.findings.show_busy(self._reading.activity_text or _("Checking the nodes…"))

    def _show_error(self, error: NasError) -> None:
        self._set_reading(None)
        self.findings.show_error(error)

    def show_proposal(self, proposal: AdditionProposal) -> None:
        self.proposal = proposal
        self._show_disks(proposal)
        self._set_reading(None)
        node = self.form.node()
        result = proposal.result
        if isinstance(result, Plan):
            warnings = [finding for finding in proposal.findings if finding.severity >= Severity.UNKNOWN]
            title = _("{node} can be added").format(node=node.name)
            self.findings.show_result(DisplayState.OK, title, _("You can read every command before it runs."), warnings)
        elif isinstance(result, AlreadyInEffect):
            self.findings.show_result(DisplayState.OK, str(result), result.hint)
        elif result is not None:
            self.findings.show_error(result)
        else:
            title = _("{node} cannot be added yet").format(node=node.name)
            obstacles = [finding for finding in proposal.findings if finding.is_blocking]
            text = _("Solve the problems below, then check again.")
            self.findings.show_result(DisplayState.CRITICAL, title, text, obstacles)
        for finding in proposal.findings:
            if finding.node == node.name and isinstance(finding.error, HostKeyUnknown | HostKeyChanged):
                self.host_key_review_requested.emit(node, finding.error)

    def _show_disks(self, proposal: AdditionProposal) -> None:
        clear_layout(self._disk_layout)
        self.disk_boxes = {}
        self._disk_panel.setVisible(bool(proposal.disks) or proposal.result is not None)
        title = _("Disks to format and use") if proposal.usable_disks else _("The machine has no blank disk to use")
        self._disk_layout.addWidget(Label(title, "strong", wrap=True))
        for device in proposal.usable_disks:
            box = self.disk_boxes[device.stable_name] = QCheckBox(describe_device(device).replace("&", "&&"))
            box.setChecked(device in proposal.chosen_disks)
            box.toggled.connect(self.refresh)
            self._disk_layout.addWidget(box)
        for device in proposal.disks:
            if device not in proposal.usable_disks and not device.is_in_use:
                self._disk_layout.addWidget(Label(_unused_disk_text(device), "caption", "text_secondary", wrap=True))

    def _chosen_disks(self) -> list[str]:
        return [name for name, box in self.disk_boxes.items() if box.isChecked()]

    def _forget_machine(self) -> None:
        self.proposal = None
        self._show_disks(AdditionProposal(findings=()))
        text = _("It needs Debian, SSH and a user who may run sudo. Packages, firewall rules and shares follow.")
        self.findings.show_result(DisplayState.INFO, _("Enter the machine's address and name"), text)
        self.refresh()

    def _form_error(self, *, mark_empty: bool) -> str:
        if problem := self.form.validate(mark_empty=mark_empty):
            return problem
        try:
            require_addable(self._profile, self.form.node())
        except NasError as error:
            return error.message_with_hint
        return ""

    def _has_other_disks(self) -> bool:
        """Return whether the user has changed the disks since the plan was made."""
        chosen = self.proposal.chosen_disks if self.proposal else ()
        return self._chosen_disks() != [device.stable_name for device in chosen]

    def validation_error(self) -> str:
        if self.is_checking:
            return _("Checking the machine and all nodes")
        if problem := self._form_error(mark_empty=False):
            return problem
        has_plan = self.proposal is not None and isinstance(self.proposal.result, Plan)
        return "" if has_plan else _("There is no plan yet.")

    def refresh(self) -> None:
        super().refresh()
        problem = _("Checking the machine and all nodes") if self.is_checking else self._form_error(mark_empty=False)
        has_plan = self.review_button.isEnabled()
        self.check_button.set_enabled(not problem, disabled_reason=problem)
        self.check_button.set_kind("normal" if has_plan else "primary")
        self.check_button.set_text(_("Check machine") if self.proposal is None else _("Check again"))
        self.review_button.set_kind("primary" if has_plan else "normal")

    def make_plan(self) -> Plan:
        assert self.proposal is not None
        assert isinstance(self.proposal.result, Plan)
        return self.proposal.result

    def accept(self) -> None:
        if self.validation_error():
            return
        if self._has_other_disks():
            self._propose(then_review=True)
        else:
            super().accept()

    def reject(self) -> None:
        if self._reading is not None:
            self._reading.cancel()
        super().reject()


def _unused_disk_text(device: SurveyedDevice) -> str:
    reason = _("Too small") if device.state is DeviceState.BLANK else describe_contents(device)
    return _("{disk} is left alone: {reason}").format(disk=describe_device(device), reason=reason)
