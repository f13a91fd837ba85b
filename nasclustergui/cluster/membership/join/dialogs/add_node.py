"""The dialog that checks a machine and adds it to the profile, ready to join the pool and etcd."""

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QComboBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.cluster.membership.join.dialogs.common import CheckList, InspectionDialog, report_summary
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFinding, JoinReport
from nasclustergui.cluster.membership.join.preflight import FindingsCallback
from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, NodeRole, Profile
from nasclustergui.core.profile_validation import profile_errors
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Field,
    Label,
    as_widget,
    button,
    col,
    combo,
    row,
    side_by_side,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

CandidateInspector = Callable[[NodeProfile, Job, FindingsCallback], JoinReport]


class AddNodeDialog(InspectionDialog):
    """Asks for a machine's details and runs `inspect` on it in a worker thread.

    Signals:
        host_key_review_requested: Carries a HostKeyUnknown or HostKeyChanged for the user. Call `start` afterwards.
        add_requested: Carries the NodeProfile. The dialog stays open until `accept` or `fail` is called.
    """

    host_key_review_requested = Signal(object)
    add_requested = Signal(object)

    def __init__(
        self, profile: Profile, inspect: CandidateInspector, jobs: JobRunner, parent: QWidget | None = None
    ) -> None:
        about = _("The machine is checked first. Nothing on it is changed until you confirm a plan.")
        super().__init__(
            title=_("Add node"), description=about, size=QSize(1120, 700), jobs=jobs, profile=profile, parent=parent
        )
        self._inspect = inspect
        self._checked_node: NodeProfile | None = None
        self._key_error: HostKeyUnknown | HostKeyChanged | None = None
        self.form = NodeForm(profile)
        self.check_list = CheckList(cluster_store_kind(profile))
        self._build()
        self.form.edited.connect(self._on_edited)
        self.runner.check_finished.connect(self._on_findings)
        self._refresh()
        self.form.host.setFocus()

    def _build(self) -> None:
        left = FormScrollArea(as_widget(col(self.form, FLEXIBLE_SPACE, margins=(2, 2, 12, 2))))
        left.setFixedWidth(theme.px(500))
        body = row(
            left, stretched(self.check_list.wrap_in_panel(_("Preflight checks"))), gap=14, margins=(24, 16, 24, 16)
        )
        self.stop_button = button(_("Stop"), icon="circle-stop", on_click=self.runner.stop)
        self.check_button = button(_("Check machine"), "primary", "stethoscope", on_click=self.start)
        self.host_key_button = button(
            _("Verify host key…"), "primary", "fingerprint", on_click=self._request_key_review
        )
        self.add_button = button(_("Add to profile"), "primary", "plus", on_click=self._add)
        self.submit_on_enter(self.add_button, self.check_button)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        buttons = (self.stop_button, self.cancel_button, self.check_button, self.host_key_button, self.add_button)
        self.lay_out(body, *buttons)

    def start(self) -> None:
        problem = self.form.validate(mark_empty=True)
        if problem:
            self._refresh()
            return
        node = self.form.node()
        self._checked_node = node
        self._key_error = None
        self.check_list.reset()
        self.start_inspection(partial(self._inspect, node))

    def _on_edited(self) -> None:
        """Discard the results as soon as the form describes a different machine."""
        self.form.validate(mark_empty=False)
        node = self.form.node()
        if self._checked_node is not None and node != self._checked_node:
            self.runner.stop()
            self._checked_node = None
            self.report = None
            self._key_error = None
            self.check_list.reset(busy=False)
        self._refresh()

    def _on_findings(self, check: JoinCheck, findings: tuple[JoinFinding, ...]) -> None:
        self.check_list.show_findings(check, findings)
        for finding in findings:
            if isinstance(finding.error, HostKeyUnknown | HostKeyChanged):
                self._key_error = finding.error

    def _on_ended(self, report: JoinReport | None) -> None:
        self.report = report
        self.check_list.finish(report)
        self._refresh()

    def _request_key_review(self) -> None:
        if self._key_error is not None:
            self.host_key_review_requested.emit(self._key_error)

    def _add(self) -> None:
        if self.add_button.isEnabled() and self._checked_node is not None:
            self.add_button.set_enabled(False, _("The node is being added"))
            self.add_requested.emit(self._checked_node)

    def fail(self, error: Exception) -> None:
        self._refresh()
        show_error(self, error)

    def _refresh(self) -> None:
        running = self.runner.running
        report = self.report
        reached = report is not None and report.facts.machine is not None
        problem = self.form.validate(mark_empty=False)
        if running:
            self._show_status("busy", _("Checking the machine and all nodes"))
        elif report is not None:
            self._show_status(*report_summary(report, in_profile=False))
        else:
            self._show_status(
                "", problem or _("The check covers login, names, clock, versions, ports, disks and old cluster data.")
            )
        needs_key_review = not running and self._key_error is not None
        self.stop_button.setVisible(running)
        self.host_key_button.setVisible(needs_key_review)
        self.add_button.setVisible(not running and reached)
        duplicate = report.facts.duplicate_of if report is not None else ""
        self.add_button.set_enabled(
            not duplicate,
            _("This machine is already in the profile as {node}").format(node=duplicate) if duplicate else "",
        )
        self.check_button.setVisible(not running)
        self.check_button.set_kind("normal" if reached or needs_key_review else "primary")
        self.check_button.set_text(_("Check again") if report is not None else _("Check machine"))
        self.check_button.set_enabled(not problem, problem)


class NodeForm(QWidget):
    """The form for a new node. Emits `edited` on every change. `fields` is keyed by NodeProfile field name."""

    edited = Signal()

    def __init__(self, profile: Profile, *, installs: bool = False) -> None:
        """`installs` says that the setup will give the machine its name and role."""
        super().__init__()
        self._profile = profile
        self._installs = installs
        self.name, self.host, self.user, self.jump = (QLineEdit() for _n in range(4))
        self.port = QSpinBox()
        self.rack = QComboBox()
        self.role = combo(
            tuple((role_title(role), role.value) for role in (NodeRole.WORKER, NodeRole.MANAGER, NodeRole.COMPUTE_ONLY))
        )
        self._set_up_fields(profile)
        name_hint = _("Preferably its host name. The other nodes will use this name.")
        self.fields = {
            "host": Field(_("Address"), self.host, _("As reached from this workstation.")),
            "name": Field(_("Name"), self.name, _("It becomes the host name.") if installs else name_hint),
            "user": Field(_("User"), self.user, _("Needs root access.")),
            "port": Field(_("SSH port"), self.port),
            "jump": Field(_("Jump host"), self.jump, _("Only needed if the address is not directly reachable.")),
            "rack": Field(_("Rack"), self.rack, _("The failure domain. Replicas are spread across racks.")),
            "role": Field(_("Role"), self.role),
        }
        fields = self.fields
        self._role_description = Label("", "caption", "text_muted", wrap=True)
        pairs = (("host", "name"), ("user", "port"), ("jump", "rack"))
        lines = (side_by_side(fields[left], fields[right]) for left, right in pairs)
        self.setLayout(col(*lines, col(fields["role"], self._role_description, gap=4), FLEXIBLE_SPACE, gap=12))
        self._update_role_description()

    def _set_up_fields(self, profile: Profile) -> None:
        self.host.setPlaceholderText("10.0.0.15")
        self.user.setPlaceholderText(profile.ssh.user or "root")
        self.port.setRange(0, 65535)
        self.port.setSpecialValueText(str(profile.ssh.port or 22))
        self.jump.setPlaceholderText("user@host:port")
        self.rack.setEditable(True)
        self.rack.addItems(["", *dict.fromkeys(node.rack for node in profile.nodes if node.rack)])
        for edit in (self.name, self.host, self.user, self.jump):
            edit.textChanged.connect(self.edited)
        self.port.valueChanged.connect(self.edited)
        self.rack.currentTextChanged.connect(self.edited)
        self.role.currentIndexChanged.connect(self._on_role)

    def _on_role(self) -> None:
        self._update_role_description()
        self.edited.emit()

    def _update_role_description(self) -> None:
        about = {
            NodeRole.WORKER: _("Storage and containers. Not an etcd member."),
            NodeRole.MANAGER: _("Also an etcd member. It joins as a worker and is promoted afterwards."),
            NodeRole.COMPUTE_ONLY: _("Containers and compute only. It has no bricks and is not a peer of the pool."),
        }
        if self._installs:
            about[NodeRole.WORKER] = _("Stores and serves files. It takes over when a manager is removed.")
            about[NodeRole.MANAGER] = _("Also an etcd member. Three of them are enough.")
            about[NodeRole.COMPUTE_ONLY] = _("Containers and compute only. It stores no files.")
        elif self._profile.consul.nodes and not self._profile.etcd.endpoints:
            about[NodeRole.WORKER] = _("Storage and containers.")
            about[NodeRole.MANAGER] = _("Also a Consul server. Configure its agent as a server yourself.")
        self._role_description.set_text(about[self.role.currentData()])

    def show_node(self, node: NodeProfile) -> None:
        for edit, text in ((self.name, node.name), (self.host, node.host), (self.user, node.user)):
            edit.setText(text)
        self.jump.setText(node.jump)
        self.port.setValue(node.port)
        self.rack.setCurrentText(node.rack)
        self.role.setCurrentIndex(max(0, self.role.findData(node.role)))

    def node(self) -> NodeProfile:
        name, host, user, jump = (edit.text().strip() for edit in (self.name, self.host, self.user, self.jump))
        rack = self.rack.currentText().strip()
        role = self.role.currentData()
        return NodeProfile(name=name, host=host, user=user, port=self.port.value(), rack=rack, role=role, jump=jump)

    def validate(self, mark_empty: bool) -> str:
        """Validate the form and return the first problem, or "". With `mark_empty`, also highlight empty fields."""
        node = self.node()
        messages = self._problems(node)
        for name, field in self.fields.items():
            empty = name in ("name", "host") and not getattr(node, name)
            message = messages.get(name, "")
            field.set_error_text(message if message and (mark_empty or not empty) else "")
        if not node.host:
            return _("Enter the address of the machine.")
        if not node.name:
            return _("Enter a name for the node.")
        return next(iter(messages.values()), "")

    def _problems(self, node: NodeProfile) -> dict[str, str]:
        """Return the validation message of each invalid field."""
        profile = self._profile
        messages: dict[str, str] = {}
        prefix = f"nodes[{len(profile.nodes)}]."
        for problem in profile_errors(Profile(profile.name, (*profile.nodes, node), ssh=profile.ssh)):
            field = problem.field.removeprefix(prefix)
            message = problem.message_with_hint
            if field != problem.field:
                messages.setdefault(field, message)
            elif field == "nodes":
                taken = {other.name.casefold() for other in profile.nodes}
                messages.setdefault("name" if node.name.casefold() in taken else "host", message)
        return messages
