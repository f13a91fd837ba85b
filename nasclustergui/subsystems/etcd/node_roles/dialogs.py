"""The dialogs for promoting and demoting a node. They show the quorum, certificates and preflight results.

Promoting makes a node a voting member of etcd (a "manager"); demoting removes it from etcd again.
"Leftovers" are an etcd service or etcd data that remain on a node that is not a member.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from typing import Any

from PySide6.QtCore import QSize, Qt, QTimer, Signal
from PySide6.QtWidgets import QButtonGroup, QGridLayout, QRadioButton, QWidget

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment
from nasclustergui.subsystems.etcd.node_roles.certificates import CertificateChoice, CertificateSource
from nasclustergui.subsystems.etcd.node_roles.model import PreflightFinding, PromotionCandidate, PromotionStage
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate, quorum_rows
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, as_widget, clear_layout, col, fixed_space, row, stretched
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import ContentStack, Field, Icon, Label, Panel, button
from nasclustergui.ui.widgets.password_fields import password_edit
from nasclustergui.ui.widgets.scrolling import FormScrollArea

DEBOUNCE_MS = 500  # delay after the last keystroke, since each check queries several nodes

OnDone = Callable[[object], object]
OnFailed = Callable[[NasError], object]
Inspector = Callable[..., object]
PlanFactory = Callable[[Any], Plan]


class NodeRoleDialog(ValidatingDialog):
    """Base class with the quorum table and the preflight findings. `candidate` is None until a check has finished."""

    candidate: Any = None

    def __init__(
        self,
        title: str,
        subtitle: str,
        start_inspection: Inspector,
        plan_factory: PlanFactory,
        profile: Profile | None,
        size: QSize,
        parent: QWidget | None,
    ) -> None:
        """`start_inspection(*inspection_arguments(), done, failed)` runs in the background.

        `plan_factory(candidate)` may raise NasError.
        """
        super().__init__(title=title, description=subtitle, profile=profile, size=size, parent=parent)
        self._inspect = start_inspection
        self._plan_factory = plan_factory
        self._request_number = 0
        self.quorum_table = QuorumTable()
        self._findings_layout = col(gap=9, margins=(6, 8, 6, 8))
        area = FormScrollArea(as_widget(col(self._findings_layout, FLEXIBLE_SPACE)))
        area.setAccessibleName(_("Check results"))
        self.findings = ContentStack(area, _("Checking etcd and the nodes…"))
        self.findings.retry_requested.connect(self.run_checks)
        self.recheck_button = button(_("Check again"), icon="refresh-cw", on_click=self.run_checks)
        self._debounce = single_shot_timer(self, DEBOUNCE_MS, self.run_checks)

    def build_and_check(self, *above: QWidget, buttons: Sequence[Button] = ()) -> None:
        """Lay out the quorum table, the `above` widgets and the findings, and start the first check."""
        panel = Panel(col(self.findings, margins=(8, 6, 8, 6)))
        self.build_layout(self.quorum_table, *above, stretched(panel), buttons=(self.recheck_button, *buttons))
        QTimer.singleShot(0, self, self.run_checks)

    def inspection_arguments(self) -> tuple[CertificateChoice, ...]:
        """Return the extra arguments for the inspection."""
        return ()

    def discard_results(self) -> None:
        """Discard the current and pending results, which belong to an earlier choice."""
        self.candidate = None
        self._request_number += 1
        self.findings.reset_to_loading()
        self.refresh()

    def run_checks(self) -> None:
        """Check etcd and the nodes with the current choices."""
        self._debounce.stop()
        self.recheck_button.set_enabled(False)
        self.discard_results()
        request_number = self._request_number

        def on_finished(callback: Callable[[Any], object], answer: object) -> None:
            if request_number == self._request_number:
                self.recheck_button.set_enabled(True)
                callback(answer)
                self.refresh()

        self._inspect(
            *self.inspection_arguments(), partial(on_finished, self._on_checked), partial(on_finished, self._on_failed)
        )

    def _on_checked(self, candidate: Any) -> None:
        self.candidate = candidate
        clear_layout(self._findings_layout)
        for finding in self.show_candidate():
            style = "strong" if finding.severity >= Severity.WARN else "body"
            self._findings_layout.addWidget(message_row(finding.severity, finding.text, finding.details, style))
        self.findings.show_content()

    def show_candidate(self) -> Iterable[PreflightFinding]:
        """Update the quorum table and return the findings to list."""
        raise NotImplementedError

    def _on_failed(self, error: NasError) -> None:
        # old figures would be mistaken for current ones
        self.quorum_table.show_assessment(None, Severity.UNKNOWN, text="")
        self.findings.show_failed(error)

    def validation_error(self) -> str:
        if self.candidate is not None:
            return self.blocking_reason()
        checking = self.findings.current_view_name() in ("loading", "empty")
        return _("Checking etcd and the nodes…") if checking else _("The check failed.")

    def blocking_reason(self) -> str:
        """Return why the findings block the change, or ""."""
        raise NotImplementedError

    def make_plan(self) -> Plan:
        return self._plan_factory(self.candidate)


class PromoteDialog(NodeRoleDialog):
    """Promotes a node. Emits `undo_requested` if the user wants to undo a half-finished promotion."""

    undo_requested = Signal()
    candidate: PromotionCandidate | None

    def __init__(
        self,
        node: str,
        start_inspection: Inspector,
        plan_factory: PlanFactory,
        profile: Profile | None = None,
        parent: QWidget | None = None,
    ) -> None:
        title = _("Promote {node} to manager").format(node=node)
        subtitle = _("The node becomes a voting member of etcd. Nothing is changed until you run the plan.")
        super().__init__(
            title=title,
            subtitle=subtitle,
            start_inspection=start_inspection,
            plan_factory=plan_factory,
            profile=profile,
            size=QSize(860, 640),
            parent=parent,
        )
        self.form = CertificateForm(node)
        self.undo_button = button(_("Undo promotion…"), "danger-quiet", "undo-2", on_click=self._on_undo)
        self.undo_button.setVisible(False)
        self.form.changed.connect(self.discard_results)
        self.form.changed.connect(self._debounce.start)
        self.build_and_check(self.form, buttons=(self.undo_button,))

    def inspection_arguments(self) -> tuple[CertificateChoice, ...]:
        return (self.form.choice(),)

    def blocking_reason(self) -> str:
        assert self.candidate is not None
        return self.candidate.blockers[0].text if self.candidate.blockers else ""

    def show_candidate(self) -> Iterable[PreflightFinding]:
        candidate = self.candidate
        assert candidate is not None
        self.form.setVisible(bool(candidate.key_pairs) or not candidate.settings)
        self.undo_button.setVisible(candidate.stage in (PromotionStage.UNSTARTED, PromotionStage.LEARNER))
        if (assessment := candidate.quorum_assessment) is None:
            self.quorum_table.show_assessment(None, Severity.INFO, _("The node is already a voting member."))
        else:
            parity_severity = Severity.WARN if assessment.after.voters % 2 == 0 else Severity.OK
            self.quorum_table.show_assessment(assessment, max(assessment.severity, parity_severity), assessment.reason)
        for finding in candidate.blockers:
            if finding.field in self.form.fields:
                self.form.show_error(finding.field, finding.text)
        unfinished = {  # an earlier promotion was interrupted
            PromotionStage.UNSTARTED: _("A promotion is unfinished: {node} was added to etcd but never started."),
            PromotionStage.LEARNER: _("A promotion is unfinished: {node} is still a learner."),
        }.get(candidate.stage, "")
        details = _("Run the plan to resume the promotion, or undo the promotion.")
        return (
            *([PreflightFinding(Severity.INFO, unfinished.format(node=candidate.node), details)] if unfinished else ()),
            *candidate.findings,
        )

    def _on_undo(self) -> None:
        self.reject()
        self.undo_requested.emit()


class DemoteDialog(NodeRoleDialog):
    """Demotes a node, or cleans up its etcd leftovers."""

    candidate: DemotionCandidate | None

    def __init__(
        self,
        node: str,
        start_inspection: Inspector,
        plan_factory: PlanFactory,
        profile: Profile | None = None,
        parent: QWidget | None = None,
    ) -> None:
        title = _("Demote {node} to worker").format(node=node)
        subtitle = _(
            "The node leaves etcd but keeps its bricks and services. Nothing is changed until you run the plan."
        )
        super().__init__(
            title=title,
            subtitle=subtitle,
            start_inspection=start_inspection,
            plan_factory=plan_factory,
            profile=profile,
            size=QSize(760, 440),
            parent=parent,
        )
        self.build_and_check()

    def blocking_reason(self) -> str:
        candidate = self.candidate
        assert candidate is not None
        if candidate.member is None:
            return "" if candidate.has_leftover_etcd else _("{node} is not an etcd member.").format(node=candidate.node)
        return (
            candidate.quorum_assessment.reason
            if candidate.quorum_assessment is not None and candidate.quorum_assessment.is_refused
            else ""
        )

    def show_candidate(self) -> Iterable[PreflightFinding]:
        assert self.candidate is not None
        if (assessment := self.candidate.quorum_assessment) is None:
            self.quorum_table.show_assessment(
                None, Severity.INFO, _("The node is not a voting member, so quorum is unaffected.")
            )
        else:
            severity = (
                Severity.CRITICAL if assessment.needs_confirmation or assessment.is_refused else assessment.severity
            )
            self.quorum_table.show_assessment(assessment, severity, assessment.reason)
        return list(_demotion_findings(self.candidate)) or [
            PreflightFinding(Severity.OK, _("All other members are online"))
        ]


def _demotion_findings(candidate: DemotionCandidate) -> Iterator[PreflightFinding]:
    member = candidate.member
    # the reason is shown in the quorum table
    refused = candidate.quorum_assessment is not None and candidate.quorum_assessment.is_refused
    if candidate.installation is None:
        text = _("{node} is unreachable, so it can only be removed from etcd for now.").format(node=candidate.node)
        yield PreflightFinding(Severity.WARN, text, _("When it is back online, clean up its etcd leftovers."))
    elif member is None and candidate.has_leftover_etcd:
        text = _("{node} is not a member but has etcd leftovers.").format(node=candidate.node)
        yield PreflightFinding(Severity.WARN, text, _("The plan stops etcd and renames its data directory."))
    elif member is not None and not refused:
        text = _("etcd is stopped on {node} and its data directory is renamed").format(node=candidate.node)
        yield PreflightFinding(Severity.INFO, text, _("Nothing is deleted. The certificates stay in place."))
    if member is not None and member.is_leader and not refused:
        text = _("The node is the etcd leader: leadership is transferred first")
        yield PreflightFinding(Severity.INFO, text, _("Writes to etcd pause briefly, usually for less than a second."))
    if offline := [m.label for m in candidate.state.members if not m.healthy and m is not member]:
        yield PreflightFinding(Severity.WARN, _("Offline members: {names}").format(names=", ".join(offline)))


class CertificateForm(QWidget):
    changed = Signal()

    def __init__(self, node: str) -> None:
        super().__init__()
        self._group = QButtonGroup(self)
        self.source_buttons = {
            CertificateSource.ON_NODE: QRadioButton(_("Use existing files on {node}").format(node=node)),
            CertificateSource.FILES: QRadioButton(_("Upload from this workstation")),
            CertificateSource.ISSUE: QRadioButton(_("Issue with the CA key")),
        }
        for option in self.source_buttons.values():
            self._group.addButton(option)
        self.source_buttons[CertificateSource.ON_NODE].setChecked(True)
        self.certificate = PathField(_("Certificate"), _("Select certificate"))
        self.key = PathField(_("Private key"), _("Select private key"))
        self.ca = PathField(_("CA certificate"), _("Select the CA certificate"))
        self.ca_key = PathField(_("CA key"), _("Select the CA key"))
        self.passphrase = password_edit()
        passphrase = Field(_("Passphrase of the key, if any"), self.passphrase)
        fields = (self.certificate, self.key, self.ca, self.ca_key, passphrase)
        self.fields = dict(zip(("cert", "key", "ca", "ca_key", "passphrase"), fields, strict=True))
        self._upload_fields = as_widget(row(stretched(self.certificate), stretched(self.key), gap=12))
        key_note = Label(_("The CA key is used only on this workstation and is never copied."), "caption", "text_muted")
        self._issue_fields = as_widget(
            col(row(stretched(self.ca), stretched(self.ca_key), stretched(passphrase), gap=12), key_note, gap=4)
        )
        title = Label(_("Certificates"), "label", "text_secondary")
        self.setLayout(
            col(
                title,
                row(*self.source_buttons.values(), FLEXIBLE_SPACE, gap=20),
                self._upload_fields,
                self._issue_fields,
                gap=8,
            )
        )
        self._group.buttonToggled.connect(self._on_toggled)
        for edit in (self.certificate.edit, self.key.edit, self.ca.edit, self.ca_key.edit, self.passphrase):
            edit.textChanged.connect(self._on_text)
        self._update_visibility()

    def preselect(self, choice: CertificateChoice) -> None:
        self.ca.edit.setText(choice.ca)
        self.ca_key.edit.setText(choice.ca_key)
        self.source_buttons[choice.source].setChecked(True)

    def source(self) -> CertificateSource:
        return next(source for source, option in self.source_buttons.items() if option.isChecked())

    def choice(self) -> CertificateChoice:
        files = (self.certificate, self.key, self.ca, self.ca_key)
        certificate, key, ca, ca_key = (field.edit.text().strip() for field in files)
        passphrase = Secret(self.passphrase.text()) if self.passphrase.text() else None
        return CertificateChoice(self.source(), certificate, key, ca=ca, ca_key=ca_key, passphrase=passphrase)

    def show_error(self, field: str, reason: str) -> None:
        """Mark a field as invalid. An empty field name clears all marks."""
        for name, widget in self.fields.items():
            widget.set_error_text(reason if name == field else "")

    def _on_toggled(self, _button: object, checked: bool) -> None:
        if checked:
            self._update_visibility()
            self.changed.emit()

    def _on_text(self) -> None:
        self.show_error("", reason="")
        self.changed.emit()

    def _update_visibility(self) -> None:
        self._upload_fields.setVisible(self.source() is CertificateSource.FILES)
        self._issue_fields.setVisible(self.source() is CertificateSource.ISSUE)


_QUORUM_ROW_COUNT = 4
_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter


class QuorumTable(Panel):
    def __init__(self) -> None:
        grid = QGridLayout()
        grid.setHorizontalSpacing(28)
        grid.setVerticalSpacing(5)
        self._headers = [Label(header, "label", "text_muted", align=_RIGHT) for header in (_("Now"), _("Afterwards"))]
        for column, header in enumerate(self._headers, 1):
            grid.addWidget(header, 0, column)
        self._rows: list[tuple[Label, ...]] = []
        for row_number in range(1, _QUORUM_ROW_COUNT + 1):
            cells = (
                Label("", "body", "text_secondary"),
                Label("", "body", align=_RIGHT),
                Label("", "strong", align=_RIGHT),
            )
            for column, widget in enumerate(cells):
                grid.addWidget(widget, row_number, column)
            self._rows.append(cells)
        self._icon = Icon("info", "text_muted")
        self._text = Label("", "caption", "text_secondary", wrap=True)
        note = row(self._icon, stretched(self._text), gap=8)
        note.setAlignment(self._icon, Qt.AlignmentFlag.AlignTop)
        body = row(grid, fixed_space(28), stretched(col(note, FLEXIBLE_SPACE)), gap=0, margins=(16, 12, 16, 12))
        super().__init__(body, fill="inset", radius=8)

    def show_assessment(self, assessment: QuorumAssessment | None, severity: Severity, text: str) -> None:
        """Show the quorum figures and a note.

        Without an assessment, show only the note; without either, hide the panel.
        """
        rows = quorum_rows(assessment.before, assessment.after) if assessment is not None else ()
        self.setVisible(bool(rows or text))
        for header in self._headers:
            header.setVisible(bool(rows))
        for cells, values in zip(self._rows, rows or [("", "", "")] * _QUORUM_ROW_COUNT, strict=True):
            for widget, value in zip(cells, values, strict=True):
                widget.set_text(str(value))
                widget.setVisible(bool(rows))
        self._icon.setVisible(bool(text))
        self._icon.set_state(severity.name.lower())
        self._text.set_text(text)
        self.setAccessibleName("; ".join([*(f"{name} {before} → {after}" for name, before, after in rows), text]))
