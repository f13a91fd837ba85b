"""Small dialogs for swarm membership, node labels, scaling, and networks, secrets and configs."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.local.files import read_file
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import require_member
from nasclustergui.subsystems.docker.plans.objects import plan_create_object
from nasclustergui.subsystems.docker.plans.services import plan_scale
from nasclustergui.subsystems.docker.plans.swarm import plan_init, plan_join, plan_labels
from nasclustergui.subsystems.docker.spec import parse_labels
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.list_fields import LinesEdit, PathField
from nasclustergui.ui.widgets.parts import Label, col, combo, side_by_side

_SIZE = QSize(600, 0)


def _nodes_outside_swarm(state: DockerState) -> dict[str, bool]:
    """Map each node that is not in the swarm to whether it is in another one."""
    engines = (
        engine for engine in state.engines if engine.is_usable and engine.swarm_node_id not in state.members_by_id
    )
    return {engine.node: engine.local_node_state != "inactive" for engine in engines}


class CreateSwarmDialog(StateForm[DockerState]):
    """Creates a swarm on its first node."""

    def __init__(self, context: DockerDialogContext, node: str = "") -> None:
        description = _(
            "One node becomes the first manager; the others can join later. Running containers are not affected."
        )
        super().__init__(context, _("Create swarm"), description, _SIZE)
        hosts = {entry.name: entry.host for entry in context.profile.nodes}
        free = [name for name, in_other_swarm in _nodes_outside_swarm(context.state).items() if not in_other_swarm]
        self.node = combo((name, name) for name in free)
        self.address = QLineEdit()
        self.node.setCurrentIndex(max(0, self.node.findData(node)))
        self.address.setText(hosts.get(self.node.currentText(), ""))
        self.node.currentTextChanged.connect(lambda name: self.address.setText(hosts.get(name, "")))
        hint = _("The address at which other nodes reach this node")
        fields = (
            self.add_field("node", _("First node"), self.node),
            self.add_field("address", _("Address"), self.address, hint),
        )
        self.build_form(side_by_side(*fields))

    def make_plan(self) -> Plan:
        return plan_init(self._state, self.node.currentText(), self.address.text().strip(), self._cluster_name)


class JoinSwarmDialog(StateForm[DockerState]):
    """Joins nodes to the swarm. `node` is preselected; "" selects all that can join."""

    def __init__(self, context: DockerDialogContext, node: str = "") -> None:
        description = _(
            "Workers run tasks. Managers also store the swarm's state, and changes require a quorum of them."
        )
        super().__init__(context, _("Add nodes to the swarm"), description, _SIZE)
        self.nodes: dict[str, QCheckBox] = {}
        for name, in_other_swarm in _nodes_outside_swarm(context.state).items():
            self.nodes[name] = QCheckBox(
                _("{node} (leaves another swarm)").format(node=name) if in_other_swarm else name
            )
            self.nodes[name].setChecked(node == name or not (node or in_other_swarm))
        self.role = combo(((_("Workers"), False), (_("Managers"), True)))
        selected = sum(check.isChecked() for check in self.nodes.values())
        # join as managers if that makes the swarm fault-tolerant
        if context.state.manager_count < 3 <= context.state.manager_count + selected <= 5:
            self.role.setCurrentText(_("Managers"))
        self.revalidate_on_change(*self.nodes.values())
        nodes = self.nodes.values() or [Label(_("All nodes with Docker are already in a swarm."), wrap=True)]
        node_list = col(Label(_("Nodes"), "label", "text_secondary"), *nodes, gap=6)
        self.build_form(node_list, self.add_field("manager", _("Join as"), self.role))

    def make_plan(self) -> Plan:
        selected = [name for name, check in self.nodes.items() if check.isChecked()]
        return plan_join(self._state, selected, self.role.currentData(), self._cluster_name)


class NodeLabelsDialog(StateForm[DockerState]):
    def __init__(self, context: DockerDialogContext, member: str) -> None:
        description = _("Services select nodes by label, with a placement constraint such as node.labels.disk==ssd.")
        super().__init__(context, _("Labels of {node}").format(node=member), description, _SIZE)
        self._member = member
        self.labels_edit = LinesEdit(6)
        self.labels_edit.set_lines(map("=".join, require_member(context.state, member).labels))
        self.build_form(self.add_field("label", _("One per line, for example disk=ssd"), self.labels_edit))

    def make_plan(self) -> Plan:
        labels = parse_labels(self.labels_edit.toPlainText().splitlines())
        return plan_labels(self._state, self._member, labels, self._cluster_name)


class ScaleServiceDialog(StateForm[DockerState]):
    def __init__(self, context: DockerDialogContext, name: str) -> None:
        description = _("Docker starts or stops tasks until this number is running.")
        super().__init__(context, _("Scale {service}").format(service=name), description, _SIZE)
        self._name = name
        self.replicas = QSpinBox(maximum=10_000, value=context.state.services_by_name[name].spec.replicas)
        self.build_form(
            self.add_field("replicas", _("Tasks"), self.replicas, _("0 stops the service without deleting it."))
        )
        self.replicas.selectAll()

    def make_plan(self) -> Plan:
        return plan_scale(self._state, self._name, self.replicas.value(), self._cluster_name)


class CreateObjectDialog(StateForm[DockerState]):
    """Creates a "network", "secret" or "config"."""

    def __init__(self, context: DockerDialogContext, kind: str) -> None:
        title, description = {
            "network": (_("Create network"), _("A network connects services across all nodes of the swarm.")),
            "secret": (_("Create secret"), _("A password or key that services receive as a file.")),
            "config": (_("Create config"), _("A file that services receive, identical on all nodes.")),
        }[kind]
        super().__init__(context, title, description, _SIZE)
        self._kind = kind
        self.name = QLineEdit()
        self.content_edit = LinesEdit(10) if kind == "config" else QLineEdit(echoMode=QLineEdit.EchoMode.Password)
        self.file = PathField(_("Or a file"), _("Select a file"))
        self.options = {
            "--attachable": QCheckBox(_("Attachable by standalone containers")),
            "--internal": QCheckBox(_("Internal (no access to other networks)")),
            "--opt=encrypted": QCheckBox(_("Encrypt traffic between nodes (slower)")),
        }
        self.revalidate_on_change(self.file.edit, *self.options.values())
        name = self.add_field("name", _("Name"), self.name)
        if kind == "network":
            self.build_form(name, *self.options.values())
        else:
            self.fields["file"] = self.file
            self.build_form(name, self.add_field("content", _("Text"), self.content_edit), self.file)

    def make_plan(self) -> Plan:
        typed = (
            self.content_edit.toPlainText() if isinstance(self.content_edit, LinesEdit) else self.content_edit.text()
        )
        content = read_file(self.file.edit.text()) if self.file.edit.text() else Secret(typed)
        options = [option for option, check in self.options.items() if check.isChecked()]
        return plan_create_object(
            self._state,
            self._kind,
            self.name.text().strip(),
            content=content,
            cluster=self._cluster_name,
            options=options,
        )
