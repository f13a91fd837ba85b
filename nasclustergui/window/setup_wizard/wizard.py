"""The dialog that leads from freshly installed machines to a running cluster."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

from PySide6.QtCore import QSignalBlocker, QSize, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.description import ClusterDescription, ServicesDescription, StorageDescription
from nasclustergui.cluster.setup.description_validation import description_errors
from nasclustergui.cluster.setup.login import SetupCredentials
from nasclustergui.cluster.setup.server_name import suggest_server_name
from nasclustergui.cluster.setup.used_disks import plan_wipe_for_setup
from nasclustergui.cluster.setup.workflow import SetupInspection, SetupProposal, SetupWorkflow
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.local.files import save_text
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import ConfirmationDialog, DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.plans.dialog import PlanDialog
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import Label, Separator, button, row, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea, PageStack
from nasclustergui.ui.widgets.step_indicator import StepIndicator
from nasclustergui.window.connection_test import store_host_keys
from nasclustergui.window.credential_prompts import CredentialPrompter
from nasclustergui.window.host_key_dialog import show_changed_key_dialog, verify_host_keys
from nasclustergui.window.setup_wizard.checks_step import ChecksStep
from nasclustergui.window.setup_wizard.description_files import DescriptionFiles
from nasclustergui.window.setup_wizard.disks_step import DisksStep
from nasclustergui.window.setup_wizard.done_step import DoneStep
from nasclustergui.window.setup_wizard.machines_step import MachinesStep
from nasclustergui.window.setup_wizard.plan_step import PlanStep
from nasclustergui.window.setup_wizard.progress_step import ProgressStep
from nasclustergui.window.setup_wizard.roles_step import RolesStep
from nasclustergui.window.setup_wizard.services_step import ServicesStep
from nasclustergui.window.setup_wizard.step import WizardStep
from nasclustergui.window.setup_wizard.storage_step import StorageStep
from nasclustergui.window.ssh_hosts_dialog import SshHostsDialog

PROGRESS_INTERVAL_MS = 200


class SetupWizard(DialogFrame):
    """Creates a cluster. `open_requested` carries the path of its profile.

    Attributes:
        description: The values of all steps, up to the moment at which the current one was entered.
        job: The running check or setup, or None.
    """

    open_requested = Signal(object)

    def __init__(self, jobs: JobRunner, secrets: SecretStore, parent: QWidget | None = None) -> None:
        super().__init__(_("Create a new cluster"), subtitle="", profile=None, size=QSize(1040, 700), parent=parent)
        self._jobs = jobs
        self._secrets = secrets
        self.description = ClusterDescription("", (), storage=StorageDescription(client_networks=()))
        self.inspection = SetupInspection()
        self.job: Job | None = None
        self._is_resuming = False
        self._has_loaded_choices = False
        self._prompter = CredentialPrompter(self)
        self._prompts = self._prompter.for_cluster(self.description.ssh_only_profile)
        self._credentials = SetupCredentials(StoreOrPromptCredentials(secrets, self._prompts))
        self.workflow = SetupWorkflow(self._credentials)
        self.files = DescriptionFiles(jobs, self)
        self.files.loaded.connect(self._on_loaded)
        self.files.saved.connect(lambda name: self.status.set_text(_("Saved to {file}").format(file=name)))
        self._timer = repeating_timer(self, PROGRESS_INTERVAL_MS, self._show_progress)
        self._create_steps()
        self._create_frame()
        self.step: WizardStep = self.machines_step
        self.show_step(self.machines_step)

    def _create_steps(self) -> None:
        self.machines_step = MachinesStep()
        self.checks_step = ChecksStep()
        self.roles_step = RolesStep()
        self.disks_step = DisksStep()
        self.storage_step = StorageStep()
        self.services_step = ServicesStep()
        self.plan_step = PlanStep()
        self.progress_step = ProgressStep()
        self.done_step = DoneStep(self._jobs)
        self.steps = (
            self.machines_step,
            self.checks_step,
            self.roles_step,
            self.disks_step,
            self.storage_step,
            self.services_step,
            self.plan_step,
            self.progress_step,
            self.done_step,
        )
        self._stack = PageStack()
        for step in self.steps:
            self._stack.addWidget(FormScrollArea(step))
            step.edited.connect(self._update_footer)
        self.machines_step.purpose.office.toggled.connect(self._update_footer)
        self.machines_step.nodes_form.hosts_button.clicked.connect(self._choose_ssh_hosts)
        self.checks_step.findings.check_again_button.clicked.connect(self._check)
        self.plan_step.findings.check_again_button.clicked.connect(self._check)
        self.disks_step.wipe_requested.connect(self._review_wipe)

    def _create_frame(self) -> None:
        self._indicator = StepIndicator([step.title for step in self.steps])
        self.status = Label("", "caption", "text_secondary", wrap=True)
        self.load_button = button(
            _("Load cluster description…"), "quiet", "folder-open", on_click=self.files.choose_and_load
        )
        self.save_button = button(_("Save cluster description…"), "quiet", "save", on_click=self._save)
        self.close_button = button(_("Close"), on_click=self.reject)
        self.back_button = button(_("Back"), on_click=self._go_back)
        self.next_button = button(_("Next"), "primary", on_click=self._go_forward)
        self.next_button.setDefault(True)
        navigation = (self.close_button, self.back_button, self.next_button)
        footer = row(self.load_button, self.save_button, stretched(self.status), *navigation, margins=(16, 12, 24, 12))
        self.set_body_and_footer(row(self._indicator, Separator(vertical=True), stretched(self._stack), gap=0), footer)

    # ---- Navigation

    @property
    def _is_office(self) -> bool:
        return self.machines_step.purpose.office.isChecked()

    @property
    def _route(self) -> list[WizardStep]:
        """The steps that the user passes. An office keeps the default roles, unless it asks for their page."""
        skips_roles = self._is_office and not self.checks_step.roles_check.isChecked()
        return [step for step in self.steps if step is self.step or not (skips_roles and step is self.roles_step)]

    def _neighbour(self, offset: int) -> WizardStep:
        route = self._route
        return route[route.index(self.step) + offset]

    def _show_position(self) -> None:
        route = self._route
        self._indicator.set_skipped([index for index, step in enumerate(self.steps) if step not in route])
        position = _("Step {number} of {count}: {title}")
        number = route.index(self.step) + 1
        self.subtitle_label.set_text(position.format(number=number, count=len(route), title=self.step.title))

    def show_step(self, step: WizardStep) -> None:
        self._cancel_job()
        self.step = step
        step.is_office = self._is_office
        with QSignalBlocker(step):
            step.on_enter(self.description, self.inspection)
        index = self.steps.index(step)
        self._stack.setCurrentIndex(index)
        self._indicator.set_current(index)
        step.setFocus()
        if step in (self.checks_step, self.plan_step):
            self._check()
        self._update_footer()

    def _save_step_to_draft(self) -> None:
        self.description = self.step.apply_to(self.description)
        draft = self.description
        if self._is_office and not self._has_loaded_choices and draft.services == ServicesDescription():
            # By the name alone, `_is_undecided_draft` tells it from a description that asks for GlusterFS.
            draft = replace(draft, services=ServicesDescription(server_name=suggest_server_name(draft)))
        self.files.save_draft(draft)

    def _go_back(self) -> None:
        self._is_resuming = False
        self._save_step_to_draft()
        is_interrupted = self.step is self.progress_step
        self.show_step(self.services_step if is_interrupted else self._neighbour(-1))

    def _go_forward(self) -> None:
        if self.step is self.plan_step:
            self._review_plan()
        elif self.step is self.progress_step:
            self.show_step(self.plan_step)
        elif self.step is self.done_step:
            self.accept()
            self.open_requested.emit(self.workflow.profile_file)
        else:
            self._save_step_to_draft()
            self.show_step(self._neighbour(1))

    @property
    def _is_installing(self) -> bool:
        return self.step is self.progress_step and self.job is not None

    def _update_footer(self) -> None:
        self._show_position()
        description = self.step.apply_to(self.description)
        problem = next(map(str, self.step.validate(description)), "")
        titles: dict[WizardStep, str] = {
            self.machines_step: _("Check machines"),
            self.plan_step: _("Review plan…"),
            self.progress_step: _("Continue setup"),
            self.done_step: _("Open cluster"),
        }
        notes: dict[WizardStep, str] = {self.progress_step: _("Completed steps are kept."), self.done_step: ""}
        is_wiping = self.step is self.disks_step and self.job is not None
        self.disks_step.setEnabled(not is_wiping)
        self.status.set_text(
            "" if self.job else problem or notes.get(self.step, _("Nothing is changed until you confirm the plan."))
        )
        self.next_button.set_text(titles.get(self.step, _("Next")))
        self.next_button.set_enabled(not problem and self.job is None, disabled_reason=problem)
        self.back_button.setEnabled(
            self.step not in (self.machines_step, self.done_step) and not (self._is_installing or is_wiping)
        )
        self.close_button.set_text(_("Stop…") if self._is_installing else _("Close"))
        self.load_button.setVisible(self.step is self.machines_step)
        self.save_button.setVisible(self.step is not self.machines_step)
        incomplete = next(map(str, description_errors(description)), "")
        self.save_button.set_enabled(not incomplete, disabled_reason=incomplete)

    def _choose_ssh_hosts(self) -> None:
        chooser = SshHostsDialog(self._jobs, self)
        chooser.hosts_selected.connect(self.machines_step.nodes_form.add_hosts)
        chooser.open()

    def _save(self) -> None:
        self.files.choose_and_save(self.step.apply_to(self.description))

    def _on_loaded(self, description: ClusterDescription) -> None:
        self.description = description
        self._is_resuming = self.files.draft_path is not None
        if self._is_resuming and _is_undecided_draft(description):
            self.description = replace(description, services=ServicesDescription())
        else:
            self._keep_choices_of(description)
        self.show_step(self.checks_step if self._is_resuming else self.machines_step)

    def _keep_choices_of(self, description: ClusterDescription) -> None:
        """A loaded description keeps its kind of storage and its services."""
        is_office = description.services.notifications and bool(description.smb_addresses)
        purpose = self.machines_step.purpose
        (purpose.office if is_office else purpose.other).setChecked(True)
        self._has_loaded_choices = True
        self.storage_step.is_decided = True
        self.services_step.suggests_volume = not any(machine.disks for machine in description.machines)
        self.services_step.is_office = is_office
        self.services_step.keep_selection(description)

    # ---- Background work

    def _start_job(
        self, job: Job, work: Callable[[Job], Any], done: Callable[[Any], None], failed: Callable[[Any], None]
    ) -> None:
        """Run the work. `failed` gets None if it was stopped. Neither is called once the user has left the step."""

        def deliver(callback: Callable[[Any], None], outcome: object = None) -> None:
            if job is self.job:
                self.job = None
                self._timer.stop()
                callback(outcome)
                self._update_footer()

        self._cancel_job()
        self.job = job
        self._jobs.submit(self, job, work, partial(deliver, done), partial(deliver, failed), partial(deliver, failed))
        self._timer.start()
        self._show_progress()
        self._update_footer()

    def _cancel_job(self) -> None:
        if self.job is not None:
            self.job.cancel()
        self.job = None
        self._timer.stop()

    def _show_progress(self) -> None:
        assert self.job is not None
        if isinstance(self.step, ChecksStep | PlanStep):
            self.step.findings.show_busy(self.job.activity_text or _("Logging in…"))
        elif self.step is self.disks_step:
            self.status.set_text(self.job.activity_text or self.job.title)
        else:
            self.progress_step.show_progress(self.job)

    def _check(self) -> None:
        # Without nodes, the prompt does not offer to share the password, which the setup does anyway.
        self._prompts.profile = replace(self.description.ssh_only_profile, nodes=())
        job = Job("", unlisted=True)
        if self.step is self.checks_step:
            self.checks_step.report = CheckReport()
            inspect = partial(self.workflow.inspect, self.description)
            self._start_job(job, inspect, self._on_inspected, self.checks_step.findings.show_error)
        else:
            self.plan_step.proposal = None
            propose = partial(self.workflow.propose, self.description)
            self._start_job(job, propose, self._on_proposed, self.plan_step.findings.show_error)

    def _on_inspected(self, inspection: SetupInspection) -> None:
        self.inspection = inspection
        report = inspection.report
        self.checks_step.show_report(report)
        self._review_host_keys(report)
        if (
            self._is_resuming
            and not report.blocking_findings
            and all(machine.is_member for machine in report.machines.values())
        ):
            self.show_step(self.plan_step)

    def _review_host_keys(self, report: CheckReport) -> None:
        profile = self.description.ssh_only_profile
        check_again = partial(self.show_step, self.checks_step)
        errors = [finding.error for finding in report.findings]
        if unknown := [error for error in errors if isinstance(error, HostKeyUnknown)]:
            verify_host_keys(
                unknown, profile, self._jobs, self, save_keys=partial(store_host_keys, profile), on_done=check_again
            )
        elif changed := [error for error in errors if isinstance(error, HostKeyChanged)]:
            show_changed_key_dialog(changed[0], profile, self, on_retry=check_again)

    def _review_wipe(self, survey: DiskSurvey, path: str) -> None:
        self._save_step_to_draft()
        plan = plan_wipe_for_setup(survey, path, self.description.name)
        dialog = PlanDialog(plan, self.description.ssh_only_profile, save_text, self)
        dialog.accepted.connect(partial(self._wipe, dialog))
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _wipe(self, dialog: PlanDialog) -> None:
        plan = dialog.plan
        wipe = partial(self.workflow.wipe_disk, self.description, plan, typed_confirmation=dialog.typed_confirmation)
        self._start_job(Job(plan.title, icon=plan.icon), wipe, self._on_wiped, self._on_wipe_failed)

    def _on_wiped(self, survey: DiskSurvey) -> None:
        self.inspection = replace(self.inspection, disks={**self.inspection.disks, survey.node: survey})
        self.show_step(self.disks_step)

    def _on_wipe_failed(self, error: Exception | None) -> None:
        """Check the machines again, since the disk may no longer be as it is shown."""
        self.show_step(self.checks_step)
        if error is not None:
            show_error(self, error)

    def _on_proposed(self, proposal: SetupProposal) -> None:
        if proposal.plan is None and not proposal.report.blocking_findings:
            self._finish(proposal)
        else:
            self.plan_step.show_proposal(proposal)

    def _review_plan(self) -> None:
        proposal = self.plan_step.proposal
        assert proposal is not None
        assert proposal.plan is not None
        dialog = PlanDialog(proposal.plan, proposal.profile, save_text, self)
        dialog.accepted.connect(partial(self._install, proposal, dialog))
        dialog.finished.connect(dialog.deleteLater)
        dialog.open()

    def _install(self, proposal: SetupProposal, dialog: PlanDialog) -> None:
        self._jobs.submit_unlisted(self, partial(self._credentials.share_sudo_passwords, self._secrets))
        plan = dialog.plan
        job = Job(plan.title, started_by=plan.author, icon=plan.icon)
        self.progress_step.outcomes = []
        self.show_step(self.progress_step)
        run = partial(
            self.workflow.run, plan, typed_confirmation=dialog.typed_confirmation, outcomes=self.progress_step.outcomes
        )
        self._start_job(
            job, run, lambda _result: self._finish(proposal), partial(self.progress_step.show_interruption, job)
        )

    def _finish(self, proposal: SetupProposal) -> None:
        self.files.discard_draft()
        self.done_step.show_cluster(self.description, proposal)
        self.show_step(self.done_step)

    # ---- Closing

    def reject(self) -> None:
        """Close and keep the draft. While the setup runs, offer to stop it instead."""
        if self._is_installing and self.job is not None:
            ConfirmationDialog(
                title=_("Stop the setup?"),
                subtitle=self.job.title,
                text=_("Completed steps are kept. You can continue here, or later from the start page."),
                confirm_button=button(_("Stop"), "caution"),
                on_confirm=self.job.cancel,
                profile=self.description.ssh_only_profile,
                parent=self,
            ).open()
            return
        if self.step is not self.done_step:
            self._save_step_to_draft()
        super().reject()

    def done(self, result: int) -> None:
        self._cancel_job()
        self._prompter.close()
        self.workflow.close()
        super().done(result)


def _is_undecided_draft(description: ClusterDescription) -> bool:
    """Return whether it is the draft of an office that has not yet chosen its storage and its services."""
    name = description.services.server_name
    return bool(name) and description.uses_gluster and description.services == ServicesDescription(server_name=name)
