"""The dialog that adds or changes a named receiver."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.monitoring.alerts.receiver_kinds import fields_of, kind_title, severity_title
from nasclustergui.subsystems.monitoring.alerts.receiver_plans import (
    plan_add_receiver,
    plan_change_receiver,
    require_receiver,
)
from nasclustergui.subsystems.monitoring.dialogs import MonitoringDialogContext
from nasclustergui.subsystems.monitoring.model import MonitoringState, NamedReceiver, ReceiverKind, SeverityFilter
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.parts import combo, side_by_side


class NamedReceiverDialog(StateForm[MonitoringState]):
    """Edits the receiver `name`, or a new one. It shows only the fields of the selected type."""

    def __init__(self, context: MonitoringDialogContext, name: str = "") -> None:
        receiver = require_receiver(context.state, name) if name else NamedReceiver("", ReceiverKind.SLACK)
        super().__init__(
            context,
            _("Change receiver {name}").format(name=name) if name else _("New receiver"),
            _("URLs and tokens are stored only on the nodes that run Alertmanager."),
            QSize(680, 0),
        )
        self._planner = plan_change_receiver if name else plan_add_receiver
        self.name = QLineEdit(name)
        self.name.setEnabled(not name)
        self.kind = combo((kind_title(kind), kind.value) for kind in ReceiverKind)
        self.kind.setCurrentIndex(self.kind.findData(receiver.kind.value))
        self.kind.setEnabled(not name)
        self.severity = combo((severity_title(severity), severity.value) for severity in SeverityFilter)
        self.severity.setCurrentIndex(self.severity.findData(receiver.severity.value))
        self.editors = {
            "recipient": QLineEdit(receiver.recipient),
            "url": QLineEdit(receiver.url),
            "token": QLineEdit(receiver.token, echoMode=QLineEdit.EchoMode.Password),
        }
        keep_hint = _("Leave it unchanged to keep the stored value") if name else ""
        self.build_form(
            side_by_side(
                self.add_field("name", _("Name"), self.name),
                self.add_field("kind", _("Type"), self.kind),
                self.add_field("severity", _("Alerts"), self.severity),
            ),
            self.add_field("recipient", _("Chat ID"), self.editors["recipient"]),
            self.add_field("url", _("Webhook URL"), self.editors["url"], keep_hint),
            self.add_field("token", _("Bot token"), self.editors["token"], keep_hint),
        )

    def refresh(self) -> None:
        settings = fields_of(ReceiverKind(self.kind.currentData()))
        for name, editor in self.editors.items():
            self.fields[name].setVisible(name in settings)
            if setting := settings.get(name):
                self.fields[name].label.set_text(setting.title)
                editor.setAccessibleName(setting.title)
                editor.setPlaceholderText(setting.example)
        super().refresh()

    def make_plan(self) -> Plan:
        kind = ReceiverKind(self.kind.currentData())
        receiver = NamedReceiver(
            name=self.name.text().strip(),
            kind=kind,
            severity=SeverityFilter(self.severity.currentData()),
            **{name: self.editors[name].text().strip() for name in fields_of(kind)},
        )
        return self._planner(self._state, receiver, self._cluster_name)
