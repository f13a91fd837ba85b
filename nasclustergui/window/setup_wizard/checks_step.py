"""The second step: what the checks found on the machines."""

from collections.abc import Sequence

from PySide6.QtWidgets import QCheckBox

from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.description_validation import role_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE
from nasclustergui.window.setup_wizard.findings import FindingsView
from nasclustergui.window.setup_wizard.step import WizardStep


class ChecksStep(WizardStep):
    """Only a failed login stops the user here, since other roles or addresses may solve the remaining problems."""

    def __init__(self) -> None:
        super().__init__(_("Checks"))
        self.findings = FindingsView()
        self.report = CheckReport()
        self.roles_check = QCheckBox(_("Choose the machines' roles, racks and addresses"))
        self.roles_check.toggled.connect(self.edited)
        self.build_layout("", self.findings, self.roles_check, FLEXIBLE_SPACE)

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        needs_other_roles = any(role_errors(description))
        self.roles_check.setVisible(self.is_office and not needs_other_roles)
        if needs_other_roles:
            self.roles_check.setChecked(True)

    def show_report(self, report: CheckReport) -> None:
        self.report = report
        if failed := [finding.node for finding in report.findings if finding.error]:
            state = DisplayState.CRITICAL
            title = _("{nodes} could not be checked").format(nodes=summarize_names(failed))
            text = _("Solve the problems below, then check again.")
        elif report.blocking_findings:
            state = DisplayState.CRITICAL
            title = _("The setup cannot start yet")
            text = _("You can go on with roles and disks meanwhile. Everything is checked again before the plan.")
            self.roles_check.setChecked(True)
        elif any(finding.severity >= Severity.UNKNOWN for finding in report.findings):
            state = DisplayState.WARNING
            title = _("The machines can be set up, with warnings")
            text = _("Read the warnings before you store important data on this cluster.")
        else:
            state = DisplayState.OK
            title = _("All machines passed all checks")
            text = ""
        self.findings.show_result(state, title, text, report.findings)

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        if all(machine.name in self.report.machines for machine in description.machines):
            return ()
        return (InvalidInput(_("All machines must be checked first.")),)
