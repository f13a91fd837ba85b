"""The Receivers tab: who is notified of which alerts."""

from collections.abc import Sequence
from functools import partial
from typing import Any

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.monitoring.actions import receiver_actions
from nasclustergui.subsystems.monitoring.alerts.delivery import receivers_missing_secrets, running_alerting_nodes
from nasclustergui.subsystems.monitoring.alerts.notification_plans import require_alertmanagers
from nasclustergui.subsystems.monitoring.alerts.receiver_kinds import kind_title, severity_title
from nasclustergui.subsystems.monitoring.alerts.webhooks import mask_url, with_secret_references
from nasclustergui.subsystems.monitoring.dialogs.notifications import ReceiversDialog
from nasclustergui.subsystems.monitoring.dialogs.receiver import NamedReceiverDialog
from nasclustergui.subsystems.monitoring.model import MonitoringState, NamedReceiver
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Button, button


class ReceiversTable(ActionTable):
    """The named receivers, and the email addresses and webhooks that receive all alerts."""

    filter_placeholder = N_("Filter receivers")
    checks_menu_actions_lazily = True

    state: MonitoringState  # None until the first poll

    def __init__(self, reader: BackgroundReader[Any], profile: Profile) -> None:
        actions = receiver_actions()
        tree = build_table(_("Receivers"), _columns(MonitoringState()), flat=True, sort_by_severity=False)
        super().__init__(
            reader, profile, _("Loading the receivers…"), tree=tree, rows_factory=self._build_rows, actions=actions
        )
        self.action_set.handlers["edit"] = self._edit
        self._empty_buttons = [
            self.action_set.create_button("new"),
            button(_("Set up notifications…"), on_click=partial(self.command_requested.emit, "notifications.setup")),
        ]

    @staticmethod
    def _build_rows(state: MonitoringState, stale: bool) -> list[Row]:
        return build_rows(
            _columns(state), with_secret_references(state.receivers).entries, lambda item: item.name, stale
        )

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Receiver"))

    def require_dialogs_available(self) -> None:
        require_alertmanagers(self.state)

    def _edit(self, receiver: NamedReceiver) -> None:
        """A receiver without a name is edited in the dialog for email and webhooks."""
        if any(named.name == receiver.name for named in self.state.receivers.named):
            self.start_action(NamedReceiverDialog, receiver.name)
        else:
            self.start_action(ReceiversDialog)

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("Receivers get alerts by email, webhook, Slack, Teams, Discord, Telegram or ntfy.")
        return "send", _("No receivers"), text, self._empty_buttons

    def create_new(self) -> None:
        self.trigger_action("new")


def _columns(state: MonitoringState) -> Sequence[Column[NamedReceiver]]:
    missing_by_running_node = {
        node_state.node: receivers_missing_secrets(state, node_state) for node_state in running_alerting_nodes(state)
    }

    def problem(receiver: NamedReceiver) -> tuple[str, str] | None:
        if not missing_by_running_node:
            return DisplayState.WARNING, _("No Alertmanager is responding")
        nodes = ", ".join(node for node, names in missing_by_running_node.items() if receiver.name in names)
        return (DisplayState.WARNING, _("Secret missing on {nodes}").format(nodes=nodes)) if nodes else None

    return (
        Column(_("Name"), lambda receiver: receiver.name, ColumnKind.NAME, width=200, icon="send"),
        Column(_("Type"), lambda receiver: kind_title(receiver.kind), width=140),
        Column(_("Alerts"), lambda receiver: severity_title(receiver.severity), width=170),
        Column(_("Destination"), lambda receiver: receiver.recipient or mask_url(receiver.url), width=STRETCH),
        Column(_("Problem"), problem, ColumnKind.STATE, width=230),
    )
