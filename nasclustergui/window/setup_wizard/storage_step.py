"""The choice between a failover volume and GlusterFS, with what each would be on the selected disks."""

from collections.abc import Sequence

from PySide6.QtWidgets import QButtonGroup

from nasclustergui.cluster.setup.checks.model import CheckResult
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.storage_kinds import (
    expected_pool,
    failover_findings,
    gluster_capacity,
    selected_disks,
    with_failover_volume,
    with_gluster,
)
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import DASH, format_size
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, Label, row, stretched
from nasclustergui.window.setup_wizard.gluster_form import GlusterForm
from nasclustergui.window.setup_wizard.step import WizardStep
from nasclustergui.window.setup_wizard.storage_card import FAILOVER_SPEED, GLUSTER_SPEED, StorageCard, speed_note


class StorageStep(WizardStep):
    """An office gets a failover volume where the machines allow it, and all others GlusterFS.

    Attributes:
        is_decided: Whether the user or a loaded description has chosen the kind. The page then never changes it.
    """

    def __init__(self) -> None:
        super().__init__(_("Storage"))
        self.is_decided = False
        self._inspection = SetupInspection()
        self._obstacles: list[CheckResult] = []
        self.reason = Banner(DisplayState.INFO, title="")
        self.warning = Banner(DisplayState.WARNING, title="")
        summary = _(
            "One machine at a time serves the files, and another takes over if it fails. "
            "Ceph stores them, and no file can be read from a disk alone, so make a backup from the first day."
        )
        self.failover = StorageCard(_("Failover volume"), summary, FAILOVER_SPEED)
        summary = _(
            "All machines serve the files at once, and Linux clients and containers can mount them directly. "
            "Each disk holds ordinary files. GlusterFS is hardly developed any more."
        )
        self.gluster = StorageCard("GlusterFS", summary, GLUSTER_SPEED)
        self.gluster_form = GlusterForm()
        kinds = QButtonGroup(self)
        kinds.addButton(self.failover.radio)
        kinds.addButton(self.gluster.radio)
        self.build_layout(
            _("Both kinds keep 3 copies of every file, on different machines."),
            self.reason,
            self.warning,
            row(stretched(self.failover), stretched(self.gluster), gap=12),
            Label(speed_note(), "caption", "text_muted", wrap=True),
            self.gluster_form,
            FLEXIBLE_SPACE,
        )
        kinds.buttonClicked.connect(self._keep_choice)
        self.gluster.radio.toggled.connect(self.edited)
        self.gluster_form.edited.connect(self.edited)

    def _keep_choice(self) -> None:
        self.is_decided = True

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        self._inspection = inspection
        findings = failover_findings(description, inspection)
        self._obstacles = [finding for finding in findings if finding.severity is Severity.CRITICAL]
        is_recommended = self.is_office and not self._obstacles
        uses_failover = not description.uses_gluster if self.is_decided else is_recommended
        chosen = self.failover if uses_failover else self.gluster
        chosen.radio.setChecked(True)
        self.failover.radio.setEnabled(uses_failover or not self._obstacles)
        self.gluster_form.show_description(description, inspection)
        self.setFocusProxy(chosen.radio)
        self.warning.setVisible(bool(findings) and not self._obstacles)
        if findings and not self._obstacles:
            first, *others = findings
            self.warning.set_message(
                DisplayState.WARNING, first.text, join_sentences(first.remedy, _findings_text(others))
            )

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        if self.failover.radio.isChecked():
            return with_failover_volume(description)
        return self.gluster_form.apply_to(with_gluster(description))

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        self.gluster_form.setVisible(description.uses_gluster)
        self._show_reason(description)
        self._show_space(description)
        obstacles = () if description.uses_gluster else self._obstacles
        return [InvalidInput(f"{obstacle.text}.", hint=obstacle.remedy) for obstacle in obstacles]

    def _show_reason(self, description: ClusterDescription) -> None:
        obstacles = _findings_text(self._obstacles)
        if obstacles and description.uses_gluster:
            title = _("GlusterFS is chosen, because these machines cannot have a failover volume")
            self.reason.set_message(DisplayState.INFO, title, obstacles)
        elif obstacles:
            self.reason.set_message(DisplayState.CRITICAL, _("These machines cannot have a failover volume"), obstacles)
        elif self.is_office:
            text = _(
                "Office work is mostly opening folders and documents, which it does many times as fast. "
                "These machines meet its requirements."
            )
            self.reason.set_message(DisplayState.OK, _("A failover volume is recommended"), text)
        else:
            text = _("GlusterFS suits containers and large files. A failover volume suits SMB shares with small files.")
            self.reason.set_message(DisplayState.INFO, _("These machines allow both kinds"), text)

    def _show_space(self, description: ClusterDescription) -> None:
        inspection = self._inspection
        total = sum(device.size for _survey, device in selected_disks(description, inspection))
        is_thin = self.gluster_form.thin_check.isChecked()
        self.gluster.show_space(_space_text(gluster_capacity(description, inspection, is_thin=is_thin), total))
        capacity = 0 if self._obstacles else expected_pool(description, inspection).capacity
        self.failover.show_space(_space_text(capacity, total))


def _findings_text(findings: Sequence[CheckResult]) -> str:
    """Return a line for each remedy, with the findings that it cures."""
    remedies = dict.fromkeys(finding.remedy for finding in findings)
    return "\n".join(
        join_sentences(*(finding.text for finding in findings if finding.remedy == remedy), remedy)
        for remedy in remedies
    )


def _space_text(usable: int, total: int) -> str:
    return _("{used} of {size}").format(used=format_size(usable), size=format_size(total)) if usable else DASH
