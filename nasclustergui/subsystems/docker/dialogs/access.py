"""Dialogs that ask for a password or key: registry login and unlocking managers."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.dialogs import DockerDialogContext
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans.access import default_login_nodes, plan_login, plan_unlock
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.parts import Label, col, side_by_side

_SIZE = QSize(600, 0)


class RegistryLoginDialog(StateForm[DockerState]):
    """Logs the managers, or all nodes, in to a registry."""

    def __init__(self, context: DockerDialogContext) -> None:
        description = _(
            "Private images require a login on the managers, which pass the credentials to the nodes that "
            "run the tasks."
        )
        super().__init__(context, _("Log in to a registry"), description, _SIZE)
        self.registry = QLineEdit()
        self.username = QLineEdit()
        self.password = QLineEdit(echoMode=QLineEdit.EchoMode.Password)
        self.all_nodes = QCheckBox(_("Also on the workers, for their standalone containers"))
        self.revalidate_on_change(self.all_nodes)
        hint = _("For example {example}").format(example="registry.example.org:5000, docker.io")
        self.build_form(
            self.add_field("registry", _("Registry"), self.registry, hint),
            side_by_side(
                self.add_field("username", _("User name"), self.username),
                self.add_field("password", _("Password or access token"), self.password),
            ),
            self.all_nodes,
        )

    def make_plan(self) -> Plan:
        nodes = default_login_nodes(self._state)
        if self.all_nodes.isChecked():
            nodes = [engine.node for engine in self._state.engines if engine.is_usable]
        registry = self.registry.text().strip()
        password = Secret(self.password.text())
        return plan_login(
            self._state,
            registry,
            self.username.text().strip(),
            password=password,
            nodes=nodes,
            cluster=self._cluster_name,
        )


class UnlockManagersDialog(StateForm[DockerState]):
    """Unlocks managers. `node` is preselected; "" selects all locked managers."""

    def __init__(self, context: DockerDialogContext, node: str = "") -> None:
        description = _("With autolock, a manager needs the swarm's unlock key after each restart of Docker.")
        super().__init__(context, _("Unlock managers"), description, _SIZE)
        self.key = QLineEdit(echoMode=QLineEdit.EchoMode.Password)
        self.nodes = {name: QCheckBox(name) for name in context.state.locked_nodes}
        for name, check in self.nodes.items():
            check.setChecked(node in ("", name))
        self.revalidate_on_change(*self.nodes.values())
        choices = self.nodes.values() or [Label(_("No manager is locked."))]
        node_list = col(Label(_("Nodes"), "label", "text_secondary"), *choices, gap=6)
        self.build_form(self.add_field("key", pgettext("noun", "Unlock key"), self.key), node_list)

    def make_plan(self) -> Plan:
        selected = [name for name, check in self.nodes.items() if check.isChecked()]
        if self.nodes and not selected:
            raise InvalidInput(_("Select the managers to unlock."))
        return plan_unlock(self._state, selected, Secret(self.key.text().strip()), self._cluster_name)
