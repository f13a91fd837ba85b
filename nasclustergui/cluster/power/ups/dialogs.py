"""The dialogs that show and set up the UPS (Qt)."""

from PySide6.QtCore import QSize, Signal
from PySide6.QtWidgets import QComboBox, QLineEdit, QWidget

from nasclustergui.cluster.membership.leave.dialogs import FactsReader, PlanCheckDialog
from nasclustergui.cluster.power.ups.model import DEFAULT_DRIVER, DEFAULT_PORT, AttachedUpsSpec, UpsLogin
from nasclustergui.cluster.power.ups.plans import plan_ups_setup
from nasclustergui.cluster.power.ups.report import nut_by_node, protection_text, unprotected_reason, ups_summaries
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.secret import Secret
from nasclustergui.machines.ups import NutState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, Tree, as_widget, button, col, row, stretched


class UpsStatusDialog(DialogFrame):
    """Shows the UPS and the nodes that it protects. `action_requested` carries the ID of a button's action."""

    action_requested = Signal(str)

    def __init__(self, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("With Network UPS Tools (NUT), the nodes shut down by themselves when the battery is low.")
        super().__init__(_("UPS"), about, profile, QSize(820, 480), parent=parent)
        self.summary = Label("", "strong", wrap=True)
        self.tree = Tree([(_("Node"), 140), (_("Status"), 160), (_("Details"), STRETCH)], accessible_name=_("UPS"))
        self.setup_button = button(
            _("Set up UPS…"), "primary", "plug", on_click=lambda: self._request("power.ups_setup")
        )
        self.remove_button = button(_("Remove…"), "danger-quiet", on_click=lambda: self._request("power.ups_remove"))
        buttons = (self.remove_button, FLEXIBLE_SPACE, button(_("Close"), on_click=self.reject), self.setup_button)
        body = col(self.summary, stretched(self.tree), gap=12, margins=(24, 16, 24, 16))
        self.set_body_and_footer(body, row(*buttons, gap=8, margins=(24, 12, 24, 12)))

    def set_state(self, state: ClusterState) -> None:
        nodes = nut_by_node(state.discovery, (node.name for node in state.profile.nodes))
        self.summary.set_text("\n".join(ups_summaries(nodes)) or _("No node reports a UPS."))
        self.tree.update_rows([_node_row(name, nut) for name, nut in nodes.items()])
        reason = state.profile.playback_mode_message
        self.setup_button.set_enabled(not reason, reason)
        if not any(nut.managed_files for nut in nodes.values()):
            reason = _("The application has not set up a UPS on these nodes.")
        self.remove_button.set_enabled(not reason, reason)

    def _request(self, action: str) -> None:
        self.accept()
        self.action_requested.emit(action)


def _node_row(name: str, nut: NutState) -> Row:
    if nut.error:
        status = Cell(_("Unknown"), CellKind.STATE, state="unknown")
    elif unprotected_reason(nut):
        status = Cell(_("Not protected"), CellKind.STATE, state="warn")
    else:
        status = Cell(_("Protected"), CellKind.STATE, state="ok")
    return Row(name, (Cell(name, CellKind.NAME, icon="server"), status, Cell(protection_text(nut))))


class UpsSetupDialog(PlanCheckDialog):
    def __init__(self, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("With Network UPS Tools (NUT), the nodes shut down by themselves when the battery is low.")
        super().__init__(_("Set up the UPS"), about, read_facts, profile, size=QSize(760, 560), parent=parent)
        self.source = QComboBox()
        for node in profile.nodes:
            self.source.addItem(node.name, node.name)
        self.source.addItem(_("An existing NUT server"), "")
        self.driver = QLineEdit(DEFAULT_DRIVER)
        self.port = QLineEdit(DEFAULT_PORT)
        self.options = QLineEdit()
        self.server = QLineEdit()
        self.server.setPlaceholderText("ups@192.0.2.5")
        self.user = QLineEdit()
        self.password = QLineEdit()
        self.password.setEchoMode(QLineEdit.EchoMode.Password)
        self._driver_fields = self._field_row(
            {_("Driver"): self.driver, _("Port"): self.port, _("Options"): self.options}
        )
        self._server_fields = self._field_row(
            {_("UPS"): self.server, _("User"): self.user, _("Password"): self.password}
        )
        self.lay_out_and_check(
            Field(_("The UPS is connected to"), self.source), self._driver_fields, self._server_fields
        )
        self.source.currentIndexChanged.connect(self._on_source_changed)
        self._on_source_changed()

    def _field_row(self, editors: dict[str, QLineEdit]) -> QWidget:
        for editor in editors.values():
            editor.textChanged.connect(lambda _text: self.refresh())
        return as_widget(row(*(stretched(Field(title, editor)) for title, editor in editors.items()), gap=12))

    def _on_source_changed(self) -> None:
        is_attached = bool(self.source.currentData())
        self._driver_fields.setVisible(is_attached)
        self._server_fields.setVisible(not is_attached)
        self.refresh()

    def make_plan(self) -> Plan:
        if node := self.source.currentData():
            options = tuple(self.options.text().split())
            spec = AttachedUpsSpec(node, self.driver.text().strip(), self.port.text().strip(), options)
            return plan_ups_setup(self.facts, spec)
        login = UpsLogin(self.server.text().strip(), self.user.text().strip(), Secret(self.password.text()))
        return plan_ups_setup(self.facts, login)
