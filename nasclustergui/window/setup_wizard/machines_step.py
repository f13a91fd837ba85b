"""The first step: the cluster's purpose and name, its machines and the login."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription, default_role
from nasclustergui.cluster.setup.description_validation import MIN_MACHINES, machine_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Environment, NodeRole
from nasclustergui.ui.widgets.parts import Field, Label, combo, side_by_side, stretched
from nasclustergui.window.profile_form import SshLoginForm
from nasclustergui.window.profile_form_node_model import COLUMNS, EMPTY_NODE
from nasclustergui.window.profile_form_nodes import NodesForm
from nasclustergui.window.setup_wizard.purpose_choice import PurposeChoice
from nasclustergui.window.setup_wizard.step import WizardStep, mark_invalid_fields


class MachinesStep(WizardStep):
    def __init__(self) -> None:
        super().__init__(_("Machines"))
        self.purpose = PurposeChoice()
        self.name = QLineEdit()
        self.user = QLineEdit(placeholderText="root")
        labels = (_("PROD (production)"), _("TEST (outages allowed)"), _("LAB (disposable)"))
        self.environment = combo(zip(labels, Environment, strict=True))
        self._fields = {
            "name": Field(_("Cluster name"), self.name),
            "environment": Field(_("Environment"), self.environment),
            "ssh.user": Field(_("Login"), self.user, _("root, or a user who may run sudo")),
        }
        self.nodes_form = NodesForm()
        for column in ("rack", "role"):
            self.nodes_form.table.hideColumn(COLUMNS.index(column))
        self.ssh = SshLoginForm()
        self.ssh.hide()
        self.more_check = QCheckBox(_("Show all SSH settings"))
        introduction = _(
            "List at least 3 freshly installed machines. Each name becomes the machine's host name. "
            "If they do not know your SSH key yet, you are asked for the password once and it is used for all of them."
        )
        self.build_layout(
            "",
            self.purpose,
            side_by_side(*self._fields.values()),
            Label(introduction, "body", "text_secondary", wrap=True),
            stretched(self.nodes_form),
            self.more_check,
            self.ssh,
        )
        self.more_check.toggled.connect(self.ssh.setVisible)
        self.user.textEdited.connect(self.ssh.user.setText)
        self.ssh.user.textEdited.connect(self.user.setText)
        for signal in (self.name.textChanged, self.ssh.user.textChanged, self.ssh.edited, self.nodes_form.edited):
            signal.connect(self.edited)
        self.setFocusProxy(self.name)

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        self.name.setText(description.name)
        self.user.setText(description.ssh.user)
        self.environment.setCurrentIndex(self.environment.findData(description.environment))
        self.ssh.set_profile(description.ssh_only_profile)
        self.nodes_form.model.set_nodes(description.ssh_only_profile.nodes or [EMPTY_NODE] * MIN_MACHINES)

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        return replace(
            description,
            name=self.name.text().strip(),
            environment=Environment(self.environment.currentData()),
            ssh=self.ssh.apply_to(description.ssh_only_profile).ssh,
            machines=tuple(self._machines(description)),
        )

    def _machines(self, description: ClusterDescription) -> Iterator[MachineDescription]:
        """Yield the listed machines. Disks, address and host key stay with a host, and never pass to another one."""
        earlier = {(machine.host, machine.port, machine.jump): machine for machine in description.machines}
        nodes = [node for node in self.nodes_form.model.nodes() if node.host or node.name]
        managers = sum(node.role == NodeRole.MANAGER for node in nodes)
        for node in nodes:
            if node.role in tuple(NodeRole):
                role = NodeRole(node.role)
            else:
                role = default_role(managers)
                managers += 1
            new = MachineDescription(node.name, node.host, port=node.port, jump=node.jump)
            machine = earlier.get((node.host, node.port, node.jump), new)
            yield replace(machine, name=node.name.lower(), role=role, rack=node.rack, user=node.user)

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        errors = list(machine_errors(description))
        mark_invalid_fields({**self.ssh.fields, **self._fields}, errors)
        self.nodes_form.show_problems(error for error in errors if error.field != "nodes")
        return errors
