"""Shared parts of the join dialogs: the background inspection, the list of checks and the etcd login form.

That login is for the heartbeat, the systemd service that keeps a node's registration in etcd alive.
"""

import contextlib
import secrets
from collections import deque
from collections.abc import Callable
from functools import partial
from typing import Any

from PySide6.QtCore import QObject, QSize, Qt, Signal, Slot
from PySide6.QtWidgets import QCheckBox, QLayout, QLineEdit, QWidget

from nasclustergui.cluster.membership.join.client_certificate import CertificateAuthority, with_issued_certificate
from nasclustergui.cluster.membership.join.dialogs.token_form import HeartbeatTokenForm
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding, JoinReport, check_title
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.subsystems.etcd.registration import heartbeat_user
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.jobs.runner import JobRunner, is_finished
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import STATE_ICON_AND_COLOR, DisplayState
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Field,
    Icon,
    Label,
    Panel,
    Separator,
    as_widget,
    clear_layout,
    col,
    row,
    side_by_side,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

# Takes the job and a callback for each finished check and its findings, and returns the report.
InspectFunction = Callable[[Job, Callable[[Any, Any], None]], Any]
PlanFunction = Callable[[JoinReport, HeartbeatLogin, Job], Plan]
_STATE_ORDER = {"critical": 0, "warn": 1, "info": 2}  # sort order; all other states follow in their original order


class InspectionRunner(QObject):
    """Runs the inspection for one dialog in a worker thread.

    Signals:
        check_finished: Carries a check and its findings, as soon as they are known.
        failed: Carries the error.
        ended: Carries the result, or None if the inspection was stopped.
    """

    check_finished = Signal(object, object)
    ended = Signal(object)
    failed = Signal(object)
    _findings_queued = Signal()  # the only signal that crosses threads

    def __init__(self, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._jobs = jobs
        self._job: Job | None = None
        self._findings: deque[tuple[Job, Any, Any]] = deque()
        self._findings_queued.connect(self._deliver_findings, Qt.ConnectionType.QueuedConnection)

    @property
    def running(self) -> bool:
        return self._job is not None and not is_finished(self._job)

    def start(self, inspect: InspectFunction, title: str) -> None:
        """Start an inspection, discarding one that is still running."""
        self.stop()
        job = self._job = Job(title, unlisted=True)

        def on_findings(check: Any, findings: Any) -> None:
            self._findings.append((job, check, findings))
            with contextlib.suppress(RuntimeError):  # the Qt object was deleted in the meantime
                self._findings_queued.emit()

        def end(signal: Callable[[object], object], outcome: object = None) -> None:
            if job is self._job:
                self._deliver_findings()
                signal(outcome)

        ended = self.ended.emit
        failed = self.failed.emit
        self._jobs.submit(
            self,
            job,
            lambda job: inspect(job, on_findings),
            on_done=lambda result: end(ended, result),
            on_failed=lambda error: end(failed, error),
            on_cancelled=lambda: end(ended),
        )

    def stop(self) -> None:
        if self._job is not None:
            self._job.cancel()

    @Slot()
    def _deliver_findings(self) -> None:
        while self._findings:
            job, check, findings = self._findings.popleft()
            if job is self._job:
                self.check_finished.emit(check, findings)


class InspectionDialog(DialogFrame):
    """Base of the dialogs that inspect a machine and show the progress in the footer.

    `report` is None until the inspection has finished.
    """

    note_style = "body"

    def __init__(
        self, title: str, description: str, size: QSize, jobs: JobRunner, profile: Profile, parent: QWidget | None
    ) -> None:
        super().__init__(title, description, profile, size, parent=parent)
        self._jobs = jobs
        self.report: JoinReport | None = None
        self.runner = InspectionRunner(jobs, self)
        self._icon = Icon("info", "text_muted")
        self._note = Label("", self.note_style, "text_secondary", wrap=True)
        self.runner.ended.connect(self._on_ended)
        self.runner.failed.connect(self._on_failed)

    def lay_out(self, body: QLayout, *buttons: QWidget) -> None:
        """Lay out the dialog with `buttons` in the footer. Call once."""
        self.set_body_and_footer(body, row(self._icon, stretched(self._note), *buttons, margins=(24, 12, 24, 12)))

    def start_inspection(self, inspect: InspectFunction) -> None:
        self.report = None
        self.runner.start(inspect, _("Check machine"))
        self._refresh()

    def _refresh(self) -> None:
        raise NotImplementedError

    def _show_status(self, state: str, text: str) -> None:
        """Show a message in the footer. `state` is a theme state, or "" for a neutral note."""
        self._icon.set_icon(*STATE_ICON_AND_COLOR.get(state, ("info", "text_muted")))
        self._note.set_text(text)

    def reject(self) -> None:
        """Stop a running inspection, or else close the dialog."""
        if self.runner.running:
            self.runner.stop()
        else:
            super().reject()

    def _on_ended(self, report: Any) -> None:
        raise NotImplementedError

    def _on_failed(self, error: Exception) -> None:
        self._on_ended(None)
        show_error(self, error)


class JoinPlanningDialog(InspectionDialog):
    """An inspection dialog that produces a plan.

    `plan_factory` tests the heartbeat's login and builds the plan in a worker thread. `plan_ready` carries the plan.
    """

    plan_ready = Signal(object)
    SIZE: QSize
    _planning_title: str  # the title of the planning job

    def __init__(
        self,
        title: str,
        description: str,
        plan_factory: PlanFunction,
        jobs: JobRunner,
        profile: Profile,
        parent: QWidget | None,
    ) -> None:
        super().__init__(
            title=title, description=description, size=self.SIZE, jobs=jobs, profile=profile, parent=parent
        )
        self._plan_factory = plan_factory
        self._is_planning = False
        self.store = cluster_store_kind(profile) or StoreKind.ETCD
        self.login_form = HeartbeatTokenForm() if self.store is StoreKind.CONSUL else HeartbeatLoginForm()
        self.login_form.edited.connect(self._refresh)

    def validation_error(self) -> str:
        """Return why no plan can be built, or ""."""
        raise NotImplementedError

    def accept(self) -> None:
        report = self.report
        if report is None or self.validation_error():
            return
        login = self.login_form.entered_login()
        self._is_planning = True
        self._refresh()
        job = Job(self._planning_title, unlisted=True)
        prepare = partial(self._plan_factory, report, login)
        self._jobs.submit(
            self, job, prepare, on_done=self._on_planned, on_failed=self._on_planning_failed, on_cancelled=self._refresh
        )

    def _on_planned(self, plan: Plan) -> None:
        self._is_planning = False
        self._refresh()
        submit_plan(self, plan)

    def _on_planning_failed(self, error: Exception) -> None:
        self._is_planning = False
        self._refresh()
        if isinstance(error, NasError) and getattr(error, "field", "") == "login":
            self.login_form.show_error(error.message_with_hint)
        else:
            show_error(self, error)


def check_status(findings: tuple[JoinFinding, ...]) -> tuple[str, str]:
    """Return the display state and the label for the badge of one check."""
    if any(finding.is_blocking for finding in findings):
        return DisplayState.CRITICAL, _("Blocking")
    worst = max((finding.severity for finding in findings if not finding.planned_fix), default=Severity.OK)
    if worst >= Severity.WARN:
        return DisplayState.WARNING, _("Warning")
    if any(finding.planned_fix for finding in findings):
        return DisplayState.INFO, _("Fixed by join")
    if worst is Severity.UNKNOWN:
        return DisplayState.UNKNOWN, _("Not tested")
    return DisplayState.OK, _("Passed")


class CheckRow(QWidget):
    def __init__(self, check: JoinCheck, store: StoreKind | None) -> None:
        super().__init__()
        self.findings: tuple[JoinFinding, ...] = ()
        self.badge = Badge(DisplayState.UNKNOWN, _("Not checked"), tinted_background=False)
        title = Label(check_title(check, store), "strong")
        title.setFixedWidth(max(theme.text_width(check_title(item, store), "strong") for item in JoinCheck) + 4)
        self._lines = col(gap=4)
        line = row(title, stretched(as_widget(col(self._lines, FLEXIBLE_SPACE, gap=0))), self.badge, gap=10)
        for part in (title, self.badge):
            line.setAlignment(part, Qt.AlignmentFlag.AlignTop)
        self.setLayout(col(line, Separator(), margins=(0, 8, 0, 0)))
        self.setAccessibleName(check_title(check, store))

    def reset(self, busy: bool) -> None:
        """Clear the result. `busy` says whether the check is running."""
        self.findings = ()
        clear_layout(self._lines)
        self.badge.set_state(
            DisplayState.BUSY if busy else DisplayState.UNKNOWN,
            _("Checking") if busy else _("Not checked"),
            tinted_background=False,
        )

    def show_findings(self, findings: tuple[JoinFinding, ...]) -> None:
        if not findings:
            self.badge.set_state(DisplayState.UNKNOWN, _("Not checked"), tinted_background=False)
            return
        if findings != self.findings:
            self.findings = findings
            clear_layout(self._lines)
            for finding in findings:
                self._lines.addWidget(_finding_widget(finding))
        state, status_label = check_status(findings)
        self.badge.set_state(state, status_label, tinted_background=state not in ("ok", "unknown"))
        self.setAccessibleDescription(f"{status_label}. " + ". ".join(finding.text for finding in findings))


def _finding_widget(finding: JoinFinding) -> QWidget:
    role = "text" if finding.severity >= Severity.WARN or finding.planned_fix else "text_secondary"
    texts: list[QWidget] = [Label(finding.text, "body", role, wrap=True)]
    hint = finding.planned_fix or finding.hint
    if hint:
        texts.append(Label(hint, "caption", "accent_text" if finding.planned_fix else "text_secondary", wrap=True))
    return as_widget(col(*texts, gap=1))


class CheckList(QWidget):
    def __init__(self, store: StoreKind | None = None) -> None:
        super().__init__()
        self.rows = {check: CheckRow(check, store) for check in JoinCheck}
        self._list = col(*self.rows.values(), gap=0)
        self.setLayout(col(self._list, FLEXIBLE_SPACE, gap=0, margins=(14, 0, 14, 8)))

    def reset(self, busy: bool = True) -> None:
        """Reset all checks and restore their original order."""
        for position, check_row in enumerate(self.rows.values()):
            check_row.reset(busy)
            self._list.insertWidget(position, check_row)

    def show_findings(self, check: JoinCheck, findings: tuple[JoinFinding, ...]) -> None:
        self.rows[check].show_findings(findings)

    def wrap_in_panel(self, title: str) -> Panel:
        head = as_widget(row(Label(title, "heading"), FLEXIBLE_SPACE, margins=(14, 10, 14, 8)))
        return Panel(col(head, Separator(), stretched(FormScrollArea(self)), gap=0, margins=(1, 1, 1, 6)))

    def finish(self, report: JoinReport | None = None) -> None:
        """Mark the outstanding checks as not checked, and move those that need attention to the top."""
        for check, check_row in self.rows.items():
            if report is not None and (findings := report.findings_for(check)):
                check_row.show_findings(findings)
            if not check_row.findings:
                check_row.reset(False)
        ranked = sorted(
            self.rows.values(), key=lambda check_row: _STATE_ORDER.get(check_row.badge.state, len(_STATE_ORDER))
        )
        for position, check_row in enumerate(ranked):
            self._list.insertWidget(position, check_row)


def report_summary(report: JoinReport, in_profile: bool) -> tuple[str, str]:
    """Return a theme state and a one-line summary of the preflight checks."""
    if report.facts.machine is None:
        return DisplayState.CRITICAL, _("The machine could not be checked.")
    if n := len(report.blocking_findings):
        text = ngettext("{n} problem blocks the join.", "{n} problems block the join.", n).format(n=n)
        return DisplayState.CRITICAL, text if in_profile else text + " " + _(
            "You can add the machine to the profile now and join it later."
        )
    warnings = sum(finding.severity is Severity.WARN and not finding.planned_fix for finding in report.findings)
    fixes = sum(bool(finding.planned_fix) for finding in report.findings)
    parts = [_("No blocking problems.")]
    if warnings:
        parts.append(ngettext("{n} warning.", "{n} warnings.", warnings).format(n=warnings))
    if fixes:
        text = ngettext("The join fixes {n} problem first.", "The join fixes {n} problems first.", fixes)
        parts.append(text.format(n=fixes))
    return "warn" if warnings else "ok", " ".join(parts)


class HeartbeatLoginForm(QWidget):
    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._detected = HeartbeatLogin()
        self._login_works = self._is_edited = False
        self._node = ""
        self.user, self.password, self.ca, self.cert, self.key = (QLineEdit() for _n in range(5))
        self.password.setEchoMode(QLineEdit.EchoMode.Password)
        self.dedicated_user_box = QCheckBox(_("Create a dedicated etcd user that can only write the nodes' keys"))
        self.dedicated_user_box.hide()
        self.dedicated_user_box.toggled.connect(self._on_dedicated_user)
        self.status_label = Label("", "caption", "text_secondary", wrap=True)
        self.user_field = Field(_("etcd user"), self.user, _("Leave empty to use only the certificate."))
        self.password_field = Field(
            _("Password"), self.password, _("Sent once and stored on the node, readable by root only.")
        )
        self.certificate_field = Field(_("Certificate on the node"), self.cert)
        files = (
            Field(_("CA certificate on the node"), self.ca),
            self.certificate_field,
            Field(_("Private key"), self.key),
        )
        first = side_by_side(self.user_field, self.password_field, gap=10)
        self._files_on_node = as_widget(side_by_side(*files, gap=10))
        self.issue_certificate_box = QCheckBox(
            _("Issue a client certificate with the CA key, which stays on this workstation")
        )
        self.issue_certificate_box.hide()
        self.issue_certificate_box.toggled.connect(self._on_issue)
        self.ca_certificate = PathField(_("CA certificate"), _("Select the CA certificate"))
        self.ca_key = PathField(_("CA key"), _("Select the CA key"))
        self.passphrase_edit = QLineEdit()
        self.passphrase_edit.setEchoMode(QLineEdit.EchoMode.Password)
        passphrase = Field(_("Passphrase"), self.passphrase_edit)
        self._authority = as_widget(side_by_side(self.ca_certificate, self.ca_key, passphrase, gap=10))
        self._authority.hide()
        head = Label(_("etcd login for the heartbeat"), "heading")
        self.setLayout(
            col(
                head,
                self.status_label,
                self.dedicated_user_box,
                first,
                self.issue_certificate_box,
                self._files_on_node,
                self._authority,
            )
        )
        for edit in (self.user, self.password, self.ca, self.cert, self.key):
            edit.textEdited.connect(self._on_edited)
        for edit in (self.ca_certificate.edit, self.ca_key.edit, self.passphrase_edit):
            edit.textChanged.connect(self._on_edited)

    def _on_issue(self, checked: bool) -> None:
        self._files_on_node.setVisible(not checked)
        self._authority.setVisible(checked)
        self._on_edited()

    def _on_edited(self) -> None:
        self._is_edited = True
        self.show_error("")
        self.edited.emit()

    def _on_dedicated_user(self, checked: bool) -> None:
        for edit in (self.user, self.password):
            edit.setEnabled(not checked)
        self.user.setText(heartbeat_user(self._node) if checked else "")
        self.password.clear()
        self._on_edited()

    def show_facts(self, facts: JoinFacts) -> None:
        """Fill in the detected login, unless the user has edited the form."""
        self._node = facts.name
        self._login_works = facts.heartbeat_login_error == ""
        lacks_certificate = facts.certificate_required and not facts.heartbeat_login.cert
        needed = lacks_certificate or (facts.heartbeat_login_error is not None and not self._login_works)
        self.issue_certificate_box.setVisible(facts.certificate_required)
        self.dedicated_user_box.setVisible(
            facts.etcd_users_and_roles is not None and (needed or self.dedicated_user_box.isChecked())
        )
        if self._is_edited:
            return
        login = self._detected = facts.heartbeat_login
        self.user.setText("" if self._login_works and not login.keep_password else login.user)
        for edit, text in ((self.ca, login.ca), (self.cert, login.cert), (self.key, login.key)):
            edit.setText(text)
        self.password.setPlaceholderText(_("unchanged") if login.keep_password else "")
        if self._login_works:
            self.status_label.set_text(_("etcd accepts the existing credentials."))
        elif lacks_certificate and facts.stored_ca:
            self.status_label.set_text(_("The stored CA issues the client certificate that etcd requires."))
            self.ca_certificate.edit.setText(facts.stored_ca.certificate_path)
            self.ca_key.edit.setText(facts.stored_ca.key_path)
            self.issue_certificate_box.setChecked(True)
        elif lacks_certificate:
            self.status_label.set_text(
                _("etcd requires a client certificate. Issue one, or specify one that is on the node.")
            )
        elif facts.needs_ca_certificate:
            self.status_label.set_text(_("etcd's CA certificate is copied from this workstation."))
        elif facts.heartbeat_login_error is not None:
            self.status_label.set_text(_("etcd reports: {message}").format(message=facts.heartbeat_login_error))
        else:
            self.status_label.set_text("")

    def entered_login(self) -> HeartbeatLogin:
        user = self.user.text().strip()
        password = self.password.text()
        if self.dedicated_user_box.isChecked():
            password = secrets.token_urlsafe(24)  # random, because only the heartbeat uses it
        keep_password = user == self._detected.user and self._detected.keep_password and not password
        ca, cert, key = (edit.text().strip() for edit in (self.ca, self.cert, self.key))
        login = HeartbeatLogin(
            ca=ca,
            cert=cert,
            key=key,
            user=user,
            password=Secret(password) if user and password else None,
            keep_password=keep_password,
        )
        if not self.issue_certificate_box.isChecked():
            return login
        authority = CertificateAuthority(
            certificate_path=self.ca_certificate.edit.text().strip(),
            key_path=self.ca_key.edit.text().strip(),
            passphrase=Secret(self.passphrase_edit.text()) if self.passphrase_edit.text() else None,
        )
        return with_issued_certificate(login, authority)

    def validation_error(self) -> str:
        """Return what is missing from the form, or ""."""
        login = self.entered_login()
        if not self.dedicated_user_box.isChecked() and login.user and not login.password and not login.keep_password:
            return _("Enter the password of the etcd user {user}.").format(user=login.user)
        if self.issue_certificate_box.isChecked() and not (self.ca_certificate.edit.text() and self.ca_key.edit.text()):
            return _("Select the CA certificate and key.")
        if bool(login.cert) != bool(login.key):
            return _("The certificate and its key must be given together.")
        return ""

    def show_error(self, message: str) -> None:
        """Show etcd's login error at the relevant field, or clear it with ""."""
        certificate = self.ca_certificate if self.issue_certificate_box.isChecked() else self.certificate_field
        field = self.user_field if self.user.text().strip() else certificate
        for item in (self.user_field, self.certificate_field, self.ca_certificate):
            item.set_error_text(message if item is field else "")
