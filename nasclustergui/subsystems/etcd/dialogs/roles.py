"""The dialogs that ask before a role is changed: arithmetic, certificates, what was found out; then comes the plan."""

from __future__ import annotations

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
from nasclustergui.subsystems.etcd.dialogs.forms import hidden_edit
from nasclustergui.subsystems.etcd.features.members.arithmetic import Verdict
from nasclustergui.subsystems.etcd.features.roles.certificates import Choice, Source
from nasclustergui.subsystems.etcd.features.roles.model import Candidate, Finding, Stage
from nasclustergui.subsystems.etcd.features.roles.plans import Leaver, vote_rows
from nasclustergui.ui.asking import AskingDialog
from nasclustergui.ui.buttons import Button
from nasclustergui.ui.layout import box, clear, col, row
from nasclustergui.ui.lines_field import PathField
from nasclustergui.ui.parts import Field, Icon, Label, Panel, Stack, button, label
from nasclustergui.ui.plan_form import said
from nasclustergui.ui.scrolling import Scrolling
from nasclustergui.ui.section import later

SETTLE_MS = 500  # after the last key: every look asks several nodes

Done = Callable[[object], object]
Failed = Callable[[NasError], object]
Look = Callable[..., object]
Make = Callable[[Any], Plan]


class RoleDialog(AskingDialog):
    """What both have: the table of votes, findings that come in, a plan at the end. `found`: None before the first."""

    found: Any = None

    def __init__(
        self, title: str, sub: str, look: Look, plan: Make, profile: Profile | None, size: QSize, parent: QWidget | None
    ) -> None:
        """`look(*question(), done, failed)` finds out in the background; `plan(found)` may raise NasError."""
        super().__init__(title, sub, profile, size, parent)
        self._look, self._plan = look, plan
        self._turn = 0
        self.votes = VotesTable()
        self._lines = col(gap=9, margins=(6, 8, 6, 8))
        area = Scrolling(box(col(self._lines, None)))
        area.setAccessibleName(_("What was found out"))
        self.findings = Stack(area, _("Asking etcd and the nodes…"))
        self.findings.retry.connect(self.look)
        self.again_button = button(_("Look again"), icon="refresh-cw", on_click=self.look)
        self._settle = later(self, SETTLE_MS, self.look)

    def begin(self, *above: QWidget, buttons: Sequence[Button] = ()) -> None:
        """Votes, what `above` holds, findings; then look."""
        found = Panel(col(self.findings, margins=(8, 6, 8, 6)))
        self.put_together(self.votes, *above, (found, 1), buttons=(self.again_button, *buttons))
        QTimer.singleShot(0, self, self.look)

    def question(self) -> tuple[Choice, ...]:
        """What `look` must know."""
        return ()

    def forget(self) -> None:
        """What was found, and what is on its way, is about a choice before this one."""
        self.found = None
        self._turn += 1
        self.findings.show_loading_anew()
        self.refresh()

    def look(self) -> None:
        """Ask etcd and the nodes with what is chosen now."""
        self._settle.stop()
        self.again_button.set_enabled(False)
        self.forget()
        turn = self._turn

        def ended(then: Callable[[Any], object], answer: object) -> None:
            if turn == self._turn:
                self.again_button.set_enabled(True)
                then(answer)
                self.refresh()

        self._look(*self.question(), partial(ended, self._on_found), partial(ended, self._on_failed))

    def _on_found(self, found: Any) -> None:
        self.found = found
        clear(self._lines)
        for one in self.show_found():
            style = "strong" if one.severity >= Severity.WARN else "body"
            self._lines.addWidget(said(one.severity, one.text, one.more, style))
        self.findings.show_content()

    def show_found(self) -> Iterable[Finding]:
        """Show the votes; what else there is to say, one line each."""
        raise NotImplementedError

    def _on_failed(self, error: NasError) -> None:
        self.votes.show_verdict(None, Severity.UNKNOWN, "")  # numbers from before would look like those of now
        self.findings.show_failed(error)

    def missing(self) -> str:
        """See `AskingDialog`; likewise the others."""
        if self.found is not None:
            return self.obstacle()
        asking = self.findings.showing() in ("loading", "empty")
        return _("Asking etcd and the nodes…") if asking else _("It could not be found out.")

    def obstacle(self) -> str:
        """Why what was found forbids it, "" if it does not."""
        raise NotImplementedError

    def make_plan(self) -> Plan:
        return self._plan(self.found)


class PromoteDialog(RoleDialog):
    """Ends in the plan of `plan(candidate)`. `take_back`: the promotion that is half done is to be taken back."""

    take_back = Signal()
    found: Candidate | None

    def __init__(
        self, node: str, look: Look, plan: Make, profile: Profile | None = None, parent: QWidget | None = None
    ) -> None:
        title = _("Promote {node} to manager").format(node=node)
        about = _("It becomes a member of etcd with a vote. Nothing is changed before the plan.")
        super().__init__(title, about, look, plan, profile, QSize(860, 640), parent)
        self.form = CertificateForm(node)
        self.back_button = button(_("Take it back…"), "danger-quiet", "undo-2", on_click=self._on_take_back)
        self.back_button.setVisible(False)
        self.form.changed.connect(self.forget)
        self.form.changed.connect(self._settle.start)
        self.begin(self.form, buttons=(self.back_button,))

    def question(self) -> tuple[Choice, ...]:
        """See `RoleDialog`; likewise the others."""
        return (self.form.choice(),)

    def obstacle(self) -> str:
        assert self.found is not None
        return self.found.obstacles[0].text if self.found.obstacles else ""

    def show_found(self) -> Iterable[Finding]:
        found = self.found
        assert found is not None
        self.form.setVisible(bool(found.pairs) or not found.settings)
        self.back_button.setVisible(found.stage in (Stage.ANNOUNCED, Stage.LEARNER))
        if (verdict := found.verdict) is None:
            self.votes.show_verdict(None, Severity.INFO, _("It has its vote already."))
        else:
            even = Severity.WARN if verdict.after.voters % 2 == 0 else Severity.OK
            self.votes.show_verdict(verdict, max(verdict.severity, even), verdict.reason)
        for finding in found.obstacles:
            if finding.field in self.form.fields:
                self.form.show_fault(finding.field, finding.text)
        begun = {  # where an earlier promotion stopped
            Stage.ANNOUNCED: _("A promotion was begun: {node} was added to etcd and never started."),
            Stage.LEARNER: _("A promotion was begun: {node} is a learner, without a vote yet."),
        }.get(found.stage, "")
        more = _("Go on with the plan, or take it back.")
        return (*([Finding(Severity.INFO, begun.format(node=found.node), more)] if begun else ()), *found.findings)

    def _on_take_back(self) -> None:
        self.reject()
        self.take_back.emit()


class DemoteDialog(RoleDialog):
    """Ends in the plan of `plan(leaver)`. `look(done, failed)` finds out in the background."""

    found: Leaver | None

    def __init__(
        self, node: str, look: Look, plan: Make, profile: Profile | None = None, parent: QWidget | None = None
    ) -> None:
        title = _("Demote {node} to worker").format(node=node)
        about = _("It leaves etcd; its bricks and services stay. Nothing is changed before the plan.")
        super().__init__(title, about, look, plan, profile, QSize(760, 440), parent)
        self.begin()

    def obstacle(self) -> str:
        """See `RoleDialog`; likewise the others."""
        found = self.found
        assert found is not None
        if found.member is None:
            return "" if found.leftovers else _("{node} is no member of etcd.").format(node=found.node)
        return found.verdict.reason if found.verdict is not None and found.verdict.refused else ""

    def show_found(self) -> Iterable[Finding]:
        assert self.found is not None
        if (verdict := self.found.verdict) is None:
            self.votes.show_verdict(None, Severity.INFO, _("It has no vote: the majority is not affected."))
        else:
            severity = Severity.CRITICAL if verdict.typed or verdict.refused else verdict.severity
            self.votes.show_verdict(verdict, severity, verdict.reason)
        return list(_leaver_findings(self.found)) or [Finding(Severity.OK, _("All other members answer"))]


def _leaver_findings(found: Leaver) -> Iterator[Finding]:
    member = found.member
    refused = found.verdict is not None and found.verdict.refused  # why stands beside the numbers
    if found.look is None:
        text = _("{node} does not answer: only etcd's part can be done now.").format(node=found.node)
        yield Finding(Severity.WARN, text, _("When it is back, clean up what is left of etcd there."))
    elif member is None and found.leftovers:
        text = _("{node} is no member, but something of etcd is left there.").format(node=found.node)
        yield Finding(Severity.WARN, text, _("The plan stops it and renames its data."))
    elif member is not None and not refused:
        text = _("etcd is stopped on {node} and its data renamed").format(node=found.node)
        yield Finding(Severity.INFO, text, _("Nothing is deleted. Certificates stay where they are."))
    if member is not None and member.leader and not refused:
        text = _("It leads etcd now: another member leads first")
        yield Finding(Severity.INFO, text, _("Writes wait for a moment, usually less than a second."))
    if silent := [m.label for m in found.state.members if not m.healthy and m is not member]:
        yield Finding(Severity.WARN, _("Members without answer: {names}").format(names=", ".join(silent)))


class CertificateForm(QWidget):
    changed = Signal()

    def __init__(self, node: str) -> None:
        super().__init__()
        self._group = QButtonGroup(self)
        self.options = {
            Source.THERE: QRadioButton(_("Use those on {node}").format(node=node)),
            Source.FILES: QRadioButton(_("Upload from this workstation")),
            Source.ISSUE: QRadioButton(_("Issue with the CA's key")),
        }
        for option in self.options.values():
            self._group.addButton(option)
        self.options[Source.THERE].setChecked(True)
        self.certificate = PathField(_("Certificate"), _("Choose the certificate"))
        self.key = PathField(_("Its key"), _("Choose the key"))
        self.ca = PathField(_("Certificate of the CA"), _("Choose the CA's certificate"))
        self.ca_key = PathField(_("Key of the CA"), _("Choose the CA's key"))
        self.passphrase = hidden_edit()
        opens = Field(_("Passphrase of that key, if it has one"), self.passphrase)
        fields = (self.certificate, self.key, self.ca, self.ca_key, opens)
        self.fields = dict(zip(("cert", "key", "ca", "ca_key", "passphrase"), fields, strict=True))
        self._files = box(row((self.certificate, 1), (self.key, 1), gap=12))
        stays = label(_("The CA's key is used here and copied nowhere."), "caption", "text3")
        self._issue = box(col(row((self.ca, 1), (self.ca_key, 1), (opens, 1), gap=12), stays, gap=4))
        title = label(_("Certificates"), "label", "text2")
        self.setLayout(col(title, row(*self.options.values(), None, gap=20), self._files, self._issue, gap=8))
        self._group.buttonToggled.connect(self._on_toggled)
        for edit in (self.certificate.edit, self.key.edit, self.ca.edit, self.ca_key.edit, self.passphrase):
            edit.textChanged.connect(self._on_text)
        self._show()

    def source(self) -> Source:
        return next(source for source, option in self.options.items() if option.isChecked())

    def choice(self) -> Choice:
        files = (self.certificate, self.key, self.ca, self.ca_key)
        certificate, key, ca, ca_key = (field.edit.text().strip() for field in files)
        opens = Secret(self.passphrase.text()) if self.passphrase.text() else None
        return Choice(self.source(), certificate, key, ca=ca, ca_key=ca_key, passphrase=opens)

    def show_fault(self, field: str, reason: str) -> None:
        """Mark the field that it is about; "" as field takes all marks away."""
        for name, each in self.fields.items():
            each.set_invalid(reason if name == field else "")

    def _on_toggled(self, _button: object, on: bool) -> None:
        if on:
            self._show()
            self.changed.emit()

    def _on_text(self) -> None:
        self.show_fault("", "")
        self.changed.emit()

    def _show(self) -> None:
        self._files.setVisible(self.source() is Source.FILES)
        self._issue.setVisible(self.source() is Source.ISSUE)


_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter


class VotesTable(Panel):
    def __init__(self) -> None:
        grid = QGridLayout()
        grid.setHorizontalSpacing(28)
        grid.setVerticalSpacing(5)
        self._heads = [label(head, "label", "text3", align=_RIGHT) for head in (_("Now"), _("Afterwards"))]
        for column, head in enumerate(self._heads, 1):
            grid.addWidget(head, 0, column)
        self._rows: list[tuple[Label, ...]] = []
        for n in range(1, 5):
            cells = label("", "body", "text2"), label("", "body", align=_RIGHT), label("", "strong", align=_RIGHT)
            for column, each in enumerate(cells):
                grid.addWidget(each, n, column)
            self._rows.append(cells)
        self._icon = Icon("info", "text3")
        self._text = Label("", "caption", "text2", wrap=True)
        note = row(self._icon, (self._text, 1), gap=8)
        note.setAlignment(self._icon, Qt.AlignmentFlag.AlignTop)
        body = row(grid, 28, (col(note, None), 1), gap=0, margins=(16, 12, 16, 12))
        super().__init__(body, fill="inset", radius=8)

    def show_verdict(self, verdict: Verdict | None, severity: Severity, text: str) -> None:
        """None: the votes stay as they are; then only the sentence stands there, and without one nothing."""
        rows = vote_rows(verdict.before, verdict.after) if verdict is not None else ()
        self.setVisible(bool(rows or text))
        for head in self._heads:
            head.setVisible(bool(rows))
        for cells, values in zip(self._rows, rows or [("", "", "")] * 4, strict=True):
            for each, value in zip(cells, values, strict=True):
                each.set_text(str(value))
                each.setVisible(bool(rows))
        self._icon.setVisible(bool(text))
        self._icon.set_state(severity.name.lower())
        self._text.set_text(text)
        self.setAccessibleName("; ".join([*(f"{name} {before} → {after}" for name, before, after in rows), text]))
