"""The form for the Consul token of a node's heartbeat."""

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.cluster.membership.join.consul import must_supply_token, token_note
from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.ui.widgets.parts import Field, Label, col


class HeartbeatTokenForm(QWidget):
    edited = Signal()

    def __init__(self) -> None:
        super().__init__()
        self._is_required = False
        self.status_label = Label("", "body", "text_secondary", wrap=True)
        self.token = QLineEdit()
        self.token.setEchoMode(QLineEdit.EchoMode.Password)
        self.token.textChanged.connect(self._on_edited)
        self.token_field = Field(_("Existing token to use instead"), self.token)
        self.setLayout(col(Label(_("Consul login for the heartbeat"), "heading"), self.status_label, self.token_field))

    def show_facts(self, facts: JoinFacts) -> None:
        if (consul := facts.consul_store_facts) is None:
            return
        self._is_required = must_supply_token(facts, consul)
        self.status_label.set_text(token_note(facts, consul) if consul.state.has_leader else "")
        self.token_field.setVisible(consul.state.token_access.acls_enabled)

    def entered_login(self) -> HeartbeatLogin:
        return HeartbeatLogin(token=Secret(self.token.text().strip()) or None)

    def validation_error(self) -> str:
        return _("Enter a token for the node.") if self._is_required and not self.entered_login().token else ""

    def show_error(self, message: str) -> None:
        self.token_field.set_error_text(message)

    def _on_edited(self) -> None:
        self.show_error("")
        self.edited.emit()
